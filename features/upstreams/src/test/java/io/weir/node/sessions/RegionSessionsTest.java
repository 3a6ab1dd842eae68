package io.weir.node.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Reach;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.Members;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class RegionSessionsTest {
    @Test
    void eachRegionHasItsOwnEndpointWhichOutlastsItsCoreNode(@TempDir Path directory) {
        List<ClusterSessions> nodes = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.inRegions(
                List.of("us", "us", "eu"),
                directory,
                system -> nodes.add(ClusterSessions.start(
                        system,
                        ClusterCalls.start(system),
                        UpstreamFakes.terms(Duration.ofMinutes(10), Reach.REGION),
                        ClusterSessionsTest.folder(directory, nodes.size()))))) {
            ActorSystem<Void> edge =
                    cluster.startEdge(() -> List.of(cluster.system(0).address()), InProcessCluster.rolesIn("eu"));
            for (ActorSystem<Void> system : List.of(edge, cluster.system(2))) {
                Await.until(() -> "four members", () -> Members.of(system).up().size() == 4);
            }
            Await.until(
                    () -> "all have their keepers",
                    () -> nodes.stream()
                            .allMatch(node -> !node.followsHash("u")
                                    && node.ofRegion()
                                            .filter(own -> !own.followsHash("u"))
                                            .isPresent()));
            List<SessionService> near =
                    nodes.stream().map(node -> node.ofRegion().orElseThrow()).toList();

            assertThat(assign(near.get(0), "k", "us:1", null)).isEqualTo("us:1");
            assertThat(assign(near.get(1), "k", "us:2", null)).isEqualTo("us:1");
            assertThat(assign(near.get(3), "k", "eu:1", null)).isEqualTo("eu:1");
            assertThat(assign(near.get(2), "k", "eu:2", null)).isEqualTo("eu:1");
            assertThat(assign(near.get(2), "k", "eu:2", "eu:1")).isEqualTo("eu:2");
            assertThat(List.of(0, 3)).allMatch(node -> ClusterSessionsTest.count(nodes.get(node)) == 1);

            Await.until(
                    () -> "a session from before the regions",
                    () -> assign(nodes.get(2), "old", "eu:7", null)
                            .equals(nodes.get(2).cached("u", "old")));
            assertThat(assign(near.get(3), "old", "eu:1", null)).isEqualTo("eu:7");

            cluster.kill(2);
            assertThat(assign(near.get(3), "k", "eu:3", null)).isEqualTo("eu:2");
        }
    }

    private static String assign(SessionService sessions, String key, String proposed, @Nullable String lost) {
        CompletableFuture<String> reply = new CompletableFuture<>();
        sessions.assign("u", key, proposed, lost, Runnable::run, reply::complete);
        return reply.orTimeout(Await.SECONDS, TimeUnit.SECONDS).join();
    }
}
