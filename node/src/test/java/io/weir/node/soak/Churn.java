package io.weir.node.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.state.RecentRequests;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.WebSocketBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.http.HttpResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** Replaces what a cluster serves, one revision at a time, and uses each new thing. Every response is checked. */
final class Churn implements AutoCloseable {
    /** The nodes that get traffic, and are never restarted. */
    static final int LASTING_NODES = 2;

    private static final int CONSUMERS = 50;
    private static final int RECENT_STREAMS = 50;
    private static final int FIRST_STREAMS = 4;
    private static final int REVISIONS_PER_CERTIFICATE = 10;

    /** A node remembers this many removed routes, and this many groups of failures. */
    private static final int FORMER_ROUTES = 1_000;

    private static final int ERROR_GROUPS = 400;
    private static final String KEY = "soak-key-of-consumer-0123456789-";

    /** Its consumer is in all revisions, since a stream ends with its consumer. */
    private static final String STREAM_KEY = KEY + "streams";

    private final TestCa authority = TestCa.root("soak");
    private final SSLContext trust = authority.trusting();
    private final TestBackend backend = TestBackend.playing(Churn::serve);
    private final ProcessCluster cluster;
    private final List<WireClient> first = new ArrayList<>();
    private final Deque<WireClient> recent = new ArrayDeque<>();

    Churn(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    private static void serve(TestBackend.Connection connection) throws IOException {
        while (true) {
            WireMessage request = connection.request();
            if (request.target().contains("/socket")) {
                connection.write(WebSocketBackend.accepting(request)).waitForTheEnd();
                return;
            }
            if (request.target().contains("/events")) {
                connection
                        .write(
                                "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n")
                        .waitForTheEnd();
                return;
            }
            String status = request.target().contains("/broken") ? "500 Internal Server Error" : "200 OK";
            connection.write(
                    "HTTP/1.1 " + status + "\r\nCache-Control: public, max-age=1\r\nContent-Length: 2\r\n\r\nok");
        }
    }

    /** Fills the records of recent requests, error groups and removed routes, which the revisions would take most of a run to fill. */
    void fillWindows() {
        String routes = IntStream.range(0, FORMER_ROUTES)
                .mapToObj(i -> "  - { name: early-%d, match: { path: /early-%d/** }, policies: [login], to: early }\n"
                        .formatted(i, i))
                .collect(Collectors.joining());
        cluster.configure("""
            weir: 1
            listeners: [{ name: plain, address: "127.0.0.1:@PORT@" }]
            upstreams: [{ name: early, endpoints: ["%s"] }]
            policies: [{ name: login, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }]
            consumers: [{ name: early, api-keys: [{ sha256: "%s" }] }]
            routes:
            """.formatted(backend.address(), Hashes.sha256(KEY)) + routes);
        String key = "X-Api-Key: " + KEY + "\r\n";
        for (int group = 0; group < ERROR_GROUPS; group++) {
            try (WireClient measured = new WireClient(address(cluster.dataPort(0)));
                    WireClient other = new WireClient(address(cluster.dataPort(1)))) {
                // As in a revision, both nodes have one failure, so the groups that replace these have the same size.
                expect(measured.get("/early-" + group + "/broken", key), 500);
                expect(other.get("/early-" + group + "/broken", key), 500);
                for (int i = 0; i < RecentRequests.CAPACITY / ERROR_GROUPS; i++) {
                    expect(measured.get("/early-0/a", key), 200);
                }
                expect(measured.get("/early-" + group + "/a"), 401);
            }
            backend.requests().clear();
        }
    }

    void revision(int number) {
        int certificate = number / REVISIONS_PER_CERTIFICATE;
        boolean renews = number % REVISIONS_PER_CERTIFICATE == 0;
        if (renews) {
            TestCertificate issued =
                    authority.leaf("localhost").hosts("example.com").issue();
            admin(
                    "PUT",
                    "/v1/certificates/cert-" + certificate,
                    "application/x-pem-file",
                    issued.chainPem() + issued.keyPem());
        }
        admin("PUT", "/v1/config", "application/yaml", cluster.document(configuration(number, certificate)));
        if (renews) {
            replaceOthers(certificate);
        }
        for (int node = 0; node < LASTING_NODES; node++) {
            use(node, number);
        }
        openStream(number);
        backend.requests().clear();
    }

    /** What changes without a revision. */
    private void replaceOthers(int round) {
        admin(
                "PUT",
                "/v1/consumers/stored-" + round,
                "application/json",
                "{\"api-keys\": [{\"sha256\": \"" + Hashes.sha256(KEY + "stored-" + round) + "\"}]}");
        // Nothing listens at these addresses, so requests go on to the configured endpoint.
        admin("PUT", registration(round) + "?ttl=1m", "application/json", "");
        if (round > 0) {
            admin("DELETE", "/v1/certificates/cert-" + (round - 1), "application/json", "");
            admin("DELETE", "/v1/consumers/stored-" + (round - 1), "application/json", "");
            cluster.delete(0, registration(round - 1)); // it may have expired while a node was replaced
        }
    }

    private String registration(int round) {
        return "/v1/upstreams/lasting/registrations/127.1." + round / 250 % 250 + "." + (1 + round % 250) + ":"
                + backend.port();
    }

    /** A change may be rejected while a node is replaced. */
    private void admin(String method, String path, String type, String body) {
        AtomicReference<String> last = new AtomicReference<>("");
        Await.until(() -> method + " " + path + ": " + last.get(), () -> {
            HttpResponse<String> response = cluster.send(0, method, path, type, body);
            last.set(response.statusCode() + " " + response.body());
            assertThat(response.statusCode())
                    .as(method + " " + path + ": " + last.get())
                    .matches(status -> status < 300 || status == 409 || status >= 500);
            return response.statusCode() < 300;
        });
    }

    private String configuration(int number, int certificate) {
        String consumers = IntStream.rangeClosed(number, number + CONSUMERS)
                .mapToObj(i ->
                        "  - { name: c-%d, api-keys: [{ sha256: \"%s\" }] }\n".formatted(i, Hashes.sha256(KEY + i)))
                .collect(Collectors.joining());
        return """
            weir: 1
            certificates: [{ name: cert-@CERTIFICATE@, uploaded: true }]
            listeners:
              - { name: plain, address: "127.0.0.1:@PORT@" }
              - { name: secure, address: "127.0.0.1:@TLS@", tls: { certificates: [cert-@CERTIFICATE@] } }
            upstreams:
              - { name: lasting, endpoints: ["@BACKEND@"] }
              - { name: plain-@N@, endpoints: ["@BACKEND@"], sticky: { cookie: server }, limits: { concurrency: 100 } }
              - { name: probed-@N@, endpoints: ["@BACKEND@"], health: { active: { path: /health } } }
              - { name: streams-@N@, endpoints: ["@BACKEND@"], timeouts: { idle: 24h } }
            policies:
              - { name: login, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }
              - { name: sockets, websocket: { idle: 24h } }
              - { name: shared, cache: { memory: 64KiB } }
              - { name: rate-@N@, rate-limit: { key: consumer, rate: 1000/s, on-owner-unavailable: allow } }
              - { name: shadow-@N@, rate-limit: { key: consumer, rate: 1/s, burst: 1, mode: shadow } }
              - { name: parallel-@N@, concurrency: { key: consumer, max: 100 } }
            routes:
              - { name: lasting, match: { path: /lasting }, policies: [login], to: lasting }
              - { name: limited-@N@, match: { path: /@N@/limited/** }, policies: [login, rate-@N@, shadow-@N@, parallel-@N@], to: plain-@N@, mirror: [{ to: probed-@N@ }] }
              - { name: cached-@N@, match: { path: /@N@/cached }, policies: [shared], to: probed-@N@ }
              - { name: stream-@N@, match: { path: /@N@/stream/** }, policies: [login, sockets], to: streams-@N@ }
            apis:
              - { name: api-@N@, path: /@N@/api, versions: [{ name: v1, to: probed-@N@ }] }
            consumers:
            """.replace("@CERTIFICATE@", Integer.toString(certificate))
                        .replace("@BACKEND@", backend.address())
                        .replace("@N@", Integer.toString(number))
                + "  - { name: listener, api-keys: [{ sha256: \"%s\" }] }\n".formatted(Hashes.sha256(STREAM_KEY))
                + consumers;
    }

    private void use(int node, int number) {
        String key = "X-Api-Key: " + KEY + number + "\r\n";
        try (WireClient client = new WireClient(address(cluster.dataPort(node)))) {
            // A node applies a revision a moment after the majority has stored it.
            Await.until(
                    () -> "revision " + number,
                    () -> client.get("/" + number + "/cached").status() == 200);
            expect(client.get("/" + number + "/limited/a", key), 200);
            expect(client.get("/" + number + "/limited/broken", key), 500);
            expect(client.get("/" + number + "/api/v1/a"), 200);
        }
        try (WireClient client = WireClient.secure(address(cluster.tlsPort(node)), trust, "example.com")) {
            expect(
                    client.get(
                            "/lasting", "X-Api-Key: " + KEY + "stored-" + number / REVISIONS_PER_CERTIFICATE + "\r\n"),
                    200);
        }
    }

    private static void expect(WireMessage response, int status) {
        assertThat(response.status()).as(response.toString()).isEqualTo(status);
    }

    private static InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private void openStream(int number) {
        WireClient client = new WireClient(address(cluster.dataPort(number / 2 % LASTING_NODES)));
        boolean socket = number % 2 == 0;
        client.send("GET /" + number + "/stream/" + (socket ? "socket" : "events")
                + " HTTP/1.1\r\nHost: localhost\r\nX-Api-Key: " + STREAM_KEY + "\r\n"
                + (socket
                        ? "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
                        : "")
                + "\r\n");
        expect(client.head(), socket ? 101 : 200);
        (number < FIRST_STREAMS ? first : recent).add(client);
        if (recent.size() > RECENT_STREAMS) {
            recent.remove().reset();
        }
    }

    /** Whether the streams of the first revisions are still open. */
    boolean firstStreamsLast() {
        return first.stream().allMatch(Churn::isOpen);
    }

    private static boolean isOpen(WireClient client) {
        try {
            client.socket().setSoTimeout(1);
            return client.socket().getInputStream().read() >= 0;
        } catch (SocketTimeoutException silent) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        Stream.concat(first.stream(), recent.stream()).forEach(WireClient::close);
        backend.close();
    }
}
