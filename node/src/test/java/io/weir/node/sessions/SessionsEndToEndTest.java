package io.weir.node.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Sessions by key on two whole nodes, with their admin API. */
@Tag("cluster")
final class SessionsEndToEndTest {
    private static final String CONFIGURATION = """
    weir: 1
    listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
    upstreams:
      - { name: managed, endpoints: ["%1$s", "%2$s"], sticky: { key: "header:X-Session" } }
      - { name: cookie, endpoints: ["%1$s", "%2$s"], sticky: { key: "cookie:sid" } }
      - { name: query, endpoints: ["%1$s", "%2$s"], sticky: { key: "query:room" } }
      - name: dying
        endpoints: ["%3$s", "%1$s", "%2$s"]
        sticky: { key: "header:X-Session" }
        health: { passive: { consecutive-failures: 0 } }
      - name: broken
        endpoints: ["%4$s", "%1$s"]
        sticky: { key: "header:X-Session" }
        health: { passive: { consecutive-failures: 0 } }
      - { name: only-broken, endpoints: ["%4$s"], sticky: { cookie: server } }
    routes:
    """;

    private final TestBackend a = server("a");
    private final TestBackend b = server("b");
    private final TestBackend doomed = server("doomed");
    private final TestBackend broken = TestBackend.answering(_ -> "no HTTP\r\n\r\n");

    private EmbeddedCluster cluster;

    private static TestBackend server(String name) {
        return TestBackend.answering(request -> "HTTP/1.1 200 OK\r\n"
                + request.field("X-Issue")
                        .map(cookie -> "Set-Cookie: " + cookie + "\r\n")
                        .orElse("")
                + "Content-Length: " + name.length() + "\r\n\r\n" + name);
    }

    @BeforeEach
    void start(@TempDir Path folder) {
        String routes = Stream.of("managed", "cookie", "query", "dying", "broken", "only-broken")
                .map(name -> "  - { name: " + name + ", match: { path: /" + name + " }, to: " + name + " }\n")
                .collect(Collectors.joining());
        cluster = EmbeddedCluster.start(
                folder,
                2,
                CONFIGURATION.formatted(a.address(), b.address(), doomed.address(), broken.address()) + routes);
    }

    @AfterEach
    void stop() {
        cluster.close();
        List.of(a, b, doomed, broken).forEach(TestBackend::close);
    }

    @Test
    void sessionsFollowWhatBecomesOfThem() {
        assertAll(
                this::operatorsCountListFindMoveAndEnd,
                this::badRequestsChangeNothing,
                this::aDeletedCookieEndsItsSession,
                this::keysAreDecoded,
                this::aSessionMovesOnceWhenItsEndpointIsDead,
                this::noSessionBeginsAtAnEndpointThatHasNotResponded);
    }

    private void operatorsCountListFindMoveAndEnd() {
        List<String> first = IntStream.range(0, 30)
                .mapToObj(i -> endpoint(i % 2, "/managed", "secret-" + i))
                .toList();
        Await.until(() -> "all are counted", () -> list("managed").path("count").asInt() == 30);
        Set<String> listed = new HashSet<>();
        for (String after = ""; !after.equals("&after="); ) {
            JsonNode page = list("managed&limit=4&endpoint=" + a.address() + after);
            page.path("sessions")
                    .forEach(
                            session -> assertThat(listed.add(session.path("key").asString()))
                                    .isTrue());
            after = "&after=" + page.path("next").asString("");
        }
        assertThat(listed)
                .hasSize(Collections.frequency(first, "a"))
                .allMatch(key -> key.matches("sha256:[0-9a-f]{16}"));
        assertThat(list("managed").path("endpoints"))
                .anyMatch(count -> count.path("endpoint").asString().equals(a.address())
                        && count.path("count").asInt() == listed.size());

        String key = "secret-" + first.indexOf("a");
        assertThat(call("find", key, "").body()).contains(a.address()).doesNotContain(key);
        assertThat(call("move", key, b.address()).statusCode()).isEqualTo(200);
        awaitOnBoth("/managed", key, "b");
        assertThat(call("end", key, "").statusCode()).isEqualTo(200);
        assertThat(call("find", key, "").statusCode()).isEqualTo(404);
        assertThat(cluster.get(1, "/v1/audit"))
                .contains("moved to " + b.address(), "ended")
                .doesNotContain(key);
    }

    private void badRequestsChangeNothing() {
        String own = endpoint(0, "/managed", "kept");
        assertThat(call("move", "kept", "127.0.0.1:1").body()).contains("127.0.0.1:1", "usable endpoint");
        assertThat(call("end", "unknown", "").statusCode()).isEqualTo(404);
        assertThat(cluster.status(0, "/v1/sessions?upstream=managed&after=x", cluster.token()))
                .isEqualTo(400);
        assertThat(cluster.status(0, "/v1/sessions?upstream=managed&endpoint=typo:1", cluster.token()))
                .isEqualTo(404);
        assertThat(endpoint(1, "/managed", "kept")).isEqualTo(own);
    }

    private void aDeletedCookieEndsItsSession() {
        for (String deletion : List.of(
                "Max-Age=0", "Expires=Thu, 01-Jan-1970 00:00:01 GMT", "expires=Thursday, 01-Jan-70 00:00:01 GMT")) {
            String own = get(0, "/cookie", "X-Issue: sid=1\r\n").body();
            Await.until(() -> "it has begun", () -> list("cookie").path("count").asInt() == 1);
            for (int i = 0; i < 3; i++) {
                // A client that still sends the key had another cookie of that name.
                assertThat(get(i % 2, "/cookie", "Cookie: sid=1\r\nX-Issue: sid=x; " + deletion + "\r\n")
                                .body())
                        .isEqualTo(own);
                Await.until(
                        () -> "its end by " + deletion,
                        () -> list("cookie").path("count").asInt() == 0);
            }
        }
    }

    private void keysAreDecoded() {
        List<String> endpoints = Stream.of("a@b", "a%40b", "%61%40b", "a@%62")
                .map(room -> get(0, "/query?room=" + room, "").body())
                .toList();
        assertThat(endpoints).containsOnly(endpoints.getFirst());

        Function<String, Integer> find = key -> cluster.post(
                        0, "/v1/sessions/find", "{\"upstream\":\"query\",\"key\":\"" + key + "\"}", cluster.token())
                .statusCode();
        get(0, "/query?room=m%2Bn", "");
        assertThat(Stream.of("m%2Bn", "m+n", "m n").map(find)).containsExactly(200, 200, 404);
        get(0, "/query?room=m+n", "");
        assertThat(Stream.of("m%2Bn", "m+n", "m n").map(find)).containsExactly(200, 409, 200);
    }

    private void aSessionMovesOnceWhenItsEndpointIsDead() {
        List<String> keys = IntStream.range(0, 30)
                .mapToObj(i -> "user-" + i)
                .filter(user -> endpoint(0, "/dying", user).equals("doomed")
                        && endpoint(1, "/dying", user).equals("doomed"))
                .toList();
        doomed.close();

        assertThat(keys).isNotEmpty().allSatisfy(key -> {
            List<WireClient> atOnce = IntStream.range(0, 4)
                    .mapToObj(
                            i -> client(i % 2).send("GET /dying HTTP/1.1\r\nHost: a\r\nX-Session: " + key + "\r\n\r\n"))
                    .toList();
            List<String> endpoints =
                    atOnce.stream().map(client -> client.answer().body()).toList();
            atOnce.forEach(WireClient::close);
            assertThat(endpoints.getFirst()).isIn("a", "b");
            assertThat(endpoints).containsOnly(endpoints.getFirst());
            assertThat(cluster.post(
                                    0,
                                    "/v1/sessions/find",
                                    "{\"upstream\":\"dying\",\"key\":\"" + key + "\"}",
                                    cluster.token())
                            .body())
                    .contains((endpoints.getFirst().equals("a") ? a : b).address());
        });
    }

    private void noSessionBeginsAtAnEndpointThatHasNotResponded() {
        WireMessage failed = get(0, "/only-broken", "");
        assertThat(failed.status()).isEqualTo(502);
        assertThat(failed.field("Set-Cookie")).isEmpty();

        String key = IntStream.range(0, 9)
                .mapToObj(i -> "visitor-" + i)
                .filter(visitor ->
                        get(0, "/broken", "X-Session: " + visitor + "\r\n").status() == 502)
                .findFirst()
                .orElseThrow();
        Await.until(
                () -> "the session has ended",
                () -> cluster.post(
                                        0,
                                        "/v1/sessions/find",
                                        "{\"upstream\":\"broken\",\"key\":\"" + key + "\"}",
                                        cluster.token())
                                .statusCode()
                        == 404);
    }

    private void awaitOnBoth(String path, String key, String expected) {
        Await.until(
                () -> "both nodes use " + expected,
                () -> endpoint(0, path, key).equals(expected)
                        && endpoint(1, path, key).equals(expected));
    }

    private JsonNode list(String upstreamAndMore) {
        return DataFormat.JSON.mapper().readTree(cluster.get(1, "/v1/sessions?upstream=" + upstreamAndMore));
    }

    private HttpResponse<String> call(String action, String key, String endpoint) {
        String more = endpoint.isEmpty() ? "" : ",\"endpoint\":\"" + endpoint + "\"";
        return cluster.post(
                1,
                "/v1/sessions/" + action,
                "{\"upstream\":\"managed\",\"key\":\"" + key + "\"" + more + "}",
                cluster.token());
    }

    private String endpoint(int node, String path, String key) {
        return get(node, path, "X-Session: " + key + "\r\n").body();
    }

    private WireMessage get(int node, String path, String headers) {
        try (WireClient client = client(node)) {
            return client.get(path, headers);
        }
    }

    private WireClient client(int node) {
        return new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)));
    }
}
