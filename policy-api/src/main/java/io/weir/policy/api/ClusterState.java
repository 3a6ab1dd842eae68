package io.weir.policy.api;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The state that all nodes share for one policy, by its name. Thread-safe, never blocks. A filter waits for a result with {@link
 * FilterContext#await}.
 *
 * <p>Except for {@link #limit}, each call asks a majority of the voters, and what it has confirmed survives crashes. Without a majority
 * the result fails, and a change may have taken effect all the same. Times are those of the calling node's clock. Negative
 * amounts and values that are too large throw {@link IllegalArgumentException} at once.
 */
public interface ClusterState {
    /** In UTF-8. */
    int MAX_VALUE_BYTES = 4096;

    /** A token bucket for each key, as with {@code rate-limit}. Call it when the filter is made. */
    Limit limit(double perSecond, long burst);

    /**
     * Adds an amount to the sum of a key, unless that would then exceed the ceiling. Usually complete at once, because each node takes
     * credit in advance. The credit of all nodes, at most 1 % of the ceiling, counts as reserved.
     *
     * @param periodEnd identifies the sum together with the key. The sum is deleted some time afterwards
     * @return empty if the amount does not fit
     */
    CompletionStage<Optional<Reservation>> reserve(String key, long amount, long ceiling, Instant periodEnd);

    /** What this node knows of a sum that it has just used, without a message. It may lack the last half second of other nodes. */
    Sum lastSeen(String key, Instant periodEnd);

    /** The state of a sum. Settlements can be half a second behind. */
    CompletionStage<Sum> sum(String key, Instant periodEnd);

    /**
     * Adds to every ceiling of one sum.
     *
     * @return false if that was done with this id before; then nothing changes
     */
    CompletionStage<Boolean> raise(String key, long amount, Instant periodEnd, String id);

    /** Gives the key an empty value until that time, unless it has a value. Of concurrent calls on all nodes, at most one gets true; the others change nothing. */
    CompletionStage<Boolean> claim(String key, Instant until);

    /** Replaces the value of the key, or its claim. */
    CompletionStage<Void> put(String key, String value, Instant until);

    CompletionStage<Optional<String>> get(String key);

    /** Removes the value or the claim. */
    CompletionStage<Void> remove(String key);

    /** Larger values, with keys of their own. Call it when the filter is made. */
    ClusterRecords records(ClusterRecords.Terms terms);

    interface Limit {
        /** Whether there was a token. Usually complete at once, without a message. */
        CompletionStage<Boolean> take(String key);
    }

    /**
     * @param taken what counts against the ceiling: all that is settled or reserved
     * @param added by {@link #raise}
     */
    record Sum(long taken, long settled, long added) {}

    /** It counts in full unless it is settled. */
    interface Reservation {
        /** Replaces the reserved amount, even if the sum then exceeds the ceiling. Only the first call counts. A crash soon afterwards may leave the reserved amount. */
        CompletionStage<Void> settle(long amount);
    }
}
