package io.weir.node.state;

import io.weir.config.model.SecretRef;
import io.weir.protocol.text.SavedText;
import io.weir.protocol.text.StoredText;
import java.io.IOException;

/** Resolves a {@link SecretRef} on this node. Blocks; never call on an event loop. Thread-safe. */
@FunctionalInterface
public interface Secrets {
    /** The size limit, far above any legitimate secret. */
    int MAX_BYTES = 1024 * 1024;

    /** @throws IOException naming the reference and cause, never the content */
    byte[] read(SecretRef ref) throws IOException;

    /** As {@link #read}, for a secret that is text. */
    default String text(SecretRef ref) throws IOException {
        return text(ref, read(ref));
    }

    /** For bytes that {@link #read} has returned. */
    static String text(SecretRef ref, byte[] bytes) throws IOException {
        try {
            return switch (ref.kind()) {
                case SECRET, NAMED, BUNDLE -> StoredText.decode(bytes);
                case ENV, FILE, TEXT -> SavedText.decode(bytes);
            };
        } catch (SavedText.NotTextException e) {
            throw new IOException(ref + ": " + e.getMessage(), e);
        }
    }
}
