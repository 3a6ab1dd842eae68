package io.weir.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.replay.ClusterReplays;
import io.weir.node.auth.revocation.ClusterRevocations;
import io.weir.node.auth.token.IdentityProviders;
import io.weir.node.backup.ScheduledBackups;
import io.weir.node.certificates.CertificateWiring;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.SentMessages;
import io.weir.node.cluster.Voters;
import io.weir.node.concurrency.ClusterConcurrency;
import io.weir.node.configuration.DataSourcesModule;
import io.weir.node.discovery.ClusterDns;
import io.weir.node.isolation.IsolationModule;
import io.weir.node.kubernetes.KubernetesWiring;
import io.weir.node.limits.ClusterLimits;
import io.weir.node.membership.Membership;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.policystate.ClusterPolicyStates;
import io.weir.node.secrets.Sealer;
import io.weir.node.sessions.ClusterSessions;
import io.weir.node.sessions.SessionTerms;
import io.weir.node.state.DataSources;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.LocalSecrets;
import io.weir.node.state.Snapshots;
import io.weir.node.state.TcpRecord.TcpCloseReason;
import io.weir.node.state.TrafficRecorder;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.node.state.TrafficRecorder.TcpMeter;
import io.weir.node.state.TrafficRecorder.TlsHandshakeOutcome;
import io.weir.node.status.RegionFigures;
import io.weir.node.storage.ClusterStorage;
import io.weir.node.support.Metrics;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestUsage;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.x509.UsedCertificates;
import io.weir.policy.api.Caches;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.DenialReason;
import io.weir.protocol.grpc.GrpcCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** docs/reference/metrics.md lists what is scraped, no more and no less. */
@Tag("cluster")
class MetricsDocumentTest {
    /** The features that {@code node} does not import check their rows with {@code DocumentedMetrics}. */
    private static final Pattern ROW =
            Pattern.compile("^\\| `(weir_(?!budget_|bans|waf_)\\w+)` \\|", Pattern.MULTILINE);

    private static final Pattern TYPE = Pattern.compile("^# TYPE (\\w+) ", Pattern.MULTILINE);

    @Test
    void theDocumentListsWhatIsScraped(@TempDir Path folder) throws Exception {
        String document = Files.readString(Repository.path("docs/reference/metrics.md"));
        Telemetry telemetry = busyNode();
        NodeSettings settings = NodeSettingsReader.read(new SettingSources(
                Optional.empty(), List.of("weir.node.data-dir=" + folder, "weir.cluster.port=0"), Map.of(), "lone"));
        ActorSystem<Void> system = Membership.start(settings).system();
        try (ClusterUsage usage =
                TestUsage.open(folder.resolve("usage"), new LocalCalls("a"), InstantSource.system())) {
            Metrics metrics = new WithOneSeries(telemetry);
            Snapshots snapshots = new Snapshots();
            usage.registerMetrics(metrics);
            DataSourcesModule.registerMetrics(metrics, new DataSources(folder));
            IsolationModule.registerMetrics(metrics, () -> Duration.ZERO);
            SentMessages.of(system).registerMetrics(metrics);
            Voters.get(system).registerMetrics(metrics);
            new ClusterStorage(system, new LocalCalls("a"), folder).registerMetrics(metrics);
            new ScheduledBackups(
                            system,
                            snapshots,
                            LocalSecrets.NO_CLUSTER,
                            new OutboundCalls(new TestClock())::send,
                            folder,
                            InstantSource.system())
                    .registerMetrics(metrics);
            NodeScope.of(system).timers().registerMetrics(metrics);
            RegionFigures.registerMetrics(system, "eu", metrics);
            ClusterLimits.start(system).registerMetrics(metrics);
            new ClusterPolicyStates(system, FakePorts.NO_LIMITS, InstantSource.system(), folder)
                    .registerMetrics(metrics);
            new ClusterConcurrency(system).registerMetrics(metrics);
            ClusterSessions.start(system, ClusterCalls.start(system), SessionTerms.of(snapshots), folder)
                    .registerMetrics(metrics);
            ClusterRevocations.start(system).registerMetrics(metrics);
            ClusterReplays.start(system).registerMetrics(metrics);
            new KubernetesWiring(system, settings, snapshots, Sealer.UNAVAILABLE).registerMetrics(metrics);
            ClusterDns.start(system, settings.dns(), snapshots).registerMetrics(metrics);
            CertificateWiring.start(settings, Sealer.UNAVAILABLE, LocalSecrets.NO_CLUSTER, system)
                    .open(
                            system,
                            snapshots,
                            new OutboundCalls(new TestClock()),
                            new UsedCertificates(new TestClock(), Runnable::run),
                            metrics);
            new IdentityProviders(
                            new OutboundCalls(new TestClock()),
                            _ -> new byte[0],
                            Sealer.UNAVAILABLE,
                            Runnable::run,
                            AuthFakes.NO_ENDS,
                            new TestClock())
                    .registerMetrics(metrics);

            assertThat(all(TYPE, telemetry.metricsText(false))).isEqualTo(all(ROW, document));
            assertThat(telemetry.metricsText(false))
                    .contains(
                            "weir_limit_shadow_denials_total{policy=\"one\"} 2.0",
                            "weir_certificate_expiry_days{certificate=\"one\"} 12.5");
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    /** Everything that makes a series has happened once. */
    private static Telemetry busyNode() {
        Telemetry telemetry = Telemetry.start(SampleNode.OFF);
        SampleNode node = new SampleNode();
        telemetry.watch(node, node, node);
        telemetry.watchAdmin(() -> 0);
        telemetry.watchCaches(() -> List.of(new Caches.Stats(
                "assets",
                1,
                1,
                1,
                1,
                1,
                1,
                1,
                1,
                1,
                1,
                1,
                new Caches.Removed(1, 1, 1, 1, 1),
                1,
                1,
                1,
                1,
                new Caches.Disk(true, 1, 1, 1, 1, 1))));
        TrafficRecorder loop = telemetry.forLoop(0);
        var endpoint = SampleExchange.endpoint(new EndpointStatuses(), "orders", "10.0.0.1:80");
        SampleExchange retried = new SampleExchange().at(endpoint).of(ConsumerPlan.declared("acme", Set.of(), ""));
        retried.retries = 1;
        retried.hedge = ExchangeRecord.HedgeResult.WON;
        retried.faultDelayed = true;
        retried.faultAborted = true;
        loop.mirrorEnded(SampleExchange.route(0, "chat"), "shadow", new SampleExchange().ended(GrpcCode.OK));
        loop.mirrorSkipped(SampleExchange.route(0, "chat"), "shadow", TrafficRecorder.MirrorSkip.BUSY);
        loop.connectionExpired("public");
        loop.upstreamConnectionExpired(endpoint);
        loop.connectionOpened();
        loop.http2Connection(true);
        loop.http2Stream(true);
        loop.connectionRefused("public", ConnectionRefusal.CONNECTIONS);
        loop.handshakeEnded("public", TlsHandshakeOutcome.FULL);
        loop.backendHandshake(endpoint, TlsHandshakeOutcome.FULL);
        loop.upstreamConnection(endpoint, true);
        loop.exchangeEnded(retried);
        loop.exchangeEnded(new SampleExchange().on(SampleExchange.version(1, "shop", "v1")));
        loop.exchangeEnded(new SampleExchange().at(endpoint).ended(GrpcCode.OK));
        loop.exchangeEnded(new SampleExchange().at(endpoint).asking("query Orders"));
        loop.exchangeEnded(new SampleExchange().at(endpoint).compressed("gzip", 9, 3));
        TcpMeter meter = loop.tcpBegun("raw", "database");
        meter.in(1);
        meter.out(1);
        loop.tcpEnded(new SampleTcp(TcpCloseReason.CLOSED, 1));
        loop.tunnelOpened(SampleExchange.route(0, "chat"));
        loop.tunnelMoved(SampleExchange.route(0, "chat"), 1, 1);
        loop.tunnelEnded(SampleExchange.route(0, "chat"), 1_000_000);
        loop.exchangeEnded(new SampleExchange().at(endpoint).answered(504, "upstream-timeout"));
        loop.exchangeEnded(new SampleExchange().denied(DenialReason.TOKEN_EXPIRED));
        return telemetry;
    }

    /** An idle feature has no series of its metrics with a label. */
    private record WithOneSeries(Metrics to) implements Metrics {
        @Override
        public void counter(String name, String help, LongSupplier total) {
            to.counter(name, help, total);
        }

        @Override
        public void gauge(String name, String help, LongSupplier value) {
            to.gauge(name, help, value);
        }

        @Override
        public void counters(String name, String help, String label, Supplier<Map<String, Long>> totals) {
            to.counters(name, help, label, () -> Map.of("one", 2L));
        }

        @Override
        public void gauges(String name, String help, String label, Supplier<Map<String, Double>> values) {
            to.gauges(name, help, label, () -> Map.of("one", 12.5));
        }
    }

    private static Set<String> all(Pattern pattern, String text) {
        Set<String> names = new TreeSet<>();
        Matcher matcher = pattern.matcher(text);
        while (matcher.find()) {
            names.add(matcher.group(1));
        }
        return names;
    }
}
