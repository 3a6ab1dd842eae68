package io.weir.protocol.http.value;

import java.nio.charset.StandardCharsets;
import java.util.Collection;

/**
 * Encodes untrusted values (a token's subject, a claim) as a single header value. Control characters, {@code %} and
 * non-ASCII characters are percent-encoded as UTF-8.
 */
public final class HeaderValueEncoder {
    private HeaderValueEncoder() {}

    public static String value(String text) {
        return encoded(text, '%');
    }

    /**
     * Joins values with commas. Inner commas are encoded so that they cannot split a value, and outer spaces so that
     * they are not trimmed.
     */
    public static String list(Collection<String> values) {
        StringBuilder list = new StringBuilder();
        for (String value : values) {
            String text = encoded(value, ',');
            int start = 0;
            int end = text.length();
            while (start < end && text.charAt(start) == ' ') {
                start++;
            }
            while (end > start && text.charAt(end - 1) == ' ') {
                end--;
            }
            list.append(list.isEmpty() ? "" : ", ")
                    .append("%20".repeat(start))
                    .append(text, start, end)
                    .append("%20".repeat(text.length() - end));
        }
        return list.toString();
    }

    private static String encoded(String text, char special) {
        if (text.chars().allMatch(c -> isPlain(c, special))) {
            return text;
        }
        StringBuilder out = new StringBuilder();
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            if (isPlain(b, special)) {
                out.append((char) b);
            } else {
                PercentEncoding.escape(out, b);
            }
        }
        return out.toString();
    }

    private static boolean isPlain(int c, char special) {
        return c >= 0x20 && c < 0x7f && c != '%' && c != special;
    }
}
