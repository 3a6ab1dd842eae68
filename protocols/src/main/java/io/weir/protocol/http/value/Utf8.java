package io.weir.protocol.http.value;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Strict UTF-8 validation (RFC 3629 §4): no overlong forms, surrogates or values above U+10FFFF. Parsers disagree on
 * the meaning of invalid input.
 */
public final class Utf8 {
    private Utf8() {}

    public static boolean isValid(byte[] text) {
        int at = 0;
        while (at < text.length) {
            int length = text[at] >= 0 ? 1 : length(text, at);
            if (length == 0) {
                return false;
            }
            at += length;
        }
        return true;
    }

    /** False if the text has a lone surrogate. */
    public static boolean canEncode(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i)) && Character.isBmpCodePoint(text.codePointAt(i++))) {
                return false;
            }
        }
        return true;
    }

    /** Null if invalid. */
    public static @Nullable String decode(byte[] text) {
        return isValid(text) ? new String(text, StandardCharsets.UTF_8) : null;
    }

    /** The byte length of the character at {@code at}, which is not ASCII; 0 if invalid. */
    private static int length(byte[] text, int at) {
        int first = text[at] & 0xff;
        if (first < 0xc2 || first > 0xf4) {
            return 0;
        }
        int length = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
        if (at + length > text.length || !isSecond(first, text[at + 1] & 0xff)) {
            return 0;
        }
        for (int i = at + 2; i < at + length; i++) {
            if ((text[i] & 0xc0) != 0x80) {
                return 0;
            }
        }
        return length;
    }

    private static boolean isSecond(int first, int second) {
        int min = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
        int max = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
        return second >= min && second <= max;
    }
}
