package io.weir.protocol.http.value;

import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.RequestHead;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the request's {@code Cookie} headers (RFC 6265 §5.4). */
public final class Cookies {
    private static final HeaderName COOKIE = HeaderName.of("cookie");

    private Cookies() {}

    /** The first cookie of that name, or null. Allocates only when it is there. */
    public static @Nullable String value(RequestHead head, String name) {
        long range = range(head, name);
        return range < 0 ? null : head.text((int) (range >>> 32), (int) range);
    }

    /** The {@link QueryBytes#range} of its value in the head's buffer, without white space around it; -1: none. */
    public static long range(RequestHead head, String name) {
        return range(head, name, 0);
    }

    /** Names of the cookies that begin with {@code prefix}, each once. Allocates only when there are any. */
    public static List<String> names(RequestHead head, String prefix) {
        List<String> names = List.of();
        for (int field = head.indexOf(COOKIE, 0); field >= 0; field = head.indexOf(COOKIE, field + 1)) {
            int end = head.valueEnd(field);
            for (int start = head.valueStart(field); start < end; ) {
                int next = Octets.indexOf(head.buffer(), ';', start, end);
                int from = Octets.skipSpaces(head.buffer(), start, next);
                if (begins(head.buffer(), from, next, prefix)) {
                    names = with(
                            names,
                            head.text(from, Octets.indexOf(head.buffer(), '=', from, next))
                                    .strip());
                }
                start = next + 1;
            }
        }
        return names;
    }

    private static List<String> with(List<String> names, String name) {
        List<String> more = names.isEmpty() ? new ArrayList<>(2) : names;
        if (!more.contains(name)) {
            more.add(name);
        }
        return more;
    }

    /** Whether the cookie occurs more than once, including inside quoted values. */
    public static boolean isRepeated(RequestHead head, String name) {
        return range(head, name, 1) >= 0;
    }

    /** @param skip the number of earlier occurrences to skip */
    private static long range(RequestHead head, String name, int skip) {
        int left = skip;
        for (int field = head.indexOf(COOKIE, 0); field >= 0; field = head.indexOf(COOKIE, field + 1)) {
            int end = head.valueEnd(field);
            for (int start = head.valueStart(field); start < end; ) {
                int next = Octets.indexOf(head.buffer(), ';', start, end);
                int from = Octets.skipSpaces(head.buffer(), start, next);
                if (named(head.buffer(), from, next, name) && left-- == 0) {
                    return trimmed(head.buffer(), from + name.length() + 1, next);
                }
                start = next + 1;
            }
        }
        return -1;
    }

    /** The values of all cookies of this name. */
    public static List<String> values(RequestHead head, String name) {
        List<String> values = new ArrayList<>(1);
        String all = head.joined(COOKIE, ";");
        for (String cookie : all == null ? new String[0] : all.split(";", -1)) {
            String pair = cookie.strip();
            if (pair.startsWith(name) && pair.startsWith("=", name.length())) {
                values.add(pair.substring(name.length() + 1).strip());
            }
        }
        return values;
    }

    private static long trimmed(byte[] buffer, int start, int end) {
        int from = Octets.skipSpaces(buffer, start, end);
        return QueryBytes.range(from, Octets.trimEnd(buffer, from, end));
    }

    private static boolean named(byte[] buffer, int start, int end, String name) {
        int length = name.length();
        return end - start > length && buffer[start + length] == '=' && begins(buffer, start, end, name);
    }

    private static boolean begins(byte[] buffer, int start, int end, String prefix) {
        if (end - start < prefix.length()) {
            return false;
        }
        for (int i = 0; i < prefix.length(); i++) {
            if (buffer[start + i] != prefix.charAt(i)) {
                return false;
            }
        }
        return true;
    }
}
