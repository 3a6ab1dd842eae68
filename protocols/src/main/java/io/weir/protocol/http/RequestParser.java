package io.weir.protocol.http;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A strict, incremental request head parser (RFC 9112 §2 to §6). Scans each byte at most twice, however the input is
 * split. Reused; not thread-safe.
 *
 * <p>The caller writes into {@link #buffer()} at {@link #limit()}, reports the count and calls {@link #parse}.
 */
public final class RequestParser {
    private static final byte[] HTTP = Octets.ascii("http://");
    private static final byte[] HTTPS = Octets.ascii("https://");
    private static final byte[] VERSION = Octets.ascii("HTTP/1.");

    /** In place of the end of a path that needs {@link #escapeTarget}. Its bytes are still as sent. */
    private static final int UNESCAPED = -2;

    private final ParsedRequest head;
    private final boolean acceptsHiddenParents;
    private int limit;
    private int scan;
    private int line;
    private boolean requestLineRead;
    private @Nullable HeadFault fault;

    public enum Progress {
        /** More bytes are needed. */
        MORE,
        /** The head is complete: it ends at {@link #end()}. */
        DONE,
        /** See {@link #fault()}. */
        BAD
    }

    public RequestParser(ParsedRequest head) {
        this(head, false);
    }

    private RequestParser(ParsedRequest head, boolean acceptsHiddenParents) {
        this.head = head;
        this.acceptsHiddenParents = acceptsHiddenParents;
        clear();
    }

    /** A parser that leaves it to the caller to reject a path that {@linkplain RequestHead#hidesParent hides a parent}. */
    public static RequestParser acceptingHiddenParents(ParsedRequest head) {
        return new RequestParser(head, true);
    }

    /** Resets for the next head. */
    public void clear() {
        limit = 0;
        scan = 0;
        line = 0;
        requestLineRead = false;
        fault = null;
        head.clear();
    }

    public byte[] buffer() {
        return head.buffer;
    }

    /** The write position. */
    public int limit() {
        return limit;
    }

    /** Makes room for {@code more} bytes at {@link #limit()}. */
    public void reserve(int more) {
        if (head.buffer.length - limit < more) {
            head.buffer = Arrays.copyOf(head.buffer, Math.max(head.buffer.length * 2, limit + more));
            head.headers.moved(head.buffer);
        }
    }

    /** {@code more} bytes were put at {@link #limit()}. */
    public void added(int more) {
        limit += more;
    }

    /** Whether no byte has been received yet. */
    public boolean isUntouched() {
        return limit == 0;
    }

    /** The end of the head, which parsing may have made longer. The bytes up to {@link #limit()} belong to the body or the next request. */
    public int end() {
        return scan;
    }

    public HeadFault fault() {
        HeadFault known = fault;
        if (known == null) {
            throw new IllegalStateException("the request head has no error");
        }
        return known;
    }

    /** Parses a complete head without size limits. Returns false if it is invalid. */
    public boolean parseWhole(byte[] lines) {
        reserve(lines.length);
        System.arraycopy(lines, 0, head.buffer, limit, lines.length);
        added(lines.length);
        return parse(Integer.MAX_VALUE, Integer.MAX_VALUE) == Progress.DONE;
    }

    /**
     * Parses the added bytes.
     *
     * @param headLimit the maximum head size in bytes
     * @param fieldLimit the maximum number of headers
     */
    public Progress parse(int headLimit, int fieldLimit) {
        for (int end = Math.min(limit, headLimit); scan < end; end = Math.min(limit, headLimit)) {
            int lineFeed = Octets.indexOfLineFeed(head.buffer, scan, end);
            scan = Math.min(end, lineFeed + 1);
            if (lineFeed < end && takeLine(lineFeed, fieldLimit)) {
                return fault == null ? Progress.DONE : Progress.BAD;
            }
        }
        if (limit < headLimit) {
            return Progress.MORE;
        }
        fault = requestLineRead ? HeadFault.TOO_LARGE : HeadFault.TARGET_TOO_LONG;
        return Progress.BAD;
    }

    /** Returns whether parsing has finished, successfully or not. */
    private boolean takeLine(int lineFeed, int fieldLimit) {
        int start = line;
        line = lineFeed + 1;
        if (lineFeed == start || head.buffer[lineFeed - 1] != '\r') {
            fault = HeadFault.BARE_LINE_FEED;
            return true;
        }
        int end = lineFeed - 1;
        if (!requestLineRead) {
            // Empty lines before a request are ignored (RFC 9112 §2.2).
            requestLineRead = end > start;
            fault = end > start ? requestLine(start, end) : null;
            if (fault == HeadFault.BAD_TARGET) {
                fault = requestLine(start, escapeTarget(start, end));
            }
        } else if (end == start) {
            head.headers.endAt(start);
            fault = complete();
            return true;
        } else {
            fault = head.headers.count() == fieldLimit ? HeadFault.TOO_MANY_FIELDS : head.headers.add(start, end);
        }
        return fault != null;
    }

    /**
     * Percent-encodes {@code ^} in the path of a request line and the bytes beyond ASCII in its query, and returns the line's new end.
     * curl sends them raw. Once they are encoded, policies and backends cannot read them differently. All later bytes move.
     */
    private int escapeTarget(int start, int end) {
        int target = Octets.indexOf(head.buffer, ' ', start, end);
        int query = Octets.indexOf(head.buffer, '?', start, end);
        int more = 0;
        for (int i = target; i < end; i++) {
            more += needsEscape(head.buffer[i], i > query) ? 2 : 0;
        }
        reserve(more);
        byte[] bytes = head.buffer;
        System.arraycopy(bytes, end, bytes, end + more, limit - end);
        for (int in = end - 1, out = end + more; out > in + 1; in--) {
            if (needsEscape(bytes[in], in > query)) {
                out -= 3;
                PathNormalizer.write(bytes, out, bytes[in] & 0xff);
            } else {
                bytes[--out] = bytes[in];
            }
        }
        limit += more;
        scan += more;
        line += more;
        return end + more;
    }

    private static boolean needsEscape(byte b, boolean inQuery) {
        return inQuery ? b < 0 : b == '^';
    }

    private @Nullable HeadFault requestLine(int start, int end) {
        byte[] bytes = head.buffer;
        int methodEnd = start;
        while (methodEnd < end && Octets.isToken(bytes[methodEnd])) {
            methodEnd++;
        }
        int targetEnd = methodEnd + 1;
        while (targetEnd < end && bytes[targetEnd] != ' ') {
            targetEnd++;
        }
        int version = targetEnd + 1;
        if (methodEnd == start
                || methodEnd >= end
                || bytes[methodEnd] != ' '
                || targetEnd == methodEnd + 1
                || end - version != VERSION.length + 1) {
            return HeadFault.BAD_REQUEST_LINE;
        }
        HeadFault wrongVersion = version(bytes, version);
        if (wrongVersion != null) {
            return wrongVersion;
        }
        head.methodStart = start;
        head.methodEnd = methodEnd;
        head.method = MethodToken.read(bytes, start, methodEnd);
        return target(methodEnd + 1, targetEnd);
    }

    private @Nullable HeadFault version(byte[] bytes, int start) {
        for (int i = 0; i < VERSION.length - 2; i++) {
            if (bytes[start + i] != VERSION[i]) {
                return HeadFault.BAD_REQUEST_LINE;
            }
        }
        byte minor = bytes[start + VERSION.length];
        boolean known = bytes[start + 5] == '1' && bytes[start + 6] == '.' && (minor == '0' || minor == '1');
        head.http10 = minor == '0';
        return known ? null : HeadFault.BAD_VERSION;
    }

    private @Nullable HeadFault target(int start, int end) {
        if (head.method == Method.CONNECT) {
            return HeadFault.METHOD_NOT_SERVED;
        }
        byte[] bytes = head.buffer;
        int path = start;
        if (bytes[start] != '/') {
            int authority = afterScheme(bytes, start, end);
            if (authority < 0) {
                return HeadFault.BAD_TARGET;
            }
            path = authority;
            while (path < end && bytes[path] != '/' && bytes[path] != '?') {
                path++;
            }
            head.hostEnd = HostNormalizer.normalise(bytes, authority, path);
            head.authorityStart = authority;
            head.authorityEnd = path;
            if (head.hostEnd == HostNormalizer.BAD) {
                return HeadFault.BAD_TARGET;
            }
        }
        return pathAndQuery(path, end);
    }

    private static int afterScheme(byte[] bytes, int start, int end) {
        if (end - start > HTTP.length && Octets.equalsIgnoreCase(bytes, start, start + HTTP.length, HTTP)) {
            return start + HTTP.length;
        }
        boolean https =
                end - start > HTTPS.length && Octets.equalsIgnoreCase(bytes, start, start + HTTPS.length, HTTPS);
        return https ? start + HTTPS.length : -1;
    }

    private @Nullable HeadFault pathAndQuery(int start, int end) {
        byte[] bytes = head.buffer;
        int mark = start;
        while (mark < end && bytes[mark] != '?') {
            mark++;
        }
        for (int i = mark + 1; i < end; i++) {
            if (!Octets.isQuery(bytes[i])) {
                return HeadFault.BAD_TARGET;
            }
        }
        // An absolute target without a path means the root (RFC 9110 §4.2.3): the scheme's last slash stands for it.
        head.pathStart = mark > start ? start : head.authorityStart - 1;
        head.pathEnd = mark > start ? path(start, mark) : head.authorityStart;
        head.queryStart = Math.min(mark + 1, end);
        head.queryEnd = end;
        if (head.pathEnd == UNESCAPED) {
            return HeadFault.BAD_TARGET;
        }
        return head.pathEnd == PathNormalizer.BAD ? HeadFault.BAD_PATH : null;
    }

    private int path(int start, int end) {
        if (PathNormalizer.isPlain(head.buffer, start, end)) {
            return end;
        }
        if (Octets.indexOf(head.buffer, '^', start, end) < end) {
            return UNESCAPED;
        }
        head.keepSentPath(start, end);
        int normalEnd = PathNormalizer.normalise(head.buffer, start, end);
        if (normalEnd != PathNormalizer.BAD || !acceptsHiddenParents) {
            return normalEnd;
        }
        head.restoreSentPath(start);
        head.hidesParent = true;
        return PathNormalizer.normalise(head.buffer, start, end, true);
    }

    private @Nullable HeadFault complete() {
        HeaderTable fields = head.headers;
        if (fields.chunked() && head.http10) {
            return HeadFault.BAD_CODING; // HTTP/1.0 has no transfer codings
        }
        if (fields.hosts != 1) {
            return fields.hosts == 0 && head.http10 ? null : HeadFault.BAD_HOST;
        }
        int start = fields.valueStart(fields.host);
        int end = fields.valueEnd(fields.host);
        int hostEnd = HostNormalizer.normalise(head.buffer, start, end);
        if (hostEnd == HostNormalizer.BAD) {
            return HeadFault.BAD_HOST;
        }
        // The authority of an absolute target overrides the Host header (RFC 9112 §3.2.2).
        if (head.authorityEnd == 0) {
            head.authorityStart = start;
            head.authorityEnd = end;
            head.hostEnd = hostEnd;
        }
        return null;
    }

    /** Reads a method's token; methods are case-sensitive (RFC 9110 §9.1). */
    private static final class MethodToken {
        private static final Method[] KNOWN = {
            Method.GET,
            Method.POST,
            Method.HEAD,
            Method.PUT,
            Method.DELETE,
            Method.PATCH,
            Method.OPTIONS,
            Method.TRACE,
            Method.CONNECT
        };
        private static final byte[][] TOKENS = new byte[KNOWN.length][];

        static {
            for (int i = 0; i < KNOWN.length; i++) {
                TOKENS[i] = Octets.ascii(KNOWN[i].name());
            }
        }

        private MethodToken() {}

        static Method read(byte[] buffer, int start, int end) {
            for (int i = 0; i < TOKENS.length; i++) {
                if (Arrays.equals(buffer, start, end, TOKENS[i], 0, TOKENS[i].length)) {
                    return KNOWN[i];
                }
            }
            return Method.OTHER;
        }
    }

    /** Parses an authority without user info: a name, IPv4 or bracketed IPv6 address, and an optional port. */
    private static final class HostNormalizer {
        static final int BAD = -1;

        private HostNormalizer() {}

        /**
         * Lower-cases {@code buffer[start, end)} and returns the end of the host, or {@link #BAD}. Excludes a trailing dot
         * (RFC 3986 §3.2.2), so {@code a.example.} equals {@code a.example}, also for backends and certificates.
         */
        static int normalise(byte[] buffer, int start, int end) {
            if (start == end) {
                return BAD;
            }
            int hostEnd = buffer[start] == '[' ? bracket(buffer, start, end) : name(buffer, start, end);
            if (hostEnd <= start || !port(buffer, hostEnd, end)) {
                return BAD;
            }
            int bareEnd = buffer[hostEnd - 1] == '.' ? hostEnd - 1 : hostEnd;
            return bareEnd > start ? bareEnd : BAD;
        }

        private static int name(byte[] buffer, int start, int end) {
            int i = start;
            while (i < end && buffer[i] != ':') {
                if (!Octets.isHost(buffer[i]) || buffer[i] == '.' && i > start && buffer[i - 1] == '.') {
                    return BAD;
                }
                buffer[i] = Octets.lower(buffer[i]);
                i++;
            }
            return i;
        }

        private static int bracket(byte[] buffer, int start, int end) {
            int i = start + 1;
            while (i < end && buffer[i] != ']') {
                if (buffer[i] != ':' && buffer[i] != '.' && Octets.hex(buffer[i]) < 0) {
                    return BAD;
                }
                buffer[i] = Octets.lower(buffer[i]);
                i++;
            }
            return i == end || i < start + 3 ? BAD : i + 1;
        }

        private static boolean port(byte[] buffer, int colon, int end) {
            if (colon == end) {
                return true;
            }
            if (buffer[colon] != ':' || end - colon > 6) {
                return false;
            }
            int value = 0;
            for (int i = colon + 1; i < end; i++) {
                int digit = buffer[i] - '0';
                if (digit < 0 || digit > 9) {
                    return false;
                }
                value = value * 10 + digit;
            }
            return value <= 65535;
        }
    }
}
