package io.weir.policy.transform.format;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Cuts what comes, in whatever pieces, into the JSON texts of an array or of lines, or the records of a CSV. Looks at brackets, quotes
 * and line ends alone: whoever reads a text finds out whether it is one. One body's.
 */
public final class Records {
    private final Form form;
    private final int mostBytes;
    private byte[] buffer = new byte[1024];
    private int start;
    private int end;
    /** Up to here it has been looked at. */
    private int at;

    private State state = State.BEGIN;
    private int depth;
    private boolean quoted;
    private boolean escaped;

    /** What a body consists of. */
    public enum Form {
        /** Items of one array. */
        ARRAY,
        /** One text a line. */
        LINES,
        /** Records that may have line ends within quotes. They keep the one behind them, as lines are counted. */
        CSV
    }

    private enum State {
        /** Nothing but space has come. */
        BEGIN,
        /** In an array, before its first item. */
        FIRST,
        ITEM,
        /** No array: the whole is one text. */
        WHOLE,
        /** The array is closed. */
        CLOSED
    }

    /** @param mostBytes of one text */
    public Records(Form form, int mostBytes) {
        this.form = form;
        this.mostBytes = mostBytes;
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
     * The next complete text, or null until more comes.
     *
     * @throws BodyFault when it is too long, or follows after the end
     */
    public byte @Nullable [] next() throws BodyFault {
        while (at < end) {
            byte[] text = piece(buffer[at++]);
            if (text != null) {
                return text;
            }
        }
        if (end - start > mostBytes) {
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
            state = (b & 0xFE) == 0xFE ? State.WHOLE : State.ITEM; // UTF-16: a byte says nothing
        }
        quoted ^= b == '"';
        return b == '\n' && !quoted && state == State.ITEM ? cut(at) : null;
    }

    private byte[] cut(int to) throws BodyFault {
        int from = start;
        start = at;
        if (to - from > mostBytes) {
            throw tooLong();
        }
        return Arrays.copyOfRange(buffer, from, to);
    }

    /** From {@code start} to {@code to}; null: there is nothing but space, which is none where it may be. */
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
        if (b == '[') {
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
     * What is left when no more comes, or null.
     *
     * @throws BodyFault when it ends too early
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
}
