package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.TestClock;
import io.weir.policy.api.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ChangeQueueTest {
    @Test
    void aChangeThatHasWaitedTooLongIsRejectedAndCostsNothing() {
        TestClock clock = new TestClock();
        List<Runnable> worker = new ArrayList<>();
        List<List<String>> applied = new ArrayList<>();
        List<String> expired = new CopyOnWriteArrayList<>();
        ChangeQueue<String> queue =
                new ChangeQueue<>(clock, worker::add, (one, other) -> one.charAt(0) == other.charAt(0), applied::add);
        for (String change : List.of("a1", "late", "b", "a2")) {
            queue.add(change, Duration.ofHours(change.equals("late") ? 1 : 3), () -> expired.add(change));
        }

        clock.advance(Duration.ofHours(2));
        Await.until(() -> "it is rejected while the worker is busy", () -> !expired.isEmpty());
        worker.forEach(Runnable::run);

        assertThat(expired).containsExactly("late");
        assertThat(applied).containsExactly(List.of("a1", "a2"), List.of("b"));
    }
}
