package io.weir.node.app;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.IsolationMode;
import io.weir.config.model.HostPort;
import io.weir.config.model.SecretRef;
import io.weir.config.model.Upstream;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.NamedFiles;
import io.weir.node.admin.AdminListenerSettings;
import io.weir.node.admin.AdminServer;
import io.weir.node.admin.AdminToken;
import io.weir.node.admin.NodeHealth;
import io.weir.node.admin.NodeLifecycle;
import io.weir.node.certificates.AdminTls;
import io.weir.node.certificates.CertificateWiring;
import io.weir.node.certificates.NodeCertificates;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.ClusterView;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.CoreRole;
import io.weir.node.cluster.DurableDataAge;
import io.weir.node.cluster.EdgeLink;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.configuration.StartFile;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.dataplane.accept.SystemdNotifier;
import io.weir.node.dataplane.tls.BackendTlsCompiler;
import io.weir.node.dataplane.tls.TlsEngine;
import io.weir.node.dataplane.tls.TlsResources;
import io.weir.node.feature.NodeContext;
import io.weir.node.internals.pekko.PrivateActors;
import io.weir.node.membership.ClusterTls;
import io.weir.node.membership.JoinWatch;
import io.weir.node.membership.LifeDriver;
import io.weir.node.membership.Membership;
import io.weir.node.membership.ReleaseGuard;
import io.weir.node.plugins.Plugins;
import io.weir.node.routing.CompiledCache;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.routing.SnapshotCompiler;
import io.weir.node.secrets.Sealer;
import io.weir.node.sessions.CookieKeys;
import io.weir.node.state.HostResolver;
import io.weir.node.state.LocalSecrets;
import io.weir.node.state.MaintenanceService;
import io.weir.node.state.Secrets;
import io.weir.node.state.Snapshots;
import io.weir.node.status.NodeFigures.Readiness;
import io.weir.node.storage.ClusterStorage;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.Parallelism;
import io.weir.node.support.WatchedFiles;
import io.weir.node.telemetry.Telemetry;
import io.weir.node.tokens.ClusterTokens;
import io.weir.node.upgrade.Upgrade;
import io.weir.node.upgrade.UpgradeModule;
import io.weir.node.warmup.ReadyPeers;
import io.weir.node.warmup.WarmUp;
import io.weir.node.x509.UsedCertificates;
import io.weir.policy.api.ConfigFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContextExecutor;

/**
 * One actor system of the node with all features, from the join to the stop or the removal. It gives its configuration to
 * the data plane of the {@link NodeProcess}.
 */
final class WeirNode {
    private static final Logger LOG = LoggerFactory.getLogger(WeirNode.class);
    /** How often cluster contact is recorded, and so the precision of the measured downtime. */
    private static final Duration CONTACT_INTERVAL = Duration.ofMinutes(10);

    private static final Duration FILE_POLL_INTERVAL = Duration.ofSeconds(5);

    private static final Duration FORGET_AFTER = Duration.ofSeconds(1);
    private static final Duration FORGET_AGAIN_AFTER = Duration.ofSeconds(10);
    private static final Duration NOTIFY_INTERVAL = Duration.ofMillis(250);

    private static final int REVOCATIONS_BOUND_SECONDS = 20;
    private static final Duration ADMIN_LOOK_AGAIN = Duration.ofSeconds(5);

    private final NodeProcess process;
    private final NodeSettings settings;
    private final Optional<Configuration> document;
    private final boolean forced;
    private final StartClock startClock = new StartClock();
    private final Snapshots snapshots;

    /** Starts after coordinated shutdown, whose phases have their own timeouts. */
    private static final int LAST_GRACE_SECONDS = 2;

    private static final int MAX_SHUTDOWN_SECONDS = 50;

    private final AtomicBoolean stopRequested = new AtomicBoolean();
    private final NodeLifecycle lifecycle = new NodeLifecycle();
    /** Completes with the first revision. */
    private final CompletableFuture<Void> activated = new CompletableFuture<>();

    private Optional<AdminTls> adminTls = Optional.empty();
    private Sealer sealing = Sealer.UNAVAILABLE;
    /** The listeners last logged. Written when a revision is activated. */
    private volatile List<String> listeners = List.of();

    private volatile @Nullable Membership membership;

    private volatile Runnable onStop = () -> {};

    /**
     * @param document proposed when the cluster has none
     * @param forced {@code --form-cluster}
     */
    WeirNode(NodeProcess process, Optional<Configuration> document, boolean forced) {
        this.process = process;
        this.settings = process.settings;
        this.document = document;
        this.forced = forced;
        snapshots = new Snapshots(new MaintenanceService.Switches(), process.freshness);
    }

    /**
     * Runs until the actor system has ended.
     *
     * @throws IOException or RuntimeException if it cannot start; the process must then exit
     */
    void run() throws IOException {
        AdminListenerSettings listening = adminListening();
        process.telemetry().forgetSources();
        process.dataPlane().ifPresent(running -> lifecycle.watchLoops(running::stall));
        lifecycle.watchReturn(process::isReadyMeanwhile, process.life::returnsWithRegion);
        DurableDataAge durable =
                DataDirectory.durable(settings.dataDir(), process.scope.clock().instant());
        Membership own = Membership.start(settings, durable, Plugins.roles(), Optional.of(process.scope));
        membership = own;

        own.onRejoin(() -> enforceShutdownDeadline(own));
        own.beforeLeaving("end in time", () -> enforceShutdownDeadline(own));
        if (process.dataPlane().isPresent()) {
            own.beforeLeaving("drain while joining", () -> process.drain().thenApply(drained -> Done.getInstance()));
        }
        try {
            if (stopRequested.get()) { // before there was anything to leave
                own.leave();
                own.whenEnded().toCompletableFuture().join();
            } else {
                serve(own, durable, process.telemetry(), listening);
            }
        } catch (IOException | RuntimeException e) {
            boolean isEnding = own.isEnding();
            if (!isEnding) {
                process.life.stop();
            }
            own.system().terminate();
            own.awaitEnd();
            if (!isEnding) {
                throw e;
            }
            LOG.debug("stopped or removed while it started", e);
        }
        own.awaitEnd();
    }

    /** Runs before the node joins, to fail fast on an unusable file. */
    private AdminListenerSettings adminListening() throws IOException {
        NodeSettings.Admin admin = settings.admin();
        AdminToken token = AdminToken.inFile(admin.tokenFile());
        sealing = CertificateWiring.sealing(settings);
        Optional<Path> issuerTrust = admin.oidc().flatMap(NodeSettings.AdminOidc::trust);
        if (issuerTrust.isPresent()) {
            NamedFiles.text("weir.admin.oidc.trust", issuerTrust.get());
        }
        Optional<NodeSettings.AdminLogin> login = admin.oidc().flatMap(NodeSettings.AdminOidc::login);
        if (login.isPresent() && login.get().secretFile().isPresent()) {
            NamedFiles.text(
                    "weir.admin.oidc.client-secret-file",
                    login.get().secretFile().get());
        }
        if (login.isPresent() && !sealing.isAvailable()) {
            throw new IOException("weir.admin.oidc.client-id: logins must be encrypted. " + Sealer.NO_SECRET_MESSAGE);
        }
        if (admin.tls().isPresent()) {
            AdminTls tls = AdminTls.of(admin.tls().get(), ADMIN_LOOK_AGAIN, process.scope.clock());
            adminTls = Optional.of(tls);
            return AdminListenerSettings.of(admin, token, Optional.of(tls));
        }
        if (!admin.isLoopback()) {
            LOG.warn(
                    "the admin API on {} is not encrypted (weir.admin.allow-plaintext): tokens can be read on the"
                            + " network; set weir.admin.tls",
                    admin.address());
        }
        return AdminListenerSettings.of(admin, token, Optional.empty());
    }

    private void serve(Membership own, DurableDataAge durable, Telemetry telemetry, AdminListenerSettings listening)
            throws IOException {
        AdminServer admin = AdminServer.bind(own.system(), listening, lifecycle)
                .toCompletableFuture()
                .join();
        own.whenEnded().thenRun(AdminUrlFile.write(settings.name(), settings.admin(), admin.address(), adminTls));
        if (settings.healthAddress().isPresent()) {
            HealthPort port = process.serveHealth(settings.healthAddress().get(), admin.health());
            own.afterUnbinding("health-without-cluster", () -> port.use(NodeHealth.withoutCluster(lifecycle)));
        }
        SystemdNotifier.ofEnvironment().ifPresent(systemd -> notifySystemd(systemd, own, admin));
        Optional<String> others = discoveryTarget(settings.cluster());
        others.ifPresent(they -> lifecycle.starting("a cluster: this node has not joined " + they + " yet"));
        ClusterTls.find(own.system()).ifPresent(tls -> lifecycle.watchObstacle(tls::obstacle));
        Membership.seedAliasWarning(settings.cluster()).ifPresent(LOG::warn);
        CompletableFuture<?> ended = own.whenEnded().toCompletableFuture();
        awaitRole(own, ended);
        if (ended.isDone()) {
            return;
        }
        ClusterCalls calls = ClusterCalls.start(own.system());
        CoreRole.onTake(
                own.system(), () -> JoinWatch.start(own.system(), calls, () -> LifeDriver.joinAgain(own.system())));
        boolean joinsFirst = Members.of(own.system()).isCore() && others.isPresent() && durable.mayBeOutdated();
        if (joinsFirst) {
            join(own, ended);
            if (!ended.isDone() && own.hasOutdated(durable)) {
                LOG.warn(
                        "this node was down for more than 9 days while others ran: its copy of the shared state (tokens,"
                                + " revocations, certificates) was moved to {} and is fetched from the other nodes",
                        DataDirectory.putDurableAside(settings.dataDir()));
            }
        }
        process.preloadDataPlane(); // waits for the other thread: classes that initialize each other could deadlock
        ControlWiring control = new ControlWiring(process, own, calls, snapshots, sealing);
        process.held.add(control.revocations.index().freshness());
        own.onRejoin(control::rejectOperators);

        Upgrade.start(
                own.system(),
                calls,
                new Upgrade.Node(
                        settings.dataDir(),
                        () -> forced ? CompletableFuture.completedFuture(0) : own.countSeeds(),
                        reason -> {
                            if (!lifecycle.isServing()) {
                                lifecycle.starting(reason);
                            }
                        },
                        () -> UpgradeModule.oldEntries(control.node)));
        own.allowPromotion(calls, lifecycle::isServing, control.node::catchUpAsCore);
        if (!joinsFirst) {
            join(own, ended);
        }
        if (!ended.isDone()) {
            lifecycle.watchObstacle(Optional::empty);
            lifecycle.starting("the node is starting");
            DataPlane dataPlane = open(own, control, telemetry, admin);
            control.node
                    .get(ClusterTokens.class)
                    .announce(settings.name(), listening.token().digest());
            lifecycle.started();
            activated.thenRun(own::caughtUp);
            PrivateActors.checkPaths(own.system(), Members.of(own.system()).isCore());
            EdgeLink.setStarved(own.system(), false);
            if (settings.isolated() == IsolationMode.SERVE) { // the other modes must notice isolation at once
                EdgeLink.allowRest(own.system(), dataPlane::pollIdle, () -> snapshots
                        .current()
                        .revision());
            }

            Periodic.start(
                    own.system(),
                    "last-contact",
                    Duration.ZERO,
                    CONTACT_INTERVAL,
                    () -> recordContact(own),
                    own.system().dispatchers().lookup(DispatcherSelector.blocking()));
            ended.join();
        }
    }

    /** Reports until the node is ready, and again after a change of the members and when it stops. */
    private void notifySystemd(SystemdNotifier systemd, Membership own, AdminServer admin) {
        OnDemandTask notifying = Periodic.onDemand(own.system(), "systemd", NOTIFY_INTERVAL, () -> {
            boolean started = admin.hasStarted(settings.document().isPresent());
            List<String> waitingFor = admin.waitingFor();
            return !systemd.report(started, waitingFor) || !started || !waitingFor.isEmpty();
        });
        Members.onChange(own.system(), notifying::wake);
        onStop = notifying::wake;
    }

    /** The wait for other nodes is no sign of scarce CPU. */
    private void awaitRole(Membership own, CompletableFuture<?> ended) {
        startClock.without(() -> CompletableFuture.anyOf(own.chooseRole(forced).toCompletableFuture(), ended)
                .join());
    }

    private void join(Membership own, CompletableFuture<?> ended) {
        if (!Members.of(own.system()).isCore() && startClock.isStarved()) {
            LOG.info("this node is short of CPU, and joins after other such nodes have started");
            EdgeLink.setStarved(own.system(), true);
        }
        own.join(forced, lifecycle::starting);
        CompletableFuture.anyOf(own.whenUp().toCompletableFuture(), ended).join();
        if (!ended.isDone()) {
            ReleaseGuard.start(own.system());
        }
    }

    private void recordContact(Membership own) {
        if (Members.of(own.system()).isCore() && own.view().up() && !own.view().isolated()) {
            DataDirectory.recordContact(
                    settings.dataDir(), process.scope.clock().instant());
        }
    }

    /** Empty for a single-node cluster. */
    private static Optional<String> discoveryTarget(NodeSettings.Cluster cluster) {
        return cluster.discoveryService()
                .map(service -> "the others behind " + service)
                .or(() -> Optional.of(cluster.seeds())
                        .filter(seeds -> !seeds.isEmpty())
                        .map(seeds -> "one of "
                                + seeds.stream().map(HostPort::toString).collect(Collectors.joining(", "))));
    }

    private DataPlane open(Membership own, ControlWiring control, Telemetry telemetry, AdminServer admin)
            throws IOException {
        CertificateWiring keys = CertificateWiring.start(
                settings,
                sealing,
                control.node.get(LocalSecrets.OfCluster.class).secrets(),
                own.system());
        NodeCertificates certificates = keys.certificates();
        Secrets secrets = keys.secrets();
        TlsResources tls =
                new TlsResources(TlsEngine::best, certificates, keys.tickets(), secrets, process.scope.clock());
        DataPlane dataPlane = process.attach(snapshots, CookieKeys.start(own.system()), tls);
        lifecycle.watchLoops(dataPlane::stall);
        lifecycle.watchRepair(() -> ClusterStorage.underRepair(own.system()));
        telemetry.watchResources(dataPlane::resources);
        followWarmUp(control.node, dataPlane, telemetry, admin);
        fill(dataPlane, own, control, admin, keys, tls);
        return dataPlane;
    }

    private void followWarmUp(NodeContext node, DataPlane dataPlane, Telemetry telemetry, AdminServer admin) {
        WarmUp warmUp = process.warmUp;
        lifecycle.watchWarmUp(warmUp::isHolding);
        warmUp.watchPeers(new ReadyPeers(node.calls())::any);
        node.provide(
                Readiness.Source.class, () -> new Readiness(admin.waitingFor().isEmpty(), warmUp.phase()));
        snapshots.onActivate(snapshot -> {
            if (snapshot.revision() > 0) {
                warmUp.onRevision(snapshot.document(), dataPlane, telemetry);
            }
        });
    }

    /** Supplies the data plane with its configuration and opens the admin API. */
    private void fill(
            DataPlane dataPlane,
            Membership own,
            ControlWiring control,
            AdminServer admin,
            CertificateWiring keys,
            TlsResources tls)
            throws IOException {
        NodeCertificates certificates = keys.certificates();
        ConfigFiles files = new ConfigFiles(
                LocalSecrets.folder(settings),
                WatchedFiles::onRead,
                (path, read) -> WatchedFiles.read(path, read::get));
        Secrets secrets = ref -> ref.kind() == SecretRef.Kind.FILE
                ? WatchedFiles.read(
                        files.folder().resolve(ref.name()), () -> keys.secrets().read(ref))
                : keys.secrets().read(ref);
        ExecutionContextExecutor blocking = own.system().dispatchers().lookup(DispatcherSelector.blocking());
        BackendTlsCompiler backendTls = new BackendTlsCompiler(tls, blocking);
        watchFiles(own, "backend-tls-files", FILE_POLL_INTERVAL, backendTls::refresh);
        watchFiles(own, "listener-tls-files", FILE_POLL_INTERVAL, dataPlane::refreshTls);
        adminTls.ifPresent(
                ownTls -> Periodic.startBlocking(own.system(), "admin-tls-files", FILE_POLL_INTERVAL, ownTls::refresh));
        UsedCertificates used = control.node.get(UsedCertificates.class);
        adminTls.ifPresent(ownTls -> used.add(ownTls::inUse));
        ClusterTls.find(own.system()).ifPresent(ownTls -> used.add(now -> ownTls.inUse()));
        control.joined(dataPlane, keys, secrets);
        NodeContext node = control.node;
        SnapshotCompiler compiler = new SnapshotCompiler(
                new CompilerPorts(
                        process.statuses,
                        node.get(HostResolver.class),
                        certificates,
                        backendTls,
                        secrets,
                        files,
                        CryptoWorkers.start(),
                        node.services()),
                process.scope.keep(CompiledCache.class, () -> new CompiledCache(process.scope.clock())));
        GatewayStager stager =
                new GatewayStager(certificates, node, compiler, dataPlane, snapshots, blocking, process.scope.clock());
        StoredConsumers stored = node.get(StoredConsumers.class);
        watchFiles(own, "configuration-files", WatchedFiles.INTERVAL, stager::reloadFiles);
        node.addWarning(stager::warning);
        node.addWarnings(dataPlane::tlsProblems);
        node.addWarnings(
                () -> backendTls.problems(snapshots.current().document().upstreams()));
        forgetRemoved(own, stored);
        own.beforeLeaving("drain", () -> {
            control.beforeDrain();
            return process.drain().thenApply(drained -> {
                control.close();
                return Done.getInstance();
            });
        });
        own.onEnd(() -> {
            stager.end();
            control.close(); // if there was no drain: the next actor system opens their files
        });
        snapshots.onActivate(snapshot -> {
            if (snapshot.revision() > 0) {
                dataPlane.setCluster(
                        ClusterLog.get(own.system()).position().history().cluster());
                CoreLog.get(own.system()).listening();
                activated.complete(null);
                logListeners();
                snapshot.document().upstreams().forEach(WeirNode::warnIfUnverified);
            }
        });
        lifecycle.starting("the cluster's revocations");
        awaitRevocations(control, own);
        control.open(stager, admin, document);
        if (StartFile.isAlone(settings.cluster())) { // otherwise another node may still bring a configuration
            node.get(ConfigControl.class).whenInitialRefused().thenAcceptAsync(process::fail, blocking);
        }
        LOG.info(
                "transport {}, {} loops",
                dataPlane.transport(),
                Parallelism.ofProcess().cores());
        if (Parallelism.ofProcess().cores() < Runtime.getRuntime().availableProcessors()) {
            LOG.info(
                    "the heap is too small for an event loop on each of the {} cores; raise -Xmx to use them all",
                    Runtime.getRuntime().availableProcessors());
        }
        LOG.info(
                "cluster: {}",
                own.view().members().stream().map(WeirNode::member).toList());
        LOG.info(
                "dashboard and admin API on {}://{}, its token in {}",
                settings.admin().tls().isPresent() ? "https" : "http",
                admin.address(),
                settings.admin().tokenFile());
    }

    /**
     * Revocations and registrations should be synchronized before the configuration arrives and listeners are bound. If that fails, the
     * node stays unready and its admin API reports why.
     */
    private void awaitRevocations(ControlWiring control, Membership own) {
        CompletableFuture<?> known = CompletableFuture.anyOf(
                control.node.whenCaughtUp().toCompletableFuture(),
                own.whenEnded().toCompletableFuture());
        process.scope
                .clock()
                .completeOnTimeout(known, null, Duration.ofSeconds(REVOCATIONS_BOUND_SECONDS))
                .join();
        if (!control.revocations.caughtUp() && !own.isEnding()) {
            LOG.warn("waiting for the revocation lists of a majority of the nodes");
        }
    }

    /** @param poll returns false if the live revision has no such files */
    private void watchFiles(Membership own, String name, Duration interval, BooleanSupplier poll) {
        OnDemandTask watching = Periodic.onDemandBlocking(own.system(), name, interval, poll);
        snapshots.onActivate(snapshot -> watching.wake());
    }

    private void forgetRemoved(Membership own, StoredConsumers stored) {
        AtomicReference<OnDemandTask> task = new AtomicReference<>();
        task.set(Periodic.onDemandBlocking(own.system(), "removed-names", FORGET_AFTER, () -> {
            if (snapshots.current().revision() == 0) {
                return false; // the data plane may still have the names of the previous actor system
            }
            snapshots.forgetRemoved(
                    stored::has, () -> Objects.requireNonNull(task.get()).wakeAfter(FORGET_AGAIN_AFTER));
            return false;
        }));
        snapshots.onEndpoints(snapshot -> Objects.requireNonNull(task.get()).wake());
    }

    private static void warnIfUnverified(Upstream upstream) {
        if (upstream.tls().filter(tls -> !tls.verify()).isPresent()) {
            LOG.warn(
                    "upstream {}: TLS certificate verification is disabled (tls.verify: false): traffic can be read and"
                            + " changed on the way",
                    upstream.name());
        }
    }

    private static String member(ClusterView.Node member) {
        return member.name() + " (" + member.address() + ", " + member.status() + ")";
    }

    private void logListeners() {
        List<String> now = listenerAddresses();
        if (!now.equals(listeners)) {
            LOG.info("listeners: {}", now.isEmpty() ? "none" : String.join(", ", now));
            listeners = now;
        }
    }

    private List<String> listenerAddresses() {
        return snapshots.current().listeners().stream()
                .map(listener -> listener.name() + " on " + listener.address().host() + ":"
                        + (listener.address().port() + settings.portOffset()))
                .toList();
    }

    /** Finishes in-flight requests, leaves the cluster and makes {@link #run} return. Any thread. */
    void leave(CompletableFuture<Void> afterDelay) {
        boolean first = stopRequested.compareAndSet(false, true);
        Membership own = membership;
        if (own == null || !first) {
            return;
        }
        // A node that has never been ready need not give load balancers time.
        boolean serving = (lifecycle.isServing() || process.scope.goesOn()) && !process.warmUp.isHolding();
        lifecycle.stopping();
        process.warmUp.stop();

        own.announceStop();
        onStop.run();
        Duration delay = settings.shutdownDelay();
        if (serving && !delay.isZero()) {
            LOG.info(
                    "stopping: not ready from now on, listeners accept connections for another {} ms",
                    delay.toMillis());
            afterDelay.thenRunAsync(() -> leave(own));
        } else {
            leave(own);
        }
    }

    /** The same, without an orderly shutdown. */
    void abort() {
        stopRequested.set(true);
        Optional.ofNullable(membership).ifPresent(own -> own.system().terminate());
    }

    /** Bounds shutdown time. A removed node rejoins only after it stops, so a hang would keep it out forever. */
    private CompletionStage<Done> enforceShutdownDeadline(Membership own) {
        long seconds = settings.shutdownGrace().toSeconds() + MAX_SHUTDOWN_SECONDS;
        Runnable cancel = process.scope.clock().onDeadline(Duration.ofSeconds(seconds), () -> {
            if (!stopRequested.get() && !own.whenEnded().toCompletableFuture().isDone()) {
                LOG.error(
                        "{} was removed from the cluster, and parts of it have not finished after {} s: the process ends, start"
                                + " it again",
                        settings.name(),
                        seconds);
                LOG.debug("threads that had not finished:{}\n{}", BusyThreads.dump(), own.actors());
                halt(NodeProcess.REMOVED_BY_OTHERS);
            }
        });
        own.whenEnded().thenRun(cancel);
        return CompletableFuture.completedFuture(Done.getInstance());
    }

    private void leave(Membership own) {
        LOG.info("stopping: finishing requests in flight, leaving the cluster");
        own.leave().whenComplete((left, late) -> {
            if (late != null) {
                LOG.error("leaving the cluster took too long", late);
                halt(1);
            }
            process.scope
                    .clock()
                    .orTimeout(own.whenEnded().toCompletableFuture().copy(), Duration.ofSeconds(LAST_GRACE_SECONDS))
                    .exceptionally(still -> forceStop(own));
        });
    }

    /** All work that other nodes rely on is done, so a stuck actor or stream must not prevent exit. */
    private Done forceStop(Membership own) {
        LOG.info("stopped; some threads had not finished after {} s, which is harmless", LAST_GRACE_SECONDS);
        LOG.debug("threads that had not finished:{}\n{}", BusyThreads.dump(), own.actors());
        halt(0);
        return Done.getInstance();
    }

    private void halt(int status) {
        process.scope.environment().halt().accept(status);
    }
}
