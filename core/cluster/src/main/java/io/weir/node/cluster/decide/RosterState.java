package io.weir.node.cluster.decide;

import io.weir.node.state.decide.Patience;
import io.weir.protocol.cluster.EdgeMessage;
import io.weir.protocol.cluster.EdgeMessage.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A core node's side of the membership of edge nodes. Each edge node sends heartbeats to one core node, its home, which writes
 * its entry to all core nodes and sends it the members. The leader watches the edge nodes whose home is gone.
 */
public final class RosterState {
    public static final Duration TICK = Duration.ofMillis(500);

    /** After one missed heartbeat, a closed port shows that the process has ended. */
    private static final long PROBE_NANOS = Duration.ofMillis(1300).toNanos();

    /** Longer than the pause after which a node catches up before it serves. */
    private static final long UNREACHABLE_NANOS = Duration.ofSeconds(3).toNanos();

    private static final long REMOVE_NANOS = Duration.ofSeconds(6).toNanos();

    /** The next starved edge node is admitted after this time, even if the previous one has not started. */
    private static final long MAX_TURN_NANOS = Duration.ofSeconds(15).toNanos();

    /** After a change of the core nodes, starved edge nodes leave the processors to them for this long. */
    private static final long CORES_FIRST_NANOS = Duration.ofSeconds(3).toNanos();

    /** Changes of the members within this time are sent together. */
    private static final Duration SEND_DELAY = Duration.ofMillis(50);

    /**
     * Stored under the address of the edge node.
     *
     * @param home the uid of a core node
     * @param registration new whenever the edge node may have missed messages
     * @param stay new whenever it was unreachable or removed; a change of the home keeps it
     */
    public record Entry(Node edge, long home, long registration, long stay) {}

    /**
     * The core nodes as this one sees them.
     *
     * @param voters the uids of those that are not down, and that this node reaches, or with a majority another one that it reaches
     * @param obstacle why this node accepts no edge nodes, apart from a missing majority
     * @param ownRegion the role of the edge nodes that it accepts without a majority: those of its region
     */
    public record Cores(
            List<Node> nodes,
            Set<Long> voters,
            @Nullable String leader,
            boolean majority,
            Optional<String> obstacle,
            Optional<String> ownRegion) {}

    /** Callbacks run later, on the thread of the state. */
    public interface Effects {
        void send(String edge, EdgeMessage message);

        /** Changes an entry on all core nodes that reply in time, passes the result to {@link #hold}, and runs {@code then}. */
        void write(String edge, UnaryOperator<Optional<Entry>> change, Runnable then);

        /** Whether the process of the node is known to be gone. */
        boolean hasEnded(Node edge);

        /** Whether silence counts as a failure, this long after its limit. */
        default boolean isMissed(long overdueNanos) {
            return true;
        }

        /** Finds out whether the port of the node is closed. */
        void probe(Node edge, Consumer<Boolean> ended);

        /** The node is removed, but may still be serving. */
        void cutOff(Node edge);

        void later(Duration delay, Runnable task);

        /** Passes the time to the task after {@link #TICK}. */
        void nextTick(LongConsumer task);

        long random();

        /** Of the live configuration. */
        long revision();

        /** Of all shared entries. */
        long entriesDigest();

        Map<String, Duration> roundTrips();
    }

    /** One start of an edge node. */
    private record Id(String address, long uid) {
        static Id of(Node edge) {
            return new Id(edge.address(), edge.uid());
        }
    }

    private final String self;
    private final long uid;
    private final Effects effects;

    /** When the watched edge nodes were last heard. */
    private final Map<Id, Long> heardNanos = new HashMap<>();

    private final Set<Id> resting = new HashSet<>();
    private final Set<Id> registering = new HashSet<>();

    private final Set<Id> probing = new HashSet<>();
    private final Patience patience = new Patience(LinkState.MAX_PATIENCE);
    private final Map<Id, Entry> entries = new LinkedHashMap<>();
    private Cores cores;
    private List<Node> nodes = List.of();
    private @Nullable String leader;
    private long version;
    private boolean alone;
    private boolean ticking;
    private boolean sending;

    /** The starved edge node whose turn it is. */
    private @Nullable Id starting;

    private long startingNanos;
    private @Nullable Long coresChangedNanos;

    public RosterState(String self, long uid, Cores cores, Effects effects) {
        this.self = self;
        this.uid = uid;
        this.cores = cores;
        this.effects = effects;
    }

    public void onMessage(EdgeMessage message, long now) {
        switch (message) {
            case EdgeMessage.Find find ->
                effects.send(
                        find.edge(),
                        rejection(Objects.requireNonNullElse(find.roles(), List.of()))
                                .orElseGet(() -> new EdgeMessage.Offer(self, !cores.majority)));
            case EdgeMessage.Heartbeat heartbeat ->
                rejection(heartbeat.edge().roles())
                        .ifPresentOrElse(
                                why -> effects.send(heartbeat.edge().address(), why), () -> heard(heartbeat, now));
            case EdgeMessage.Leave leave -> {
                Node edge = leave.edge();
                effects.write(
                        edge.address(),
                        stored -> stored.filter(entry -> entry.edge.uid() != edge.uid()),
                        () -> effects.send(edge.address(), new EdgeMessage.Left(self)));
            }
            case EdgeMessage.Offer _,
                    EdgeMessage.Rejected _,
                    EdgeMessage.View _,
                    EdgeMessage.Orphaned _,
                    EdgeMessage.Left _ -> {}
        }
    }

    private Optional<EdgeMessage> rejection(List<String> roles) {
        return cores.obstacle
                .or(() -> isResponsibleFor(roles) ? Optional.empty() : Optional.of("it cannot reach a majority"))
                .map(reason -> new EdgeMessage.Rejected(self, reason));
    }

    /** Without a majority, only for the edge nodes of its region. */
    private boolean isResponsibleFor(List<String> roles) {
        return cores.majority || cores.ownRegion.filter(roles::contains).isPresent();
    }

    private void heard(EdgeMessage.Heartbeat heartbeat, long now) {
        Id id = Id.of(heartbeat.edge());
        Entry entry = entries.get(id);
        if (!heartbeat.starved() && id.equals(starting)) {
            starting = null;
        } else if (heartbeat.starved() && entry == null && heartbeat.version() == 0 && !takeTurn(id, now)) {
            return;
        }
        Long before = heardNanos.put(id, now);
        if (before != null && entry != null && entry.edge.reachable()) {
            patience.late(now - before - restNanos(id) - LinkState.HEARTBEAT.toNanos(), now);
        }
        if (heartbeat.rests()) {
            resting.add(id);
        } else {
            resting.remove(id);
        }
        if (registering.contains(id)) {
            return;
        }
        if (entry != null && entry.home == uid && entry.edge.reachable()) {
            sendView(entry, heartbeat.version() != version);
            return;
        }
        registering.add(id);
        Node edge = heartbeat.edge();
        long registration = effects.random();
        UnaryOperator<Optional<Entry>> register = stored -> Optional.of(new Entry(
                edge,
                uid,
                registration,
                stored.filter(former -> former.edge.uid() == edge.uid() && former.edge.reachable())
                        .map(Entry::stay)
                        .orElse(registration)));
        // The edge node serves only after the other core nodes have its entry, so that their changes wait for it.
        effects.write(id.address, register, () -> {
            updateView();
            registering.remove(id);
            Entry written = entries.get(id);
            if (written != null && written.registration == registration) {
                sendView(written, true);
            }
        });
    }

    private long restNanos(Id edge) {
        return resting.contains(edge) ? LinkState.REST_HEARTBEATS * LinkState.HEARTBEAT.toNanos() : 0;
    }

    /** Nodes that share too few processors start one after the other. Together they would starve the core nodes too. */
    private boolean takeTurn(Id edge, long now) {
        boolean isFree = starting == null || now - startingNanos > MAX_TURN_NANOS;
        if (isFree && (coresChangedNanos == null || now - coresChangedNanos > CORES_FIRST_NANOS)) {
            starting = edge;
            startingNanos = now;
        }
        return edge.equals(starting);
    }

    /** Sets the entries that this node has stored. */
    public void hold(Collection<Entry> stored, long now) {
        boolean wasStarting = hostsStarting();
        entries.clear();

        stored.stream()
                .sorted(Comparator.comparing(entry -> entry.edge.address()))
                .forEach(entry -> entries.put(Id.of(entry.edge), entry));
        if (wasStarting && !hostsStarting()) {
            starting = null;
        }
        changed(now);
    }

    private boolean hostsStarting() {
        Entry entry = starting == null ? null : entries.get(starting);
        return entry != null && entry.home == uid;
    }

    public void setCores(Cores changed, long now) {
        if (!changed.nodes.equals(cores.nodes)) {
            coresChangedNanos = now;
        }
        if (changed.majority && cores.ownRegion.isPresent()) {
            heardNanos.clear(); // it learns of their other homes first
        }
        cores = changed;

        changed(now);
    }

    private void changed(long now) {
        if (!ticking && !watched().isEmpty()) {
            scheduleTick(now);
        }
        if (!sending && !entries.isEmpty()) {
            sending = true;
            effects.later(SEND_DELAY, () -> {
                sending = false;
                updateView();
            });
        }
    }

    private void updateView() {
        List<Node> now = new ArrayList<>(cores.nodes);
        // A node that is being promoted has an entry until it votes.
        Set<Id> promoted = cores.nodes.stream().map(Id::of).collect(Collectors.toSet());
        entries.forEach((id, entry) -> {
            if (!promoted.contains(id)) {
                now.add(entry.edge);
            }
        });
        if (now.equals(nodes) && Objects.equals(cores.leader, leader) && alone == cores.ownRegion.isPresent()) {
            return;
        }
        nodes = now;
        leader = cores.leader;
        alone = cores.ownRegion.isPresent();
        version = effects.random();
        for (Entry entry : watched()) {
            Optional<EdgeMessage> rejection = rejection(entry.edge.roles());
            if (entry.home != uid) {
                effects.send(entry.edge.address(), new EdgeMessage.Orphaned(entry.registration));
            } else if (rejection.isPresent()) {
                effects.send(entry.edge.address(), rejection.get());
            } else if (entry.edge.reachable() && !registering.contains(Id.of(entry.edge))) {
                sendView(entry, true);
            }
        }
    }

    private void sendView(Entry entry, boolean withMembers) {
        effects.send(
                entry.edge.address(),
                new EdgeMessage.View(
                        self,
                        entry.registration,
                        entry.stay,
                        version,
                        withMembers ? nodes : null,
                        leader,
                        effects.revision(),
                        effects.entriesDigest(),
                        alone,
                        effects.roundTrips()));
    }

    private List<Entry> watched() {
        boolean adopts = self.equals(cores.leader) || !cores.majority;
        return entries.values().stream()
                .filter(entry -> entry.home == uid
                        || adopts && isResponsibleFor(entry.edge.roles()) && !cores.voters.contains(entry.home))
                .toList();
    }

    private void scheduleTick(long now) {
        ticking = true;
        effects.nextTick(then -> tick(then - now - TICK.toNanos(), then));
    }

    private void tick(long lateNanos, long now) {
        ticking = false;
        List<Entry> watched = watched();
        Set<Id> ids = new HashSet<>();
        long extraNanos = patience.extraNanos(now);
        for (Entry entry : watched) {
            Id id = Id.of(entry.edge);
            ids.add(id);
            // Silence means nothing if this node was held up itself, or is cut off from that one.
            if (lateNanos > TICK.toNanos() || !isResponsibleFor(entry.edge.roles())) {
                heardNanos.remove(id);
            }
            check(entry, now - heardNanos.computeIfAbsent(id, _ -> now) - restNanos(id), extraNanos);
        }
        heardNanos.keySet().retainAll(ids);
        resting.retainAll(ids);
        if (!watched.isEmpty()) {
            scheduleTick(now);
        }
    }

    private void check(Entry entry, long silentNanos, long extraNanos) {
        Node edge = entry.edge;
        boolean overdue = exceeds(silentNanos, REMOVE_NANOS + 2 * extraNanos);
        // Without a majority it stays as unreachable, because it may have a home that this node does not know of.
        if (overdue && cores.majority) {
            effects.cutOff(edge);
            replace(entry, Optional.empty());
            return;
        }
        if (edge.reachable() && exceeds(silentNanos, UNREACHABLE_NANOS + extraNanos)) {
            Node silent = new Node(edge.address(), edge.uid(), edge.roles(), edge.status(), false);
            replace(entry, Optional.of(new Entry(silent, entry.home, entry.registration, entry.stay)));
        }
        if ((!overdue && silentNanos > PROBE_NANOS || effects.hasEnded(edge)) && probing.add(Id.of(edge))) {
            effects.probe(edge, ended -> {
                probing.remove(Id.of(edge));
                if (ended) {
                    replace(entry, Optional.empty());
                }
            });
        }
    }

    private boolean exceeds(long silentNanos, long limitNanos) {
        return silentNanos > limitNanos && effects.isMissed(silentNanos - limitNanos);
    }

    /** Does nothing if the edge node has registered again meanwhile. */
    private void replace(Entry seen, Optional<Entry> next) {
        effects.write(
                seen.edge.address(),
                stored -> stored.filter(entry -> entry.registration == seen.registration)
                                .isPresent()
                        ? next
                        : stored,
                () -> {});
    }
}
