package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DeferredLiftsTest {
    private final Map<String, String> inForce = new HashMap<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private boolean current;

    private final DeferredLifts lifts = new DeferredLifts(
            texts -> texts.forEach((id, text) -> inForce.compute(id, (same, before) -> text.isEmpty() ? null : text)),
            "ended"::equals,
            () -> current,
            (task, delay) -> {
                timers.add(task);
                return () -> {};
            });

    @BeforeEach
    void restrict() {
        lifts.changed(Map.of("old", "text"));
    }

    @Test
    void anEntryThatHasEndedIsALiftUnlessItIsNew() {
        lifts.changed(Map.of("old", "ended", "new", "ended"));
        assertThat(inForce).isEqualTo(Map.of("old", "text", "new", "ended"));
    }

    @Test
    void aNodeThatIsCurrentLiftsAtOnce() {
        current = true;
        lifts.changed(Map.of("old", ""));
        assertThat(inForce).isEmpty();
        assertThat(timers).isEmpty();
    }

    @Test
    void aNodeThatIsBehindAddsAtOnceAndLiftsWhenItHasCaughtUp() {
        lifts.changed(Map.of("old", "", "new", "text"));
        timers.remove().run();
        assertThat(inForce).containsOnlyKeys("old", "new");
        current = true;
        timers.remove().run();
        assertThat(inForce).containsOnlyKeys("new");
        assertThat(timers).isEmpty();
    }

    @Test
    void aRestrictionThatReturnsCancelsItsLift() {
        lifts.changed(Map.of("old", ""));
        lifts.changed(Map.of("old", "again"));
        current = true;
        timers.remove().run();
        assertThat(inForce).isEqualTo(Map.of("old", "again"));
    }
}
