package io.weir.policy.cache.decide;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Normalizes the request headers named by {@code Vary}, so that equivalent values match (RFC 9111 §4.1). */
public final class Selecting {
    private Selecting() {}

    /**
     * Strips spaces only from known lists, and folds case only for known case-insensitive headers.
     *
     * @param name lower case
     * @param value all lines joined; null if absent, which differs from empty
     */
    public static String normal(String name, @Nullable String value) {
        if (value == null) {
            return "";
        }
        return "="
                + switch (name) {
                    case "accept-encoding" -> AcceptedCodings.normal(value);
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
}
