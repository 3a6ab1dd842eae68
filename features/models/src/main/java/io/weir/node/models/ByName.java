package io.weir.node.models;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Values by the name of a model or tool. A name that ends in {@code *} stands for all with that start; the longest wins. Immutable. */
public record ByName<T>(Map<String, T> values) {
    public static final String EXPECTED = "a name such as gpt-5, or a start of names such as gpt-*";

    public ByName {
        values = Map.copyOf(values);
    }

    public static Optional<String> pattern(String text) {
        return Optional.of(text).filter(name -> name.matches("\\*|[!-)+-~]{1,200}\\*?"));
    }

    public @Nullable T find(String name) {
        T found = values.get(name);
        if (found != null) {
            return found;
        }
        int longest = -1;
        for (Map.Entry<String, T> entry : values.entrySet()) {
            int length = entry.getKey().length() - 1;
            if (length > longest && entry.getKey().endsWith("*") && name.regionMatches(0, entry.getKey(), 0, length)) {
                longest = length;
                found = entry.getValue();
            }
        }
        return found;
    }

    boolean hasPatterns() {
        return values.keySet().stream().anyMatch(name -> name.endsWith("*"));
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }
}
