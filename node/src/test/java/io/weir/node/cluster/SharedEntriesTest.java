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
