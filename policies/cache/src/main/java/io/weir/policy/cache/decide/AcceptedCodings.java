package io.weir.policy.cache.decide;

import io.weir.protocol.http.value.QualityValue;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Normalizes {@code Accept-Encoding} (RFC 9110 §12.5.3): each coding once, sorted, with its weight in thousandths
 * unless it is the maximum.
 */
public final class AcceptedCodings {
    private static final String ANY = "*";
    private static final String IDENTITY = "identity";

    private AcceptedCodings() {}

    /** Malformed input is returned after a space, with which no normalized value begins. */
    public static String normal(String text) {
        TreeMap<String, Integer> weights = new TreeMap<>();
        for (String item : text.toLowerCase(Locale.ROOT).split(",", -1)) {
            int semicolon = item.indexOf(';');
            String coding = (semicolon < 0 ? item : item.substring(0, semicolon)).strip();
            String parameter =
                    semicolon < 0 ? "q=1" : item.substring(semicolon + 1).strip();
            int weight =
                    parameter.startsWith("q=") ? QualityValue.parse(parameter.substring(2)) : QualityValue.MALFORMED;
            if (weight == QualityValue.MALFORMED) {
                return ' ' + text;
            }
            if (!coding.isEmpty()) {
                weights.put(today(coding), weight);
            }
        }
        if (!weights.containsKey(ANY)) { // unlisted codings are unacceptable, except identity
            weights.entrySet()
                    .removeIf(one -> one.getValue() == 0 && !one.getKey().equals(IDENTITY));
        }
        boolean uncoded = weights.size() == 1 && weights.getOrDefault(IDENTITY, 0) > 0;
        return uncoded ? "" : written(weights);
    }

    private static String written(Map<String, Integer> weights) {
        StringBuilder all = new StringBuilder();
        weights.forEach((coding, weight) -> {
            all.append(all.isEmpty() ? "" : ",").append(coding);
            if (weight != QualityValue.MAX) {
                all.append(';').append(weight);
            }
        });
        return all.toString();
    }

    /** RFC 9110 §8.4.1: two codings have older names. */
    private static String today(String coding) {
        return coding.equals("x-gzip") || coding.equals("x-compress") ? coding.substring(2) : coding;
    }
}
