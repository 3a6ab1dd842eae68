package io.weir.node.admin;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.SecretRef;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.Warnings;
import io.weir.node.admin.AdminServices.NodeInfo;
import io.weir.node.cluster.ClusterView;
import io.weir.node.configuration.Rollbacks;
import io.weir.node.configuration.StartFiles;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.AdminParts;
import io.weir.node.secrets.NamedSecrets;
import io.weir.node.state.IsolationLimit;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeServices;
import io.weir.node.state.PolicyStates;
import io.weir.node.state.Snapshots;
import io.weir.node.state.StalenessGuard;
import io.weir.node.testkit.FakeServices;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.MemoryVault;
import io.weir.node.testkit.TestConsumers;
import io.weir.node.testkit.TestUsage;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.SpendReports;
import io.weir.protocol.admin.NodeReport;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The ports of a node of a cluster of two, played by values. */
public final class FakeNode implements ClusterView, ConfigService {
    private static final boolean HAS_LIMITS =
            PolicyKind.all().stream().anyMatch(kind -> kind.word().equals("rate-limit"));

    public static final String DOCUMENT = """
            weir: 1
            listeners:
              - { name: public, address: "127.0.0.1:8080" }
            upstreams:
              - name: orders
                endpoints: ["127.0.0.1:9001", "127.0.0.1:9002"]
                balance: least-request
            %s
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
                policies: [%s]
                to: orders
            """.formatted(
                    HAS_LIMITS
                            ? "policies:\n  - name: per-client\n    rate-limit: { key: address, rate: 100/s, burst: 200 }"
                            : "",
                    HAS_LIMITS ? "per-client" : "");

    public volatile ClusterUsage usage = TestUsage.idle();
    public volatile PolicyStates states = FakeServices.localStates();
    public volatile SpendReports spending = TestUsage.NO_SPENDING;
    public volatile AdminIssuer issuer = AdminIssuer.NONE;
    public final FakeTokens tokens = new FakeTokens();
    public final FakeBundles bundles = new FakeBundles();
    public final FakeAudit audit = new FakeAudit();
    public final FakeGuessLimit guessLimit = new FakeGuessLimit();
    public final LocalCalls logCalls = new LocalCalls("node-1");
    public volatile Live live;
    public volatile ConfigService config = this;
    public volatile boolean up = true;
    public volatile boolean ready = true;
    public volatile boolean listening = true;

    public volatile String failure = "";
    public volatile Optional<String> compiling = Optional.empty();
    public volatile boolean isolated;
    public volatile CompletionStage<Outcome> outcome =
            CompletableFuture.completedFuture(new Outcome.Unavailable("unset"));
    public volatile OptionalLong lastIfMatch = OptionalLong.empty();

    /** Further revisions of the history, with their texts. */
    public final Map<Revision, String> earlier = new ConcurrentHashMap<>();

    /** Holds the callers of the admin API back. */
    public volatile StalenessGuard freshness = new StalenessGuard();

    public final IsolationLimit isolation = new IsolationLimit();

    private final List<BooleanSupplier> readiness = new ArrayList<>(List.of(tokens::caughtUp));
    private NodeServices services = NodeServices.NONE
            .with(ConsumerStore.KeyCheck.class, _ -> Optional.empty())
            .with(Rollbacks.class, new Rollbacks())
            .with(NamedSecrets.class, new NamedSecrets(new MemoryVault()))
            .with(StartFiles.class, new StartFiles());

    /** Stands in for the services behind a feature's admin resources. It is found as {@link FakeServices} is. */
    public interface Feature {
        void addTo(FakeNode node);
    }

    public FakeNode() {
        live = new Live(12, Sha256.hex(DOCUMENT), Configuration.of(DOCUMENT));
        ServiceLoader.load(Feature.class).forEach(feature -> feature.addTo(this));
    }

    public <T> T get(Class<T> type) {
        return services.get(type);
    }

    /** Before the admin API is opened. */
    public <T> T provide(Class<T> type, T service) {
        services = services.with(type, service);
        return service;
    }

    public void readyWhen(BooleanSupplier condition) {
        readiness.add(condition);
    }

    public AdminServices ports() {
        NodeInfo facts = new NodeInfo(
                "node-1",
                "0.1.0",
                () -> "static",
                "epoll",
                () -> "BoringSSL",
                () -> Duration.ZERO,
                () -> List.of(new NodeReport.Listener("public", "127.0.0.1:8080")),
                () -> listening,
                () -> false);
        ConsumerStore consumers = new TestConsumers(get(ConsumerStore.KeyCheck.class))
                .store(() -> config.live().document().consumers());
        provide(ConsumerStore.class, consumers);
        NodeServices all = services.with(Snapshots.class, new Snapshots())
                .with(NodeCalls.class, logCalls)
                .with(PolicyStates.class, states)
                .with(SpendReports.class, spending)
                .with(ClusterUsage.class, usage)
                .with(
                        ConsumerKeys.class,
                        new ConsumerKeys(
                                consumers.consumers(),
                                () -> config.live().document().consumers()))
                .with(StoredConsumers.class, consumers.consumers());
        return new AdminServices(
                facts,
                this,
                config,
                tokens,
                token -> issuer.holder(token),
                audit,
                _ -> guessLimit,
                freshness,
                isolation,
                () -> readiness.stream().allMatch(BooleanSupplier::getAsBoolean),
                _ -> "weir_requests_total 1\n",
                AdminParts.of(all));
    }

    @Override
    public List<Node> members() {
        return List.of(
                new Node("node-1", "127.0.0.1:7401", up ? "up" : "joining", true, true, true, true, "", ""),
                new Node("node-2", "127.0.0.1:7402", "up", true, false, false, true, "", ""));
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
        return CompletableFuture.completedFuture(Stream.concat(
                        earlier.keySet().stream(),
                        Stream.of(
                                new Revision("12", 12, RevisionState.LIVE, 1_000, "ann", 11, ConfigMark.Note.NONE),
                                new Revision(
                                        "11-0123abcd", 11, RevisionState.APART, 500, "bob", 10, ConfigMark.Note.NONE)))
                .toList());
    }

    @Override
    public CompletionStage<Optional<String>> revision(String id) {
        return CompletableFuture.completedFuture(
                id.equals("11-0123abcd")
                        ? Optional.of(live.configuration().text())
                        : earlier.keySet().stream()
                                .filter(one -> one.id().equals(id))
                                .findFirst()
                                .map(earlier::get));
    }

    @Override
    public void noteRollback(CompletionStage<?> done) {}

    @Override
    public Duration maxWait() {
        return Duration.ofSeconds(3);
    }

    @Override
    public Optional<String> compiling() {
        return compiling;
    }

    @Override
    public List<String> warnings(GatewayConfig document, Predicate<String> isStored) {
        return Warnings.of(document, isStored);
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
    public BundleService bundles() {
        return bundles;
    }

    @Override
    public void compileOnly(Configuration configuration) {}

    @Override
    public void checkSecret(Configuration configuration, SecretRef secret) {}
}
