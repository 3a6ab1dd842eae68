package io.weir.node.coding;

import io.weir.node.coding.Decompressor.ContentCodingException;
import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** Decodes concatenated gzip members (RFC 1952 §2.2). Trailing data is an error. */
final class GzipDecompressor implements Decompressor {
    private static final byte[] NOTHING = {};
    private static final int HEAD_SUM = 2;
    private static final int EXTRA = 4;
    private static final int NAME = 8;
    private static final int COMMENT = 16;
    private static final int RESERVED = 0xe0;

    private final Inflater inflater = new Inflater(true);
    private final CRC32 sum = new CRC32();
    private final byte[] scratch = new byte[PIECE];
    private byte[] data = NOTHING;
    private int position;
    private GzipState at = GzipState.HEAD;
    private int count;
    private int flags;
    private long number;
    private boolean any;

    /** Parser states, in stream order. */
    private enum GzipState {
        HEAD,
        EXTRA_LENGTH,
        EXTRA_DATA,
        NAME,
        COMMENT,
        HEAD_SUM,
        DATA,
        SUM,
        LENGTH
    }

    @Override
    public void feed(byte[] more) {
        data = more;
        position = 0;
    }

    @Override
    public boolean isComplete() {
        return any && at == GzipState.HEAD && count == 0 && position == data.length;
    }

    @Override
    public byte[] next() throws ContentCodingException {
        while (position < data.length || at == GzipState.DATA) {
            if (at == GzipState.DATA) {
                byte[] piece = inflate();
                if (piece.length > 0 || at == GzipState.DATA) {
                    return piece;
                }
            } else {
                take(data[position++] & 0xff);
            }
        }
        return NOTHING;
    }

    private byte[] inflate() throws ContentCodingException {
        try {
            inflater.setInput(data, position, data.length - position);
            int length = inflater.inflate(scratch);
            position = data.length - inflater.getRemaining();
            sum.update(scratch, 0, length);
            if (inflater.finished()) {
                go(GzipState.SUM);
            } else if (inflater.needsDictionary()) {
                throw new ContentCodingException("needs a dictionary");
            }
            return length == 0 ? NOTHING : Arrays.copyOf(scratch, length);
        } catch (DataFormatException e) {
            throw new ContentCodingException("is not valid gzip: " + e.getMessage());
        }
    }

    private void go(GzipState next) {
        at = next;
        count = 0;
        number = 0;
    }

    private void take(int b) throws ContentCodingException {
        switch (at) {
            case HEAD -> head(b);
            case EXTRA_LENGTH -> {
                little(b);
                if (count == 2) {
                    count = (int) number;
                    at = GzipState.EXTRA_DATA;
                    skipEmpty();
                }
            }
            case EXTRA_DATA -> {
                count--;
                skipEmpty();
            }
            case NAME, COMMENT -> {
                if (b == 0) {
                    begin(at == GzipState.NAME ? COMMENT : HEAD_SUM);
                }
            }
            case HEAD_SUM -> {
                if (++count == 2) {
                    begin(0);
                }
            }
            case SUM -> {
                little(b);
                if (count == 4) {
                    check(number == sum.getValue());
                    go(GzipState.LENGTH);
                }
            }
            case LENGTH -> {
                little(b);
                if (count == 4) {
                    check(number == (inflater.getBytesWritten() & 0xffffffffL));
                    any = true;
                    inflater.reset();
                    sum.reset();
                    go(GzipState.HEAD);
                }
            }
            case DATA -> throw new IllegalStateException("compressed data is handled by the inflater");
        }
    }

    private void little(int b) {
        number |= (long) b << 8 * count;
        count++;
    }

    private void check(boolean good) throws ContentCodingException {
        if (!good) {
            throw new ContentCodingException("does not match its checksum");
        }
    }

    private void head(int b) throws ContentCodingException {
        boolean good = switch (count) {
            case 0 -> b == 0x1f;
            case 1 -> b == 0x8b;
            case 2 -> b == 8;
            case 3 -> (b & RESERVED) == 0;
            default -> true;
        };
        if (!good) {
            throw new ContentCodingException(any ? "has trailing data" : "is not valid gzip");
        }
        flags = count == 3 ? b : flags;
        if (++count == 10) {
            begin(EXTRA);
        }
    }

    private void skipEmpty() {
        if (count == 0) {
            begin(NAME);
        }
    }

    /** Advances to the next optional part that is present, starting at {@code flag}. */
    private void begin(int flag) {
        if (flag == EXTRA && (flags & EXTRA) != 0) {
            go(GzipState.EXTRA_LENGTH);
        } else if ((flag == EXTRA || flag == NAME) && (flags & NAME) != 0) {
            go(GzipState.NAME);
        } else if (flag != HEAD_SUM && flag != 0 && (flags & COMMENT) != 0) {
            go(GzipState.COMMENT);
        } else if (flag != 0 && (flags & HEAD_SUM) != 0) {
            go(GzipState.HEAD_SUM);
        } else {
            go(GzipState.DATA);
        }
    }

    @Override
    public void close() {
        inflater.end();
    }
}
