package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.state.NodeCalls;
import io.weir.node.testkit.LocalCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CursorPullTest {

    private static final NodeCalls.Topic<Integer, String> NEXT =
            new NodeCalls.Topic<>("next", Integer.class, String.class);

    private final List<Runnable> timers = new ArrayList<>();
    private final LocalCalls network = new LocalCalls("none");
    private boolean relayed = true;

    /** A page has one item. */
    private final class Node implements CursorPull.Store<Integer> {
        final List<String> items = new ArrayList<>();
        boolean full;
        final LocalCalls calls;

        final CursorPull<Integer> pull;

        Node(String name) {
            network.remove();
            calls = network.join(name);
            calls.serve(NEXT, at -> CompletableFuture.completedFuture(at < items.size() ? items.get(at) : ""));
            Duration minute = Duration.ofMinutes(1);
            pull = new CursorPull<>(
                    new CursorPull.Settings<>("items", "items-sync", 0, minute, minute, relayed),
                    calls,
                    (task, _) -> {
                        timers.add(task);
                        return () -> timers.remove(task);
                    },
                    this);
            pull.start();
        }

        void produce(String item) {
            items.add(item);
            pull.changed();
        }

        @Override
        public CompletionStage<CursorPull.Page<Integer>> pull(String node, Integer cursor, int page) {
            return calls.call(node, NEXT, cursor, Duration.ZERO).thenApply(item -> {
                if (full) {
                    throw new IllegalStateException("the disk is full");
                }
                if (!item.isEmpty() && !items.contains(item)) {
                    items.add(item);
                }
                return new CursorPull.Page<>(item.isEmpty() ? cursor : cursor + 1, !item.isEmpty());
            });
        }

        @Override
        public CompletionStage<?> save() {
            return CompletableFuture.completedFuture(true);
        }
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            List<Runnable> due = List.copyOf(timers);
            timers.clear();
            due.forEach(Runnable::run);
        }
    }

    private void settle() {
        tick(10);
        assertThat(timers).as("timers of an idle cluster").isEmpty();
    }

    @Test
    void coreNodesPullOnlyFromANodeThatHasProducedSomething() {
        relayed = false;

        List<Node> cores = List.of(new Node("a"), new Node("b"));
        Node edge = new Node("edge-1");
        Node other = new Node("edge-2");
        settle();
        List.of(cores.get(0), cores.get(1), edge, other).forEach(node -> node.calls.takeCalls());

        edge.produce("x");
        settle();
        assertThat(edge.calls.takeCalls()).containsExactly("items-changed a", "items-changed b");
        assertThat(cores).allSatisfy(core -> {
            assertThat(core.items).containsExactly("x");
            assertThat(core.calls.takeCalls()).containsOnly("next edge-1");
        });
        assertThat(other.items).isEmpty();
        assertThat(other.calls.takeCalls()).isEmpty();
    }

    @Test
    void anEdgeNodeAnnouncesToOneCoreNodeWhichPassesItOn() {
        List<Node> cores = List.of(new Node("a"), new Node("b"), new Node("c"));
        Node edge = new Node("edge");
        settle();
        edge.calls.takeCalls();

        edge.produce("x");
        settle();

        assertThat(edge.calls.takeCalls()).singleElement().asString().startsWith("items-changed");
        assertThat(cores).allSatisfy(core -> assertThat(core.items).containsExactly("x"));
    }

    @Test
    void whatACoreNodeHasNotPassedOnBeforeItsEndIsPulledFromTheEdgeNodeAgain() {
        List<Node> cores = new ArrayList<>(List.of(new Node("a"), new Node("b"), new Node("c")));
        Node edge = new Node("edge");
        settle();

        edge.produce("x");
        tick(1);
        List<Node> first = cores.stream().filter(core -> !core.items.isEmpty()).toList();
        assertThat(first).hasSize(1);
        first.getFirst().calls.remove();
        cores.removeAll(first);
        settle();

        assertThat(cores).allSatisfy(core -> assertThat(core.items).containsExactly("x"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aCoreNodeThatCannotStoreKeepsNothingFromTheOther(int broken) {
        List<Node> cores = List.of(new Node("a"), new Node("b"));
        Node edge = new Node("edge");
        settle();

        cores.get(broken).full = true;
        edge.produce("x");
        tick(3);
        assertThat(cores.get(1 - broken).items).containsExactly("x");

        cores.get(broken).full = false;
        settle();
        assertThat(cores.get(broken).items).containsExactly("x");
    }

    @Test
    void aCoreNodeThatWasAwayOrIsNewGetsWhatItHasMissed() {
        Node a = new Node("a");
        Node b = new Node("b");
        Node stays = new Node("edge-1");
        Node dies = new Node("edge-2");
        settle();
        b.calls.reachable(false);
        dies.produce("x");
        settle();
        dies.calls.remove();
        settle();
        b.calls.reachable(true);
        settle();
        assertThat(b.items).containsExactly("x");

        a.calls.reachable(false);
        stays.produce("y");
        settle();
        a.calls.reachable(true);
        Node c = new Node("c");
        settle();
        assertThat(List.of(a, b, c)).allSatisfy(core -> assertThat(core.items).containsExactlyInAnyOrder("x", "y"));
    }

    @Test
    void aPromotedNodeHasAllWhenItHasCaughtUpAndFailsWithoutAnotherCoreNode() {
        Node core = new Node("a");
        for (int i = 0; i < 100; i++) {
            core.produce("item " + i);
        }
        assertThat(core.pull.catchUp()).isCompletedExceptionally();

        Node promoted = new Node("b");
        assertThat(promoted.pull.catchUp()).isCompleted();
        assertThat(promoted.items).isEqualTo(core.items);
    }

    @Test
    void aLongBacklogIsPulledInSeveralRounds() {
        Node core = new Node("a");
        Node edge = new Node("edge");
        for (int i = 0; i < 100; i++) {
            edge.produce("item " + i);
        }
        settle();
        assertThat(core.items).isEqualTo(edge.items);
    }
}
