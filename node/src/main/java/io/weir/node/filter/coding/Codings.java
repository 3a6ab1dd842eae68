package io.weir.node.filter.coding;

import com.github.luben.zstd.EndDirective;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.util.Native;
import io.netty.util.concurrent.FastThreadLocal;
import io.weir.config.model.ContentCoding;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates compressors and decompressors. Brotli and zstd need native libraries that some platforms lack. */
final class Codings {
    private static final Logger LOG = LoggerFactory.getLogger(Codings.class);

    private Codings() {}

    static boolean isAvailable(ContentCoding coding) {
        return switch (coding) {
            case BROTLI -> BrotliCompressor.isAvailable();
            case ZSTD -> ZstdCompressor.isAvailable();
            case GZIP, DEFLATE -> true;
        };
    }

    /** The codings that work on this node. Unavailable ones are simply not offered to clients. */
    static List<ContentCoding> available(String policy, List<ContentCoding> wanted) {
        for (ContentCoding coding : wanted) {
            if (!isAvailable(coding)) {
                LOG.warn(
                        "policy {} does not use {}: its native library does not run on this system",
                        policy,
                        coding.token());
            }
        }
        return wanted.stream().filter(Codings::isAvailable).toList();
    }

    static Compressor compressor(ContentCoding coding, int level) {
        return switch (coding) {
            case BROTLI -> new BrotliCompressor(level);
            case ZSTD -> new ZstdCompressor(level);
            case GZIP -> new GzipCompressor(level);
            case DEFLATE -> throw new IllegalArgumentException("deflate compression is not supported");
        };
    }

    static Decompressor decompressor(ContentCoding coding) {
        return switch (coding) {
            case BROTLI -> new BrotliDecompressor();
            case ZSTD -> new ZstdDecompressor();
            case GZIP -> new GzipDecompressor();
            case DEFLATE -> new DeflateDecompressor();
        };
    }

    /** Zstandard (RFC 8878). */
    private static final class ZstdCompressor implements Compressor {
        private static final Logger LOG = LoggerFactory.getLogger(ZstdCompressor.class);
        private static final boolean AVAILABLE = loads();

        /** 256 KiB. RFC 9659 allows 8 MiB, but each active response holds a window. */
        private static final int WINDOW_BITS = 18;

        private static final FastThreadLocal<ByteBuffer[]> SCRATCH = new FastThreadLocal<>() {
            @Override
            protected ByteBuffer[] initialValue() {
                return new ByteBuffer[] {ByteBuffer.allocateDirect(PIECE), ByteBuffer.allocateDirect(2 * PIECE)};
            }
        };

        private final ZstdCompressCtx context = new ZstdCompressCtx();
        private final ByteBuffer in;
        private final ByteBuffer buffer;
        private boolean closed;

        ZstdCompressor(int level) {
            ByteBuffer[] scratch = SCRATCH.get();
            in = scratch[0];
            buffer = scratch[1];
            context.setLevel(level).setWindowLog(WINDOW_BITS).setChecksum(false);
        }

        /** Whether the native library is available. */
        static boolean isAvailable() {
            return AVAILABLE;
        }

        private static boolean loads() {
            try {
                Native.load();
                return true;
            } catch (UnsatisfiedLinkError | ExceptionInInitializerError | NoClassDefFoundError e) {
                LOG.warn("zstd is not available on this machine: {}", e.getMessage());
                return false;
            }
        }

        @Override
        public void add(byte[] data, int from, int length, Consumer<byte[]> out) {
            in.clear();
            in.put(data, from, length).flip();
            push(EndDirective.CONTINUE, out);
        }

        @Override
        public void flush(Consumer<byte[]> out) {
            in.clear().limit(0);
            push(EndDirective.FLUSH, out);
        }

        @Override
        public void finish(Consumer<byte[]> out) {
            in.clear().limit(0);
            push(EndDirective.END, out);
        }

        private void push(EndDirective end, Consumer<byte[]> out) {
            boolean done;
            do {
                buffer.clear();
                done = context.compressDirectByteBufferStream(buffer, in, end);
                buffer.flip();
                if (buffer.hasRemaining()) {
                    byte[] bytes = new byte[buffer.remaining()];
                    buffer.get(bytes);
                    out.accept(bytes);
                }
            } while (in.hasRemaining() || end != EndDirective.CONTINUE && !done);
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                context.close();
            }
        }
    }
}
