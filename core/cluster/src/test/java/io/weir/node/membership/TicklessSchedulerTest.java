package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.typesafe.config.ConfigFactory;
import io.weir.policy.api.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.apache.pekko.event.NoLogging;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.concurrent.ExecutionContext;

class TicklessSchedulerTest {
    private static final Duration SOON = Duration.ofMillis(1);
    private static final Duration NEVER = Duration.ofDays(1);

    private final TicklessScheduler scheduler =
            new TicklessScheduler(ConfigFactory.empty(), NoLogging.getInstance(), Thread::new);
    private final ExecutionContext direct = ExecutionContexts.fromExecutor(Runnable::run);
    private final List<String> runs = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        scheduler.close();
    }

    @Test
    void aTimerIsEitherRunOrCancelled() {
        Cancellable late = scheduler.scheduleOnce(NEVER, () -> runs.add("late"), direct);
        Cancellable early = scheduler.scheduleOnce(SOON, () -> runs.add("early"), direct);
        Await.until(() -> "a run", () -> !runs.isEmpty());

        assertThat(runs).containsExactly("early");
        assertThat(List.of(early.cancel(), early.isCancelled())).containsOnly(false);
        assertThat(List.of(late.cancel(), late.isCancelled(), late.cancel())).containsExactly(true, true, false);
    }

    @Test
    void repeatsTimersOfBothKinds() {
        scheduler.scheduleAtFixedRate(SOON, SOON, () -> runs.add("rate"), direct);
        scheduler.scheduleWithFixedDelay(SOON, SOON, () -> runs.add("delay"), direct);
        Await.until(
                () -> "repeated runs",
                () -> runs.indexOf("rate") != runs.lastIndexOf("rate")
                        && runs.indexOf("delay") != runs.lastIndexOf("delay"));
    }

    /** Pekko's task schedules its next run, and would report any other exception as a failure. */
    @Test
    void aRepeatingTimerEndsQuietlyWhenTheSchedulerCloses() {
        List<Runnable> due = new ArrayList<>();
        scheduler.scheduleWithFixedDelay(
                Duration.ZERO, NEVER, () -> runs.add("last"), ExecutionContexts.fromExecutor(due::add));
        scheduler.close();

        assertThatNoException().isThrownBy(due.getFirst()::run);
        assertThat(runs).containsExactly("last");
    }

    @Test
    void closingRunsTheTimeoutsOfPendingRequestsAndRejectsNewTimers() {
        Scheduler.TaskRunOnClose timeout = () -> runs.add("timeout");
        scheduler.scheduleOnce(NEVER, timeout, direct);
        scheduler.scheduleOnce(NEVER, timeout, direct).cancel();
        scheduler.scheduleOnce(NEVER, () -> runs.add("other"), direct);
        scheduler.close();

        assertThat(runs).containsExactly("timeout");
        assertThatIllegalStateException().isThrownBy(() -> scheduler.scheduleOnce(Duration.ZERO, timeout, direct));
    }
}
