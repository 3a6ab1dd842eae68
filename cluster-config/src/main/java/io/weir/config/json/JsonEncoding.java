package io.weir.config.json;

import io.weir.protocol.http.value.MediaType;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Handles JSON in encodings that RFC 8259 does not allow but clients still send. */
public final class JsonEncoding {
    public static final String SENT_AS_FORM = "The body is JSON, but its Content-Type declares a form";

    private JsonEncoding() {}

    /** Detects JSON sent with curl's default form content type. No real form starts this way. */
    public static boolean isSentAsForm(String form) {
        String begin = form.substring(0, Math.min(form.length(), 100)).stripLeading();
        return begin.startsWith("{")
                || begin.startsWith("[") && begin.substring(1).stripLeading().startsWith("{");
    }

    /** Null if the charset is unsupported. */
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

    /** @param charset from {@link MediaType} */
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

    /** Transcodes to UTF-8; null if the input is malformed. UTF-8 input is left for the parser to check. */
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
