package io.weir.node.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A simulated core or edge node. It uses the log as a real node does, with a rough model of the membership. */
final class Machine {
    final String name;
    boolean core;
    /** Only machines of one realm become members of one cluster of actor systems. */
    final String realm;

    final MemoryDisk disk;
    String address;
    private String cluster = "";
    private final World world;
    private @Nullable Run run;

    Machine(World world, String name, boolean core, String realm) {
        this.world = world;
        this.name = name;
        this.core = core;
        this.realm = realm;
        address = name;
        disk = new MemoryDisk(world.random);
    }

    boolean runs() {
        return run != null;
    }

    Run run() {
        return Objects.requireNonNull(run, name);
    }

    LogServer server() {
        return Objects.requireNonNull(run().server);
    }

    LogStatus status() {
        return server().status();
    }

    List<String> voters() {
        return status().voters().stream().map(LogStatus.Voting::name).sorted().toList();
    }

    boolean leads() {
        return core && runs() && status().self().role() == Peer.Role.LEADER;
    }

    void start() {
        if (!runs()) {
            world.trace(name + " starts at " + address);
            disk.powered = true;
            core = world.roles == null ? core : disk.exists();
            run = new Run();
            run.begin();
        }
    }

    void crash() {
        world.trace(name + " ends");
        run = null;
        disk.powered = false;
        disk.powerFailure = null;
    }

    void freeze(long millis) {
        run().serverLoop.pause(millis);
        run().clientLoop.pause(millis);
    }

    /** Call while it is down. */
    void move() {
        address = "moved" + world.nextNumber();
    }

    void found() {
        run().serverLoop.execute(() -> server().found(List.of()));
    }

    void stop() {
        world.trace(name + " stops");
        world.checks.stopped();
        Run stopped = run();
        stopped.serverLoop.execute(server()::stopping);
        stopped.serverLoop.schedule(
                () -> server().leave().thenRun(() -> stopped.serverLoop.schedule(this::crash, 20)),
                world.random.nextInt(200));
        stopped.stopping = true;
    }

    /** Starts after that change of the disk. */
    void restartWith(Runnable change) {
        world.checks.excuse(name);
        crash();
        change.run();
        start();
    }

    @Override
    public String toString() {
        if (!runs()) {
            return name + " down";
        }
        return name + " at " + run().client.position()
                + (core ? " " + status().self() + voters() + status().failure() : "");
    }

    /** The membership of a process. The tests of the module {@code cluster} supply it. */
    interface Life {
        void start();

        void onStatus(LogStatus status);

        void onReplaced();

        boolean servesRegionAlone();

        boolean reaches(String address);
    }

    /** One process. */
    final class Run implements LogHost, LogClient.Host, Network {
        /** Of the present actor system. */
        long uid = world.nextNumber();

        final PausableLoop serverLoop = new PausableLoop();
        final PausableLoop clientLoop = new PausableLoop();
        final LogClient client = new LogClient(this, clientLoop, this, disk.clientTables, world.random);
        /** What the listener has got. */
        final Map<String, String> copy = new HashMap<>();

        Position position = Position.NONE;
        Consumer<Upcoming> observer = _ -> {};
        boolean stopping;
        int reconnects;
        Peer.Candidacy candidacy = world.roles == null ? Peer.Candidacy.ANY_SEAT : Peer.Candidacy.NONE;
        private final long clockOffset = world.random.nextInt();
        private long voters;
        private @Nullable LogServer server;
        private @Nullable LogStatus status;

        @Nullable
        Machine home;
        /** See {@link World#lives}. */
        @Nullable
        Life life;

        private Peer.Presence presence = new Peer.Presence(uid, false, false, false);
        private Map<Long, String> members = Map.of();

        private void begin() {
            PausableLoop worker = new PausableLoop();
            disk.tables.worker = task -> {
                if (world.random.nextInt(4) == 0) {
                    worker.pause(world.random.nextInt(40));
                }
                worker.execute(task);
            };
            disk.clientTables.worker = disk.tables.worker;
            disk.tables.memoryBytes = world.tableBytes;
            disk.clientTables.memoryBytes = world.tableBytes;
            client.subscribe(
                    Checks.SET,
                    texts -> texts.forEach((id, text) -> copy.compute(id, (_, _) -> text.isEmpty() ? null : text)));
            if (core) {
                openLog();
            }
            if (world.lives != null) {
                life = world.lives.apply(this);
                life.start();
            } else {
                serverLoop.schedule(this::gossip, 0);
            }
        }

        void openLog() {
            core = true;
            try {
                server = new LogServer(
                        this, new VoterLoop(), this, disk, world.random, new Retention(world.snapshotEvery, 2 << 20));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            serverLoop.execute(server::start);
        }

        /** It goes on as an edge node, and deletes its log when it has tables of its own. */
        void retire() {
            core = false;
            server = null;
            status = null;
            client.fetchTables().thenRun(() -> {
                if (isCurrent() && server == null) {
                    disk.erase();
                }
            });
        }

        Optional<LogStatus> lastStatus() {
            return Optional.ofNullable(status);
        }

        void setMembership(Peer.Presence next, Map<Long, String> now) {
            if (!next.equals(presence) || !now.equals(members)) {
                presence = next;
                members = now;
                Optional.ofNullable(server).ifPresent(LogServer::changed);
            }
        }

        /** The core nodes that are members here. */
        Set<Long> memberUids() {
            return members.keySet();
        }

        boolean hasHome() {
            return home != null;
        }

        boolean isCurrent() {
            return run == this;
        }

        Machine machine() {
            return Machine.this;
        }

        void receive(Frame frame) {
            if (frame instanceof Frame.ToClient toClient) {
                client.receive(toClient);
            } else if (server != null) {
                serverLoop.execute(
                        () -> Optional.ofNullable(server).ifPresent(own -> own.receive((Frame.ToServer) frame)));
            }
        }

        private void gossip() {
            serverLoop.schedule(this::gossip, 200 + world.random.nextInt(400));
            List<Machine> reached = world.machines.stream()
                    .filter(other -> other.runs() && other.run().presence.member() && other.realm.equals(realm))
                    .filter(other -> world.connects(Machine.this, other) && world.connects(other, Machine.this))
                    .filter(other -> !core || world.isSeed.test(other) || other.run() == this || hasHeard(other))
                    .toList();
            if (core) {
                join(reached);
                if (world.roles != null) {
                    world.roles.accept(Machine.this);
                }
            } else if (home != null && reached.contains(home)) {
                if (home.run().client.position().digest() != client.position().digest()) {
                    client.sync();
                }
            } else {
                home = reached.isEmpty() ? null : world.any(reached);
                client.repeat();
            }
        }

        private boolean hasHeard(Machine other) {
            return status != null && status.heard().contains(other.run().uid);
        }

        private void join(List<Machine> reached) {
            Map<Long, String> now = new TreeMap<>();
            reached.forEach(other -> now.put(other.run().uid, other.address));
            List<LogStatus.Voting> voters = status == null ? List.of() : status.voters();
            long present = voters.stream()
                    .filter(voter -> now.containsKey(voter.uid()))
                    .count();
            Peer.Presence next = new Peer.Presence(
                    uid,
                    presence.member() || leads() || !reached.isEmpty(),
                    2 * present > voters.size(),
                    false,
                    candidacy);
            setMembership(next, now);
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public Peer.Presence presence() {
            return presence;
        }

        @Override
        public List<String> contacts() {
            return world.cores().stream()
                    .filter(world.isSeed)
                    .map(other -> other.address)
                    .toList();
        }

        @Override
        public String rememberedCluster() {
            return world.cores().size() > 1 && realm.equals(World.REALM) ? cluster : "";
        }

        @Override
        public String summarize(Function<String, Map<String, String>> sets, Function<String, Table> tables) {
            return "texts " + new TreeMap<>(sets.apply("summarized"));
        }

        @Override
        public void distrust() {
            client.distrust();
        }

        @Override
        public Map<Long, String> members() {
            return members;
        }

        @Override
        public void changed(LogStatus next) {
            if (!next.hasLeader()) {
                client.sync();
            }
            if (status == null
                    || status.self().role() != next.self().role()
                    || !leader(status).equals(leader(next))) {
                client.repeat();
            }
            if (world.traces
                    && (status == null
                            || !Peers.isSame(status.self(), next.self())
                            || !status.self().id().equals(next.self().id()))) {
                world.trace(Machine.this.toString());
            }
            status = next;
            if (life != null) {
                life.onStatus(next);
            }
        }

        @Override
        public boolean servesRegionAlone() {
            return life != null && life.servesRegionAlone();
        }

        private static List<String> leader(LogStatus status) {
            return status.withSameLog().stream()
                    .filter(peer -> peer.role() == Peer.Role.LEADER)
                    .map(Peer::id)
                    .toList();
        }

        @Override
        public Optional<String> server() {
            return Optional.ofNullable(core ? Machine.this : home).map(machine -> machine.address);
        }

        @Override
        public Optional<String> otherServer() {
            List<Machine> others = world.running().stream()
                    .filter(other -> !core && !other.equals(home))
                    .toList();
            return others.isEmpty() ? Optional.empty() : Optional.of(world.any(others).address);
        }

        @Override
        public long roundTripMillis() {
            return world.roundTripMillis;
        }

        @Override
        public boolean isCore() {
            return core;
        }

        @Override
        public Optional<Tables> tables() {
            return server == null ? Optional.empty() : server.tables();
        }

        @Override
        public Collection<String> followers() {
            return world.machines.stream()
                    .filter(other -> other.runs() && Machine.this.equals(other.run().home))
                    .map(other -> other.address)
                    .toList();
        }

        @Override
        public void before(Upcoming change) {
            observer.accept(change);
        }

        @Override
        public void moved(Position next) {
            world.checks.moved(this, next);
            cluster = next.history().cluster();
            position = next;
        }

        @Override
        public String self() {
            return address;
        }

        @Override
        public void send(String to, Frame frame) {
            if (isCurrent() && to.equals(address)) {
                receive(frame);
            } else if (isCurrent() && (life == null || life.reaches(to))) {
                world.carry(Machine.this, to, frame);
            }
        }

        @Override
        public void reconnect(String to) {
            reconnects++;
            world.stalled.removeIf(link ->
                    link.get(0).equals(Machine.this) && link.get(1).address.equals(to));
        }

        /** Runs nothing after its voter has been retired. */
        private final class VoterLoop implements Loop {
            private final long number = ++voters;

            @Override
            public void execute(Runnable task) {
                serverLoop.execute(unlessRetired(task));
            }

            @Override
            public void schedule(Runnable task, long delayMillis) {
                serverLoop.schedule(unlessRetired(task), delayMillis);
            }

            private Runnable unlessRetired(Runnable task) {
                return () -> {
                    if (server != null && number == voters) {
                        task.run();
                    }
                };
            }

            @Override
            public long millis() {
                return serverLoop.millis();
            }
        }

        final class PausableLoop implements Loop {
            private final Deque<Runnable> ready = new ArrayDeque<>();
            private long pausedUntil;

            void pause(long millis) {
                pausedUntil = world.now + millis;
                world.after(millis, this::drain);
            }

            @Override
            public void execute(Runnable task) {
                ready.add(task);
                if (ready.size() == 1) {
                    world.after(0, this::drain);
                }
            }

            private void drain() {
                for (int count = 0; isCurrent() && world.now >= pausedUntil && !ready.isEmpty(); count++) {
                    world.require(count < 1_000_000, "a loop never ends");
                    ready.remove().run();
                }
            }

            @Override
            public void schedule(Runnable task, long delayMillis) {
                world.after(delayMillis, () -> execute(task));
            }

            @Override
            public long millis() {
                return world.now + clockOffset;
            }
        }
    }
}
