package io.weir.policy.api.testkit;

import io.weir.policy.api.ClusterRecords;
import io.weir.policy.api.ClusterState;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/** The state of a policy in memory, for tests. */
public final class LocalState implements ClusterState {
    private final InstantSource clock;
    private final Map<List<Object>, Sum> sums = new HashMap<>();
    private final Set<List<Object>> raises = new HashSet<>();
    private final Map<String, Value> values = new HashMap<>();
    private final LocalRecords records;

    private record Value(String text, Instant until) {}

    private record Bucket(double tokens, long millis) {}

    public LocalState(InstantSource clock) {
        this.clock = clock;
        records = new LocalRecords(clock);
    }

    @Override
    public Limit limit(double perSecond, long burst) {
        Map<String, Bucket> buckets = new HashMap<>();
        return key -> {
            synchronized (buckets) {
                long now = clock.millis();
                Bucket before = buckets.getOrDefault(key, new Bucket((double) burst, now));
                double tokens = Math.min((double) burst, before.tokens + (now - before.millis) * perSecond / 1000);
                buckets.put(key, new Bucket(tokens >= 1 ? tokens - 1 : tokens, now));
                return CompletableFuture.completedFuture(tokens >= 1);
            }
        };
    }

    @Override
    public synchronized CompletionStage<Optional<Reservation>> reserve(
            String key, long amount, long ceiling, Instant periodEnd) {
        List<Object> sum = List.of(key, periodEnd);
        Sum before = add(sum, 0, 0, 0);
        if (amount - before.added() > ceiling - before.taken()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        add(sum, amount, 0, 0);
        AtomicBoolean settled = new AtomicBoolean();
        return CompletableFuture.completedFuture(Optional.of(actual -> {
            if (!settled.getAndSet(true)) {
                add(sum, actual - amount, actual, 0);
            }
            return CompletableFuture.completedFuture(null);
        }));
    }

    @Override
    public CompletionStage<Sum> sum(String key, Instant periodEnd) {
        return CompletableFuture.completedFuture(add(List.of(key, periodEnd), 0, 0, 0));
    }

    @Override
    public Sum lastSeen(String key, Instant periodEnd) {
        return add(List.of(key, periodEnd), 0, 0, 0);
    }

    @Override
    public synchronized CompletionStage<Boolean> raise(String key, long amount, Instant periodEnd, String id) {
        boolean first = raises.add(List.of(key, periodEnd, id));
        add(List.of(key, periodEnd), 0, 0, first ? amount : 0);
        return CompletableFuture.completedFuture(first);
    }

    private synchronized Sum add(List<Object> sum, long taken, long settled, long added) {
        Sum before = sums.getOrDefault(sum, new Sum(0, 0, 0));
        Sum after = new Sum(before.taken() + taken, before.settled() + settled, before.added() + added);
        sums.put(sum, after);
        return after;
    }

    @Override
    public synchronized CompletionStage<Boolean> claim(String key, Instant until) {
        return find(key).isPresent()
                ? CompletableFuture.completedFuture(false)
                : put(key, "", until).thenApply(_ -> true);
    }

    @Override
    public synchronized CompletionStage<Void> put(String key, String value, Instant until) {
        if (value.getBytes(StandardCharsets.UTF_8).length > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException("expected a value of at most " + MAX_VALUE_BYTES + " bytes");
        }
        values.put(key, new Value(value, until));
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public synchronized CompletionStage<Optional<String>> get(String key) {
        return CompletableFuture.completedFuture(find(key));
    }

    @Override
    public synchronized CompletionStage<Void> remove(String key) {
        values.remove(key);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public ClusterRecords records(ClusterRecords.Terms terms) {
        return records.with(terms);
    }

    private Optional<String> find(String key) {
        return Optional.ofNullable(values.get(key))
                .filter(value -> value.until.isAfter(clock.instant()))
                .map(Value::text);
    }
}
