package io.weir.node.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cache.PurgeService.Purged;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.ReturningNode;
import io.weir.policy.api.Caches;
import io.weir.policy.api.Caches.Purge;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ClusterPurgesTest {
    private static final Purge ALL = new Purge(Purge.Kind.ALL, "");

    @TempDir
    private Path directory;

    /** Remembers what it was told to drop. */
    private static final class RecordingCache implements Caches {
        final List<Purge> purges = new CopyOnWriteArrayList<>();
        volatile BooleanSupplier current = () -> true;

        @Override
        public void purge(String id, Purge purge) {
            purges.add(purge);
        }

        @Override
        public void trust(BooleanSupplier newCurrent, BooleanSupplier alone) {
            current = newCurrent;
        }

        @Override
        public List<Found> find(String url, int max) {
            return List.of();
        }

        @Override
        public List<Stats> stats() {
            return List.of();
        }
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void aPurgeIsAnsweredWhenAllNodesHaveDoneIt() throws Exception {
        List<RecordingCache> caches = new ArrayList<>();
        List<ClusterPurges> nodes = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.of(3, directory, system -> {
            RecordingCache cache = new RecordingCache();
            caches.add(cache);
            nodes.add(ClusterPurges.start(system, cache));
        })) {
            for (RecordingCache cache : caches) {
                Await.until(() -> cluster.system(0) + " trusts its caches", cache.current);
            }
            for (int round = 0; round < 20; round++) {
                Purge purge = new Purge(Purge.Kind.TAG, "t" + round % 2); // the same again is another purge
                Purged purged = done(nodes.get(round % 3).purge(purge));

                assertThat(purged.spread().everywhere()).as(purged.toString()).isTrue();
                int expected = round + 1;
                assertThat(caches)
                        .allSatisfy(cache ->
                                assertThat(cache.purges).hasSize(expected).endsWith(purge));
            }
        }
    }

    /** A purge that was made and has expired meanwhile is in no log any more. */
    @Test
    void aCoreOrEdgeNodeThatWasAwayForLongEmptiesItsCachesBeforeItTrustsThem() {
        List<RecordingCache> caches = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.of(1, directory, system -> {
            RecordingCache cache = new RecordingCache();
            caches.add(cache);
            ClusterPurges.start(system, cache);
        })) {
            List<ActorSystem<Void>> systems = List.of(cluster.system(0), cluster.startEdge(0));
            for (int node = 0; node < systems.size(); node++) {
                RecordingCache cache = caches.get(node);
                ClusterLog log = ClusterLog.get(systems.get(node));
                Await.until(() -> "it trusts its caches", cache.current);

                log.wasAway(Duration.ofSeconds(30));
                Await.until(() -> "it trusts them again", cache.current);
                assertThat(cache.purges).isEmpty();

                log.wasAway(ClusterPurges.MAX_ABSENCE);
                Await.until(() -> "it trusts them again", cache.current);
                assertThat(cache.purges).containsExactly(ALL);
            }
        }
    }

    @Test
    void aRemovedNodeTrustsNoCacheAndKeepsItsResponsesOnlyThroughAShortAbsence() throws Exception {
        try (ReturningNode node = new ReturningNode(directory)) {
            RecordingCache cache = new RecordingCache();
            ClusterPurges.start(node.system(), cache);
            node.join();

            node.joinAgain(() -> assertThat(cache.current.getAsBoolean()).isFalse());
            assertThat(cache.purges).isEmpty();

            node.joinAgain(() -> node.clock.advance(ClusterPurges.RETENTION));
            assertThat(cache.purges).containsExactly(ALL);
        }
    }

    @Test
    void aNodeThatJoinsTrustsItsCachesOnceItKnowsWhatWasPurged() throws Exception {
        List<RecordingCache> caches = new ArrayList<>();
        List<ClusterPurges> nodes = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.of(1, directory, system -> {
            RecordingCache cache = new RecordingCache();
            caches.add(cache);
            nodes.add(ClusterPurges.start(system, cache));
        })) {
            Await.until(
                    () -> "the first node trusts its caches", () -> nodes.get(0).caughtUp());
            done(nodes.get(0).purge(ALL));
            assertThat(caches.get(0).purges).containsExactly(ALL);
            cluster.grow();
            RecordingCache late = caches.get(1);
            Await.until(() -> "the second node trusts its caches", late.current);

            assertThat(late.purges).containsExactly(ALL);
        }
    }

    @Test
    void aNodeThatDoesNotSeeMostOfTheOthersDoesNotTrustItsCaches() {
        List<RecordingCache> caches = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.of(2, directory, system -> {
            RecordingCache cache = new RecordingCache();
            caches.add(cache);
            ClusterPurges.start(system, cache);
        })) {
            Await.until(() -> "the first node trusts its caches", caches.getFirst().current);
            cluster.silence(1);

            Await.until(
                    () -> "it no longer does", () -> !caches.getFirst().current.getAsBoolean());
        }
    }
}
