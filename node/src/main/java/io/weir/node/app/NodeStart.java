package io.weir.node.app;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.IsolationMode;
import io.weir.config.model.HostPort;
import io.weir.config.model.SecretRef;
import io.weir.config.model.Upstream;
import io.weir.config.parse.NamedFiles;
import io.weir.node.admin.AdminListenerSettings;
import io.weir.node.admin.AdminServer;
import io.weir.node.admin.AdminToken;
import io.weir.node.admin.NodeLifecycle;
import io.weir.node.certificates.AdminTls;
import io.weir.node.certificates.CertificateWiring;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.ClusterView;
import io.weir.node.cluster.CoreLog;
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
import io.weir.node.membership.ClusterTls;
import io.weir.node.membership.Membership;
import io.weir.node.plugins.Plugins;
import io.weir.node.routing.CompiledCache;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.routing.SnapshotCompiler;
import io.weir.node.secrets.ClusterSecret;
import io.weir.node.secrets.Sealer;
import io.weir.node.sessions.CookieKeys;
import io.weir.node.state.HostResolver;
import io.weir.node.state.LocalSecrets;
import io.weir.node.state.Secrets;
import io.weir.node.state.Snapshots;
import io.weir.node.status.NodeFigures.Readiness;
import io.weir.node.storage.ClusterStorage;
import io.weir.node.support.FilePoller;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.Parallelism;
import io.weir.node.support.WatchedFiles;
import io.weir.node.tokens.ClusterTokens;
import io.weir.node.upgrade.DurableDataAge;
import io.weir.node.upgrade.OldStores;
import io.weir.node.upgrade.Upgrade;
import io.weir.node.upgrade.UpgradeModule;
import io.weir.node.warmup.ReadyPeers;
import io.weir.node.warmup.WarmUp;
import io.weir.node.x509.UsedCertificates;
import io.weir.policy.api.ConfigFiles;
import io.weir.protocol.bundle.Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a node, from its first file to its first revision. It runs once, on one thread; {@link #stages} has the order. */
final class NodeStart {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStart.class);

    private static final Duration FILE_POLL_INTERVAL = Duration.ofSeconds(5);
    private static final Duration FORGET_AFTER = Duration.ofSeconds(1);
    private static final Duration FORGET_AGAIN_AFTER = Duration.ofSeconds(10);
    private static final Duration NOTIFY_INTERVAL = Duration.ofMillis(250);
    private static final Duration MAX_REVOCATIONS_WAIT = Duration.ofSeconds(20);
    private static final Duration ADMIN_LOOK_AGAIN = Duration.ofSeconds(5);

    private final NodeProcess process;
    private final NodeSettings settings;
    private final NodeLifecycle lifecycle;
    private final Optional<StartFile.Initial> document;
    private final boolean forced;
    private final StartClock startClock = new StartClock();
    private final Snapshots snapshots = new Snapshots();

    // Each is set by one stage, for those after it.
    private final Later<AdminListenerSettings> listening = new Later<>();
    private final Later<DurableDataAge> durable = new Later<>();
    private final Later<Membership> membership = new Later<>();
    private final Later<AdminServer> admin = new Later<>();
    private final Later<ClusterCalls> calls = new Later<>();
    private final Later<ControlWiring> control = new Later<>();
    private final Later<GatewayStager> stager = new Later<>();
    private Optional<AdminTls> adminTls = Optional.empty();
    private Sealer sealing = Sealer.UNAVAILABLE;

    /** The listeners last logged. Written when a revision is activated. */
    private volatile List<String> listeners = List.of();

    private record Stage(String name, Step step) {}

    private interface Step {
        void run() throws IOException;
    }

    private static final class Later<T> {
        private volatile @Nullable T value;

        T set(T result) {
            value = result;
            return result;
        }

        T get() {
            return Objects.requireNonNull(value, "the stage that sets it has not run");
        }
    }

    /**
     * @param document proposed when the cluster has none
     * @param forced {@code --form-cluster}
     */
    NodeStart(NodeProcess process, Optional<StartFile.Initial> document, boolean forced) {
        this.process = process;
        this.settings = process.settings;
        this.lifecycle = process.lifecycle;
        this.document = document;
        this.forced = forced;
    }

    private List<Stage> stages() {
        return List.of(
                new Stage("read the files of the admin API", () -> listening.set(adminListening())),
                new Stage("start the actor systems", this::startSystems),
                new Stage("serve health checks", this::serveHealth),
                new Stage("get a role", this::chooseRole),
                new Stage("check the data of release 0.3.0", this::checkOldData),
                new Stage("start the features", this::startFeatures),
                new Stage("join the cluster", this::join),
                new Stage("start the data plane", this::startDataPlane),
                new Stage("wait for the revocations", this::awaitRevocations),
                new Stage("follow the configuration", this::open),
                new Stage("report the start", this::finish));
    }

    /**
     * Returns when the node has started, or stops.
     *
     * @throws IOException or RuntimeException if it cannot start; the process must then exit
     */
    void run() throws IOException {
        for (Stage stage : stages()) {
            if (process.isEnding()) {
                return;
            }
            LOG.debug("start: {}", stage.name);
            stage.step.run();
        }
    }

    private ActorSystem<Void> system() {
        return membership.get().system();
    }

    /** Returns early if the node stops. */
    private void await(CompletionStage<?> step) {
        CompletableFuture.anyOf(
                        step.toCompletableFuture(), membership.get().whenEnded().toCompletableFuture())
                .join();
    }

    /** Runs before the node joins, to fail fast on an unusable file. */
    private AdminListenerSettings adminListening() throws IOException {
        NodeSettings.Admin admin = settings.admin();
        AdminToken token = AdminToken.inFile(admin.tokenFile());
        sealing = ClusterSecret.of(settings);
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

    private void startSystems() throws IOException {
        durable.set(OldStores.age(settings.dataDir(), process.scope.clock().instant()));
        Membership started =
                membership.set(Membership.start(settings, () -> readDurable().role(), Plugins.roles(), process.scope));
        lifecycle.watchReturn(started.life()::isReturning, started.life()::isOverdue);
        process.follow(started);
    }

    /** The first member system gets what has been read already. */
    private DurableDataAge readDurable() {
        try {
            return process.membership().isPresent()
                    ? OldStores.age(settings.dataDir(), process.scope.clock().instant())
                    : durable.get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void serveHealth() throws IOException {
        AdminServer server = admin.set(AdminServer.bind(system(), listening.get(), lifecycle)
                .toCompletableFuture()
                .join());
        membership.get().onEnd(AdminUrlFile.write(settings.name(), settings.admin(), server.address(), adminTls));
        if (settings.healthAddress().isPresent()) {
            HealthPort port = new HealthPort(settings.healthAddress().get(), server.health());
            process.scope.onClose(port::close);
            LOG.info("health checks on http://{}", port.address());
        }
        SystemdNotifier.ofEnvironment().ifPresent(systemd -> notifySystemd(systemd, server));
        discoveryTarget(settings.cluster())
                .ifPresent(they -> lifecycle.starting("a cluster: this node has not joined " + they + " yet"));
        ClusterTls.find(system()).ifPresent(tls -> lifecycle.watchObstacle(tls::obstacle));
        Membership.seedAliasWarning(settings.cluster()).ifPresent(LOG::warn);
    }

    /** Reports until the node is ready, and again after a change of the members and when it stops. */
    private void notifySystemd(SystemdNotifier systemd, AdminServer server) {
        OnDemandTask notifying = Periodic.onDemand(system(), "systemd", NOTIFY_INTERVAL, () -> {
            boolean started = server.hasStarted(settings.document().isPresent());
            List<String> waitingFor = server.waitingFor();
            return !systemd.report(started, waitingFor) || !started || !waitingFor.isEmpty();
        });
        Members.onChange(system(), notifying::wake);
        process.whenLeaving().thenRun(notifying::wake);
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

    /** The wait for other nodes is no sign of scarce CPU. */
    private void chooseRole() {
        startClock.without(() -> await(membership.get().chooseRole(forced)));
        if (!process.isEnding()) {
            membership.get().watchJoins(calls.set(ClusterCalls.start(system())));
        }
    }

    /** A node whose stores may be outdated joins before its features read them. */
    private void checkOldData() throws IOException {
        if (Members.of(system()).isCore()
                && discoveryTarget(settings.cluster()).isPresent()
                && OldStores.mayBeOutdated(durable.get())) {
            join();
            if (!process.isEnding()) {
                OldStores.putAsideIfOutdated(system(), settings.dataDir(), durable.get());
            }
        }
    }

    private void startFeatures() throws IOException {
        process.preloadDataPlane(); // waits for the other thread: classes that initialize each other could deadlock
        ControlWiring wiring =
                control.set(new ControlWiring(process, membership.get(), calls.get(), snapshots, sealing));
        Upgrade.start(
                system(),
                calls.get(),
                new Upgrade.Node(
                        settings.dataDir(),
                        () -> forced
                                ? CompletableFuture.completedFuture(0)
                                : membership.get().countSeeds(),
                        lifecycle::starting,
                        () -> UpgradeModule.oldEntries(wiring.node)));
        membership.get().allowPromotion(calls.get(), lifecycle::isServing, wiring.node::catchUpAsCore);
    }

    private void join() {
        if (!Members.of(system()).isCore() && startClock.isStarved()) {
            LOG.info("this node is short of CPU, and joins after other such nodes have started");
            EdgeLink.setStarved(system(), true);
        }
        membership.get().join(lifecycle::starting);
        await(membership.get().whenUp());
    }

    private void startDataPlane() {
        lifecycle.watchObstacle(Optional::empty);
        lifecycle.starting("the node is starting");
        NodeContext node = control.get().node;
        CertificateWiring keys = CertificateWiring.start(
                settings, sealing, node.get(LocalSecrets.OfCluster.class).secrets(), system());
        TlsResources tls = new TlsResources(
                TlsEngine::best, keys.certificates(), keys.tickets(), keys.secrets(), process.scope.clock());
        DataPlane dataPlane = process.startDataPlane(snapshots, CookieKeys.start(system()), tls);
        lifecycle.watchLoops(dataPlane::stall);
        lifecycle.watchRepair(() -> ClusterStorage.underRepair(system()));
        process.telemetry().watchResources(dataPlane::resources);
        followWarmUp(node, dataPlane);
        watchFiles("listener-tls-files", FILE_POLL_INTERVAL, dataPlane::refreshTls);
        watchOwnCertificates(node);
        startCompiler(dataPlane, keys, tls);
        drainAtStop(control.get());
        snapshots.onActivate(snapshot -> {
            if (snapshot.revision() > 0) {
                dataPlane.setCluster(
                        ClusterLog.get(system()).position().history().cluster());
                CoreLog.get(system()).listening();
                logListeners();
                snapshot.document().upstreams().forEach(NodeStart::warnIfUnverified);
            }
        });
    }

    private void followWarmUp(NodeContext node, DataPlane dataPlane) {
        WarmUp warmUp = process.warmUp;
        lifecycle.watchWarmUp(warmUp::isHolding);
        warmUp.watchPeers(new ReadyPeers(node.calls())::any);
        node.provide(
                Readiness.Source.class,
                () -> new Readiness(admin.get().waitingFor().isEmpty(), warmUp.phase()));
        snapshots.onActivate(snapshot -> {
            if (snapshot.revision() > 0) {
                warmUp.onRevision(snapshot.document(), dataPlane, process.telemetry());
            }
        });
    }

    private void watchOwnCertificates(NodeContext node) {
        UsedCertificates used = node.get(UsedCertificates.class);
        adminTls.ifPresent(tls -> {
            Periodic.startBlocking(system(), "admin-tls-files", FILE_POLL_INTERVAL, tls::refresh);
            used.add(tls::inUse);
        });
        used.add(_ -> ClusterTls.find(system()).map(ClusterTls::inUse).orElse(List.of()));
    }

    private void startCompiler(DataPlane dataPlane, CertificateWiring keys, TlsResources tls) {
        NodeContext node = control.get().node;
        // Bundled files never change, so they need no timer.
        Path bundled = settings.dataDir().toAbsolutePath().normalize().resolve(Bundle.FOLDER);
        ConfigFiles files = new ConfigFiles(
                LocalSecrets.folder(settings),
                path -> {
                    if (!path.startsWith(bundled)) {
                        WatchedFiles.onRead(path);
                    }
                },
                (path, read) -> path.startsWith(bundled) ? read.get() : WatchedFiles.read(path, read::get),
                reference -> Bundle.onNode(settings.dataDir(), reference));
        Secrets secrets = ref -> ref.kind() == SecretRef.Kind.FILE
                ? WatchedFiles.read(
                        files.folder().resolve(ref.name()), () -> keys.secrets().read(ref))
                : keys.secrets().read(ref);
        BackendTlsCompiler backendTls = new BackendTlsCompiler(tls, node.blocking());
        watchFiles("backend-tls-files", FILE_POLL_INTERVAL, backendTls::refresh);
        control.get().joined(dataPlane, keys, secrets);
        SnapshotCompiler compiler = new SnapshotCompiler(
                new CompilerPorts(
                        control.get().statuses,
                        node.get(HostResolver.class),
                        keys.certificates(),
                        backendTls,
                        secrets,
                        files,
                        CryptoWorkers.start(),
                        node.services()),
                new CompiledCache(node.clock()));
        GatewayStager started = stager.set(new GatewayStager(
                keys.certificates(), node, compiler, dataPlane, snapshots, node.blocking(), node.clock()));
        OnDemandTask reloading = watchFiles("configuration-files", FilePoller.INTERVAL, started::reloadFiles);
        keys.named().onChange(name -> {
            started.onSecretChanged(name);
            reloading.wake();
        });
        node.addWarning(started::warning);
        node.addWarnings(dataPlane::tlsProblems);
        node.addWarnings(
                () -> backendTls.problems(snapshots.current().document().upstreams()));
        forgetRemoved(node.get(StoredConsumers.class));
    }

    private void drainAtStop(ControlWiring wiring) {
        membership.get().beforeLeaving("drain", () -> {
            wiring.beforeDrain();
            return process.drain().thenApply(_ -> {
                wiring.close();
                return Done.getInstance();
            });
        });
        membership.get().onEnd(wiring::close); // if there was no drain
    }

    /**
     * Revocations and registrations should be synchronized before the configuration arrives and listeners are bound. If that fails, the
     * node stays unready and its admin API reports why.
     */
    private void awaitRevocations() {
        lifecycle.starting("the cluster's revocations");
        CompletableFuture<?> known =
                control.get().node.whenCaughtUp().toCompletableFuture().copy();
        await(process.scope.clock().completeOnTimeout(known, null, MAX_REVOCATIONS_WAIT));
        if (!control.get().revocations.caughtUp() && !process.isEnding()) {
            LOG.warn("waiting for the revocation lists of a majority of the nodes");
        }
    }

    private void open() throws IOException {
        NodeContext node = control.get().node;
        control.get().open(stager.get(), admin.get(), document);
        if (StartFile.isAlone(settings.cluster())) { // otherwise another node may still bring a configuration
            node.get(ConfigControl.class).whenInitialRefused().thenAcceptAsync(process::fail, node.blocking());
        }
        node.get(ClusterTokens.class)
                .announce(settings.name(), listening.get().token().digest());
    }

    private void finish() throws IOException {
        DataPlane dataPlane = control.get().node.get(DataPlane.class);
        logStart(dataPlane);
        lifecycle.started();
        membership.get().checkPekko();
        EdgeLink.setStarved(system(), false);
        if (settings.isolated() == IsolationMode.SERVE) { // the other modes must notice isolation at once
            EdgeLink.allowRest(
                    system(), dataPlane::pollIdle, () -> snapshots.current().revision());
        }
        OldStores.trackContact(system(), settings.dataDir(), membership.get().view());
    }

    private void logStart(DataPlane dataPlane) {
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
                membership.get().view().members().stream()
                        .map(NodeStart::member)
                        .toList());
        LOG.info(
                "dashboard and admin API on {}://{}, its token in {}",
                settings.admin().tls().isPresent() ? "https" : "http",
                admin.get().address(),
                settings.admin().tokenFile());
    }

    /** @param poll returns false if the live revision has no such files */
    private OnDemandTask watchFiles(String name, Duration interval, BooleanSupplier poll) {
        OnDemandTask watching = Periodic.onDemandBlocking(system(), name, interval, poll);
        snapshots.onActivate(_ -> watching.wake());
        return watching;
    }

    private void forgetRemoved(StoredConsumers stored) {
        AtomicReference<OnDemandTask> task = new AtomicReference<>();
        task.set(Periodic.onDemandBlocking(system(), "removed-names", FORGET_AFTER, () -> {
            snapshots.forgetRemoved(
                    stored::has, () -> Objects.requireNonNull(task.get()).wakeAfter(FORGET_AGAIN_AFTER));
            return false;
        }));
        snapshots.onEndpoints(_ -> Objects.requireNonNull(task.get()).wake());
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
}
