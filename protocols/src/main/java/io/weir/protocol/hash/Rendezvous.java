package io.weir.protocol.hash;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Rendezvous hashing (Thaler and Ravishankar, 1998). Each key ranks all candidates by a hash of both, so removing a
 * candidate moves only its own keys.
 */
public final class Rendezvous {
    private Rendezvous() {}

    /**
     * Sorts members by descending score, then by name.
     *
     * @param number a member's score, compared unsigned
     */
    public static List<String> ranking(Collection<String> members, ToLongFunction<String> number) {
        List<Ranked> ranked = new ArrayList<>(members.size());
        for (String member : members) {
            ranked.add(new Ranked(member, number.applyAsLong(member) + Long.MIN_VALUE));
        }
        ranked.sort(Comparator.comparingLong(Ranked::number).reversed().thenComparing(Ranked::member));
        return ranked.stream().map(Ranked::member).toList();
    }

    private record Ranked(String member, long number) {}

    /**
     * Ranks members for a cache key: the owner, then its fallbacks. Must agree across all releases, so it does not use
     * {@link #rank}.
     */
    public static List<String> cacheRanking(String key, List<String> members) {
        long ofKey = fnv(key);
        return ranking(members, member -> finish(ofKey ^ finish(fnv(member))) + Long.MIN_VALUE);
    }

    private static long fnv(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        return fnv(bytes, 0, bytes.length);
    }

    /** A candidate's score for a key, compared unsigned. */
    public static long rank(long name, long key) {
        return mix(name ^ mix(key));
    }

    /** A {@link #rank} as a score that wins in proportion to the weight (Schindelhauer and Schomaker, 2005). */
    public static double weighted(long rank, int weight) {
        return -weight / Math.log(((rank >>> 11) + 0.5) * 0x1.0p-53);
    }

    /** FNV-1a, finished by {@link #mix}. */
    public static long hash(byte[] bytes, int start, int end) {
        return mix(fnv(bytes, start, end));
    }

    private static long fnv(byte[] bytes, int start, int end) {
        long hash = 0xcbf29ce484222325L;
        for (int i = start; i < end; i++) {
            hash = (hash ^ (bytes[i] & 0xff)) * 0x100000001b3L;
        }
        return hash;
    }

    public static long hash(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return hash(bytes, 0, bytes.length);
    }

    /** The SplitMix64 finalizer: each input bit flips about half the output bits. */
    public static long mix(long value) {
        return finish(value + 0x9e3779b97f4a7c15L);
    }

    private static long finish(long value) {
        long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
