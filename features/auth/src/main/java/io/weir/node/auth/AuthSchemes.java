package io.weir.node.auth;

import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.QueryBytes;

/** Reads {@code SCHEME SP+ credentials} (RFC 9110 §11.4); tabs are taken for spaces, as lenient backends do. */
final class AuthSchemes {
    private AuthSchemes() {}

    /**
     * The {@link QueryBytes#range} after the scheme in the first matching header; -1 if none.
     *
     * @param lower the lower-case scheme; empty selects the first header's whole value
     */
    static long find(RequestHead head, HeaderName name, byte[] lower) {
        for (int field = head.indexOf(name, 0); field >= 0; field = head.indexOf(name, field + 1)) {
            int start = head.valueStart(field);
            int end = head.valueEnd(field);
            int after = lower.length == 0 ? start : afterScheme(head.buffer(), start, end, lower);
            if (after >= 0) {
                return QueryBytes.range(after, end);
            }
        }
        return -1;
    }

    /** Whether the header occurs more than once. */
    static boolean isRepeated(RequestHead head, HeaderName name) {
        int first = head.indexOf(name, 0);
        return first >= 0 && head.indexOf(name, first + 1) >= 0;
    }

    /** Whether there is another header that CGI treats as {@code name}. */
    static boolean hasCgiAlias(RequestHead head, HeaderName name, HeaderName spellings) {
        for (int field = head.indexOf(spellings, 0); field >= 0; field = head.indexOf(spellings, field + 1)) {
            if (head.indexOf(name, field) != field) {
                return true;
            }
        }
        return false;
    }

    private static int afterScheme(byte[] buffer, int start, int end, byte[] lower) {
        int after = start + lower.length;
        if (after > end
                || !Octets.equalsIgnoreCase(buffer, start, after, lower)
                || after < end && !isSpace(buffer[after])) {
            return -1;
        }
        while (after < end && isSpace(buffer[after])) {
            after++;
        }
        return after;
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || b == '\t';
    }
}
