package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.WireClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes as real processes: a maintenance switch holds on all of them when its response arrives. */
class ProcessMaintenanceTest {
    private static final String DOCUMENT =
            """
    weir: 1
    listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
    policies: [{ name: works, maintenance: { enabled: false } }]
    routes: [{ name: all, policies: [works], respond: { body: hello } }]
    """;

    @Test
    void switchesAllNodesAndReportsTheMissingOnes(@TempDir Path folder) {
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3, DOCUMENT)) {
            assertThat(statuses(cluster)).containsOnly(200);
            assertThat(post(cluster, "other/on").statusCode()).isEqualTo(404);
            assertThat(post(cluster, "works/on").statusCode()).isEqualTo(200);
            assertThat(statuses(cluster)).containsOnly(503);
            assertThat(cluster.get(1, "/v1/maintenance")).contains("works", "true", "admin-api");
            assertThat(post(cluster, "works/off").statusCode()).isEqualTo(200);
            assertThat(statuses(cluster)).containsOnly(200);

            cluster.node(2).kill();
            HttpResponse<String> partial = post(cluster, "works/on");
            assertThat(partial.statusCode()).isEqualTo(202);
            assertThat(partial.body()).containsIgnoringWhitespaces("\"missing\":[\"node-2\"]");
            cluster.startAgain(2);
            assertThat(statuses(cluster)).containsOnly(503);

            assertThat(cluster.delete(1, "/v1/maintenance/works").statusCode()).isEqualTo(200);
            assertThat(statuses(cluster)).containsOnly(200);
        }
    }

    private static HttpResponse<String> post(ProcessCluster cluster, String path) {
        return cluster.post(0, "/v1/maintenance/" + path, "", cluster.token());
    }

    private static List<Integer> statuses(ProcessCluster cluster) {
        List<Integer> statuses = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            try (WireClient client =
                    new WireClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.dataPort(node)))) {
                statuses.add(client.get("/").status());
            }
        }
        return statuses;
    }
}
