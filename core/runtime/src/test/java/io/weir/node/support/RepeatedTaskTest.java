package io.weir.node.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Logged;
import io.weir.policy.api.testkit.Await;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class RepeatedTaskTest {
    @Test
    void runsAgainAfterAFailureAndLogsItOnce() {
        ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
        AtomicInteger runs = new AtomicInteger();
        try (Logged log = Logged.of(RepeatedTask.class.getName())) {
            Runnable failing = () -> {
                runs.incrementAndGet();
                throw new InternalError("Too many open files");
            };
            scheduler.scheduleWithFixedDelay(
                    new RepeatedTask(new PeriodicWork(), "files", failing), 0, 1, TimeUnit.MILLISECONDS);
            Await.until(() -> "repeated", () -> runs.get() > 3);
            assertThat(log.lines())
                    .filteredOn(line -> line.contains("files failed"))
                    .hasSize(1);
        } finally {
            scheduler.shutdownNow();
        }
    }
}
