package io.weir.node.bans.decide;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** The recent strikes of each key, in a sliding window. If there are too many, the keys that were quiet longest are dropped. Not thread-safe. */
public final class StrikeCounts {
    private final int maxKeys;
    private final int maxStrikes;

    /** By the id of the key, in the order of use: when each strike leaves its window, ascending. */
    private final Map<String, long[]> expiries = new LinkedHashMap<>();

    private int strikes;

    public StrikeCounts(int maxKeys, int maxStrikes) {
        this.maxKeys = maxKeys;
        this.maxStrikes = maxStrikes;
    }

    /**
     * Returns whether the key has enough strikes for a ban.
     *
     * @param time of the strikes, by the clock of another node
     */
    public boolean add(String id, BanTerms terms, int count, long time, long now) {
        long[] before = take(id);
        long[] all = Arrays.copyOf(before, before.length + Math.min(count, terms.after()));
        Arrays.fill(all, before.length, all.length, Math.min(time, now) + terms.withinMillis());
        Arrays.sort(all);
        int first = Math.max(0, all.length - terms.after());
        while (first < all.length && all[first] <= now) {
            first++;
        }
        if (first < all.length) {
            expiries.put(id, first == 0 ? all : Arrays.copyOfRange(all, first, all.length));
            strikes += all.length - first;
        }
        while (expiries.size() > maxKeys || strikes > maxStrikes) {
            forget(expiries.keySet().iterator().next());
        }
        return all.length - first == terms.after();
    }

    public void forget(String id) {
        take(id);
    }

    private long[] take(String id) {
        long[] times = Objects.requireNonNullElse(expiries.remove(id), new long[0]);
        strikes -= times.length;
        return times;
    }

    /** Drops the keys whose strikes have all left their window. */
    public void expire(long now) {
        expiries.values().removeIf(times -> times[times.length - 1] <= now);
        strikes = expiries.values().stream().mapToInt(times -> times.length).sum();
    }

    public int keys() {
        return expiries.size();
    }
}
