package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.PasswordHash;
import io.weir.policy.api.testkit.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PasswordMemoryTest {
    @ParameterizedTest
    @CsvSource({"19, 3", "64, 1", "256, 1"})
    void onlyAsManyChecksRunAtOnceAsFitIntoTheLimit(int mib, int atOnce) {
        PasswordMemory memory = new PasswordMemory(64L << 20);
        PasswordHash hash = new PasswordHash.Argon2id(mib << 10, 1, 1, new byte[8], new byte[32]);
        AtomicInteger begun = new AtomicInteger();
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        List<Thread> workers = Stream.generate(() -> new Thread(() -> memory.run(hash, () -> {
                    begun.incrementAndGet();
                    return result.join();
                })))
                .limit(5)
                .toList();

        for (Thread worker : workers) {
            worker.start();
            Await.until(() -> "the worker waits", () -> worker.getState() == Thread.State.WAITING);
        }
        int before = begun.get();
        result.complete(true);

        assertThat(before).isEqualTo(atOnce);
        Await.until(() -> "all checks have run", () -> begun.get() == workers.size());
    }
}
