package io.weir.protocol.http.value;

import io.weir.protocol.http.Octets;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads {@code Accept}, {@code Accept-Encoding} and their relatives: lists whose members may have a weight (RFC 9110 §12.4.2). Weights
 * are in thousandths, so {@code q=0.5} is 500.
 *
 * <p>Only a weight of zero is a refusal. Clients also write {@code q=.2}, {@code q=0,2} and more than three decimals, and a weight that cannot be read
 * at all counts as the lowest one above zero.
 */
public final class WeightedList {
    /** Also the default weight. */
    public static final int MAX = 1000;

    private static final int LOWEST = 1;
    private static final byte[] Q = {'q'};
    private static final byte[] Q_EQUALS = {'q', '='};

    private WeightedList() {}

    /** @param value in lower case, without parameters */
    public record Member(String value, int weight) {}

    /** Skips empty members (§5.6.1). */
    public static List<Member> parse(String list) {
        byte[] bytes = list.getBytes(StandardCharsets.ISO_8859_1);
        List<Member> members = new ArrayList<>();
        for (int start = 0; start < bytes.length; ) {
            int end = memberEnd(bytes, start, bytes.length);
            String value = MediaType.essence(Octets.latin1(bytes, start, end));
            if (!value.isEmpty()) {
                members.add(new Member(value, weight(bytes, start, end)));
            }
            start = end + 1;
        }
        return members;
    }

    /** The comma after the member that begins at {@code start}, or {@code end}. Does not allocate. */
    public static int memberEnd(byte[] buffer, int start, int end) {
        int comma = separator(buffer, ',', start, end);
        return isDecimalComma(buffer, start, comma, end) ? separator(buffer, ',', comma + 1, end) : comma;
    }

    /** Clients that format the weight by their locale write {@code q=0,5}. */
    private static boolean isDecimalComma(byte[] buffer, int start, int comma, int end) {
        if (comma - start < 3 || !Octets.equalsIgnoreCase(buffer, comma - 3, comma - 1, Q_EQUALS)) {
            return false;
        }
        int at = comma + 1;
        while (at < end && buffer[at] >= '0' && buffer[at] <= '9') {
            at++;
        }
        return at > comma + 1 && (at == end || buffer[at] == ',' || buffer[at] == ';' || buffer[at] == ' ');
    }

    /** The weight of the member in this range. Does not allocate. */
    public static int weight(byte[] buffer, int start, int end) {
        long value = parameter(buffer, start, end, Q);
        return value < 0 ? MAX : thousandths(buffer, (int) (value >>> 32), (int) value);
    }

    /**
     * Finds a parameter of the member in this range. Does not allocate.
     *
     * @param name in lower case
     * @return start and end of its value without quotes, as {@code start << 32 | end}; -1 if there is none
     */
    public static long parameter(byte[] buffer, int start, int end, byte[] name) {
        for (int at = separator(buffer, ';', start, end) + 1; at < end; ) {
            int next = separator(buffer, ';', at, end);
            int equals = Octets.indexOf(buffer, '=', at, next);
            int from = Octets.skipSpaces(buffer, at, equals);
            if (equals < next && Octets.equalsIgnoreCase(buffer, from, Octets.trimEnd(buffer, from, equals), name)) {
                int first = Octets.skipSpaces(buffer, equals + 1, next);
                int last = Octets.trimEnd(buffer, first, next);
                int quotes = last - first >= 2 && buffer[first] == '"' && buffer[last - 1] == '"' ? 1 : 0;
                return (long) (first + quotes) << 32 | (last - quotes);
            }
            at = next + 1;
        }
        return -1;
    }

    /** The first one outside of a quoted string (§5.6.4), or {@code end}. */
    private static int separator(byte[] buffer, char separator, int start, int end) {
        boolean quoted = false;
        for (int at = start; at < end; at++) {
            if (buffer[at] == '"') {
                quoted = !quoted;
            } else if (quoted && buffer[at] == '\\') {
                at++;
            } else if (!quoted && buffer[at] == separator) {
                return at;
            }
        }
        return end;
    }

    private static int thousandths(byte[] buffer, int start, int end) {
        int point = Math.min(Octets.indexOf(buffer, '.', start, end), Octets.indexOf(buffer, ',', start, end));
        if (point - start > 1 || end - start == (point < end ? 1 : 0)) {
            return LOWEST;
        }
        int value = 0;
        boolean positive = false;
        for (int at = start, unit = point > start ? MAX : MAX / 10; at < end; at++) {
            if (at != point) {
                int digit = buffer[at] - '0';
                if (digit < 0 || digit > 9) {
                    return LOWEST;
                }
                value += digit * unit;
                positive |= digit > 0;
                unit /= 10;
            }
        }
        return value > MAX || positive && value == 0 ? LOWEST : value;
    }
}
