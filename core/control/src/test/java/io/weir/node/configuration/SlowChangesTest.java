package io.weir.node.configuration;

import static io.weir.node.configuration.ConfigNodes.document;
import static io.weir.node.configuration.ConfigNodes.hash;
import static io.weir.node.configuration.ConfigNodes.outcome;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Origin;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Configurations that take longer to compile than a silent node is waited for. */
@Tag("cluster")
class SlowChangesTest {
    private static final String WORK = "the compilation of revision 2: file:api.json";
    private static final Origin HURRIED = new Origin("test", "", false, Duration.ofSeconds(3), Duration.ZERO, false);

    @TempDir
    private Path directory;

    @Test
    void aChangeWaitsForANodeThatIsCompilingAndYieldsToARollback() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(2, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 2, directory, Optional.of(document("first")));
            FakeStager fast = nodes.stagers.get(0);
            FakeStager slow = nodes.stagers.get(1);
            slow.slowUpstream = "slow";
            CompletableFuture<Outcome> change = nodes.proposed(0, document("slow"), OptionalLong.empty());
            awaitWork(nodes.controls.get(1));
            int staged = fast.staged.get();

            // Each round takes at least 2.5 s of the nodes' time, so all deadlines of the change pass.
            for (int round = 0; round < 3; round++) {
                cluster.clock.advance(Duration.ofMillis(1_500));
                assertThat(put(nodes.controls.get(1), "other", HURRIED))
                        .isEqualTo(new Outcome.Unavailable("the change timed out in the queue, behind " + WORK));
            }
            slow.slowUpstream = "";
            assertThat(outcome(change)).isEqualTo(new Outcome.Accepted(2, hash("slow")));
            assertThat(fast.staged).as("the other node has kept its candidate").hasValue(staged);

            nodes.stagers.forEach(stager -> stager.slowUpstream = "slower");
            change = nodes.proposed(0, document("slower"), OptionalLong.empty());
            Await.until(
                    () -> "both work",
                    () -> nodes.controls.stream()
                            .allMatch(node -> node.compiling().orElse("").endsWith("3: file:api.json")));
            cluster.clock.advance(Duration.ofMillis(1_500));
            assertThat(put(nodes.controls.get(1), "first", Origin.ofRollback("test", "", false)))
                    .isEqualTo(new Outcome.Accepted(3, hash("first")));
            assertThat(outcome(change)).isEqualTo(new Outcome.Cancelled());
            assertThat(nodes.stagers)
                    .allSatisfy(stager -> assertThat(stager.cancelled).hasValue(1));
        }
    }

    @Test
    void theDryRunOfARollbackDoesNotYieldToItself() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 1, directory, Optional.of(document("first")));
            ConfigControl node = nodes.controls.getFirst();
            nodes.stagers.getFirst().slowUpstream = "slow";
            CompletableFuture<Outcome> dryRun = node.put(
                            document("slow"), OptionalLong.empty(), true, Origin.ofRollback("test", "", false))
                    .toCompletableFuture();
            node.noteRollback(dryRun);
            awaitWork(node);

            for (int round = 0; round < 2; round++) {
                cluster.clock.advance(Duration.ofMillis(1_500));
                assertThat(put(node, "other", HURRIED))
                        .isEqualTo(new Outcome.Unavailable("the change timed out in the queue, behind " + WORK));
            }
            nodes.stagers.getFirst().slowUpstream = "";
            assertThat(outcome(dryRun)).isEqualTo(new Outcome.Accepted(2, hash("slow")));
        }
    }

    @Test
    void aRollbackStopsANodeThatIsCatchingUp() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 1, directory, Optional.of(document("first")));
            FakeStager slow = new FakeStager();
            ConfigControl joiner = joinSlowly(cluster, nodes, slow);
            assertThat(joiner.ready()).isFalse();

            assertThat(put(joiner, "first", Origin.ofRollback("test", "", false)))
                    .isEqualTo(new Outcome.Accepted(3, hash("first")));
            assertThat(slow.cancelled).hasValue(1);
            assertThat(joiner.failure()).isEmpty();
            assertThat(joiner.ready()).isTrue();
        }
    }

    @Test
    void aStartingNodeIsNotReadyWithARevisionThatWasReplacedWhileItCompiled() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 1, directory, Optional.of(document("first")));
            FakeStager slow = new FakeStager();
            ConfigControl joiner = joinSlowly(cluster, nodes, slow);
            assertThat(nodes.put(0, document("next"), OptionalLong.empty())).isInstanceOf(Outcome.Accepted.class);
            ClusterLog.get(cluster.system(1))
                    .catchUp(ClusterLog.TIMEOUT)
                    .toCompletableFuture()
                    .join();

            slow.slowUpstream = "next";
            Await.until(
                    () -> "it compiles the next",
                    () -> joiner.compiling().orElse("").contains("revision 3"));
            assertThat(joiner.ready()).isFalse();
            slow.slowUpstream = "";
            Await.until(() -> "it is ready", joiner::ready);
            assertThat(joiner.live().revision()).isEqualTo(3);
        }
    }

    @Test
    void aCompilationThatNeverEndsIsRejectedAndCancelled() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 1, directory, Optional.of(document("first")));
            FakeStager slow = nodes.stagers.getFirst();
            slow.slowUpstream = "slow";
            CompletableFuture<Outcome> change = nodes.proposed(0, document("slow"), OptionalLong.empty());
            awaitWork(nodes.controls.getFirst());
            assertThat(put(nodes.controls.getFirst(), "other", HURRIED))
                    .as("it does not wait for the change before it")
                    .isEqualTo(new Outcome.Unavailable("the change timed out in the queue, behind " + WORK));

            cluster.clock.advance(ConfigService.MAX_COMPILATION);
            assertThat(outcome(change))
                    .isEqualTo(new Outcome.Refused(
                            cluster.name(0), "it was still compiling file:api.json after 5 minutes"));
            Await.until(() -> "it is cancelled", () -> slow.cancelled.get() == 1);
            nodes.assertLive(1, "first");
        }
    }

    /** Returns when the new node is compiling revision 2. */
    private ConfigControl joinSlowly(InProcessCluster cluster, ConfigNodes nodes, FakeStager slow) throws IOException {
        assertThat(nodes.put(0, document("slow"), OptionalLong.empty())).isInstanceOf(Outcome.Accepted.class);
        slow.slowUpstream = "slow";
        ActorSystem<Void> system = cluster.grow();
        ConfigControl joiner = ConfigControl.start(
                system, ClusterCalls.start(system), directory.resolve("node-2"), slow, Optional.empty());
        awaitWork(joiner);
        return joiner;
    }

    private static void awaitWork(ConfigControl node) {
        Await.until(
                () -> "it names its work: " + node.compiling(),
                () -> node.compiling().equals(Optional.of(WORK)));
    }

    private static Outcome put(ConfigControl node, String name, Origin origin) {
        return outcome(
                node.put(document(name), OptionalLong.empty(), false, origin).toCompletableFuture());
    }
}
