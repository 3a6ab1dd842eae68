package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.node.state.Probes;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.FrameBackend;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestGateway;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The fields of {@code health.active}, from the configuration to the backend. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class ProbesOnTheWireTest {
    private static final Probes.Result HEALTHY = new Probes.Result(true, "");

    private static String document(String address, String upstream, String active) {
        return Documents.toAddresses(address)
                .upstream(upstream + "health: { active: { interval: 20s, timeout: 20s, " + active + " } }")
                .toString();
    }

    private static Probes.Result probe(String address, String upstream, String active) {
        return probe(document(address, upstream, active));
    }

    private static Probes.Result probe(String document) {
        try (TestGateway gateway = TestGateway.single(document)) {
            CompletableFuture<Probes.Result> result = new CompletableFuture<>();
            start(gateway, result);
            return result.join();
        }
    }

    private static void start(TestGateway gateway, CompletableFuture<Probes.Result> result) {
        gateway.plane()
                .probe(
                        gateway.endpoint("backend", 0),
                        gateway.snapshots()
                                .current()
                                .document()
                                .upstreams()
                                .getFirst()
                                .health()
                                .active()
                                .orElseThrow(),
                        result::complete);
    }

    @Test
    void letsTheBackendCompleteItsResponse() {
        CompletableFuture<Probes.Result> result = new CompletableFuture<>();
        CompletableFuture<Boolean> wasOpen = new CompletableFuture<>();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n");
                    result.join();
                    connection.socket().setSoTimeout(50);
                    try {
                        wasOpen.complete(connection.socket().getInputStream().read() >= 0);
                    } catch (SocketTimeoutException stillOpen) {
                        wasOpen.complete(true);
                    }
                    connection.socket().setSoTimeout(0);
                    connection.write("up").waitForTheEnd();
                });
                TestGateway gateway = TestGateway.single(document(backend.address(), "", "path: /"))) {
            start(gateway, result);
            assertThat(result.join()).isEqualTo(HEALTHY);
            assertThat(wasOpen.join()).isTrue();
            Await.until(() -> "the probe closes its connection", () -> backend.open() == 0);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"''", "protocol: h2,", "tls: {},"})
    void usesItsOwnPortMethodAndHeaders(String upstream) {
        try (TestBackend traffic = TestBackend.saying("");
                TestBackend management = TestBackend.saying("")) {
            String active = "path: /up, tls: false, method: POST, headers: { X-Probe: a, user-agent: mine }, port: "
                    + management.port();
            assertThat(probe(traffic.address(), upstream, active)).isEqualTo(HEALTHY);
            assertThat(management.request().start()).isEqualTo("POST /up HTTP/1.1");
            assertThat(management.request().fields())
                    .contains("Host: " + management.address(), "X-Probe: a", "Content-Length: 0");
            assertThat(management.request().values("User-Agent")).containsExactly("mine");
            assertThat(traffic.accepted()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        200 OK~Content-Length: 8~~is ready                               | ''
        200 OK~~is ready                                                 | ''
        200 OK~Transfer-Encoding: chunked~~3~rea~2~dy~0~~                | ''
        103 Early Hints~~HTTP/1.1 200 OK~~ready                          | ''
        200 OK~X-State: ready~Content-Length: 2~~no                      | the body lacks the expected text
        200 OK~Content-Length: 3~~ready                                  | the body lacks the expected text
        200 OK~~Ready                                                    | the body lacks the expected text
        204 No Content~~                                                 | the body lacks the expected text
        200 OK~~PADready                                                 | the first 64 KiB of the body lack the expected text
        200 OK~Content-Length: 9~~rea                                    | connection closed
        200 OK~Transfer-Encoding: chunked~~ready                         | the chunks of the body are malformed
        200 OK~X: LARGE~~ready                                           | ''
        103 Early Hints~X: LARGE~~HTTP/1.1 200 OK~X: LARGE~~ready        | ''
        200 OK~X: LARGELARGE~~ready                                      | the response head is larger than 64 KiB
        200 OK~Content-Length: 5~Content-Length: 6~~ready                | the response is invalid: Content-Length must be one number
        103 Early Hints~~HTTP/1.1 503 No~~ready                          | status 503
        503 No~~ready                                                    | status 503
        """)
    void requiresTheTextInTheBody(String response, String reason) {
        String bytes = "HTTP/1.1 "
                + response.replace("~", "\r\n")
                        .replace("LARGE", "a".repeat(60_000))
                        .replace("PAD", " ".repeat(65_532));
        try (TestBackend backend = TestBackend.playing(connection -> {
            connection.request();
            connection.write(bytes);
        })) {
            assertThat(probe(backend.address(), "", "path: /, status: 100-399, body: ready"))
                    .isEqualTo(new Probes.Result(reason.isEmpty(), reason));
        }
    }

    @ParameterizedTest
    @CsvSource({"dy, ''", "l, the body lacks the expected text"})
    void doesTheSameOverHttp2(String rest, String reason) {
        FrameBackend frames = FrameBackend.answering(request -> {
            request.wire().headers(request.stream(), false, ":status", "200");
            request.wire().data(request.stream(), false, "rea");
            request.wire().data(request.stream(), true, rest);
        });
        try (TestBackend backend = TestBackend.playing(frames::play)) {
            assertThat(probe(
                            backend.address(),
                            "protocol: h2,",
                            "path: /, method: OPTIONS, headers: { X-Probe: a }, body: ready"))
                    .isEqualTo(new Probes.Result(reason.isEmpty(), reason));
            assertThat(frames.request().fields())
                    .containsEntry(":method", "OPTIONS")
                    .containsEntry("x-probe", "a");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                       | { verify: false }                     | true
        ''                       | { trust: CA, server-name: db.test }   | true
        ''                       | { trust: CA, server-name: other.test } | false
        ''                       | true                                  | false
        tls: { verify: false },  | true                                  | true
        tls: { verify: false },  | {}                                    | false
        tls: { verify: false },  | false                                 | false
        """)
    void hasItsOwnTls(String upstream, String tls, boolean healthy, @TempDir Path folder) throws IOException {
        TestCa ca = TestCa.root("probes");
        Path trust = Files.writeString(folder.resolve("ca.pem"), ca.pem());
        try (TestBackend backend = TestBackend.secure(
                ca.trusting(ca.leaf("db.test").hosts("db.test").issue()), "")) {
            assertThat(probe(backend.address(), upstream, "path: /, tls: " + tls.replace("CA", "\"file:" + trust + '"'))
                            .healthy())
                    .isEqualTo(healthy);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        path: /, port: 0                     | active.port
        path: /, tls: maybe                  | active.tls
        path: /, method: get                 | active.method
        path: /, method: HEAD, body: up      | active.body
        path: /, headers: { Host: a }        | active.headers.Host
        path: /, headers: { Connection: a }  | active.headers.Connection
        tcp: true, body: up                  | active.body
        grpc: {}, port: 1, method: GET       | active.method
        """)
    void rejectsWhatCannotWork(String active, String place) {
        assertThat(ConfigReader.read(document("127.0.0.1:1", "", active), "test.yaml")
                        .mistakes())
                .singleElement()
                .satisfies(mistake -> assertThat(mistake.path()).isEqualTo("upstreams[0].health." + place));
    }

    @Test
    void theProbePortOfAnEndpointOverridesThatOfItsUpstream() {
        try (TestBackend common = TestBackend.saying("");
                TestBackend own = TestBackend.saying("")) {
            String yaml = withProbePort(own.port(), "path: /, port: " + common.port());
            assertThat(probe(yaml)).isEqualTo(HEALTHY);
            assertThat(own.request().fields()).contains("Host: " + own.address());
            assertThat(common.accepted()).isZero();
        }
        assertThat(ConfigReader.read(withProbePort(1, "path: /"), "test.yaml").mistakes())
                .singleElement()
                .satisfies(mistake -> assertThat(mistake.message()).contains("health.active.port"));
    }

    private static String withProbePort(int port, String active) {
        return document("127.0.0.1:1", "", active)
                .replaceFirst("\"?127.0.0.1:1\\b\"?", "{ address: \"127.0.0.1:1\", probe-port: " + port + " }");
    }

    @Test
    void rejectsAPortForAUnixSocket() {
        assertThat(ConfigReader.read(document("unix:/run/a.sock", "", "path: /, port: 1"), "test.yaml")
                        .mistakes())
                .singleElement()
                .satisfies(mistake -> assertThat(mistake.message()).contains("Unix socket"));
    }
}
