package io.weir.node.state;

import io.weir.config.model.SecretRef;
import java.io.IOException;

/** Resolves a {@link SecretRef} on this node. Blocks; never call on an event loop. Thread-safe. */
@FunctionalInterface
public interface Secrets {
    /** The size limit, far above any legitimate secret. */
    int MAX_BYTES = 1024 * 1024;

    /** @throws IOException naming the reference and cause, never the content */
    byte[] read(SecretRef ref) throws IOException;
}
