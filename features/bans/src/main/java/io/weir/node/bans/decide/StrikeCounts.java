package io.weir.node.bans.decide;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The recent strikes of each key, in a sliding window. If there are too many, the keys that were quiet longest are dropped. Not thread-safe. */
public final class StrikeCounts {
    /** How many routes are remembered for a key. */
    private static final int MAX_ROUTES = 4;

    private static final Count NONE = new Count(new long[0], List.of());

    private final int maxKeys;
    private final int maxStrikes;
    /** By the id of the key, in the order of use. */
    private final Map<String, Count> counts = new LinkedHashMap<>();

    private int strikes;

    /** @param expiries when each strike leaves its window, ascending */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Count(long[] expiries, List<String> routes) {}

    public StrikeCounts(int maxKeys, int maxStrikes) {
        this.maxKeys = maxKeys;
        this.maxStrikes = maxStrikes;
    }

    /** The routes of later strikes, and then as many of the earlier ones as are remembered. */
    public static List<String> merge(List<String> earlier, List<String> later) {
        return earlier.equals(later)
                ? later
                : Stream.concat(later.stream(), earlier.stream())
                        .distinct()
                        .limit(MAX_ROUTES)
                        .toList();
    }

    /**
     * Returns whether the key has enough strikes for a ban.
     *
     * @param time of the strikes, by the clock of another node
     */
    public boolean add(String id, BanTerms terms, int count, List<String> routes, long time, long now) {
        Count known = take(id);
        long[] before = known.expiries;
        long[] all = Arrays.copyOf(before, before.length + Math.min(count, terms.after()));
        Arrays.fill(all, before.length, all.length, Math.min(time, now) + terms.withinMillis());
        Arrays.sort(all);
        int first = Math.max(0, all.length - terms.after());
        while (first < all.length && all[first] <= now) {
            first++;
        }
        if (first < all.length) {
            long[] kept = first == 0 ? all : Arrays.copyOfRange(all, first, all.length);
            counts.put(id, new Count(kept, merge(known.routes, routes)));
            strikes += kept.length;
        }
        while (counts.size() > maxKeys || strikes > maxStrikes) {
            forget(counts.keySet().iterator().next());
        }
        return all.length - first == terms.after();
    }

    /** Where the last strikes of the key came from. */
    public List<String> routes(String id) {
        return counts.getOrDefault(id, NONE).routes;
    }

    public void forget(String id) {
        take(id);
    }

    /** The ids of the keys whose {@link #routes} meet the condition. */
    public List<String> withRoutes(Predicate<List<String>> condition) {
        return counts.keySet().stream().filter(id -> condition.test(routes(id))).toList();
    }

    private Count take(String id) {
        Count count = counts.getOrDefault(id, NONE);
        counts.remove(id);
        strikes -= count.expiries.length;
        return count;
    }

    /** Drops the keys whose strikes have all left their window. */
    public void expire(long now) {
        counts.values().removeIf(count -> count.expiries[count.expiries.length - 1] <= now);
        strikes = counts.values().stream()
                .mapToInt(count -> count.expiries.length)
                .sum();
    }

    public int keys() {
        return counts.size();
    }
}
