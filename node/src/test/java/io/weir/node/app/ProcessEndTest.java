package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.Stubborn;
import io.weir.policy.api.testkit.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node as a real process that is asked to end. */
@Tag("process")
class ProcessEndTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners:
              - { name: public, address: "127.0.0.1:@PORT@" }
            routes:
              - { name: note, match: { path: /note }, respond: { status: 200, body: hello } }
            """;

    @TempDir
    private Path folder;

    @Test
    void aNodeEndsWellAlsoWhenAnActorDoesNot() {
        try (ProcessCluster cluster = ProcessCluster.start(
                folder,
                1,
                DOCUMENT,
                "pekko.extensions.0=" + Stubborn.class.getName(),
                "pekko.coordinated-shutdown.phases.actor-system-terminate.timeout=1s")) {
            assertThat(cluster.node(0).terminate()).as(cluster.node(0).output()).isZero();
            assertThat(cluster.node(0).output())
                    .contains("stopped; some threads had not finished")
                    .doesNotContain(Stubborn.class.getName());
        }
    }

    @Test
    void listenersGoOnAcceptingWhileLoadBalancersLearnThatTheNodeIsNotReady() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(folder, 1, DOCUMENT, "weir.shutdown.delay=10m")) {
            ProcessHandle.of(cluster.node(0).pid()).orElseThrow().destroy();
            Await.until(() -> "it is not ready", () -> !cluster.isReady(0));
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + cluster.dataPort(0) + "/note"))
                    .build();
            HttpResponse<String> response =
                    HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.body()).isEqualTo("hello");
            assertThat(response.headers().firstValue("Connection")).contains("close");
            assertThat(cluster.node(0).isAlive()).isTrue();
        }
    }
}
