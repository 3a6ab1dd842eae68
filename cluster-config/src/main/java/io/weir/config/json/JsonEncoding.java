package io.weir.config.json;

import io.weir.protocol.http.value.MediaType;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** JSON in encodings that it had before RFC 8259, or never had, and that clients send all the same. */
public final class JsonEncoding {
    public static final String SENT_AS_FORM = "The body is JSON, but its Content-Type declares a form";

    private JsonEncoding() {}

    /** Whether a form is an object, or a list of them, that came by the type that is curl's default: no form begins so. */
    public static boolean isSentAsForm(String form) {
        String begin = form.substring(0, Math.min(form.length(), 100)).stripLeading();
        return begin.startsWith("{")
                || begin.startsWith("[") && begin.substring(1).stripLeading().startsWith("{");
    }

    /** Null: it is none that is read here. */
    private static @Nullable Charset of(String charset) {
        return switch (charset) {
            case "", "utf-8", "utf8", "us-ascii" -> StandardCharsets.UTF_8;
            case "iso-8859-1", "latin1" -> StandardCharsets.ISO_8859_1;
            case "windows-1252" -> Charset.forName("windows-1252");
            case "utf-16" -> StandardCharsets.UTF_16;
            case "utf-16le" -> StandardCharsets.UTF_16LE;
            case "utf-16be" -> StandardCharsets.UTF_16BE;
            default -> null;
        };
    }

    /** @param charset as {@link MediaType} has it */
    public static boolean isKnown(String charset) {
        return of(charset) != null;
    }

    /** A {@code Content-Type} for the same text in UTF-8. */
    public static String typeOfUtf8(String field) {
        MediaType type = MediaType.parse(field);
        if (type == null || StandardCharsets.UTF_8.equals(of(type.charset()))) {
            return field;
        }
        String[] parts = field.split(";", -1);
        StringBuilder kept = new StringBuilder(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            if (!parts[i].strip().toLowerCase(Locale.ROOT).startsWith("charset=")) {
                kept.append(';').append(parts[i]);
            }
        }
        return kept.toString();
    }

    /** The same text; null when it is none in that encoding. What is said to be UTF-8 is left to whoever reads it. */
    public static byte @Nullable [] utf8(byte[] body, String charset) {
        Charset known = of(charset);
        if (known == null || known.equals(StandardCharsets.UTF_8)) {
            return body;
        }
        try {
            CharBuffer text = known.newDecoder().decode(ByteBuffer.wrap(body));
            if (text.hasRemaining() && text.get(text.position()) == '\ufeff') {
                text.get();
            }
            ByteBuffer bytes = StandardCharsets.UTF_8.newEncoder().encode(text);
            byte[] same = new byte[bytes.remaining()];
            bytes.get(same);
            return same;
        } catch (CharacterCodingException e) {
            return null;
        }
    }
}
