package io.weir.node.accel;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Warnings;
import io.weir.node.testkit.EndedExchange;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The application redirects to the path that follows {@code ?to=}. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class AccelRedirectTest {
    private static final String HEADERS = WireMessage.lines(
                    "Content-Type: application/pdf",
                    "Content-Disposition: attachment",
                    "Cache-Control: private, no-transform",
                    "Set-Cookie: seen=1",
                    "ETag: \"of-the-application\"",
                    "X-Runtime: 7")
            .strip();

    private volatile List<String> received = List.of();
    private TestBackend app;
    private TestBackend store;
    private TestGateway gateway;

    @BeforeEach
    void start(@TempDir Path root) throws IOException {
        Files.writeString(root.resolve("a.txt"), "0123456789");
        Files.writeString(root.resolve("large.txt"), "text".repeat(1000));
        Files.writeString(root.resolve("a b.txt"), "spaces");
        app = TestBackend.playing(connection -> {
            while (true) {
                WireMessage request = connection.head();
                received = request.fields();
                connection.write(redirect(request));
                connection.skip(Long.parseLong(request.field("Content-Length").orElse("0")));
            }
        });
        store = TestBackend.answering(request -> request.target().contains("?to=")
                ? redirect(request)
                : "HTTP/1.1 200 OK\r\nContent-Type: image/png\r\nCache-Control: public\r\nSet-Cookie: store=1\r\n"
                        + "Content-Length: 6\r\n\r\nstored");
        gateway = TestGateway.start("""
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:0", protocols: [http/1.1, h2c] }]
                upstreams:
                  - { name: app, endpoints: ["%s"] }
                  - { name: store, endpoints: ["%s"] }
                policies:
                  - { name: downloads, accel-redirect: {} }
                  - { name: small, compress: { min-size: 1B } }
                  - { name: pages, cors: { origins: ["https://a.example"] } }
                routes:
                  - { name: app, match: { path: /app/** }, policies: [downloads, small, pages], to: app }
                  - { name: plain, match: { path: /plain/** }, to: app }
                  - { name: keyed, match: { path: /keyed }, policies: [downloads], request-headers: { remove: [X-Key, X-Other] }, to: app }
                  - { name: public, match: { path: /store/** }, respond: { status: 403 } }
                  - name: files
                    internal: true
                    match: { path: /files/**, not: { query: [excluded] } }
                    policies: [small]
                    path-rewrite: { strip-prefix: /files }
                    files: { root: "%s" }
                  - { name: store, internal: true, match: { path: /store/** }, policies: [pages], to: store }
                  - { name: again, internal: true, match: { path: /again }, policies: [downloads], to: app }
                """.formatted(app.address(), store.address(), root));
    }

    /** Without a target, it redirects to itself. */
    private static String redirect(WireMessage request) {
        String[] parts = request.target().split("\\?to=", 2);
        String target = parts.length == 1 ? parts[0] : URLDecoder.decode(parts[1], StandardCharsets.UTF_8);
        return "HTTP/1.1 200 OK\r\nX-Accel-Redirect: " + target + "\r\n" + HEADERS + "\r\nContent-Length: 3\r\n\r\n"
                + (request.method().equals("HEAD") ? "" : "app");
    }

    @AfterEach
    void stop() {
        gateway.close();
        app.close();
        store.close();
    }

    private WireMessage get(String target, String headers) {
        try (WireClient client = gateway.client()) {
            return client.get(target, headers);
        }
    }

    @Test
    void servesAFileWithTheHeadersThatNginxKeeps() {
        WireMessage response = get("/app/x?to=/files/a.txt", "Accept-Encoding: gzip\r\nOrigin: https://a.example\r\n");

        assertThat(response.body()).isEqualTo("0123456789");
        assertThat(get("/app/x?to=/files/large.txt", "Accept-Encoding: gzip\r\n")
                        .values("Content-Encoding"))
                .isEmpty();
        assertThat(response.values("Content-Type")).containsExactly("application/pdf");
        assertThat(response.values("Content-Disposition")).containsExactly("attachment");
        assertThat(response.values("Cache-Control")).containsExactly("private, no-transform");
        assertThat(response.values("Set-Cookie")).containsExactly("seen=1");
        assertThat(response.values("Access-Control-Allow-Origin")).containsExactly("https://a.example");
        assertThat(response.values("ETag")).singleElement().isNotEqualTo("\"of-the-application\"");
        assertThat(response.fields()).noneMatch(line -> line.startsWith("X-Accel") || line.startsWith("X-Runtime"));
        Await.until(() -> "recorded", () -> gateway.ended().size() == 2);
        assertThat(gateway.ended()).extracting(EndedExchange::route).containsOnly("app");
        assertThat(gateway.inFlight()).isZero();
    }

    @Test
    void rangesConditionsAndHeadApplyToTheFile() {
        try (WireClient client = gateway.client()) {
            WireMessage part = client.get("/app/x?to=/files/a.txt", "Range: bytes=2-4\r\n");
            assertThat(part.status()).isEqualTo(206);
            assertThat(part.body()).isEqualTo("234");

            String unchanged = "If-None-Match: " + part.values("ETag").getFirst() + "\r\n";
            assertThat(client.get("/app/x?to=/files/a.txt", unchanged).status()).isEqualTo(304);
            assertThat(client.send("HEAD /app/x?to=/files/a.txt HTTP/1.1\r\nHost: a\r\n\r\n")
                            .answerToHead()
                            .values("Content-Length"))
                    .containsExactly("10");
            assertThat(client.get("/app/x?to=/files/a+b.txt").body()).isEqualTo("spaces");
        }
    }

    @Test
    void anotherUpstreamGetsAGetWithoutTheBody() {
        try (WireClient client = gateway.client()) {
            WireMessage response = client.send(
                            "POST /app/x?to=/store/b?v=1 HTTP/1.1\r\nHost: a\r\nRange: bytes=0-\r\n"
                                    + "X-Accel-Mapping: /=/\r\nContent-Type: text/plain\r\nOrigin: https://a.example\r\nContent-Length: 4\r\n\r\nbody")
                    .answer();

            assertThat(response.body()).isEqualTo("stored");
            assertThat(response.values("Content-Type")).containsExactly("image/png");
            assertThat(response.values("Cache-Control")).containsExactly("private, no-transform");
            assertThat(response.values("Set-Cookie")).containsExactlyInAnyOrder("store=1", "seen=1");
            assertThat(response.values("Access-Control-Allow-Origin")).hasSize(1);
            WireMessage forwarded = store.request();
            assertThat(forwarded.start()).isEqualTo("GET /store/b?v=1 HTTP/1.1");
            assertThat(forwarded.values("Range")).containsExactly("bytes=0-");
            assertThat(forwarded.fields()).noneMatch(line -> line.matches("(Content|X-Accel)-.*"));
            assertThat(client.get("/store/b").status()).as("the next request").isEqualTo(403);
        }
    }

    @ParameterizedTest
    @CsvSource({"/store/b, stored", "/files/a.txt, 0123456789"})
    void theRestOfAnUploadIsNeitherAwaitedNorTakenForARequest(String target, String body) {
        try (WireClient client = gateway.client()) {
            WireMessage response = client.send(
                            "POST /app/x?to=" + target + " HTTP/1.1\r\nHost: a\r\nContent-Length: 100\r\n\r\nstart")
                    .answer();

            assertThat(response.body()).isEqualTo(body);
            assertThat(response.values("Connection")).containsExactly("close");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/files/a.txt", "/FILES/a.txt", "//files/a.txt", "/x/../files/a.txt", "/files;/a.txt", "/again"})
    void aClientCannotReachAnInternalRoute(String path) {
        assertThat(get(path, "X-Accel-Redirect: /files/a.txt\r\n").problem()).isEqualTo("no-route");
    }

    @Test
    void aClientsHeadersThatCouldCauseARedirectDoNotReachTheBackend() {
        get(
                "/app/x?to=/files/a.txt",
                "X-Accel-Redirect: /a\r\nX_Accel_Mapping: /=/\r\nX-Sendfile-Type: X-Accel-Redirect\r\n");

        assertThat(received).isNotEmpty().noneMatch(line -> line.matches("X.(Accel|Sendfile).*"));
    }

    @Test
    void onlyTheUpstreamsOfRoutesWithThePolicyCanRedirect() {
        assertThat(get("/plain/x?to=/files/a.txt", "").body()).isEqualTo("app");
        assertThat(get("/app/x?to=/store/b?to=/files/a.txt", "").body()).isEqualTo("app");
        assertThat(get("/app/x?to=/again?to=/files/a.txt", "").body()).isEqualTo("0123456789");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/plain/x", "/files/../store/b", "@named", "/files/a.txt?excluded"})
    void aTargetWithoutAnInternalRouteIsAnErrorOfTheBackend(String target) {
        WireMessage response = get("/app/x?to=" + target, "");

        assertThat(response.status()).isEqualTo(502);
        assertThat(response.problem()).isEqualTo("bad-redirect");
        assertThat(response.body()).doesNotContain(target);
    }

    @Test
    void anErrorKeepsOnlyTheCookies() {
        WireMessage response = get("/app/x?to=/files/missing", "");

        assertThat(response.problem()).isEqualTo("no-file");
        assertThat(response.values("Set-Cookie")).containsExactly("seen=1");
        assertThat(response.fields()).noneMatch(line -> line.contains("attachment") || line.contains("private"));
    }

    @Test
    void followsTenRedirectsAndNoMore() {
        assertThat(get("/app/x?to=" + "/again?to=".repeat(9) + "/files/a.txt", "")
                        .status())
                .isEqualTo(200);
        assertThat(get("/app/x?to=" + "/again?to=".repeat(10) + "/files/a.txt", "")
                        .body())
                .contains("already been redirected 10 times");
    }

    @Test
    void namesRoutesThatCannotWork() {
        String text = "weir: 1\nupstreams: [{ name: u, endpoints: ['127.0.0.1:1'] }]\n"
                + "policies: [{ name: p, accel-redirect: {} }]\nroutes: [{ name: r, to: u, %s }]";

        assertThat(warnings(text.formatted("internal: true"))).contains("no request can reach it");
        assertThat(warnings(text.formatted("policies: [p]"))).contains("no route has `internal: true`");
    }

    private static String warnings(String text) {
        return Warnings.of(ConfigReader.read(text, "test.yaml").orThrow()).toString();
    }

    @Test
    void aCredentialThatTheFirstRouteRemovesStaysRemoved() {
        assertThat(get("/keyed?to=/store/a", "X-Key: k\r\nX-Other: o\r\n").body())
                .isEqualTo("stored");
        assertThat(store.request().fields()).contains("X-Other: o").doesNotContain("X-Key: k");
    }
}
