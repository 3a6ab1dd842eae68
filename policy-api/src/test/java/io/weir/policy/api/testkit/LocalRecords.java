package io.weir.policy.api.testkit;

import io.weir.policy.api.ClusterRecords;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The records of a {@link LocalState}. */
final class LocalRecords {
    private final InstantSource clock;
    private final Map<List<String>, Entry> entries = new HashMap<>();

    /** @param claim null once it is complete */
    @SuppressWarnings("ArrayRecordComponent")
    private record Entry(
            byte[] value,
            long bytes,
            Instant written,
            Instant until,
            @Nullable Object claim) {}

    LocalRecords(InstantSource clock) {
        this.clock = clock;
    }

    ClusterRecords with(ClusterRecords.Terms terms) {
        return new ClusterRecords() {
            @Override
            public CompletionStage<Result> claim(String owner, String key, byte[] value) {
                return CompletableFuture.completedFuture(take(terms, List.of(owner, key), terms.checked(value)));
            }

            @Override
            public CompletionStage<Optional<Found>> get(String owner, String key) {
                return CompletableFuture.completedFuture(find(List.of(owner, key)));
            }
        };
    }

    private synchronized Optional<ClusterRecords.Found> find(List<String> id) {
        entries.values().removeIf(entry -> !entry.until.isAfter(clock.instant()));
        return Optional.ofNullable(entries.get(id))
                .map(entry -> new ClusterRecords.Found(entry.value, Duration.between(entry.written, clock.instant())));
    }

    private synchronized ClusterRecords.Result take(ClusterRecords.Terms terms, List<String> id, byte[] value) {
        Optional<ClusterRecords.Found> found = find(id);
        long reserved = (long) terms.maxValueBytes() + ClusterRecords.OVERHEAD_BYTES;
        if (found.isPresent()) {
            return found.get();
        }
        if (used(other -> other.getFirst().equals(id.getFirst())) + reserved > terms.maxBytesOfOwner()) {
            return ClusterRecords.Full.OWNER;
        }
        if (used(_ -> true) + reserved > terms.maxBytes()) {
            return ClusterRecords.Full.STORE;
        }
        ClusterRecords.Claim claim = new ClusterRecords.Claim() {
            @Override
            public CompletionStage<Boolean> renew() {
                return replace(id, this, entry(terms, value, reserved, this));
            }

            @Override
            public CompletionStage<Boolean> complete(byte[] last) {
                return replace(
                        id, this, entry(terms, terms.checked(last), last.length + ClusterRecords.OVERHEAD_BYTES, null));
            }

            @Override
            public CompletionStage<Boolean> release() {
                return replace(id, this, null);
            }
        };
        entries.put(id, entry(terms, value, reserved, claim));
        return claim;
    }

    private Entry entry(ClusterRecords.Terms terms, byte[] value, long bytes, @Nullable Object claim) {
        return new Entry(value, bytes, clock.instant(), clock.instant().plus(terms.lifetime()), claim);
    }

    private long used(Predicate<List<String>> counted) {
        return entries.entrySet().stream()
                .filter(entry -> counted.test(entry.getKey()))
                .mapToLong(entry -> entry.getValue().bytes)
                .sum();
    }

    private synchronized CompletionStage<Boolean> replace(List<String> id, Object claim, @Nullable Entry next) {
        Entry entry = entries.get(id);
        boolean held = entry != null && claim.equals(entry.claim);
        if (held) {
            entries.compute(id, (_, _) -> next);
        }
        return CompletableFuture.completedFuture(held);
    }
}
