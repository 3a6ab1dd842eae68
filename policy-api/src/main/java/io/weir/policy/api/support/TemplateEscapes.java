package io.weir.policy.api.support;

import io.weir.protocol.http.value.HeaderValueEncoder;
import io.weir.protocol.http.value.Utf8;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Encodes template values for their destination. Strings hold one byte per character (ISO-8859-1); Unicode text is held
 * as UTF-8 bytes.
 */
public final class TemplateEscapes {
    private TemplateEscapes() {}

    /** The text's UTF-8 bytes, one per character. */
    public static String bytes(String text) {
        return isAscii(text) ? text : new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /**
     * The inverse of {@link #bytes}. Invalid UTF-8 is read as ISO-8859-1, the legacy header charset, so that
     * replacement characters do not make values collide.
     */
    public static String text(String bytes) {
        if (isAscii(bytes)) {
            return bytes;
        }
        String text = Utf8.decode(bytes.getBytes(StandardCharsets.ISO_8859_1));
        return text == null ? bytes : text;
    }

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0x7f) {
                return false;
            }
        }
        return true;
    }

    /**
     * Encodes a header value. Visible ASCII, spaces and tabs pass unchanged; a value with non-ASCII bytes is encoded
     * with {@link HeaderValueEncoder}. Null if it contains a control character.
     */
    public static @Nullable String field(String bytes) {
        boolean plain = true;
        for (int i = 0; i < bytes.length(); i++) {
            char c = bytes.charAt(i);
            if (c < ' ' && c != '\t' || c == 0x7f) {
                return null;
            }
            plain &= c < 0x7f;
        }
        return plain ? bytes : HeaderValueEncoder.value(text(bytes));
    }

    /**
     * Whether a generated path is safe: no dot segment (even between encoded slashes or before parameters), no NUL, and
     * no empty segment except a trailing one from the template.
     */
    public static boolean isSafePath(String path) {
        int slash = 0;
        while (slash >= 0) {
            int next = path.indexOf('/', slash + 1);
            String segment = next < 0 ? path.substring(slash + 1) : path.substring(slash + 1, next);
            if (segment.isEmpty() && next >= 0
                    || segment.equals(".")
                    || segment.contains("%00")
                    || isTraversal(segment)) {
                return false;
            }
            slash = next;
        }
        return true;
    }

    /** Detects encoded traversal, as for client requests: servers that decode before resolving would escape the path. */
    private static boolean isTraversal(String segment) {
        int part = 0;
        while (part >= 0) {
            int slash = segment.indexOf("%2F", part);
            int back = segment.indexOf("%5C", part);
            int end = slash < 0 ? back : back < 0 ? slash : Math.min(slash, back);
            String one = end < 0 ? segment.substring(part) : segment.substring(part, end);
            if (one.equals("..") || one.startsWith("..;") || one.startsWith("..%3B")) {
                return true;
            }
            part = end < 0 ? -1 : end + 3;
        }
        return false;
    }
}
