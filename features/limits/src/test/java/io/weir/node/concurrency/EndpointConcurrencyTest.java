package io.weir.node.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.concurrency.decide.GateTable;
import io.weir.node.state.EndpointStatus;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers that take one job each, behind two nodes. A job ends when the test lets it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("cluster")
class EndpointConcurrencyTest {
    private final Map<String, CompletableFuture<Void>> jobs = new ConcurrentHashMap<>();
    private final AtomicInteger mostAtOneWorker = new AtomicInteger();
    private final List<ClusterConcurrency> nodes = new ArrayList<>();
    private final List<TestGateway> gateways = new ArrayList<>();
    private List<TestBackend> workers;
    private InProcessCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) {
        workers = List.of(worker("a"), worker("b"), worker("c"));
        cluster = InProcessCluster.of(2, folder, system -> nodes.add(new ClusterConcurrency(system)));
        String document = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams:
              - { name: all, endpoints: [%1$s], limits: { endpoint-concurrency: 1, wait: 5m } }
              - { name: down, endpoints: ["127.0.0.1:1", %1$s], limits: { endpoint-concurrency: 1, wait: 5m } }
              - { name: hasty, endpoints: ["%2$s"], limits: { endpoint-concurrency: 1, wait: 100ms } }
              - { name: short, endpoints: ["%2$s"], limits: { endpoint-concurrency: 1, queue: 0, wait: 5m } }
              - { name: sticky, endpoints: [%1$s], sticky: { cookie: server }, limits: { endpoint-concurrency: 1, wait: 5m } }
            routes:
            """.formatted(
                                workers.stream()
                                        .map(worker -> '"' + worker.address() + '"')
                                        .collect(Collectors.joining(", ")),
                                workers.getFirst().address())
                + Stream.of("all", "down", "hasty", "short", "sticky")
                        .map("  - { name: %1$s, match: { path: /%1$s/** }, to: %1$s }\n"::formatted)
                        .collect(Collectors.joining());
        nodes.forEach(node -> gateways.add(
                TestGateway.start(ports -> ConcurrencyOverThreeNodesTest.with(ports, node.limits()), document)));
    }

    @AfterAll
    void stop() {
        jobs.values().forEach(job -> job.complete(null));
        gateways.forEach(TestGateway::close);
        cluster.close();
        workers.forEach(TestBackend::close);
    }

    private TestBackend worker(String name) {
        AtomicInteger running = new AtomicInteger();
        return TestBackend.answering(request -> {
            mostAtOneWorker.accumulateAndGet(running.incrementAndGet(), Math::max);
            if (request.target().endsWith("/long")) {
                jobs.computeIfAbsent(request.target(), _ -> new CompletableFuture<>())
                        .join();
            }
            running.decrementAndGet();
            return TestBackend.ok(name);
        });
    }

    private WireClient send(int node, String path, String headers) {
        return gateways.get(node).client().send("GET " + path + " HTTP/1.1\r\nHost: a\r\n" + headers + "\r\n");
    }

    private WireClient begin(int node, String path, String headers) {
        WireClient client = send(node, path, headers);
        Await.until(() -> path + " runs", () -> jobs.containsKey(path));
        return client;
    }

    private String finish(WireClient client, String path) {
        Objects.requireNonNull(jobs.get(path)).complete(null);
        return client.answer().body();
    }

    private void awaitQueued(String upstream, int count) {
        Await.until(
                () -> count + " in the queue",
                () -> nodes.stream()
                                .map(node -> node.counts().get("endpoint/" + upstream))
                                .filter(Objects::nonNull)
                                .mapToInt(GateTable.Counts::queued)
                                .sum()
                        == count);
    }

    @ParameterizedTest
    @ValueSource(strings = {"all", "down"})
    void waitingJobsGoToTheFirstWorkerThatIsFree(String upstream) {
        String path = "/" + upstream;
        try (WireClient one = begin(0, path + "/1/long", "");
                WireClient two = begin(1, path + "/2/long", "");
                WireClient three = begin(0, path + "/3/long", "")) {
            List<WireClient> waiting = IntStream.range(0, 12)
                    .mapToObj(i -> send(i % 2, path + "/short", ""))
                    .toList();
            Await.until(
                    () -> "jobs wait",
                    () -> nodes.stream()
                            .allMatch(
                                    node -> Objects.requireNonNull(node.counts().get("endpoint/" + upstream))
                                                    .queued()
                                            > 0));
            String free = finish(two, path + "/2/long");
            for (WireClient client : waiting) {
                try (client) {
                    assertThat(client.answer().body()).isEqualTo(free);
                }
            }
            assertThat(List.of(finish(one, path + "/1/long"), free, finish(three, path + "/3/long")))
                    .containsExactlyInAnyOrder("a", "b", "c");
        }
        assertThat(mostAtOneWorker).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"hasty", "short"})
    void theQueueHasItsLimits(String upstream) {
        String path = "/" + upstream + "/long";
        // The first request of a node may itself wait too long, for the coordinator.
        WireClient first = send(0, path, "");
        while (!hasBegun(first, path)) {
            first.close();
            first = send(0, path, "");
        }
        try (WireClient running = first;
                WireClient late = send(1, "/" + upstream + "/late", "")) {
            assertThat(late.answer().problem()).endsWith("upstream-busy");
            finish(running, path);
        }
    }

    private boolean hasBegun(WireClient client, String path) {
        Await.until(() -> path + " runs or is rejected", () -> jobs.containsKey(path) || hasResponse(client));
        return jobs.containsKey(path);
    }

    private static boolean hasResponse(WireClient client) {
        try {
            return client.socket().getInputStream().available() > 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aSessionWaitsForItsOwnWorkerAndLeavesWithItsClient() {
        WireMessage first;
        try (WireClient client = send(0, "/sticky/first", "")) {
            first = client.answer();
        }
        String cookie = "Cookie: " + first.field("Set-Cookie").orElseThrow().replaceFirst(";.*", "") + "\r\n";
        try (WireClient running = begin(0, "/sticky/long", cookie);
                WireClient same = send(1, "/sticky/same", cookie);
                WireClient gone = send(1, "/sticky/gone", cookie)) {
            awaitQueued("sticky", 2);
            gone.reset();
            awaitQueued("sticky", 1);
            assertThat(finish(running, "/sticky/long")).isEqualTo(first.body());
            assertThat(same.answer().body()).isEqualTo(first.body());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"replaced", "added", "drained", "unhealthy"})
    void aWaitingRequestFollowsChanges(String change) {
        String document = """
    weir: 1
    listeners: [{ name: public, address: "127.0.0.1:0" }]
    upstreams: [{ name: %1$s, endpoints: [%%s], sticky: { cookie: server }, limits: { endpoint-concurrency: 1, wait: 5m } }]
    routes: [{ name: all, to: %1$s }]
    """.formatted(change);
        String a = '"' + workers.get(0).address() + '"';
        String b = '"' + workers.get(1).address() + '"';
        String path = "/" + change + "/long";
        try (TestGateway gateway = TestGateway.start(
                        ports -> ConcurrencyOverThreeNodesTest.with(
                                ports, nodes.get(0).limits()),
                        document.formatted(a));
                WireClient running = gateway.client();
                WireClient waiting = gateway.client()) {
            String cookie = "Cookie: "
                    + running.get("/").field("Set-Cookie").orElseThrow().replaceFirst(";.*", "") + "\r\n";
            running.send("GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n");
            Await.until(() -> path + " runs", () -> jobs.containsKey(path));
            waiting.send("GET / HTTP/1.1\r\nHost: a\r\n" + (change.equals("unhealthy") ? cookie : "") + "\r\n");
            awaitQueued(change, 1);
            EndpointStatus first = gateway.endpoint(change, 0).status();
            gateway.change(document.formatted(change.equals("replaced") ? b : a + ", " + b));
            first.setDraining(change.equals("drained"));
            first.setUsable(!change.equals("unhealthy"));
            if (!change.equals("added")) {
                finish(running, path);
            } // its slot is free, but not for this request
            WireMessage response = waiting.answer();
            assertThat(response.body()).isEqualTo("b");
            assertThat(response.field("Set-Cookie")).isPresent();
            if (change.equals("added")) {
                finish(running, path);
            }
        }
    }

    @Test
    void theLimitOfARemovedUpstreamIsNoLongerReported(@TempDir Path folder) {
        String document = """
    weir: 1
    listeners: [{ name: public, address: "127.0.0.1:0" }]
    upstreams: [{ name: %1$s, endpoints: ["%2$s"], limits: { endpoint-concurrency: 1, wait: 5m } }]
    routes: [{ name: all, to: %1$s }]
    """;
        Map<ActorSystem<?>, ClusterConcurrency> own = new HashMap<>();
        try (InProcessCluster alone =
                        InProcessCluster.of(1, folder, system -> own.put(system, new ClusterConcurrency(system)));
                TestGateway gateway = TestGateway.start(
                        ports -> ConcurrencyOverThreeNodesTest.with(
                                ports,
                                Objects.requireNonNull(own.get(alone.system(0))).limits()),
                        document.formatted("old", workers.getFirst().address()));
                WireClient client = gateway.client()) {
            ClusterConcurrency node = Objects.requireNonNull(own.get(alone.system(0)));
            GateTable kept = node.limits().table("endpoint/old");
            gateway.snapshots().onRemoval(node.limits()::retain);
            assertThat(client.get("/").status()).isEqualTo(200);
            assertThat(node.counts()).containsKey("endpoint/old");
            gateway.change(document.formatted("new", workers.getFirst().address()));
            Await.until(() -> "it is gone", () -> {
                gateway.snapshots().forgetRemoved(_ -> false, () -> {});
                return !node.counts().containsKey("endpoint/old");
            });
            assertThat(node.limits().tables()).as("without a collection").containsValue(kept);
        }
    }
}
