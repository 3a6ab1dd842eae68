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
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last of three nodes, as real processes. */
class ProcessIsolationTest {
    private static final String DOCUMENT =
            """
            weir: 1
            listeners: [ { name: public, address: "127.0.0.1:@PORT@" } ]
            routes: [ { name: told, match: { path: /** }, respond: { status: 200, body: "@BODY@" } } ]
            """;

    private static final String KEY = "a-key-of-a-client";
    private static final String GUARDED =
            """
            weir: 1
            listeners: [ { name: public, address: "127.0.0.1:@PORT@" } ]
            policies: [ { name: signed-in, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } } ]
            routes:
              - { name: open, match: { path: /open }, respond: { status: 200, body: open } }
              - { name: guarded, match: { path: /guarded }, policies: [signed-in], respond: { status: 200, body: in } }
            consumers: [ { name: client, api-keys: [{ sha256: "@KEY@" }] } ]
            """;

    private final HttpClient client =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();

    @Test
    void twoCrashesLeaveAServingNodeThatTheOthersFindAgain(@TempDir Path folder) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3, DOCUMENT.replace("@BODY@", "first"))) {
            cluster.node(0).kill();
            cluster.node(1).kill();
            Await.until(
                    () -> "it knows that it is alone",
                    () -> cluster.get(2, "/v1/cluster").replace(" ", "").contains("\"isolated\":true"));
            assertThat(served(cluster.dataPort(2))).isEqualTo("first");
            HttpResponse<String> refused = cluster.tryPut(2, DOCUMENT.replace("@BODY@", "second"));
            assertThat(refused.statusCode()).as(refused.body()).isEqualTo(503);
            assertThat(refused.body()).contains("cannot reach a majority of the cluster. Nothing was changed.");
            assertThat(cluster.get(2, "/health/ready")).as("it takes traffic").contains("true");

            cluster.startAgain(1);
            cluster.startAgain(0);

            Await.until(
                    () -> "a change goes through again",
                    () -> cluster.tryPut(0, DOCUMENT.replace("@BODY@", "third")).statusCode() == 200);
            assertThat(cluster.node(2).isAlive()).isTrue();
            assertThat(served(cluster.dataPort(2))).isEqualTo("third");
        }
    }

    @Test
    void twoOfThreeThatStartAgainHaveTheNewestConfigurationWithoutTheFirstSeed(@TempDir Path folder) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3, DOCUMENT.replace("@BODY@", "first"))) {
            Await.until(
                    () -> "a change goes through",
                    () -> cluster.tryPut(0, DOCUMENT.replace("@BODY@", "second"))
                                    .statusCode()
                            == 200);
            for (int node = 0; node < 3; node++) {
                cluster.node(node).kill();
            }

            CompletableFuture<Void> third = CompletableFuture.runAsync(() -> cluster.startAgain(2));
            cluster.startAgain(1);
            third.join();
            assertThat(served(cluster.dataPort(1))).isEqualTo("second");
            assertThat(served(cluster.dataPort(2))).isEqualTo("second");
            Await.until(
                    () -> "a change goes through again",
                    () -> cluster.tryPut(1, DOCUMENT.replace("@BODY@", "third")).statusCode() == 200);

            cluster.startAgain(0);
            Await.until(() -> "the first has joined the others", () -> cluster.get(2, "/v1/cluster")
                    .contains("node-0"));
            assertThat(served(cluster.dataPort(0))).isEqualTo("third");
        }
    }

    /** The others of node 1 crash or freeze, then those of node 2: one cluster shows both settings. */
    @Test
    void anIsolatedNodeRefusesCredentialsOrEndsWhereItIsSetTo(@TempDir Path folder) throws Exception {
        String document = GUARDED.replace("@KEY@", Hashes.sha256(KEY));
        try (ProcessCluster cluster = ProcessCluster.start(
                folder, 3, document, "1:weir.isolated=refuse-credentials", "2:weir.isolated=stop")) {
            int port = cluster.dataPort(1);
            assertThat(get(port, "/guarded").statusCode()).isEqualTo(200);
            cluster.node(0).kill();
            cluster.signal(2, "STOP");
            Await.until(
                    () -> "credentials are refused",
                    () -> get(port, "/guarded").body().contains("node-out-of-date"));
            assertThat(get(port, "/open").body()).isEqualTo("open");

            cluster.node(1).kill();
            cluster.signal(2, "CONT");
            assertThat(cluster.node(2).awaitEnd()).as("exit status").isEqualTo(3);
        }
    }

    private String served(int port) {
        return get(port, "/").body();
    }

    private HttpResponse<String> get(int port, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("X-Api-Key", KEY)
                .timeout(Duration.ofSeconds(10))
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
