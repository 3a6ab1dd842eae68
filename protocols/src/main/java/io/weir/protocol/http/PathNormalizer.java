package io.weir.protocol.http;

/**
 * Normalises a path for routing and forwarding (RFC 3986 §6.2.2): decodes unreserved characters, upper-cases hex
 * digits, and removes dot and empty segments. Encoded slashes and other reserved characters are kept, so that gateway
 * and backend see the same path. Rejects segments that only some backends treat as {@code ..}.
 */
final class PathNormalizer {
    static final int BAD = -1;

    private PathNormalizer() {}

    /**
     * Normalises the absolute path in {@code buffer[start, end)} in place; it never grows. Returns the new end, or
     * {@link #BAD} for an invalid character or escape, an encoded NUL, or a path above the root.
     */
    static int normalise(byte[] buffer, int start, int end) {
        return normalise(buffer, start, end, false);
    }

    /** @param keepsHiddenParents treats segments such as {@code ..;x} as names instead of rejecting them */
    static int normalise(byte[] buffer, int start, int end, boolean keepsHiddenParents) {
        if (isPlain(buffer, start, end)) {
            return end;
        }
        int decoded = decode(buffer, start, end);
        return decoded == BAD ? BAD : resolve(buffer, start, decoded, keepsHiddenParents);
    }

    /** The fast path: nearly every path is already normalised. */
    static boolean isPlain(byte[] buffer, int start, int end) {
        byte before = 0;
        for (int i = start; i < end; i++) {
            byte b = buffer[i];
            if (b == '%' || !Octets.isPath(b) || before == '/' && (b == '/' || b == '.')) {
                return false;
            }
            before = b;
        }
        return true;
    }

    private static int decode(byte[] buffer, int start, int end) {
        int out = start;
        int in = start;
        while (in < end) {
            byte b = buffer[in];
            if (!Octets.isPath(b)) {
                return BAD;
            }
            if (b != '%') {
                buffer[out++] = b;
                in++;
                continue;
            }
            int value = escaped(buffer, in, end);
            if (value <= 0) {
                return BAD;
            }
            out = write(buffer, out, value);
            in += 3;
        }
        return out;
    }

    private static int escaped(byte[] buffer, int at, int end) {
        if (at + 2 >= end) {
            return BAD;
        }
        int high = Octets.hex(buffer[at + 1]);
        int low = Octets.hex(buffer[at + 2]);
        return high < 0 || low < 0 ? BAD : high << 4 | low;
    }

    /** Writes a byte in its normal form, and returns the next position. */
    static int write(byte[] buffer, int out, int value) {
        if (Octets.isUnreserved(value)) {
            buffer[out] = (byte) value;
            return out + 1;
        }
        buffer[out] = '%';
        buffer[out + 1] = digit(value >> 4);
        buffer[out + 2] = digit(value & 15);
        return out + 3;
    }

    private static byte digit(int value) {
        return (byte) (value < 10 ? '0' + value : 'A' + value - 10);
    }

    private static int resolve(byte[] buffer, int start, int end, boolean keepsHiddenParents) {
        int out = start;
        int slash = start;
        while (slash < end) {
            int segment = slash + 1;
            int next = segment;
            while (next < end && buffer[next] != '/') {
                next++;
            }
            boolean parent = next - segment == 2 && buffer[segment] == '.' && buffer[segment + 1] == '.';
            if (parent ? out == start : !keepsHiddenParents && hidesParent(buffer, segment, next)) {
                return BAD;
            }
            boolean skipped = parent || next == segment || next - segment == 1 && buffer[segment] == '.';
            out = parent ? before(buffer, out) : out;
            if (!skipped) {
                System.arraycopy(buffer, slash, buffer, out, next - slash);
                out += next - slash;
            } else if (next == end) {
                buffer[out++] = '/';
            }
            slash = next;
        }
        return out;
    }

    /**
     * Detects {@code ..} next to encoded slashes or before parameters ({@code ..;x}, {@code ..%3Bx}, {@code ..%2F}).
     * Servers that decode or strip parameters before resolving would escape the routed path.
     */
    private static boolean hidesParent(byte[] buffer, int start, int end) {
        int part = start;
        while (part < end) {
            int next = part;
            while (next < end && !isEncodedSlash(buffer, next, end)) {
                next++;
            }
            boolean dots = next - part >= 2 && buffer[part] == '.' && buffer[part + 1] == '.';
            if (dots && (next - part == 2 || beginsParameters(buffer, part + 2, end))) {
                return true;
            }
            part = next + 3;
        }
        return false;
    }

    private static boolean beginsParameters(byte[] buffer, int at, int end) {
        return buffer[at] == ';' || at + 2 < end && buffer[at] == '%' && buffer[at + 1] == '3' && buffer[at + 2] == 'B';
    }

    /** A slash or backslash. Hex digits are already upper case. */
    private static boolean isEncodedSlash(byte[] buffer, int at, int end) {
        return buffer[at] == '%'
                && at + 2 < end
                && (buffer[at + 1] == '2' && buffer[at + 2] == 'F' || buffer[at + 1] == '5' && buffer[at + 2] == 'C');
    }

    /** Start of the last segment written, at its slash. */
    private static int before(byte[] buffer, int out) {
        int at = out - 1;
        while (buffer[at] != '/') {
            at--;
        }
        return at;
    }

    /**
     * Restores the doubled slashes in a range of the normalised path. Leading ones stay merged, because URL parsers read
     * {@code //a/b} as host and path. So do those of a path from which dot segments were removed.
     */
    static String withDoubledSlashes(RequestHead head, int start, int end) {
        String sent = head.sentPath();
        StringBuilder out = new StringBuilder(sent.length());
        int next = 0;
        for (int i = head.pathStart(); i < head.pathEnd(); i++) {
            char c = (char) (head.buffer()[i] & 0xff);
            boolean wanted = i >= start && i < end;
            if (wanted) {
                out.append(c);
            }
            if (c == '/') {
                for (next = sent.indexOf('/', next) + 1; sent.startsWith("/", next); next++) {
                    if (wanted && i > start) {
                        out.append('/');
                    }
                }
            }
        }
        return sent.indexOf('/', next) < 0 ? out.toString() : head.text(start, end);
    }
}
