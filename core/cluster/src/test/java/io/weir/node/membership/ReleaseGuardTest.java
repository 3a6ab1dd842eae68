package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.EdgeLink;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Release;
import io.weir.node.log.LogStatus;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.Logged;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ProcessUpdateTest} shows in a long run that a node does not start beside real nodes of release 0.6.0. */
@Tag("cluster")
class ReleaseGuardTest {
    private static final List<String> ROLES_OF_0_6_0 =
            List.of("quiet", "serves-edges", "refreshes", "log", "release:0.5.0", "release:0.6.0");
    private static final List<String> ROLES_OF_0_7_0 =
            List.of("quiet", "serves-edges", "refreshes", "log", "release:0.5.0", "release:0.6.0", "release:0.7.0");
    private static final String OLD = roles(ROLES_OF_0_6_0);

    private static String roles(List<String> release) {
        return "pekko.cluster.roles = [\"name:old\", \"" + String.join("\", \"", release) + "\"]";
    }

    @Test
    void aNodeWithALogDoesNotStartInAClusterThatWasNeverUpdated(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(0, directory)) {
            cluster.grow(OLD);
            ActorSystem<Void> updated = cluster.grow(roles(Release.ownRoles()).replace("name:old", "name:new"));
            Await.until(
                    () -> "it has the log",
                    () -> CoreLog.get(updated)
                            .status()
                            .filter(LogStatus::hasLog)
                            .isPresent());

            assertThatIllegalStateException()
                    .isThrownBy(() -> ReleaseGuard.start(updated))
                    .withMessageContaining(
                            "the member old runs release 0.6.0 or older (expected 0.7.0 or newer); update all nodes to 0.7.0 first");
            assertThat(Members.of(updated).expected()).hasSize(2);
        }
    }

    @Test
    void anOldNodeDoesNotStopAStartInAnUpdatedCluster(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            ActorSystem<Void> first = cluster.system(0);
            ReleaseGuard.start(cluster.system(1));
            Await.until(
                    () -> "the log records the update",
                    () -> ReleaseGuard.wasUpdated(first)
                            .exceptionally(_ -> false)
                            .join());
            cluster.stop(1);
            cluster.grow(OLD);

            ReleaseGuard.start(first);

            Await.until(
                    () -> "it is removed",
                    () -> Members.of(first).expected().stream().allMatch(Release.REQUIRED::isReachedBy));
        }
    }

    @Test
    void anOldNodeThatJoinsIsRemoved(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ActorSystem<Void> first = cluster.system(0);
            ReleaseGuard.start(first);
            cluster.grow();

            try (Logged log = Logged.of(ReleaseGuard.class.getName())) {
                cluster.join(OLD);
                Await.until(() -> "it is noticed", () -> !log.lines().isEmpty());
                assertThat(log.lines()).allMatch(line -> line.contains("the member old runs release 0.6.0 or older"));
            }
            Await.until(
                    () -> "it is removed", () -> Members.of(first).expected().size() == 2);
        }
    }

    @Test
    void anOldEdgeNodeIsRejectedWithTheReason(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory);
                Logged log = Logged.of(EdgeLink.class.getName())) {
            cluster.startEdge(() -> List.of(cluster.system(0).address()), ROLES_OF_0_6_0);

            Await.until(
                    () -> "the reason: " + log.lines(),
                    () -> log.lines().stream().anyMatch(line -> line.contains("it runs release 0.6.0")));
            assertThat(Members.of(cluster.system(0)).edges()).isEmpty();
        }
    }

    @Test
    void aReleaseIsOnAllMembersWhenTheLastOldCoreNodeHasLeft(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(2, directory)) {
            ActorSystem<Void> edge = cluster.startEdge(0);
            List<ActorSystem<Void>> nodes = List.of(cluster.system(0), cluster.system(1), edge);
            nodes.forEach(node -> awaitAll(node, Release.V0_8_0));

            cluster.grow(roles(ROLES_OF_0_7_0));
            for (ActorSystem<Void> node : nodes) {
                Await.until(() -> "four members", () -> Members.of(node).count() == 4);
                assertThat(Members.of(node).allAtLeast(Release.V0_7_0)).isTrue();
                assertThat(Members.of(node).allAtLeast(Release.V0_8_0)).isFalse();
            }

            cluster.stop(2);
            nodes.forEach(node -> awaitAll(node, Release.V0_8_0));
        }
    }

    @Test
    void aJoiningCoreNodeNeverOverlooksAnOldEdgeNode(@TempDir Path directory) {
        AtomicBoolean watches = new AtomicBoolean();
        AtomicBoolean overlooked = new AtomicBoolean();
        try (InProcessCluster cluster = InProcessCluster.of(1, directory, system -> {
            if (watches.get()) {
                Members.onChange(
                        system,
                        () -> overlooked.compareAndSet(false, Members.of(system).allAtLeast(Release.V0_8_0)));
            }
        })) {
            cluster.startEdge(() -> List.of(cluster.system(0).address()), ROLES_OF_0_7_0);
            Await.until(
                    () -> "the edge node", () -> Members.of(cluster.system(0)).count() == 2);
            watches.set(true);

            awaitAll(cluster.grow(), Release.V0_7_0);

            assertThat(overlooked).isFalse();
        }
    }

    private static void awaitAll(ActorSystem<?> node, Release release) {
        Await.until(() -> "all members run " + release, () -> Members.of(node).allAtLeast(release));
    }
}
