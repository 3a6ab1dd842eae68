package io.weir.node.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The policies {@code errors} and {@code maintenance}. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
class ErrorPagesTest {
    private static final String DOCUMENT = """
    weir: 1
    listeners:
      - { name: public, address: "127.0.0.1:0", policies: [site], trusted: [127.0.0.1/32] }
      - { name: closed, address: "127.0.0.1:0", policies: [works] }
    upstreams: [{ name: b, endpoints: ["%s"] }]
    policies:
      - { name: site, errors: { pages: [{ body: "file:%s" }] } }
      - name: own
        errors:
          pages:
            - { status: 5xx, problem: maintenance, type: text/html, body: "{status} {detail} {request.id}" }
            - { status: 503, type: application/json, body: '{"error":"{detail}"}' }
            - { status: 404, backend: true, body: "lost {request.path}" }
      - { name: works, maintenance: { allow: [10.0.0.0/8], retry-after: 2m, message: '<"$1">' } }
      - { name: later, maintenance: { enabled: false } }
      - { name: cached, cache: {} }
    routes:
      - { name: plain, match: { path: /plain/** }, policies: [later], to: b }
      - { name: own, match: { path: /own/** }, policies: [own, cached], to: b }
      - { name: works, match: { path: /works/** }, policies: [own, works], to: b }
    apis: [{ name: api, path: /api, policies: [own], versions: [{ name: v1, to: b }] }]
    """;

    private static TestBackend backend;
    private static TestGateway gateway;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        backend = TestBackend.answering(request -> request.target().endsWith("bad")
                ? "not HTTP\r\n\r\n"
                : "HTTP/1.1 " + request.target().substring(request.target().length() - 3)
                        + " X\r\nCache-Control: max-age=60\r\nETag: \"1\"\r\nX-Kept: 1\r\nTransfer-Encoding: chunked\r\n\r\n"
                        + (request.method().equals("HEAD") ? "" : "7\r\nbackend\r\n0\r\n\r\n"));
        gateway = TestGateway.single(DOCUMENT.formatted(
                backend.address(), Files.writeString(folder.resolve("page.html"), "p{color:red} {status}")));
    }

    @AfterAll
    static void stop() {
        gateway.close();
        backend.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    /none | text/html,*/*;q=0.8 | 404 | p{color:red} 404
    /none | */* | 404 | p{color:red} 404
    /none | application/json, */* | 404 | {"type":"urn:weir:problem:no-route"
    /none | image/png | 404 | {"type":"urn:weir:problem:no-route"
    /%zz | text/html | 400 | p{color:red} 400
    /plain/500 | text/html | 500 | backend
    /own/200 | text/html | 200 | backend
    /own/503 | application/json | 503 | backend
    /own/bad | text/html | 502 | p{color:red} 502
    /own/'&404 | text/html | 404 | lost /own/&#39;&amp;404
    /api/v1/404 | text/html | 404 | lost /api/v1/404
    /works/200 | text/html | 503 | 503 &lt;&quot;$1&quot;&gt; abc
    /works/200 | application/json | 503 | {"error":"<\\"$1\\">"}
    """)
    void choosesThePageByRouteStatusAndAccept(String path, String accept, int status, String body) {
        try (WireClient client = gateway.client()) {
            WireMessage response = client.get(path, "X-Request-Id: abc\r\nAccept: " + accept + "\r\n");
            assertThat(response.status()).isEqualTo(status);
            assertThat(response.body()).startsWith(body);
        }
    }

    @Test
    void replacedBodiesAreNotMixedUpWithCachedOnes() {
        try (WireClient client = gateway.client()) {
            for (int round = 0; round < 2; round++) {
                assertThat(client.get("/own/404", "Accept: application/json\r\n")
                                .body())
                        .isEqualTo("backend");
                assertThat(client.send("HEAD /own/404 HTTP/1.1\r\nHost: a\r\n\r\n")
                                .answerToHead()
                                .status())
                        .isEqualTo(404);
                WireMessage page = client.get("/own/404", "Accept: text/html\r\n");
                assertThat(page.body()).isEqualTo("lost /own/404");
                assertThat(page.fields())
                        .contains("Content-Type: text/html; charset=utf-8", "Cache-Control: no-store", "X-Kept: 1");
                assertThat(page.field("ETag")).isEmpty();
            }
        }
    }

    @Test
    void maintenanceSparesAllowedAddressesAndOtherListeners() {
        try (WireClient open = gateway.client();
                WireClient closed = new WireClient(gateway.address("closed"))) {
            assertThat(open.get("/works/200", "X-Forwarded-For: 10.1.2.3\r\n").status())
                    .isEqualTo(200);
            assertThat(open.get("/plain/200").status()).isEqualTo(200);
            WireMessage response = closed.get("/plain/200", "X-Forwarded-For: 10.1.2.3\r\n");
            assertThat(response.body()).contains("urn:weir:problem:maintenance");
            assertThat(response.field("Retry-After")).contains("120");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    [site] | [cached] | belongs on routes and APIs
    status: 404 | status: 200 | from 400 to 599
    request.id | request.ip | unknown variable {request.ip}
    text/html | html | a media type
    """)
    void reportsMistakes(String good, String bad, String message) {
        assertThat(ConfigReader.read(DOCUMENT.formatted("a:1", "p.html").replace(good, bad), "test.yaml")
                        .mistakes()
                        .toString())
                .contains(message);
    }

    @Test
    void aMissingFileRejectsTheConfiguration() {
        assertThatThrownBy(() -> gateway.change(DOCUMENT.formatted(backend.address(), "none.html")))
                .hasMessageContaining("none.html");
    }
}
