package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.Members;
import io.weir.node.state.NodeCalls;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.Address;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class JoinWatchTest {
    @Test
    void aJoiningNodeStartsOverOnlyIfNoMemberHasIt(@TempDir Path directory) {
        List<NodeCalls> nodes = new ArrayList<>();
        List<Address> startedOver = new CopyOnWriteArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.of(2, directory, system -> {
            NodeCalls calls = ClusterCalls.start(system);
            nodes.add(calls);
            JoinWatch.start(system, calls, () -> startedOver.add(system.address()));
        })) {
            // An unreachable member keeps newcomers joining.
            cluster.silence(1);
            Await.until(
                    () -> "it is unreachable",
                    () -> !Members.of(cluster.system(0)).seesMajority());
            cluster.join("");
            Await.until(
                    () -> "it is admitted",
                    () -> Members.of(cluster.system(0)).count() == 3
                            && Members.of(cluster.system(1)).count() == 3);
            NodeCalls first = nodes.getFirst();
            for (String id : List.of(Members.id(Members.of(cluster.system(1)).self()), "another")) {
                assertThat(first.call(first.self(), JoinWatch.IS_MEMBER, id, Duration.ofSeconds(Await.SECONDS))
                                .toCompletableFuture()
                                .join())
                        .isEqualTo(!id.equals("another"));
            }

            // It takes three denials in a row, and the third reply is a confirmation.

            AtomicInteger asked = new AtomicInteger();
            first.serve(JoinWatch.IS_MEMBER, _ -> CompletableFuture.completedFuture(asked.incrementAndGet() == 3));
            Await.until(() -> "it starts over", () -> !startedOver.isEmpty());
            assertThat(asked).hasValueGreaterThanOrEqualTo(6);
            assertThat(startedOver).containsExactly(cluster.system(1).address());
        }
    }

    @Test
    void itsCallsAreAlsoSentToAMemberThatIsReportedAsUnreachable(@TempDir Path directory) {
        List<ClusterCalls> nodes = new ArrayList<>();
        try (InProcessCluster cluster =
                InProcessCluster.of(2, directory, system -> nodes.add(ClusterCalls.start(system)))) {
            String silent = nodes.get(1).self();
            cluster.silence(1);
            Await.until(
                    () -> "it is unreachable",
                    () -> !Members.of(cluster.system(0)).seesMajority());
            Duration timeout = Duration.ofMillis(50);

            assertThat(nodes.get(0).call(silent, JoinWatch.IS_MEMBER, "id", timeout))
                    .failsWithin(Duration.ofSeconds(Await.SECONDS))
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(IOException.class);
            assertThat(nodes.get(0).tryingAll().call(silent, JoinWatch.IS_MEMBER, "id", timeout))
                    .failsWithin(Duration.ofSeconds(Await.SECONDS))
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(TimeoutException.class);
        }
    }
}
