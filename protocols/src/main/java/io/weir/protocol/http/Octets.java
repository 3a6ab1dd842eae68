package io.weir.protocol.http;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** Table-based character classes (RFC 9110 §5.6.2, RFC 3986 §3.3). */
public final class Octets {
    private static final byte TOKEN = 1;
    private static final byte VALUE = 2;
    private static final byte PATH = 4;
    private static final byte QUERY = 8;
    private static final byte HOST = 16;
    private static final byte UNRESERVED = 32;

    /** Reads eight bytes at once, the first into the lowest bits. */
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final long EACH_BYTE = 0x0101010101010101L;
    private static final long TOP_BITS = 0x8080808080808080L;

    private static final byte[] CLASS = new byte[256];
    private static final byte[] HEX = new byte[256];

    static {
        for (int c = 0; c < 256; c++) {
            boolean alphanumeric = c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z';
            boolean unreserved = alphanumeric || in(c, "-._~");
            boolean visible = c > 0x20 && c < 0x7f;
            byte kind = 0;
            kind |= alphanumeric || in(c, "!#$%&'*+-.^_`|~") ? TOKEN : 0;
            kind |= visible || c == ' ' || c == '\t' || c >= 0x80 ? VALUE : 0;
            kind |= unreserved || in(c, "!$&'()*+,;=:@/%|[]{}") ? PATH : 0;
            kind |= visible && c != '#' ? QUERY : 0;
            kind |= unreserved || in(c, "!$&'()*+,;=") ? HOST : 0;
            kind |= unreserved ? UNRESERVED : 0;
            CLASS[c] = kind;
            HEX[c] = (byte) Character.digit(c < 128 ? c : 'z', 16);
        }
    }

    private Octets() {}

    private static boolean in(int c, String set) {
        return set.indexOf(c) >= 0;
    }

    /** RFC 9110 §5.6.2. */
    public static boolean isToken(byte b) {
        return (CLASS[b & 0xff] & TOKEN) != 0;
    }

    /** Whether the text is a token, which is never empty. */
    public static boolean isToken(CharSequence text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80 || !isToken((byte) c)) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    static boolean isValue(byte b) {
        return (CLASS[b & 0xff] & VALUE) != 0;
    }

    /** The index of the first control character in {@code [start, end)}, or {@code end}. Tab, CR, LF and DEL are among them. */
    private static int indexOfControl(byte[] buffer, int start, int end) {
        int i = start;
        for (; i < end && i <= buffer.length - Long.BYTES; i += Long.BYTES) {
            long word = (long) WORDS.get(buffer, i);
            long found = below(word, ' ') | below(word ^ 0x7f * EACH_BYTE, 1);
            if (found != 0) {
                return Math.min(end, i + (Long.numberOfTrailingZeros(found) >>> 3));
            }
        }
        while (i < end && isValue(buffer[i]) && buffer[i] != '\t') {
            i++;
        }
        return Math.min(i, end);
    }

    /** Sets the top bit of the first byte that is below the bound, and of no byte before it. */
    private static long below(long word, int bound) {
        return (word - bound * EACH_BYTE) & ~word & TOP_BITS;
    }

    /** Whether {@code buffer[start, end)} has only characters of a header's value. */
    public static boolean isValueText(byte[] buffer, int start, int end) {
        int i = indexOfControl(buffer, start, end);
        while (i < end && isValue(buffer[i])) {
            i++;
        }
        return i == end;
    }

    /** The index of the first LF in {@code [start, end)}, or {@code end}. */
    public static int indexOfLineFeed(byte[] buffer, int start, int end) {
        int control = indexOfControl(buffer, start, end);
        boolean isCrLf = control + 1 < end && buffer[control] == '\r' && buffer[control + 1] == '\n';
        return isCrLf ? control + 1 : indexOf(buffer, '\n', control, end);
    }

    public static boolean isPath(byte b) {
        return (CLASS[b & 0xff] & PATH) != 0;
    }

    static boolean isQuery(byte b) {
        return (CLASS[b & 0xff] & QUERY) != 0;
    }

    static boolean isHost(byte b) {
        return (CLASS[b & 0xff] & HOST) != 0;
    }

    public static boolean isUnreserved(int c) {
        return (CLASS[c & 0xff] & UNRESERVED) != 0;
    }

    /** 0 to 15, or -1. */
    public static int hex(byte b) {
        return HEX[b & 0xff];
    }

    /** Whether {@code buffer[start, end)} equals {@code lower}, ignoring case. */
    public static boolean equalsIgnoreCase(byte[] buffer, int start, int end, byte[] lower) {
        if (end - start != lower.length) {
            return false;
        }
        for (int i = 0; i < lower.length; i++) {
            if (lower(buffer[start + i]) != lower[i]) {
                return false;
            }
        }
        return true;
    }

    /** A quick hash of {@code buffer[start, end)}, for caches in which a collision only costs time. */
    public static int hash(byte[] buffer, int start, int end) {
        long hash = (long) end - start;
        if (end - start < Long.BYTES) {
            for (int i = start; i < end; i++) {
                hash = hash << Byte.SIZE | buffer[i] & 0xff;
            }
        } else {
            for (int i = start; i < end - Long.BYTES; i += Long.BYTES) {
                hash = mix(hash ^ (long) WORDS.get(buffer, i));
            }
            hash ^= (long) WORDS.get(buffer, end - Long.BYTES);
        }
        return (int) mix(mix(hash));
    }

    private static long mix(long value) {
        long product = value * 0x9e3779b97f4a7c15L;
        return product ^ product >>> Integer.SIZE;
    }

    public static byte lower(byte b) {
        return b >= 'A' && b <= 'Z' ? (byte) (b + 32) : b;
    }

    public static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Index of {@code wanted} in {@code [start, end)}, or {@code end}. */
    public static int indexOf(byte[] buffer, char wanted, int start, int end) {
        int i = start;
        while (i < end && buffer[i] != wanted) {
            i++;
        }
        return i;
    }

    public static int skipSpaces(byte[] buffer, int start, int end) {
        int i = start;
        while (i < end && (buffer[i] == ' ' || buffer[i] == '\t')) {
            i++;
        }
        return i;
    }

    public static int trimEnd(byte[] buffer, int start, int end) {
        int i = end;
        while (i > start && (buffer[i - 1] == ' ' || buffer[i - 1] == '\t')) {
            i--;
        }
        return i;
    }

    /** {@code buffer[start, end)}, one character for each byte. */
    public static String latin1(byte[] buffer, int start, int end) {
        return new String(buffer, start, end - start, StandardCharsets.ISO_8859_1);
    }
}
