package io.weir.protocol.http.value;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The charsets in which bodies are read, with the names that clients write (WHATWG Encoding §4.2, and IANA's aliases). */
public final class Charsets {
    public static final Charset WINDOWS_1252 = Charset.forName("windows-1252");

    private Charsets() {}

    /**
     * Null if the charset is not supported. ASCII is read as UTF-8, which includes it.
     *
     * @param name in lower case; empty stands for UTF-8
     */
    public static @Nullable Charset of(String name) {
        return switch (name) {
            case "", "utf-8", "utf8", "us-ascii", "ascii" -> StandardCharsets.UTF_8;
            case "iso-8859-1", "iso8859-1", "iso8859_1", "iso_8859-1", "iso88591", "latin1", "latin-1" ->
                StandardCharsets.ISO_8859_1;
            case "windows-1252", "cp1252" -> WINDOWS_1252;
            case "utf-16" -> StandardCharsets.UTF_16;
            case "utf-16le" -> StandardCharsets.UTF_16LE;
            case "utf-16be" -> StandardCharsets.UTF_16BE;
            default -> null;
        };
    }

    /** The same for a form, whose separators and escapes are ASCII bytes. */
    public static @Nullable Charset ofForm(String name) {
        Charset charset = of(name);
        return charset == null || isUtf16(charset) ? null : charset;
    }

    public static boolean isUtf8(String name) {
        return StandardCharsets.UTF_8.equals(of(name));
    }

    public static boolean isUtf16(Charset charset) {
        return charset.name().startsWith("UTF-16");
    }

    /** The text from {@code start} on; null if the bytes are malformed. */
    public static @Nullable String decode(byte[] bytes, int start, Charset charset) {
        try {
            return charset.newDecoder()
                    .decode(ByteBuffer.wrap(bytes, start, bytes.length - start))
                    .toString();
        } catch (CharacterCodingException _) {
            return null;
        }
    }

    /** The same text in UTF-8; null if it is malformed or the charset is not supported. UTF-8 is left for the parser to check. */
    public static byte @Nullable [] toUtf8(byte[] body, String name) {
        Charset charset = of(name);
        if (StandardCharsets.UTF_8.equals(charset)) {
            return body;
        }
        String text = charset == null ? null : decode(body, 0, charset);
        return text == null
                ? null
                : text.substring(text.startsWith("\ufeff") ? 1 : 0).getBytes(StandardCharsets.UTF_8);
    }
}
