package io.weir.node.state;

import io.weir.config.model.SecretRef;
import io.weir.protocol.text.SavedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Pattern;

/** Normalizes secrets read from files. */
public final class SecretText {
    /** Control characters other than white space, or the replacement for invalid UTF-8. */
    private static final Pattern BINARY = Pattern.compile("[\\p{Cntrl}&&[^\\t\\r\\n]]|\\x{fffd}");

    private SecretText() {}

    /** The secret in what {@code ref} refers to. Binary content is not trimmed: it may end in bytes that look like a newline. */
    public static byte[] decode(SecretRef ref, byte[] saved) throws IOException {
        byte[] content = withoutMark(saved);
        String text = new String(content, StandardCharsets.UTF_8);
        if (!ref.base64()) {
            return BINARY.matcher(text).find() ? content : trimmed(content);
        }
        try {
            return Base64.getDecoder()
                    .decode(text.replaceAll("[\\s\\x{feff}]", "")
                            .replace('-', '+')
                            .replace('_', '/'));
        } catch (IllegalArgumentException quotesTheSecret) {
            throw new IOException("it is not base64 or base64url, as encoding: base64 requires");
        }
    }

    /**
     * Text with a byte-order mark, as Notepad and PowerShell save it, becomes UTF-8 without one. Random bytes are often valid UTF-16, so
     * that counts as text only if at least half of it is ASCII.
     */
    private static byte[] withoutMark(byte[] saved) {
        if (saved.length == 0 || saved[0] >= 0) {
            return saved;
        }
        try {
            String text = SavedText.decode(saved);
            boolean isText = SavedText.charset(saved).equals(StandardCharsets.UTF_8)
                    || 2 * text.chars().filter(c -> c < 128).count() >= text.length();
            return isText && !BINARY.matcher(text).find() ? text.getBytes(StandardCharsets.UTF_8) : saved;
        } catch (SavedText.NotTextException binary) {
            return saved;
        }
    }

    /** Removes trailing newlines left by editors. */
    private static byte[] trimmed(byte[] text) {
        int end = text.length;
        while (end > 0 && (text[end - 1] == '\n' || text[end - 1] == '\r')) {
            end--;
        }
        return Arrays.copyOf(text, end);
    }
}
