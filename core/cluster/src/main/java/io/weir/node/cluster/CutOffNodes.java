package io.weir.node.cluster;

import io.weir.config.model.HostPort;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.Daemons;
import io.weir.node.support.NodeClock;
import io.weir.node.support.OnDemandTask;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/**
 * The nodes that may serve with an old state: those that were removed for being unreachable, and members that have joined again
 * and are catching up. Whether one has caught up or stopped is checked on demand. Replicated and durable. Thread-safe.
 */
public final class CutOffNodes implements Extension {
    /** Shorter than the time a change waits for confirmations. */
    private static final Duration PROBE_BOUND = Duration.ofMillis(800);

    /** Edge nodes often vanish with their machines, and no operator confirms that. */
    static final Duration EDGE_LISTED = Duration.ofMinutes(10);

    /** The entry of a removed node has reached all nodes by then. */
    private static final Duration NOTED_WITHIN = Duration.ofSeconds(10);
    /** A core node closes its port for less than this while it replaces its member system, and goes on serving. */
    static final Duration RESTART = Duration.ofSeconds(5);

    /** The id of an edge node's entry continues with the time of its expiry. */
    private static final String EDGE_ID = "edge ";

    /** Follows the time in the id of a replaced core node. */
    private static final String REPLACED = "replaced ";

    /** Ends the id under which an edge node stays listed on this node, for so long after another node has dropped its entry. */
    private static final String RETURN = " returns";

    private static final Duration EDGE_RETURN = Duration.ofSeconds(2);

    /** The request is the id of a member. */
    private static final NodeCalls.Topic<String, Boolean> HAS_CAUGHT_UP =
            new NodeCalls.Topic<>("has-caught-up", String.class, Boolean.class);

    private static final Id ID = new Id();

    private final ActorSystem<?> system;
    private final SharedEntries entries;
    private final OnDemandTask timer;
    private final Map<String, CutOff> known = new ConcurrentHashMap<>();
    /** For core nodes, by id: since when each probe has found the port closed. */
    private final Map<String, Long> closedSinceNanos = new ConcurrentHashMap<>();
    /** For shared entries, by id: when this node first had them. */
    private final Map<String, Long> notedNanos = new ConcurrentHashMap<>();
    /** The ids of returning members that have caught up. */
    private final Set<String> returned = ConcurrentHashMap.newKeySet();

    private List<Member> silent = List.of();
    private volatile Optional<NodeCalls> calls = Optional.empty();

    /** @param address of its actor system */
    private record CutOff(String name, HostPort address) {
        static CutOff of(Member member) {
            return new CutOff(Members.name(member), addressOf(member));
        }

        static CutOff parse(String text) {
            String[] parts = text.split(" ", 3);
            return new CutOff(parts[0], new HostPort(parts[2], Integer.parseInt(parts[1])));
        }

        String text() {
            return name + ' ' + address.port() + ' ' + address.host();
        }
    }

    private static final class Id extends ExtensionId<CutOffNodes> {
        @Override
        public CutOffNodes createExtension(ActorSystem<?> system) {
            return new CutOffNodes(system);
        }
    }

    private CutOffNodes(ActorSystem<?> system) {
        this.system = system;
        timer = Periodic.onDemand(system, "cut-off", PROBE_BOUND, () -> {
            closedSinceNanos.keySet().forEach(this::watchPort);
            return false;
        });
        entries = SharedEntries.start(system, "cut-off", this::changed);
        Members.onEvent(system, "weir-cut-off-watch", MemberRemoved.class, this::removed);
        MemberSystem.fromBegin(system, member -> {
            forgetSilent();
            Members.onChange(member, this::noteRemovedSilent);
        });
    }

    /** Not the last list of a removed node, by which it would delete newer entries. */
    private Members members() {
        return Members.of(MemberSystem.of(system));
    }

    /** A new member system has no members yet, which says nothing about them. */
    private synchronized void forgetSilent() {
        silent = List.of();
    }

    /** A member can be gone from the list before its entry or the event of its removal arrives. Returns the list that it has read. */
    private synchronized Members noteRemovedSilent() {
        Members members = members();
        for (Member member : silent) {
            if (members.all().contains(member)) {
                continue;
            }
            if (!members.isCore() || !Members.isCore(member)) {
                known.put(edgeId(Members.id(member), NOTED_WITHIN), CutOff.of(member));
            } else if (member.status().equals(MemberStatus.down())) {
                note(Members.id(member), CutOff.of(member));
            }
        }
        silent = members.all().stream()
                .filter(member -> !members.isReachable(member))
                .toList();
        return members;
    }

    /** The first call starts watching; make it before the node joins. */
    public static CutOffNodes get(ActorSystem<?> system) {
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

    private void changed(Map<String, String> texts) {
        texts.forEach((id, text) -> {
            if (text.isEmpty()) {
                CutOff gone = known.remove(id);
                notedNanos.remove(id);
                // Another region may see the return of an edge node before this node has it among the members.
                if (gone != null
                        && !isCore(id)
                        && !id.endsWith(RETURN)
                        && members().hasRegions()) {
                    known.put(edgeId(id + RETURN, EDGE_RETURN), gone);
                }
            } else {
                note(id, CutOff.parse(text));
            }
        });
    }

    private void note(String id, CutOff node) {
        notedNanos.putIfAbsent(id, NodeScope.clock(system).nanos());
        if (known.put(id, node) == null && isCore(id) && !members().hasOwnRegion()) {
            watchPort(id);
        }
    }

    private static boolean isCore(String id) {
        return !id.startsWith(EDGE_ID) || id.split(" ", 3)[2].startsWith(REPLACED);
    }

    /** Probes the port of a core node for as long as it is closed, and forgets the node if that outlasts a restart. */
    private void watchPort(String id) {
        CutOff node = known.get(id);
        (node == null ? CompletableFuture.completedFuture(false) : probe(node.address)).thenAccept(closed -> {
            NodeClock clock = NodeScope.clock(system);
            long now = clock.nanos();
            if (!closed) {
                closedSinceNanos.remove(id);
            } else if (!clock.isMissed(now - closedSinceNanos.computeIfAbsent(id, _ -> now) - RESTART.toNanos())) {
                timer.wake();
            } else {
                forgetIds(List.of(id));
            }
        });
    }

    private void forgetIds(List<String> ids) {
        ids.forEach(known::remove);
        ids.forEach(closedSinceNanos::remove);
        ids.forEach(notedNanos::remove);
        entries.forget(ids);
    }

    private void removed(MemberRemoved removed) {
        Member member = removed.member();
        if (removed.previousStatus().equals(MemberStatus.down()) && !members().isSelf(member)) {
            add(member);
        }
    }

    void add(Member member) {
        String id = Members.isCore(member) ? Members.id(member) : edgeId(Members.id(member), EDGE_LISTED);
        CutOff cutOff = CutOff.of(member);
        note(id, cutOff); // changes may come before the entry does
        entries.publish(id, cutOff.text());
    }

    /** Another node has taken the place of this core node. From now on it is listed as long as an edge node would be. */
    public void replaced(String name) {
        Map.copyOf(known).forEach((id, node) -> {
            if (node.name.equals(name) && !id.startsWith(EDGE_ID)) {
                entries.publish(edgeId(REPLACED + id, EDGE_LISTED), node.text());
                entries.forget(List.of(id));
            }
        });
    }

    private String edgeId(String id, Duration listed) {
        return EDGE_ID + (NodeScope.clock(system).millis() + listed.toMillis()) + ' ' + id;
    }

    /** The clock of the node that wrote the time may be behind, or this one ahead. So the time must also have passed on this node. */
    private boolean isExpired(String id) {
        NodeClock clock = NodeScope.clock(system);
        Long noted = notedNanos.get(id);
        return id.startsWith(EDGE_ID)
                && Long.parseLong(id.split(" ", 3)[1]) < clock.millis()
                && (noted == null || clock.nanos() - noted > EDGE_LISTED.toNanos());
    }

    private static HostPort addressOf(Member member) {
        Address address = member.address();
        return new HostPort(address.host().get(), (Integer) address.port().get());
    }

    /** The sorted node names. Takes up to a second if a node is unreachable. Between regions, a closed port proves nothing. */
    public CompletionStage<List<String>> names() {
        Members members = noteRemovedSilent();
        returned.retainAll(Members.ids(members.all()));
        List<CompletableFuture<?>> checks = new ArrayList<>();
        present(members).filter(this::isCatchingUp).forEach(member -> checks.add(askIfCaughtUp(member)));
        Map.copyOf(known).forEach((id, node) -> {
            if (!members.hasRegions() && !isOver(id, node, members)) {
                checks.add(checkPort(id, node));
            }
        });
        return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> left(noteRemovedSilent()));
    }

    /** An edge node is listed just before it is removed. */
    private static Stream<Member> present(Members members) {
        return members.expected().stream().filter(member -> Members.isCore(member) || members.isReachable(member));
    }

    private boolean isCatchingUp(Member member) {
        return member.hasRole(Members.RETURNING_ROLE) && !returned.contains(Members.id(member));
    }

    private CompletableFuture<?> askIfCaughtUp(Member member) {
        return calls.map(all -> all.call(Members.name(member), HAS_CAUGHT_UP, Members.id(member), PROBE_BOUND))
                .orElseGet(() -> CompletableFuture.completedFuture(false))
                .handle((reply, failure) -> failure == null && reply && returned.add(Members.id(member)))
                .toCompletableFuture();
    }

    private CompletableFuture<?> checkPort(String id, CutOff node) {
        if (isCore(id)) {
            watchPort(id);
            return CompletableFuture.completedFuture(null);
        }
        return probe(node.address).thenAccept(closed -> forgetIds(closed ? List.of(id) : List.of()));
    }

    private boolean isOver(String id, CutOff node, Members members) {
        return isExpired(id)
                || present(members)
                        .filter(member -> !isCatchingUp(member))
                        .filter(member -> !id.equals(Members.id(member)) || isStillAMember(member, members))
                        .anyMatch(member -> Members.name(member).equals(node.name)
                                || addressOf(member).equals(node.address));
    }

    /**
     * The entry of a core node can arrive before its removal, on an edge node even before it is unreachable. But it can also be a member
     * again under the same id, if those that have removed it have restarted and joined it.
     */
    private static boolean isStillAMember(Member member, Members members) {
        return Members.isCore(members.self()) && members.isReachable(member) && !members.isIsolated();
    }

    /** @param members one view for all decisions, because a later one takes a removed member for reachable */
    private List<String> left(Members members) {
        Set<String> names = new TreeSet<>();
        present(members).filter(this::isCatchingUp).map(Members::name).forEach(names::add);
        // No change waits for a member that is down, and its entry comes only with its removal.
        members.all().stream()
                .filter(member -> member.status().equals(MemberStatus.down())
                        && !members.isSelf(member)
                        && !members.isReachable(member))
                .map(Members::name)
                .forEach(names::add);
        List<String> over = new ArrayList<>();
        known.forEach((id, node) -> {
            if (isOver(id, node, members)) {
                over.add(id);
            } else {
                names.add(node.name);
            }
        });
        forgetIds(over);
        return List.copyOf(names);
    }

    /** Drops nodes of this name that the caller has confirmed as stopped. Returns whether there were any. */
    public boolean forget(String name) {
        List<String> gone = known.entrySet().stream()
                .filter(node -> node.getValue().name.equals(name))
                .map(Map.Entry::getKey)
                .toList();
        forgetIds(gone);
        return !gone.isEmpty();
    }

    static CompletableFuture<Boolean> probe(Member member) {
        return probe(addressOf(member));
    }

    /** On a thread of its own, because many nodes can vanish together. */
    private static CompletableFuture<Boolean> probe(HostPort there) {
        return CompletableFuture.supplyAsync(() -> hasEnded(there), task -> Daemons.start("weir-probe", task));
    }

    /** A refused connection means that the process has exited; without a reply it may still run. Blocks. */
    public static boolean hasEnded(HostPort there) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(there.host(), there.port()), (int) PROBE_BOUND.toMillis());
            return false;
        } catch (ConnectException _) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
