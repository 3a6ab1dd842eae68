package io.weir.node.app;

import io.weir.config.formation.NodeSettings;
import io.weir.node.admin.NodeLifecycle;
import io.weir.node.app.Main.BuildVersion;
import io.weir.node.balancing.EndpointPickers;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Periodic;
import io.weir.node.configuration.StartFile;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.dataplane.loop.IoTransport;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.NodeCapacity;
import io.weir.node.dataplane.tls.TlsResources;
import io.weir.node.internals.netty.NettyInternals;
import io.weir.node.invitations.InvitationsModule;
import io.weir.node.membership.Membership;
import io.weir.node.state.CookieSigner;
import io.weir.node.state.Snapshots;
import io.weir.node.support.NetworkBudget;
import io.weir.node.support.NodeEnvironment;
import io.weir.node.support.Parallelism;
import io.weir.node.telemetry.Telemetry;
import io.weir.node.warmup.WarmUp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node from the start of its process to its end. It has the data directory, the telemetry and the data plane, and stops them. */
final class NodeProcess {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);

    /** The exit status of a node that does not join again. */
    static final int REMOVED_BY_OTHERS = 3;

    private static final int MAX_LOOP_STOP_SECONDS = 10;

    /** How long a node that returns still tries to join when it is asked to stop. */
    private static final Duration JOIN_BEFORE_STOP = Duration.ofSeconds(15);

    /** Starts after coordinated shutdown, whose phases have their own timeouts. */
    private static final int LAST_GRACE_SECONDS = 2;

    private static final int MAX_SHUTDOWN_SECONDS = 50;
    private static final Duration ASK_FOR_REVOCATION = Duration.ofSeconds(4);

    final NodeSettings settings;
    final NodeScope scope;
    final NodeLifecycle lifecycle = new NodeLifecycle();
    final WarmUp warmUp;

    /** Set before the start. */
    InvitationsModule.Options options = new InvitationsModule.Options(Map.of());

    /** Set before the start. {@code weir status} shows it until the node stops. */
    Optional<String> startWarning = Optional.empty();

    /** Set before the start. */
    Optional<Path> settingsFile = Optional.empty();

    private final long startedNanos;
    private final NodeStart start;
    private final boolean forced;
    private final CompletableFuture<Membership> membership = new CompletableFuture<>();
    private final AtomicBoolean stopping = new AtomicBoolean();

    /** Completes when the node is no longer ready because it stops. */
    private final CompletableFuture<Void> leaving = new CompletableFuture<>();

    private volatile String failure = "";
    private volatile @Nullable Telemetry telemetry;
    private final AtomicReference<@Nullable DataPlane> dataPlane = new AtomicReference<>();

    /** @param document proposed when the cluster has none */
    NodeProcess(NodeSettings settings, Optional<StartFile.Initial> document) {
        this(settings, document, false, NodeEnvironment.ofProcess());
    }

    /** @param forced {@code --form-cluster} */
    NodeProcess(
            NodeSettings settings, Optional<StartFile.Initial> document, boolean forced, NodeEnvironment environment) {
        this.settings = settings;
        this.forced = forced;
        scope = new NodeScope(environment);
        startedNanos = scope.clock().nanos();
        warmUp = new WarmUp(settings.warmUp(), scope.clock());
        start = new NodeStart(this, document, forced);
    }

    /**
     * Runs until the node stops.
     *
     * @return 0 if stopped on request, otherwise a status for the cause
     * @throws IOException or RuntimeException if it cannot start; the process must then exit
     */
    int run() throws IOException {
        LOG.info(
                "weir {} on Java {}, node {}, profile {}",
                BuildVersion.text(),
                Runtime.version().feature(),
                settings.name(),
                settings.profile().name().toLowerCase(Locale.ROOT));
        DataDirectory directory = DataDirectory.open(settings.dataDir());
        try {
            NativeLibraries.chooseFolder(settings.dataDir());
            Recovery.beforeStart(settings, forced, scope.clock());
            Preload.start(this::preloadDataPlane);
            NettyInternals.check();
            return runNode();
        } catch (IOException | RuntimeException e) {
            Optional<IOException> full = DataDirectory.blameFullDisk(
                    settings.dataDir(), settings.dataDir().toFile().getUsableSpace(), e);
            if (full.isPresent()) {
                throw full.get();
            }
            throw e;
        } finally {
            directory.close();
        }
    }

    private int runNode() throws IOException {
        try (Telemetry started = Telemetry.start(settings, BuildVersion.text(), scope.clock(), scope.timers());
                scope) {
            telemetry = started;
            try {
                runUntilEnd();
                return exitStatus();
            } finally {
                warmUp.stop();
                closeDataPlane();
            }
        }
    }

    private void runUntilEnd() throws IOException {
        try {
            start.run();
        } catch (IOException | RuntimeException e) {
            if (!isEnding()) {
                membership().ifPresent(Membership::abort);
                membership()
                        .ifPresent(own -> own.whenEnded()
                                .exceptionally(_ -> Done.getInstance())
                                .toCompletableFuture()
                                .join());
                throw e;
            }
            LOG.debug("stopped while it started", e);
        }
        membership().ifPresent(own -> own.whenEnded().toCompletableFuture().join());
    }

    private int exitStatus() throws IOException {
        if (!failure.isEmpty()) {
            throw new IOException(failure);
        }
        if (stopping.get()) {
            LOG.info("ended");
            return 0;
        }
        LOG.error(
                "{} could not reach a majority of the cluster, or was removed from it, and ends (weir.isolated: stop); start it again",
                settings.name());
        return REMOVED_BY_OTHERS;
    }

    /** The actor systems have started. A stop that has been requested takes effect now. */
    void follow(Membership own) {
        own.life().onEnding(ended -> limitRestart(own, ended));
        membership.complete(own);
    }

    /**
     * Other nodes only close the connections of a revoked certificate, so a node that cannot join has to ask for that reason.
     *
     * @param obstacle returns the reason for which the node must end. It may block
     */
    void askWhileOutside(Supplier<Optional<String>> obstacle) {
        membership.thenAccept(own -> Members.onChange(
                own.system(), Periodic.onDemandOnThread(own.system(), "revocation-check", ASK_FOR_REVOCATION, () -> {
                    boolean outside = !own.view().up() || own.view().isolated();
                    if (outside && !own.isEnding()) {
                        obstacle.get().ifPresent(this::fail);
                    }
                    return outside;
                })::wake));
    }

    /** Empty until the actor systems have started. */
    Optional<Membership> membership() {
        return membership.isDone() ? Optional.of(membership.join()) : Optional.empty();
    }

    /** Whether the node stops, so that its start need not go on. */
    boolean isEnding() {
        return membership().map(Membership::isEnding).orElseGet(stopping::get);
    }

    /** A removed node joins again only after its member system has ended, so a hang would keep it out for ever. */
    private void limitRestart(Membership own, CompletionStage<?> ended) {
        long seconds = settings.shutdownGrace().toSeconds() + MAX_SHUTDOWN_SECONDS;
        ended.thenRun(scope.clock().onDeadline(Duration.ofSeconds(seconds), () -> {
            if (!stopping.get()) {
                LOG.error(
                        "{} was removed from the cluster, and parts of it have not finished after {} s: the process ends, start"
                                + " it again",
                        settings.name(),
                        seconds);
                halt(own, REMOVED_BY_OTHERS);
            }
        }));
    }

    /** Finishes the running requests, leaves the cluster and makes {@link #run} return. Any thread. */
    void stop() {
        if (!stopping.getAndSet(true)) {
            membership.thenAccept(this::beginStop);
        }
    }

    private void beginStop(Membership own) {
        // A node that has never been ready need not give load balancers time.
        Duration delay = lifecycle.isServing() && !warmUp.isHolding() ? settings.shutdownDelay() : Duration.ZERO;
        CompletableFuture<Void> noticed =
                new CompletableFuture<Void>().completeOnTimeout(null, delay.toMillis(), TimeUnit.MILLISECONDS);
        dataPlane().ifPresent(DataPlane::announceStop);
        lifecycle.stopping();
        warmUp.stop();
        leaving.complete(null);
        CompletableFuture<Void> back = own.life().whenBack();
        if (!back.isDone()) {
            LOG.info(
                    "stopping: not ready from now on. This node first joins, to report its usage and return its credit");
            scope.clock().completeOnTimeout(back, null, JOIN_BEFORE_STOP);
        } else if (!delay.isZero()) {
            LOG.info(
                    "stopping: not ready from now on, listeners accept connections for another {} ms",
                    delay.toMillis());
        }
        if (back.isDone() && delay.isZero()) {
            leave(own);
        } else {
            back.thenRunAsync(own::announceStop).thenCompose(_ -> noticed).thenRunAsync(() -> leave(own));
        }
    }

    private void leave(Membership own) {
        LOG.info("stopping: finishing requests in flight, leaving the cluster");
        own.leave().whenComplete((_, late) -> {
            if (late != null) {
                LOG.error("leaving the cluster took too long", late);
                halt(own, 1);
            }
            // All work that other nodes rely on is done, so a stuck actor or stream must not prevent the exit.
            own.system()
                    .getWhenTerminated()
                    .thenRun(scope.clock().onDeadline(Duration.ofSeconds(LAST_GRACE_SECONDS), () -> {
                        LOG.info(
                                "stopped; some threads had not finished after {} s, which is harmless",
                                LAST_GRACE_SECONDS);
                        halt(own, 0);
                    }));
        });
    }

    private void halt(Membership own, int status) {
        LOG.debug("threads that had not finished:{}\n{}", BusyThreads.dump(), own.actors());
        scope.environment().halt().accept(status);
    }

    CompletionStage<Void> whenLeaving() {
        return leaving;
    }

    /** Stops, and makes {@link #run} throw an exception with this reason. Any thread. */
    void fail(String reason) {
        failure = reason;
        stop();
    }

    /** Makes {@link #run} return without finishing requests or leaving, for a node that shares its process. Any thread. */
    void abort() {
        stopping.set(true);
        membership.thenAccept(Membership::abort);
    }

    /** Any thread. */
    void reopenLogs() {
        Optional.ofNullable(telemetry).ifPresent(Telemetry::reopenLog);
    }

    void preloadDataPlane() {
        IoTransport.preload(settings.transport());
        NodeCapacity.ofProcess();
    }

    Duration uptime() {
        return Duration.ofNanos(scope.clock().nanos() - startedNanos);
    }

    Telemetry telemetry() {
        return Objects.requireNonNull(telemetry);
    }

    private Optional<DataPlane> dataPlane() {
        return Optional.ofNullable(dataPlane.get());
    }

    DataPlane startDataPlane(Snapshots snapshots, CookieSigner cookies, TlsResources tls) {
        int loops = Parallelism.ofProcess().cores();
        DataPlane plane = DataPlane.start(
                new DataPlane.Settings(
                        settings.transport(),
                        loops,
                        settings.portOffset(),
                        settings.floatingAddresses(),
                        new NetworkMemory(NetworkBudget.bytes(), loops),
                        NodeCapacity.ofProcess(),
                        settings.maxLag(),
                        settings.shutdownGrace(),
                        scope.clock(),
                        scope.timers()),
                snapshots,
                new EndpointPickers(cookies, settings.zone()),
                telemetry(),
                tls);
        dataPlane.set(plane);

        return plane;
    }

    /** Closes the listeners, and completes when the running requests have ended. */
    CompletionStage<Void> drain() {
        Duration grace = settings.shutdownGrace();
        // A node that gives up by itself may lack revocations, so it does not wait for streams.
        Duration maxWait = stopping.get() ? settings.shutdownMaxWait() : grace;
        return dataPlane()
                .map(plane -> plane.drain(grace, grace, maxWait))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /** Closes all connections at once. A plugin that blocks an event loop for good must not keep the process alive. Blocks. Any thread. */
    void closeDataPlane() {
        DataPlane plane = dataPlane.getAndSet(null);
        if (plane != null) {
            scope.clock()
                    .completeOnTimeout(
                            plane.stop().toCompletableFuture().copy(), null, Duration.ofSeconds(MAX_LOOP_STOP_SECONDS))
                    .join();
        }
    }
}
