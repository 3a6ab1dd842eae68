package io.weir.protocol.http.value;

import io.weir.protocol.http.Octets;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Percent-encoding (RFC 3986 §2.1) of UTF-8 text, or of bytes held as ISO-8859-1 strings. */
public final class PercentEncoding {
    /** Characters left unencoded besides letters and digits (§2.3). */
    public static final String UNRESERVED = "-._~";

    /** The same within a segment of a path (§3.3). */
    public static final String SEGMENT = UNRESERVED + "!$&'()*+,;=:@";

    /** The same in forms (WHATWG URL, urlencoded). */
    public static final String FORM = "*-._";

    private static final String HEX = "0123456789ABCDEF";

    private PercentEncoding() {}

    /** @param plain characters left unencoded besides letters and digits */
    public static String encode(String text, String plain) {
        StringBuilder out = new StringBuilder(text.length());
        for (byte octet : text.getBytes(StandardCharsets.UTF_8)) {
            append(out, octet & 0xff, plain);
        }
        return out.toString();
    }

    /** Encodes bytes held as an ISO-8859-1 string. */
    public static void encodeBytes(StringBuilder out, String bytes, String plain) {
        for (int i = 0; i < bytes.length(); i++) {
            append(out, bytes.charAt(i), plain);
        }
    }

    private static void append(StringBuilder out, int octet, String plain) {
        boolean letter = octet >= 'a' && octet <= 'z' || octet >= 'A' && octet <= 'Z' || octet >= '0' && octet <= '9';
        if (letter || plain.indexOf(octet) >= 0) {
            out.append((char) octet);
        } else {
            escape(out, octet);
        }
    }

    /** Appends one byte as an escape such as {@code %2F}. */
    public static void escape(StringBuilder out, int octet) {
        out.append('%').append(HEX.charAt(octet >> 4 & 15)).append(HEX.charAt(octet & 15));
    }

    /**
     * Strict: null for an invalid escape or invalid UTF-8.
     *
     * @param plus whether a plus is a space, as in forms and queries
     */
    public static @Nullable String decode(String text, boolean plus) {
        String bytes = decode(text, plus, true);
        return bytes == null ? null : Utf8.decode(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** A name or value of a form, whose bytes are held as an ISO-8859-1 string. Null for an invalid escape or invalid text. */
    public static @Nullable String decodeField(String text, Charset charset) {
        if (charset.equals(StandardCharsets.UTF_8)) {
            return decode(text, true);
        }
        String bytes = decode(text, true, true);
        return bytes == null ? null : Charsets.decode(bytes.getBytes(StandardCharsets.ISO_8859_1), 0, charset);
    }

    /** Never fails: keeps invalid escapes and replaces invalid UTF-8 with U+FFFD. */
    public static String decodeLeniently(String text, boolean plus) {
        return new String(decodeBytes(text, plus).getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    /** Decodes to an ISO-8859-1 byte string, keeping invalid escapes. */
    public static String decodeBytes(String text, boolean plus) {
        String bytes = decode(text, plus, false);
        return bytes == null ? text : bytes;
    }

    private static @Nullable String decode(String text, boolean plus, boolean strict) {
        if (text.indexOf('%') < 0 && (!plus || text.indexOf('+') < 0)) {
            return text;
        }
        StringBuilder out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int octet = c == '%' ? escaped(text, i) : -1;
            if (octet >= 0) {
                out.append((char) octet);
                i += 2;
            } else if (c == '%' && strict) {
                return null;
            } else {
                out.append(plus && c == '+' ? ' ' : c);
            }
        }
        return out.toString();
    }

    private static int escaped(String text, int at) {
        int high = at + 2 < text.length() ? hex(text.charAt(at + 1)) : -1;
        int low = high < 0 ? -1 : hex(text.charAt(at + 2));
        return low < 0 ? -1 : high << 4 | low;
    }

    private static int hex(char c) {
        return c < 0x80 ? Octets.hex((byte) c) : -1;
    }
}
