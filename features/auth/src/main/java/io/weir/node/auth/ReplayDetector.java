package io.weir.node.auth;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Cluster-wide replay detection for signed requests, as used by the data plane. Thread-safe. */
public interface ReplayDetector {
    /** The result of checking a mark. */
    enum Seen {
        /** First use; never returned twice for one mark. */
        FIRST,
        AGAIN,
        /** Too few nodes replied, or the request predates their records. */
        UNKNOWN
    }

    /**
     * A 128-bit hash that identifies a request.
     *
     * @param createdSeconds the signed creation time, in Unix seconds
     * @param latestSeconds how far ahead the signer's clock may be
     * @param untilSeconds after this the request is rejected without a check
     */
    record Mark(long high, long low, long createdSeconds, long latestSeconds, long untilSeconds) {}

    /** Checks and records a mark. Calls {@code then} once, on {@code loop}, within a bounded time and never within this call. */
    void check(Mark mark, Executor loop, Consumer<Seen> then);
}
