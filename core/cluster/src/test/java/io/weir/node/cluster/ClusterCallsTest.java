package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.state.NodeCalls;
import io.weir.node.testkit.InProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ClusterCallsTest {
    private static final NodeCalls.Topic<Integer, String> COUNT =
            new NodeCalls.Topic<>("count", Integer.class, String.class);

    private static String countTo(int end) {
        return IntStream.range(0, end).mapToObj(Integer::toString).collect(Collectors.joining(" "));
    }

    @Test
    void repliesOfSeveralFramesArriveAndFailedMembersAreNamed(@TempDir Path folder) {
        List<ClusterCalls> nodes = new ArrayList<>();
        try (InProcessCluster cluster =
                InProcessCluster.of(2, folder, system -> nodes.add(ClusterCalls.start(system)))) {
            cluster.grow(); // does not serve the topic
            nodes.subList(0, 2)
                    .forEach(node -> node.serve(COUNT, end -> CompletableFuture.completedFuture(countTo(end))));

            NodeCalls.Replies<String> replies = nodes.get(0)
                    .callAll(COUNT, 150_000, Duration.ofMinutes(1))
                    .toCompletableFuture()
                    .join();
            assertThat(replies.byNode().values()).hasSize(2).allMatch(countTo(150_000)::equals);
            assertThat(replies.missing()).containsExactly(nodes.get(2).self());

            nodes.get(1).serve(COUNT, _ -> {
                throw new IllegalStateException("broken");
            });
            assertThat(nodes.get(0)
                            .callAll(COUNT, 1, Duration.ofMinutes(1))
                            .toCompletableFuture()
                            .join()
                            .byNode())
                    .containsOnlyKeys(nodes.get(0).self());
        }
    }
}
