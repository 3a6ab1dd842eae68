package io.weir.node.cluster;

import com.typesafe.config.Config;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.log.Change;
import io.weir.node.log.FileDisk;
import io.weir.node.log.FixedState;
import io.weir.node.log.Frame;
import io.weir.node.log.LogHost;
import io.weir.node.log.LogServer;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Loop;
import io.weir.node.log.Peer;
import io.weir.node.log.Retention;
import io.weir.node.log.Table;
import io.weir.node.log.TableFiles;
import io.weir.node.log.Upcoming;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link LogServer} of a core node on a thread of its own, and tells {@link Members} who the voters are. The voter and its tables
 * stay while the node joins again, and each member system only carries its messages. Thread-safe.
 */
public final class CoreLog implements Extension {
    private static final Logger LOG = LoggerFactory.getLogger(CoreLog.class);
    private static final long LOOK_UP_MILLIS = 1_000;
    private static final long FIX_AGAIN_MILLIS = 20;

    /** Round trips are measured between members, and the first election comes before there are any. */
    private static final long UNMEASURED_TRIP_MILLIS = 250;

    private static final ExtensionId<CoreLog> ID = new ExtensionId<>() {
        @Override
        public CoreLog createExtension(ActorSystem<?> system) {
            CoreLog core = new CoreLog(system);
            MemberSystem.fromBegin(system, member -> core.attachment = new Attachment(member));
            return core;
        }
    };

    private final NodeScope scope;
    private final ClusterLog log;

    private volatile Attachment attachment;
    /** Null on an edge node. */
    private volatile @Nullable RunningVoter voter;
    /** A voter that has lost its seat, while this node still reads its tables. */
    private @Nullable RunningVoter retired;

    private volatile Optional<LogStatus> status = Optional.empty();
    private volatile boolean knowsCluster;
    private volatile Optional<VoterRegions> regions = Optional.empty();

    /** Whether this node has opened its listeners. */
    private volatile boolean listens;

    /** What belongs to one member system. */
    private static final class Attachment {
        final ActorSystem<?> system;
        final List<Consumer<LogStatus>> listeners = new CopyOnWriteArrayList<>();
        volatile Supplier<CompletionStage<List<Address>>> seeds = CompletableFuture::new;

        volatile Peer.Candidacy candidacy = Peer.Candidacy.ANY_SEAT;
        volatile boolean started;
        volatile boolean alone;
        volatile boolean stopping;
        volatile boolean ended;

        Attachment(ActorSystem<?> system) {
            this.system = system;
        }
    }

    private CoreLog(ActorSystem<?> system) {
        scope = NodeScope.of(system);
        log = ClusterLog.get(system);
        attachment = new Attachment(MemberSystem.of(system));
        scope.onClose(this::close);
    }

    public static CoreLog get(ActorSystem<?> system) {
        return NodeScope.extension(system, ID);
    }

    /**
     * Starts the voter, or gives the running one this member system. Call before the node joins. May block.
     *
     * @param cluster see {@link LogHost#rememberedCluster}
     * @param seeds where other core nodes may be; must not block
     * @return completes when there is a {@link #status}; with an {@link IOException} that names the remedy if the disk cannot be read
     */
    public CompletableFuture<?> start(
            String name, Path dataDir, String cluster, Supplier<CompletionStage<List<Address>>> seeds) {
        Attachment present = attachment;
        if (!present.started) {
            present.started = true;
            attach(present, seeds);
        }
        RunningVoter running = voter;
        RunningVoter own = running != null ? running : open(new Host(name, cluster), dataDir);
        if (present.stopping) {
            own.tell(LogServer::stopping);
        }

        return own.server.thenAcceptAsync(LogServer::changed, own::execute);
    }

    private void attach(Attachment present, Supplier<CompletionStage<List<Address>>> seeds) {
        ActorSystem<?> system = present.system;
        present.seeds = seeds;
        if (Members.of(system).hasOwnRegion()) {
            regions = regions.or(() -> Optional.of(new VoterRegions(system)));
            log.whenCaughtUpAsMember().thenRun(this::refresh);
        }
        Members.onChange(system, this::refresh);
        CoordinatedShutdown.get(system.classicSystem())
                .addTask(CoordinatedShutdown.PhaseBeforeClusterShutdown(), "weir-log-leave", this::leave);
    }

    private RunningVoter open(Host host, Path dataDir) {
        if (deleteRetired()) {
            log.distrust();
        }
        Config settings = attachment.system.settings().config().getConfig("pekko.cluster.distributed-data.weir");
        Retention retention =
                new Retention(settings.getInt("snapshot-every"), Math.toIntExact(settings.getBytes("log-tail")));
        RunningVoter own =
                new RunningVoter(new FileDisk(dataDir, ClusterLog.tableMemory(attachment.system)), scope.clock());
        voter = own;
        scope.system().getWhenTerminated().thenRun(own::stop);
        own.execute(() -> {
            try {
                LogServer opened = new LogServer(host, own, log.network, own.disk, new SecureRandom(), retention);
                log.setServer(new ClusterLog.Server(frame -> receive(own, opened, frame), opened::tables));
                opened.start();
                own.server.complete(opened);
            } catch (IOException | RuntimeException e) {
                own.server.completeExceptionally(e);
            }
        });
        return own;
    }

    /** Requests on edge nodes wait for nearby reads, so those do not queue behind the writes of the log. */
    private void receive(Loop loop, LogServer server, Frame.ToServer frame) {
        if (LogServer.isNearby(frame)) {
            scope.system().dispatchers().lookup(DispatcherSelector.blocking()).execute(() -> {
                if (!server.serveNearby(frame)) {
                    loop.execute(() -> server.receive(frame));
                }
            });
        } else {
            loop.execute(() -> server.receive(frame));
        }
    }

    private CompletionStage<Done> leave() {
        RunningVoter own = voter;
        return own == null
                ? CompletableFuture.completedFuture(Done.getInstance())
                : scope.whileStopping(own.server
                        .thenComposeAsync(LogServer::leave, own::execute)
                        .handle((_, _) -> Done.getInstance()));
    }

    /**
     * Ends the voter, if there is one, of a node that goes on as an edge node. Requests use its tables until the node has fetched its own. Then its files
     * are deleted. Blocks.
     */
    public void retire() {
        RunningVoter own = voter;
        if (own == null) {
            return;
        }
        own.awaitStop();
        forget();
        Members.setVoters(attachment.system, List.of());
        synchronized (this) {
            retired = own;
        }
        log.client.fetchTables().thenRunAsync(this::deleteRetired, task -> Daemons.start("weir-log-delete", task));
    }

    private void forget() {
        voter = null;
        status = Optional.empty();
        log.setServer(null);
    }

    /** Returns whether there was one. */
    private synchronized boolean deleteRetired() {
        RunningVoter former = retired;
        retired = null;
        if (former != null) {
            former.close();
            try {
                former.disk.delete();
            } catch (IOException e) {
                LOG.warn("{} is no longer needed, and cannot be deleted: {}", former.disk, e.getMessage());
            }
        }
        return former != null;
    }

    /**
     * Call after each member system has ended. Blocks.
     *
     * @param joinsAgain if so, a voter that has left in order ends here
     */
    public void detach(boolean joinsAgain) {
        Attachment last = attachment;
        last.ended = true;
        last.listeners.clear();
        log.detach();
        if (joinsAgain && last.stopping) {
            close();
            log.client.distrust();
        }
    }

    /** Ends the voter. Reads of the tables fail from then on. Blocks. */
    public void close() {
        RunningVoter own = voter;
        if (own != null) {
            own.close();
            forget();
        }
        synchronized (this) {
            Optional.ofNullable(retired).ifPresent(RunningVoter::close);
            retired = null;
        }
    }

    private void tell(Consumer<LogServer> task) {
        RunningVoter own = voter;
        if (own != null) {
            own.tell(task);
        }
    }

    /** Empty until the disk has been read. */
    private Optional<RunningVoter> opened() {
        return Optional.ofNullable(voter).filter(own -> own.server.isDone());
    }

    /** The state of this voter, with all that was acknowledged before this call. The caller closes it. Fails on an edge node. */
    public CompletionStage<FixedState> fix() {
        RunningVoter own = opened().orElse(null);
        if (own == null) {
            return CompletableFuture.failedFuture(new NotReplicatedException("the log", "this node is no voter"));
        }
        // Changes of unfollowed sets have no position, so only an index tells that this voter has them.
        return log.get(Change.UNFOLLOWED + "none", List.of()).thenCompose(latest -> {
            CompletableFuture<FixedState> fixed = new CompletableFuture<>();
            own.tell(server -> fixAt(own, server, latest.index(), own.millis() + ClusterLog.TIMEOUT.toMillis(), fixed));
            return fixed;
        });
    }

    private static void fixAt(
            Loop loop, LogServer own, long index, long endMillis, CompletableFuture<FixedState> result) {
        try {
            Optional<FixedState> state =
                    own.tables().filter(applied -> applied.index() >= index).flatMap(_ -> own.fix());
            if (state.isPresent()) {
                result.complete(state.get());
            } else if (!loop.isMissed(loop.millis() - endMillis)) {
                loop.schedule(() -> fixAt(loop, own, index, endMillis, result), FIX_AGAIN_MILLIS);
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
        return Optional.ofNullable(voter).map(own -> own.disk.tables());
    }

    /** See {@link LogServer#verify}. Finds nothing on an edge node. */
    public CompletionStage<Optional<String>> verify() {
        return opened().map(own -> own.server.thenApplyAsync(
                        server -> {
                            try {
                                return server.verify();
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        },
                        own::execute))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }

    /** Empty until the disk has been read, and on an edge node. */
    public Optional<LogStatus> status() {
        return status;
    }

    /** Runs the listener soon, and whenever the status may have changed, until the member system ends; one call at a time. It must not block. */
    public void onChange(Consumer<LogStatus> listener) {
        attachment.listeners.add(listener);
        refresh();
    }

    /** The same for a feature, whose listener stays when the node joins again. */
    public void follow(Consumer<LogStatus> listener) {
        MemberSystem.forEach(scope.system(), _ -> onChange(listener));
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
        tell(own -> own.formAlone(scope.clock().millis()));
    }

    /** See {@link LogServer#serveStored}. This node is no member for the other voters from then on. Completes with whether it has succeeded. */
    public CompletionStage<Boolean> startAlone() {
        Attachment present = attachment;
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        tell(own -> {
            present.alone = own.serveStored();
            if (present.alone) {
                if (own.isProvisional() && !log.isProvisional()) {
                    log.client.distrust(); // it has the last snapshot
                }
                log.startAlone();
            }
            started.complete(present.alone);
        });
        return started;
    }

    /** Of a member or a voter, also an absent one. Empty if it has none, and unless all members or all voters have one. Core nodes only. */
    public String regionOf(String name) {
        Attachment present = attachment;
        return regions.filter(known -> Members.of(present.system).hasRegions()
                        || status.filter(known::coversVoters).isPresent())
                .map(known -> known.of(name))
                .orElse("");
    }

    /** Sets whether and in whose place this node asks to become a voter. By default it does. A resignation is final. */
    public void setCandidacy(Peer.Candidacy next) {
        Attachment present = attachment;
        synchronized (present) {
            if (!present.candidacy.equals(Peer.Candidacy.RESIGNS)) {
                present.candidacy = next;
                refresh();
            }
        }
    }

    public Peer.Candidacy candidacy() {
        return attachment.candidacy;
    }

    /** See {@link LogServer#meet}. Does nothing on an edge node. */
    public void meet(List<String> addresses) {
        opened().ifPresent(own -> own.tell(server -> server.meet(addresses)));
    }

    /** Tells the other core nodes that this one takes traffic. */
    public void listening() {
        if (!listens) {
            listens = true;
            refresh();
        }
    }

    /** Announces an orderly stop. The shutdown then waits until the other voters can do without this node. */
    public void stopping() {
        attachment.stopping = true;
        tell(LogServer::stopping);
    }

    private final class Host implements LogHost {
        private final String name;
        private final String cluster;
        private volatile List<String> contacts = List.of();
        private long lookedUpMillis = Long.MIN_VALUE / 2;
        private List<Object> leadership = List.of();

        Host(String name, String cluster) {
            this.name = name;
            this.cluster = cluster;
        }

        private Members view() {
            return Members.asCore(attachment.system);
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
        public String regionOf(String node) {
            return CoreLog.this.regionOf(node);
        }

        @Override
        public long roundTripMillis() {
            RoundTrips trips = RoundTrips.get(attachment.system);
            return view().hasOwnRegion() && trips.byRegion().isEmpty()
                    ? UNMEASURED_TRIP_MILLIS
                    : trips.longest().toMillis();
        }

        @Override
        public boolean servesRegionAlone() {
            return log.servesRegionAlone();
        }

        @Override
        public void before(Upcoming change) {
            log.gate().before(change);
        }

        @Override
        public String summarize(Function<String, Map<String, String>> sets, Function<String, Table> tables) {
            return DataSummary.of(sets, tables);
        }

        @Override
        public void distrust() {
            log.distrust();
        }

        @Override
        public Peer.Presence presence() {
            Attachment present = attachment;
            Members members = Members.asCore(present.system);
            boolean isMember = members.isCore() && members.isServing() && !present.alone && !present.ended;
            return new Peer.Presence(
                    members.self().uniqueAddress().longUid(),
                    isMember,
                    isMember && !members.isIsolated(),
                    listens,
                    present.candidacy);
        }

        @Override
        public List<String> contacts() {
            long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
            if (nowMillis - lookedUpMillis >= LOOK_UP_MILLIS && !attachment.ended) {
                lookedUpMillis = nowMillis;
                attachment
                        .seeds
                        .get()
                        .thenAccept(found ->
                                contacts = found.stream().map(Address::toString).toList());
            }
            return contacts;
        }

        @Override
        public boolean hasEdgeContact() {
            return view().edges().stream()
                    .anyMatch(edge -> contacts.contains(edge.address().toString()));
        }

        @Override
        public Map<Long, String> members() {
            return view().cores().stream()
                    .collect(Collectors.toMap(
                            core -> core.uniqueAddress().longUid(),
                            core -> core.address().toString()));
        }

        @Override
        public void changed(LogStatus next) {
            Attachment present = attachment;
            status = Optional.of(next);
            knowsCluster = knowsCluster || next.knowsCluster();
            if (present.ended || next.self().presence().uid() != presence().uid()) {
                return; // between two member systems
            }
            Members.setVoters(
                    present.system,
                    next.voters().stream().map(LogStatus.Voting::uid).toList());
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
            if (!next.hasLeader() && knowsCluster && !present.alone) {
                log.client.sync(); // another node may hear the leader
            }
            if (next.votes() && (next.hasLeader() || !next.failure().isEmpty())) {
                log.admitted();
            }
            log.setHearsLeader(next.votes() && next.hasLeader());
            regions.ifPresent(known -> known.record(
                    next,
                    () -> Optional.ofNullable(voter)
                            .ifPresent(own -> own.schedule(CoreLog.this::refresh, LOOK_UP_MILLIS))));
            present.listeners.forEach(listener -> listener.accept(next));
        }
    }
}
