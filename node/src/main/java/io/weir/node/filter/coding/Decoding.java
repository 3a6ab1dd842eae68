package io.weir.node.filter.coding;

import io.weir.config.model.ContentCoding;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes a body's content codings within limits. Output is pulled in chunks, so a decompression bomb expands only as
 * far as it is read. Not thread-safe.
 */
final class Decoding implements AutoCloseable {
    private static final byte[] NOTHING = {};

    /** Output below this size is exempt from the ratio limit. */
    private static final long FREE = 64 * 1024;

    /** In decoding order, the reverse of the order applied. */
    private final List<Decompressor> steps = new ArrayList<>(2);

    private final long[] made;
    private final long mostBytes;
    private final int mostRatio;
    private long given;
    private byte[] data = NOTHING;

    /**
     * @param codings in the order of {@code Content-Encoding}
     * @param mostBytes the output limit of each stage
     * @param mostRatio the limit on output relative to input; 0 for none
     */
    Decoding(List<ContentCoding> codings, long mostBytes, int mostRatio) {
        for (int i = codings.size() - 1; i >= 0; i--) {
            steps.add(Codings.decompressor(codings.get(i)));
        }
        made = new long[steps.size()];
        this.mostBytes = mostBytes;
        this.mostRatio = mostRatio;
    }

    /** The output exceeds a limit. */
    static final class TooLarge extends Exception {
        private static final long serialVersionUID = 1;
    }

    /** Supplies more input once {@link #next} is exhausted. */
    void give(byte[] more) {
        given += more.length;
        data = more;
    }

    /** The next output chunk; empty when the input is used up. */
    byte[] next() throws BadCoding, TooLarge {
        return next(steps.size() - 1);
    }

    private byte[] next(int step) throws BadCoding, TooLarge {
        while (true) {
            byte[] piece = steps.get(step).next();
            if (piece.length > 0) {
                made[step] += piece.length;
                boolean swells = mostRatio > 0 && made[step] > FREE && made[step] / mostRatio >= given;
                if (made[step] > mostBytes || swells) {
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
            steps.get(step).give(more);
        }
    }

    /** Checks that the input was complete. */
    void finish() throws BadCoding {
        for (Decompressor step : steps) {
            if (!step.isComplete()) {
                throw new BadCoding("is truncated");
            }
        }
    }

    @Override
    public void close() {
        steps.forEach(Decompressor::close);
    }
}
