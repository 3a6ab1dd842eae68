package io.weir.node.cluster;

import static io.weir.node.cluster.decide.MissingNode.EDGE_LISTED;

import io.weir.node.cluster.decide.MissingList;
import io.weir.node.cluster.decide.MissingList.State;
import io.weir.node.cluster.decide.MissingNode;
import io.weir.node.cluster.decide.MissingNode.Gap;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.NodeClock;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/** Feeds the {@link MissingList} of this node from the members, the log and probes, and writes to the log. Thread-safe, never blocks. */
public final class MissingNodes implements Extension {
    /** A core node closes its port for less than this while it replaces its member system, and goes on serving. */
    private static final Duration RESTART = Duration.ofSeconds(5);

    /** Another region may see the return of an edge node so much earlier than this node has it among the members. */
    private static final Duration EDGE_RETURN = Duration.ofSeconds(2);

    /** The request is the id of a member. */
    private static final NodeCalls.Topic<String, Boolean> HAS_CAUGHT_UP =
            new NodeCalls.Topic<>("has-caught-up", String.class, Boolean.class);

    private static final ExtensionId<MissingNodes> ID = new ExtensionId<>() {
        @Override
        public MissingNodes createExtension(ActorSystem<?> system) {
            return new MissingNodes(system);
        }
    };

    private final ActorSystem<?> system;
    private final NodeClock clock;
    private final MissingList list = new MissingList();
    private final Map<Gap, SharedEntries> sets = new EnumMap<>(Gap.class);
    private final OnDemandTask timer;

    /** For core nodes, by key: since when each probe has found the port closed. */
    private final Map<String, Long> closedSinceNanos = new HashMap<>();

    /** The ids of returning members that have caught up. */
    private final Set<String> returned = ConcurrentHashMap.newKeySet();

    private volatile Optional<NodeCalls> calls = Optional.empty();
    private volatile BiConsumer<String, String> onLost = (_, _) -> {};
    private boolean wasIsolated;

    private MissingNodes(ActorSystem<?> system) {
        this.system = system;
        clock = NodeScope.clock(system);
        timer = Periodic.onDemand(system, "cut-off", PortProbe.BOUND, this::probeClosedPorts);
        synchronized (this) { // the listeners need the sets
            for (Gap gap : List.of(Gap.CHANGES, Gap.COUNTS)) {
                sets.put(gap, SharedEntries.start(system, gap.set, texts -> changed(gap, texts)));
            }
        }
        Members.onEvent(system, "weir-cut-off-watch", MemberRemoved.class, this::removed);
        MemberSystem.fromBegin(system, member -> {
            synchronized (this) {
                list.onNewMemberSystem();
            }
            Members.onChange(member, this::update);
        });
    }

    /** The first call starts watching; make it before the node joins. */
    public static MissingNodes get(ActorSystem<?> system) {
        return NodeScope.extension(system, ID);
    }

    /** Call before the node joins. */
    void serve(NodeCalls next) {
        next.serve(
                HAS_CAUGHT_UP,
                id -> CompletableFuture.completedFuture(
                        id.equals(Members.id(members().self()))
                                && !ClusterLog.get(system).isOutdated()));
        calls = Optional.of(next);
    }

    /** The listener gets the name and the id of each member that is removed without having left. It must not block. */
    public void onLost(BiConsumer<String, String> listener) {
        onLost = listener;
    }

    /**
     * The sorted names of the nodes that may lack a change, also of members that have joined again and are catching up. Takes up to a second
     * if a node is unreachable. Between regions, a closed port proves nothing.
     */
    public synchronized CompletionStage<List<String>> cutOff() {
        Members members = follow();
        returned.retainAll(Members.ids(members.all()));
        List<CompletableFuture<?>> checks = new ArrayList<>();
        present(members).filter(this::isCatchingUp).forEach(member -> checks.add(askIfCaughtUp(member)));
        for (MissingNode node : list.all(Gap.CHANGES)) {
            if (!members.hasRegions() && !isOver(node, members)) {
                CompletableFuture<?> probe = probe(node);
                if (!node.core()) { // one probe does not end the listing of a core node
                    checks.add(probe);
                }
            }
        }
        return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> stillCutOff());
    }

    /** The sorted names of the nodes whose counts are missing from reports. */
    synchronized List<String> absent() {
        follow();
        return list.absent(clock.millis());
    }

    /** For the status, with the time of each removal. */
    synchronized Map<String, Instant> lost() {
        follow();
        return list.all(Gap.CAPACITY).stream()
                .collect(Collectors.toMap(
                        MissingNode::name,
                        node -> Instant.ofEpochMilli(node.sinceMillis()).truncatedTo(ChronoUnit.SECONDS)));
    }

    /** The operator has confirmed that this node is gone. Returns whether it was missing. */
    synchronized boolean forget(String name) {
        List<MissingNode> named = named(name, Gap.values());
        forget(named);
        return !named.isEmpty();
    }

    /** Another node has taken the place of this core node. From now on it is listed as long as an edge node would be. */
    public synchronized void replaced(String name) {
        for (MissingNode node : named(name, Gap.CHANGES, Gap.COUNTS)) {
            if (node.untilMillis() == MissingNode.FOR_GOOD) {
                MissingNode next = node.until(clock.millis() + EDGE_LISTED.toMillis());
                publish(next);
                delete(next.key().equals(node.key()) ? List.of() : List.of(node));
            }
        }
    }

    /** For a member that is removed for being unreachable. */
    synchronized void add(Member member) {
        boolean core = Members.isCore(member);
        long now = clock.millis();
        MissingNode node = MissingNode.cutOff(
                Members.id(member),
                Members.name(member),
                PortProbe.addressOf(member),
                core,
                now,
                core ? MissingNode.FOR_GOOD : now + EDGE_LISTED.toMillis());
        logged(node); // changes may come before the entry does
        publish(node);
    }

    private void removed(MemberRemoved removed) {
        if (removed.previousStatus().equals(MemberStatus.down()) && !members().isSelf(removed.member())) {
            add(removed.member());
        }
    }

    /** Not the last list of a removed node, by which it would delete newer entries. */
    private Members members() {
        return Members.of(MemberSystem.of(system));
    }

    private synchronized void changed(Gap gap, Map<String, String> texts) {
        texts.forEach((key, text) -> {
            if (!text.isEmpty()) {
                logged(MissingNode.parse(gap, key, text, clock.millis()));
                return;
            }
            list.onDeleted(gap, key)
                    .filter(gone ->
                            gap == Gap.CHANGES && !gone.core() && members().hasRegions())
                    .ifPresent(edge -> list.note(edge.until(clock.millis() + EDGE_RETURN.toMillis())));
        });
        update();
    }

    private void logged(MissingNode node) {
        list.onLogged(node, clock.nanos());
        if (node.gap() == Gap.CHANGES && node.core() && !members().hasOwnRegion()) {
            probe(node);
        }
    }

    private synchronized void update() {
        Members members = follow();
        if (members.leads() && members.seesMajority()) {
            delete(list.noLongerAbsent(clock.millis()));
        }
    }

    /** Readers call it too, because the listener may not have run yet. Returns the members that it has read. */
    private Members follow() {
        Members members = members();
        // An edge node that returns cannot tell how a member has gone meanwhile.
        boolean witnessed = members.isUp() && (members.isCore() || !wasIsolated);
        wasIsolated = members.isIsolated();
        List<MissingList.Member> others = members.others().stream()
                .filter(member -> !member.address().equals(members.self().address())) // an earlier member of this node
                .map(member -> seen(members, member))
                .toList();
        for (MissingList.Lost lost : list.onMembers(others, members.isCore(), witnessed, clock.millis())) {
            onLost.accept(lost.member().name(), lost.member().id());
            if (!lost.crashed() && members.isCore()) {
                publish(MissingList.absence(lost.member(), clock.millis()));
            }
        }
        return members;
    }

    private static MissingList.Member seen(Members members, Member member) {
        String id = Members.id(member);
        return new MissingList.Member(
                id,
                Members.name(member),
                PortProbe.addressOf(member),
                Members.isCore(member),
                state(member.status()),
                members.isReachable(member),
                members.ended().contains(id));
    }

    private static State state(MemberStatus status) {
        if (status.equals(MemberStatus.up()) || status.equals(MemberStatus.leaving())) {
            return State.UP;
        }
        if (status.equals(MemberStatus.exiting())) {
            return State.EXITING;
        }
        return status.equals(MemberStatus.down()) ? State.DOWN : State.JOINING;
    }

    private CompletableFuture<?> probe(MissingNode node) {
        return PortProbe.start(node.address().orElseThrow()).thenAccept(closed -> onProbe(node, closed));
    }

    /** The port of a core node is probed for as long as it is closed, and the node is forgotten if that outlasts a restart. */
    private synchronized void onProbe(MissingNode node, boolean closed) {
        long now = clock.nanos();
        if (!closed || !list.has(node)) {
            closedSinceNanos.remove(node.key());
        } else if (node.core()
                && !clock.isMissed(now - closedSinceNanos.computeIfAbsent(node.key(), _ -> now) - RESTART.toNanos())) {
            timer.wake();
        } else {
            forget(List.of(node));
        }
    }

    private synchronized boolean probeClosedPorts() {
        List<MissingNode> closed = list.all(Gap.CHANGES).stream()
                .filter(node -> closedSinceNanos.containsKey(node.key()))
                .toList();
        closedSinceNanos
                .keySet()
                .retainAll(closed.stream().map(MissingNode::key).toList());
        closed.forEach(this::probe);
        return false;
    }

    /** An edge node is listed just before it is removed. */
    private static Stream<Member> present(Members members) {
        return members.expected().stream().filter(member -> Members.isCore(member) || members.isReachable(member));
    }

    private boolean isCatchingUp(Member member) {
        return member.hasRole(Members.RETURNING_ROLE) && !returned.contains(Members.id(member));
    }

    private CompletableFuture<?> askIfCaughtUp(Member member) {
        return calls.map(all -> all.call(Members.name(member), HAS_CAUGHT_UP, Members.id(member), PortProbe.BOUND))
                .orElseGet(() -> CompletableFuture.completedFuture(false))
                .handle((reply, failure) -> failure == null && reply && returned.add(Members.id(member)))
                .toCompletableFuture();
    }

    private boolean isOver(MissingNode node, Members members) {
        return list.isExpired(node, clock.millis(), clock.nanos())
                || present(members)
                        .filter(member -> !isCatchingUp(member))
                        .filter(member -> !node.key().equals(Members.id(member)) || isStillAMember(member, members))
                        .anyMatch(member -> Members.name(member).equals(node.name())
                                || node.address().equals(Optional.of(PortProbe.addressOf(member))));
    }

    /**
     * The entry of a core node can arrive before its removal, on an edge node even before it is unreachable. But it can also be a member
     * again under the same id, if those that have removed it have restarted and joined it.
     */
    private static boolean isStillAMember(Member member, Members members) {
        return Members.isCore(members.self()) && members.isReachable(member) && !members.isIsolated();
    }

    private synchronized List<String> stillCutOff() {
        // One view for all decisions, because a later one takes a removed member for reachable.
        Members members = follow();
        forget(list.all(Gap.CHANGES).stream()
                .filter(node -> isOver(node, members))
                .toList());
        // No change waits for a member that is down, and its entry comes only with its removal.
        Stream<Member> down = members.others().stream()
                .filter(member -> member.status().equals(MemberStatus.down()) && !members.isReachable(member));
        return Stream.concat(
                        Stream.concat(present(members).filter(this::isCatchingUp), down)
                                .map(Members::name),
                        list.all(Gap.CHANGES).stream().map(MissingNode::name))
                .distinct()
                .sorted()
                .toList();
    }

    private List<MissingNode> named(String name, Gap... gaps) {
        return Stream.of(gaps)
                .flatMap(gap -> list.all(gap).stream())
                .filter(node -> node.name().equals(name))
                .toList();
    }

    private void publish(MissingNode node) {
        Objects.requireNonNull(sets.get(node.gap())).publish(node.key(), node.text());
    }

    private void forget(List<MissingNode> nodes) {
        for (MissingNode node : nodes) {
            list.remove(node);
            closedSinceNanos.remove(node.key());
        }
        delete(nodes);
    }

    /** From the log. The list follows when the log has done it. */
    private void delete(List<MissingNode> nodes) {
        sets.forEach((gap, set) -> set.forget(nodes.stream()
                .filter(node -> node.gap() == gap)
                .map(MissingNode::key)
                .toList()));
    }
}
