package io.weir.node.app;

import io.weir.config.controller.ControllerProblem;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.IsolationMode;
import io.weir.config.model.EnumNames;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.Configuration;
import io.weir.node.admin.AdminIssuer;
import io.weir.node.admin.AdminServer;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.AdminServices.NodeInfo;
import io.weir.node.admin.NodeModule;
import io.weir.node.alerts.AlertWiring;
import io.weir.node.app.Main.BuildVersion;
import io.weir.node.audit.ClusterAudit;
import io.weir.node.auth.revocation.ClusterRevocations;
import io.weir.node.auth.signature.VerificationKey;
import io.weir.node.backup.ClusterBackup;
import io.weir.node.backup.ScheduledBackups;
import io.weir.node.cache.CacheWiring;
import io.weir.node.certificates.CertificateService;
import io.weir.node.certificates.CertificateWiring;
import io.weir.node.cluster.AbsentNodes;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.ConditionalEntries;
import io.weir.node.cluster.CoreRole;
import io.weir.node.cluster.EdgeLink;
import io.weir.node.cluster.EdgeRoster;
import io.weir.node.cluster.LastingCalls;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.Release;
import io.weir.node.cluster.SentMessages;
import io.weir.node.cluster.Voters;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.configuration.Stager;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.credentials.SharedTokens;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.discovery.ClusterDns;
import io.weir.node.discovery.ClusterRegistrations;
import io.weir.node.events.ClusterEvents;
import io.weir.node.events.EventReports;
import io.weir.node.health.ClusterHealth;
import io.weir.node.kubernetes.KubernetesWiring;
import io.weir.node.limits.ClusterLimits;
import io.weir.node.membership.Membership;
import io.weir.node.membership.PauseDetector;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.plugins.Plugins;
import io.weir.node.policystate.ClusterPolicyStates;
import io.weir.node.rollouts.ClusterRollouts;
import io.weir.node.rollouts.RolloutCounters;
import io.weir.node.secrets.Sealer;
import io.weir.node.sessions.ClusterSessions;
import io.weir.node.sessions.SessionService;
import io.weir.node.state.HostResolver;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.LocalSecrets;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeServices;
import io.weir.node.state.PolicyStates;
import io.weir.node.state.Secrets;
import io.weir.node.state.Snapshots;
import io.weir.node.state.Spending;
import io.weir.node.state.Thresholds;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.status.DiagnosticsResource;
import io.weir.node.status.NodeFigures;
import io.weir.node.status.StatusResource;
import io.weir.node.storage.ClusterStorage;
import io.weir.node.storage.DataFiles;
import io.weir.node.storage.VerificationResource;
import io.weir.node.storage.Verifier;
import io.weir.node.support.PeriodicWork;
import io.weir.node.telemetry.Telemetry;
import io.weir.node.tokens.ClusterTokens;
import io.weir.node.upgrade.OldQuotas;
import io.weir.node.usage.ClusterSpending;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.DailyUsage;
import io.weir.node.usage.SpendReports;
import io.weir.node.versions.ClusterTraffic;
import io.weir.policy.api.Caches;
import io.weir.policy.api.StagingException;
import io.weir.protocol.admin.NodeReport;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;

/**
 * The list of features that work across nodes. Created each time before the node joins, because existing members wait for the replicators and shard
 * regions of joining ones.
 */
final class ControlWiring {

    private final NodeSettings settings;
    private final Membership membership;
    private final ActorSystem<Void> system;
    private final Snapshots snapshots;
    private final Sealer sealing;
    private final ClusterCalls calls;
    private final ClusterAudit audit;

    private final ClusterTraffic traffic;
    private final ClusterDns dns;
    final AlertWiring alerts;
    private final RolloutCounters rolloutCounters;
    final ClusterLimits limits;

    final ClusterSessions sessions;
    final ClusterRevocations revocations;
    final ClusterTokens tokens;

    final CacheWiring cache;
    final ClusterRegistrations registrations;
    final StoredConsumers consumers;
    final ClusterUsage usage;
    private final ClusterEvents events;
    private final ScheduledBackups schedules;
    final NodeServices services;

    /** Null unless it is enabled, so that none of its classes is loaded. */
    private final @Nullable KubernetesWiring kubernetes;

    ControlWiring(NodeProcess process, Membership membership, ClusterCalls calls, Snapshots snapshots, Sealer sealing)
            throws IOException {
        Telemetry telemetry = process.telemetry();
        this.settings = process.settings;
        this.membership = membership;
        this.system = membership.system();
        this.snapshots = snapshots;
        this.sealing = sealing;
        this.calls = calls;
        ClusterLog log = ClusterLog.get(system);
        NodeCalls lastingCalls = LastingCalls.over(system, calls);
        limits = ClusterLimits.start(
                system, InstantSource.system(), () -> OldQuotas.carryOver(log, System.currentTimeMillis()));

        snapshots.onRemoval(telemetry::retain);

        sessions = ClusterSessions.start(system, calls, snapshots, settings.dataDir());
        revocations = ClusterRevocations.start(system);
        consumers = new StoredConsumers(() -> log.table(StoredConsumers.TABLE), log::tableVersion);
        ConsumerKeys consumerKeys =
                new ConsumerKeys(consumers, () -> process.snapshot().document().consumers());

        cache = CacheWiring.start(system, calls, settings.dataDir(), telemetry);
        traffic = new ClusterTraffic(system, calls, telemetry.versions());
        membership.afterDraining("version-callers", () -> traffic.handOver().thenApply(missing -> Done.getInstance()));
        dns = ClusterDns.start(system, settings.dns(), snapshots);
        registrations = new ClusterRegistrations(system, snapshots, InstantSource.system());
        kubernetes =
                settings.kubernetes().isPresent() ? new KubernetesWiring(system, settings, snapshots, sealing) : null;
        tokens = ClusterTokens.start(system);

        audit = ClusterAudit.start(system, settings.name(), settings.dataDir());
        usage = process.scope.keep(ClusterUsage.class, () -> startUsage(process, lastingCalls, log, consumerKeys));
        AbsentNodes.get(system).onLost((name, id) -> usage.onLost(name, id, Instant.now()));
        rolloutCounters = process.scope.keep(RolloutCounters.class, () -> startRolloutCounters(process));
        alerts = new AlertWiring(
                settings,
                membership,
                snapshots,
                calls,
                lastingCalls,
                () -> process.snapshot().revision(),
                new OutboundCalls(),
                telemetry);

        new ClusterStorage(system, calls, settings.dataDir()).registerMetrics(telemetry);
        Voters.get(system).serve(calls);
        Voters.get(system).registerMetrics(telemetry);
        SentMessages.of(system).registerMetrics(telemetry);
        PeriodicWork.registerMetrics(telemetry);
        Plugins.registerMetrics(telemetry);

        sessions.registerMetrics(telemetry);

        dns.registerMetrics(telemetry);
        usage.registerMetrics(telemetry);
        ClusterPolicyStates policyStates = new ClusterPolicyStates(system, limits, InstantSource.system());
        policyStates.registerMetrics(telemetry);

        events = new ClusterEvents(
                system,
                snapshots,
                consumers,
                new OutboundCalls(),
                new LocalSecrets(CertificateWiring.documentFolder(settings), System.getenv()),
                InstantSource.system());
        schedules = new ScheduledBackups(
                system,
                snapshots,
                new LocalSecrets(CertificateWiring.documentFolder(settings), System.getenv()),
                new OutboundCalls()::send,
                settings.dataDir().resolve("tmp"),
                InstantSource.system());
        schedules.registerMetrics(telemetry);
        ClusterSpending spending = process.scope.keep(
                ClusterSpending.class,
                () -> new ClusterSpending(system, lastingCalls, consumerKeys, InstantSource.system()));
        SharedTokens backendTokens = new SharedTokens(
                onChange -> ConditionalEntries.start(system, SharedTokens.SET, onChange),
                sealing,
                InstantSource.system(),
                Periodic.scheduler(system),
                system.dispatchers().lookup(DispatcherSelector.blocking()));
        snapshots.onRemoval(inUse -> {
            if (Members.of(system).leads()) {
                backendTokens.retain(snapshots.current());
            }
        });
        NodeServices node = NodeServices.NONE
                .with(SharedTokens.class, backendTokens)
                .with(Spending.class, spending)
                .with(SpendReports.class, spending)
                .with(Snapshots.class, snapshots)
                .with(NodeCalls.class, calls)
                .with(HttpCalls.class, new OutboundCalls())
                .with(Sealer.class, sealing)
                .with(ClusterLimits.class, limits)
                .with(ClusterRevocations.class, revocations)
                .with(ClusterUsage.class, usage)
                .with(SessionService.class, sessions)
                .with(Caches.class, cache.caches())
                .with(StoredConsumers.class, consumers)
                .with(ConsumerKeys.class, consumerKeys)
                .with(
                        ConsumerStore.class,
                        new ConsumerStore(
                                        consumers,
                                        ConsumerStore.Log.of(
                                                log, () -> Members.of(system).allAtLeast(Release.V0_5_0)),
                                        () -> snapshots.current().document().consumers(),
                                        VerificationKey::problem,
                                        system.dispatchers().lookup(DispatcherSelector.blocking()))
                                .observedBy(events.ofConsumers()))
                .with(Thresholds.class, events.thresholds())
                .with(EventReports.class, events)
                .with(PolicyStates.class, policyStates)
                .awaiting(tokens::caughtUp);
        for (NodeModule module : NodeModule.all()) {
            node = module.start(system, node, telemetry);
        }
        services = node;
    }

    private static ClusterUsage startUsage(NodeProcess process, NodeCalls calls, ClusterLog log, ConsumerKeys keys)
            throws IOException {
        ClusterUsage usage = new ClusterUsage(
                process.settings.dataDir().resolve("usage"),
                process.settings.usageMaxBytes(),
                calls,
                InstantSource.system(),
                Optional.of(new DailyUsage(log, InstantSource.system())),
                keys);
        usage.start();
        process.telemetry().observe(usage::forLoop);
        process.telemetry().onClose(usage::close);
        return usage;
    }

    private static RolloutCounters startRolloutCounters(NodeProcess process) {
        RolloutCounters counters = new RolloutCounters(upstream -> {
            UpstreamPlan plan = process.snapshot().upstreams().get(upstream);
            return plan == null ? 0 : plan.unanswered().sum();
        });
        process.telemetry().observe(() -> counters);
        return counters;
    }

    HostResolver endpoints() {
        return registrations.beside(dns, service -> {
            if (kubernetes == null) {
                throw new StagingException("service:" + service + " requires weir.kubernetes.enabled on this node");
            }
            return kubernetes.pods(service);
        });
    }

    /** Reads {@code secret:ID}. */
    Secrets secrets() {
        return kubernetes == null ? LocalSecrets.NO_CLUSTER : kubernetes.secrets();
    }

    private Optional<ControllerProblem> controllerProblem() {
        return kubernetes == null ? Optional.empty() : kubernetes.problem();
    }

    /** Completes when this node has the endpoints and secrets that a revision refers to. */
    CompletionStage<Void> whenSourcesCaughtUp() {
        CompletionStage<Void> registered = registrations.whenCaughtUp();
        return kubernetes == null ? registered : kubernetes.whenCaughtUp().thenCompose(done -> registered);
    }

    private Optional<String> pluginMismatch(GatewayConfig document) {
        if (Plugins.roles().isEmpty()) {
            return Optional.empty();
        }
        Map<String, Set<String>> roles = new HashMap<>();
        Members.of(system).expected().forEach(member -> roles.put(Members.name(member), member.getRoles()));
        return Plugins.mismatch(document, roles);
    }

    /** A revision that is decided is staged in any case, so that nodes can get a new jar one after the other. */
    private Stager checkingPlugins(Stager stager) {

        return (revision, hash, document, decided) -> {
            Optional<String> mismatch = decided ? Optional.empty() : pluginMismatch(document);
            return mismatch.isPresent()
                    ? CompletableFuture.failedStage(new StagingException(mismatch.get()))
                    : stager.stage(revision, hash, document, decided);
        };
    }

    /** Webhooks and backups have secrets that no snapshot reads. */
    private Stager checkingSecrets(Stager stager) {
        return (revision, hash, document, decided) ->
                decided || document.webhooks().isEmpty() && document.backups().isEmpty()
                        ? stager.stage(revision, hash, document, decided)
                        : CompletableFuture.runAsync(
                                        () -> {
                                            events.check(document.webhooks());
                                            schedules.check(document.backups());
                                        },
                                        system.dispatchers().lookup(DispatcherSelector.blocking()))
                                .thenCompose(checked -> stager.stage(revision, hash, document, false));
    }

    /**
     * Loads the configuration, starts health checks and opens the admin API. Call once the node is a member. Blocks on
     * disk reads.
     */
    void open(
            DataPlane dataPlane,
            GatewayStager stager,
            Telemetry telemetry,
            CertificateWiring keys,
            AdminServer admin,
            AdminIssuer issuer,
            Optional<Configuration> document,
            long startedNanos)
            throws IOException {

        ConfigControl config = ConfigControl.start(
                system,
                calls,
                settings.dataDir(),
                alerts.checkingReceivers(checkingSecrets(checkingPlugins(stager))),
                document);
        config.watch(usage);
        events.start(config::isCurrent);
        CoreRole.onTake(
                system, () -> EdgeRoster.announce(system, () -> config.live().revision()));
        config.watchStartFile(settings);
        Verifier.serve(
                system,
                calls,
                settings.dataDir(),
                DataFiles.ofRunning(
                        settings.dataDir(),
                        new DataFiles.Stores(
                                membership, config, usage, alerts.errors(), audit, sessions, cache.caches())));
        membership.watch(new PauseDetector(
                snapshots.freshness(),
                revocations.index().freshness(),
                revocations.freshness(),
                settings.isolated() == IsolationMode.REFUSE_CREDENTIALS,
                new ClusterResync(config)));
        ClusterHealth health =
                ClusterHealth.start(system, settings.name(), snapshots, dataPlane, dataPlane, sessions::returning, dns);
        telemetry.watch(membership.view(), config, health);
        CertificateService certificates = keys.open(system, snapshots, new OutboundCalls(), telemetry);
        NodeInfo facts = new NodeInfo(
                settings.name(),
                BuildVersion.text(),
                EnumNames.of(settings.profile()),
                dataPlane.transport(),
                dataPlane::tls,
                startedNanos,
                () -> listeners(dataPlane),
                () -> dataPlane.listening().size()
                        == snapshots.current().listeners().size(),
                dataPlane::servesHttp3);
        ClusterBackup backups = new ClusterBackup(system, config, revocations, consumers, sealing);
        schedules.start(backups, usage, config::isCurrent);
        AdminResources resources = new AdminResources(
                services,
                () -> snapshots.formerRoutes,
                health,
                sessions,
                cache.purges(),
                certificates,
                traffic,
                alerts.errors(),
                alerts.open(
                        config,
                        usage,
                        services.get(SpendReports.class),
                        health,
                        keys.certificates(),
                        schedules::report),
                registrations,
                ClusterRollouts.start(
                        system, calls, config, rolloutCounters, InstantSource.system(), ClusterRollouts.INTERVAL),
                telemetry.recentRequests(),
                dataPlane.explainer(limits, telemetry.recentRequests(), calls, stager::candidate),
                StatusResource.share(
                        calls,
                        () -> NodeFigures.read(
                                dataPlane.resources(),
                                settings.dataDir(),
                                pluginMismatch(config.live().document()),
                                config.failure(),
                                controllerProblem()),
                        system.dispatchers().lookup(DispatcherSelector.blocking())),
                new DiagnosticsResource(
                        calls,
                        health.names(),
                        settings.cluster(),
                        this::controllerProblem,
                        settings.dataDir(),
                        InstantSource.system(),
                        system.dispatchers().lookup(DispatcherSelector.blocking())),
                new VerificationResource(calls, VerificationResource.Cluster.of(system)),
                dataPlane::resources,
                backups,
                schedules::report,
                services.get(ConsumerStore.class));
        AdminServices ports = new AdminServices(
                facts,
                membership.view(),
                config,
                tokens,
                issuer,
                audit,
                limits,
                revocations.freshness(),
                services::caughtUp,
                telemetry::metricsText,
                resources);
        if (kubernetes != null) {
            kubernetes.registerMetrics(telemetry);
            kubernetes.open(config);
        }
        admin.open(ports);
        telemetry.watchAdmin(admin::wrongCredentials);
    }

    /** Fetches what core nodes keep outside of the log. */
    CompletionStage<?> catchUpAsCore() {
        return usage.catchUp().thenCompose(done -> alerts.errors().catchUp()).thenCompose(done -> traffic.catchUp());
    }

    /** A removed member has no view of the cluster, so its reports would lack nodes without naming them. */
    void rejectOperators() {
        revocations.freshness().hold(System.nanoTime());
        revocations.freshness().end();
    }

    /** Called on shutdown to release callers waiting for synchronization with the cluster. */
    void endWaiting() {
        snapshots.freshness().end();
        revocations.index().freshness().end();
        revocations.freshness().end();
    }

    private static List<NodeReport.Listener> listeners(DataPlane dataPlane) {
        return dataPlane.listening().entrySet().stream()
                .map(entry -> new NodeReport.Listener(
                        entry.getKey(),
                        entry.getValue().getAddress().getHostAddress() + ":"
                                + entry.getValue().getPort()))
                .toList();
    }

    /** Catches up with the log after this node was absent. */
    private final class ClusterResync implements PauseDetector.Resync {
        private final ClusterLog log = ClusterLog.get(system);
        private final ConfigControl config;

        ClusterResync(ConfigControl config) {
            this.config = config;
        }

        @Override
        public void wasAway() {
            log.wasAway();
        }

        @Override
        public boolean isConfigurationSynced() {
            return log.caughtUp() && config.isCurrent();
        }

        @Override
        public boolean areEntriesSynced() {
            return log.caughtUp();
        }

        @Override
        public boolean isBehind() {
            return log.isBehind()
                    || !config.isCurrent()
                    || EdgeLink.isBehind(system, config.live().revision());
        }

        @Override
        public boolean isIsolated() {
            return membership.view().isolated();
        }
    }
}
