package io.weir.node.routing.decide;

import io.weir.protocol.http.Octets;
import java.util.BitSet;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Where the readings of a path as sent can differ. Servers resolve dot segments or not, before or after decoding, merging
 * slashes and stripping parameters, and some do so twice. Instead of listing these readings, this bounds them all.
 *
 * @param fixed the number of leading segments that every reading keeps in place; {@link #ALL} without dot and empty segments
 * @param climbs whether some reading removes a segment
 * @param firstEmpty the index of the first empty segment before the last one, or {@link #ALL}
 * @param escaped the indexes of segments with an escaped unreserved character, which some routers do not decode
 */
record SentPath(int fixed, boolean climbs, int firstEmpty, BitSet escaped) {
    static final int ALL = Integer.MAX_VALUE;

    private static final Pattern ENCODED_SLASH = Pattern.compile("%2f|%5c");

    /**
     * @param path absolute, with complete escapes
     * @param reading what the backends may do ({@link PathInterpretation})
     */
    static SentPath of(String path, int reading) {
        String[] segments = path.substring(1).toLowerCase(Locale.ROOT).split("/", -1);
        int fixed = ALL;
        int firstEmpty = ALL;
        boolean climbs = false;
        BitSet escaped = new BitSet();
        int depth = 0; // a lower bound over all readings
        for (int i = 0; i < segments.length; i++) {
            escaped.set(i, hasEscapedUnreserved(segments[i]));
            String segment = segments[i].replace("%2e", ".");
            boolean empty = segment.isEmpty() && i < segments.length - 1;
            firstEmpty = empty ? Math.min(firstEmpty, i) : firstEmpty;
            fixed = empty || segment.equals(".") ? Math.min(fixed, i) : fixed;
            String[] parts = (reading & PathInterpretation.SLASH) == 0
                    ? new String[] {segment}
                    : ENCODED_SLASH.split(segment, -1);
            for (int part = 0; part < parts.length; part++) {
                String name = (reading & PathInterpretation.PARAMETERS) == 0 ? parts[part] : nameOf(parts[part]);
                if (name.equals("..")) {
                    climbs = true;
                    fixed = Math.min(fixed, --depth);
                } else if (part == 0 && !name.isEmpty() && !name.equals(".")) {
                    depth++; // later parts are segments only for some servers
                }
            }
        }
        return new SentPath(fixed, climbs, firstEmpty, escaped);
    }

    private static String nameOf(String part) {
        String decoded = part.replace("%3b", ";");
        int parameters = decoded.indexOf(';');
        return parameters < 0 ? part : decoded.substring(0, parameters);
    }

    private static boolean hasEscapedUnreserved(String segment) {
        for (int at = segment.indexOf('%'); at >= 0; at = segment.indexOf('%', at + 3)) {
            if (Octets.isUnreserved(Integer.parseInt(segment, at + 1, at + 3, 16))) {
                return true;
            }
        }
        return false;
    }

    /** The number of leading segments that are the same in every reading; {@link #ALL} if all are. */
    int agreed() {
        return escaped.isEmpty() ? fixed : Math.min(fixed, escaped.nextSetBit(0));
    }
}
