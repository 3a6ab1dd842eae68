package io.weir.policy.cache;

import io.weir.policy.api.PeerBook;
import io.weir.policy.api.PeerBook.CachePeer;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The caches of the other nodes, and which of them did not answer just now. Thread-safe. */
final class Peering {
    /** Who says nothing for so long is as good as dead. Those who wait for a backend say so each second. */
    static final Duration PATIENCE = Duration.ofSeconds(3);

    private static final long REST_NANOS = 1_000_000_000L;

    private final LongSupplier clock;
    private final ConcurrentMap<String, Long> resting = new ConcurrentHashMap<>();
    private volatile PeerBook book = PeerBook.NONE;

    /** @param clock monotonic, in nanoseconds */
    Peering(LongSupplier clock) {
        this.clock = clock;
    }

    /** By which it is told who waits, and who says nothing. */
    LongSupplier clock() {
        return clock;
    }

    void use(PeerBook newBook) {
        book = newBook;
    }

    PeerBook.Circle circle() {
        return book.circle();
    }

    String token() {
        return book.token();
    }

    /** Null: it cannot be asked now. */
    @Nullable
    CachePeer peer(String member) {
        Long until = resting.get(member);
        if (until != null && clock.getAsLong() - until < 0) {
            return null;
        }
        return book.peer(member);
    }

    /** It is left alone for a moment. */
    void failed(String member) {
        resting.put(member, clock.getAsLong() + REST_NANOS);
    }
}
