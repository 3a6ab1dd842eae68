package io.weir.policy.transform.format;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Splits a byte stream into JSON array items, JSON lines or CSV records. Tracks only brackets, quotes and line ends;
 * validation is left to the item parser. One per body.
 */
public final class RecordSplitter {
    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

    private final Form form;
    private final int maxBytes;
    private byte[] buffer = new byte[1024];
    private int start;
    private int end;
    /** The scan position. */
    private int at;

    private State state = State.BEGIN;
    private int depth;
    private int markLength;
    private boolean quoted;
    private boolean escaped;

    public enum Form {
        /** Items of one array. */
        ARRAY,
        /** One JSON value per line. */
        LINES,
        /** Records may contain quoted line breaks. Each keeps its terminator, for line counting. */
        CSV
    }

    private enum State {
        /** Only whitespace so far. */
        BEGIN,
        /** In an array, before its first item. */
        FIRST,
        ITEM,
        /** Not an array; the whole body is one piece. */
        WHOLE,
        /** The array is closed. */
        CLOSED
    }

    /** @param maxBytes the size limit of a piece */
    public RecordSplitter(Form form, int maxBytes) {
        this.form = form;
        this.maxBytes = maxBytes;
        state = form == Form.LINES ? State.ITEM : State.BEGIN;
    }

    public void add(byte[] data) {
        if (end + data.length > buffer.length) {
            int held = end - start;
            byte[] target = held + data.length > buffer.length
                    ? new byte[Math.max(2 * buffer.length, held + data.length)]
                    : buffer;
            System.arraycopy(buffer, start, target, 0, held);
            buffer = target;
            at -= start;
            end = held;
            start = 0;
        }
        System.arraycopy(data, 0, buffer, end, data.length);
        end += data.length;
    }

    /**
     * The next complete piece, or null if more input is needed.
     *
     * @throws BodyFault if it is too long or follows the end
     */
    public byte @Nullable [] next() throws BodyFault {
        while (at < end) {
            byte[] text = piece(buffer[at++]);
            if (text != null) {
                return text;
            }
        }
        if (end - start > maxBytes) {
            throw tooLong();
        }
        return null;
    }

    private static BodyFault tooLong() {
        return BodyFault.tooLarge("A record is longer than max-body");
    }

    private byte @Nullable [] piece(byte b) throws BodyFault {
        return switch (form) {
            case ARRAY -> look(b);
            case LINES -> b == '\n' ? cut(at - 1, true) : null;
            case CSV -> record(b);
        };
    }

    private byte @Nullable [] record(byte b) throws BodyFault {
        if (state == State.BEGIN) {
            state = (b & 0xFE) == 0xFE ? State.WHOLE : State.ITEM; // UTF-16 cannot be split bytewise
        }
        quoted ^= b == '"';
        return b == '\n' && !quoted && state == State.ITEM ? cut(at) : null;
    }

    private byte[] cut(int to) throws BodyFault {
        int from = start;
        start = at;
        if (to - from > maxBytes) {
            throw tooLong();
        }
        return Arrays.copyOfRange(buffer, from, to);
    }

    /** The bytes from {@code start} to {@code to}; null if they are blank and that is allowed. */
    private byte @Nullable [] cut(int to, boolean mayBeBlank) throws BodyFault {
        int from = start;
        byte[] text = cut(to);
        if (isBlank(from, to)) {
            if (!mayBeBlank) {
                throw BodyFault.malformed("The body is not valid JSON: an item is missing");
            }
            return null;
        }
        return text;
    }

    private boolean isBlank(int from, int to) {
        for (int i = from; i < to; i++) {
            if (!isSpace(buffer[i])) {
                return false;
            }
        }
        return true;
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || b == '\t' || b == '\r' || b == '\n';
    }

    private byte @Nullable [] look(byte b) throws BodyFault {
        switch (state) {
            case BEGIN -> begin(b);
            case CLOSED -> {
                if (!isSpace(b)) {
                    throw BodyFault.malformed("The body has trailing data");
                }
                start = at;
            }
            case FIRST, ITEM -> {
                return item(b);
            }
            case WHOLE -> {}
        }
        return null;
    }

    private void begin(byte b) {
        if (markLength == at - 1 && markLength < BYTE_ORDER_MARK.length && b == BYTE_ORDER_MARK[markLength]) {
            markLength++;
        } else if (markLength % BYTE_ORDER_MARK.length != 0) {
            state = State.WHOLE;
        } else if (b == '[') {
            state = State.FIRST;
            start = at;
        } else if (!isSpace(b)) {
            state = State.WHOLE;
        }
    }

    private byte @Nullable [] item(byte b) throws BodyFault {
        if (quoted) {
            quoted = escaped || b != '"';
            escaped = !escaped && b == '\\';
        } else if (b == '"') {
            quoted = true;
        } else if (b == '[' || b == '{') {
            depth++;
        } else if (depth > 0) {
            depth -= b == ']' || b == '}' ? 1 : 0;
        } else if (b == ',' || b == ']') {
            boolean only = state == State.FIRST && b == ']';
            state = b == ',' ? State.ITEM : State.CLOSED;
            return cut(at - 1, only);
        }
        return null;
    }

    /**
     * The final piece at the end of the input, or null.
     *
     * @throws BodyFault if the input is truncated
     */
    public byte @Nullable [] last() throws BodyFault {
        at = end;
        if (form == Form.CSV) {
            return start == end ? null : cut(end);
        }
        if (form == Form.LINES) {
            return cut(end, true);
        }
        if (state == State.WHOLE) {
            return cut(end, false);
        }
        if (state != State.CLOSED) {
            throw BodyFault.malformed("The body is truncated");
        }
        return null;
    }

    /** Parses items from the pieces that {@link RecordSplitter} produces. One per body; not thread-safe. */
    public interface ItemReader {
        /** The items in a piece; may be empty. */
        List<JsonNode> read(byte[] piece) throws BodyFault;

        /** Signals the end of the input. */
        default void end() throws BodyFault {}
    }
}
