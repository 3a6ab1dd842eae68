package io.weir.kubernetes.translate;

import io.weir.kubernetes.translate.Memo.Value;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The arguments of a translation, and a {@link Memo} of what is derived from them. A new route costs its own
 * translation, and a few comparisons of numbers for each other route. Values that a translation does not use are
 * dropped.
 */
final class Inputs {
    /** Identifies a value that is derived here. */
    private record Query(String what, Object about) {}

    /** Not recorded: it is set before the first translation. */
    RouteNames routeNames = RouteNames.NEW;

    private final Settings settings;
    private final Memo memo = new Memo();

    /** Also those that were looked up and do not exist. */
    private final Map<ObjectKey, Value<Optional<Resource>>> objects = new HashMap<>();

    private final Map<Kind, Value<NavigableSet<Resource>>> byKind = new EnumMap<>(Kind.class);
    private final Value<Map<Item, String>> rejected = Value.input(Map.of());
    private final Value<Set<Kind>> unreadable = Value.input(Set.of());
    private final Map<Object, Value<?>> derived = new HashMap<>();
    private Instant now = Instant.EPOCH;

    Inputs(Settings settings) {
        this.settings = settings;
        for (Kind kind : Kind.values()) {
            byKind.put(kind, Value.input(new TreeSet<>(Resource.OLDEST_FIRST)));
        }
    }

    void begin(
            Map<ObjectKey, Optional<Resource>> changes,
            Map<Item, String> newRejected,
            Set<Kind> newUnreadable,
            Instant time) {
        memo.nextRound();
        memo.set(rejected, Map.copyOf(newRejected));
        memo.set(unreadable, Set.copyOf(newUnreadable));
        now = time;
        changes.forEach(this::set);
    }

    private void set(ObjectKey key, Optional<Resource> object) {
        Value<Optional<Resource>> input = input(key);
        if (!key.kind().isFoundByName() && !object.equals(input.peek())) {
            Value<NavigableSet<Resource>> all = ofKind(key.kind());
            input.peek().ifPresent(all.peek()::remove);
            object.ifPresent(all.peek()::add);
            memo.touch(all);
        }
        memo.set(input, object);
    }

    private Value<Optional<Resource>> input(ObjectKey key) {
        return objects.computeIfAbsent(key, _ -> Value.input(Optional.empty()));
    }

    private Value<NavigableSet<Resource>> ofKind(Kind kind) {
        return Objects.requireNonNull(byKind.get(kind));
    }

    /** Returns the Services, Secrets and ConfigMaps that were looked up. */
    Set<ObjectKey> end() {
        Set<ObjectKey> needed = new HashSet<>();
        derived.values().removeIf(value -> !memo.isUsed(value));
        objects.entrySet().removeIf(entry -> {
            boolean used = memo.isUsed(entry.getValue());
            if (used && entry.getKey().kind().isFoundByName()) {
                needed.add(entry.getKey());
            }
            return !used && entry.getValue().peek().isEmpty();
        });
        return needed;
    }

    /** Not recorded. */
    Optional<Resource> peek(ObjectKey key) {
        return Optional.ofNullable(objects.get(key)).flatMap(Value::peek);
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
        return derived(new Query("all", kind), () -> List.copyOf(memo.get(ofKind(kind))));
    }

    /** As {@link #all}, for readers that a new status must not concern. */
    List<Resource> allWithoutStatus(Kind kind) {
        return derived(
                new Query("all without status", kind),
                () -> all(kind).stream().map(Resource::withoutStatus).toList());
    }

    Optional<Resource> find(ObjectKey key) {
        return memo.get(input(key));
    }

    /** Whether objects of the kind may exist, but are not known. */
    boolean isUnreadable(Kind kind) {
        return memo.get(unreadable).contains(kind);
    }

    /** The message of a node that has rejected the item. */
    Optional<String> rejected(Item item) {
        return firstRejected(List.of(item));
    }

    Optional<String> firstRejected(List<Item> items) {
        return read(() -> items.stream()
                .map(memo.get(rejected)::get)
                .filter(Objects::nonNull)
                .findFirst());
    }

    /** Makes the value that is being derived depend on the result of the query alone, not on what the query reads. */
    <T> T read(Supplier<T> query) {
        return memo.get(Value.of(query));
    }

    /** As {@link #read}, but all readers share the result. The query depends only on the key and on what it reads here. */
    @SuppressWarnings("unchecked") // A key always has the same query.
    <T> T derived(Object key, Supplier<T> query) {
        return memo.get((Value<T>) derived.computeIfAbsent(key, _ -> Value.of(query)));
    }

    /** One instance for all equal values, to save memory. */
    <T> T shared(T value) {
        return derived(new Query("shared", value), () -> value);
    }
}
