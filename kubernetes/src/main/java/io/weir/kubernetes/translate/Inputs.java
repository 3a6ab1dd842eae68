package io.weir.kubernetes.translate;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a translation, and a memo of what is derived from them.
 *
 * <p>While a value is derived, every query that it makes is recorded with its result. The next translation repeats
 * these queries, and reuses the value if all results are equal. So a new route costs its own translation and a few
 * comparisons for each other route. Values that a translation does not use are dropped.
 */
final class Inputs {
    private record Read(Supplier<?> query, Object result) {}

    private record Memo(Object value, List<Read> reads) {}

    private final Settings settings;
    private final Map<Kind, List<Resource>> byKind = new EnumMap<>(Kind.class);
    private Map<ObjectKey, JsonNode> objects = Map.of();
    private Map<Item, String> rejected = Map.of();
    private Set<Kind> unreadable = Set.of();
    private Instant now = Instant.EPOCH;
    private Set<ObjectKey> needed = new HashSet<>();
    private Map<Object, Memo> previous = new HashMap<>();
    private Map<Object, Memo> current = new HashMap<>();
    private @Nullable List<Read> recording;

    Inputs(Settings settings) {
        this.settings = settings;
    }

    void begin(
            Map<ObjectKey, JsonNode> newObjects, Map<Item, String> newRejected, Set<Kind> newUnreadable, Instant time) {
        unreadable = Set.copyOf(newUnreadable);
        objects = newObjects;
        rejected = Map.copyOf(newRejected);
        now = time;
        needed = new HashSet<>();
        previous = current;
        current = new HashMap<>(previous.size() * 2);
        byKind.clear();
        objects.forEach((key, node) -> {
            if (!isFoundByName(key)) {
                byKind.computeIfAbsent(key.kind(), any -> new ArrayList<>()).add(Resource.of(key, node));
            }
        });
        byKind.values().forEach(list -> list.sort(Resource.OLDEST_FIRST));
    }

    /** Returns the Services, Secrets and ConfigMaps that were looked up. */
    Set<ObjectKey> end() {
        previous = Map.of();
        return needed;
    }

    private static boolean isFoundByName(ObjectKey key) {
        return key.kind() == Kind.SERVICE || key.kind() == Kind.SECRET || key.kind() == Kind.CONFIG_MAP;
    }

    Settings settings() {
        return settings;
    }

    /** Not recorded: a status that waits to be written keeps the time at which its change was found. */
    Instant now() {
        return now;
    }

    /** The oldest first. Services, Secrets and ConfigMaps are only found by name. */
    List<Resource> all(Kind kind) {
        return read(() -> byKind.getOrDefault(kind, List.of()));
    }

    Optional<Resource> find(ObjectKey key) {
        return read(() -> {
                    if (isFoundByName(key)) {
                        needed.add(key);
                    }
                    return Optional.ofNullable(objects.get(key));
                })
                .map(node -> Resource.of(key, node));
    }

    /** Whether objects of the kind may exist, but are not known. */
    boolean isUnreadable(Kind kind) {
        return read(() -> unreadable.contains(kind));
    }

    /** The messages for items that a node has rejected. */
    Map<Item, String> rejected() {
        return read(() -> rejected);
    }

    /** Makes the value that is being derived depend on the result of the query alone, not on what the query reads. */
    <T> T read(Supplier<T> query) {
        List<Read> outer = recording;
        T result = recorded(null, query);
        if (outer != null) {
            outer.add(new Read(query, result));
        }
        return result;
    }

    /** @param compute depends only on {@code key} and on what it reads here. Its result must not be changed later */
    @SuppressWarnings("unchecked") // A key always has the same computation.
    <T> T derived(Object key, Supplier<T> compute) {
        return read(() -> {
            Memo memo = current.get(key);
            if (memo == null) {
                memo = previous.get(key);
                if (memo == null || !isCurrent(memo)) {
                    List<Read> reads = new ArrayList<>();
                    memo = new Memo(recorded(reads, compute), reads);
                }
                current.put(key, memo);
            }
            return (T) memo.value;
        });
    }

    private static boolean isCurrent(Memo memo) {
        for (Read read : memo.reads) {
            if (!read.query.get().equals(read.result)) {
                return false;
            }
        }
        return true;
    }

    private <T> T recorded(@Nullable List<Read> reads, Supplier<T> compute) {
        List<Read> outer = recording;
        recording = reads;
        try {
            return compute.get();
        } finally {
            recording = outer;
        }
    }
}
