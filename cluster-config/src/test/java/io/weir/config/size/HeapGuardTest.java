package io.weir.config.size;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.size.HeapGuard.HeapFullException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HeapGuardTest {
    private final AtomicLong collections = new AtomicLong(3);
    private final AtomicLong inUse = new AtomicLong(100);

    @Test
    void endsWorkWhenACollectionDuringItLeavesTheHeapFull() {
        HeapGuard guard = new HeapGuard(collections::get, inUse::get, 80);
        assertThatCode(guard::check)
                .as("full before the work began: garbage may be among it")
                .doesNotThrowAnyException();
        collections.incrementAndGet();
        inUse.set(80);
        assertThatCode(guard::check).doesNotThrowAnyException();
        inUse.set(81);
        assertThatThrownBy(guard::check)
                .isInstanceOf(HeapFullException.class)
                .hasMessageContaining("does not fit into the heap")
                .hasMessageContaining("-Xmx");
    }

    @Test
    void theHeapOfThisProcessIsWatched() {
        HeapGuard guard = HeapGuard.start();
        System.gc();
        assertThatCode(guard::check).doesNotThrowAnyException();
    }
}
