package io.weir.node.telemetry;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A destination for log lines. Writer thread only. */
interface LineSink extends Closeable {
    /**
     * Writes all of {@code lines}, which holds whole lines. After an exception its position marks the unwritten rest,
     * and the next call starts afresh.
     */
    void write(ByteBuffer lines) throws IOException;

    /** The name used in log messages. */
    String name();

    @Override
    void close() throws IOException;
}
