package io.weir.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ConsumerJson;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.routing.SnapshotCompiler;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.HostResolver;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Snapshots;
import io.weir.node.state.Thresholds;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.admin.EventsReport;
import io.weir.protocol.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Three nodes, whose receivers are functions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init")
@Tag("cluster")
class ClusterEventsTest {
    private static final String DOCUMENT = """
            weir: 1
            webhooks:
              - { name: all, url: "http://localhost/all", secret: "env:SECRET" }
              - { name: hangs, url: "http://localhost/hangs", secret: "env:SECRET", events: [consumer.*] }
            consumers: [%s]
            """;

    /** The example of the specification's reference libraries. */
    private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

    private final List<Node> nodes = new ArrayList<>();
    private final List<JsonNode> received = new CopyOnWriteArrayList<>();
    private final AtomicLong ahead = new AtomicLong();
    private final InstantSource clock = () -> Instant.now().plusSeconds(ahead.get());
    private volatile boolean down;
    private long revision;
    private int silenced;
    private InProcessCluster cluster;

    private record Node(Snapshots snapshots, ClusterEvents events, ConsumerStore store) {}

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = InProcessCluster.of(3, folder, system -> {
            ClusterLog log = ClusterLog.get(system);
            Snapshots snapshots = new Snapshots();
            StoredConsumers stored = new StoredConsumers(() -> log.table(StoredConsumers.TABLE), log::tableVersion);
            ClusterEvents events = new ClusterEvents(
                    system, snapshots, stored, this::receive, _ -> SECRET.getBytes(StandardCharsets.UTF_8), clock);
            events.start(log::caughtUp);
            ConsumerStore store = new ConsumerStore(
                    stored,
                    ConsumerStore.Log.of(log),
                    () -> snapshots.current().document().consumers(),
                    _ -> Optional.empty(),
                    ForkJoinPool.commonPool());
            nodes.add(new Node(snapshots, events, store.observedBy(events.ofConsumers())));
        });
        IntStream.range(0, 3)
                .forEach(node -> ClusterLog.get(cluster.system(node))
                        .whenCaughtUp()
                        .toCompletableFuture()
                        .join());
        configure("{ name: old, api-keys: [{ sha256: " + Sha256.hex("old") + ", expires: "
                + Instant.now().plusSeconds(3600).truncatedTo(ChronoUnit.SECONDS) + " }] }");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private CompletionStage<HttpCalls.Reply> receive(HttpCalls.Call call) {
        if (call.uri().getPath().equals("/hangs")) {
            return new CompletableFuture<>();
        }
        boolean fails = down;
        if (!fails) {
            received.add(Event.parse(call.body()));
        }
        return CompletableFuture.completedFuture(new HttpCalls.Reply(fails ? 500 : 204, Map.of(), new byte[0]));
    }

    private void configure(String consumers) {
        GatewayConfig document =
                ConfigReader.read(DOCUMENT.formatted(consumers), "test.yaml").orThrow();
        revision++;
        nodes.forEach(node -> node.snapshots.activate(new SnapshotCompiler(FakePorts.compiler(
                        new EndpointStatus.EndpointStatuses(), FakePorts.NO_LIMITS, HostResolver.NONE))
                .compile(revision, "", document)));
    }

    private void store(int node, String json) {
        ConsumerStore store = nodes.get(node).store;
        ConsumerStore.Valid valid =
                store.validate(ConsumerJson.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
        store.change(1, edits -> edits.put(valid.consumer(), valid.json(), false))
                .toCompletableFuture()
                .join();
    }

    private List<String> typesOf(String consumer, int count) {
        Supplier<List<String>> types = () -> received.stream()
                .filter(event -> event.at("/data/consumer/name").asString().equals(consumer))
                .distinct()
                .map(event -> event.path("type").asString())
                .toList();
        Await.until(
                () -> count + " events, not " + types.get(), () -> types.get().size() >= count);
        return types.get();
    }

    @Test
    @Order(1)
    void configuredConsumersAreComparedAndAKeyIsAnnouncedOnce() {
        assertThat(typesOf("old", 1)).containsExactly("key.expiring");

        configure("{ name: new, plan: free }");

        assertThat(typesOf("old", 3)).containsExactly("key.expiring", "key.deleted", "consumer.deleted");
        assertThat(typesOf("new", 1)).containsExactly("consumer.created");

        store(0, "{'name':'moved'}");
        configure("{ name: moved }, { name: after }");
        typesOf("after", 1);
        assertThat(nodes.getFirst()
                        .events
                        .reports()
                        .page(0, 100)
                        .toCompletableFuture()
                        .join()
                        .events())
                .filteredOn(event -> event.toString().contains("moved"))
                .hasSize(1);
        typesOf("moved", 1);
        typesOf("new", 2);
    }

    @Test
    @Order(2)
    void changesOnAnyNodeArriveInOrderBesideAReceiverThatHangs() {
        String key = "{'sha256':'" + Sha256.hex("k") + "'";
        store(1, "{'name':'acme','api-keys':[" + key + "}]}");
        store(2, "{'name':'acme','plan':'gold','api-keys':[" + key + "}]}");
        store(
                0,
                "{'name':'acme','plan':'gold','api-keys':[" + key + ",'expires':'"
                        + Instant.now().plusSeconds(600).truncatedTo(ChronoUnit.SECONDS) + "'}]}");

        assertThat(typesOf("acme", 5))
                .containsExactly("consumer.created", "key.created", "consumer.updated", "key.updated", "key.expiring");
        assertThat(received.toString()).doesNotContain(Sha256.hex("k"));
        EventsReport first =
                nodes.get(2).events.reports().page(0, 2).toCompletableFuture().join();
        EventsReport rest = nodes.get(1)
                .events
                .reports()
                .page(Long.parseLong(first.next()), 100)
                .toCompletableFuture()
                .join();
        assertThat(Stream.concat(first.events().stream(), rest.events().stream()))
                .containsExactlyInAnyOrderElementsOf(Set.copyOf(received));
    }

    @Test
    @Order(3)
    void allNodesTogetherMakeOneEventForEachLevelAndLimit() {
        Thresholds.Subject subject = new Thresholds.Subject(ConsumerPlan.declared("busy", Set.of(), "free"), "");
        Instant end = Instant.now().plusSeconds(3600);
        nodes.forEach(
                node -> node.events.thresholds().reached(new Thresholds.Use("quota", "p", subject, 8, 10, false, end)));
        typesOf("busy", 1);
        nodes.forEach(
                node -> node.events.thresholds().reached(new Thresholds.Use("quota", "p", subject, 10, 10, true, end)));
        typesOf("busy", 2);
        nodes.getFirst().events.thresholds().reached(new Thresholds.Use("quota", "p", subject, 80, 100, false, end));

        assertThat(typesOf("busy", 3)).containsExactly("quota.warning", "quota.exhausted", "quota.warning");
    }

    @Test
    @Order(5)
    void eventsThatNobodyAcceptsAreGivenUp() {
        Node survivor = nodes.get(IntStream.range(0, 3)
                .filter(node -> node != silenced)
                .findFirst()
                .orElseThrow());
        LongSupplier pending = () -> survivor.events
                .reports()
                .webhooks()
                .toCompletableFuture()
                .join()
                .webhooks()
                .getFirst()
                .pending();
        down = true;
        store(nodes.indexOf(survivor), "{'name':'never'}");
        Await.until(() -> "an event waits", () -> pending.getAsLong() == 1);

        ahead.addAndGet(Duration.ofDays(8).toSeconds());

        Await.until(() -> "it is given up", () -> pending.getAsLong() == 0);
    }

    @Test
    @Order(4)
    void anotherNodeDeliversWhatHasFailed() {
        down = true;
        store(1, "{'name':'late'}");
        Await.until(
                () -> "a stored failure",
                () -> nodes.get(1)
                        .events
                        .reports()
                        .webhooks()
                        .toCompletableFuture()
                        .join()
                        .webhooks()
                        .get(0)
                        .problem()
                        .contains("500"));
        silenced = IntStream.range(0, 3)
                .filter(node -> Members.of(cluster.system(node)).leads())
                .findFirst()
                .orElseThrow();

        cluster.silence(silenced);
        down = false;
        ahead.set(3600);

        assertThat(typesOf("late", 1)).containsExactly("consumer.created");
    }

    @Test
    void signsAsTheSpecificationSays() {
        byte[] key = Base64.getDecoder().decode(SECRET.substring("whsec_".length()));

        assertThat(WebhookSender.signature(
                        key,
                        "msg_p5jXN8AQM9LWM0D4loKWxJek",
                        "1614265330",
                        "{\"test\": 2432232314}".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
    }
}
