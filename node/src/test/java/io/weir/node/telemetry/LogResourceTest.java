package io.weir.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings;
import io.weir.node.admin.AdminClient;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.FakeNode;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.RecentRequests;
import io.weir.node.state.TrafficRecorder;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.usage.NameCheck;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Two nodes with real traffic. The first writes an access log, the second does not. */
@Tag("wire")
class LogResourceTest {
    private static final ObjectMapper JSON = DataFormat.JSON.mapper();
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final String DOCUMENT = """
            weir: 1
            listeners:
              - { name: public, address: "127.0.0.1:0" }
            consumers: [{ name: acme, api-keys: [{ sha256: 85dbe15d75ef9308c7ae0f33c7a324cc6f4bf519a2ed2f3027bd33c140a4f9aa }] }]
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: few, rate-limit: { key: address, rate: 1/s } }
            upstreams: [{ name: shop, endpoints: ["BACKEND"] }]
            routes:
              - { name: orders, match: { path: /orders/** }, policies: [keys], to: shop }
              - { name: limited, match: { path: /limited }, policies: [few], to: shop }
              - { name: gone, match: { path: /gone }, respond: { status: 410 } }
            """;

    private final FakeNode node = new FakeNode();
    private final TestBackend backend = TestBackend.saying("ok");
    private final Telemetry other = withoutLog();
    private final LocalCalls otherCalls = join("node-2", other);
    private Path file;
    private TestGateway first;
    private TestGateway second;
    private AdminClient admin;

    private static Telemetry withoutLog() {
        return Telemetry.start(new NodeSettings.AccessLog(new NodeSettings.Target.Off(), 1024, 0));
    }

    private LocalCalls join(String name, Telemetry telemetry) {
        LocalCalls calls = node.logCalls.join(name);
        FakeNode other = new FakeNode();
        var _ = new LogResource(
                calls,
                telemetry.recentRequests(),
                new NameCheck(other.config, other.usage, StoredConsumers.NONE, InstantSource.system()),
                Runnable::run);
        return calls;
    }

    @BeforeEach
    void start(@TempDir Path folder) {
        file = folder.resolve("access.log");
        node.provide(
                RecentRequests.class,
                node.provide(
                                Telemetry.class,
                                Telemetry.start(
                                        new NodeSettings.AccessLog(new NodeSettings.Target.File(file), 1 << 20, 0)))
                        .recentRequests());
        String document = DOCUMENT.replace("BACKEND", backend.address());
        first = TestGateway.reporting(node.get(Telemetry.class), FakePorts.NOTHING_LEFT, document);
        second = TestGateway.reporting(other, FakePorts.NOTHING_LEFT, document);
        admin = AdminClient.of(node);
        send(first, "/orders/1?key=secret", "X-Key: secret-key\r\n");
        send(second, "/orders/2", "");
        send(first, "/limited", "");
        send(second, "/gone", "");
    }

    @AfterEach
    void stop() {
        node.tokens.revoke("id-reader");
        admin.close();
        first.close();
        second.close();
        backend.close();
        node.get(Telemetry.class).close();
    }

    private static void send(TestGateway gateway, String path, String headers) {
        try (WireClient client = gateway.client()) {
            client.get(path, headers);
        }
        gateway.awaitLoops();
    }

    private List<ObjectNode> rows(String query) throws Exception {
        return parse(admin.get("/v1/logs?" + query).body());
    }

    private static List<ObjectNode> parse(String lines) throws IOException {
        return JSON.readerFor(ObjectNode.class).<ObjectNode>readValues(lines).readAll();
    }

    private Iterator<String> follow(String query, String type) throws Exception {
        var request = admin.anonymous("/v1/logs?follow=true&" + query)
                .header("Authorization", "Bearer " + node.tokens.secretOf("reader", AdminRole.VIEWER))
                .header("Accept", type);
        var response = CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofLines());
        assertThat(response.headers().firstValue("Content-Type")).contains(type);
        return response.body().filter(line -> !line.isEmpty()).iterator();
    }

    @Test
    void mergesAndFiltersTheRequestsOfAllNodes() throws Exception {
        Map<String, String> cases = Map.of(
                "slower=0s",
                "[200, 401, 429, 410]",
                "limit=2",
                "[429, 410]",
                "route=orders&limit=1",
                "[401]",
                "consumer=acme",
                "[200]",
                "upstream=shop",
                "[200]",
                "method=POST",
                "[]",
                "path=/ord&method=get",
                "[200, 401]",
                "status=429,2xx,402-410",
                "[200, 429, 410]",
                "slower=1h",
                "[]");
        for (var one : cases.entrySet()) {
            assertThat(rows(one.getKey()).stream().map(row -> row.get("status")).toList())
                    .as(one.getKey())
                    .hasToString(one.getValue());
        }
        for (String wrong :
                List.of("status=6xx", "status=200,", "slower=1", "limit=10001", "path=orders", "follow=1")) {
            assertThat(AdminClient.json(admin.get("/v1/logs?" + wrong))
                            .path("field")
                            .asString())
                    .isEqualTo(wrong.split("=")[0]);
        }
        otherCalls.reachable(false);
        assertThat(rows("route=gone")).hasToString("[{\"node\":\"node-2\",\"missing\":true}]");
    }

    @Test
    void rowsAreLinesOfTheAccessLogWithAReasonForEveryRejection() throws Exception {
        send(first, "/", "no header\r\n");
        node.get(Telemetry.class).close();
        List<ObjectNode> rows = rows("limit=9");
        assertThat(rows)
                .extracting(row -> row.path("reason").asString())
                .containsExactly("", "no-credential", "rate-limited", "other", "bad-request");
        assertThat(rows.get(2).path("policy").asString()).isEqualTo("few");
        assertThat(rows.get(4).path("detail").asString()).isNotEmpty();
        assertThat(rows.toString()).doesNotContain("secret");
        assertThat(rows.stream()
                        .filter(row -> row.path("node").asString().equals("node-1"))
                        .map(row -> row.remove(List.of("node", "time")))
                        .toList())
                .isEqualTo(parse(Files.readString(file)).stream()
                        .map(row -> row.remove(List.of("time")))
                        .toList());
    }

    @Test
    void followsAllNodesUntilTheTokenIsRevoked() throws Exception {
        Iterator<String> lines = follow("route=orders", "application/x-ndjson");
        send(second, "/gone", "");
        send(second, "/orders/3", "");
        assertThat(lines.next()).contains("node-2", "/orders/3");
        send(first, "/orders/4", "");
        assertThat(lines.next()).contains("node-1", "/orders/4");
        node.tokens.revoke("id-reader");

        assertThat(lines.hasNext()).isFalse();
    }

    @Test
    void anIdleStreamEndsWhenItsTokenExpires() throws Exception {
        Iterator<String> lines = follow("limit=1", "text/event-stream");
        assertThat(lines.next()).startsWith("data: {").contains("/gone");
        node.tokens.create("reader", AdminRole.VIEWER, Optional.of(Instant.now()), "test", "");
        assertThat(lines.hasNext()).isFalse();
    }

    @Test
    void reportsMissingNodesAndLostLines() throws Exception {
        Iterator<String> lines = follow("status=5xx", "application/x-ndjson");
        otherCalls.reachable(false);
        assertThat(lines.next()).isEqualTo("{\"node\":\"node-2\",\"missing\":true}");
        TrafficRecorder loop = other.forLoop(1);
        for (int i = 0; i < 15_000; i++) {
            loop.exchangeEnded(new ExchangeRecord());
        }
        otherCalls.reachable(true);
        assertThat(JSON.readTree(lines.next()).path("lost").asInt())
                .isEqualTo(15_002 - other.recentRequests().all().size());
    }

    @Test
    void followsANodeThatJoinsLater() throws Exception {
        Iterator<String> lines = follow("route=gone", "application/x-ndjson");
        join("node-3", other);
        String line = lines.next();
        assertThat(line.contains("missing") ? lines.next() : line).contains("node-3", "/gone");
    }
}
