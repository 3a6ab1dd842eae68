package io.weir.node.configuration;

import static io.weir.node.configuration.ConfigNodes.document;
import static io.weir.node.configuration.ConfigNodes.hash;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.auth.Revocations;
import io.weir.node.auth.revocation.ClusterRevocations;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.ReplicatedValue;
import io.weir.node.secrets.ClusterVault;
import io.weir.node.secrets.Vault;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.Secret;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.cluster.ConfigMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes while members die. */
@Tag("cluster")
class ConfigFailureTest {
    @TempDir
    private Path directory;

    @Test
    void theClusterGoesOnWithoutTheLeaderAndSaysNothingFalseOfWhatWasUnderWay() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 3, directory, Optional.empty());
            assertThat(nodes.put(1, document("a"), OptionalLong.of(0))).isInstanceOf(Outcome.Accepted.class);
            var underWay = nodes.proposed(1, document("b"), OptionalLong.of(1));
            cluster.kill(0);
            nodes.controls.remove(0);
            Await.until(
                    () -> "a change goes through again",
                    () -> nodes.put(0, document("c"), OptionalLong.empty()) instanceof Outcome.Accepted);
            assertThat(nodes.controls.get(0).live())
                    .isEqualTo(nodes.controls.get(1).live());
            assertThat(nodes.controls.get(0).live().configuration()).isEqualTo(document("c"));
            assertTrue(ConfigNodes.outcome(underWay), nodes.onDisk("node-2"));
        }
    }

    /** What became of b, proposed from a's revision, when c is live: c follows b exactly if b was live. */
    private static void assertTrue(Outcome reported, ConfigMark live) {
        String what = "%s, and live is %s".formatted(reported, live);
        if (reported instanceof Outcome.Accepted accepted) {
            assertThat(live.baseHash()).as(what).isEqualTo(hash("b"));
            assertThat(live.base()).as(what).isEqualTo(accepted.revision());
        } else if (reported instanceof Outcome.Stale) {
            assertThat(live.baseHash()).as(what).isEqualTo(hash("a"));
        } else {
            assertThat(reported).as("nobody can say").isInstanceOf(Outcome.Unknown.class);
        }
    }

    @Test
    void anEdgeNodeFollowsTheClusterThatIsFormedAfterAllCoreNodesHaveEnded() throws IOException {
        try (InProcessCluster before = InProcessCluster.of(1, directory.resolve("before"));
                InProcessCluster after = InProcessCluster.of(1, directory.resolve("after"))) {
            ConfigNodes nodes = ConfigNodes.start(before, 1, directory, Optional.empty());
            assertThat(nodes.put(0, document("a"), OptionalLong.empty())).isInstanceOf(Outcome.Accepted.class);
            AtomicReference<Address> seed =
                    new AtomicReference<>(before.system(0).address());
            ActorSystem<Void> system = before.startEdge(() -> List.of(seed.get()));
            ConfigControl edge = ConfigControl.start(
                    system, ClusterCalls.start(system), directory.resolve("edge"), new FakeStager(), Optional.empty());
            Await.until(() -> "the edge node is ready", edge::ready);

            before.silence(0);
            seed.set(after.system(0).address());
            ConfigNodes restarted = ConfigNodes.start(after, 1, directory, Optional.empty());
            Await.until(
                    () -> "a change goes through",
                    () -> restarted.put(0, document("b"), OptionalLong.empty()) instanceof Outcome.Accepted);

            Await.until(
                    () -> "the edge node has it",
                    () -> edge.live().configuration().equals(document("b")));
        }
    }

    @Test
    void aChangeGoesOnWithoutAMemberThatCannotBeReachedAndNamesIt() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 3, directory, Optional.empty());
            String name = cluster.name(2);
            cluster.silence(2);
            nodes.controls.remove(2);
            assertThat(nodes.put(1, document("a"), OptionalLong.of(0)))
                    .isEqualTo(new Outcome.Accepted(1, hash("a"), List.of(name)));
            nodes.assertLive(1, "a");
        }
    }

    @Test
    void theSurvivorOfThreeAcknowledgesNothing() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 3, directory, Optional.empty());
            ClusterRevocations revocations = ClusterRevocations.start(cluster.system(0));
            Vault vault = ClusterVault.start(cluster.system(0), Secret.of(1));
            nodes.stagers.get(1).hangs = true;
            nodes.stagers.get(2).hangs = true;
            var underWay = nodes.proposed(0, document("a"), OptionalLong.empty());
            Await.until(
                    () -> "the round has begun",
                    () -> nodes.stagers.get(0).staged.get() == 1);
            // The join request of a restarted node has this effect on its old incarnation.
            var failed = List.of(cluster.silence(2), cluster.silence(1));
            Cluster.get(cluster.system(0)).manager().tell(new Down(failed.get(0)));
            cluster.remove(failed.get(1));
            ConfigNodes.outcome(underWay);

            assertThat(Members.of(cluster.system(0)).isIsolated())
                    .as("the only member")
                    .isTrue();
            assertThat(nodes.put(0, document("b"), OptionalLong.empty()))
                    .isEqualTo(new Outcome.Unavailable("no majority of the voters has replied"));
            assertThat(revocations
                            .revoke(Revocations.Kind.TOKEN, "t", Optional.empty(), "test")
                            .toCompletableFuture()
                            .join()
                            .stored())
                    .isFalse();
            assertThatThrownBy(vault.put(new Vault.RecordId("test", "a"), new byte[1])
                            .toCompletableFuture()::join)
                    .hasCauseInstanceOf(ReplicatedValue.NotReplicatedException.class);
            Await.until(
                    () -> "the candidate is given back",
                    () -> nodes.stagers.get(0).discarded.get()
                                    + nodes.stagers.get(0).activated.get()
                            == 1);
        }
    }
}
