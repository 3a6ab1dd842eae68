package io.weir.node.app;

import static io.weir.node.testkit.JsonText.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.support.Daemons;
import io.weir.node.testkit.Answer;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.JsonNode;

/**
 * One of three nodes, as real processes, is frozen while the others go on. Requests wait in its sockets: when it wakes, they are the first
 * thing that it sees. The second time it is removed, and joins again with its connections, its streams and its credit.
 */
final class AbsenceScenario {
    private static final int FROZEN = 2;

    /** Clients without a pause would take the CPU from the node that wakes. */
    private static final long PAUSE_NANOS = 5_000_000;

    private static final int TIMEOUT_MILLIS = 300_000;

    private static final String LOST = "a-key-that-somebody-lost";
    private static final String LOST_LATER = "another-key-that-somebody-lost";
    private static final String KEPT = "a-key-of-somebody-else";
    private static final String DOCUMENT = """
            weir: 1
            listeners: [ { name: public, address: "127.0.0.1:@PORT@" } ]
            upstreams: [ { name: pages, endpoints: ["@PAGES@"], timeouts: { idle: 5m } } ]
            policies:
              - { name: signed-in, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }
              - { name: cache, cache: { memory: 16MiB } }
              - { name: monthly, rate-limit: { key: route, quota: { requests: 30000000, per: month } } }
            routes:
              - { name: open, match: { path: /open }, policies: [monthly], respond: { status: 200, body: "@CHANGE@" } }
              - { name: note, match: { path: /note }, policies: [signed-in], respond: { status: 200, body: hello } }
              - { name: page, match: { path: /page }, policies: [cache], to: pages }
              - { name: stream, match: { path: /stream }, policies: [signed-in], to: pages }
            consumers:
              - { name: loser, api-keys: [{ sha256: "@LOST@" }] }
              - { name: late-loser, api-keys: [{ sha256: "@LATER@" }] }
              - { name: other, api-keys: [{ sha256: "@KEPT@" }] }
            """;

    private final AtomicInteger edition = new AtomicInteger(1);
    private final AtomicInteger openStreams = new AtomicInteger();
    private final CompletableFuture<Void> streamsEnd = new CompletableFuture<>();

    void run(ProcessCluster cluster) throws Exception {
        try (TestBackend pages = pages()) {
            cluster.configure(document(pages, "first"));
            warm(cluster, LOST, "edition 1");
            cluster.signal(FROZEN, "STOP");
            edition.set(2);
            revokeAndPurge(cluster, LOST);
            assertThat(wake(cluster, LOST))
                    .extracting(Answer::body)
                    .doesNotContain("edition 1")
                    .contains("first", "edition 2");

            warm(cluster, LOST_LATER, "edition 2");
            CompletableFuture<String> kept = stream(cluster, KEPT);
            CompletableFuture<String> revoked = stream(cluster, LOST_LATER);
            Await.until(() -> "both streams are open", () -> openStreams.get() == 2);
            List<JsonNode> crashes = crashes(cluster);
            cluster.signal(FROZEN, "STOP");
            Await.until(() -> "the others have removed it", () -> members(cluster) == 2);
            assertThat(json(cluster.get(0, "/v1/usage")).path("missing"))
                    .extracting(JsonNode::asString)
                    .containsExactly("node-2");
            assertThat(reserved(cluster)).isPositive();
            edition.set(3);
            revokeAndPurge(cluster, LOST_LATER);
            HttpResponse<String> changed = cluster.tryPut(0, document(pages, "second"));
            assertThat(changed.statusCode()).as(changed.body()).isEqualTo(200);
            assertThat(changed.body()).as("who may serve the old revision").contains("\"missing\":[\"node-2\"]");
            assertThat(wake(cluster, LOST_LATER))
                    .extracting(Answer::body)
                    .doesNotContain("first", "edition 1", "edition 2")
                    .contains("second", "edition 3");

            Await.until(() -> "the stream of the revoked key ends", revoked::isDone);
            streamsEnd.complete(null);
            assertThat(revoked.join()).isEqualTo("cut");
            assertThat(kept.join()).isEqualTo("firstlast");
            Await.until(() -> "its credit is no longer reserved", () -> reserved(cluster) == 0);
            assertThat(crashes(cluster)).isEqualTo(crashes);
        } finally {
            streamsEnd.complete(null);
        }
    }

    private static long reserved(ProcessCluster cluster) {
        return json(cluster.get(0, "/v1/limits?policy=monthly&key=open"))
                .path("quota")
                .path("reserved")
                .asLong();
    }

    private static List<JsonNode> crashes(ProcessCluster cluster) {
        return json(cluster.get(0, "/v1/usage")).path("crashes").valueStream().toList();
    }

    /** Completes with the body, or with "cut". */
    private static CompletableFuture<String> stream(ProcessCluster cluster, String key) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (KeepAliveClient client = connect(cluster)) {
                        return client.get("/stream", key(key)).body();
                    } catch (IOException _) {
                        return "cut";
                    }
                },
                task -> Daemons.start("stream", task));
    }

    private static KeepAliveClient connect(ProcessCluster cluster) throws IOException {
        return new KeepAliveClient(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.dataPort(FROZEN)), TIMEOUT_MILLIS);
    }

    private TestBackend pages() {
        return TestBackend.on(InetAddress.getLoopbackAddress(), connection -> {
            while (true) {
                if (connection.head().target().equals("/stream")) {
                    connection.write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nfirst");
                    openStreams.incrementAndGet();
                    streamsEnd.join();
                    connection.write("last");
                } else {
                    String body = "edition " + edition;
                    connection.write("HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: " + body.length()
                            + "\r\n\r\n" + body);
                }
            }
        });
    }

    private static String document(TestBackend pages, String change) {
        return DOCUMENT.replace("@PAGES@", pages.address())
                .replace("@CHANGE@", change)
                .replace("@LOST@", Hashes.sha256(LOST))
                .replace("@LATER@", Hashes.sha256(LOST_LATER))
                .replace("@KEPT@", Hashes.sha256(KEPT));
    }

    /** It has all in its memory that is out of date later. */
    private static void warm(ProcessCluster cluster, String lost, String page) throws IOException {
        try (KeepAliveClient client = new KeepAliveClient(cluster.dataPort(FROZEN))) {
            assertThat(client.get("/note", key(lost)).status()).isEqualTo(200);
            assertThat(client.get("/open", "").body()).isEqualTo("first");
            assertThat(client.get("/page", "").body()).isEqualTo(page);
            assertThat(client.get("/page", "").headers().get("cache-status")).contains("hit");
        }
    }

    private static void revokeAndPurge(ProcessCluster cluster, String lost) {
        String revoked = "{\"kind\":\"api-key\",\"value\":\"" + Hashes.sha256(lost) + "\"}";
        List<HttpResponse<String>> responses = List.of(
                cluster.post(0, "/v1/revocations", revoked, cluster.token()), cluster.delete(1, "/v1/cache?all=true"));
        assertThat(responses).allSatisfy(response -> {
            assertThat(response.statusCode()).as(response.body()).isEqualTo(202);
            assertThat(response.body()).contains("\"missing\":[\"node-2\"]");
        });
    }

    private static int members(ProcessCluster cluster) {
        return cluster.get(0, "/v1/cluster").split("\"address\"", -1).length - 1;
    }

    /** All that it answers from then on until it is a member that takes traffic, and a little longer. */
    private static List<Answer> wake(ProcessCluster cluster, String lost) throws InterruptedException {
        Queue<Answer> responses = new ConcurrentLinkedQueue<>();
        Queue<Answer> admitted = new ConcurrentLinkedQueue<>();
        AtomicInteger waiting = new AtomicInteger();
        Queue<IOException> failures = new ConcurrentLinkedQueue<>();
        List<Thread> clients = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            clients.add(client(cluster, "/note", key(lost), admitted, waiting, failures));
            clients.add(client(cluster, "/note", key(KEPT), responses, waiting, failures));
            clients.add(client(cluster, "/open", "", responses, waiting, failures));
            clients.add(client(cluster, "/page", "", responses, waiting, failures));
        }
        clients.forEach(Thread::start);
        Await.until(() -> "all have sent a request", () -> waiting.get() >= clients.size());
        cluster.signal(FROZEN, "CONT");
        Await.until(() -> "it has answered", () -> !responses.isEmpty() && !admitted.isEmpty());
        Await.until(
                () -> "it takes traffic as a member",
                () -> !failures.isEmpty()
                        || members(cluster) == 3 && cluster.isReady(FROZEN) && good(responses, "hello"));
        clients.forEach(Thread::interrupt);
        for (Thread client : clients) {
            client.join();
        }
        System.out.println("after waking: " + summary(admitted) + " for the revoked key, " + summary(responses));
        assertThat(failures).as("connections that were refused or closed").isEmpty();
        assertThat(admitted).extracting(Answer::status).isNotEmpty().doesNotContain(200);
        return List.copyOf(responses);
    }

    private static boolean good(Queue<Answer> responses, String body) {
        return responses.stream().anyMatch(response -> response.body().equals(body));
    }

    private static String summary(Queue<Answer> responses) {
        return responses.stream()
                .collect(java.util.stream.Collectors.groupingBy(
                        response -> response.status() + (response.status() == 200 ? " " + response.body() : ""),
                        java.util.TreeMap::new,
                        java.util.stream.Collectors.counting()))
                .toString();
    }

    private static Thread client(
            ProcessCluster cluster,
            String path,
            String fields,
            Queue<Answer> responses,
            AtomicInteger waiting,
            Queue<IOException> failures) {
        return new Thread(() -> {
            try (KeepAliveClient client = connect(cluster)) {
                waiting.incrementAndGet();
                while (!Thread.currentThread().isInterrupted()) {
                    responses.add(client.get(path, fields));
                    connect(cluster).close();
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            } catch (IOException e) {
                failures.add(e);
            }
        });
    }

    private static String key(String key) {
        return "X-Api-Key: " + key + "\r\n";
    }
}
