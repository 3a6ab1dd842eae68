package io.weir.config.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.IntNode;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * Parses JSON numbers exactly, where the library would use doubles. Bounded, because arithmetic on {@code 1e999999999}
 * would take minutes.
 */
public final class JsonNumber {
    static final String EXPECTED = "is a number of more than 100 characters, or beyond e999";
    private static final int MAX_LENGTH = 100;
    private static final int MAX_INT_LENGTH = 9;
    private static final int MAX_EXPONENT = 999;

    private JsonNumber() {}

    /** Null when it is out of bounds. {@code text} is a number by RFC 8259 §6. */
    public static @Nullable JsonNode of(String text) {
        int length = text.length();
        if (length > MAX_LENGTH) {
            return null;
        }
        boolean whole = true;
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c == 'e' || c == 'E') {
                return scaled(text, i);
            }
            whole &= c != '.';
        }
        return whole && length <= MAX_INT_LENGTH
                ? IntNode.valueOf(Integer.parseInt(text))
                : DecimalNode.valueOf(new BigDecimal(text));
    }

    private static @Nullable JsonNode scaled(String text, int exponentAt) {
        int digits = exponentAt + 1;
        if (text.charAt(digits) == '+' || text.charAt(digits) == '-') {
            digits++;
        }
        while (digits < text.length() - 1 && text.charAt(digits) == '0') {
            digits++;
        }
        boolean near = text.length() - digits <= 3 && Integer.parseInt(text, digits, text.length(), 10) <= MAX_EXPONENT;
        return near ? DecimalNode.valueOf(new BigDecimal(text)) : null;
    }
}
