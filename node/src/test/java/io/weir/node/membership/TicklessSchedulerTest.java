package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.typesafe.config.ConfigFactory;
import io.weir.policy.api.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.apache.pekko.event.NoLogging;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scala.Function0;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;
import scala.runtime.BoxedUnit;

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

    @ParameterizedTest
    @CsvSource({"0, 1000, 1000", "7003, 1000, 997", "7499, 500, 1", "7003, 300, 300", "7003, 1200, 1200"})
    void repeatingTimersEndAtMultiplesOfHalfASecond(long nowMillis, long delayMillis, long waitMillis) {
        assertThat(TicklessScheduler.aligned(nowMillis * 1_000_000, delayMillis * 1_000_000))
                .isEqualTo(waitMillis * 1_000_000);
    }

    /** A timeout that came early would end a wait that others rely on. */
    @Test
    void onlyRepeatingTasksAreRecognized() {
        List<Boolean> repeating = new CopyOnWriteArrayList<>();
        ExecutionContext noting = ExecutionContexts.fromExecutor(task -> repeating.add(scheduler.isRepeating(task)));

        scheduler.scheduleOnce(Duration.ZERO, () -> {}, noting);
        scheduler.scheduleOnce(Duration.ZERO, ActorRef.noSender(), "message", noting, ActorRef.noSender());
        scheduler.scheduleOnce(FiniteDuration.fromNanos(0L), (Function0<BoxedUnit>) () -> BoxedUnit.UNIT, noting);
        scheduler.scheduleWithFixedDelay(Duration.ZERO, NEVER, () -> {}, noting);

        assertThat(repeating).containsExactly(false, false, false, true);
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
