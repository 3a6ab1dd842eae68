package io.weir.protocol.http.value;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The requested byte ranges (RFC 9110 §14.1.2, §14.2). A malformed header, another unit or too many ranges yield the
 * whole body. Ranges are merged if they overlap or their gap is smaller than the multipart overhead.
 *
 * @param parts in request order; at least one for {@link Kind#PARTS}
 */
public record ByteRanges(Kind kind, List<Part> parts) {
    /** More ranges are useful only for denial of service. */
    static final int MAX = 32;

    /** The approximate overhead of one {@code multipart/byteranges} part. */
    private static final int NEAR = 80;

    private static final String UNIT = "bytes=";
    private static final int MAX_DIGITS = 18;
    private static final long EMPTY = -1;
    private static final long BAD = -2;
    private static final ByteRanges WHOLE = new ByteRanges(Kind.WHOLE, List.of());
    private static final ByteRanges NOWHERE = new ByteRanges(Kind.UNSATISFIABLE, List.of());

    public ByteRanges {
        parts = List.copyOf(parts);
    }

    /** The kind of response. */
    public enum Kind {
        /** 200. */
        WHOLE,
        /** 206. */
        PARTS,
        /** 416. */
        UNSATISFIABLE
    }

    /**
     * @param start inclusive
     * @param end exclusive
     */
    public record Part(long start, long end) {
        public long length() {
            return end - start;
        }

        boolean isNear(Part other) {
            return start <= other.end + NEAR && other.start <= end + NEAR;
        }

        boolean isEmpty() {
            return start >= end;
        }
    }

    /** Whether the unit is bytes, the only one supported. */
    public static boolean isKnown(String text) {
        return text.strip().toLowerCase(Locale.ROOT).startsWith(UNIT);
    }

    /** @param length of the complete body */
    public static ByteRanges parse(String text, long length) {
        // Downloaders ask for "bytes=0-" of any file, and an empty one has no part that a 206 could name.
        if (!isKnown(text) || length == 0) {
            return WHOLE;
        }
        List<Part> parts = new ArrayList<>();
        String[] specs = text.strip().substring(UNIT.length()).split(",", MAX + 2);
        int asked = 0;
        for (String spec : specs) {
            if (spec.isBlank()) {
                continue;
            }
            Part part = part(spec.strip(), length);
            if (part == null || ++asked > MAX) {
                return WHOLE;
            }
            if (!part.isEmpty()) {
                join(parts, part);
            }
        }
        return asked == 0 ? WHOLE : parts.isEmpty() ? NOWHERE : new ByteRanges(Kind.PARTS, parts);
    }

    /** Merges the range with all nearby ones, at the position of the first. */
    private static void join(List<Part> parts, Part added) {
        Part all = added;
        int place = parts.size();
        for (int i = 0; i < parts.size(); i++) {
            Part other = parts.get(i);
            if (all.isNear(other)) {
                all = new Part(Math.min(all.start, other.start), Math.max(all.end, other.end));
                place = Math.min(place, i);
                parts.remove(i);
                i = -1; // the grown range may now reach an earlier one
            }
        }
        parts.add(Math.min(place, parts.size()), all);
    }

    /** Null if malformed; an empty range if beyond the end. */
    private static @Nullable Part part(String spec, long length) {
        int dash = spec.indexOf('-');
        if (dash < 0) {
            return null;
        }
        long first = number(spec.substring(0, dash).strip());
        long last = number(spec.substring(dash + 1).strip());
        if (first == BAD || last == BAD || first == EMPTY && last == EMPTY || first >= 0 && last >= 0 && last < first) {
            return null;
        }
        if (first == EMPTY) {
            return new Part(Math.max(0, length - last), length);
        }
        return new Part(first, last == EMPTY ? length : Math.min(length, last + 1));
    }

    private static long number(String text) {
        if (text.isEmpty()) {
            return EMPTY;
        }

        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return BAD;
            }
        }
        // RFC 9110 §14.1.2: a larger number is valid, and lies beyond any file.
        String digits = text.length() > MAX_DIGITS ? text.replaceFirst("^0+(?=.)", "") : text;
        return digits.length() > MAX_DIGITS ? Long.MAX_VALUE - 1 : Long.parseLong(digits);
    }
}
