package io.weir.protocol.http.value;

import java.util.List;

/** {@code Accept} (RFC 9110 §12.5.1), with its values joined by commas. Ignores parameters other than {@code q}, since offered types have none. */
public final class AcceptHeader {
    // How closely a range fits a type.
    private static final int ANY = 1;
    private static final int SUBTYPES = 2;
    private static final int EXACT = 3;
    private static final int FITS = 4;

    private AcceptHeader() {}

    /** Whether it lists a type with this prefix and a non-zero weight. */
    public static boolean names(String accept, String begin) {
        for (WeightedList.Member range : WeightedList.parse(accept)) {
            if (range.value().startsWith(begin) && range.weight() != 0) {
                return true;
            }
        }
        return false;
    }

    /** Whether it names {@code type}, and likes {@code usual} no better. */
    public static boolean prefers(String accept, String type, String usual) {
        int rank = rank(accept, type);
        return rank % FITS == EXACT && rank >= rank(accept, usual);
    }

    /** Orders types by their weight, and those of equal weight by how closely they are named. 0 if the type is not acceptable. */
    public static int rank(String accept, String type) {
        return rank(WeightedList.parse(accept), type);
    }

    /**
     * Selects the best offer by weight, then by offer order. The most specific matching range gives the weight.
     *
     * @param accept empty accepts anything
     * @param offers in lower case
     * @return an index into {@code offers}; -1 if none is acceptable
     */
    public static int choose(String accept, List<String> offers) {
        List<WeightedList.Member> ranges = WeightedList.parse(accept);
        return ranges.isEmpty() ? 0 : choose(ranges, offers, ANY);
    }

    /** As {@link #choose}, but an offer that only the range for all types accepts comes after the others. */
    public static int chooseNamedFirst(String accept, List<String> offers) {
        int named = choose(WeightedList.parse(accept), offers, SUBTYPES);
        return named >= 0 ? named : choose(accept, offers);
    }

    private static int choose(List<WeightedList.Member> ranges, List<String> offers, int minFit) {
        int best = -1;
        int bestWeight = 0;
        for (int i = 0; i < offers.size(); i++) {
            int rank = rank(ranges, offers.get(i));
            if (rank % FITS >= minFit && rank / FITS > bestWeight) {
                best = i;
                bestWeight = rank / FITS;
            }
        }
        return best;
    }

    private static int rank(List<WeightedList.Member> ranges, String offer) {
        int fit = 0;
        int weight = 0;
        for (WeightedList.Member range : ranges) {
            int one = fit(range.value(), offer);
            if (one > fit) {
                fit = one;
                weight = range.weight();
            } else if (one > 0 && one == fit) {
                weight = Math.max(weight, range.weight());
            }
        }
        return weight == 0 ? 0 : weight * FITS + fit;
    }

    /** Java's {@code HttpURLConnection} writes a single asterisk. */
    private static int fit(String range, String offer) {
        if (range.equals(offer)) {
            return EXACT;
        }
        if (range.equals("*/*") || range.equals("*")) {
            return ANY;
        }
        return range.endsWith("/*") && offer.startsWith(range.substring(0, range.length() - 1)) ? SUBTYPES : 0;
    }
}
