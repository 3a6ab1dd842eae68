package io.weir.node.cluster;

import com.typesafe.config.Config;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.log.Change;
import io.weir.node.log.FileDisk;
import io.weir.node.log.FixedState;
import io.weir.node.log.Frame;
import io.weir.node.log.LogServer;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Loop;
import io.weir.node.log.Peer;
import io.weir.node.log.Retention;
import io.weir.node.log.TableFiles;
import io.weir.node.support.Daemons;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link LogServer} of a core node on a thread of its own, and tells {@link Members} who the voters are. Thread-safe. */
public final class CoreLog implements Extension {
    private static final Logger LOG = LoggerFactory.getLogger(CoreLog.class);
    private static final long LOOK_UP_MILLIS = 1_000;
    private static final long FIX_AGAIN_MILLIS = 20;

    /** Round trips are measured between members, and the first election comes before there are any. */
    private static final long UNMEASURED_TRIP_MILLIS = 250;

    private static final ExtensionId<CoreLog> ID = new ExtensionId<>() {
        @Override
        public CoreLog createExtension(ActorSystem<?> system) {
            return new CoreLog(system);
        }
    };

    private final ActorSystem<?> system;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, Daemons.named("weir-log"), new ThreadPoolExecutor.DiscardPolicy());
    private final Loop loop = new ThreadLoop();
    private final CompletableFuture<LogServer> server = new CompletableFuture<>();
    private final List<Consumer<LogStatus>> listeners = new CopyOnWriteArrayList<>();
    private volatile Optional<LogStatus> status = Optional.empty();
    private volatile Optional<TableFiles> tables = Optional.empty();
    private volatile Optional<VoterRegions> regions = Optional.empty();
    private volatile boolean alone;
    private volatile boolean knowsCluster;
    private volatile boolean listens;
    private volatile Peer.Candidacy candidacy = Peer.Candidacy.ANY_SEAT;

    private CoreLog(ActorSystem<?> system) {
        this.system = system;
    }

    public static CoreLog get(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    /**
     * Call once, before the node joins.
     *
     * @param cluster see {@link LogServer.Host#rememberedCluster}
     * @param seeds where other core nodes may be; must not block
     * @return completes when the disk has been read; with an {@link IOException} that names the remedy if it cannot
     */
    public CompletableFuture<?> start(
            String name, Path dataDir, String cluster, Supplier<CompletionStage<List<Address>>> seeds) {
        ClusterLog log = ClusterLog.get(system);
        FileDisk disk = new FileDisk(dataDir, ClusterLog.tableMemory(system));
        tables = Optional.of(disk.tables());
        if (Members.of(system).hasOwnRegion()) {
            regions = Optional.of(new VoterRegions(system));
            log.whenCaughtUp().thenRun(() -> tell(LogServer::changed));
        }
        loop.execute(() -> {
            try {
                LogServer opened = new LogServer(
                        new Host(name, cluster, seeds, log),
                        loop,
                        log.network(),
                        disk,
                        new SecureRandom(),
                        retention());
                log.setServer(frame -> receive(opened, frame), opened::tables);
                opened.start();
                server.complete(opened);
            } catch (IOException | RuntimeException e) {
                server.completeExceptionally(e);
            }
        });
        Members.onChange(system, () -> tell(LogServer::changed));
        CoordinatedShutdown.get(system.classicSystem())
                .addTask(CoordinatedShutdown.PhaseBeforeClusterShutdown(), "weir-log-leave", this::leave);
        system.getWhenTerminated().thenRun(thread::shutdown);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return server.copy();
    }

    /** Requests on edge nodes wait for nearby reads, so those do not queue behind the writes of the log. */
    private void receive(LogServer own, Frame.ToServer frame) {
        if (LogServer.isNearby(frame)) {
            system.dispatchers().lookup(DispatcherSelector.blocking()).execute(() -> {
                if (!own.serveNearby(frame)) {
                    loop.execute(() -> own.receive(frame));
                }
            });
        } else {
            loop.execute(() -> own.receive(frame));
        }
    }

    private Retention retention() {
        Config settings = system.settings().config().getConfig("pekko.cluster.distributed-data.weir");
        return new Retention(settings.getInt("snapshot-every"), Math.toIntExact(settings.getBytes("log-tail")));
    }

    private CompletionStage<Done> leave() {
        return NodeScope.of(system)
                .whileStopping(server.thenComposeAsync(LogServer::leave, loop::execute)
                        .handle((left, failure) -> Done.getInstance()));
    }

    /** Returns when the disk is no longer used. Call after the actor system has ended. Reads of tables fail from then on. */
    public void awaitEnd() {
        thread.shutdown();
        try {
            thread.awaitTermination(1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        ClusterLog.get(system).detach();
        tables.ifPresent(TableFiles::close);
        NodeScope.of(system).onSystemEnded();
    }

    private void tell(Consumer<LogServer> task) {
        server.thenAccept(own -> loop.execute(() -> task.accept(own)));
    }

    /** The state of this voter, with all that was acknowledged before this call. The caller closes it. Fails on an edge node. */
    public CompletionStage<FixedState> fix() {
        if (!server.isDone()) {
            return CompletableFuture.failedFuture(new NotReplicatedException("the log", "this node is no voter"));
        }
        // Changes of unfollowed sets have no position, so only an index tells that this voter has them.
        return ClusterLog.get(system).get(Change.UNFOLLOWED + "none", List.of()).thenCompose(latest -> {
            CompletableFuture<FixedState> fixed = new CompletableFuture<>();
            tell(own -> fixAt(own, latest.index(), loop.millis() + ClusterLog.TIMEOUT.toMillis(), fixed));
            return fixed;
        });
    }

    private void fixAt(LogServer own, long index, long endMillis, CompletableFuture<FixedState> result) {
        try {
            Optional<FixedState> state =
                    own.tables().filter(applied -> applied.index() >= index).flatMap(any -> own.fix());
            if (state.isPresent()) {
                result.complete(state.get());
            } else if (!loop.isMissed(loop.millis() - endMillis)) {
                loop.schedule(() -> fixAt(own, index, endMillis, result), FIX_AGAIN_MILLIS);
            } else {
                result.completeExceptionally(new NotReplicatedException(
                        "the log", "this node is behind, or its state differs from that of others"));
            }
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    /** Those of the voter. Empty on an edge node. */
    public Optional<TableFiles> tableFiles() {
        return tables;
    }

    /** See {@link LogServer#verify}. Finds nothing on an edge node. */
    public CompletionStage<Optional<String>> verify() {
        return !server.isDone()
                ? CompletableFuture.completedFuture(Optional.empty())
                : server.thenApplyAsync(
                        own -> {
                            try {
                                return own.verify();
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        },
                        loop::execute);
    }

    /** Empty until the disk has been read, and on an edge node. */
    public Optional<LogStatus> status() {
        return status;
    }

    /** Runs the listener soon, and whenever the status may have changed; one call at a time. It must not block. */
    public void onChange(Consumer<LogStatus> listener) {
        listeners.add(listener);
        refresh();
    }

    /** Runs the listeners soon. */
    public void refresh() {
        tell(LogServer::changed);
    }

    /** Whether this node has a log, or has ever heard of one. It then must not found a cluster. */
    public boolean knowsCluster() {
        return knowsCluster;
    }

    /** Founds a cluster with these entries, unless this node {@link #knowsCluster}. */
    public void found(List<Change> entries) {
        tell(own -> {
            if (!knowsCluster) {
                own.found(entries);
            }
        });
    }

    /** See {@link LogServer#formAlone}. */
    public void formAlone() {
        tell(own -> own.formAlone(NodeScope.clock(system).millis()));
    }

    /** See {@link LogServer#serveStored}. This node is no member for the other voters from then on. Completes with whether it has succeeded. */
    public CompletionStage<Boolean> startAlone() {
        return server.thenApplyAsync(
                own -> {
                    alone = own.serveStored(ClusterLog.get(system).formerlyApplied);
                    if (alone) {
                        ClusterLog.get(system).startAlone();
                    }
                    return alone;
                },
                loop::execute);
    }

    /** Of a member or a voter, also an absent one. Empty if it has none, and unless all members or all voters have one. Core nodes only. */
    public String regionOf(String name) {
        return regions.filter(known -> Members.of(system).hasRegions()
                        || status.filter(known::coversVoters).isPresent())
                .map(known -> known.of(name))
                .orElse("");
    }

    /** Sets whether and in whose place this node asks to become a voter. By default it does. A resignation is final. */
    public synchronized void setCandidacy(Peer.Candidacy next) {
        if (!candidacy.equals(Peer.Candidacy.RESIGNS)) {
            candidacy = next;
            tell(LogServer::changed);
        }
    }

    public Peer.Candidacy candidacy() {
        return candidacy;
    }

    /** See {@link LogServer#meet}. Does nothing on an edge node. */
    public void meet(List<String> addresses) {
        if (server.isDone()) {
            tell(own -> own.meet(addresses));
        }
    }

    /** Tells the other core nodes that this one takes traffic. */
    public void listening() {
        if (!listens) {
            listens = true;
            tell(LogServer::changed);
        }
    }

    /** Announces an orderly stop. The shutdown then waits until the other voters can do without this node. */
    public void stopping() {
        tell(LogServer::stopping);
    }

    private final class Host implements LogServer.Host {
        private final String name;
        private final String cluster;
        private final Supplier<CompletionStage<List<Address>>> seeds;
        private final ClusterLog log;
        private volatile List<String> contacts = List.of();
        private long lookedUpMillis = Long.MIN_VALUE / 2;
        private List<Object> leadership = List.of();

        Host(String name, String cluster, Supplier<CompletionStage<List<Address>>> seeds, ClusterLog log) {
            this.name = name;
            this.cluster = cluster;
            this.seeds = seeds;
            this.log = log;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public String rememberedCluster() {
            return cluster;
        }

        @Override
        public boolean isClusterUpdated() {
            return Members.of(system).allAtLeast(Release.V0_5_0);
        }

        @Override
        public String regionOf(String node) {
            return CoreLog.this.regionOf(node);
        }

        @Override
        public long roundTripMillis() {
            RoundTrips trips = RoundTrips.get(system);
            return regions.isPresent() && trips.byRegion().isEmpty()
                    ? UNMEASURED_TRIP_MILLIS
                    : trips.longest().toMillis();
        }

        @Override
        public boolean sheltersEdges() {
            return log.sheltersEdges();
        }

        @Override
        public void distrust() {
            log.distrust();
        }

        @Override
        public Peer.Presence presence() {
            Members members = Members.of(system);
            boolean isMember = members.isCore() && members.isServing() && !alone;
            return new Peer.Presence(
                    members.self().uniqueAddress().longUid(),
                    isMember,
                    isMember && !members.isIsolated(),
                    listens,
                    candidacy);
        }

        @Override
        public List<String> contacts() {
            if (loop.millis() - lookedUpMillis >= LOOK_UP_MILLIS) {
                lookedUpMillis = loop.millis();
                seeds.get()
                        .thenAccept(found ->
                                contacts = found.stream().map(Address::toString).toList());
            }
            return contacts;
        }

        @Override
        public boolean hasEdgeContact() {
            return Members.of(system).edges().stream()
                    .anyMatch(edge -> contacts.contains(edge.address().toString()));
        }

        @Override
        public Map<Long, String> members() {
            return Members.of(system).cores().stream()
                    .collect(Collectors.toMap(core -> core.uniqueAddress().longUid(), core -> core.address()
                            .toString()));
        }

        @Override
        public void changed(LogStatus next) {
            status = Optional.of(next);
            knowsCluster = knowsCluster || next.knowsCluster();
            Members.setVoters(
                    system,
                    next.voters().stream().map(LogStatus.Voting::incarnation).toList());
            List<Object> now = List.of(
                    next.self().role(),
                    next.alive().stream()
                            .filter(peer -> peer.role() == Peer.Role.LEADER)
                            .map(Peer::id)
                            .toList());
            if (!now.equals(leadership)) {
                leadership = now;
                log.client.repeat();
            }
            if (!next.hasLeader() && knowsCluster && !alone) {
                log.client.sync(); // another node may hear the leader
            }
            if (next.votes() && (next.hasLeader() || !next.failure().isEmpty())) {
                log.admitted();
            }
            regions.ifPresent(
                    known -> known.record(next, () -> loop.schedule(() -> tell(LogServer::changed), LOOK_UP_MILLIS)));
            listeners.forEach(listener -> listener.accept(next));
        }
    }

    private final class ThreadLoop implements Loop {
        @Override
        public void execute(Runnable task) {
            schedule(task, 0);
        }

        @Override
        public void schedule(Runnable task, long delayMillis) {
            thread.schedule(() -> run(task), delayMillis, TimeUnit.MILLISECONDS);
        }

        private void run(Runnable task) {
            try {
                if (!thread.isShutdown()) {
                    task.run();
                }
            } catch (RuntimeException | Error e) { // the executor would hide it
                LOG.error("a task of the log failed", e);
            }
        }

        @Override
        public long millis() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        }

        @Override
        public boolean isMissed(long overdueMillis) {
            return NodeScope.clock(system).isMissed(TimeUnit.MILLISECONDS.toNanos(overdueMillis));
        }
    }
}
