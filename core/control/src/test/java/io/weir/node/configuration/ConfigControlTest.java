package io.weir.node.configuration;

import static io.weir.node.configuration.ConfigNodes.document;
import static io.weir.node.configuration.ConfigNodes.hash;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.Configuration;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ConfigControlTest {
    @Test
    void aChangeGoesLiveOnAllNodesOrOnNone(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 3, directory, Optional.empty());
            assertThat(nodes.put(1, document("a"), OptionalLong.of(0))).isEqualTo(new Outcome.Accepted(1, hash("a")));
            nodes.assertLive(1, "a");

            assertThat(nodes.put(2, document("a"), OptionalLong.empty()))
                    .as("the same document makes no new revision")
                    .isEqualTo(new Outcome.Accepted(1, hash("a")));
            assertThat(nodes.put(2, document("b"), OptionalLong.of(7))).isEqualTo(new Outcome.Stale(1));

            nodes.stagers.get(2).refusal = "port 8080 is in use";
            assertThat(nodes.put(0, document("b"), OptionalLong.of(1)))
                    .isEqualTo(new Outcome.Refused(cluster.name(2), "port 8080 is in use"));
            nodes.assertLive(1, "a");
            nodes.stagers.get(2).refusal = "";

            assertThat(nodes.dryRun(document("b"))).isInstanceOf(Outcome.Accepted.class);
            nodes.assertLive(1, "a");
            assertThat(nodes.put(0, document("b"), OptionalLong.of(1)))
                    .as("a refused number is free again")
                    .isInstanceOfSatisfying(
                            Outcome.Accepted.class,
                            it -> assertThat(it.revision()).isEqualTo(2));
            nodes.assertLive(2, "b");
            assertThat(revisions(nodes))
                    .isEqualTo(Map.of(cluster.name(0), 2L, cluster.name(1), 2L, cluster.name(2), 2L));
            Configuration large = large();
            assertThat(large.text().length()).isGreaterThan(2_000_000);
            assertThat(nodes.put(1, large, OptionalLong.of(2))).isInstanceOf(Outcome.Accepted.class);
            nodes.controls.forEach(
                    node -> assertThat(node.live().configuration()).isEqualTo(large));
        }
    }

    @Test
    void aNodeThatCannotStoreARevisionRunsItAndIsNamed(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(2, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 2, directory, Optional.empty());
            Path obstacle = Files.createDirectories(directory.resolve("node-2/config/revision-1.new"));
            assertThat(nodes.put(0, document("a"), OptionalLong.empty()))
                    .isEqualTo(new Outcome.Accepted(1, hash("a"), List.of(cluster.name(1))));
            nodes.assertLive(1, "a");
            Files.delete(obstacle);
            Await.until(
                    () -> "it is stored later",
                    () -> nodes.put(0, document("a"), OptionalLong.empty()).equals(new Outcome.Accepted(1, hash("a"))));
            assertThat(nodes.onDisk("node-2").hash()).isEqualTo(hash("a"));
        }
    }

    @Test
    void aClusterComesBackFromDiskAndAJoinerCatchesUp(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(2, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 2, directory, Optional.of(document("initial")));
            nodes.assertLive(1, "initial");
            assertThat(nodes.put(0, document("kept"), OptionalLong.of(1))).isInstanceOf(Outcome.Accepted.class);
        }
        try (InProcessCluster cluster = InProcessCluster.of(2, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 2, directory, Optional.of(document("initial")));
            nodes.assertLive(2, "kept");

            FakeStager busy = new FakeStager();
            busy.refusal = "port 8080 is in use";
            ActorSystem<Void> third = cluster.grow();
            ConfigControl joiner = ConfigControl.start(
                    third, ClusterCalls.start(third), directory.resolve("node-3"), busy, Optional.empty());
            assertThat(nodes.put(0, document("kept"), OptionalLong.empty())).isInstanceOf(Outcome.Accepted.class);
            assertThat(joiner.ready()).as("it cannot stage what is live").isFalse();
            Await.until(
                    () -> "it names the reason: " + joiner.failure(),
                    () -> joiner.failure()
                            .equals("revision 2 cannot be used on " + cluster.name(2) + ": port 8080 is in use"));
            busy.refusal = "";
            Await.until(() -> "the joiner catches up", joiner::ready);
            assertThat(joiner.failure()).isEmpty();
            assertThat(joiner.live()).isEqualTo(nodes.controls.getFirst().live());
        }
    }

    private static Map<String, Long> revisions(ConfigNodes nodes) {
        return nodes.controls
                .getFirst()
                .revisions()
                .toCompletableFuture()
                .orTimeout(Await.SECONDS, TimeUnit.SECONDS)
                .join();
    }

    private static Configuration large() {
        StringBuilder text = new StringBuilder("{\"weir\":1,\"upstreams\":[");
        for (int i = 0; i < 10_000; i++) {
            text.append(i == 0 ? "" : ",")
                    .append("{\"name\":\"upstream-")
                    .append(i)
                    .append("\",\"endpoints\":[");
            for (int port = 1; port <= 8; port++) {
                text.append(port == 1 ? "" : ",")
                        .append("\"upstream-")
                        .append(i)
                        .append(".example:900")
                        .append(port)
                        .append('"');
            }
            text.append("]}");
        }
        return Configuration.of(text.append("]}").toString());
    }
}
