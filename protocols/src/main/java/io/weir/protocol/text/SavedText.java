package io.weir.protocol.text;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;

/** Turns a file into text. It is UTF-8, unless its byte-order mark says UTF-16. */
public final class SavedText {
    public static final String MARK = "\ufeff";

    private SavedText() {}

    /** Without the byte-order mark. Joined files have further ones at the starts of lines. */
    public static String decode(byte[] bytes) throws NotTextException {
        Charset charset = charset(bytes);
        String text = new String(bytes, charset);
        // UTF-16 without a mark is valid UTF-8, with a NUL beside each letter.
        int bad = text.indexOf('\0');
        // The strict decoder needs twice the memory, so it only runs where something was replaced.
        if (bad < 0 && text.indexOf('\ufffd') >= 0) {
            CharBuffer valid = CharBuffer.allocate(text.length());
            bad = charset.newDecoder()
                            .decode(ByteBuffer.wrap(bytes), valid, true)
                            .isError()
                    ? valid.position()
                    : -1;
        }
        if (bad >= 0) {
            throw new NotTextException(text.substring(0, bad + 1).lines().count());
        }
        return text.contains(MARK) ? text.replaceAll("(?m)^" + MARK, "") : text;
    }

    /** The encoding of a file that begins with these bytes. Two are enough. */
    public static Charset charset(byte[] start) {
        boolean isMarked = start.length > 1 && (start[0] == -1 && start[1] == -2 || start[0] == -2 && start[1] == -1);
        return isMarked ? UTF_16 : UTF_8;
    }

    /** Its message follows the name of the file and a colon. It never quotes the content. */
    public static final class NotTextException extends IOException {
        private static final long serialVersionUID = 1L;

        public NotTextException(long line) {
            super("line " + line + " is not UTF-8 text. Save the file as UTF-8");
        }
    }
}
