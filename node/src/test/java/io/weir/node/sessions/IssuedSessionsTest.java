package io.weir.node.sessions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.weir.node.cluster.ClusterCalls;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sticky keys that responses issue. */
@ExtendWith(NoLeaks.class)
@Tag("cluster")
final class IssuedSessionsTest {
    private static TestGateway gateway(SessionService sessions, String key, TestBackend... backends) {
        return gateway(sessions, Documents.to(backends).upstream("sticky: { key: \"" + key + "\" }"));
    }

    private static TestGateway gateway(SessionService sessions, Object document) {
        return TestGateway.start(ports -> ports.with(SessionService.class, sessions), document.toString());
    }

    /** Issues what a request asks for in {@code X-Issue}, and responds with its name. */
    private static TestBackend server(String name) {
        return TestBackend.answering(request -> "HTTP/1.1 200 OK\r\n"
                + request.field("X-Issue").map(line -> line + "\r\n").orElse("")
                + "Transfer-Encoding: chunked\r\n\r\n1\r\n" + name + "\r\n0\r\n\r\n");
    }

    @ParameterizedTest
    @CsvSource({
        "header:Mcp-Session-Id, 'Mcp-Session-Id: %s',           'mcp-session-id: %s'",
        "cookie:sid,            'Set-Cookie: sid=%s; HttpOnly', 'Cookie: a=b; sid=%s'",
        "cookie:sid,            'Set-Cookie: sid=%s',           'Cookie: $Version=\"1\"; sid=\"%s\";$Path=\"/\"'",
        "cookie:sid,            'Set-Cookie: sid=\"%s\"',       'Cookie: sid=\"%s\"'",
        "cookie:sid,            'Set-Cookie: sid=\"%s\"',       'Cookie: $Version=\"1\"; sid=\"%s\"'",
    })
    void theNextRequestFindsItsServerThroughAnotherNode(String key, String issue, String use, @TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(2, directory);
                TestBackend a = server("a");
                TestBackend b = server("b");
                TestBackend c = server("c");
                TestGateway one = gateway(
                        ClusterSessions.start(
                                cluster.system(0),
                                ClusterCalls.start(cluster.system(0)),
                                UpstreamFakes.terms(),
                                directory),
                        key,
                        a,
                        b,
                        c);
                TestGateway two = gateway(
                        ClusterSessions.start(
                                cluster.system(1),
                                ClusterCalls.start(cluster.system(1)),
                                UpstreamFakes.terms(),
                                directory),
                        key,
                        c,
                        b,
                        a);
                WireClient first = one.client();
                WireClient second = two.client()) {
            for (int i = 0; i < 12; i++) {
                String server = first.get("/", "X-Issue: " + issue.replace("%s", "s" + i) + "\r\n")
                        .body();
                String renewal =
                        use.replace("%s", "s" + i) + "\r\nX-Issue: " + issue.replace("%s", "renewed" + i) + "\r\n";
                assertThat(second.get("/", renewal).body()).isEqualTo(server);
                assertThat(first.get("/", use.replace("%s", "renewed" + i) + "\r\n")
                                .body())
                        .isEqualTo(server);
            }
        }
    }

    /** An owner that replies when the test lets it. */
    private static final class SlowOwner implements SessionService {
        final List<String> asked = new CopyOnWriteArrayList<>();
        final List<Consumer<String>> replies = new CopyOnWriteArrayList<>();

        @Override
        public @Nullable String cached(String upstream, String key) {
            return null;
        }

        @Override
        public void assign(
                String upstream,
                String key,
                String proposed,
                @Nullable String lost,
                Executor loop,
                Consumer<String> then) {
            asked.add(key + (lost == null ? "" : " instead of " + lost));
            replies.add(endpoint -> loop.execute(() -> then.accept(endpoint)));
        }

        void reply(int number, String endpoint) {
            Await.until(() -> "message " + number, () -> replies.size() > number);
            replies.get(number).accept(endpoint);
        }
    }

    @Test
    void aStreamWaitsUntilTheOwnerHasReplacedAnEarlierAssignment() throws IOException {
        SlowOwner owner = new SlowOwner();
        try (TestBackend backend = TestBackend.answering(
                        _ -> "HTTP/1.1 200 OK\r\nX-Id: 1\r\nContent-Type: text/event-stream\r\n\r\nevent");
                TestGateway gateway = gateway(owner, "header:X-Id", backend);
                WireClient client = gateway.client().send("GET / HTTP/1.1\r\nHost: a\r\n\r\n")) {
            owner.reply(0, "other:1");
            Await.until(() -> "the second message", () -> owner.asked.size() == 2);
            assertThat(client.socket().getInputStream().available()).isZero();
            owner.reply(1, backend.address());

            assertThat(client.head().field("X-Id")).contains("1");
            assertThat(client.chunk()).isEqualTo("event");
            assertThat(owner.asked).containsExactly("1", "1 instead of other:1");
        }
    }

    @ParameterizedTest
    @CsvSource({"sid=", "sid=deleted; Max-Age=0", "SID=1", "sid2=1", "a=b; sid=1", "sid"})
    void otherCookiesAndDeletionsAreNoKeys(String cookie) {
        SlowOwner owner = new SlowOwner();
        try (TestBackend backend = server("a");
                TestGateway gateway = gateway(owner, "cookie:sid", backend);
                WireClient client = gateway.client()) {
            WireMessage response = client.get("/", "Cookie: sid=\r\nX-Issue: Set-Cookie: " + cookie + "\r\n");
            assertThat(response.field("Set-Cookie")).contains(cookie);
            assertThat(owner.asked).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        compress: {}
        rewrite: { request: { path: /other } }
        rewrite: { response: { headers: { set: { A: b } } } }
        headers: { response: { set: { A: b } } }
        """)
    void responsesArriveWholeWithOtherPolicies(String policy) {
        String text = "0123456789".repeat(50_000);
        try (TestBackend backend =
                        TestBackend.answering(request -> "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nX-Id: 1\r\n"
                                + (request.field("X-Chunked").isPresent()
                                        ? "Transfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(text.length())
                                                + "\r\n" + text + "\r\n0\r\n\r\n"
                                        : "Content-Length: " + text.length() + "\r\n\r\n"
                                                + (request.method().equals("HEAD") ? "" : text)));
                TestGateway gateway = gateway(
                        UpstreamFakes.NO_SESSIONS,
                        Documents.to(backend)
                                .upstream("sticky: { key: 'header:X-Id' }")
                                .route("policies: [p]")
                                .more("policies: [{ name: p, " + policy + " }]"));
                WireClient client = gateway.client()) {
            for (String headers : List.of("", "X-Chunked: 1\r\n", "X-Id: 1\r\n", "X-Id: 1\r\nX-Chunked: 1\r\n")) {
                assertThat(client.send("HEAD / HTTP/1.1\r\nHost: a\r\n\r\n")
                                .answerToHead()
                                .field("Content-Length"))
                        .contains("500000");
                WireMessage response = client.get("/", headers + "Accept-Encoding: gzip\r\n");
                assertThat(policy.startsWith("compress") ? gunzip(response.body()) : response.body())
                        .isEqualTo(text);
            }
            assertThat(backend.accepted()).isOne();
        }
    }

    private static String gunzip(String bytes) {
        return assertDoesNotThrow(() -> new String(
                new GZIPInputStream(new ByteArrayInputStream(bytes.getBytes(ISO_8859_1))).readAllBytes(), ISO_8859_1));
    }

    @Test
    void aRepeatedKeyIsNotAssignedAgain() {
        SlowOwner owner = new SlowOwner();
        try (TestBackend backend = server("a");
                TestGateway gateway = gateway(owner, "header:X-Id", backend);
                WireClient client =
                        gateway.client().send("GET / HTTP/1.1\r\nHost: a\r\nX-Id: 1\r\nX-Issue: X-Id: 1\r\n\r\n")) {
            owner.reply(0, backend.address());
            assertThat(client.answer().body()).isEqualTo("a");
            assertThat(owner.asked).hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"200 OK, ''", "101 Switching Protocols, websocket"})
    void aSessionIsInUseWhileItsResponseOrWebSocketIsOpen(String status, String upgrade) {
        String headers = upgrade.isEmpty() ? "" : "Connection: Upgrade\r\nUpgrade: websocket\r\n";
        SlowOwner owner = new SlowOwner();
        try (TestBackend backend = TestBackend.answering(_ -> "HTTP/1.1 " + status + "\r\n" + headers
                        + "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n");
                TestGateway gateway =
                        gateway(owner, Documents.to(backend).upstream("sticky: { key: 'query:room', idle: 1s }"));
                WireClient client = gateway.client()) {
            client.send("GET /?room=1 HTTP/1.1\r\nHost: a\r\n" + headers
                    + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n");
            owner.reply(0, backend.address());
            assertThat(status).startsWith("" + client.head().status());

            Await.until(() -> "further uses", () -> owner.asked.size() > 2);
            assertThat(owner.asked).containsOnly("1");
        }
    }

    @Test
    void aWebSocketHandshakeIssuesKeysToo() {
        SlowOwner owner = new SlowOwner();
        String upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\n";
        try (TestBackend backend = TestBackend.answering(_ -> "HTTP/1.1 101 Switching Protocols\r\n" + upgrade
                        + "Set-Cookie: sid=1\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n");
                TestGateway gateway = gateway(owner, "cookie:sid", backend);
                WireClient client = gateway.client()) {
            client.send("GET / HTTP/1.1\r\nHost: a\r\n" + upgrade
                    + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n");
            assertThat(client.head().status()).isEqualTo(101);
            assertThat(owner.asked).containsExactly("1");
        }
    }

    private static String split(TestBackend old, TestBackend next, String sticky, String branch, int weight) {
        return """
    weir: 1
    listeners: [{ name: public, address: "127.0.0.1:0" }]
    upstreams: [{ name: old, endpoints: ["%1$s"], sticky: %3$s }, { name: next, endpoints: ["%2$s"], sticky: %3$s }]
    routes: [{ name: all, to: [{ upstream: old, weight: 50 }, { upstream: next, weight: %5$d%4$s }] }]
    """.formatted(old.address(), next.address(), sticky, branch, weight);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"{ cookie: sid } | ''", "{ cookie: sid } | ', host: next.test'", "{ key: \"cookie:sid\" } | ''"})
    void aClientOfASplitStaysWithItsVersionWhileThatHasWeight(String sticky, String branch, @TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(2, directory);
                TestBackend old = server("o");
                TestBackend next = server("n")) {
            List<TestGateway> nodes = IntStream.range(0, 2)
                    .mapToObj(node -> gateway(
                            ClusterSessions.start(
                                    cluster.system(node),
                                    ClusterCalls.start(cluster.system(node)),
                                    UpstreamFakes.terms(),
                                    directory),
                            split(old, next, sticky, branch, 50)))
                    .toList();
            try (WireClient first = nodes.get(0).client();
                    WireClient second = nodes.get(1).client()) {
                Map<String, String> versions = new HashMap<>();
                for (int browser = 0; browser < 40; browser++) {
                    WireMessage response = first.get(
                            "/", sticky.contains("key") ? "X-Issue: Set-Cookie: sid=" + browser + "\r\n" : "");
                    String cookie = "Cookie: "
                            + response.field("Set-Cookie").orElseThrow().replaceFirst(";.*", "") + "\r\n";
                    versions.put(cookie, response.body());
                    for (WireClient client : List.of(second, first, second)) {
                        assertThat(client.get("/", cookie).body()).isEqualTo(response.body());
                    }
                }
                assertThat(versions.values()).contains("o", "n");

                nodes.get(1).change(split(old, next, sticky, branch, 0));
                versions.keySet()
                        .forEach(cookie ->
                                assertThat(second.get("/", cookie).body()).isEqualTo("o"));
                if (sticky.contains("key")) {
                    nodes.get(1).change(split(old, next, sticky, branch, 50));
                    versions.keySet()
                            .forEach(
                                    cookie -> assertThat(second.get("/", cookie).body())
                                            .as("nobody goes back")
                                            .isEqualTo("o"));
                }
            } finally {
                nodes.forEach(TestGateway::close);
            }
        }
    }
}
