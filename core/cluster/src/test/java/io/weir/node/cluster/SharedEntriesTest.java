package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class SharedEntriesTest {
    @Test
    void aChangeIsAppliedOnAllNodesWhenItCompletesAndSurvivesTheirRestart(@TempDir Path folder) {
        try (InProcessCluster cluster = InProcessCluster.of(3, folder)) {
            Map<String, String> seen = new ConcurrentHashMap<>();
            SharedEntries.start(cluster.system(2), "test", seen::putAll);
            SharedEntries entries = SharedEntries.start(cluster.system(1), "test", _ -> {});
            // More than fits in one message, and in one entry of the log.
            Map<String, String> texts = Map.of("kept", "\u00e9".repeat(300_000), "removed", "x");
            Await.until(
                    () -> "all confirm",
                    () -> entries.putAll(texts).toCompletableFuture().join().everywhere());
            assertThat(seen).isEqualTo(texts);
            assertThat(entries.remove("removed").toCompletableFuture().join().stored())
                    .isTrue();
        }
        try (InProcessCluster cluster = InProcessCluster.of(3, folder)) {
            Map<String, String> seen = new ConcurrentHashMap<>();
            SharedEntries.start(cluster.system(0), "test", seen::putAll)
                    .whenCaughtUp()
                    .toCompletableFuture()
                    .join();
            assertThat(seen).containsOnlyKeys("kept");
        }
    }

    @Test
    void aNodeThatStopsInOrderLeavesTheOtherAMajority(@TempDir Path folder) {
        try (InProcessCluster cluster = InProcessCluster.of(2, folder)) {
            cluster.stop(0);
            SharedEntries entries = SharedEntries.start(cluster.system(0), "test", _ -> {});
            assertThat(entries.put("id", "text").toCompletableFuture().join().stored())
                    .isTrue();
        }
    }
}
