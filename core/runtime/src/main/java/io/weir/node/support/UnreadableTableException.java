package io.weir.node.support;

import java.io.IOException;
import java.io.UncheckedIOException;

/** This node's copy of a table is damaged, or is being fetched again. Another node may have the row. */
public final class UnreadableTableException extends UncheckedIOException {
    private static final long serialVersionUID = 1L;

    public UnreadableTableException(IOException cause) {
        super(cause);
    }
}
