package io.weir.node.coding;

import com.aayushatharva.brotli4j.decoder.DecoderJNI;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.weir.config.model.ContentCoding;
import io.weir.node.coding.Decompressor.ContentCodingException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a body's content codings within limits. Output is pulled in chunks, so a decompression bomb expands only as
 * far as it is read. Not thread-safe.
 */
public final class ContentDecoder implements AutoCloseable {
    private static final byte[] NOTHING = {};

    /** Output below this size is exempt from the ratio limit. */
    private static final long RATIO_EXEMPT_BYTES = 64 * 1024;

    /** In decoding order, the reverse of the order applied. */
    private final List<Decompressor> steps = new ArrayList<>(2);

    private final long[] made;
    private final long maxBytes;
    private final int maxRatio;
    private long given;
    private byte[] data = NOTHING;

    /**
     * @param codings in the order of {@code Content-Encoding}
     * @param maxBytes the output limit of each stage
     * @param maxRatio the limit on output relative to input; 0 for none
     */
    public ContentDecoder(List<ContentCoding> codings, long maxBytes, int maxRatio) {
        for (int i = codings.size() - 1; i >= 0; i--) {
            steps.add(Codings.decompressor(codings.get(i)));
        }
        made = new long[steps.size()];
        this.maxBytes = maxBytes;
        this.maxRatio = maxRatio;
    }

    /** The output exceeds a limit. */
    public static final class TooLarge extends Exception {
        private static final long serialVersionUID = 1;
    }

    /** Supplies more input once {@link #next} is exhausted. */
    public void feed(byte[] more) {
        given += more.length;
        data = more;
    }

    /** The next output chunk; empty when the input is used up. */
    public byte[] next() throws ContentCodingException, TooLarge {
        return next(steps.size() - 1);
    }

    private byte[] next(int step) throws ContentCodingException, TooLarge {
        while (true) {
            byte[] piece = steps.get(step).next();
            if (piece.length > 0) {
                made[step] += piece.length;
                boolean swells = maxRatio > 0 && made[step] > RATIO_EXEMPT_BYTES && made[step] / maxRatio >= given;
                if (made[step] > maxBytes || swells) {
                    throw new TooLarge();
                }
                return piece;
            }
            byte[] more = step == 0 ? data : next(step - 1);
            if (step == 0) {
                data = NOTHING;
            }
            if (more.length == 0) {
                return NOTHING;
            }
            steps.get(step).feed(more);
        }
    }

    /** Checks that the input was complete. */
    public void finish() throws ContentCodingException {
        for (Decompressor step : steps) {
            if (!step.isComplete()) {
                throw new ContentCodingException("is truncated");
            }
        }
    }

    @Override
    public void close() {
        steps.forEach(Decompressor::close);
    }

    /** Brotli (RFC 7932): its window has 16 MiB at most. */
    static final class BrotliDecompressor implements Decompressor {
        private static final byte[] NOTHING = {};
        private static final int INPUT = 8 * 1024;

        private final DecoderJNI.Wrapper decoder;
        private byte[] data = NOTHING;
        private int position;
        private boolean asked = true;
        private boolean closed;

        BrotliDecompressor() {
            try {
                decoder = new DecoderJNI.Wrapper(INPUT);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void feed(byte[] more) {
            data = more;
            position = 0;
        }

        @Override
        public byte[] next() throws ContentCodingException {
            while (true) {
                if (decoder.hasOutput()) {
                    ByteBuffer part = decoder.pull(PIECE);
                    byte[] piece = new byte[part.remaining()];
                    part.get(piece);
                    asked = false;
                    return piece;
                }
                switch (decoder.getStatus()) {
                    case ERROR -> throw new ContentCodingException("is not valid brotli");
                    case DONE -> {
                        if (position < data.length) {
                            throw new ContentCodingException("has trailing data");
                        }
                        return NOTHING;
                    }
                    case NEEDS_MORE_OUTPUT, OK -> decoder.push(0);
                    case NEEDS_MORE_INPUT -> {
                        if (asked && position == data.length) {
                            return NOTHING;
                        }
                        push();
                    }
                }
            }
        }

        /** May push no input: after its output is pulled, the decoder requests input even if it could continue. */
        private void push() {
            asked = true;
            int length = Math.min(INPUT, data.length - position);
            ByteBuffer in = decoder.getInputBuffer();
            in.clear();
            in.put(data, position, length);
            position += length;
            decoder.push(length);
        }

        @Override
        public boolean isComplete() {
            return decoder.getStatus() == DecoderJNI.Status.DONE && position == data.length;
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                decoder.destroy();
            }
        }
    }

    /** {@code deflate}: the zlib format (RFC 1950), or raw deflate (RFC 1951), which many clients send instead. */
    static final class DeflateDecompressor implements Decompressor {
        private static final byte[] NOTHING = {};

        private final byte[] scratch = new byte[PIECE];
        private byte[] data = NOTHING;
        private @Nullable Inflater inflater;

        @Override
        public void feed(byte[] more) {
            byte[] all = more;
            if (data.length > 0) { // one byte was not enough to detect the format
                all = Arrays.copyOf(data, data.length + more.length);
                System.arraycopy(more, 0, all, data.length, more.length);
            }
            data = all;
            Inflater known = inflater;
            if (known == null && all.length > 1) {
                known = new Inflater(!isZlib(all));
                inflater = known;
            }
            if (known != null) {
                known.setInput(all);
                data = NOTHING;
            }
        }

        /** RFC 1950 §2.2. */
        private static boolean isZlib(byte[] head) {
            return (head[0] & 0x0f) == 8 && ((head[0] & 0xff) << 8 | head[1] & 0xff) % 31 == 0;
        }

        @Override
        public byte[] next() throws ContentCodingException {
            Inflater known = inflater;
            if (known == null) {
                return NOTHING;
            }
            try {
                int length = known.inflate(scratch);
                if (known.finished() && known.getRemaining() > 0) {
                    throw new ContentCodingException("has trailing data");
                }
                if (known.needsDictionary()) {
                    throw new ContentCodingException("needs a dictionary");
                }
                return length == 0 ? NOTHING : Arrays.copyOf(scratch, length);
            } catch (DataFormatException e) {
                throw new ContentCodingException("is not valid deflate: " + e.getMessage());
            }
        }

        @Override
        public boolean isComplete() {
            Inflater known = inflater;
            return known != null && known.finished();
        }

        @Override
        public void close() {
            Inflater known = inflater;
            if (known != null) {
                known.end();
            }
        }
    }

    /** Decodes concatenated Zstandard frames (RFC 8878). */
    static final class ZstdDecompressor implements Decompressor {
        private static final byte[] NOTHING = {};
        private static final int INPUT = 8 * 1024;

        /** 8 MiB, the maximum window of RFC 9659. */
        private static final int WINDOW_BITS = 23;

        private final ZstdDecompressCtx context = new ZstdDecompressCtx();
        private final ByteBuf memory = PooledByteBufAllocator.DEFAULT.directBuffer(INPUT + PIECE);
        private final ByteBuffer in = memory.nioBuffer(0, INPUT).slice();
        private final ByteBuffer out = memory.nioBuffer(INPUT, PIECE).slice();
        private byte[] data = NOTHING;
        private int position;
        private boolean betweenFrames;
        private boolean more;
        private boolean closed;

        ZstdDecompressor() {
            context.setLongMax(WINDOW_BITS);
            in.limit(0);
        }

        @Override
        public void feed(byte[] bytes) {
            data = bytes;
            position = 0;
        }

        @Override
        public byte[] next() throws ContentCodingException {
            while (true) {
                if (!in.hasRemaining() && position < data.length) {
                    int length = Math.min(INPUT, data.length - position);
                    in.clear();
                    in.put(data, position, length).flip();
                    position += length;
                }
                if (!in.hasRemaining() && !more) {
                    return NOTHING;
                }
                byte[] piece = decode();
                if (piece.length > 0) {
                    return piece;
                }
            }
        }

        private byte[] decode() throws ContentCodingException {
            try {
                out.clear();
                betweenFrames = context.decompressDirectByteBufferStream(out, in);
                more = !betweenFrames && !out.hasRemaining(); // output is still pending
                out.flip();
                byte[] piece = new byte[out.remaining()];
                out.get(piece);
                return piece;
            } catch (ZstdException e) {
                throw new ContentCodingException("is not valid zstd: " + e.getMessage());
            }
        }

        @Override
        public boolean isComplete() {
            return betweenFrames && !in.hasRemaining() && position == data.length;
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                context.close();
                memory.release();
            }
        }
    }
}
