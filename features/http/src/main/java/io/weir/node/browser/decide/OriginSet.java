package io.weir.node.browser.decide;

import io.weir.protocol.http.Octets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A set of exact origins and patterns with a wildcard for one label ({@code *}) or several ({@code **}). Compared bytewise, since browsers send lower case (RFC
 * 6454 §6.2). Immutable; lookups do not allocate.
 */
public final class OriginSet {
    private static final String OPEN = "*.";
    private static final int MAX_LABEL_LENGTH = 63;

    private static final int MAX_HOST_LENGTH = 253;

    private final byte[][] slots;
    private final Pattern[] patterns;

    /** The text around the wildcard, e.g. {@code https://} and {@code .example.com:8443}. */
    private record Pattern(byte[] before, byte[] after, boolean several) {
        boolean matches(byte[] buffer, int start, int end) {
            int from = start + before.length;
            int to = end - after.length;
            return to > from
                    && to - from <= (several ? MAX_HOST_LENGTH : MAX_LABEL_LENGTH)
                    && Arrays.equals(buffer, start, from, before, 0, before.length)
                    && Arrays.equals(buffer, to, end, after, 0, after.length)
                    && areLabels(buffer, from, to);
        }

        private boolean areLabels(byte[] buffer, int from, int to) {
            for (int i = from; i < to; i++) {
                byte b = buffer[i];
                boolean between = several && b == '.' && i > from && buffer[i + 1] != '.';
                if (!(between || b >= 'a' && b <= 'z' || b >= '0' && b <= '9' || b == '-' || b == '_')) {
                    return false;
                }
            }
            return true;
        }
    }

    private OriginSet(List<byte[]> exact, List<Pattern> patterns) {
        slots = new byte[Integer.highestOneBit(exact.size() + 1) * 4][];
        exact.forEach(this::put);
        this.patterns = patterns.toArray(Pattern[]::new);
    }

    /** @param origins {@code https://a.example.com}, {@code https://*.example.com} or {@code null}, in lower case */
    public static OriginSet of(List<String> origins) {
        List<byte[]> exact = new ArrayList<>();
        List<Pattern> patterns = new ArrayList<>();
        for (String origin : origins) {
            int open = origin.indexOf(OPEN);
            if (open < 0) {
                exact.add(Octets.ascii(origin));
            } else {
                int first = origin.indexOf('*');
                patterns.add(new Pattern(
                        Octets.ascii(origin.substring(0, first)),
                        Octets.ascii(origin.substring(open + 1)),
                        first < open));
            }
        }
        return new OriginSet(exact, patterns);
    }

    private void put(byte[] origin) {
        int slot = slot(origin, 0, origin.length);
        while (slots[slot] != null) {
            slot = (slot + 1) & (slots.length - 1);
        }
        slots[slot] = origin;
    }

    private int slot(byte[] buffer, int start, int end) {
        int hash = 0;
        for (int i = start; i < end; i++) {
            hash = hash * 31 + buffer[i];
        }
        return (hash ^ hash >>> 16) & (slots.length - 1);
    }

    /** Whether {@code buffer[start, end)} is in the set. */
    public boolean contains(byte[] buffer, int start, int end) {
        int slot = slot(buffer, start, end);
        while (slots[slot] != null) {
            if (Arrays.equals(buffer, start, end, slots[slot], 0, slots[slot].length)) {
                return true;
            }
            slot = (slot + 1) & (slots.length - 1);
        }
        for (Pattern pattern : patterns) {
            if (pattern.matches(buffer, start, end)) {
                return true;
            }
        }
        return false;
    }
}
