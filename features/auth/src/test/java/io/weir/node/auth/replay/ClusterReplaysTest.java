package io.weir.node.auth.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.auth.ReplayDetector.Mark;
import io.weir.node.auth.ReplayDetector.Seen;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
final class ClusterReplaysTest {
    private static final int MARKS = 60;

    @Test
    void whatCameToOneNodeIsKnownToAllAlsoWhenItIsGone(@TempDir Path directory) {
        List<ClusterReplays> nodes = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.of(3, directory, start(nodes))) {
            awaitVotes(nodes);
            for (int i = 0; i < MARKS; i++) {
                assertThat(show(nodes.get(i % 3), mark(i))).as("mark %d", i).isEqualTo(Seen.FIRST);
                assertThat(show(nodes.get((i + 1) % 3), mark(i))).isEqualTo(Seen.AGAIN);
            }
            cluster.kill(2);
            for (int i = 0; i < MARKS; i++) {
                assertThat(show(nodes.get(i % 2), mark(i))).as("after a death").isEqualTo(Seen.AGAIN);
            }
            assertThat(show(nodes.getFirst(), mark(MARKS)))
                    .as("two of three are enough")
                    .isEqualTo(Seen.FIRST);
        }
    }

    @Test
    void edgeNodeUsesTheVotesOfTheCoreNodes(@TempDir Path directory) {
        List<ClusterReplays> nodes = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.of(1, directory, start(nodes))) {
            awaitVotes(nodes);
            cluster.startEdge(0);
            awaitVotes(nodes);
            assertThat(show(nodes.get(1), mark(1))).isEqualTo(Seen.FIRST);
            assertThat(show(nodes.get(0), mark(1))).isEqualTo(Seen.AGAIN);
            assertThat(show(nodes.get(0), mark(2))).isEqualTo(Seen.FIRST);
            assertThat(show(nodes.get(1), mark(2))).isEqualTo(Seen.AGAIN);
        }
    }

    @Test
    void ofManyWhoShowTheSameAtTheSameTimeAtMostOneIsTheFirst(@TempDir Path directory) {
        List<ClusterReplays> nodes = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.of(3, directory, start(nodes))) {
            awaitVotes(nodes);
            for (int i = 0; i < MARKS; i++) {
                Mark mark = mark(i);
                List<CompletableFuture<Seen>> all = new ArrayList<>();
                for (int j = 0; j < 9; j++) {
                    all.add(asked(nodes.get(j % 3), mark));
                }
                List<Seen> seen = all.stream().map(ClusterReplaysTest::answer).toList();
                assertThat(Collections.frequency(seen, Seen.FIRST))
                        .as("%s", seen)
                        .isLessThanOrEqualTo(1);
                assertThat(show(nodes.getFirst(), mark)).isEqualTo(Seen.AGAIN);
            }
            assertThat(cluster.system(0)).isNotNull();
        }
    }

    @Test
    void aNodeThatHasNoMajorityLetsNothingThrough(@TempDir Path directory) {
        List<ClusterReplays> nodes = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.of(2, directory, start(nodes))) {
            awaitVotes(nodes);
            assertThat(cluster.silence(1)).isNotNull();
            assertThat(show(nodes.getFirst(), mark(1))).isEqualTo(Seen.UNKNOWN);
        }
    }

    /** The others have not asked it yet, and a majority of theirs may do without it. */
    @Test
    void aNodeThatIsNoMemberYetDecidesNothingByItself(@TempDir Path directory) {
        List<Seen> seen = new ArrayList<>();
        List<ClusterReplays> nodes = new ArrayList<>();
        Consumer<ActorSystem<Void>> ask = system -> {
            start(nodes).accept(system);
            seen.add(show(nodes.getLast(), mark(1)));
        };
        try (InProcessCluster cluster = InProcessCluster.of(1, directory, ask)) {
            assertThat(seen).containsExactly(Seen.UNKNOWN);
            awaitVotes(nodes);
            assertThat(show(nodes.getFirst(), mark(1))).isEqualTo(Seen.FIRST);
            assertThat(cluster.system(0)).isNotNull();
        }
    }

    @Test
    void aRequestThatIsOlderThanTheNodesMayHaveComeBefore(@TempDir Path directory) {
        List<ClusterReplays> nodes = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.of(1, directory, start(nodes))) {
            awaitVotes(nodes);
            long now = System.currentTimeMillis() / 1000;
            assertThat(show(nodes.getFirst(), new Mark(1, 1, now - 600, 0, now + 600)))
                    .isEqualTo(Seen.UNKNOWN);
            assertThat(show(nodes.getFirst(), new Mark(1, 2, now + 60, 600, now + 600)))
                    .as("the clock that says so may be far ahead")
                    .isEqualTo(Seen.UNKNOWN);
            assertThat(show(nodes.getFirst(), new Mark(1, 3, now + 60, 30, now + 600)))
                    .isEqualTo(Seen.FIRST);
            assertThat(cluster.system(0)).isNotNull();
        }
    }

    private static Consumer<ActorSystem<Void>> start(List<ClusterReplays> nodes) {
        return system -> nodes.add(ClusterReplays.start(system));
    }

    /** Until all know each other: before that some are not asked. */
    private static void awaitVotes(List<ClusterReplays> nodes) {
        for (ClusterReplays node : nodes) {
            long[] number = {0};
            Await.until(() -> "all answer", () -> {
                Mark mark = new Mark(System.identityHashCode(node), ++number[0], later(), 0, later());
                return show(node, mark) == Seen.FIRST
                        && nodes.stream().allMatch(other -> show(other, mark) == Seen.AGAIN);
            });
        }
    }

    /** A time after all of them have begun. */
    private static long later() {
        return System.currentTimeMillis() / 1000 + 60;
    }

    private static Mark mark(int number) {
        return new Mark(7, number, later(), 0, later());
    }

    private static Seen show(ClusterReplays node, Mark mark) {
        return answer(asked(node, mark));
    }

    private static CompletableFuture<Seen> asked(ClusterReplays node, Mark mark) {
        CompletableFuture<Seen> reply = new CompletableFuture<>();
        node.check(mark, Runnable::run, reply::complete);
        return reply;
    }

    private static Seen answer(CompletableFuture<Seen> asked) {
        return asked.orTimeout(Await.SECONDS, TimeUnit.SECONDS).join();
    }
}
