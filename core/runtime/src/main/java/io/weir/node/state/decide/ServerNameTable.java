package io.weir.node.state.decide;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Looks up a value by SNI name: exact match, then the longest wildcard, which matches one or more labels as in route
 * hosts. Used once per connection. Immutable.
 */
public final class ServerNameTable<T> {
    private static final String WILDCARD = "*.";

    private final Map<String, T> exact = new HashMap<>();
    private final Map<String, T> bySuffix = new HashMap<>();

    /** @param byName exact, or {@code *.example.com}; in lower case */
    public ServerNameTable(Map<String, T> byName) {
        byName.forEach((name, value) -> {
            if (name.startsWith(WILDCARD)) {
                bySuffix.put(name.substring(WILDCARD.length()), value);
            } else {
                exact.put(name, value);
            }
        });
    }

    public boolean isEmpty() {
        return exact.isEmpty() && bySuffix.isEmpty();
    }

    /** @param name lower case; a trailing dot is ignored */
    public @Nullable T find(String name) {
        String asked = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
        T found = exact.get(asked);
        for (int dot = asked.indexOf('.', 1); found == null && dot > 0; dot = asked.indexOf('.', dot + 1)) {
            found = bySuffix.get(asked.substring(dot + 1));
        }
        return found;
    }
}
