package io.weir.node.admin;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.ParseResult;
import io.weir.node.admin.AdminServices.NodeInfo;
import io.weir.node.app.AdminResources;
import io.weir.node.auth.revocation.RevocationService;
import io.weir.node.cluster.ClusterView;
import io.weir.node.concurrency.HoldService;
import io.weir.node.concurrency.decide.GateTable;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.discovery.RegistrationService;
import io.weir.node.errors.ClusterErrors;
import io.weir.node.events.EventReports;
import io.weir.node.health.HealthService;
import io.weir.node.health.decide.DrainMode;
import io.weir.node.rollouts.ClusterRollouts;
import io.weir.node.rollouts.RolloutCounters;
import io.weir.node.state.ExplainService;
import io.weir.node.state.FormerRoutes;
import io.weir.node.state.LimitQuery;
import io.weir.node.state.MaintenanceService;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeResources;
import io.weir.node.state.NodeServices;
import io.weir.node.state.PolicyStates;
import io.weir.node.state.Snapshots;
import io.weir.node.status.DiagnosticsTest;
import io.weir.node.storage.VerificationResource;
import io.weir.node.support.ReplicationResult;
import io.weir.node.telemetry.Telemetry;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.TestConsumers;
import io.weir.node.testkit.TestErrors;
import io.weir.node.testkit.TestUsage;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.SpendReports;
import io.weir.node.versions.TrafficService;
import io.weir.protocol.admin.BackupsReport;
import io.weir.protocol.admin.EventsReport;
import io.weir.protocol.admin.ExplainReport;
import io.weir.protocol.admin.LimitView;
import io.weir.protocol.admin.NodeReport;
import io.weir.protocol.admin.SessionsView;
import io.weir.protocol.admin.WhatIfReport;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** The ports of a node of a cluster of two, played by values. */
public final class FakeNode implements LimitQuery, ClusterView, ConfigService, HealthService {
    static final String DOCUMENT =
            """
            weir: 1
            listeners:
              - { name: public, address: "127.0.0.1:8080" }
            upstreams:
              - name: orders
                endpoints: ["127.0.0.1:9001", "127.0.0.1:9002"]
                balance: least-request
            policies:
              - name: per-client
                rate-limit: { key: address, rate: 100/s, burst: 200 }
            apis:
              - name: shop
                path: /shop
                versioning: { by: "header:X-Version" }
                versions:
                  - { name: v1, to: orders, deprecated: 2026-06-01, sunset: 2027-01-01 }
                  - { name: v2, to: orders, default: true }
            routes:
              - name: all
                match: { path: /orders/**, methods: [GET] }
                policies: [per-client]
                to: orders
            """;

    final Set<String> drained = ConcurrentHashMap.newKeySet();
    public volatile ClusterErrors errors = TestErrors.IDLE;
    public volatile ClusterUsage usage = TestUsage.idle();
    public final FakePurges purges = new FakePurges();
    public final FakeRevocations revocations = new FakeRevocations();
    volatile AdminIssuer issuer = AdminIssuer.NONE;
    public final FakeTokens tokens = new FakeTokens();
    public final FakeAudit audit = new FakeAudit();
    public final FakeBackups backups = new FakeBackups();
    public final FakeGuessLimit guessLimit = new FakeGuessLimit();
    public final FakeCertificates certificates = new FakeCertificates();
    public volatile TrafficService.Traffic traffic = new TrafficService.Traffic(List.of(), List.of());
    public final LocalCalls logCalls = new LocalCalls("node-1");
    public Telemetry telemetry = Telemetry.start(new NodeSettings.AccessLog(new NodeSettings.Target.Off(), 1024, 0));
    public volatile Live live;
    public volatile ConfigService config = this;
    public volatile Optional<ClusterRollouts> rollouts = Optional.empty();
    public volatile List<Outage> outages = List.of();
    volatile boolean up = true;
    volatile boolean ready = true;
    volatile ReplicationResult drainSpread = new ReplicationResult(List.of("node-1", "node-2"), List.of(), true);
    volatile boolean listening = true;

    volatile String failure = "";
    volatile String otherView = "00000000000000aa";
    public volatile boolean isolated;
    public volatile CompletionStage<Outcome> outcome =
            CompletableFuture.completedFuture(new Outcome.Unavailable("unset"));
    volatile OptionalLong lastIfMatch = OptionalLong.empty();
    volatile byte[] lastKey = new byte[0];

    public FakeNode() {
        live = new Live(12, Sha256.hex(DOCUMENT), Configuration.of(DOCUMENT));
    }

    AdminServices ports() {
        NodeInfo facts = new NodeInfo(
                "node-1",
                "0.1.0",
                "static",
                "epoll",
                () -> "BoringSSL",
                System.nanoTime(),
                () -> List.of(new NodeReport.Listener("public", "127.0.0.1:8080")),
                () -> listening,
                () -> false);
        ConsumerStore consumers =
                new TestConsumers().store(() -> config.live().document().consumers());
        AdminResources resources = new AdminResources(
                NodeServices.NONE
                        .with(Snapshots.class, new Snapshots())
                        .with(NodeCalls.class, logCalls)
                        .with(EventReports.class, new NoEvents())
                        .with(PolicyStates.class, FakePorts.localStates())
                        .with(SpendReports.class, TestUsage.NO_SPENDING)
                        .with(LimitQuery.class, this)
                        .with(RevocationService.class, revocations)
                        .with(ClusterUsage.class, usage)
                        .with(MaintenanceService.class, maintenance)
                        .with(HoldService.class, new FakeHolds())
                        .with(ConsumerKeys.class, new ConsumerKeys(consumers.consumers(), () -> config.live()
                                .document()
                                .consumers()))
                        .with(StoredConsumers.class, consumers.consumers()),
                () -> FormerRoutes.NONE,
                this,
                (upstream, max) -> CompletableFuture.completedFuture(
                        new SessionsView(upstream, 7, List.of(new SessionsView.Session("k", "127.0.0.1:9001")))),
                purges,
                certificates,
                () -> CompletableFuture.completedFuture(traffic),
                errors,
                TestErrors.NO_ALERTS,
                new NoRegistrations(),
                rollouts.orElseGet(() -> new ClusterRollouts(
                        logCalls, config, new RolloutCounters(upstream -> 0), InstantSource.system())),
                telemetry.recentRequests(),
                new NoExplanations(),
                () -> CompletableFuture.completedFuture(Map.of()),
                DiagnosticsTest.resource(logCalls, names()),
                new VerificationResource(logCalls, new VerificationResource.Cluster() {
                    @Override
                    public List<String> older() {
                        return List.of();
                    }

                    @Override
                    public CompletionStage<?> compare(String id) {
                        return CompletableFuture.completedFuture(true);
                    }
                }),
                () -> new NodeResources(0, 1, 3, 100, 2, 100, false),
                backups,
                () -> new BackupsReport(List.of()),
                consumers);
        return new AdminServices(
                facts,
                this,
                config,
                tokens,
                token -> issuer.holder(token),
                audit,
                policy -> guessLimit,
                revocations.freshness(),
                () -> revocations.caughtUp() && tokens.caughtUp() && maintenance.caughtUp(),
                openMetrics -> "weir_requests_total 1\n",
                resources);
    }

    @Override
    public CompletionStage<Boolean> reset(Policy.RateLimit policy, byte[] key) {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletionStage<LimitView> limit(Policy.RateLimit policy, byte[] key, String keyText) {
        lastKey = key;
        return CompletableFuture.completedFuture(new LimitView(
                policy.name(), keyText, policy.ratePerSecond(), policy.burst(), 150.5, 20, "node-2", List.of(), null));
    }

    @Override
    public List<Node> members() {
        return List.of(
                new Node("node-1", "127.0.0.1:7401", up ? "up" : "joining", true, true, true, true, ""),
                new Node("node-2", "127.0.0.1:7402", "up", true, false, false, true, ""));
    }

    @Override
    public boolean isolated() {
        return isolated;
    }

    @Override
    public boolean up() {
        return up;
    }

    @Override
    public CompletionStage<Outcome> put(
            Configuration configuration, OptionalLong ifMatch, boolean dryRun, Origin origin) {
        lastIfMatch = ifMatch;
        return outcome;
    }

    @Override
    public ParseResult read(String text, String fileName) {
        return ConfigReader.read(text, fileName);
    }

    @Override
    public Live live() {
        return live;
    }

    @Override
    public CompletionStage<Map<String, Long>> revisions() {
        return CompletableFuture.completedFuture(Map.of("node-1", 12L, "node-2", 12L));
    }

    @Override
    public CompletionStage<List<Revision>> history() {
        return CompletableFuture.completedFuture(List.of(
                new Revision("12", 12, RevisionState.LIVE, 1_000, "ann", 11, ConfigMark.Note.NONE),
                new Revision("11-0123abcd", 11, RevisionState.APART, 500, "bob", 10, ConfigMark.Note.NONE)));
    }

    @Override
    public CompletionStage<Optional<String>> revision(String id) {
        return CompletableFuture.completedFuture(
                id.equals("11-0123abcd") ? Optional.of(live.configuration().text()) : Optional.empty());
    }

    @Override
    public boolean ready() {
        return ready;
    }

    @Override
    public String failure() {
        return failure;
    }

    @Override
    public List<EndpointHealth> endpoints() {
        return List.of(
                new EndpointHealth("orders", "127.0.0.1:9001", 1, true, false, 3, List.of(), List.of("node-1"), false),
                new EndpointHealth(
                        "orders",
                        "127.0.0.1:9002",
                        1,
                        false,
                        false,
                        0,
                        List.of("down for node-1: connection refused"),
                        List.of("node-1"),
                        false));
    }

    @Override
    public List<Outage> outages() {
        return outages;
    }

    @Override
    public String viewHash() {
        return "00000000000000aa";
    }

    @Override
    public Map<String, String> viewHashes() {
        Map<String, String> hashes = new HashMap<>();
        hashes.put("node-1", viewHash());
        hashes.put("node-2", otherView);
        return hashes;
    }

    @Override
    public CompletionStage<Optional<ReplicationResult>> drain(String upstream, String endpoint, DrainMode drain) {
        boolean known = upstream.equals("orders") && endpoint.startsWith("127.0.0.1:900");
        if (known && drain != DrainMode.NO) {
            drained.add(drain == DrainMode.SESSIONS_MOVE ? DrainMode.moveKey(endpoint) : endpoint);
        } else {
            drained.remove(endpoint);
        }
        return CompletableFuture.completedFuture(known ? Optional.of(drainSpread) : Optional.empty());
    }

    /** Switches reach this node, but not node-2. */
    private static final class FakeHolds implements HoldService {
        private final Map<String, Hold> holds = new ConcurrentHashMap<>();

        @Override
        public Map<String, Hold> holds() {
            return holds;
        }

        @Override
        public CompletionStage<ReplicationResult> set(String upstream, Hold hold) {
            holds.put(upstream, hold);
            return CompletableFuture.completedFuture(new ReplicationResult(List.of("node-1"), List.of(), true));
        }

        @Override
        public Map<String, GateTable.Counts> counts() {
            return Map.of();
        }
    }

    private final MaintenanceService maintenance = new MaintenanceService() {
        private final Switches switches = new Switches();

        @Override
        public Switches switches() {
            return switches;
        }

        @Override
        public CompletionStage<ReplicationResult> set(String policy, Optional<Boolean> on) {
            switches.changed(Map.of(policy, on.map(String::valueOf).orElse("")));
            return CompletableFuture.completedFuture(new ReplicationResult(List.of("node-1"), List.of("node-2"), true));
        }

        @Override
        public boolean caughtUp() {
            return true;
        }
    };

    /** These two are tested with real nodes, in ProcessExplainTest. */
    private static final class NoRegistrations implements RegistrationService {
        @Override
        public List<Registration> all() {
            return List.of();
        }

        @Override
        public CompletionStage<ReplicationResult> put(Registration registration) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<ReplicationResult> remove(Registration registration) {
            throw new UnsupportedOperationException();
        }
    }

    private static final class NoExplanations implements ExplainService {
        @Override
        public Map<String, Integer> ports() {
            return Map.of();
        }

        @Override
        public CompletionStage<ExplainReport> explain(ExplainService.Request request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<WhatIfReport> whatIf(GatewayConfig candidate) {
            throw new UnsupportedOperationException();
        }
    }

    private static final class NoEvents implements EventReports {
        @Override
        public CompletionStage<EventsReport> page(long after, int limit) {
            return CompletableFuture.completedFuture(new EventsReport(List.of(), Long.toString(after), false));
        }

        @Override
        public CompletionStage<EventsReport.Webhooks> webhooks() {
            return CompletableFuture.completedFuture(new EventsReport.Webhooks(List.of()));
        }
    }
}
