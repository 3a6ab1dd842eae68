package io.weir.protocol.http.value;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Edits a raw query in this order: remove, rename, set, add. Other parameters stay as sent; names are compared decoded.
 * Immutable.
 */
public final class QueryEdits {
    private final Set<String> removed;
    private final Map<String, String> renamed;
    private final Set<String> set;

    /**
     * @param renamed new names by old; existing parameters with the new name are dropped if the old one is present
     * @param set names to replace, possibly with nothing
     */
    public QueryEdits(Set<String> removed, Map<String, String> renamed, Set<String> set) {
        this.removed = Set.copyOf(removed);
        this.renamed = Map.copyOf(renamed);
        this.set = Set.copyOf(set);
    }

    /** Returns the query after removals and renames. If there are none, it keeps its empty parameters too. */
    public StringBuilder edit(String query) {
        boolean changed = false;
        Set<String> taken = taken(query);
        StringBuilder out = new StringBuilder(query.length() + 32);
        for (QueryParameter pair : QueryParameter.in(query)) {
            String name = name(pair);
            String to = renamed.get(name);
            boolean dropped = pair.isEmpty() || removed.contains(name) || to == null && taken.contains(name);
            changed |= !pair.isEmpty() && (dropped || to != null || set.contains(name));
            if (dropped || set.contains(to == null ? name : to)) {
                continue;
            }
            begin(out);
            if (to == null) {
                out.append(pair.raw());
            } else {
                PercentEncoding.encodeBytes(out, to, PercentEncoding.UNRESERVED);
                out.append(pair.raw(), pair.name().length(), pair.raw().length());
            }
        }
        return changed || out.length() == query.length() ? out : new StringBuilder(query);
    }

    /** Appends a parameter. */
    public static void append(StringBuilder query, String name, String value) {
        begin(query);
        PercentEncoding.encodeBytes(query, name, PercentEncoding.UNRESERVED);
        query.append('=');
        PercentEncoding.encodeBytes(query, value, PercentEncoding.UNRESERVED);
    }

    private static void begin(StringBuilder query) {
        if (!query.isEmpty()) {
            query.append('&');
        }
    }

    private Set<String> taken(String query) {
        if (renamed.isEmpty()) {
            return Set.of();
        }
        Set<String> taken = new HashSet<>();
        for (QueryParameter pair : QueryParameter.in(query)) {
            String to = pair.isEmpty() || removed.contains(name(pair)) ? null : renamed.get(name(pair));
            if (to != null) {
                taken.add(to);
            }
        }
        return taken;
    }

    private static String name(QueryParameter pair) {
        return PercentEncoding.decodeBytes(pair.name(), true);
    }
}
