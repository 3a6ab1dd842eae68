package io.weir.node.cluster;

import static io.weir.node.testkit.JsonText.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.certificates.local.CertFolder;
import io.weir.node.testkit.Answer;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.Pebble;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** One core node and two edge nodes. The edge nodes are most of the nodes, and the cluster does not need them. */
@Tag("cluster")
class EdgeEndToEndTest {
    private static final int CORE = 0;
    private static final int EDGE = 1;
    private static final int OTHER_EDGE = 2;

    private static final String KEY = "a-key-that-somebody-lost";
    private static final String DOCUMENT = """
            weir: 1
            listeners:
              - { name: public, address: "127.0.0.1:@PORT@" }
              #SECURE
            upstreams:
              - { name: learned, endpoints: ["@A@", "@B@"], sticky: { key: "header:X-Client" } }
              - { name: cookie, endpoints: ["@A@", "@B@"], sticky: { cookie: node } }
              - { name: plain, endpoints: ["@A@", "@B@"] }
              - { name: origin, endpoints: ["@ORIGIN@"] }
            policies:
              - { name: key, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }
              - { name: limit, rate-limit: { key: "header:X-Client", rate: 1000/s, burst: 1000 } }
              - { name: few, rate-limit: { key: "header:X-Client", quota: { requests: 6, per: month } } }
              - { name: many, rate-limit: { key: "header:X-Client", quota: { requests: 5000, per: month } } }
              - { name: cache, cache: { memory: 16MiB } }
            routes:
              - { name: change, match: { path: /change }, respond: { body: "@CHANGE@" } }
              - { name: key, match: { path: /key }, policies: [key], respond: { body: ok } }
              - { name: limit, match: { path: /limit }, policies: [limit], respond: { body: ok } }
              - { name: few, match: { path: /few }, policies: [few], respond: { body: ok } }
              - { name: many, match: { path: /many }, policies: [many], respond: { body: ok } }
              - { name: learned, match: { path: /learned }, to: learned }
              - { name: plain, match: { path: /plain }, to: plain }
              - { name: cookie, match: { path: /cookie }, to: cookie }
              - { name: cached, match: { path: /cached/** }, policies: [cache], to: origin }
            consumers: [{ name: loser, api-keys: [{ sha256: "@KEY@" }] }]
            """;

    private static final String[] SETTINGS = {
        EDGE + ":weir.node.role=edge",
        OTHER_EDGE + ":weir.node.role=edge",
        // This one finds the core node by its name in DNS.
        OTHER_EDGE + ":weir.cluster.seeds=[]",
        OTHER_EDGE + ":weir.cluster.discovery.service=localhost",
        OTHER_EDGE + ":weir.cluster.address=127.0.0.2",
        OTHER_EDGE + ":weir.cluster.port=@CLUSTER@"
    };

    private final AtomicInteger fetches = new AtomicInteger();
    private String document = "";

    @SuppressWarnings("NullAway.Init")
    private NodeCluster cluster;

    @TempDir
    private Path folder;

    private final TestBackend first = TestBackend.saying("a");
    private final TestBackend second = TestBackend.saying("b");
    private final TestBackend origin =
            TestBackend.answering(_ -> "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: 6\r\n\r\n%06d"
                    .formatted(fetches.incrementAndGet()));

    @BeforeEach
    void fillIn() {
        document = DOCUMENT.replace("@A@", first.address())
                .replace("@B@", second.address())
                .replace("@ORIGIN@", origin.address())
                .replace("@KEY@", Hashes.sha256(KEY));
    }

    @AfterEach
    void stop() {
        List.of(first, second, origin).forEach(TestBackend::close);
    }

    @Test
    void edgeNodesAreCompleteGatewaysAndTheirLossStopsNothing() throws Exception {
        try (NodeCluster started = EmbeddedCluster.start(folder, 3, document, SETTINGS)) {
            cluster = started;
            assertThat(roles(EDGE)).containsExactly("core", "edge", "edge");
            changeReachesAll();
            revocationReachesAll();
            certificateReachesAll();
            drainAndWeightReachAll(first.address());
            sessionsAreShared();
            quotaIsShared();
            cacheIsShared();
            stoppedNodeHandsOver();
            crashOfAllStopsNothing();
        }
    }

    @Test
    @Tag("process")
    void edgeNodesServeAnAuthorityAndCatchUpAfterAFreeze() throws Exception {
        try (ProcessCluster started = ProcessCluster.start(folder, 3, document, SETTINGS)) {
            cluster = started;
            document += "certificates:\n";
            edgeNodesAnswerAcmeChallenges();
            frozenNodeIsNamedAndCatchesUp(started);
        }
    }

    private void changeReachesAll() {
        Await.until(() -> "all confirm", () -> change(EDGE, "first").isEmpty());
        assertThat(bodies("/change", "")).containsOnly("first");
    }

    private void revocationReachesAll() {
        assertThat(bodies("/key", "X-Api-Key: " + KEY + "\r\n")).containsOnly("ok");
        String token = json(cluster.post(EDGE, "/v1/tokens", "{\"name\":\"o\",\"role\":\"operator\"}", cluster.token())
                        .body())
                .path("secret")
                .asString();
        String revocation = "{\"kind\":\"api-key\",\"value\":\"" + Hashes.sha256(KEY) + "\"}";
        Await.until(
                () -> "all confirm",
                () -> cluster.post(OTHER_EDGE, "/v1/revocations", revocation, token)
                                .statusCode()
                        == 200);
        IntStream.range(0, 3).forEach(this::assertRevoked);
    }

    private void assertRevoked(int node) {
        assertThat(get(node, "/key", "X-Api-Key: " + KEY + "\r\n").status()).isEqualTo(401);
    }

    private void certificateReachesAll() throws Exception {
        CertFolder.Leaf leaf = new CertFolder(folder.resolve("made"), Instant.now()).server(List.of("example.com"));
        String upload = Files.readString(leaf.chain()) + Files.readString(leaf.key());
        HttpResponse<String> stored =
                cluster.send(EDGE, "PUT", "/v1/certificates/site", "application/x-pem-file", upload);
        assertThat(stored.statusCode()).as(stored.body()).isBetween(200, 202);
        document += "certificates:\n  - { name: site, uploaded: true }\n";
        change(CORE, "second");
        Await.until(
                () -> "it is loaded",
                () -> cluster.get(OTHER_EDGE, "/v1/certificates").contains("example.com"));
    }

    /** The core node orders, and the authority reaches only edge nodes. */
    private void edgeNodesAnswerAcmeChallenges() throws IOException {
        try (Pebble pebble = new Pebble(folder)) {
            pebble.start(cluster.dataPort(EDGE), cluster.tlsPort(OTHER_EDGE), false);
            String order =
                    "  - { name: %s, acme: { directory: '%s', hosts: [%1$s.example.org], challenge: %s, trust: 'file:acme-ca.pem' } }\n";
            document = document.replace(
                            "#SECURE",
                            "- { name: secure, address: '127.0.0.1:@TLS@', tls: { certificates: [one, two] } }")
                    + order.formatted("one", pebble.directory(), "http-01")
                    + order.formatted("two", pebble.directory(), "tls-alpn-01");
            change(EDGE, "ordered");
            for (String host : List.of("one.example.org", "two.example.org")) {
                for (int node : List.of(EDGE, OTHER_EDGE)) {
                    Await.until(
                            () -> host + ": " + cluster.get(node, "/v1/certificates"),
                            () -> presents(node, host, pebble));
                }
            }
            // The end of an order is recorded after its certificate is stored.
            Supplier<String> report = () -> cluster.get(EDGE, "/v1/certificates/one");
            Await.until(
                    report,
                    () -> json(report.get()).at("/order/state").asString().equals("held"));
        }
    }

    private boolean presents(int node, String host, Pebble pebble) {
        try (WireClient client =
                WireClient.secure(new InetSocketAddress("127.0.0.1", cluster.tlsPort(node)), pebble.trusting(), host)) {
            return client.get("/change").status() > 0;
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    private void drainAndWeightReachAll(String first) {
        String endpoint = "/v1/upstreams/plain/endpoints/" + first;
        operate(EDGE, endpoint + "/drain");
        assertThat(plainBodies()).containsOnly("b");
        operate(OTHER_EDGE, endpoint + "/undrain");
        assertThat(plainBodies()).contains("a");
        HttpResponse<String> weighted = cluster.send(
                EDGE,
                "PATCH",
                "/v1/config/upstreams/plain/endpoints/" + first,
                "application/merge-patch+json",
                "{\"weight\":0}");
        assertThat(weighted.statusCode()).as(weighted.body()).isEqualTo(200);
        assertThat(plainBodies()).containsOnly("b");
    }

    private void operate(int node, String path) {
        Await.until(() -> "all confirm " + path, () -> {
            HttpResponse<String> response = cluster.post(node, path, "", cluster.token());
            assertThat(response.statusCode()).as(response.body()).isBetween(200, 202);
            return response.statusCode() == 200;
        });
    }

    private List<String> plainBodies() {
        return IntStream.range(0, 4)
                .boxed()
                .flatMap(_ -> bodies("/plain", "").stream())
                .toList();
    }

    private void sessionsAreShared() {
        for (int client = 0; client < 6; client++) {
            String header = "X-Client: " + client + "\r\n";
            // Round robin on each node would lead to different endpoints now.
            get(client % 3, "/learned", "");
            get(client % 3, "/cookie", "");
            String learned = get(EDGE, "/learned", header).body();
            Await.until(
                    () -> "one endpoint",
                    () -> bodies("/learned", header).stream().allMatch(learned::equals));
            Answer assigned = get(EDGE, "/cookie", "");
            String cookie = assigned.headers().getOrDefault("set-cookie", "").split(";", 2)[0];
            assertThat(bodies("/cookie", "Cookie: " + cookie + "\r\n")).containsOnly(assigned.body());
        }
        assertThat(json(cluster.get(EDGE, "/v1/sessions?upstream=learned"))
                        .path("count")
                        .asInt())
                .isEqualTo(6);
    }

    private void quotaIsShared() {
        assertThat(IntStream.range(0, 9)
                        .map(i -> get(i % 3, "/few", "X-Client: a\r\n").status()))
                .containsExactly(200, 200, 200, 200, 200, 200, 429, 429, 429);
    }

    private void cacheIsShared() {
        AtomicInteger keys = new AtomicInteger();
        Await.until(
                () -> "one fetch for all",
                () -> bodies("/cached/" + keys.incrementAndGet(), "").stream()
                                .distinct()
                                .count()
                        == 1);
        String before = get(EDGE, "/cached/" + keys, "").body();
        Await.until(
                () -> "all confirm",
                () -> cluster.delete(EDGE, "/v1/cache?all=true").statusCode() == 200);
        assertThat(bodies("/cached/" + keys, "")).doesNotContain(before);
    }

    private void frozenNodeIsNamedAndCatchesUp(ProcessCluster processes) {
        processes.signal(EDGE, "STOP");
        assertThat(change(CORE, "missed")).contains("node-1");
        Await.until(() -> "it is removed", () -> roles(CORE).size() == 2);
        assertThat(change(OTHER_EDGE, "missed again")).contains("node-1");
        processes.signal(EDGE, "CONT");
        assertThat(get(EDGE, "/change", "").body()).isEqualTo("missed again");
        Await.until(() -> "it is back", () -> roles(CORE).size() == 3);
    }

    private void stoppedNodeHandsOver() {
        for (int i = 0; i < 5; i++) {
            assertThat(get(EDGE, "/many", "X-Client: a\r\n").status()).isEqualTo(200);
        }
        assertThat(cluster.node(EDGE).terminate()).isZero();
        assertThat(roles(CORE)).hasSize(2);
        assertThat(claimed()).as("all is reported, and no credit is lost").isEqualTo(5);
        assertThat(cluster.get(CORE, "/v1/usage?by=route&format=csv")).contains("\nmany,5,");
        cluster.startAgain(EDGE);
        assertRevoked(EDGE);
    }

    private void crashOfAllStopsNothing() {
        Await.until(
                () -> "all admit",
                () -> bodies("/limit", "X-Client: a\r\n").stream().allMatch("ok"::equals));
        cluster.node(EDGE).kill();
        cluster.node(OTHER_EDGE).kill();
        assertThat(get(CORE, "/limit", "X-Client: b\r\n").status()).isEqualTo(200);
        assertThat(get(CORE, "/few", "X-Client: a\r\n").status()).isEqualTo(429);
        change(CORE, "alone");
        assertThat(get(CORE, "/change", "").body()).isEqualTo("alone");
        Await.until(() -> "they are removed", () -> roles(CORE).size() == 1);
        assertThat(change(CORE, "complete")).isEmpty();
        Await.until(
                () -> "usage names both crashes",
                () -> json(cluster.get(CORE, "/v1/usage"))
                        .path("crashes")
                        .findValuesAsString("node")
                        .containsAll(List.of("node-1", "node-2")));
    }

    private int claimed() {
        return json(cluster.get(CORE, "/v1/limits?policy=many&key=a"))
                .path("quota")
                .path("used")
                .asInt();
    }

    /** Returns the nodes that are missing. */
    private List<String> change(int node, String body) {
        HttpResponse<String> response = cluster.tryPut(node, document.replace("@CHANGE@", body));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return json(response.body())
                .path("missing")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    private List<String> roles(int node) {
        return json(cluster.get(node, "/v1/cluster")).path("members").findValuesAsString("role");
    }

    private List<String> bodies(String path, String headers) {
        return IntStream.range(0, 3)
                .mapToObj(node -> get(node, path, headers).body())
                .toList();
    }

    private Answer get(int node, String path, String headers) {
        try (KeepAliveClient client = new KeepAliveClient(cluster.dataPort(node))) {
            return client.get(path, headers);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
