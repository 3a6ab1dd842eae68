package io.weir.node.app;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.config.parse.Configuration;
import io.weir.node.admin.NodeHealth;
import io.weir.node.app.Main.BuildVersion;
import io.weir.node.balancing.EndpointPickers;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.decide.NodeLife;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.dataplane.loop.IoTransport;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.NodeCapacity;
import io.weir.node.dataplane.tls.TlsResources;
import io.weir.node.internals.netty.NettyInternals;
import io.weir.node.membership.LifeDriver;
import io.weir.node.state.CookieSigner;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.Snapshot;
import io.weir.node.state.Snapshots;
import io.weir.node.state.StalenessGuard;
import io.weir.node.support.NetworkBudget;
import io.weir.node.support.NodeEnvironment;
import io.weir.node.support.Parallelism;
import io.weir.node.telemetry.Telemetry;
import io.weir.node.warmup.WarmUp;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node from the start of its process to its end. It has the data directory, the telemetry and the data plane, and starts one
 * {@link WeirNode} for each time that the node joins the cluster. Until the next one has caught up, the data plane serves with the last one's state, or holds new requests.
 */
final class NodeProcess {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);
    /** The exit status of a node that does not join again. */
    static final int REMOVED_BY_OTHERS = 3;

    private static final int MAX_LOOP_STOP_SECONDS = 10;

    /** How long a node that goes on still tries to join when it is asked to stop. */
    private static final Duration JOIN_BEFORE_STOP = Duration.ofSeconds(15);

    final NodeSettings settings;
    final NodeScope scope;
    final LifeDriver life;
    final RejoinHold held;
    final WarmUp warmUp;
    private final long startedNanos;
    final EndpointStatuses statuses = new EndpointStatuses();

    /** Of the snapshots of all actor systems. */
    final StalenessGuard freshness = new StalenessGuard();

    private final Optional<Configuration> document;
    private final boolean forced;
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final CompletableFuture<Void> stopRequest = new CompletableFuture<>();
    /** Completes when load balancers have had their time to notice the stop. */
    private volatile CompletableFuture<Void> shutdownDelay = CompletableFuture.completedFuture(null);

    private volatile String failure = "";
    private volatile WeirNode current;

    private volatile @Nullable Telemetry telemetry;
    private final AtomicReference<@Nullable DataPlane> dataPlane = new AtomicReference<>();
    private @Nullable HealthPort health;
    private volatile Snapshots served = new Snapshots();

    private @Nullable CompletableFuture<Void> drained;

    /** @param document proposed when the cluster has none */
    NodeProcess(NodeSettings settings, Optional<Configuration> document) {
        this(settings, document, false, NodeEnvironment.ofProcess());
    }

    /** @param forced {@code --form-cluster} */
    NodeProcess(NodeSettings settings, Optional<Configuration> document, boolean forced, NodeEnvironment environment) {
        scope = new NodeScope(environment);
        startedNanos = scope.clock().nanos();
        life = LifeDriver.of(scope, settings);
        held = new RejoinHold(scope, !settings.region().isEmpty());
        held.add(freshness);
        life.onHold(held::set);
        warmUp = new WarmUp(settings.warmUp(), scope.clock());
        this.settings = settings;
        this.document = document;
        this.forced = forced;
        current = new WeirNode(this, document, forced);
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
            return runNodes();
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

    private int runNodes() throws IOException {
        try (Telemetry started = Telemetry.start(settings, BuildVersion.text(), scope.clock(), scope.timers());
                scope) {
            telemetry = started;
            try {
                while (life.state() != NodeLife.State.STOPPING && !stopRequest.isDone()) {
                    current.run();
                    prepareNext();
                }
                return exitStatus();
            } finally {
                warmUp.stop();
                stopDataPlane();
                Optional.ofNullable(health).ifPresent(HealthPort::close);
            }
        }
    }

    /** A stop request is either seen by the loop, or goes to the next node. */
    private void prepareNext() {
        current = new WeirNode(this, document, false);
        if (life.state() == NodeLife.State.JOINING_AGAIN) {
            LOG.warn(
                    "{} was removed from the cluster while the others could not reach it, and joins again. Until it has caught up, {}",
                    settings.name(),
                    scope.goesOn() ? "it serves with its last state" : "requests wait");
        }
        Duration pause = life.pause();
        if (life.state() != NodeLife.State.STOPPING && !pause.isZero()) {
            LOG.warn("removed several times within two minutes: this node joins again in {} s", pause.toSeconds());
            stopRequest
                    .copy()
                    .completeOnTimeout(null, pause.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private int exitStatus() throws IOException {
        if (!failure.isEmpty()) {
            throw new IOException(failure);
        }
        if (stopRequest.isDone()) {
            LOG.info("ended");
            return 0;
        }
        LOG.error(
                "{} could not reach a majority of the cluster, or was removed from it, and ends (weir.isolated: stop); start it again",
                settings.name());
        return REMOVED_BY_OTHERS;
    }

    /** Finishes the running requests, leaves the cluster and makes {@link #run} return. Any thread. */
    void stop() {
        if (stopping.getAndSet(true)) {
            return;
        }
        shutdownDelay = new CompletableFuture<Void>()
                .completeOnTimeout(null, settings.shutdownDelay().toMillis(), TimeUnit.MILLISECONDS);
        dataPlane().ifPresent(DataPlane::announceStop);
        CompletableFuture<Void> back = life.whenBack();
        if (back.isDone()) {
            requestStop().leave(shutdownDelay);
        } else {
            LOG.info(
                    "stopping: not ready from now on. This node first joins, to report its usage and return its credit");
            scope.clock().completeOnTimeout(back, null, JOIN_BEFORE_STOP).thenRunAsync(() -> requestStop()
                    .leave(shutdownDelay));
        }
    }

    /** Stops, and makes {@link #run} throw an exception with this reason. Any thread. */
    void fail(String reason) {
        failure = reason;
        stop();
    }

    /** Whether the node joins again, and is fit for traffic meanwhile. Any thread. */
    boolean isReadyMeanwhile() {
        return !stopping.get() && life.isReadyMeanwhile();
    }

    /** Makes {@link #run} return without finishing requests or leaving, for a node that shares its process. Any thread. */
    void abort() {
        requestStop().abort();
    }

    private WeirNode requestStop() {
        stopRequest.complete(null);
        life.stop();
        return current;
    }

    /** Any thread. */
    void reopenLogs() {
        Optional.ofNullable(telemetry).ifPresent(Telemetry::reopenLog);
    }

    /** Opens the port at the first call. It stays open while the node joins again. */
    HealthPort serveHealth(HostPort wanted, NodeHealth checks) throws IOException {
        if (health == null) {
            health = new HealthPort(wanted, checks);
            LOG.info("health checks on http://{}", health.address());
        }
        health.use(checks);
        return health;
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

    /** Empty until the node has joined for the first time. */
    Optional<DataPlane> dataPlane() {
        return Optional.ofNullable(dataPlane.get());
    }

    /** The revision that requests get. While the node joins again, that of the previous actor system. */
    Snapshot snapshot() {
        return served.current();
    }

    /** Starts the data plane, or gives the running one to a new actor system. Requests use that from its first revision on. */
    DataPlane attach(Snapshots snapshots, CookieSigner cookies, TlsResources tls) {
        DataPlane plane = dataPlane.get();
        if (plane == null) {
            int loops = Parallelism.ofProcess().cores();
            plane = DataPlane.start(
                    new DataPlane.Settings(
                            settings.transport(),
                            loops,
                            settings.portOffset(),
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
        } else {
            plane.attach(snapshots, tls);
        }
        snapshots.onActivate(snapshot -> {
            if (snapshot.revision() > 0) {
                served = snapshots;
            }
        });
        return plane;
    }

    /** Closes the listeners, and completes when the running requests have ended. Further calls wait for the same. */
    synchronized CompletionStage<Void> drain() {
        if (drained == null) {
            held.end();
            drained = dataPlane()
                    .map(plane -> plane.drain(settings.shutdownGrace()).toCompletableFuture())
                    .orElseGet(() -> CompletableFuture.completedFuture(null));
        }
        return drained;
    }

    /** A node that stops while it joins again has not drained yet. */
    private void stopDataPlane() {
        if (scope.goesOn()) {
            shutdownDelay.join();
        }
        if (scope.hasRestarted()) {
            await(drain(), settings.shutdownGrace().toSeconds() + MAX_LOOP_STOP_SECONDS);
        }
        closeDataPlane();
    }

    /** Closes all connections at once. Blocks. Any thread. */
    void closeDataPlane() {
        DataPlane plane = dataPlane.getAndSet(null);
        if (plane != null) {
            await(plane.stop(), MAX_LOOP_STOP_SECONDS);
        }
    }

    /** A plugin that blocks an event loop for good must not keep the process alive. */
    private void await(CompletionStage<Void> loops, long seconds) {
        scope.clock()
                .completeOnTimeout(loops.toCompletableFuture().copy(), null, Duration.ofSeconds(seconds))
                .join();
    }
}
