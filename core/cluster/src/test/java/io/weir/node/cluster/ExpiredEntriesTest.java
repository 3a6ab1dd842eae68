package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ExpiredEntriesTest {
    private static final Instant NOW = Instant.parse("2000-01-01T00:00:00Z");

    @Test
    void oneMemberDeletesWhatHasExpired(@TempDir Path folder) {
        try (InProcessCluster cluster = InProcessCluster.of(2, folder)) {
            Map<String, String> seen = new ConcurrentHashMap<>();
            List<Integer> asked = new CopyOnWriteArrayList<>();
            List<SharedEntries> sets = new ArrayList<>();
            for (int node : List.of(0, 1)) {
                SharedEntries set =
                        SharedEntries.start(cluster.system(node), "test", node == 0 ? _ -> {} : seen::putAll);
                sets.add(set);
                ExpiredEntries.of(cluster.system(node)).watch(set, now -> {
                    if (!now.equals(NOW)) {
                        return List.of(); // the timer's own run
                    }
                    asked.add(node);
                    return List.of("old");
                });
            }
            sets.getFirst()
                    .putAll(Map.of("old", "a", "new", "b"))
                    .toCompletableFuture()
                    .join();
            Await.until(
                    () -> "both have the entries: " + seen,
                    () -> seen.size() == 2 && sets.stream().allMatch(SharedEntries::caughtUp));

            ExpiredEntries.of(cluster.system(0)).delete(NOW);
            ExpiredEntries.of(cluster.system(1)).delete(NOW);

            assertThat(asked.stream().distinct()).hasSize(1);
            Await.until(() -> "the deletion: " + seen, () -> seen.equals(Map.of("old", "", "new", "b")));
        }
    }
}
