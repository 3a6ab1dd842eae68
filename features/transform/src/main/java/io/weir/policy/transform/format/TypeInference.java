package io.weir.policy.transform.format;

import io.weir.config.json.BoundedJsonParser.JsonNumber;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.StringNode;

/**
 * Infers types in formats that have only strings. A number must be in plain JSON notation and fit a double, which most
 * parsers use: {@code 007} and {@code 1e5} stay strings.
 */
final class TypeInference {
    private static final int MAX_DIGITS = 15;

    private TypeInference() {}

    static JsonNode value(String text) {
        JsonNode other = other(text);
        return other == null ? StringNode.valueOf(text) : other;
    }

    /** Null if it is only a string. */
    static @Nullable JsonNode other(String text) {
        if (text.equals("true") || text.equals("false")) {
            return BooleanNode.valueOf(text.equals("true"));
        }
        return isNumber(text) ? JsonNumber.of(text) : null;
    }

    /** False if each text with this first character is only a string. */
    static boolean mayBegin(char first) {
        return first >= '0' && first <= '9' || first == '-' || first == 't' || first == 'f';
    }

    private static boolean isNumber(String text) {
        int start = text.startsWith("-") ? 1 : 0;
        int digits = 0;
        int point = -1;
        for (int i = start; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= '0' && c <= '9') {
                digits++;
            } else if (c == '.' && point < 0 && i > start) {
                point = i;
            } else {
                return false;
            }
        }
        boolean good = digits > 0 && digits <= MAX_DIGITS && point != text.length() - 1;
        boolean padded = good && text.charAt(start) == '0' && text.length() > start + 1 && point != start + 1;
        return good && !padded && !text.equals("-0");
    }
}
