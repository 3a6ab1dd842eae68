package io.weir.protocol.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;

import io.weir.protocol.text.SavedText.NotTextException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Opens the bundled files, secrets and backups that releases up to 0.7.0 have stored. Those also took Windows-1252, and UTF-16 without a
 * byte-order mark. The stored bytes cannot be converted, because only their use tells whether they are text.
 */
public final class StoredText {
    private static final ScopedValue<Boolean> REJECTS_NEW = ScopedValue.newInstance();

    /** The contents in those encodings that this process has opened. No change adds one. */
    private static final Set<ByteBuffer> OPENED = ConcurrentHashMap.newKeySet();

    private StoredText() {}

    /** As {@link SavedText#decode}, which only fails within {@link #rejectingNew}. */
    public static String decode(byte[] stored) throws NotTextException {
        try {
            return SavedText.decode(stored);
        } catch (NotTextException e) {
            ByteBuffer content = ByteBuffer.wrap(stored.clone());
            if (REJECTS_NEW.isBound() && !OPENED.contains(content)) {
                throw e;
            }
            OPENED.add(content);
            return anyText(stored);
        }
    }

    /** Checks a change, which may keep such a text but not bring one. */
    public static <T> T rejectingNew(Supplier<T> check) {
        return ScopedValue.where(REJECTS_NEW, true).call(check::get);
    }

    /** The keys of backups are derived from its results, so those must not change. */
    public static String anyText(byte[] stored) {
        try {
            String text =
                    charset(stored).newDecoder().decode(ByteBuffer.wrap(stored)).toString();
            return text.startsWith(SavedText.MARK) ? text.substring(1) : text;
        } catch (CharacterCodingException _) {
            return new String(stored, Charset.forName("windows-1252"));
        }
    }

    /** As {@link SavedText#charset}. A byte-order mark stays in the text. */
    public static Charset charset(byte[] start) {
        if (start.length > 1 && (start[0] == -1 && start[1] == -2 || start[0] > 0 && start[1] == 0)) {
            return UTF_16LE;
        }
        return start.length > 1 && (start[0] == -2 && start[1] == -1 || start[0] == 0 && start[1] > 0)
                ? UTF_16BE
                : SavedText.charset(start);
    }
}
