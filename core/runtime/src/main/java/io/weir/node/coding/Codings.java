package io.weir.node.coding;

import com.aayushatharva.brotli4j.Brotli4jLoader;
import com.aayushatharva.brotli4j.encoder.Encoder;
import com.aayushatharva.brotli4j.encoder.EncoderJNI;
import com.github.luben.zstd.EndDirective;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.util.Native;
import io.netty.util.concurrent.FastThreadLocal;
import io.weir.config.model.ContentCoding;
import io.weir.node.coding.ContentDecoder.BrotliDecompressor;
import io.weir.node.coding.ContentDecoder.DeflateDecompressor;
import io.weir.node.coding.ContentDecoder.ZstdDecompressor;
import io.weir.node.support.Parallelism;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates compressors and decompressors. Brotli and zstd need native libraries that some platforms lack. */
public final class Codings {
    private static final Logger LOG = LoggerFactory.getLogger(Codings.class);

    private Codings() {}

    public static boolean isAvailable(ContentCoding coding) {
        return switch (coding) {
            case BROTLI -> BrotliCompressor.isAvailable();
            case ZSTD -> ZstdCompressor.isAvailable();
            case GZIP, DEFLATE -> true;
        };
    }

    /** The codings that work on this node. Unavailable ones are simply not offered to clients. */
    public static List<ContentCoding> available(String policy, List<ContentCoding> wanted) {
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

    public static Compressor compressor(ContentCoding coding, int level) {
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

    /** Brotli (RFC 7932). */
    private static final class BrotliCompressor implements Compressor {
        /** 256 KiB. A larger window would cost that much more memory per active response. */
        private static final int WINDOW_BITS = 18;

        private final EncoderJNI.Wrapper encoder;
        private boolean closed;

        BrotliCompressor(int level) {
            try {
                encoder = new EncoderJNI.Wrapper(PIECE, level, WINDOW_BITS, Encoder.Mode.TEXT);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Whether the native library is available. */
        static boolean isAvailable() {
            return Brotli4jLoader.isAvailable();
        }

        @Override
        public void add(byte[] data, int from, int length, Consumer<byte[]> out) {
            ByteBuffer in = encoder.getInputBuffer();
            in.clear();
            in.put(data, from, length);
            push(EncoderJNI.Operation.PROCESS, length, out);
        }

        @Override
        public void flush(Consumer<byte[]> out) {
            push(EncoderJNI.Operation.FLUSH, 0, out);
        }

        @Override
        public void finish(Consumer<byte[]> out) {
            push(EncoderJNI.Operation.FINISH, 0, out);
        }

        private void push(EncoderJNI.Operation operation, int length, Consumer<byte[]> out) {
            encoder.push(operation, length);
            pull(out);
            // Pending output blocks the operation.
            while (encoder.isSuccess() && isUndone(operation)) {
                encoder.push(operation, 0);
                pull(out);
            }
            if (!encoder.isSuccess()) {
                throw new IllegalStateException("brotli failed");
            }
        }

        private boolean isUndone(EncoderJNI.Operation operation) {
            return encoder.hasRemainingInput() || operation == EncoderJNI.Operation.FINISH && !encoder.isFinished();
        }

        private void pull(Consumer<byte[]> out) {
            while (encoder.isSuccess() && encoder.hasMoreOutput()) {
                ByteBuffer part = encoder.pull();
                byte[] bytes = new byte[part.remaining()];
                part.get(bytes);
                out.accept(bytes);
            }
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                encoder.destroy();
            }
        }
    }

    /** Writes one gzip member (RFC 1952). Deflaters are pooled per event loop and released with its thread. */
    private static final class GzipCompressor implements Compressor {
        private static final int MAX_IDLE = Parallelism.ofProcess().limitPerLoop(8);
        private static final int MAX_LEVEL = 9;
        private static final byte[] HEAD = {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0, 0, (byte) 0xff};
        private static final FastThreadLocal<Idle> IDLE = new FastThreadLocal<>() {
            @Override
            protected Idle initialValue() {
                return new Idle();
            }

            @Override
            protected void onRemoval(Idle idle) {
                idle.end();
            }
        };

        private final int level;
        private final Deflater deflater;
        private final CRC32 sum = new CRC32();
        private final byte[] scratch;
        private final Idle idle;
        private long count;
        private boolean begun;
        private boolean closed;

        GzipCompressor(int level) {
            this.level = level;
            idle = IDLE.get();
            deflater = idle.take(level);
            scratch = idle.scratch;
        }

        /** The per-loop pool. */
        private static final class Idle {
            private final byte[] scratch = new byte[PIECE];
            private final ArrayDeque<?>[] deflaters = new ArrayDeque<?>[MAX_LEVEL + 1];

            @SuppressWarnings("unchecked")
            private ArrayDeque<Deflater> of(int level) {
                ArrayDeque<Deflater> known = (ArrayDeque<Deflater>) deflaters[level];
                if (known == null) {
                    known = new ArrayDeque<>();
                    deflaters[level] = known;
                }
                return known;
            }

            Deflater take(int level) {
                Deflater known = of(level).poll();
                return known == null ? new Deflater(level, true) : known;
            }

            void give(int level, Deflater deflater) {
                if (of(level).size() < MAX_IDLE) {
                    deflater.reset();
                    of(level).push(deflater);
                } else {
                    deflater.end();
                }
            }

            void end() {
                for (int level = 0; level < deflaters.length; level++) {
                    of(level).forEach(Deflater::end);
                    of(level).clear();
                }
            }
        }

        @Override
        public void add(byte[] data, int from, int length, Consumer<byte[]> out) {
            begin(out);
            sum.update(data, from, length);
            count += length;
            deflater.setInput(data, from, length);
            deflate(Deflater.NO_FLUSH, out);
        }

        @Override
        public void flush(Consumer<byte[]> out) {
            begin(out);
            deflate(Deflater.SYNC_FLUSH, out);
        }

        @Override
        public void finish(Consumer<byte[]> out) {
            begin(out);
            deflater.finish();
            deflate(Deflater.NO_FLUSH, out);
            byte[] tail = new byte[8];
            little(tail, 0, sum.getValue());
            little(tail, 4, count);
            out.accept(tail);
        }

        private void begin(Consumer<byte[]> out) {
            if (!begun) {
                begun = true;
                out.accept(HEAD.clone());
            }
        }

        private void deflate(int flush, Consumer<byte[]> out) {
            int length;
            do {
                length = deflater.deflate(scratch, 0, scratch.length, flush);
                if (length > 0) {
                    out.accept(Arrays.copyOf(scratch, length));
                }
            } while (length == scratch.length);
        }

        private static void little(byte[] to, int at, long value) {
            for (int i = 0; i < 4; i++) {
                to[at + i] = (byte) (value >> 8 * i);
            }
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                idle.give(level, deflater);
            }
        }
    }
}
