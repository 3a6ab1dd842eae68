package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.support.ReplicationResult;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.ScriptedFailureDetector;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class EdgeNodeTest {
    private final Map<Address, SharedEntries> entries = new ConcurrentHashMap<>();
    private final Map<Address, Map<String, String>> seen = new ConcurrentHashMap<>();

    @TempDir
    private Path folder;

    @Test
    void sharesDataThroughAnyCoreNodeAndHasNoVote() {
        try (InProcessCluster cluster = InProcessCluster.of(3, folder, this::startEntries)) {
            ActorSystem<?> core = cluster.system(0);
            // More than fits in one message.
            for (int i = 0; i < 300; i++) {
                entries(core).publish("old-" + i, "x".repeat(1000));
            }
            Await.until(() -> "the home has them", () -> seen(cluster.system(2)).size() == 300);
            ActorSystem<?> edge = cluster.startEdge(2);
            Await.until(() -> "the edge node has caught up", entries(edge)::caughtUp);
            assertThat(seen(edge)).isEqualTo(seen(core));
            Await.until(() -> "it is a member", () -> Members.of(core).edges().size() == 1);
            assertThat(Members.of(edge).cores()).isEqualTo(Members.of(core).cores());
            assertThat(Members.of(edge).voters()).hasSize(3);

            AtomicReference<Map<String, String>> followed = new AtomicReference<>(Map.of());
            value(edge).subscribe(map -> followed.set(map.getEntries()));
            exchange(core, edge, followed, "first");

            cluster.kill(2);
            Await.until(
                    () -> "it has another home",
                    () -> Members.of(edge).cores().size() == 2
                            && Members.of(edge).seesMajority());
            exchange(core, edge, followed, "second");

            cluster.silence(1);
            Await.until(() -> "it is isolated", () -> Home.get(edge).address().isEmpty());
            assertThat(Members.of(edge).isIsolated()).isTrue();
            assertThat(Members.of(core).seesMajority())
                    .as("one of two core nodes")
                    .isFalse();
            assertThatThrownBy(() -> join(put(edge, "third"))).hasCauseInstanceOf(NotReplicatedException.class);
            assertThat(join(entries(edge).put("third", "x")).stored()).isFalse();
            assertThat(join(value(edge).local()).orElseThrow().getEntries()).isEqualTo(followed.get());
        }
    }

    @Test
    void waitsWhileTheCoreNodesHaveNoMajorityAndIsRemovedWhenItsProcessEnds() {
        try (InProcessCluster cluster = InProcessCluster.of(1, folder, this::startEntries)) {
            ActorSystem<?> core = cluster.system(0);
            ActorSystem<?> edge = cluster.startEdge(0);
            Await.until(() -> "it has caught up", entries(edge)::caughtUp);

            assertThatALostChangeIsRepaired(core, edge);

            cluster.grow();
            // The failure detectors are wrong, and so the log can go on.
            List<Address> cores = List.of(core.address(), cluster.system(1).address());
            cores.forEach(suspect -> ScriptedFailureDetector.ended(suspect, Duration.ZERO));
            Await.until(
                    () -> "it is isolated",
                    () -> Members.of(edge).isIsolated() && !entries(edge).caughtUp());
            entries(core).publish("missed", "x");
            Await.until(() -> "it is stored", () -> seen(core).containsKey("missed"));
            cores.forEach(ScriptedFailureDetector::started);
            Await.until(() -> "it has caught up again", entries(edge)::caughtUp);
            assertThat(seen(edge)).containsKey("missed");

            edge.terminate();
            Await.until(() -> "it is removed", () -> Members.of(core).edges().isEmpty());
        }
    }

    /** The home's copy moves on without the edge node, as if its message had been lost. */
    private void assertThatALostChangeIsRepaired(ActorSystem<?> core, ActorSystem<?> edge) {
        ClusterLog log = ClusterLog.get(core);
        Set<Address> followers = EdgeRoster.edgesOf(core);
        EdgeRoster.setEdgesOf(core, Set.of());
        assertThat(join(entries(core).store(Map.of("lost", "x")))).isTrue();
        // Listeners get a change before the position moves, and before it is passed on.
        join(log.catchUp(ClusterLog.TIMEOUT));
        assertThat(seen(core)).containsKey("lost");
        EdgeRoster.setEdgesOf(core, followers);
        Await.until(() -> "it is fetched", () -> ClusterLog.get(edge).position().equals(log.position()));
        assertThat(seen(edge)).containsKey("lost");
    }

    /** Changes in both directions are applied on the other side when they complete. */
    private void exchange(
            ActorSystem<?> core, ActorSystem<?> edge, AtomicReference<Map<String, String>> followed, String id) {
        ReplicationResult result = join(entries(core).put(id, "x"));
        assertThat(result.applied()).contains("edge-0");
        assertThat(seen(edge)).containsEntry(id, "x");
        assertThat(join(entries(edge).remove(id)).stored()).isTrue();
        assertThat(seen(core)).doesNotContainKey(id);
        assertThat(seen(edge)).doesNotContainKey(id);

        assertThat(join(put(core, id))).isEqualTo(WriteQuorum.EVERY_NODE);
        assertThat(followed.get()).containsKey(id);
        join(put(edge, id + " of the edge"));
        assertThat(join(value(core).local()).orElseThrow().getEntries()).containsKeys(id, id + " of the edge");
    }

    private static CompletionStage<WriteQuorum> put(ActorSystem<?> system, String key) {
        return value(system).update(map -> map.put(ReplicatedValue.self(system), key, "x"));
    }

    private static ReplicatedValue<LWWMap<String, String>> value(ActorSystem<?> system) {
        return new ReplicatedValue<>(system, LWWMapKey.create("test"), LWWMap.create());
    }

    private void startEntries(ActorSystem<Void> system) {
        Map<String, String> own = seen(system);
        entries.put(system.address(), SharedEntries.start(system, "test", texts -> {
            own.putAll(texts);

            own.values().removeIf(String::isEmpty);
        }));
    }

    private SharedEntries entries(ActorSystem<?> system) {
        return Objects.requireNonNull(entries.get(system.address()));
    }

    private Map<String, String> seen(ActorSystem<?> system) {
        return seen.computeIfAbsent(system.address(), _ -> new ConcurrentHashMap<>());
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
