package io.weir.policy.cache;

import io.weir.policy.api.Caches.Purge;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A cache's recent purges, numbered in sequence. A response requested before a purge must not be stored after it, so
 * entries carry the last number they were checked against. Numbers are local to a node; an entry from a peer comes with
 * the ids of the purges that predate it. Thread-safe; readers take no lock.
 */
final class PurgeLog {
    static final int KEPT = 1024;

    /** Limit on purge ids sent to a peer, newest first. A peer that misses one treats the response as purged. */
    private static final int MAX_SENT = 256;

    /** A node partitioned for this long is no longer a member. */
    private static final long SPREAD_NANOS = 15 * 60 * 1_000_000_000L;

    private volatile State state = new State(0, List.of());

    private record Entry(String id, Purge purge, long atNanos) {}

    private record State(long last, List<Entry> latest) {}

    /** The retained purges, oldest first. Complete if their count equals {@link #last}. */
    List<Purge> known() {
        return state.latest.stream().map(Entry::purge).toList();
    }

    /** The number of the latest purge. */
    long last() {
        return state.last;
    }

    /** @param id the cluster-wide id; empty if it has none */
    synchronized void add(String id, Purge purge) {
        State before = state;
        List<Entry> latest = new ArrayList<>(before.latest);
        latest.add(new Entry(id, purge, System.nanoTime()));
        int surplus = Math.max(0, latest.size() - KEPT);
        state = new State(before.last + 1, List.copyOf(latest.subList(surplus, latest.size())));
    }

    /** Whether a purge after {@code checked} matches the entry. Also true if the log no longer reaches back that far. */
    boolean hits(CachedResponse entry, long checked) {
        State now = state;
        long missing = now.last - checked;
        if (missing > now.latest.size()) {
            return true;
        }
        for (int i = now.latest.size() - (int) missing; i < now.latest.size(); i++) {
            if (entry.place().matches(now.latest.get(i).purge)) {
                return true;
            }
        }
        return false;
    }

    /** The dot-separated ids of matching purges up to {@code checked}. */
    String preceding(PurgeTarget place, long checked) {
        State now = state;
        StringBuilder names = new StringBuilder();
        int count = 0;
        int last = now.latest.size() - 1 - (int) Math.min(now.latest.size(), now.last - checked);
        for (int i = last; i >= 0 && count < MAX_SENT; i--) {
            Entry entry = now.latest.get(i);
            if (!entry.id.isEmpty() && place.matches(entry.purge)) {
                names.append(count++ == 0 ? "" : ".").append(entry.id);
            }
        }
        return names.toString();
    }

    /** Whether a matching purge is missing from {@code outlived}. */
    boolean hasUnseen(PurgeTarget place, Set<String> outlived) {
        State now = state;
        for (Entry entry : now.latest) {
            boolean recent = System.nanoTime() - entry.atNanos < SPREAD_NANOS;
            if (recent && !outlived.contains(entry.id) && place.matches(entry.purge)) {
                return true;
            }
        }
        return false;
    }

    /**
     * The attributes of an entry that purges match.
     *
     * @param authority the lower-case host, with the port if the client sent one
     * @param target the path and keyed query
     * @param tags from {@code Cache-Tag} and {@code Surrogate-Key}
     */
    record PurgeTarget(String authority, String target, List<String> tags) {
        /** @param key the cache key: {@link CacheRequest#primary}, optionally followed by a newline and variant data */
        static PurgeTarget of(String key, List<String> tags) {
            int slash = key.indexOf('/');
            int end = key.indexOf('\n');
            int to = end < 0 ? key.length() : end;
            int from = slash < 0 || slash > to ? to : slash;
            return new PurgeTarget(key.substring(1, from), key.substring(from, to), tags);
        }

        boolean matches(Purge purge) {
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
}
