package io.weir.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
final class WarmUpEndToEndTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            routes: [{ name: all, match: { path: /** }, respond: { body: real } }]
            """;

    @Test
    void aNodeBesideAReadyOneServesButIsNotReadyAndStopsWithoutItsDelay(@TempDir Path folder) {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(folder, 2, DOCUMENT)) {
            cluster.node(1).terminate();
            cluster.set("1:weir.node.warm-up=auto");
            cluster.set("1:weir.shutdown.delay=1h");
            cluster.startUnready(1);

            Await.until(() -> cluster.readiness(1), () -> cluster.readiness(1).contains("its warm-up"));
            assertThat(cluster.serves(1)).isTrue();
            assertThat(cluster.get(0, "/v1/status")).contains("warming up: it is not ready");
            assertThat(cluster.node(1).terminate()).isZero();
        }
    }
}
