package io.weir.node.consumers;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Consumer;
import io.weir.config.parse.ParseResult.InvalidTextException;
import io.weir.node.admin.AdminException;
import io.weir.node.consumers.ConsumerEdits.Effect;
import io.weir.node.consumers.ConsumerImport.Line;
import io.weir.node.consumers.ConsumerImport.Result;
import io.weir.node.consumers.ConsumerStore.Changed;
import io.weir.node.consumers.ConsumerStore.Valid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The lines of an import that wait for its end, because they remove a unique value or need one that another consumer has.
 *
 * <p>Lines that add or remove the same value form a group, which is stored or rejected as a whole. A group is rejected if a value would
 * have two owners, or if it removes one that a rejected line names. So no value is lost on its way to another consumer.
 *
 * <p>A group is stored with one command if it fits into one. A larger one is checked first, and then stored in parts. In between, each
 * key is with its old or its new consumer, so an interrupted import can be repeated.
 *
 * <p>One thread at a time; blocks.
 */
final class ImportMoves {
    /** About 80 MB of heap together, and less than the idle timeout of the admin API to store them. */
    static final int MAX_LINES = 150_000;

    private static final long MAX_BYTES = 48 << 20;

    private final ConsumerStore store;
    private final Evaluator evaluator;
    private final java.util.function.Consumer<Changed<List<Result>>> counter;
    private final Map<String, Entry> entries = new LinkedHashMap<>();

    /** By the fingerprint of a stored value: the name in a rejected line that has it. */
    private final Map<Long, String> ofRejected = new HashMap<>();

    private long lines;
    private long bytes;

    interface Evaluator {
        /** The consumer after the line. Throws if that is invalid. */
        Valid apply(ConsumerEdits edits, ImportLine line, byte[] before);
    }

    /** @param touched the fingerprints of the values that it may add or remove */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Waiting(String name, Line line, boolean isNew, long[] touched) {}

    /** The lines of one name. */
    private record Entry(String name, List<Waiting> lines) {
        int bytes() {
            return lines.stream().mapToInt(one -> one.line.bytes().length).sum();
        }

        Stream<Long> touched() {
            return lines.stream().flatMap(one -> Arrays.stream(one.touched).boxed());
        }
    }

    /** What a consumer would be, compared with what it is. */
    record Change(
            Optional<Consumer> before,
            Valid next,
            Set<UniqueValue> values,
            List<UniqueValue> added,
            List<UniqueValue> removed,
            Map<UniqueValue, String> taken) {
        /** {@code taken} has the values that other consumers have, with their names. */
        static Change of(ConsumerEdits edits, byte[] json, Valid next) {
            String name = next.consumer().name();
            edits.requireOwnName(name);
            Set<UniqueValue> values = UniqueValue.of(next.consumer());
            Optional<Consumer> before =
                    Arrays.equals(json, next.json()) ? Optional.of(next.consumer()) : StoredConsumers.read(json);
            Set<UniqueValue> former = before.map(UniqueValue::of).orElse(Set.of());
            Map<UniqueValue, String> taken = new LinkedHashMap<>();
            values.forEach(value -> edits.otherOwner(value, name).ifPresent(owner -> taken.put(value, owner)));
            List<UniqueValue> added = new ArrayList<>(values);
            added.removeIf(value -> former.contains(value) && !taken.containsKey(value));
            List<UniqueValue> removed = new ArrayList<>(former);
            removed.removeAll(values);
            return new Change(before, next, values, added, removed, taken);
        }

        boolean mustWait() {
            return !removed.isEmpty() || !taken.isEmpty();
        }

        Stream<UniqueValue> touched() {
            return Stream.concat(added.stream(), removed.stream());
        }

        Effect write(ConsumerEdits edits) {
            return edits.write(next.consumer(), next.json(), values);
        }
    }

    /** @param change null if a line is invalid */
    private record Evaluated(Entry entry, @Nullable Change change, List<Result> results, String cause) {}

    ImportMoves(ConsumerStore store, Evaluator evaluator, java.util.function.Consumer<Changed<List<Result>>> counter) {
        this.store = store;
        this.evaluator = evaluator;
        this.counter = counter;
    }

    void add(Waiting waiting) {
        entries.computeIfAbsent(waiting.name, name -> new Entry(name, new ArrayList<>(1)))
                .lines
                .add(waiting);
        lines++;
        bytes += waiting.line.bytes().length;
    }

    /** No line may remove the value, because the rejected line of this name has it. */
    void protect(UniqueValue value, String name) {
        ofRejected.putIfAbsent(value.fingerprint(), name);
    }

    boolean has(String name) {
        return entries.containsKey(name);
    }

    boolean isFull() {
        return lines > MAX_LINES || bytes > MAX_BYTES || ofRejected.size() > 2 * MAX_LINES;
    }

    List<Long> lineNumbers() {
        return entries.values().stream()
                .flatMap(entry -> entry.lines.stream())
                .map(waiting -> waiting.line.number())
                .sorted()
                .toList();
    }

    /** Stores or rejects all lines, and is empty then. */
    void settle() {
        List<List<Entry>> small = new ArrayList<>();
        for (List<Entry> group : groups()) {
            List<List<Entry>> parts = group.size() == 1 ? List.of(group) : batches(group, List::of);
            if (parts.size() == 1) {
                small.add(group);
            } else {
                storeInParts(parts);
            }
        }
        for (List<List<Entry>> batch : batches(small, group -> group)) {
            counter.accept(change(edits -> batch.stream()
                    .flatMap(group -> store(edits, group).stream())
                    .toList()));
        }
        entries.clear();
        ofRejected.clear();
        lines = 0;
        bytes = 0;
    }

    private <T> Changed<T> change(Function<ConsumerEdits, T> edit) {
        return await(store.change(ConsumerImport.BATCH_LINES, edit));
    }

    /** Lines that share a value are near each other. New consumers come first, so that they exist when a key is handed to them. */
    private List<List<Entry>> groups() {
        Map<Long, List<Entry>> byValue = new HashMap<>();
        entries.values()
                .forEach(entry ->
                        entry.touched().forEach(value -> byValue.merge(value, List.of(entry), ImportMoves::append)));
        Set<String> seen = new HashSet<>();
        List<List<Entry>> groups = new ArrayList<>();
        for (Entry first : entries.values()) {
            if (seen.add(first.name)) {
                List<Entry> group = new ArrayList<>(List.of(first));
                for (int i = 0; i < group.size(); i++) {
                    group.get(i)
                            .touched()
                            .flatMap(value ->
                                    Stream.ofNullable(byValue.remove(value)).flatMap(List::stream))
                            .filter(other -> seen.add(other.name))
                            .forEach(group::add);
                }
                group.sort(Comparator.comparing(entry -> !entry.lines.getFirst().isNew));
                groups.add(group);
            }
        }
        return groups;
    }

    /** Most values have one line, whose list is immutable and small. */
    private static List<Entry> append(List<Entry> some, List<Entry> more) {
        List<Entry> all = some.size() == 1 ? new ArrayList<>(some) : some;
        all.addAll(more);
        return all;
    }

    private static <T> List<List<T>> batches(List<T> all, Function<T, Collection<Entry>> content) {
        List<List<T>> batches = new ArrayList<>();
        long count = 0;
        long size = 0;
        for (T item : all) {
            Collection<Entry> own = content.apply(item);
            long ownSize = own.stream().mapToLong(Entry::bytes).sum();
            if (batches.isEmpty()
                    || count + own.size() > ConsumerImport.BATCH_LINES
                    || size + ownSize > ConsumerImport.BATCH_BYTES) {
                batches.add(new ArrayList<>());
                count = 0;
                size = 0;
            }
            batches.getLast().add(item);
            count += own.size();
            size += ownSize;
        }
        return batches;
    }

    private List<Result> store(ConsumerEdits edits, List<Entry> group) {
        List<Evaluated> all = evaluate(edits, group);
        Balance balance = new Balance();
        all.forEach(balance::add);
        Map<String, String> faults = balance.faults();
        return faults.isEmpty() ? write(edits, all) : reject(group, faults);
    }

    private void storeInParts(List<List<Entry>> parts) {
        Balance balance = new Balance();
        for (List<Entry> part : parts) {
            change(edits -> evaluate(edits, part)).result().forEach(balance::add);
        }
        Map<String, String> faults = balance.faults();
        for (List<Entry> part : parts) {
            Map<String, String> known = faults;
            Changed<Part> changed = change(
                    edits -> known.isEmpty() ? storePart(edits, part, balance) : new Part(reject(part, known), known));
            counter.accept(new Changed<>(changed.result().results, changed.missing()));
            faults = changed.result().faults;
        }
    }

    private record Part(List<Result> results, Map<String, String> faults) {}

    /** Has faults only if another request has changed a consumer since the check. */
    private Part storePart(ConsumerEdits edits, List<Entry> part, Balance whole) {
        List<Evaluated> all = evaluate(edits, part);
        Balance own = new Balance();
        all.forEach(own::add);
        Map<String, String> faults = own.faults(whole.removed);
        if (!faults.isEmpty()) {
            return new Part(reject(part, faults), faults);
        }
        List<Result> results = write(edits, all);
        changes(all)
                .forEach(change ->
                        change.removed.forEach(value -> Optional.ofNullable(whole.adders.get(value.fingerprint()))
                                .ifPresent(taker -> edits.handOver(value, change.before.orElseThrow(), taker))));
        return new Part(results, faults);
    }

    private static Stream<Change> changes(List<Evaluated> all) {
        return all.stream().flatMap(one -> Stream.ofNullable(one.change));
    }

    private static List<Result> write(ConsumerEdits edits, List<Evaluated> all) {
        changes(all).forEach(change -> change.write(edits));
        return all.stream().flatMap(one -> one.results.stream()).toList();
    }

    private static List<Result> reject(List<Entry> group, Map<String, String> faults) {
        String shared = "It moves keys or other unique values together with the line of \""
                + faults.keySet().iterator().next() + "\", which is rejected. Correct that line.";
        return group.stream()
                .flatMap(entry -> entry.lines.stream())
                .<Result>map(one ->
                        new Result.Rejected(one.line.number(), faults.getOrDefault(one.name, shared), "", List.of()))
                .toList();
    }

    private List<Evaluated> evaluate(ConsumerEdits edits, List<Entry> group) {
        return group.stream().map(entry -> evaluate(edits, entry)).toList();
    }

    private Evaluated evaluate(ConsumerEdits edits, Entry entry) {
        byte[] stored = edits.json(entry.name);
        List<Result> results = new ArrayList<>(1);
        try {
            Valid next = null;
            for (Waiting waiting : entry.lines) {
                byte[] before = next == null ? stored : next.json();
                next = evaluator.apply(edits, ImportLine.of(waiting.line.bytes()), before);
                results.add(new Result.Stored(waiting.line.number(), Effect.of(before, next.json())));
            }
            return new Evaluated(entry, Change.of(edits, stored, Objects.requireNonNull(next)), results, "");
        } catch (InvalidTextException e) {
            return new Evaluated(entry, null, List.of(), ConsumerImport.describe(e));
        } catch (AdminException e) {
            return new Evaluated(entry, null, List.of(), e.report().detail());
        }
    }

    /** The values that the lines of a group add and remove. */
    private final class Balance {
        final Set<Long> removed = new HashSet<>();
        final Map<Long, String> adders = new HashMap<>();
        private final List<Need> needs = new ArrayList<>();
        private final Map<String, String> faults = new LinkedHashMap<>();

        private record Need(String name, UniqueValue value, String owner) {}

        void add(Evaluated evaluated) {
            String name = evaluated.entry.name;
            Change change = evaluated.change;
            if (change == null) {
                faults.put(name, evaluated.cause);
                return;
            }
            change.taken.forEach((value, owner) -> needs.add(new Need(name, value, owner)));
            for (UniqueValue value : change.added) {
                String first = adders.putIfAbsent(value.fingerprint(), name);
                if (first != null) {
                    faults.putIfAbsent(name, "The line of \"" + first + "\" has " + value + " too.");
                }
            }
            for (UniqueValue value : change.removed) {
                removed.add(value.fingerprint());
                String rejected = ofRejected.get(value.fingerprint());
                if (rejected != null) {
                    faults.putIfAbsent(
                            name,
                            "It would remove " + value + ", which is in a rejected line"
                                    + (rejected.isEmpty() ? "" : " of \"" + rejected + "\"") + ". Correct that line.");
                }
            }
        }

        /** The causes, by name. */
        Map<String, String> faults() {
            return faults(removed);
        }

        /** @param freed the values that the whole group removes */
        Map<String, String> faults(Set<Long> freed) {
            needs.stream()
                    .filter(need -> !freed.contains(need.value.fingerprint()))
                    .forEach(need -> faults.put(need.name, ConsumerEdits.isTaken(need.value, need.owner)));
            return faults;
        }
    }
}
