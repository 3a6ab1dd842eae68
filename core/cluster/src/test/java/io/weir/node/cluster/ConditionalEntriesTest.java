package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.InProcessCluster;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ConditionalEntriesTest {
    @Test
    void onlyTheFirstOfTwoChangesOfAnEntryTakesEffect(@TempDir Path folder) {
        try (InProcessCluster cluster = InProcessCluster.of(2, folder)) {
            ConditionalEntries a = ConditionalEntries.start(cluster.system(0), "test");
            ConditionalEntries b = ConditionalEntries.start(cluster.system(1), "test");
            assertThat(replace(a, Map.of(), Map.of("x", "1"))).isTrue();
            assertThat(replace(b, Map.of(), Map.of("x", "2", "y", "2"))).isFalse();
            assertThat(replace(b, Map.of(), Map.of("z", "3"))).isTrue();
            assertThat(latest(b)).isEqualTo(Map.of("x", "1", "z", "3"));

            assertThat(replace(b, b.local(), Map.of("x", ""))).isTrue();
            assertThat(latest(a)).isEqualTo(Map.of("z", "3"));
        }
    }

    private static boolean replace(
            ConditionalEntries entries, Map<String, String> before, Map<String, String> changes) {
        return entries.replace(before, changes).toCompletableFuture().join();
    }

    private static Map<String, String> latest(ConditionalEntries entries) {
        entries.catchUp().toCompletableFuture().join();
        return entries.local();
    }
}
