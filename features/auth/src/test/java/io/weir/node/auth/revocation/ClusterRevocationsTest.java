package io.weir.node.auth.revocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.auth.Revocations.Kind;
import io.weir.node.auth.revocation.RevocationService.Revocation;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Command;
import io.weir.node.support.ReplicationResult;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.Logged;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.Address;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ClusterRevocationsTest {
    /** With 100,000 it takes ten seconds on two cores. */
    private static final int MANY = Scale.of(3_000, 20_000);

    @TempDir
    private Path directory;

    @Test
    void aRevocationHoldsOnEveryNodeWhenItIsAnsweredAndSoDoesTakingItBack() throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            List<ClusterRevocations> nodes = start(cluster, 3);
            long before = nodes.get(2).index().version();

            ReplicationResult spread = done(nodes.get(0).revoke(Kind.TOKEN, "id-1", Optional.empty(), "ops"));

            assertThat(spread.everywhere()).as(spread.toString()).isTrue();
            assertThat(spread.applied()).hasSize(3);
            assertThat(nodes).allMatch(node -> node.index().isRevoked(Kind.TOKEN, "id-1"));
            assertThat(nodes).noneMatch(node -> node.index().isRevoked(Kind.SESSION, "id-1"));
            assertThat(nodes).noneMatch(node -> node.index().isRevoked(Kind.TOKEN, "id-2"));
            assertThat(nodes.get(2).index().version()).isGreaterThan(before);
            assertThat(nodes.get(1).list(Optional.empty(), "", 10))
                    .extracting(Revocation::value, Revocation::by)
                    .containsExactly(org.assertj.core.groups.Tuple.tuple("id-1", "ops"));

            ReplicationResult back = done(nodes.get(1).restore(nodes.get(1).idOf(Kind.TOKEN, "id-1")));
            assertThat(back.everywhere()).isTrue();
            assertThat(nodes).noneMatch(node -> node.index().isRevoked(Kind.TOKEN, "id-1"));
        }
    }

    @Test
    void nodesThatStartTheirPartBeforeTheyAreMembersCatchUpWhenTheyAre() {
        List<ClusterRevocations> nodes = new ArrayList<>();
        try (InProcessCluster cluster =
                InProcessCluster.of(2, directory, system -> nodes.add(ClusterRevocations.start(system)))) {
            for (int i = 0; i < 2; i++) {
                ClusterRevocations node = nodes.get(i);
                Await.until(() -> cluster.system(0) + " has caught up", node::caughtUp);
            }
        }
    }

    @Test
    void aNodeThatJoinsHasEverythingWhenItSaysThatItHasCaughtUp() throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ClusterRevocations first = start(cluster, 1).getFirst();
            for (int i = 0; i < 50; i++) {
                done(first.revoke(Kind.CONSUMER, "consumer-" + i, Optional.empty(), "ops"));
            }
            cluster.grow();
            ClusterRevocations late = ClusterRevocations.start(cluster.system(1));
            done(late.whenCaughtUp());
            assertThat(late.caughtUp()).isTrue();
            assertThat(late.count()).isEqualTo(50);
            assertThat(late.index().isRevoked(Kind.CONSUMER, "consumer-49")).isTrue();
        }
    }

    @Test
    void whoeverDoesNotAnswerIsNamedAndTheOthersHaveIt() throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            List<ClusterRevocations> nodes = start(cluster, 3);
            Address silent = cluster.silence(2);
            ReplicationResult spread = done(nodes.get(0).revoke(Kind.SESSION, "s", Optional.empty(), "ops"));
            assertThat(spread.stored()).isTrue();
            assertThat(spread.everywhere()).isFalse();
            assertThat(spread.missing()).containsExactly(silent.hostPort().replaceFirst("^[^@]*@", ""));
            assertThat(spread.applied()).hasSize(2);
            assertThat(nodes.get(1).index().isRevoked(Kind.SESSION, "s")).isTrue();
        }
    }

    @Test
    void revocationsSurviveTheEndOfTheWholeCluster() throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ClusterRevocations node = start(cluster, 1).getFirst();
            done(node.revoke(Kind.API_KEY, "ab".repeat(32), Optional.empty(), "ops"));
        }
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ClusterRevocations node = start(cluster, 1).getFirst();
            assertThat(node.index().isRevoked(Kind.API_KEY, "ab".repeat(32))).isTrue();
        }
    }

    @Test
    void manyRevocationsReachANodeThatJoins() throws Exception {
        Map<String, String> many = new HashMap<>();
        for (int i = 0; i < MANY; i++) {
            String value = "token-" + i + "-0123456789-0123456789-0123456789";
            String id = RevocationCodec.id(Kind.TOKEN, value);
            many.put(
                    id,
                    RevocationCodec.of(new Revocation(
                            id,
                            Kind.TOKEN,
                            value,
                            Instant.now(),
                            Optional.of(Instant.ofEpochSecond(4_000_000_000L)),
                            "ops")));
        }
        try (InProcessCluster cluster = InProcessCluster.of(2, directory);
                Logged log = Logged.of("org.apache.pekko.remote")) {
            ClusterRevocations first = start(cluster, 2).get(1);
            long began = System.nanoTime();
            ClusterLog.get(cluster.system(0)).publish(Command.of("revocations", many));
            Await.until(() -> "the first has all: " + first.count(), () -> first.count() == many.size());
            long held = System.nanoTime();
            cluster.grow();
            ClusterRevocations late = ClusterRevocations.start(cluster.system(2));
            done(late.whenCaughtUp());
            System.out.printf(
                    "%d revocations: written in %d ms, a joining node has them in %d ms%n",
                    MANY, (held - began) / 1_000_000, (System.nanoTime() - held) / 1_000_000);
            assertThat(late.count()).isEqualTo(many.size());
            assertThat(done(late.revoke(Kind.TOKEN, "one more", Optional.empty(), "ops"))
                            .everywhere())
                    .isTrue();
            assertThat(log.lines()).noneMatch(line -> line.contains("oversized"));
        }
    }

    private static List<ClusterRevocations> start(InProcessCluster cluster, int size) {
        List<ClusterRevocations> nodes = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            nodes.add(ClusterRevocations.start(cluster.system(i)));
        }
        nodes.forEach(node -> Await.until(() -> "a node has caught up", node::caughtUp));
        return nodes;
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(120, java.util.concurrent.TimeUnit.SECONDS);
    }
}
