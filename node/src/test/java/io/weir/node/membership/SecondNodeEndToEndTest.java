package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is in use gets a second one with manual settings. */
@Tag("cluster")
class SecondNodeEndToEndTest {
    private static final String DOCUMENT = "weir: 1\nlisteners: [{ name: public, address: '127.0.0.1:@PORT@' }]";

    @TempDir
    private Path folder;

    @Test
    void aNodeWhoseSeedHasFoundedAnotherClusterComparesBothSides() {
        try (EmbeddedCluster cluster = EmbeddedCluster.prepare(folder, 2)) {
            cluster.writeFiles(DOCUMENT);
            for (int node = 0; node < 2; node++) {
                cluster.set(node + ":weir.cluster.seeds=127.0.0.1:" + cluster.clusterPort(node));
                cluster.startAgain(node);
            }
            cluster.send(0, "PUT", "/v1/consumers/acme", "application/json", "{}");
            cluster.node(0).terminate();

            cluster.set("0:weir.cluster.seeds=127.0.0.1:@CLUSTER@,127.0.0.1:" + cluster.clusterPort(1));
            cluster.startUnready(0);

            String own = "node-0 has revision 1 of \\S+, 1 stored consumer, 0 revocations and \\d+ log entries";
            String other = "node-1 has revision 1 of \\S+, 0 stored consumers, 0 revocations and \\d+ log entries";
            Await.until(
                    () -> cluster.node(0).output(),
                    () -> cluster.node(0).output().contains("another cluster"));
            assertThat(cluster.node(0).output()).containsPattern(own + "; " + other);
            awaitStatus(cluster, 1, "1 stored consumer");
            assertThat(cluster.get(1, "/v1/status")).containsPattern(other + "; " + own);
        }
    }

    private static void awaitStatus(EmbeddedCluster cluster, int node, String text) {
        Await.until(
                () -> cluster.get(node, "/v1/status"),
                () -> cluster.get(node, "/v1/status").contains(text));
    }
}
