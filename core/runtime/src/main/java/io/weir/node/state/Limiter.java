package io.weir.node.state;

import io.weir.config.model.Policy;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The data plane's view of one rate-limit policy, for all keys. Thread-safe. */
public interface Limiter {
    /**
     * Takes one token for {@code key[start, end)} from a local lease or share, by compare-and-set and without messages.
     * Fills {@code response} for ADMITTED and DENIED. On WAIT the node cannot decide locally; call {@link #await}.
     */
    Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus response);

    /**
     * Requests tokens from the owner. Calls {@code waiter} exactly once, on {@code loop}, within a bounded time. Copies
     * the key.
     */
    void await(byte[] key, int start, int end, Executor loop, Waiter waiter);

    /** How much longer than other policies {@link #await} may take. */
    default long extraWaitNanos() {
        return 0;
    }

    /** Takes further tokens for a request that was admitted, even if that leaves a debt. Copies nothing: {@code key} must not change. */
    default void charge(byte[] key, long tokens) {
        throw new UnsupportedOperationException("this limiter has fixed costs");
    }

    enum Admission {
        ADMITTED,
        DENIED,
        /** A quota could not be counted. Only passed to a {@link Waiter}. */
        UNDECIDED,
        WAIT
    }

    /** Receives the decision on a waiting request. */
    interface Waiter {
        void decided(Admission admission, LimitStatus response);
    }

    /** The count of one key of a quota, in the period in which a request was decided. */
    interface QuotaEntry {
        Instant periodEnd();

        /** Returns the fixed cost of the request. Call at most once, and only if it was admitted. Any thread, never blocks. */
        void refund();
    }

    /** The rate limit values reported in a response. Mutable scratch space, one per loop or waiter. */
    final class LimitStatus {
        private long remaining;
        private long resetNanos;
        private boolean precaution;
        private @Nullable QuotaEntry entry;

        /**
         * @param newRemaining this node's estimate of the tokens left
         * @param newResetNanos see {@link #resetNanos}
         */
        public void set(long newRemaining, long newResetNanos) {
            remaining = newRemaining;
            resetNanos = newResetNanos;
            precaution = false;
        }

        /** Call after {@link #set}, if the node denies without knowing that the limit is used up. */
        public void setPrecaution(boolean newPrecaution) {
            precaution = newPrecaution;
        }

        public boolean isPrecaution() {
            return precaution;
        }

        public void setEntry(QuotaEntry newEntry) {
            entry = newEntry;
        }

        /** Only after the decision of a quota. */
        public QuotaEntry entry() {
            return Objects.requireNonNull(entry);
        }

        public long remaining() {
            return remaining;
        }

        /** Nanoseconds until the next token (if denied) or until the bucket is full (if admitted). */
        public long resetNanos() {
            return resetNanos;
        }
    }

    /** Provides limiters during snapshot compilation. A limit's state survives revisions that do not change it. */
    interface Limiters {
        /** The policy's token bucket. It counts requests, whatever their fixed cost. */
        Limiter of(Policy.RateLimit policy);

        /** The policy's quota. */
        default Limiter quota(Policy.RateLimit policy) {
            throw new UnsupportedOperationException("quotas require a cluster");
        }

        /** Counts a request that a policy in shadow mode would have denied. */
        default void shadowDenied(String policy) {}
    }
}
