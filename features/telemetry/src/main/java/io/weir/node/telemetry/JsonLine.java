package io.weir.node.telemetry;

import io.weir.protocol.http.Digits;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/** Writes one ASCII JSON object into a reused array, without allocating. Values are truncated so that it always fits. */
final class JsonLine {
    /** The length limit for the path. */
    static final int MAX_LONG = 2_048;

    /** The length limit for other values. */
    static final int MAX_SHORT = 256;

    /** The longest form of a byte: a backslash, the letter u, four hex digits. */
    private static final int ESCAPED = 6;

    private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    /** The bytes that need no escaping. */
    private static final boolean[] PLAIN = plain();

    /** A line fits into a UDP datagram and into a chunk of the {@link LineWriter}. */
    private static final int CAPACITY = 60 * 1024;
    /** Kept free for names, numbers and the text of a template. */
    private static final int RESERVED = 8 * 1024;

    private final byte[] bytes = new byte[CAPACITY];
    private final boolean quoted;
    private int length;

    JsonLine() {
        this(true);
    }

    /** @param quoted false for text formats, whose values are escaped in the same way */
    JsonLine(boolean quoted) {
        this.quoted = quoted;
    }

    void truncate(int newLength) {
        length = newLength;
    }

    void quote() {
        if (quoted) {
            put('"');
        }
    }

    /** Characters that still fit. */
    private int room() {
        return (CAPACITY - RESERVED - length) / ESCAPED;
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }

    void begin() {
        length = 0;
        put('{');
    }

    /** Ends the object and the line. */
    void end() {
        put('}');
        put('\n');
    }

    /** @param name with quotes and colon, after the first field with a comma before it */
    void name(byte[] name) {
        System.arraycopy(name, 0, bytes, length, name.length);
        length += name.length;
    }

    void text(String value) {
        text(value, MAX_SHORT);
    }

    void text(String value, int maxLength) {
        quote();
        byte[] to = bytes;
        int at = length;
        for (int i = 0, n = Math.min(value.length(), Math.min(maxLength, room())); i < n; i++) {
            char c = value.charAt(i);
            if (c < PLAIN.length && PLAIN[c]) {
                to[at++] = (byte) c;
            } else {
                at = escape(c, at);
            }
        }
        length = at;
        quote();
    }

    /** At most {@code max} bytes as ISO-8859-1. */
    void text(byte[] from, int start, int end, int max) {
        quote();
        byte[] to = bytes;
        int at = length;
        for (int i = start, n = Math.min(end, start + Math.min(max, room())); i < n; i++) {
            int c = from[i] & 0xff;
            if (PLAIN[c]) {
                to[at++] = (byte) c;
            } else {
                at = escape(c, at);
            }
        }
        length = at;
        quote();
    }

    void number(long value) {
        if (value < 0) {
            put('-');
            number(-value);
            return;
        }
        length = Digits.write(bytes, length, value);
    }

    /** Appends trusted text without escaping. */
    void raw(byte[] from) {
        name(from);
    }

    void put(char ascii) {
        bytes[length++] = (byte) ascii;
    }

    void hex16(long value) {
        for (int shift = 60; shift >= 0; shift -= 4) {
            hex((int) (value >>> shift));
        }
    }

    void hex(int digit) {
        bytes[length++] = HEX[digit & 0xf];
    }

    private int escape(int c, int from) {
        int at = from;
        bytes[at++] = '\\';
        if (c == '"' || c == '\\') {
            bytes[at++] = (byte) c;
            return at;
        }
        bytes[at++] = 'u';
        for (int shift = 12; shift >= 0; shift -= 4) {
            bytes[at++] = HEX[c >> shift & 0xf];
        }
        return at;
    }

    private static boolean[] plain() {
        boolean[] plain = new boolean[256];
        for (int c = 0x20; c < 0x7f; c++) {
            plain[c] = c != '"' && c != '\\';
        }
        return plain;
    }

    /** Formats IPv4 in dotted decimal and IPv6 per RFC 5952, without allocating. */
    static final class AddressFormatter {
        private static final int GROUPS = 8;

        private AddressFormatter() {}

        /** @param address 4 or 16 bytes */
        static void write(byte[] address, JsonLine line) {
            line.quote();
            if (address.length == 4) {
                writeV4(address, line);
            } else {
                writeV6(address, line);
            }
            line.quote();
        }

        private static void writeV4(byte[] address, JsonLine line) {
            for (int i = 0; i < address.length; i++) {
                if (i > 0) {
                    line.put('.');
                }
                line.number(address[i] & 0xff);
            }
        }

        private static void writeV6(byte[] address, JsonLine line) {
            int gap = longestGap(address);
            int gapLength = gap < 0 ? 0 : zerosFrom(address, gap);
            for (int i = 0; i < GROUPS; i++) {
                if (i == gap) {
                    line.put(':');
                    line.put(':');
                    i += gapLength - 1;
                    continue;
                }
                if (i > 0 && i != gap + gapLength) {
                    line.put(':');
                }
                writeGroup(group(address, i), line);
            }
        }

        /** Where the first of the longest runs of at least two zero groups begins, or -1. */
        private static int longestGap(byte[] address) {
            int longest = 1;
            int at = -1;
            for (int i = 0; i < GROUPS; i++) {
                int zeros = zerosFrom(address, i);
                if (zeros > longest) {
                    longest = zeros;
                    at = i;
                }
            }
            return at;
        }

        private static int zerosFrom(byte[] address, int first) {
            int i = first;
            while (i < GROUPS && group(address, i) == 0) {
                i++;
            }
            return i - first;
        }

        private static int group(byte[] address, int index) {
            return (address[2 * index] & 0xff) << 8 | address[2 * index + 1] & 0xff;
        }

        private static void writeGroup(int group, JsonLine line) {
            for (int shift = group > 0xfff ? 12 : group > 0xff ? 8 : group > 0xf ? 4 : 0; shift >= 0; shift -= 4) {
                line.hex(group >> shift);
            }
        }
    }

    /** Formats timestamps as {@code "2026-11-01T12:34:56.789Z"}, caching the text per second. Not thread-safe. */
    static final class TimestampFormatter {
        private static final int MILLIS_AT = 20;

        private final byte[] text = "1970-01-01T00:00:00.000Z".getBytes(StandardCharsets.US_ASCII);
        private long second;

        void write(long epochMillis, JsonLine line) {
            long now = Math.floorDiv(epochMillis, 1000L);
            if (now != second) {
                setSecond(now);
            }
            int millis = (int) (epochMillis - now * 1000);
            text[MILLIS_AT] = (byte) ('0' + millis / 100);
            text[MILLIS_AT + 1] = (byte) ('0' + millis / 10 % 10);
            text[MILLIS_AT + 2] = (byte) ('0' + millis % 10);
            line.quote();
            line.raw(text);
            line.quote();
        }

        private void setSecond(long epochSecond) {
            LocalDateTime time = LocalDateTime.ofEpochSecond(epochSecond, 0, ZoneOffset.UTC);
            digits(0, 4, time.getYear());
            digits(5, 2, time.getMonthValue());
            digits(8, 2, time.getDayOfMonth());
            digits(11, 2, time.getHour());
            digits(14, 2, time.getMinute());
            digits(17, 2, time.getSecond());
            second = epochSecond;
        }

        private void digits(int at, int count, int value) {
            int rest = value;
            for (int i = at + count - 1; i >= at; i--) {
                text[i] = (byte) ('0' + rest % 10);
                rest /= 10;
            }
        }
    }
}
