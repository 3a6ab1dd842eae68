package io.weir.node.filter.auth.token;

import java.util.Arrays;

/** Normalizes secrets read from files. */
public final class SecretText {
    private SecretText() {}

    /** Removes trailing newlines left by editors. */
    public static byte[] trimmed(byte[] text) {
        int end = text.length;
        while (end > 0 && (text[end - 1] == '\n' || text[end - 1] == '\r')) {
            end--;
        }
        return Arrays.copyOf(text, end);
    }
}
