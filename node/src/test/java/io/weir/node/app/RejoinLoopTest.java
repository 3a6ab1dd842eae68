package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.TestClock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RejoinLoopTest {
    private final List<String> events = new ArrayList<>();

    /** Ends as removed by the others unless it is told to leave. */
    private final class FakeNode implements RejoinLoop.Node {
        private final String name;
        private final Runnable running;
        private boolean leaves;

        FakeNode(String name, Runnable running) {
            this.name = name;
            this.running = running;
        }

        @Override
        public int run() {
            events.add(name + " runs");
            running.run();
            return leaves ? 0 : WeirNode.REMOVED_BY_OTHERS;
        }

        @Override
        public void leave() {
            leaves = true;
            events.add(name + " leaves");
        }

        @Override
        public void abort() {
            leaves = true;
            events.add(name + " aborts");
        }
    }

    @Test
    void aStopReachesTheNodeThatTookTheRemovedOnesPlace() throws IOException {
        List<RejoinLoop> all = new ArrayList<>();
        RejoinLoop rejoining = new RejoinLoop(new FakeNode("first", () -> {}), true, true, new TestClock());
        all.add(rejoining);

        int ended = rejoining.run(() -> new FakeNode("second", () -> all.get(0).stop()));

        assertThat(ended).isZero();
        assertThat(events).containsExactly("first runs", "second runs", "second leaves");
    }

    @Test
    void aNodeThatIsRemovedAgainAndAgainWaitsLongerEachTime() {
        assertThat(IntStream.rangeClosed(1, 8)
                        .mapToObj(removals -> RejoinLoop.pause(removals).toSeconds()))
                .containsExactly(0L, 0L, 2L, 4L, 8L, 16L, 16L, 16L);
    }

    @Test
    void aStopBetweenTwoNodesEndsTheNextOneAtOnce() throws IOException {
        List<RejoinLoop> all = new ArrayList<>();
        RejoinLoop rejoining = new RejoinLoop(new FakeNode("first", () -> {}), true, true, new TestClock());
        all.add(rejoining);

        int ended = rejoining.run(() -> {
            all.get(0).stop(); // the signal comes while the next node is made
            return new FakeNode("second", () -> {});
        });

        assertThat(ended).isZero();
        assertThat(events).containsExactly("first runs", "first leaves", "second leaves", "second runs");
    }

    @Test
    void anAbortBetweenTwoNodesIsNoOrderlyStop() throws IOException {
        RejoinLoop rejoining = new RejoinLoop(new FakeNode("first", () -> {}), true, true, new TestClock());

        rejoining.run(() -> {
            rejoining.abort();
            return new FakeNode("second", () -> {});
        });

        assertThat(events).containsExactly("first runs", "first aborts", "second aborts", "second runs");
    }
}
