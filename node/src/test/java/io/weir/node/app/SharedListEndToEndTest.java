package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publishers of address lists allow few downloads. */
@Tag("cluster")
class SharedListEndToEndTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            policies: [{ name: listed, address: { deny: ["%s"] } }]
            routes: [{ name: all, policies: [listed], respond: { body: ok } }]
            """;

    /** It takes several messages. */
    private volatile String response = TestBackend.ok("# a comment\n".repeat(200_000) + "127.0.0.1\n");

    @Test
    void threeNodesDownloadAListOnce(@TempDir Path folder) {
        try (TestBackend publisher = TestBackend.answering(_ -> response);
                EmbeddedCluster cluster = EmbeddedCluster.start(folder, 3, DOCUMENT.formatted("10.0.0.1"))) {
            cluster.configure(cluster.document(DOCUMENT.formatted("http://" + publisher.address() + "/list")));
            assertThat(statuses(cluster)).containsOnly(403);
            assertThat(publisher.requests()).hasSize(1);

            response = TestBackend.ok("10.0.0.1\n");
            cluster.clock.setTo(cluster.clock.instant().plus(Duration.ofHours(1)));
            Await.until(() -> "the new list", () -> statuses(cluster).equals(List.of(200, 200, 200)));
            assertThat(publisher.requests()).hasSize(2);
        }
    }

    private static List<Integer> statuses(EmbeddedCluster cluster) {
        return IntStream.range(0, 3)
                .mapToObj(node -> {
                    try (WireClient client =
                            new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)))) {
                        return client.get("/").status();
                    }
                })
                .toList();
    }
}
