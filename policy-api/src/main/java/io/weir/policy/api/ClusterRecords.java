package io.weir.policy.api;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Values that only the winner of a claim can change, in a store of bounded size. A full store rejects claims, and never drops a
 * record before its end. Keys belong to an owner, such as a consumer. Calls behave as those of {@link ClusterState}.
 */
public interface ClusterRecords {
    int MAX_VALUE_BYTES = 257 * 1024;

    /** What a record counts as, besides its value. */
    int OVERHEAD_BYTES = 256;

    /** Of concurrent calls on all nodes, at most one gets a {@link Claim}. After a failure the store tries to free the key. */
    CompletionStage<Result> claim(String owner, String key, byte[] value);

    CompletionStage<Optional<Found>> get(String owner, String key);

    /**
     * @param lifetime of a record, from its last write
     * @param maxValueBytes a claim counts with this size until it is complete, so that its last value always fits
     * @param maxBytes of all records of the policy
     */
    record Terms(Duration lifetime, int maxValueBytes, long maxBytes, long maxBytesOfOwner) {
        public Terms {
            if (lifetime.toMillis() < 1 || maxValueBytes < 0 || maxValueBytes > MAX_VALUE_BYTES) {
                throw new IllegalArgumentException(
                        "expected a positive lifetime, and values of at most " + MAX_VALUE_BYTES + " bytes");
            }
        }

        public byte[] checked(byte[] value) {
            if (value.length > maxValueBytes) {
                throw new IllegalArgumentException("expected a value of at most " + maxValueBytes + " bytes");
            }
            return value;
        }
    }

    sealed interface Result permits Claim, Found, Full {}

    /** Each call returns false, and changes nothing, once the record is complete, released or replaced after its end. */
    non-sealed interface Claim extends Result {
        /** Starts the lifetime and the age again. */
        CompletionStage<Boolean> renew();

        /** Stores the last value, for a whole lifetime. */
        CompletionStage<Boolean> complete(byte[] value);

        /** Frees the key. */
        CompletionStage<Boolean> release();
    }

    /** @param age since its last write */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Found(byte[] value, Duration age) implements Result {}

    /** What has no room for a claim. */
    enum Full implements Result {
        STORE,
        OWNER
    }
}
