package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.ProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/** The last of three nodes, as real processes. */
final class IsolationScenario {
    static final String[] SETTINGS = {"0:weir.isolated=refuse-credentials", "1:weir.isolated=stop"};

    private static final String KEY = "a-key-of-a-client";
    private static final String GUARDED = """
            weir: 1
            listeners: [ { name: public, address: "127.0.0.1:@PORT@" } ]
            policies: [ { name: signed-in, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } } ]
            routes:
              - { name: open, match: { path: /open }, respond: { status: 200, body: open } }
              - { name: guarded, match: { path: /guarded }, policies: [signed-in], respond: { status: 200, body: in } }
            consumers: [ { name: client, api-keys: [{ sha256: "@KEY@" }] } ]
            """;

    private final HttpClient client = HttpClient.newHttpClient();

    /** The others of node 0 freeze, then those of node 1 crash: one cluster shows both settings. */
    void run(ProcessCluster cluster) {
        cluster.configure(GUARDED.replace("@KEY@", Hashes.sha256(KEY)));
        int port = cluster.dataPort(0);
        assertThat(get(port, "/guarded").statusCode()).isEqualTo(200);
        // A crash is noticed 4 s before a freeze. Node 0 could remove one node in between, and go on as half of two.
        cluster.signal(1, "STOP");
        cluster.signal(2, "STOP");
        Await.until(
                () -> "credentials are refused",
                () -> get(port, "/guarded").body().contains("node-out-of-date"));
        assertThat(get(port, "/open").body()).isEqualTo("open");

        cluster.node(2).kill();
        cluster.node(0).kill();
        cluster.signal(1, "CONT");
        assertThat(cluster.node(1).awaitEnd()).as("exit status").isEqualTo(3);
    }

    private HttpResponse<String> get(int port, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("X-Api-Key", KEY)
                .timeout(Duration.ofSeconds(Await.SECONDS))
                .build();
        try {
            return client.send(request, BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
