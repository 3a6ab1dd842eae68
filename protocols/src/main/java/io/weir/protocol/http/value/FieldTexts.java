package io.weir.protocol.http.value;

import java.nio.charset.StandardCharsets;
import java.util.Collection;

/**
 * Spells values from outside (a token's subject, a claim) so that they fit into a field and mean one value there: control
 * characters, {@code %} and what is not ASCII are percent-encoded as UTF-8.
 */
public final class FieldTexts {
    private FieldTexts() {}

    public static String value(String text) {
        return encoded(text, '%');
    }

    /**
     * Values with commas between them. A comma within one is encoded, so that it cannot make two, and so are spaces at its
     * ends, which whoever reads the list takes off.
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
