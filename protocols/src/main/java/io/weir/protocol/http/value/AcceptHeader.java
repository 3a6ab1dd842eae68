package io.weir.protocol.http.value;

import java.util.List;
import java.util.Locale;

/** {@code Accept} (RFC 9110 §12.5.1). Ignores parameters other than {@code q}, since offered types have none. */
public final class AcceptHeader {
    private AcceptHeader() {}

    /** Whether it lists a type with this prefix and a non-zero weight. */
    public static boolean names(String accept, String begin) {
        for (String range : accept.toLowerCase(Locale.ROOT).split(",", -1)) {
            if (MediaType.essence(range).startsWith(begin) && weight(range) != 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Selects the best offer by weight, then by offer order. The most specific matching range gives the weight.
     *
     * @param accept the comma-joined header values; empty accepts anything
     * @param offers in lower case
     * @return an index into {@code offers}; -1 if none is acceptable
     */
    public static int choose(String accept, List<String> offers) {
        if (accept.isBlank()) {
            return 0;
        }
        String[] ranges = accept.toLowerCase(Locale.ROOT).split(",", -1);
        int best = -1;
        int bestWeight = 0;
        for (int i = 0; i < offers.size(); i++) {
            int weight = weight(ranges, offers.get(i));
            if (weight > bestWeight) {
                best = i;
                bestWeight = weight;
            }
        }
        return best;
    }

    private static int weight(String[] ranges, String offer) {
        int fit = 0;
        int weight = 0;
        for (String range : ranges) {
            int one = fit(MediaType.essence(range), offer);
            if (one > fit) {
                fit = one;
                weight = Math.max(0, weight(range));
            } else if (one > 0 && one == fit) {
                weight = Math.max(weight, weight(range));
            }
        }
        return weight;
    }

    private static int fit(String range, String offer) {
        if (range.equals(offer)) {
            return 3;
        }
        if (range.equals("*/*")) {
            return 1;
        }
        return range.endsWith("/*") && offer.startsWith(range.substring(0, range.length() - 1)) ? 2 : 0;
    }

    /** A range with a {@link QualityValue#MALFORMED} weight is ignored. */
    private static int weight(String range) {
        for (int at = range.indexOf(';'); at >= 0; at = range.indexOf(';', at + 1)) {
            int end = range.indexOf(';', at + 1);
            String parameter =
                    range.substring(at + 1, end < 0 ? range.length() : end).strip();
            if (parameter.startsWith("q=")) {
                return QualityValue.parse(parameter.substring(2));
            }
        }
        return QualityValue.MAX;
    }
}
