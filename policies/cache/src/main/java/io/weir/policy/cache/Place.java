package io.weir.policy.cache;

import io.weir.policy.api.Purge;
import java.util.List;
import java.util.Locale;

/**
 * The attributes of an entry that purges match.
 *
 * @param authority the lower-case host, with the port if the client sent one
 * @param target the path and keyed query
 * @param tags from {@code Cache-Tag} and {@code Surrogate-Key}
 */
record Place(String authority, String target, List<String> tags) {
    /** @param key the cache key: {@link Asked#primary}, optionally followed by a newline and variant data */
    static Place of(String key, List<String> tags) {
        int slash = key.indexOf('/');
        int end = key.indexOf('\n');
        int to = end < 0 ? key.length() : end;
        int from = slash < 0 || slash > to ? to : slash;
        return new Place(key.substring(1, from), key.substring(from, to), tags);
    }

    boolean isMeant(Purge purge) {
        return switch (purge.kind()) {
            case ALL -> true;
            case TAG -> tags.contains(purge.value());
            case URL -> isAt(purge.value(), false);
            case PREFIX -> isAt(purge.value(), true);
        };
    }

    /** A URL without a port matches all ports, whatever its scheme. */
    private boolean isAt(String url, boolean prefix) {
        int from = url.indexOf("://");
        from = from < 0 ? 0 : from + 3;
        int slash = url.indexOf('/', from);
        String host = url.substring(from, slash < 0 ? url.length() : slash).toLowerCase(Locale.ROOT);
        String rest = slash < 0 ? "/" : url.substring(slash);
        if (!authority.equals(host) && !withoutPort(authority).equals(host)) {
            return false;
        }
        return prefix ? target.startsWith(rest) : target.equals(rest);
    }

    static String withoutPort(String authority) {
        int colon = authority.lastIndexOf(':');
        return colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
    }
}
