package io.weir.node.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class OnDemandTaskTest {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private record Scheduled(Runnable task, Duration delay) {}

    private final List<Scheduled> scheduled = new ArrayList<>();
    private BooleanSupplier work = () -> false;
    private final PeriodicWork timers = new PeriodicWork();
    private int runs;

    private final OnDemandTask timer = new OnDemandTask(
            "on-demand-test",
            INTERVAL,
            OnDemandTask.Scheduler.listed(timers, (task, delay) -> {
                Scheduled entry = new Scheduled(task, delay);
                scheduled.add(entry);
                return () -> scheduled.remove(entry);
            }),
            () -> {
                runs++;
                return work.getAsBoolean();
            });

    private void runAll() {
        while (!scheduled.isEmpty()) {
            scheduled.removeFirst().task().run();
        }
    }

    @Test
    void mergesWakeUpsAndIsListedOnlyWhileItRuns() {
        assertThat(scheduled).isEmpty();
        timer.wake();
        timer.wake();
        assertThat(timers.all()).containsEntry("on-demand-test", INTERVAL);
        runAll();
        assertThat(runs).isOne();
        assertThat(timers.all()).doesNotContainKey("on-demand-test");
    }

    @Test
    void runsAgainAfterRemainingWorkAFailureOrAWakeUpDuringTheRun() {
        work = () -> {
            if (runs == 2) {
                throw new IllegalStateException("the disk is full");
            } else if (runs == 3) {
                timer.wake();
            }
            return runs == 1;
        };
        timer.wake();
        runAll();
        assertThat(runs).isEqualTo(4);
    }

    @Test
    void keepsOnlyTheEarliestDeadline() {
        timer.wakeAfter(Duration.ofHours(2));
        timer.wakeAfter(Duration.ofHours(1));
        timer.wakeAfter(Duration.ofHours(3));
        assertThat(scheduled).map(Scheduled::delay).containsExactly(Duration.ofHours(1));
        runAll();
        timer.wakeAfter(Duration.ofHours(3));
        runAll();
        assertThat(runs).isEqualTo(2);
    }
}
