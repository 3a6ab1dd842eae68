package io.weir.node.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MailboxTest {
    private final Mailbox mailbox = new Mailbox("test-mailbox", new PeriodicWork());
    private final List<String> ran = new CopyOnWriteArrayList<>();
    private int count;

    @AfterEach
    void stop() {
        mailbox.stop();
    }

    /** Each sender waits for its task, so the thread falls asleep again and again. */
    @Test
    void missesNoTaskOrTimerThatArrivesWhileItFallsAsleep() {
        IntStream.range(0, 40_000).parallel().forEach(i -> {
            CompletableFuture<Integer> done = new CompletableFuture<>();
            Runnable task = () -> done.complete(count++);
            if (i % 3 == 0) {
                mailbox.scheduler().schedule(task, Duration.ZERO);
            } else {
                mailbox.execute(task);
            }
            done.join();
        });

        assertThat(count).isEqualTo(40_000);
    }

    @Test
    void clearsAnInterruptBeforeItSleeps() {
        mailbox.execute(() -> Thread.currentThread().interrupt());

        Await.until(
                () -> "a task without the interrupt",
                () -> !CompletableFuture.supplyAsync(
                                () -> Thread.currentThread().isInterrupted(), mailbox)
                        .join());
    }

    @Test
    void runsTimersByTheirTimeUnlessTheyAreCancelled() {
        CompletableFuture<Boolean> last = new CompletableFuture<>();
        OnDemandTask.Scheduler timers = mailbox.scheduler();
        timers.schedule(() -> ran.add("tomorrow"), Duration.ofDays(1));
        mailbox.execute(() -> {
            timers.schedule(() -> ran.add("first"), Duration.ZERO);
            timers.schedule(() -> ran.add("cancelled"), Duration.ZERO).run();
            timers.schedule(() -> ran.add("second"), Duration.ofMillis(1));
            timers.schedule(() -> last.complete(true), Duration.ofMillis(5));
            throw new IllegalStateException("a task that fails");
        });
        last.join();

        assertThat(ran).containsExactly("first", "second");
    }

    @Test
    void endsItsThreadAndDropsLaterTasks() throws InterruptedException {
        Thread thread =
                CompletableFuture.supplyAsync(Thread::currentThread, mailbox).join();
        mailbox.stop();
        mailbox.execute(() -> ran.add("late"));
        thread.join();

        assertThat(ran).isEmpty();
    }
}
