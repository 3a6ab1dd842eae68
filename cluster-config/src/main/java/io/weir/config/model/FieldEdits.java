package io.weir.config.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Header edits, applied in the order remove, set, add.
 *
 * @param secrets the headers of {@code set} whose value there is only a {@link HeaderSecret#placeholder}
 */
public record FieldEdits(
        Map<String, String> set, Map<String, String> add, List<String> remove, Map<String, HeaderSecret> secrets) {
    public static final FieldEdits NONE = new FieldEdits(Map.of(), Map.of(), List.of());

    public FieldEdits(Map<String, String> set, Map<String, String> add, List<String> remove) {
        this(set, add, remove, Map.of());
    }

    public FieldEdits {
        secrets = Map.copyOf(secrets);
        set = Collections.unmodifiableMap(new LinkedHashMap<>(set));
        add = Collections.unmodifiableMap(new LinkedHashMap<>(add));
        remove = List.copyOf(remove);
    }

    public boolean isEmpty() {
        return set.isEmpty() && add.isEmpty() && remove.isEmpty();
    }

    /** Part of cache keys, which must stay the same between releases. The placeholders stand for the secrets. */
    @Override
    public String toString() {
        return "FieldEdits[set=" + set + ", add=" + add + ", remove=" + remove + "]";
    }

    /** Whether they give the backend a secret, or a header whose name suggests a credential. */
    public boolean setsCredential() {
        return !secrets.isEmpty()
                || Stream.concat(set.keySet().stream(), add.keySet().stream()).anyMatch(Uses::isCredential);
    }

    /** Without what {@link #setsCredential} finds. */
    public FieldEdits withoutCredentials() {
        Map<String, String> plainSet = new LinkedHashMap<>(set);
        Map<String, String> plainAdd = new LinkedHashMap<>(add);
        plainSet.keySet().removeIf(name -> secrets.containsKey(name) || Uses.isCredential(name));
        plainAdd.keySet().removeIf(Uses::isCredential);
        return new FieldEdits(plainSet, plainAdd, remove);
    }
}
