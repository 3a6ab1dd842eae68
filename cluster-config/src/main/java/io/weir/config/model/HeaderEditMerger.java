package io.weir.config.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Merges a sequence of header edits into one equivalent edit. */
public final class HeaderEditMerger {
    private HeaderEditMerger() {}

    public static FieldEdits merge(List<FieldEdits> inOrder) {
        FieldEdits merged = FieldEdits.NONE;
        for (FieldEdits edits : inOrder) {
            merged = edits.isEmpty() ? merged : merged.isEmpty() ? edits : then(merged, edits);
        }
        return merged;
    }

    private static FieldEdits then(FieldEdits first, FieldEdits second) {
        Map<String, String> set = ignoringCase(first.set());
        Map<String, String> add = ignoringCase(first.add());
        Map<String, String> remove = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Map<String, HeaderSecret> secrets = ignoringCase(first.secrets());
        first.remove().forEach(name -> remove.put(name, name));
        for (String name : second.remove()) {
            set.remove(name);
            secrets.remove(name);
            add.remove(name);
            remove.put(name, name);
        }
        second.set().forEach((name, value) -> {
            add.remove(name);
            secrets.remove(name);
            set.put(name, value);
        });
        secrets.putAll(second.secrets());
        // A comma-joined value is equivalent to two header lines (RFC 9110 §5.3).
        second.add().forEach((name, value) -> add.merge(name, value, (one, other) -> one + ", " + other));
        return new FieldEdits(set, add, new ArrayList<>(remove.values()), secrets);
    }

    private static <V> Map<String, V> ignoringCase(Map<String, V> fields) {
        Map<String, V> map = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        map.putAll(fields);
        return map;
    }
}
