package io.weir.node.cluster;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.support.RecordTexts;
import io.weir.node.testkit.FakeTime;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.PreviousRelease;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.Relays;
import io.weir.node.testkit.RetryingClients;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import java.math.BigDecimal;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Core and edge nodes are updated one after the other, under load and on their data directories. Meanwhile, a node of each release is cut off. */
@Tag("process")
@NeedsFeature(MODELS)
@Tag("slow")
class ProcessUpdateTest {
    /** No period of a quota or budget ends during a test. */
    private static final Instant MID_MONTH = Instant.parse("2026-06-10T10:00:00Z");

    private static final int NODES = 4;
    /** After the update of node 0, it is cut off from a majority of the last release. After that of node 1, the last old node is cut off. */
    private static final Map<Integer, Integer> CUT_OFF_AFTER = Map.of(0, 0, 1, 2);

    private static final int SESSIONS = 12;
    private static final List<String> CONSUMERS = List.of("configured", "stored");
    private static final BigDecimal COST = new BigDecimal("0.25");
    private static final String USAGE = "{\"usage\":{\"prompt_tokens\":50,\"completion_tokens\":100}}";
    private static final String CONFIGURATION = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            upstreams:
              - { name: app, endpoints: ["%s", "%s"], sticky: { key: "header:X-Session" } }
              - { name: model, endpoints: ["%s"] }
            consumers: [{ name: configured, api-keys: [{ sha256: "%s" }] }]
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: once, rate-limit: { key: "header:X-Session", rate: 1/d, burst: 1 } }
              - { name: month, rate-limit: { key: consumer, quota: { requests: 100, per: month } } }
              - { name: monthly, budget: { key: consumer, amount: 50, per: month, prices: { m: { input: 1000, output: 2000 } } } }
              - { name: prepaid, budget: { key: consumer, balance: 0 } }
            routes:
              - { name: change, match: { path: /change }, respond: { status: 200, body: "@CHANGE@" } }
              - { name: once, match: { path: /once }, policies: [once], respond: { status: 200 } }
              - { name: model, match: { path: /chat/completions }, policies: [keys, month, monthly, prepaid], to: model }
              - { name: app, match: { path: /app }, to: app }
            """;
    private static final String ONE_QUOTA = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            policies: [{ name: month, rate-limit: { key: "header:X-Session", quota: { requests: 100, per: month } } }]
            routes:
              - { name: change, match: { path: /change }, respond: { status: 200, body: "@CHANGE@" } }
              - { name: quota, match: { path: /quota }, policies: [month], respond: { status: 200 } }
            """;

    @Test
    void aRollingUpdateAndTheWayBackLoseNoRequestSessionCountOrMoney(@TempDir Path folder) throws Exception {
        String previous = PreviousRelease.last().classPath();
        try (TestBackend a = TestBackend.saying("a");
                TestBackend b = TestBackend.saying("b");
                Relays links = new Relays();
                TestBackend model = TestBackend.answering(_ -> "HTTP/1.1 200 OK\r\n" + json(USAGE))) {
            String configuration =
                    CONFIGURATION.formatted(a.address(), b.address(), model.address(), keyHash("configured"));
            try (ProcessCluster cluster = ProcessCluster.startReleaseWith(
                            links, folder, NODES, configuration, previous, settings(NODES));
                    RetryingClients clients = clients(cluster, NODES)) {
                List<String> sessions = endpoints(cluster, 0);
                assertThat(sessions).contains("a", "b");
                // A request that finds no owner gets 429 as well, so each attempt has a key of its own.
                AtomicInteger spent = new AtomicInteger();
                Await.until(
                        () -> "the only token of a key",
                        () -> get(cluster, 0, "/once", spent.incrementAndGet()).status() == 200);
                revoke(cluster, 0, "leaked");
                String keys = "{\"api-keys\":[{\"sha256\":\"" + keyHash("stored") + "\"}]}";
                assertThat(cluster.send(0, "PUT", "/v1/consumers/stored", "application/json", keys)
                                .statusCode())
                        .isEqualTo(201);
                topUp(cluster, 0, "first");
                int requests = spend(cluster);

                for (int node : List.of(0, 3, 1, 2)) {
                    cluster.update(node);
                    if (CUT_OFF_AFTER.containsKey(node)) {
                        cutOffUntilRemoved(cluster, links, CUT_OFF_AFTER.get(node));
                    }
                    change(cluster, NODES, (node + 1) % NODES, configuration, "after " + node);
                    topUp(cluster, node, "first");
                    topUp(cluster, node, "after-" + node);
                    requests += spend(cluster);
                    for (int asked = 0; asked < NODES; asked++) {
                        awaitSessions(cluster, asked, sessions);
                        assertThat(get(cluster, asked, "/once", spent.get()).status())
                                .isEqualTo(429);
                    }
                    assertThat(cluster.get(node, "/v1/revocations")).contains("leaked");
                }

                awaitAccounts(cluster, requests, 10 * (1 + NODES));

                // The way back, when all nodes have used what only this release has.
                cluster.update(1, previous);
                change(cluster, NODES, 1, configuration, "back");
                requests += spend(cluster);
                awaitSessions(cluster, 1, sessions);
                assertThat(cluster.get(1, "/v1/revocations")).contains("leaked");
                awaitAccounts(cluster, requests, 10 * (1 + NODES));
                Await.until(
                        () -> "an unused key is admitted",
                        () -> get(cluster, 0, "/once", spent.incrementAndGet()).status() == 200);
                assertThat(clients.lost()).isEmpty();
                assertThat(clients.answered()).isPositive();
                for (int node = 0; node < NODES; node++) {
                    assertThat(cluster.node(node).output()).doesNotContain("Failed to deserialize");
                }
            }
        }
    }

    /** {@code ReleaseGuardTest} shows the rejection in each run, without a second old release to compile. */
    @Test
    @EnabledIf("io.weir.policy.api.testkit.Scale#isLong")
    void aClusterOf060RejectsThisReleaseAndIsUpdatedThrough070(@TempDir Path folder) throws Exception {
        String between = PreviousRelease.V0_7_0.classPath();
        try (ProcessCluster cluster = ProcessCluster.startRelease(
                        folder, 3, ONE_QUOTA, PreviousRelease.V0_6_0.classPath(), settings(3));
                RetryingClients clients = clients(cluster, 3)) {
            revoke(cluster, 0, "leaked");
            assertThat(get(cluster, 1, "/quota", 0).status()).isEqualTo(200);

            for (int node : List.of(2, 1)) {
                cluster.node(node).terminate();
                cluster.install(node);
                cluster.startUnready(node);
                assertThat(cluster.node(node).awaitEnd(180)).isEqualTo(1);
                assertThat(cluster.node(node).output())
                        .contains(
                                "runs release 0.6.0 or older (expected 0.7.0 or newer); update all nodes to 0.7.0 first");
                cluster.install(node, between);
                cluster.startAgain(node);
            }
            cluster.update(0, between);
            change(cluster, 3, 0, ONE_QUOTA, "between");

            for (int node = 0; node < 3; node++) {
                cluster.update(node);
                change(cluster, 3, (node + 1) % 3, ONE_QUOTA, "after " + node);
                assertThat(get(cluster, node, "/quota", 0).status()).isEqualTo(200);
                assertThat(cluster.get(node, "/v1/revocations")).contains("leaked");
            }
            assertThat(read(cluster, "/v1/limits?policy=month&key=s0")
                            .at("/quota/spent")
                            .asInt())
                    .isEqualTo(4);
            assertThat(clients.lost()).isEmpty();
            for (int node = 0; node < 3; node++) {
                assertThat(cluster.node(node).output()).doesNotContain("Failed to deserialize");
            }
        }
    }

    /** The last node is an edge node. */
    private static String[] settings(int size) {
        return Stream.concat(FakeTime.startingAt(MID_MONTH).stream(), Stream.of(size - 1 + ":weir.node.role=edge"))
                .toArray(String[]::new);
    }

    /** The node is removed, misses a revocation, and returns. Node 1 stays on the majority's side. */
    private static void cutOffUntilRemoved(ProcessCluster cluster, Relays links, int node) {
        String name = "node-" + node;
        links.isolate(node);
        Await.until(
                () -> "the removal of " + name,
                () -> !RecordTexts.decode(cluster.get(1, "/v1/cluster"), JsonNode.class)
                        .path("members")
                        .findValuesAsString("name")
                        .contains(name));
        String revocation = "{\"kind\":\"consumer\",\"value\":\"missed-by-" + name + "\"}";
        Await.until(
                () -> "a revocation without " + name,
                () -> cluster.post(1, "/v1/revocations", revocation, cluster.token())
                                .statusCode()
                        == 202);
        links.heal();
        revoke(cluster, 1, "after-the-return-of-" + name);
        assertThat(cluster.get(node, "/v1/revocations")).contains("missed-by-" + name);
    }

    private static RetryingClients clients(ProcessCluster cluster, int size) {
        return new RetryingClients(
                2, IntStream.range(0, size).mapToObj(cluster::dataPort).toList(), "/change");
    }

    private static String keyHash(String consumer) {
        return Sha256.hex((consumer + "-key").getBytes(StandardCharsets.UTF_8));
    }

    /** The last headers of a message, and its body. */
    private static String json(String body) {
        return "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    /** Adds 10 to the balance of each consumer, unless the id has been used. */
    private static void topUp(ProcessCluster cluster, int through, String id) {
        for (String consumer : CONSUMERS) {
            String body = "{\"key\":\"%s\",\"amount\":\"10\",\"id\":\"%s-%s\"}".formatted(consumer, consumer, id);
            HttpResponse<String> response = cluster.post(through, "/v1/budgets/prepaid/top-ups", body, cluster.token());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
    }

    /** Sends one request of each consumer to each node, and returns the number for one consumer. */
    private static int spend(ProcessCluster cluster) {
        for (int node = 0; node < NODES; node++) {
            for (String consumer : CONSUMERS) {
                try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)))) {
                    WireMessage response = client.send(
                                    "POST /chat/completions HTTP/1.1\r\nHost: a\r\nX-Key: " + consumer + "-key\r\n"
                                            + json("{\"model\":\"m\",\"max_tokens\":100,\"messages\":[]}"))
                            .answer();
                    assertThat(response.status())
                            .as("%s at node %d: %s", consumer, node, response.body())
                            .isEqualTo(200);
                }
            }
        }
        return NODES;
    }

    /** The nodes settle and return their credit some seconds after the last request. Credit that was lost would stay reserved. */
    private static void awaitAccounts(ProcessCluster cluster, int requests, int added) {
        BigDecimal cost = COST.multiply(BigDecimal.valueOf(requests));
        List<String> expected = List.of(
                requests + " requests",
                "spent " + cost + ", left " + BigDecimal.valueOf(50).subtract(cost),
                "spent " + cost + ", left " + BigDecimal.valueOf(added).subtract(cost));
        for (String consumer : CONSUMERS) {
            Supplier<List<String>> account = () -> List.of(
                    read(cluster, "/v1/limits?policy=month&key=" + consumer).at("/quota/spent") + " requests",
                    budget(cluster, "monthly", consumer),
                    budget(cluster, "prepaid", consumer));
            Await.until(
                    () -> consumer + " has " + expected + ", not " + account.get(),
                    () -> account.get().equals(expected));
        }
    }

    private static String budget(ProcessCluster cluster, String policy, String consumer) {
        JsonNode budget = read(cluster, "/v1/budgets?policy=" + policy + "&key=" + consumer)
                .at("/budgets/0");
        return "spent " + budget.path("spent").asString() + ", left "
                + budget.path("left").asString();
    }

    private static JsonNode read(ProcessCluster cluster, String path) {
        return RecordTexts.decode(cluster.get(0, path), JsonNode.class);
    }

    private static void awaitSessions(ProcessCluster cluster, int node, List<String> sessions) {
        Await.until(
                () -> "sessions " + sessions + " at node " + node,
                () -> endpoints(cluster, node).equals(sessions));
        Supplier<String> list =
                () -> cluster.send(node, "GET", "/v1/sessions?upstream=app", "").body();
        Await.until(
                () -> "all sessions in the list of node " + node + ": " + list.get(),
                () -> list.get().matches("(?s).*\"count\" ?: ?" + SESSIONS + "\\b.*"));
    }

    private static void revoke(ProcessCluster cluster, int through, String consumer) {
        String revocation = "{\"kind\":\"consumer\",\"value\":\"" + consumer + "\"}";
        Await.until(
                () -> "all confirm " + consumer,
                () -> cluster.post(through, "/v1/revocations", revocation, cluster.token())
                                .statusCode()
                        == 200);
    }

    private static void change(ProcessCluster cluster, int size, int through, String configuration, String text) {
        Await.until(
                () -> "the change " + text,
                () -> cluster.tryPut(through, configuration.replace("@CHANGE@", text))
                                .statusCode()
                        == 200);
        Await.until(
                () -> "all have " + text,
                () -> IntStream.range(0, size)
                        .allMatch(
                                node -> get(cluster, node, "/change", 0).body().equals(text)));
    }

    private static List<String> endpoints(ProcessCluster cluster, int node) {
        return IntStream.range(0, SESSIONS)
                .mapToObj(session -> get(cluster, node, "/app", session).body())
                .toList();
    }

    private static WireMessage get(ProcessCluster cluster, int node, String path, int session) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)))) {
            return client.get(path, "X-Session: s" + session + "\r\n");
        }
    }
}
