package io.weir.policy.cache;

import io.weir.policy.api.PeerBook;
import io.weir.policy.api.PeerBook.CachePeer;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The peer caches, with a backoff for unresponsive ones. Thread-safe. */
final class Peering {
    /** A peer silent for this long counts as dead. Peers waiting for a backend report progress every second. */
    static final Duration PATIENCE = Duration.ofSeconds(3);

    private static final long REST_NANOS = 1_000_000_000L;

    private final LongSupplier clock;
    private final ConcurrentMap<String, Long> resting = new ConcurrentHashMap<>();
    private volatile PeerBook book = PeerBook.NONE;

    /** @param clock monotonic, in nanoseconds */
    Peering(LongSupplier clock) {
        this.clock = clock;
    }

    /** Times waiting requests and unresponsive peers. */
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

    /** Null if the peer is currently unavailable. */
    @Nullable
    CachePeer peer(String member) {
        Long until = resting.get(member);
        if (until != null && clock.getAsLong() - until < 0) {
            return null;
        }
        return book.peer(member);
    }

    /** Starts a short backoff. */
    void failed(String member) {
        resting.put(member, clock.getAsLong() + REST_NANOS);
    }
}
