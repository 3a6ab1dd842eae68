package io.weir.node.app;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.IsolationMode;
import io.weir.config.model.EnumNames;
import io.weir.node.admin.AdminIssuer;
import io.weir.node.admin.AdminServer;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.AdminServices.NodeInfo;
import io.weir.node.admin.ConfigService;
import io.weir.node.app.Main.BuildVersion;
import io.weir.node.audit.ClusterAudit;
import io.weir.node.auth.revocation.ClusterRevocations;
import io.weir.node.backup.S3Store;
import io.weir.node.certificates.CertificateWiring;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.EdgeLink;
import io.weir.node.cluster.EdgeRoster;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.RevisionGate;
import io.weir.node.cluster.SentMessages;
import io.weir.node.cluster.Voters;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.configuration.StartFile;
import io.weir.node.configuration.StartFiles;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.invitations.InvitationsModule;
import io.weir.node.membership.Membership;
import io.weir.node.membership.PauseDetector;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.secrets.NamedSecrets;
import io.weir.node.secrets.Sealer;
import io.weir.node.secrets.Vault;
import io.weir.node.state.EndpointObservations;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.ExchangeObservers;
import io.weir.node.state.ExplainService;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.LimitQuery;
import io.weir.node.state.Limiter;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeServices;
import io.weir.node.state.Probes;
import io.weir.node.state.RecentRequests;
import io.weir.node.state.Secrets;
import io.weir.node.state.Snapshots;
import io.weir.node.state.Thresholds;
import io.weir.node.state.UnservedFiles;
import io.weir.node.support.Metrics;
import io.weir.node.support.NodeClock;
import io.weir.node.telemetry.Telemetry;
import io.weir.node.tokens.ClusterTokens;
import io.weir.node.x509.UsedCertificates;
import io.weir.protocol.admin.NodeReport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;

/** Takes the modules of one node through the steps of a {@link NodeModule}, and gives them the control plane. */
final class ControlWiring {
    private final List<NodeModule> modules = NodeModule.all();
    private final NodeProcess process;
    private final Membership membership;
    private final ActorSystem<Void> system;
    private final Snapshots snapshots;
    private final AtomicBoolean closed = new AtomicBoolean();
    final NodeContext node;
    final EndpointStatus.EndpointStatuses statuses = new EndpointStatus.EndpointStatuses();
    final ClusterRevocations revocations;

    /** Starts the modules. Call before the node joins. */
    ControlWiring(NodeProcess process, Membership membership, ClusterCalls calls, Snapshots snapshots, Sealer sealing)
            throws IOException {
        this.process = process;
        this.membership = membership;
        this.system = membership.system();
        this.snapshots = snapshots;
        Telemetry telemetry = process.telemetry();
        OutboundCalls outbound = new OutboundCalls(process.scope.clock());
        node = new NodeContext(
                process.settings,
                membership,
                NodeServices.NONE
                        .with(NodeClock.class, process.scope.clock())
                        .with(Snapshots.class, snapshots)
                        .with(
                                UnservedFiles.class,
                                UnservedFiles.of(
                                        process.settings,
                                        process.settingsFile,
                                        () -> snapshots.current().document()))
                        .with(ClusterCalls.class, calls)
                        .with(NodeCalls.class, calls)
                        .with(ExchangeObservers.class, telemetry)
                        .with(HttpCalls.class, outbound)
                        .with(HttpCalls.Downloads.class, outbound)
                        .with(S3Store.Http.class, outbound::send)
                        .with(Sealer.class, sealing)
                        .with(InvitationsModule.Exit.class, process::fail)
                        .with(InvitationsModule.Options.class, process.options)
                        .with(Telemetry.class, telemetry)
                        .with(Metrics.class, telemetry)
                        .with(Thresholds.class, _ -> {}));
        node.provide(UsedCertificates.class, new UsedCertificates(node.clock(), node.blocking()));
        node.addWarning(() -> process.startWarning);
        Voters.get(system).serve(calls);
        Voters.get(system).registerMetrics(telemetry);
        SentMessages.of(system).registerMetrics(telemetry);
        process.scope.timers().registerMetrics(telemetry);
        for (NodeModule module : modules) {
            module.start(node);
        }
        revocations = node.get(ClusterRevocations.class);
    }

    /** Call once the node is a member, before a revision is compiled. Blocks. */
    void joined(DataPlane dataPlane, CertificateWiring keys, Secrets secrets) {
        RevisionGate gate = ClusterLog.get(system).gate();
        snapshots.onActivate(snapshot -> {
            if (snapshot.revision() > 0) {
                gate.activated(snapshot.revision(), snapshot.documentHash());
            }
        });
        node.provide(DataPlane.class, dataPlane);
        node.provide(Probes.class, dataPlane);
        node.provide(EndpointObservations.class, dataPlane);
        node.provide(EndpointStatus.EndpointStatuses.class, statuses);
        node.provide(CertificateWiring.class, keys);
        node.provide(Vault.class, keys.vault());
        node.provide(NamedSecrets.class, keys.named());
        node.provide(Secrets.class, secrets);
        modules.forEach(module -> module.joined(node));
    }

    /** Loads the configuration, and opens the modules and the admin API. Blocks on disk reads. */
    void open(GatewayStager stager, AdminServer admin, Optional<StartFile.Initial> document) throws IOException {
        NodeSettings settings = node.settings();
        DataPlane dataPlane = node.get(DataPlane.class);
        boolean refusesAlone = settings.isolated() == IsolationMode.REFUSE_CREDENTIALS;
        if (refusesAlone) {
            revocations.index().freshness().expire(System.nanoTime()); // the listeners may open before the first tick
        }
        ConfigControl config = ConfigControl.start(
                system,
                node.calls(),
                settings.dataDir(),
                stager,
                document.map(StartFile.Initial::configuration),
                document.map(StartFile.Initial::files).orElse(List.of()));
        node.provide(ConfigControl.class, config);
        node.provide(ConfigService.class, config);
        EdgeRoster.announce(system, () -> config.live().revision());
        Runnable followFile = config.watchStartFile(settings, node.get(StartFiles.class));
        membership
                .life()
                .watch(new PauseDetector(
                        snapshots.freshness(),
                        revocations.index().freshness(),
                        revocations.freshness(),
                        refusesAlone,
                        snapshots.isolation(),
                        new ClusterResync(config),
                        node.clock()));
        node.provide(
                ExplainService.class,
                dataPlane.explainer(
                        node.get(LimitQuery.class), node.get(RecentRequests.class), node.calls(), stager::candidate));
        modules.forEach(module -> module.open(node));
        admin.open(new AdminServices(
                facts(settings, dataPlane),
                membership.view(),
                config,
                node.get(ClusterTokens.class),
                node.get(AdminIssuer.class),
                node.get(ClusterAudit.class),
                node.get(Limiter.Limiters.class),
                revocations.freshness(),
                snapshots.isolation(),
                node::isReady,
                process.telemetry()::metricsText,
                AdminParts.of(node.services())));
        followFile.run();
        process.telemetry().watchAdmin(admin::wrongCredentials);
    }

    private NodeInfo facts(NodeSettings settings, DataPlane dataPlane) {
        return new NodeInfo(
                settings.name(),
                BuildVersion.text(),
                () -> EnumNames.of(membership.settings().profile()),
                dataPlane.transport(),
                dataPlane::tls,
                process::uptime,
                () -> listeners(dataPlane),
                () -> dataPlane.listening().size()
                        == snapshots.current().listeners().size(),
                dataPlane::servesHttp3);
    }

    /** Only the first call has an effect. */
    void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        for (int i = modules.size() - 1; i >= 0; i--) {
            modules.get(i).close(node);
        }
    }

    /** Also releases the callers that wait for synchronization with the cluster. */
    void beforeDrain() {
        snapshots.freshness().end();
        revocations.index().freshness().end();
        revocations.freshness().end();
        modules.forEach(module -> module.beforeDrain(node));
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
        public void wasAway(Duration length) {
            log.wasAway(length);
        }

        @Override
        public boolean isConfigurationSynced() {
            return log.hasAllChanges() && config.isCurrent();
        }

        @Override
        public boolean areEntriesSynced() {
            return log.hasAllChanges();
        }

        @Override
        public boolean isBehind() {
            return log.isBehind()
                    || !config.isCurrent()
                    || EdgeLink.isBehind(system, config.live().revision());
        }

        @Override
        public boolean isIsolated() {
            return Members.of(system).isIsolated() && !(log.isReturning() && log.hasAllChanges());
        }

        @Override
        public boolean isReturning() {
            return log.isReturning() || Members.of(system).isRemoved();
        }

        @Override
        public boolean hasRegion() {
            return Members.of(system).hasOwnRegion();
        }
    }
}
