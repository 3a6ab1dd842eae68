package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedEntriesTest {
    private static final String NO_GOSSIP =
            "pekko.cluster { weir.replicators = [], distributed-data { gossip-interval = 1h, delta-crdt.enabled = off } }";

    @Test
    void anAwaitedOrPublishedChangeDoesNotWaitForTheReplicatorsTimer(@TempDir Path folder) {
        List<SharedEntries> nodes = new ArrayList<>();
        List<Map<String, String>> seen = List.of(new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
        String noTimer = "pekko.cluster { weir.replicators = [], distributed-data.notify-subscribers-interval = 1h }";
        try (InProcessCluster cluster = InProcessCluster.of(
                0,
                folder,
                system -> nodes.add(SharedEntries.start(system, "test", 4, seen.get(nodes.size())::putAll)))) {
            cluster.grow(noTimer);
            cluster.grow(noTimer);
            Await.until(() -> "both have caught up", () -> nodes.stream().allMatch(SharedEntries::caughtUp));

            // On a slow machine a write can arrive after the last flush. The next attempt then brings it in.
            Await.until(() -> "both confirm", () -> nodes.get(0)
                    .put("awaited", "text")
                    .toCompletableFuture()
                    .join()
                    .missing()
                    .isEmpty());
            Await.until(() -> "both have what was published: " + seen, () -> {
                nodes.get(0)
                        .publishAll(Map.of("published", "text"))
                        .toCompletableFuture()
                        .join();
                return seen.stream().allMatch(entries -> entries.containsKey("published"));
            });
        }
    }

    @Test
    void aNodeThatHasCaughtUpHasTheShardsThatDiffered(@TempDir Path folder) {
        List<SharedEntries> nodes = new ArrayList<>();
        List<Map<String, String>> seen = List.of(new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
        try (InProcessCluster cluster = InProcessCluster.of(
                0,
                folder,
                system -> nodes.add(SharedEntries.start(system, "test", 256, seen.get(nodes.size())::putAll)))) {
            cluster.grow(NO_GOSSIP);
            cluster.grow(NO_GOSSIP);
            Await.until(() -> "both have caught up", () -> nodes.stream().allMatch(SharedEntries::caughtUp));
            List.of("a", "b", "c").forEach(id -> nodes.get(0).putLocal(id, "text"));
            Await.until(() -> "the writer has them", () -> seen.get(0).size() == 3);
            assertThat(seen.get(1)).isEmpty();

            nodes.get(1).wasAway();
            Await.until(() -> "it has caught up again", nodes.get(1)::caughtUp);
            assertThat(seen.get(1)).isEqualTo(seen.get(0));
        }
    }
}
