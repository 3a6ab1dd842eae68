package io.weir.node.kubernetes;

import io.weir.node.cluster.SharedEntries;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Shared entries with one writer, whose values consist of numbered chunks. The chunks of a value lie in different shards, so that a
 * large value does not make a shard exceed the frame size. They arrive one by one. Thread-safe.
 */
final class ChunkedEntries {
    /** By then the writer has been notified of its own write. */
    private static final Duration CHECK_AFTER = Duration.ofMillis(500);

    private final ActorSystem<?> system;
    private final Map<String, Map<Integer, String>> known = new ConcurrentHashMap<>();

    /** What the writer has set, which may not have arrived yet. Empty on the other nodes. */
    private final Map<String, Map<Integer, String>> wanted = new HashMap<>();

    /** Names that have changed while writes were under way. */
    private final Set<String> unchecked = new HashSet<>();

    private final Consumer<Map<String, Map<Integer, String>>> listener;
    private final SharedEntries entries;
    private int writing;

    /** @param listener gets the values that have changed, a removed one without chunks; one thread at a time */
    ChunkedEntries(ActorSystem<?> system, String name, Consumer<Map<String, Map<Integer, String>>> listener) {
        this.system = system;
        this.listener = listener;
        synchronized (this) { // the listener must not run before the field is set
            entries = SharedEntries.start(system, name, this::changed);
        }
    }

    SharedEntries entries() {
        return entries;
    }

    /** The chunks that have arrived. */
    Map<Integer, String> get(String name) {
        return known.getOrDefault(name, Map.of());
    }

    /** The chunks after the writes that are under way. */
    synchronized Map<Integer, String> latest(String name) {
        return wanted.getOrDefault(name, get(name));
    }

    /** Writes the chunks that differ. */
    synchronized CompletionStage<Void> set(Map<String, Map<Integer, String>> values) {
        Map<String, String> texts = new HashMap<>();
        values.forEach((name, chunks) -> {
            addChanges(name, latest(name), chunks, texts);
            wanted.put(name, chunks);
            unchecked.add(name);
        });
        return write(texts);
    }

    synchronized void retain(Set<String> names) {
        Map<String, Map<Integer, String>> removed = new HashMap<>();
        for (Set<String> present : List.of(known.keySet(), wanted.keySet())) {
            present.stream().filter(name -> !names.contains(name)).forEach(name -> removed.put(name, Map.of()));
        }
        set(removed);
    }

    /** Another node is the writer from now on. */
    synchronized void resign() {
        wanted.clear();
        unchecked.clear();
    }

    private static void addChanges(
            String name, Map<Integer, String> before, Map<Integer, String> after, Map<String, String> texts) {
        before.keySet().stream()
                .filter(number -> !after.containsKey(number))
                .forEach(number -> texts.put(name + ' ' + number, ""));
        after.forEach((number, text) -> {
            if (!text.equals(before.get(number))) {
                texts.put(name + ' ' + number, text);
            }
        });
    }

    private CompletionStage<Void> write(Map<String, String> texts) {
        if (texts.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        writing++;
        return entries.store(texts)
                .thenAccept(_ -> {})
                .whenComplete((_, _) ->
                        system.scheduler().scheduleOnce(CHECK_AFTER, this::written, system.executionContext()));
    }

    private synchronized void written() {
        writing--;
        repair();
    }

    /** A write may have failed, or a late write of the previous writer may have replaced it. */
    private void repair() {
        if (writing > 0) {
            return;
        }
        Map<String, String> texts = new HashMap<>();
        for (String name : Set.copyOf(unchecked)) {
            Map<Integer, String> chunks = latest(name);
            if (chunks.equals(get(name))) {
                unchecked.remove(name);
                wanted.remove(name, Map.of());
            } else {
                addChanges(name, get(name), chunks, texts);
            }
        }
        write(texts);
    }

    private void changed(Map<String, String> texts) {
        Map<String, Map<Integer, String>> values = new HashMap<>();
        texts.forEach((id, text) -> {
            int space = id.lastIndexOf(' ');
            values.computeIfAbsent(id.substring(0, space), name -> new HashMap<>(get(name)))
                    .compute(Integer.valueOf(id.substring(space + 1)), (_, _) -> text.isEmpty() ? null : text);
        });
        values.forEach((name, chunks) -> known.compute(name, (_, _) -> chunks.isEmpty() ? null : Map.copyOf(chunks)));
        listener.accept(values);
        synchronized (this) {
            values.keySet().stream().filter(wanted::containsKey).forEach(unchecked::add);
            repair();
        }
    }
}
