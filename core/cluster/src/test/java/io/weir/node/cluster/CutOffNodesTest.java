package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.Address;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
final class CutOffNodesTest {
    @Test
    void aRemovedNodeIsMissingUntilItsProcessHasEnded(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory, system -> {
            CutOffNodes.get(system);
            AbsentNodes.get(system);
        })) {
            assertThat(names(cluster, 0)).isEmpty();
            Address silent = cluster.silence(2);
            int port = (Integer) silent.port().get();
            String name = silent.host().get() + ":" + port;
            try (ServerSocket process = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                assertThat(process.isBound()).isTrue();
                cluster.remove(silent);
                Await.until(
                        () -> "both know of " + name,
                        () -> names(cluster, 0).equals(List.of(name))
                                && names(cluster, 1).equals(List.of(name)));
                SharedEntries entries = SharedEntries.start(cluster.system(0), "test", changed -> {});
                assertThat(entries.put("id", "text")
                                .toCompletableFuture()
                                .get(Await.SECONDS, TimeUnit.SECONDS)
                                .missing())
                        .contains(name);
                assertThat(CutOffNodes.get(cluster.system(0)).forget("another")).isFalse();
            }
            assertThat(names(cluster, 0))
                    .as("it may be restarting its actor system")
                    .containsExactly(name);
            cluster.clock.advance(CutOffNodes.RESTART);
            assertThat(names(cluster, 0)).isEmpty();
            Await.until(() -> "the other node knows", () -> names(cluster, 1).isEmpty());

            // Reports still lack its counts, also those of a node that has not seen it go.
            AbsentNodes late = AbsentNodes.get(cluster.grow());
            Await.until(
                    () -> "the new node knows of " + name, () -> late.names().equals(List.of(name)));
            assertThat(AbsentNodes.get(cluster.system(0)).names()).containsExactly(name);
            assertThat(late.forget(name)).isTrue();
            Await.until(
                    () -> "all forget it",
                    () -> AbsentNodes.get(cluster.system(0)).names().isEmpty());
        }
    }

    private static List<String> names(InProcessCluster cluster, int node) {
        return CutOffNodes.get(cluster.system(node))
                .names()
                .toCompletableFuture()
                .orTimeout(Await.SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
