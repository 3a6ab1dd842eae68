package io.weir.node.coding;

import java.util.function.Consumer;

/** Compresses one body. Holds native memory until closed. Confined to one thread. */
public interface Compressor extends AutoCloseable {
    /** The maximum input per call, which takes under a millisecond. */
    int PIECE = 16 * 1024;

    /** Consumes up to {@link #PIECE} bytes; output may be buffered. */
    void add(byte[] data, int from, int length, Consumer<byte[]> out);

    /** Emits all buffered output. */
    void flush(Consumer<byte[]> out);

    /** Flushes and ends the stream. */
    void finish(Consumer<byte[]> out);

    @Override
    void close();
}
