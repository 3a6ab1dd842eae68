package io.weir.protocol.bundle;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes files as editors save them. The keys of stored backups are derived from its results, so those must not change. */
public final class SavedText {
    private SavedText() {}

    /** Decodes UTF-8, or the UTF-16 that PowerShell and Notepad write, and removes a byte-order mark. */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        Charset charset = charset(bytes);
        String text = new String(bytes, charset);
        // The strict decoder needs twice the memory, so it only runs where something was replaced.
        if (text.indexOf('\ufffd') >= 0) {
            text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        }
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }

    /** As {@link #decode}; other bytes are read as Windows-1252. For lists, whose comments may be in any encoding. */
    public static String decodeAny(byte[] bytes) {
        try {
            return decode(bytes);
        } catch (CharacterCodingException _) {
            return new String(bytes, Charset.forName("windows-1252"));
        }
    }

    /** The encoding of a text that begins with these bytes. Two are enough. */
    public static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        if (bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe || bytes[0] > 0 && bytes[1] == 0) {
            return StandardCharsets.UTF_16LE;
        }
        return bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff || bytes[0] == 0 && bytes[1] > 0
                ? StandardCharsets.UTF_16BE
                : StandardCharsets.UTF_8;
    }
}
