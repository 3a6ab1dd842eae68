package io.weir.node.cluster.decide;

import io.weir.node.cluster.decide.RosterState.Cores;
import io.weir.node.cluster.decide.RosterState.Entry;
import io.weir.policy.api.testkit.Scheduler;
import io.weir.policy.api.testkit.Seeds;
import io.weir.protocol.cluster.EdgeMessage;
import io.weir.protocol.cluster.EdgeMessage.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs {@link LinkState} and {@link RosterState} on simulated clocks, networks, cluster membership and distributed data. */
final class EdgeWorld {
    static final long MS = 1_000_000;
    static final long SECOND = 1_000 * MS;
    private static final boolean TRACE = Seeds.isReplay();

    /** A fault in the protocol, made by changing what the states receive. */
    enum Mistake {
        NONE,
        LEADER_ADOPTS_NO_EDGES,
        MINORITY_ACCEPTS_EDGES,
        EDGE_SERVES_BEFORE_ALL_CORES_KNOW_IT,
        ABSENCE_IS_NOT_REPORTED,

        LOST_MEMBERS_ARE_NOT_SENT_AGAIN,
        SILENCE_COUNTS_AS_ENDED,
        CLOSED_PORT_IS_IGNORED,
        REST_COUNTS_AS_SILENCE,
        TRAFFIC_ENDS_NO_REST,
        CHANGE_DURING_A_REST_IS_MISSED,
        REMOVAL_IGNORES_A_NEW_REGISTRATION
    }

    final SplittableRandom random;
    final List<Core> cores = new ArrayList<>();
    final List<Edge> edges = new ArrayList<>();
    long messages;

    /** Of the core nodes. */
    long revision = 1;

    /** The share of the messages between edge and core nodes that is lost. */
    double loss;

    /** The region whose messages to and from the others are lost. */
    String severed = "";

    private final Mistake mistake;
    private final Map<String, Host> hosts = new HashMap<>();
    private final Scheduler scheduler = new Scheduler();
    private long stamps;
    private final List<Core> started = new ArrayList<>();

    /** Of two writes, the later one wins. */
    private record Stored(long stamp, Optional<Entry> entry) {}

    EdgeWorld(long seed, Mistake mistake) {
        random = new SplittableRandom(seed);
        this.mistake = mistake;
    }

    long now() {
        return scheduler.now();
    }

    void run(long duration) {
        scheduler.runUntil(now() + duration);
    }

    /** The core nodes that run and reach each other. */
    List<Core> majority() {
        return cores.stream().filter(core -> core.alive && !core.cutOff).toList();
    }

    /** Each core node notices the state of the others after its own delay. */
    void announceCores(long minDelay, long maxDelay) {
        cores.forEach(core ->
                core.after(random.nextLong(minDelay, maxDelay), () -> core.state.setCores(core.view(), core.clock())));
    }

    abstract class Host implements Scheduler.Host {
        final String address;
        final long uid = random.nextLong();
        private final long offset = random.nextLong(-1_000 * SECOND, 1_000 * SECOND);
        private final long latency = random.nextLong(MS / 10, 20 * MS);
        boolean alive = true;
        boolean deaf;
        boolean mute;
        long pausedUntil;

        Host(String address) {
            this.address = address;
            hosts.put(address, this);
        }

        @Override
        public boolean isAlive() {
            return alive;
        }

        @Override
        public long pausedUntil() {
            return pausedUntil;
        }

        long clock() {
            return now() + offset;
        }

        void after(long delay, Runnable action) {
            scheduler.after(delay, this, action);
        }

        void trace(Object what) {
            if (TRACE) {
                System.out.println(now() / MS + " ms " + address + ": " + what);
            }
        }

        /** Its region, if its address is such as {@code eu/core}. */
        List<String> roles() {
            return address.contains("/") ? List.of(address.split("/")[0]) : List.of();
        }

        Node node(boolean reachable) {
            return new Node(address, uid, roles(), "Up", reachable);
        }

        abstract void receive(EdgeMessage message);

        public void send(String to, EdgeMessage message) {
            messages++;
            Host host = hosts.get(to);
            if (host != null
                    && roles().contains(severed) == host.roles().contains(severed)
                    && !mute
                    && !host.deaf
                    && random.nextDouble() >= loss) {
                host.after(latency + host.latency, () -> {
                    host.trace(message);
                    host.receive(message);
                });
            }
        }
    }

    final class Core extends Host implements RosterState.Effects {
        final RosterState state;
        private final Map<String, Stored> replica = new TreeMap<>();
        private final Set<List<Object>> sent = new HashSet<>();
        private boolean notifying;

        /** From the other core nodes; edge nodes still reach it. */
        boolean cutOff;

        Core(String address) {
            super(address);
            cores.removeIf(former -> former.address.equals(address));
            cores.add(this);
            started.add(this);
            state = new RosterState(
                    address,
                    uid,
                    new Cores(List.of(), Set.of(), null, false, Optional.of("it is starting"), Optional.empty()),
                    this);
            gossip();
        }

        private Cores view() {
            List<Core> reached = cutOff ? List.of(this) : majority();
            String leader = reached.stream()
                    .map(core -> core.address)
                    .min(String::compareTo)
                    .orElseThrow();
            return new Cores(
                    cores.stream()
                            .map(core -> core.node(reached.contains(core)))
                            .toList(),
                    (mistake == Mistake.LEADER_ADOPTS_NO_EDGES ? started : reached)
                            .stream().map(core -> core.uid).collect(Collectors.toSet()),
                    leader,
                    !cutOff || mistake == Mistake.MINORITY_ACCEPTS_EDGES,
                    Optional.empty(),
                    roles().stream().filter(_ -> cutOff).findFirst());
        }

        Optional<Entry> entry(Edge edge) {
            return stored(edge.address).filter(entry -> entry.edge().uid() == edge.uid);
        }

        List<Entry> entries() {
            return replica.values().stream()
                    .flatMap(stored -> stored.entry.stream())
                    .toList();
        }

        private Optional<Entry> stored(String edge) {
            return Optional.ofNullable(replica.get(edge)).flatMap(Stored::entry);
        }

        private void gossip() {
            spread(Map.copyOf(replica));
            after(2 * SECOND, this::gossip);
        }

        private void spread(Map<String, Stored> values) {
            if (!cutOff) {
                majority().forEach(core -> core.after(random.nextLong(MS, 60 * MS), () -> values.forEach(core::merge)));
            }
        }

        private void merge(String edge, Stored value) {
            Stored known = replica.get(edge);
            if (known == null || known.stamp < value.stamp) {
                replica.put(edge, value);
                if (!notifying) {
                    notifying = true;
                    after(100 * MS, () -> {
                        notifying = false;
                        state.hold(entries(), clock());
                    });
                }
            }
        }

        @Override
        public void write(String address, UnaryOperator<Optional<Entry>> change, Runnable then) {
            Optional<Entry> before = stored(address);
            Optional<Entry> after = change.apply(before);
            if (mistake == Mistake.REMOVAL_IGNORES_A_NEW_REGISTRATION && after.equals(before)) {
                after = Optional.empty();
            }
            if (!after.equals(before)) {
                if (!cutOff
                        && after.filter(entry -> entry.edge().reachable()).isEmpty()
                        && hosts.get(address) instanceof Edge edge
                        && entry(edge).isPresent()) {
                    edge.givenUp++;
                    // A registration that is already under way may replace this at once.
                    long catchUps = edge.catchUps;
                    after(
                            100 * MS,
                            () -> edge.mustCatchUp |= edge.catchUps == catchUps
                                    && entry(edge)
                                            .filter(entry -> entry.edge().reachable())
                                            .isEmpty());
                }
                trace(address + " becomes " + after);
                Stored value = new Stored(++stamps, after);
                merge(address, value);
                spread(Map.of(address, value));
            }
            boolean allReply =
                    majority().size() == cores.size() && cores.stream().allMatch(core -> core.pausedUntil < now());
            after(mistake == Mistake.EDGE_SERVES_BEFORE_ALL_CORES_KNOW_IT ? 0 : allReply ? 61 * MS : SECOND, () -> {
                state.hold(entries(), clock());
                then.run();
            });
        }

        @Override
        public boolean hasEnded(Node node) {
            Host host = hosts.get(node.address());
            return host != null && !host.alive && !host.mute;
        }

        @Override
        public void probe(Node node, Consumer<Boolean> ended) {
            Host host = hosts.get(node.address());
            boolean replies = host != null && !host.deaf && !host.mute;
            boolean closed = host != null && replies && !host.alive && mistake != Mistake.CLOSED_PORT_IS_IGNORED;
            after(
                    replies ? random.nextLong(MS, 700 * MS) : 800 * MS,
                    () -> ended.accept(closed || !replies && mistake == Mistake.SILENCE_COUNTS_AS_ENDED));
        }

        @Override
        public void cutOff(Node node) {
            if (hosts.get(node.address()) instanceof Edge edge) {
                edge.listed = true;
            }
        }

        @Override
        public void later(Duration delay, Runnable task) {
            after(delay.toNanos(), task);
        }

        @Override
        public void nextTick(LongConsumer task) {
            later(RosterState.TICK, () -> task.accept(clock()));
        }

        @Override
        public Map<String, Duration> roundTrips() {
            return Map.of();
        }

        @Override
        public long random() {
            return random.nextLong();
        }

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public long entriesDigest() {
            return 0;
        }

        @Override
        void receive(EdgeMessage message) {
            state.onMessage(
                    mistake == Mistake.REST_COUNTS_AS_SILENCE && message instanceof EdgeMessage.Heartbeat beat
                            ? new EdgeMessage.Heartbeat(beat.edge(), beat.version(), beat.starved(), false)
                            : message,
                    clock());
        }

        @Override
        public void send(String to, EdgeMessage message) {
            if (mistake == Mistake.LOST_MEMBERS_ARE_NOT_SENT_AGAIN
                    && message instanceof EdgeMessage.View view
                    && !sent.add(List.of(to, view.registration(), view.version()))) {
                super.send(
                        to,
                        new EdgeMessage.View(
                                view.core(),
                                view.registration(),
                                view.stay(),
                                view.version(),
                                null,
                                view.leader(),
                                view.revision(),
                                view.entries(),
                                view.cutOff(),
                                view.roundTrips()));
            } else {
                super.send(to, message);
            }
        }
    }

    final class Edge extends Host implements LinkState.Effects {
        boolean starved;
        boolean idle;
        boolean compiles;
        long liveRevision = revision;
        private boolean wasIdle;

        final LinkState state = new LinkState(node(true), this, clock());

        @Nullable
        String home;

        List<Node> members = List.of();

        /** A core node with a majority has let changes go on without it, and it has not caught up since. */
        boolean mustCatchUp;

        /** How often it was marked as unreachable or removed. */
        int givenUp;

        int isolations;
        boolean homeCutOff;

        /** Changes name it as missing after its removal. */
        boolean listed;

        /** A core node of the majority did not know it when it began to serve. */
        boolean servedUnknown;

        long catchUps;

        Edge(String address) {
            super(address);
            edges.removeIf(former -> former.address.equals(address));
            edges.add(this);
            after(random.nextLong(SECOND), this::tick);
        }

        private void tick() {
            state.tick(clock());
            after(LinkState.HEARTBEAT.toNanos(), this::tick);
        }

        @Override
        void receive(EdgeMessage message) {
            state.onMessage(message instanceof EdgeMessage.View view ? altered(view) : message, clock());
        }

        private EdgeMessage altered(EdgeMessage.View view) {
            return new EdgeMessage.View(
                    view.core(),
                    view.registration(),
                    mistake == Mistake.ABSENCE_IS_NOT_REPORTED ? 0 : view.stay(),
                    view.version(),
                    view.members(),
                    view.leader(),
                    view.revision(),
                    view.entries(),
                    view.cutOff(),
                    view.roundTrips());
        }

        @Override
        public void search() {
            cores.forEach(core -> send(core.address, new EdgeMessage.Find(address, roles())));
        }

        @Override
        public boolean hasEnded(String core) {
            return cores.stream().anyMatch(one -> one.address.equals(core) && !one.alive);
        }

        @Override
        public boolean isStarved() {
            return starved;
        }

        @Override
        public boolean isIdle() {
            wasIdle = idle || wasIdle && mistake == Mistake.TRAFFIC_ENDS_NO_REST;
            return wasIdle;
        }

        @Override
        public long revision() {
            return mistake == Mistake.CHANGE_DURING_A_REST_IS_MISSED ? revision : liveRevision;
        }

        @Override
        public boolean isCurrent() {
            return !compiles;
        }

        @Override
        public void registered(String core) {
            servedUnknown |= members.isEmpty()
                    && majority().stream().anyMatch(one -> one.entry(this).isEmpty());
            trace("has the home " + core);
            home = core;
        }

        @Override
        public void reconnected() {
            trace("catches up");
            mustCatchUp = false;
            catchUps++;
            liveRevision = revision;
        }

        @Override
        public void setHomeRevision(long revision) {}

        @Override
        public long entriesDigest() {
            return 0;
        }

        @Override
        public void repairEntries() {
            throw new AssertionError("equal entries need no repair");
        }

        @Override
        public void publish(List<Node> all, @Nullable String leader, boolean cutOff) {
            members = all;
            homeCutOff = cutOff;
        }

        @Override
        public List<String> nearCores() {
            return members.stream()
                    .filter(node -> node.reachable()
                            && !roles().isEmpty()
                            && node.roles().equals(roles()))
                    .map(Node::address)
                    .filter(node -> hosts.get(node) instanceof Core)
                    .toList();
        }

        @Override
        public void setRoundTrips(String core, Map<String, Duration> fromHome) {}

        @Override
        public void isolated() {
            trace("is isolated");
            home = null;
            isolations++;
        }

        @Override
        public void left() {
            alive = false;
        }

        @Override
        public void warn(String core, String reason) {}
    }
}
