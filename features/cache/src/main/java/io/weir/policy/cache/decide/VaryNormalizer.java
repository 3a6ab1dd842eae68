package io.weir.policy.cache.decide;

import io.weir.protocol.http.value.WeightedList;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Normalizes the request headers named by {@code Vary}, so that equivalent values match (RFC 9111 §4.1). */
public final class VaryNormalizer {
    private static final String ANY = "*";
    private static final String IDENTITY = "identity";

    /** A parameter that is no weight in the grammar of RFC 9110 §12.4.2. */
    private static final Pattern IRREGULAR =
            Pattern.compile(";(?!\\s*[qQ]=(?:0(?:\\.\\d{0,3})?|1(?:\\.0{0,3})?)\\s*(?:,|$))");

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
     * unless it is the maximum. A backend may read an irregular list in another way, so that is returned after a space, with which no
     * normalized value begins.
     */
    public static String normalizeCodings(String text) {
        if (text.indexOf(';') >= 0 && IRREGULAR.matcher(text).find() || text.indexOf('"') >= 0) {
            return ' ' + text;
        }
        TreeMap<String, Integer> weights = new TreeMap<>();
        for (WeightedList.Member member : WeightedList.parse(text)) {
            weights.put(canonicalName(member.value()), member.weight());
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
            if (weight != WeightedList.MAX) {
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
