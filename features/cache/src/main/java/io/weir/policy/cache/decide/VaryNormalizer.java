package io.weir.policy.cache.decide;

import io.weir.protocol.http.value.QualityValue;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Normalizes the request headers named by {@code Vary}, so that equivalent values match (RFC 9111 §4.1). */
public final class VaryNormalizer {
    private static final String ANY = "*";
    private static final String IDENTITY = "identity";

    private VaryNormalizer() {}

    /**
     * Strips spaces only from known lists, and folds case only for known case-insensitive headers.
     *
     * @param name lower case
     * @param value all lines joined; null if absent, which differs from empty
     */
    public static String normalize(String name, @Nullable String value) {
        if (value == null) {
            return "";
        }
        return "="
                + switch (name) {
                    case "accept-encoding" -> normalizeCodings(value);
                    case "accept-language", "accept-charset" -> plain(value.toLowerCase(Locale.ROOT));
                    case "accept" -> plain(value);
                    default -> value;
                };
    }

    /** Strips spaces around unquoted commas and semicolons. Other spaces are significant, even if invalid. */
    private static String plain(String list) {
        StringBuilder plain = new StringBuilder(list.length());
        boolean quoted = false;
        int spaces = 0;
        for (int i = 0; i < list.length(); i++) {
            char c = list.charAt(i);
            if (!quoted && isSpace(c)) {
                spaces++;
                continue;
            }
            if (spaces > 0 && !isSeparator(c) && !plain.isEmpty() && !isSeparator(plain.charAt(plain.length() - 1))) {
                plain.append(list, i - spaces, i);
            }
            spaces = 0;
            if (c == '"') {
                quoted = !quoted;
            } else if (c == '\\' && quoted && i + 1 < list.length()) {
                plain.append(c);
                c = list.charAt(++i);
            }
            plain.append(c);
        }
        return plain.toString();
    }

    private static boolean isSpace(char c) {
        return c == ' ' || c == '\t';
    }

    private static boolean isSeparator(char c) {
        return c == ',' || c == ';';
    }

    /**
     * Normalizes {@code Accept-Encoding} (RFC 9110 §12.5.3): each coding once, sorted, with its weight in thousandths
     * unless it is the maximum. Malformed input is returned after a space, with which no normalized value begins.
     */
    public static String normalizeCodings(String text) {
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
                weights.put(canonicalName(coding), weight);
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
    private static String canonicalName(String coding) {
        return coding.equals("x-gzip") || coding.equals("x-compress") ? coding.substring(2) : coding;
    }
}
