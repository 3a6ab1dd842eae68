package io.weir.node.support;

import java.io.IOException;

/** Stored data is not what was written. The message names the file, and has none of its content. */
public final class DamagedException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedException(String message) {
        super(message);
    }
}
