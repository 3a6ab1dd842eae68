package io.weir.node.cluster;

import io.weir.config.model.HostPort;
import io.weir.node.support.Daemons;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/**
 * Nodes removed for being unreachable. They may keep serving stale state until they have caught up or stop, which is checked on
 * demand. Replicated and durable. Thread-safe.
 */
public final class CutOffNodes implements Extension {
    /** Shorter than the time a change waits for confirmations. */
    private static final Duration PROBE_BOUND = Duration.ofMillis(800);

    /** Edge nodes often vanish with their machines, and no operator confirms that. */
    static final Duration EDGE_LISTED = Duration.ofMinutes(10);

    /** The entry of a removed edge node has reached all nodes by then. */
    private static final Duration EDGE_NOTED = Duration.ofSeconds(10);
    /** A core node closes its port for less than this while it restarts its actor system, and goes on serving. */
    static final Duration RESTART = Duration.ofSeconds(5);

    /** The id of an edge node's entry continues with the time of its expiry. */
    private static final String EDGE_ID = "edge ";

    private static final Id ID = new Id();

    private final ActorSystem<?> system;

    private final SharedEntries entries;
    private final Map<String, CutOff> known = new ConcurrentHashMap<>();
    /** For core nodes, by id: whether the process had ended when this node learned of the removal. */
    private final Map<String, CompletableFuture<Boolean>> endedAtRemoval = new ConcurrentHashMap<>();
    /** For the others: since when each probe has found the port closed. */
    private final Map<String, Long> closedSinceNanos = new ConcurrentHashMap<>();

    private List<Member> silentEdges = List.of();
    private volatile boolean caughtUp;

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

        entries = SharedEntries.start(system, "cut-off", this::changed);
        Members.onEvent(system, "weir-cut-off-watch", MemberRemoved.class, this::removed);
        Members.onChange(system, this::noteRemovedEdges);
    }

    /** The removal of an edge node can arrive before its entry. */
    private synchronized void noteRemovedEdges() {
        Members members = Members.of(system);
        silentEdges.stream()
                .filter(edge -> !members.all().contains(edge))
                .forEach(edge -> known.put(edgeId(Members.id(edge), EDGE_NOTED), CutOff.of(edge)));
        silentEdges = members.edges().stream()
                .filter(edge -> !members.isReachable(edge))
                .toList();
    }

    /** The first call starts watching; make it before the node joins. */
    public static CutOffNodes get(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    private void changed(Map<String, String> texts) {
        texts.forEach((id, text) -> {
            if (text.isEmpty()) {
                drop(id);
            } else {
                note(id, CutOff.parse(text));
            }
        });
        forgetOwn();
    }

    private void note(String id, CutOff node) {
        if (!id.startsWith(EDGE_ID) && !Members.of(system).hasOwnRegion()) {
            endedAtRemoval.computeIfAbsent(id, first -> probe(node.address));
        }
        known.put(id, node);
    }

    private void drop(String id) {
        known.remove(id);
        endedAtRemoval.remove(id);
        closedSinceNanos.remove(id);
    }

    /** This node serves with the cluster's state from now on. If it has returned, the others go on listing it until then. */
    public void onCaughtUp() {
        caughtUp = true;
        forgetOwn();
    }

    private void forgetOwn() {
        Members members = Members.of(system);
        if (caughtUp
                && members.self().hasRole(Members.RETURNING_ROLE)
                && !NodeScope.of(system).isIsolated()) {
            entries.forget(known.entrySet().stream()
                    .filter(node -> node.getValue().name.equals(Members.name(members.self())))
                    .map(Map.Entry::getKey)
                    .filter(id -> !id.endsWith(Members.id(members.self())))
                    .toList());
        }
    }

    private void removed(MemberRemoved removed) {
        Member member = removed.member();
        if (removed.previousStatus().equals(MemberStatus.down())
                && !Members.of(system).isSelf(member)) {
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
                entries.publish(edgeId(id, EDGE_LISTED), node.text());
                entries.forget(List.of(id));
            }
        });
    }

    private String edgeId(String id, Duration listed) {
        return EDGE_ID + (NodeScope.clock(system).millis() + listed.toMillis()) + ' ' + id;
    }

    private boolean isExpired(String id) {
        return id.startsWith(EDGE_ID)
                && Long.parseLong(id.split(" ", 3)[1]) < NodeScope.clock(system).millis();
    }

    private static HostPort addressOf(Member member) {
        Address address = member.address();
        return new HostPort(address.host().get(), (Integer) address.port().get());
    }

    /** The sorted node names. Takes up to a second if a node is unreachable. Between regions, a closed port proves nothing. */
    public CompletionStage<List<String>> names() {
        noteRemovedEdges();
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        Members members = Members.of(system);
        // An edge node is listed just before it is removed.
        List<Member> present = members.expected().stream()
                .filter(member -> Members.isCore(member) || members.isReachable(member))
                .toList();
        Map<String, CompletableFuture<Boolean>> over = new ConcurrentHashMap<>();
        known.forEach((id, node) -> over.put(
                id,
                isExpired(id) || present.stream().anyMatch(member -> isBackAs(member, id, node))
                        ? CompletableFuture.completedFuture(true)
                        : members.hasRegions() ? CompletableFuture.completedFuture(false) : isGone(id, node)));
        return CompletableFuture.allOf(over.values().toArray(CompletableFuture[]::new))
                .thenApply(done -> left(over));
    }

    /** A node that goes on while it joins again removes the entries of its earlier members itself, when it has caught up. */
    private static boolean isBackAs(Member member, String id, CutOff node) {
        return member.hasRole(Members.RETURNING_ROLE)
                ? id.endsWith(Members.id(member))
                : Members.name(member).equals(node.name) || addressOf(member).equals(node.address);
    }

    private CompletableFuture<Boolean> isGone(String id, CutOff node) {
        CompletableFuture<Boolean> first = endedAtRemoval.get(id);
        if (first == null) {
            return probe(node.address);
        }
        return first.thenCombine(probe(node.address), (ended, closed) -> {
            long now = NodeScope.clock(system).nanos();
            Long since = closedSinceNanos.compute(
                    id, (same, before) -> closed ? Objects.requireNonNullElse(before, now) : null);
            return since != null && (ended || now - since >= RESTART.toNanos());
        });
    }

    /** Drops nodes of this name that the caller has confirmed as stopped. Returns whether there were any. */
    public boolean forget(String name) {
        List<String> gone = known.entrySet().stream()
                .filter(node -> node.getValue().name.equals(name))
                .map(Map.Entry::getKey)
                .toList();
        gone.forEach(this::drop);
        entries.forget(gone);
        return !gone.isEmpty();
    }

    private List<String> left(Map<String, CompletableFuture<Boolean>> over) {
        List<String> names = new ArrayList<>();
        List<String> gone = new ArrayList<>();
        over.forEach((id, ended) -> {
            CutOff node = known.get(id);
            if (ended.join()) {
                gone.add(id);
                drop(id);
            } else if (node != null) {
                names.add(node.name);
            }
        });
        if (!gone.isEmpty()) {
            entries.forget(gone);
        }
        return names.stream().distinct().sorted().toList();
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
        } catch (ConnectException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
