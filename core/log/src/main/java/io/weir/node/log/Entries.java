package io.weir.node.log;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Texts by set and id. Confined to one thread. */
final class Entries {
    private final Map<String, Map<String, String>> sets = new HashMap<>();

    /** Empty if there is no such entry. */
    String text(String set, String id) {
        return set(set).getOrDefault(id, "");
    }

    Map<String, String> set(String name) {
        return sets.getOrDefault(name, Map.of());
    }

    /** The names of the unfollowed sets, each with an empty text. */
    Map<String, String> unfollowed() {
        return sets.keySet().stream()
                .filter(name -> name.startsWith(Change.UNFOLLOWED))
                .collect(Collectors.toMap(name -> name, _ -> ""));
    }

    /** Returns whether the entry is different now. */
    boolean apply(Change change) {
        Map<String, String> set = sets.computeIfAbsent(change.set(), _ -> new HashMap<>());
        String before = set.getOrDefault(change.id(), "");
        String after = change.applyTo(before);
        if (after.isEmpty()) {
            set.remove(change.id());
        } else {
            set.put(change.id(), after);
        }
        if (set.isEmpty()) {
            sets.remove(change.set());
        }
        return !after.equals(before);
    }

    /** The changes that make these entries from none. */
    Stream<Change> all() {
        return sets.entrySet().stream()
                .flatMap(set -> set.getValue().entrySet().stream()
                        .map(entry -> Change.put(set.getKey(), entry.getKey(), entry.getValue())));
    }
}
