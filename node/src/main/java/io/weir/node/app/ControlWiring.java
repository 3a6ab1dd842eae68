package io.weir.node.app;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.IsolationMode;
import io.weir.config.model.EnumNames;
import io.weir.config.model.Policy;
import io.weir.config.model.Upstream.Sticky;
import io.weir.config.parse.Configuration;
import io.weir.node.admin.AdminIssuer;
import io.weir.node.admin.AdminServer;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.AdminServices.NodeInfo;
import io.weir.node.app.Main.BuildVersion;
import io.weir.node.audit.ClusterAudit;
import io.weir.node.auth.replay.ClusterReplays;
import io.weir.node.auth.revocation.ClusterRevocations;
import io.weir.node.cache.ClusterPeers;
import io.weir.node.cache.ClusterPurges;
import io.weir.node.certificates.CertificateManager;
import io.weir.node.certificates.CertificateWiring;
import io.weir.node.certificates.acme.AcmeOrders;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.SharedEntries;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.configuration.StartFile;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.discovery.ClusterDns;
import io.weir.node.discovery.ClusterRegistrations;
import io.weir.node.discovery.HostResolver;
import io.weir.node.health.ClusterHealth;
import io.weir.node.limits.ClusterLimits;
import io.weir.node.membership.Membership;
import io.weir.node.membership.PauseDetector;
import io.weir.node.sessions.ClusterSessions;
import io.weir.node.sessions.CookieKeys;
import io.weir.node.state.CookieSigner;
import io.weir.node.state.MaintenanceService;
import io.weir.node.state.Snapshots;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.status.DiagnosticsResource;
import io.weir.node.status.StatusResource;
import io.weir.node.support.ReplicationResult;
import io.weir.node.support.WatchedFiles;
import io.weir.node.telemetry.Telemetry;
import io.weir.node.tokens.ClusterTokens;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.versions.ClusterTraffic;
import io.weir.policy.api.Caches;
import io.weir.policy.api.PolicyModule;
import io.weir.protocol.admin.NodeReport;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * Wires the control plane. Created before the node joins, because existing members wait for the replicators and shard
 * regions of joining ones.
 */
final class ControlWiring {
    private static final Duration READ_VERSIONS = Duration.ofSeconds(5);

    private final NodeSettings settings;
    private final Membership membership;
    private final ActorSystem<Void> system;
    private final Snapshots snapshots;
    private final ClusterLimits limits;
    private final ClusterSessions sessions;
    private final ClusterRevocations revocations;
    private final ClusterTokens tokens;
    private final ClusterAudit audit;
    private final SharedEntries maintenance;
    private final ClusterReplays replays;
    private final Caches caches;
    private final ClusterPurges purges;
    private final ClusterTraffic traffic;
    private final ClusterPeers peers;
    private final ClusterDns dns;
    private final ClusterRegistrations registrations;
    private final ClusterCalls calls;
    private final ClusterUsage usage;
    private final AlertWiring alerts;

    ControlWiring(NodeSettings settings, Membership membership, Snapshots snapshots, Telemetry telemetry)
            throws IOException {
        this.settings = settings;
        caches = PolicyModule.all().stream()
                .flatMap(module -> module.openCaches(settings.dataDir()).stream())
                .findFirst()
                .orElse(Caches.NONE);
        this.membership = membership;
        this.system = membership.system();
        this.snapshots = snapshots;
        calls = ClusterCalls.start(system);
        limits = ClusterLimits.start(system);
        sessions = ClusterSessions.start(
                system, this::idleMillis, settings.dataDir().resolve("sessions"));
        revocations = ClusterRevocations.start(system);
        replays = ClusterReplays.start(system);
        purges = ClusterPurges.start(system, caches);
        traffic = ClusterTraffic.start(system, telemetry.versions());
        Periodic.start(system, "api-version-counts", READ_VERSIONS, telemetry::readVersions);
        peers = ClusterPeers.start(system, caches);
        dns = ClusterDns.start(system, settings.dns(), snapshots);
        registrations = new ClusterRegistrations(system, snapshots, InstantSource.system());
        tokens = ClusterTokens.start(system);
        maintenance = SharedEntries.start(system, "maintenance", 1, snapshots.maintenance()::changed);
        audit = ClusterAudit.start(system, settings.name(), settings.dataDir());
        usage = new ClusterUsage(
                settings.dataDir().resolve("usage"), settings.usageMaxBytes(), calls, InstantSource.system());
        usage.start();
        telemetry.observe(usage::forLoop);
        telemetry.watchUsage(usage::dropped);
        telemetry.onClose(usage::close);
        alerts = new AlertWiring(settings, membership, snapshots, calls, telemetry);
    }

    private long idleMillis(String upstream) {
        UpstreamPlan plan = snapshots.current().upstreams().get(upstream);
        return plan != null && plan.model().sticky().orElse(null) instanceof Sticky.Learned learned
                ? learned.idle().toMillis()
                : 0;
    }

    ClusterUsage usage() {
        return usage;
    }

    ClusterLimits limits() {
        return limits;
    }

    ClusterSessions sessions() {
        return sessions;
    }

    ClusterTokens tokens() {
        return tokens;
    }

    ClusterRevocations revocations() {
        return revocations;
    }

    Caches caches() {
        return caches;
    }

    ClusterRegistrations registrations() {
        return registrations;
    }

    HostResolver endpoints() {
        return registrations.beside(dns);
    }

    ClusterPeers peers() {
        return peers;
    }

    ClusterReplays replays() {
        return replays;
    }

    /** Call once the node is a member. */
    CookieSigner signer() {
        return CookieKeys.start(system);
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
        snapshots.onActivate(snapshot -> {
            if (snapshot.revision() > 0) {
                limits.live(snapshot.document().policies().stream().anyMatch(Policy.RateLimit.class::isInstance));
            }
        });
        ConfigControl config = ConfigControl.start(
                system, settings.name(), settings.dataDir(), alerts.checkingReceivers(stager), document);
        config.watch(calls, usage);
        settings.document()
                .map(file -> new StartFile(file, settings, config))
                .ifPresent(file -> Periodic.startBlocking(system, "start-file", WatchedFiles.INTERVAL, file::poll));
        membership.watch(new PauseDetector(
                snapshots.freshness(),
                revocations.index().freshness(),
                revocations.freshness(),
                settings.isolated() == IsolationMode.REFUSE_CREDENTIALS,
                new ClusterResync(membership, config, revocations, purges, tokens, maintenance, registrations)));
        ClusterHealth health =
                ClusterHealth.start(system, settings.name(), snapshots, dataPlane, dataPlane, sessions::returning, dns);
        telemetry.watch(membership.view(), config, health);
        telemetry.watch(limits, sessions::ownedHere, sessions::cachedHere);
        telemetry.watchDns(dns::failures);
        telemetry.watchMarks(replays::rememberedHere);
        telemetry.watchCaches(caches::stats);
        telemetry.watch(keys.certificates()::daysLeft, keys.certificates()::failures);
        telemetry.watchRenewals(keys.certificates()::renewedInTime);
        AcmeOrders orders = AcmeOrders.start(
                system,
                new AcmeOrders.Ports(
                        keys.vault(),
                        keys.kept(),
                        keys.challenges(),
                        keys.certificates(),
                        keys.secrets(),
                        InstantSource.system()),
                () -> snapshots.current().document());
        telemetry.watch(orders);
        CertificateManager certificates = new CertificateManager(
                keys.certificates(), keys.kept(), orders, system.dispatchers().lookup(DispatcherSelector.blocking()));
        NodeInfo facts = new NodeInfo(
                settings.name(),
                BuildVersion.text(),
                EnumNames.of(settings.profile()),
                dataPlane.transport(),
                dataPlane.tls(),
                startedNanos,
                () -> listeners(dataPlane),
                () -> dataPlane.listening().size()
                        == snapshots.current().listeners().size(),
                limits::isPlaced);
        ClusterMaintenance switches = new ClusterMaintenance(maintenance, snapshots.maintenance());
        AdminResources resources = new AdminResources(
                calls,
                health,
                sessions,
                limits,
                revocations,
                purges,
                certificates,
                traffic,
                usage,
                alerts.errors(),
                alerts.open(config, usage, health, keys.certificates()),
                switches,
                registrations,
                telemetry.recentRequests(),
                dataPlane.explainer(limits, telemetry.recentRequests(), calls, stager::candidate),
                StatusResource.share(
                        calls,
                        dataPlane::resources,
                        settings.dataDir(),
                        system.dispatchers().lookup(DispatcherSelector.blocking())),
                new DiagnosticsResource(
                        calls,
                        health.names(),
                        settings.cluster(),
                        settings.dataDir(),
                        InstantSource.system(),
                        system.dispatchers().lookup(DispatcherSelector.blocking())));
        AdminServices ports = new AdminServices(
                facts,
                membership.view(),
                config,
                tokens,
                issuer,
                audit,
                limits,
                revocations.freshness(),
                () -> revocations.caughtUp() && tokens.caughtUp() && switches.caughtUp(),
                telemetry::metricsText,
                resources);
        admin.open(ports);
        telemetry.watch(revocations::count, admin::wrongCredentials);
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

    /** Resynchronizes cluster state after this node was absent. Used by one thread. */
    private static final class ClusterResync implements PauseDetector.Resync {
        private static final int NONE = -1;

        private final Membership membership;
        private final ConfigControl config;
        private final ClusterRevocations revocations;
        private final ClusterPurges purges;
        private final ClusterTokens tokens;
        private final SharedEntries maintenance;
        private final ClusterRegistrations registrations;
        private int absences;
        /** Number of the last absence after which the live revision was confirmed. */
        private volatile int confirmed;
        /** Number of the absence for which confirmation is in progress. */
        private volatile int asked = NONE;

        ClusterResync(
                Membership membership,
                ConfigControl config,
                ClusterRevocations revocations,
                ClusterPurges purges,
                ClusterTokens tokens,
                SharedEntries maintenance,
                ClusterRegistrations registrations) {
            this.registrations = registrations;
            this.membership = membership;
            this.config = config;
            this.revocations = revocations;
            this.purges = purges;
            this.tokens = tokens;
            this.maintenance = maintenance;
        }

        @Override
        public void wasAway() {
            absences++;
            revocations.wasAway();
            purges.wasAway();
            tokens.wasAway();
            maintenance.wasAway();
            registrations.wasAway();
        }

        /** Also requires replies from a majority, because this node may be a configuration writer that has been replaced. */
        @Override
        public boolean isConfigurationSynced() {
            int now = absences;
            if (confirmed != now && asked != now) {
                asked = now;
                membership
                        .reachesMajority()
                        .thenCombine(config.isCurrent(), Boolean::logicalAnd)
                        .thenAccept(current -> {
                            if (current) {
                                confirmed = now;
                            } else if (asked == now) {
                                asked = NONE;
                            }
                        });
            }
            return confirmed == now;
        }

        @Override
        public boolean areEntriesSynced() {
            return revocations.caughtUp() && purges.caughtUp() && tokens.caughtUp() && maintenance.caughtUp();
        }

        @Override
        public boolean isIsolated() {
            return membership.view().isolated();
        }
    }

    private record ClusterMaintenance(SharedEntries entries, MaintenanceService.Switches switches)
            implements MaintenanceService {
        @Override
        public CompletionStage<ReplicationResult> set(String policy, Optional<Boolean> on) {
            return on.isPresent() ? entries.put(policy, on.get().toString()) : entries.remove(policy);
        }

        @Override
        public boolean caughtUp() {
            return entries.caughtUp();
        }
    }
}
