package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.MemberSystem;
import io.weir.node.testkit.Answer;
import io.weir.node.testkit.BetweenMembers;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestDns;
import io.weir.node.testkit.TestIssuer;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Features live as long as the process. Only the member system is replaced under them. */
@Tag("cluster")
@Tag("slow")
class FeaturesDuringAReturnTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [ { name: public, address: "127.0.0.1:@PORT@" } ]
            policies:
              - { name: token, authenticate: { any-of: [{ jwt: { issuer: "@ISSUER@", audience: api, jwks: "@JWKS@" } }] } }
              - { name: list, address: { deny: ["file:deny.txt"] } }
              - { name: rate, rate-limit: { key: address, rate: 3000/s } }
              - { name: slots, concurrency: { key: address, max: 30 } }
            upstreams:
              - name: primary
                endpoints: ["@FIRST@", "@SECOND@"]
                balance: first
                health: { active: { path: /healthz, interval: 1s, timeout: 1s, rise: 1, fall: 1 }, panic-threshold: 0% }
              - { name: named, endpoints: ["app.test:@NAMED@"] }
              - { name: sticky, endpoints: ["@FIRST@", "@SECOND@"], sticky: { key: "header:X-User" } }
            routes:
              - { name: token, match: { path: /token }, policies: [token], respond: { status: 200 } }
              - { name: list, match: { path: /list }, policies: [list], respond: { status: 200 } }
              - { name: limited, match: { path: /limited }, policies: [rate, slots], respond: { status: 200 } }
              - { name: named, match: { path: /named }, to: named }
              - { name: sticky, match: { path: /sticky }, to: sticky }
              - { name: write, to: primary }
            """;

    private static final int AWAY = 2;

    @TempDir
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private EmbeddedCluster cluster;

    private volatile String primary = "first";

    @Test
    void allFeaturesGoOnWithoutAGapAndLimitsAreExactFromTheJoinOn() throws IOException {
        int port = Ports.lasting(1).getFirst();
        Path list = Files.writeString(folder.resolve("deny.txt"), "192.0.2.1\n");
        try (TestIssuer issuer = TestIssuer.start();
                TestDns dns = new TestDns();
                TestBackend first = database("first");
                TestBackend second = database("second");
                TestBackend oldAddress = TestBackend.at("127.0.0.2", port);
                TestBackend newAddress = TestBackend.at("127.0.0.3", port)) {
            dns.serve("app.test. 1 A 127.0.0.2");
            String document = DOCUMENT.replace("@ISSUER@", issuer.issuer())
                    .replace("@JWKS@", issuer.jwks())
                    .replace("@FIRST@", first.address())
                    .replace("@SECOND@", second.address())
                    .replace("@NAMED@", Integer.toString(port));
            try (EmbeddedCluster started =
                    EmbeddedCluster.start(folder, 3, document, "weir.dns.servers=[\"" + dns.address() + "\"]")) {
                cluster = started;
                String token = "Authorization: Bearer " + issuer.token("someone", "api") + "\r\n";
                Await.until(() -> "it has the keys", () -> get("/token", token).status() == 200);
                Await.until(
                        () -> "it has the address",
                        () -> get("/named", "").body().equals("127.0.0.2"));
                awaitBody("/write", "first");
                List<String> sessions = sessions(AWAY);
                Await.until(() -> "they are counted", () -> metric("weir_requests_total") > sessions.size());
                double served = metric("weir_requests_total");
                WeakReference<Object> firstMember = memberSystem(AWAY);
                issuer.mood(TestIssuer.Mood.ERROR_500);

                removeAndCutAgain();

                assertThat(get("/token", token).status()).isEqualTo(200);
                assertThat(sessions(AWAY)).isEqualTo(sessions);
                primary = "second";
                awaitBody("/write", "second");
                dns.serve("app.test. 1 A 127.0.0.3");
                awaitBody("/named", "127.0.0.3");
                Files.writeString(list, "127.0.0.1\n");
                Await.until(() -> "it has read the file", () -> get("/list", "").status() == 403);
                Await.until(
                        () -> "it uses its shares", () -> get("/limited", "").status() == 200);
                Await.until(() -> "its counters go on", () -> metric("weir_requests_total") > served + sessions.size());
                assertThat(cluster.readiness(AWAY)).contains("\"ready\":true", "\"isolated\":true");
                assertThat(cluster.get(AWAY, "/v1/status")).contains("node-0", "node-1");
                assertThat(cluster.tryPut(AWAY, document + "# changed\n").statusCode())
                        .isEqualTo(503);

                returnWithoutAFile(document);

                assertThat(get("/token", token).status()).isEqualTo(200);
                assertThat(sessions(AWAY)).isEqualTo(sessions).isEqualTo(sessions(0));
                primary = "first";
                awaitBody("/write", "first");
                assertThat(verification()).contains("\"ok\"").doesNotContain("incomplete");
                awaitCollected(List.of(firstMember));
                assertThat(List.of(oldAddress.requests(), newAddress.requests()))
                        .noneMatch(List::isEmpty);
            }
        }
    }

    private TestBackend database(String name) {
        return TestBackend.answering(request -> request.target().equals("/healthz") && !name.equals(primary)
                ? "HTTP/1.1 503 Standby\r\nContent-Length: 0\r\n\r\n"
                : "HTTP/1.1 200 OK\r\nCache-Control: max-age=3600\r\nContent-Length: " + name.length() + "\r\n\r\n"
                        + name);
    }

    private void removeAndCutAgain() {
        cluster.links.isolate(AWAY);
        Await.until(() -> "it is removed", () -> cluster.get(0, "/v1/cluster").contains("\"cutOff\":[\"node-2\"]"));
        try (BetweenMembers secondCut = new BetweenMembers(() -> cluster.links.isolate(AWAY))) {
            cluster.links.heal();
            secondCut.await();
        }
    }

    /** The node joins, but cannot compile the revision that it has missed. */
    private void returnWithoutAFile(String document) throws IOException {
        Path other = Files.writeString(folder.resolve("other.txt"), "192.0.2.1\n");
        cluster.put(0, cluster.document(document.replace("deny.txt", "other.txt")));
        Files.delete(other);
        double grants = metric("weir_limit_grants_total");
        cluster.links.heal();

        Await.until(
                () -> "it gets leases",
                () -> get("/limited", "").status() == 200 && metric("weir_limit_grants_total") > grants);
        assertThat(get("/list", "").status()).as("by its former revision").isEqualTo(403);
        assertThat(cluster.get(0, "/v1/cluster")).contains("\"cutOff\":[\"node-2\"]");

        Files.writeString(other, "192.0.2.1\n");
        Await.until(
                () -> "it has caught up", () -> cluster.get(0, "/v1/cluster").contains("\"cutOff\":[]"));
    }

    @Test
    void aCacheKeepsItsResponsesAndEndedMemberSystemsAreCollected() {
        String document = """
                weir: 1
                listeners: [ { name: public, address: "127.0.0.1:@PORT@" } ]
                policies:
                  - { name: stored, cache: {} }
                  - { name: rate, rate-limit: { key: address, rate: 3000/s, quota: { requests: 100000, per: month } } }
                  - { name: slots, concurrency: { key: address, max: 30 } }
                upstreams: [ { name: backend, endpoints: ["@BACKEND@"], sticky: { key: address } } ]
                routes: [ { name: all, policies: [rate, slots, stored], to: backend } ]
                """;
        // With a region, a node does not pause between removals.
        try (TestBackend backend = database("first");
                EmbeddedCluster started = EmbeddedCluster.start(
                        folder, 1, document.replace("@BACKEND@", backend.address()), "weir.node.region=eu")) {
            cluster = started;
            ActorSystem<?> process = cluster.node(0).processSystem();
            Await.until(
                    () -> "it stores", () -> get(0, "/", "").status() == 200 && metric(0, "weir_cache_entries") > 0);
            int fetched = backend.requests().size();
            List<WeakReference<Object>> ended = new ArrayList<>();

            for (int i = 0; i < Scale.of(4, 20); i++) {
                ended.add(memberSystem(0));
                try (BetweenMembers between = new BetweenMembers(() -> {})) {
                    MemberSystem.of(process).terminate();
                    between.await();
                }
                Await.until(
                        () -> "it has returned", () -> !ClusterLog.get(process).isOutdated());
                assertThat(get(0, "/", "").body()).isEqualTo("first");
            }

            assertThat(backend.requests()).hasSize(fetched);
            awaitCollected(ended);
        }
    }

    private WeakReference<Object> memberSystem(int node) {
        return new WeakReference<>(
                MemberSystem.of(cluster.node(node).processSystem()).classicSystem());
    }

    private static void awaitCollected(List<WeakReference<Object>> ended) {
        Await.until(() -> "the ended member systems are collected", () -> {
            System.gc();
            return ended.stream().allMatch(one -> one.refersTo(null));
        });
    }

    /** It compares the voters by their statuses, which come through the member system. */
    private String verification() throws IOException {
        String started =
                cluster.post(AWAY, "/v1/verifications", "", cluster.token()).body();
        String path = "/v1/verifications/"
                + DataFormat.JSON.mapper().readTree(started).path("id").asString();
        Await.until(
                () -> "it ends: " + cluster.get(AWAY, path),
                () -> cluster.get(AWAY, path).contains("\"running\":false"));
        return cluster.get(AWAY, path);
    }

    private List<String> sessions(int node) {
        return IntStream.range(0, 20)
                .mapToObj(
                        user -> get(node, "/sticky", "X-User: " + user + "\r\n").body())
                .toList();
    }

    private void awaitBody(String path, String body) {
        Await.until(() -> path + " goes to " + body, () -> get(path, "").body().equals(body));
    }

    private double metric(String prefix) {
        return metric(AWAY, prefix);
    }

    private double metric(int node, String prefix) {
        return cluster.get(node, "/metrics")
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private Answer get(String path, String headers) {
        return get(AWAY, path, headers);
    }

    private Answer get(int node, String path, String headers) {
        try (KeepAliveClient client = new KeepAliveClient(cluster.dataPort(node))) {
            return client.get(path, headers);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
