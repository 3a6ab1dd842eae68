package io.weir.node.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.concurrency.HoldService.Hold;
import io.weir.node.concurrency.decide.GateTable.Counts;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The backend responds to each path when the test lets it. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("cluster")
class ConcurrencyOverThreeNodesTest {
    private static final String CONFIGURATION = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams:
              - { name: narrow, endpoints: ["%1$s"], limits: { concurrency: 2, queue: 2, wait: 5m } }
              - { name: wide, endpoints: ["%1$s"] }
              - { name: adaptive, endpoints: ["%1$s"], limits: { concurrency: adaptive } }
            policies:
              - { name: each, concurrency: { key: "header:X-Client", max: 1, wait: 5m } }
              - { name: queued, concurrency: { key: address, max: 1, queue: 1, wait: 1h } }
            routes:
              - { name: narrow, match: { path: /narrow/** }, to: narrow }
              - { name: low, match: { path: /low/** }, to: narrow, importance: low }
              - { name: each, match: { path: /each/** }, policies: [each], to: wide }
              - { name: hasty, match: { path: /hasty }, to: wide, timeouts: { total: 100ms } }
              - { name: queued, match: { path: /queued/first }, policies: [queued], to: wide }
              - { name: late, match: { path: /queued/late }, policies: [queued], to: wide, timeouts: { total: 100ms } }
              - { name: copy, match: { path: /copy }, to: wide, mirror: [{ to: narrow }] }
              - { name: adaptive, match: { path: /adaptive/** }, to: adaptive }
              - { name: wide, to: wide }
            """;

    private static final Map<String, CompletableFuture<String>> RESPONSES = new ConcurrentHashMap<>();
    private static final List<ClusterConcurrency> NODES = new ArrayList<>();
    private static final List<TestGateway> GATEWAYS = new ArrayList<>();
    private static TestBackend backend;
    private static InProcessCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) {
        backend = TestBackend.answering(request -> response(request.target()).join());
        cluster = InProcessCluster.of(3, folder, system -> NODES.add(new ClusterConcurrency(system)));
        NODES.forEach(node -> GATEWAYS.add(
                TestGateway.start(ports -> with(ports, node.limits()), CONFIGURATION.formatted(backend.address()))));
        for (int i = 0; i < NODES.size(); i++) {
            GATEWAYS.get(i).snapshots().onActivate(NODES.get(i).limits()::activate);
        }
    }

    static CompilerPorts with(CompilerPorts ports, ConcurrencyLimits limits) {
        return ports.with(ConcurrencyLimits.class, limits);
    }

    @AfterAll
    static void stop() {
        RESPONSES.values().forEach(response -> response.complete(""));
        GATEWAYS.forEach(TestGateway::close);
        cluster.close();
        backend.close();
        RESPONSES.clear();
        NODES.clear();
        GATEWAYS.clear();
    }

    private static CompletableFuture<String> response(String path) {
        return RESPONSES.computeIfAbsent(path, _ -> new CompletableFuture<>());
    }

    private static WireClient send(int node, String path, String client) {
        return GATEWAYS.get(node)
                .client()
                .send("GET " + path + " HTTP/1.1\r\nHost: a\r\nX-Client: " + client + "\r\n\r\n");
    }

    private static WireClient begin(int node, String path, String client) {
        WireClient sent = send(node, path, client);
        awaitAtBackend(path);
        return sent;
    }

    private static void awaitAtBackend(String path) {
        Await.until(() -> path + " at the backend", () -> RESPONSES.containsKey(path));
    }

    private static void finish(WireClient client, String path) {
        response(path).complete(TestBackend.ok(path));
        assertThat(client.answer().body()).isEqualTo(path);
    }

    private static void await(String limit, ToIntFunction<Counts> count, int expected) {
        Await.until(
                () -> expected + " in "
                        + NODES.stream().map(ClusterConcurrency::counts).toList(),
                () -> NODES.stream()
                                .mapToInt(node ->
                                        count.applyAsInt(node.counts().getOrDefault(limit, new Counts(0, 0, 0, 0, 0))))
                                .sum()
                        == expected);
    }

    private static void assertRejected(WireClient client, int status, String type) {
        WireMessage response = client.answer();
        assertThat(response.status()).isEqualTo(status);
        assertThat(response.body()).contains(type);
        assertThat(response.field("Retry-After")).hasValue("1");
    }

    @Test
    @Order(1)
    void requestsQueueByImportanceAndLeaveWithTheirClient() {
        try (WireClient one = begin(0, "/narrow/1", "");
                WireClient two = begin(1, "/narrow/2", "");
                WireClient gone = send(2, "/narrow/gone", "");
                WireClient low = send(2, "/low/1", "")) {
            await("upstream/narrow", Counts::queued, 2);
            try (WireClient three = send(2, "/narrow/3", "")) {
                assertRejected(low, 503, "upstream-busy");
                gone.reset();
                await("upstream/narrow", Counts::queued, 1);
                assertThat(RESPONSES).doesNotContainKey("/narrow/3");

                finish(one, "/narrow/1");
                finish(two, "/narrow/2");
                finish(three, "/narrow/3");
            }
        }
        await("upstream/narrow", Counts::active, 0);
        assertThat(RESPONSES).doesNotContainKeys("/narrow/gone", "/low/1");
    }

    @Test
    @Order(2)
    void aStreamKeepsTheSlotOfItsKey() {
        response("/each/stream").complete("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n");
        try (WireClient stream = send(0, "/each/stream", "ann")) {
            assertThat(stream.head().status()).isEqualTo(200);
            try (WireClient second = send(1, "/each/2", "ann");
                    WireClient other = send(1, "/each/3", "bob")) {
                assertRejected(second, 429, "concurrency-limited");
                finish(other, "/each/3");
            }
        }
        await("policy/each", Counts::active, 0);
    }

    @Test
    @Order(2)
    void theTotalTimeoutEndsTheWaitInThePolicysQueue() {
        try (WireClient first = begin(0, "/queued/first", "");
                WireClient late = send(1, "/queued/late", "")) {
            assertThat(late.answer().problem()).isEqualTo("timeout");
            await("policy/queued", Counts::queued, 0);
            finish(first, "/queued/first");
        }
        await("policy/queued", Counts::active, 0);
        assertThat(RESPONSES).doesNotContainKey("/queued/late");
    }

    @Test
    @Order(3)
    void heldRequestsWaitOnAllNodesUntilTheRelease() {
        assertThat(NODES.get(0)
                        .set("wide", new Hold(Instant.now().plusSeconds(600), 100, 0))
                        .toCompletableFuture()
                        .join()
                        .stored())
                .isTrue();
        Await.until(
                () -> "the hold",
                () -> NODES.stream()
                        .allMatch(node -> node.limits().table("upstream/wide").isOnHold()));
        try (WireClient one = send(1, "/held/1", "");
                WireClient two = send(2, "/held/2", "");
                WireClient hasty = send(0, "/hasty", "")) {
            assertThat(hasty.answer().status()).isEqualTo(504);
            await("upstream/wide", Counts::held, 2);
            assertThat(RESPONSES).doesNotContainKeys("/held/1", "/held/2", "/hasty");

            NODES.get(2)
                    .set("wide", new Hold(Instant.EPOCH, 100, 50))
                    .toCompletableFuture()
                    .join();
            finish(one, "/held/1");
            finish(two, "/held/2");
        }
    }

    @Test
    @Order(3)
    void aMirroredRequestTakesASlot() {
        try (WireClient client = send(2, "/copy", "")) {
            await("upstream/narrow", Counts::active, 1);
            finish(client, "/copy");
        }
        await("upstream/narrow", Counts::active, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r\n", "Content-Length: 2\r\n\r\nhi", "Content-Length: 9\r\n\r\nhi"})
    @Order(4)
    void aWaitingRequestIsDroppedWhenItsClientCloses(String rest) {
        NODES.get(1)
                .set("wide", new Hold(Instant.now().plusSeconds(600), 100, 0))
                .toCompletableFuture()
                .join();
        Await.until(() -> "the hold", NODES.get(1).limits().table("upstream/wide")::isOnHold);
        try (WireClient client = GATEWAYS.get(1).client()) {
            client.send("POST /closed HTTP/1.1\r\nHost: a\r\n" + rest);
            await("upstream/wide", Counts::held, 1);
        }
        await("upstream/wide", Counts::held, 0);
    }

    @Test
    @Order(5)
    void theSlotsOfAKilledNodeReturn() {
        try (WireClient lost = begin(0, "/narrow/lost", "");
                WireClient kept = begin(1, "/narrow/kept", "");
                WireClient next = send(2, "/narrow/next", "")) {
            await("upstream/narrow", Counts::queued, 1);
            cluster.kill(0);
            finish(next, "/narrow/next");
            finish(kept, "/narrow/kept");
            finish(lost, "/narrow/lost");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Transfer-Encoding: chunked", "Content-Length: 1000"})
    @Order(2)
    void openResponsesDoNotUseUpAnAdaptiveLimit(String framing) {
        String path = "/adaptive/" + framing.charAt(0);
        response(path).complete("HTTP/1.1 200 OK\r\n" + framing + "\r\n\r\n1\r\nx\r\n");
        List<WireClient> streams = new ArrayList<>();
        try {
            for (int i = 0; i < 6; i++) {
                streams.add(send(0, path, ""));
                assertThat(streams.get(i).head().status()).isEqualTo(200);
            }
            await("upstream/adaptive", Counts::active, 0);
        } finally {
            streams.forEach(WireClient::reset);
        }
        Await.until(() -> "their end", () -> GATEWAYS.getFirst().inFlight() == 0);
        await("upstream/adaptive", Counts::active, 0);
    }

    @ParameterizedTest
    @CsvSource({"raised, 'limits: { concurrency: 3, wait: 5m }'", "removed, 'limits: {}'"})
    @Order(2)
    void aChangedLimitAdmitsWaitingRequests(String name, String limits) {
        String before = CONFIGURATION.formatted(backend.address());
        String path = "/narrow/" + name;
        try (WireClient one = begin(0, path + 1, "");
                WireClient two = begin(1, path + 2, "");
                WireClient three = send(2, path + 3, "")) {
            await("upstream/narrow", Counts::queued, 1);
            String after = before.replace("limits: { concurrency: 2, queue: 2, wait: 5m }", limits);
            GATEWAYS.forEach(gateway -> gateway.change(after));

            awaitAtBackend(path + 3);
            finish(one, path + 1);
            finish(two, path + 2);
            finish(three, path + 3);
        } finally {
            GATEWAYS.forEach(gateway -> gateway.change(before));
        }
        await("upstream/narrow", Counts::active, 0);
    }
}
