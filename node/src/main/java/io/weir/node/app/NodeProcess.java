package io.weir.node.app;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.IsolationMode;
import io.weir.config.parse.Configuration;
import io.weir.node.app.Main.BuildVersion;
import io.weir.node.balancing.EndpointPickers;
import io.weir.node.cluster.NodeScope;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.dataplane.loop.IoTransport;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.NodeCapacity;
import io.weir.node.dataplane.tls.TlsResources;
import io.weir.node.internals.netty.NettyInternals;
import io.weir.node.state.CookieSigner;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.Snapshot;
import io.weir.node.state.Snapshots;
import io.weir.node.state.StalenessGuard;
import io.weir.node.support.NodeEnvironment;
import io.weir.node.support.OnDemandTask;
import io.weir.node.telemetry.Telemetry;
import io.weir.node.warmup.WarmUp;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node from the start of its process to its end. It has the data directory, the telemetry and the data plane, and starts one
 * {@link WeirNode} for each time that the node joins the cluster. Between two of them, the data plane holds new requests.
 */
final class NodeProcess {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);
    private static final Duration HOLD_INTERVAL = Duration.ofMillis(250);
    private static final int MAX_LOOP_STOP_SECONDS = 10;

    final NodeSettings settings;
    final NodeScope scope;
    final WarmUp warmUp;
    private final long startedNanos;
    final EndpointStatuses statuses = new EndpointStatuses();

    /** Of the snapshots of all incarnations. */
    final StalenessGuard freshness = new StalenessGuard();

    private final Optional<Configuration> document;
    private final boolean forced;
    private final RejoinLoop incarnations;
    private final OnDemandTask holding;

    private volatile @Nullable Telemetry telemetry;
    private final AtomicReference<@Nullable DataPlane> dataPlane = new AtomicReference<>();
    private volatile Snapshots served = new Snapshots();
    private volatile List<StalenessGuard> held = List.of();
    private @Nullable CompletableFuture<Void> drained;

    /** @param document proposed when the cluster has none */
    NodeProcess(NodeSettings settings, Optional<Configuration> document) {
        this(settings, document, false, NodeEnvironment.ofProcess());
    }

    /** @param forced {@code --form-cluster} */
    NodeProcess(NodeSettings settings, Optional<Configuration> document, boolean forced, NodeEnvironment environment) {
        scope = new NodeScope(environment);
        startedNanos = scope.clock().nanos();
        holding = new OnDemandTask(
                "rejoin-hold", HOLD_INTERVAL, scope.mailbox("weir-rejoin").scheduler(), this::timeOutHeld);
        warmUp = new WarmUp(settings.warmUp(), scope.clock());
        this.settings = settings;
        this.document = document;
        this.forced = forced;
        incarnations = new RejoinLoop(
                new WeirNode(this, document, forced),
                settings.isolated() != IsolationMode.STOP,
                settings.region().isEmpty(),
                scope.clock());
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
            return runIncarnations();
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

    private int runIncarnations() throws IOException {
        try (Telemetry started = Telemetry.start(settings, BuildVersion.text(), scope.clock(), scope.timers());
                scope) {
            telemetry = started;
            try {
                return incarnations.run(() -> new WeirNode(this, document, false));
            } finally {
                warmUp.stop();
                stopDataPlane();
            }
        }
    }

    /** Finishes the running requests, leaves the cluster and makes {@link #run} return. Any thread. */
    void stop() {
        incarnations.stop();
    }

    /** Makes {@link #run} return without finishing requests or leaving, for a node that shares its process. Any thread. */
    void abort() {
        incarnations.abort();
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

    /** Empty until the node has joined for the first time. */
    Optional<DataPlane> dataPlane() {
        return Optional.ofNullable(dataPlane.get());
    }

    /** The revision that requests get. While the node joins again, that of the previous incarnation. */
    Snapshot snapshot() {
        return served.current();
    }

    /**
     * Starts the data plane, or gives the running one to a new incarnation. Held requests go on when that activates a revision, which it
     * does after it has caught up with the log.
     *
     * @param obsolete whether this incarnation has been removed too
     */
    DataPlane attach(Snapshots snapshots, CookieSigner cookies, TlsResources tls, BooleanSupplier obsolete) {
        DataPlane plane = dataPlane.get();
        if (plane == null) {
            int loops = Runtime.getRuntime().availableProcessors();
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
                resume(obsolete);
            }
        });
        return plane;
    }

    /** The node has been removed, so its state is known to be stale. Any thread. */
    synchronized void hold(StalenessGuard credentials) {
        held = List.of(credentials, freshness);
        held.forEach(guard -> guard.hold(System.nanoTime()));
        holding.wake();
    }

    private synchronized void resume(BooleanSupplier obsolete) {
        if (!obsolete.getAsBoolean()) {
            held.forEach(StalenessGuard::resume);
            held = List.of();
        }
    }

    private boolean timeOutHeld() {
        long maxNanos =
                settings.region().isEmpty() ? StalenessGuard.MAX_HELD_NANOS : StalenessGuard.MAX_HELD_IN_REGION_NANOS;
        held.forEach(guard -> guard.timeOutHeld(System.nanoTime(), maxNanos, scope.clock()));
        return !held.isEmpty();
    }

    /** Closes the listeners, and completes when the running requests have ended. Further calls wait for the same. */
    synchronized CompletionStage<Void> drain() {
        if (drained == null) {
            held.forEach(StalenessGuard::end);
            drained = dataPlane()
                    .map(plane -> plane.drain(settings.shutdownGrace()).toCompletableFuture())
                    .orElseGet(() -> CompletableFuture.completedFuture(null));
        }
        return drained;
    }

    /** A node that stops while it joins again has not drained yet. */
    private void stopDataPlane() {
        if (!held.isEmpty()) {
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
