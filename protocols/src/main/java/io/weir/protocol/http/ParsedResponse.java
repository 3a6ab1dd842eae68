package io.weir.protocol.http;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed upstream response head (RFC 9112 §4). As strict as the request parser: anything that a client could
 * interpret differently is rejected. Reused; not thread-safe.
 */
public final class ParsedResponse {
    /** {@link #parse} needs more bytes. */
    public static final int MORE = 0;

    /** The head is malformed. */
    public static final int BAD = -1;

    private static final byte[] VERSION = Octets.ascii("HTTP/1.");
    private static final String LENGTH = "Content-Length:";
    private static final Pattern DIGITS = Pattern.compile("[ \t]*+(\\d++)[ \t]*+");
    private static final int REASON = 13;

    private final HeaderTable headers = new HeaderTable();
    private byte[] buffer = new byte[0];
    private int status;
    private int reasonStart;
    private int reasonEnd;
    private boolean http10;
    private @Nullable HeadFault fault;

    /** Parses {@code bytes[0, limit)} from the start. Returns the end of the head, {@link #MORE} or {@link #BAD}. */
    public int parse(byte[] bytes, int limit) {
        buffer = bytes;
        headers.clear(bytes);
        int line = 0;
        for (int i; (i = Octets.indexOfLineFeed(bytes, line, limit)) < limit; ) {
            if (i == line || bytes[i - 1] != '\r') {
                return bad(HeadFault.BARE_LINE_FEED);
            }
            int end = i - 1;
            if (end == line && line > 0) {
                headers.endAt(line);
                // HTTP/1.0 has no transfer codings, so the framing is ambiguous (RFC 9112 §6.1).
                return http10 && headers.chunked() ? bad(HeadFault.BAD_CODING) : i + 1;
            }
            fault = line == 0 ? statusLine(end) : headers.add(line, end);
            if (fault != null) {
                return BAD;
            }
            line = i + 1;
        }
        return MORE;
    }

    /**
     * As {@link #parse}, but repairs a head whose lines all end in LF, and equal repetitions of {@code Content-Length}. A bare LF
     * among CRLFs stays an error: that is how a response is split.
     */
    public int parseLenient(byte[] bytes, int limit) {
        int end = parse(bytes, limit);
        return end == BAD && (fault == HeadFault.BARE_LINE_FEED || fault == HeadFault.BAD_CONTENT_LENGTH)
                ? repair(new String(bytes, 0, limit, StandardCharsets.ISO_8859_1))
                : end;
    }

    private int repair(String text) {
        String lineEnd = text.startsWith("\r", text.indexOf('\n') - 1) ? "\r\n" : "\n";
        StringBuilder head = new StringBuilder();
        String length = null;
        for (int start = 0, end; (end = text.indexOf('\n', start) + 1) > 0; start = end) {
            String line = text.substring(start, Math.max(start, end - lineEnd.length()));
            if (!text.startsWith(lineEnd, start + line.length()) || line.indexOf('\r') >= 0) {
                return bad(HeadFault.BARE_LINE_FEED);
            }
            if (line.isEmpty()) {
                byte[] repaired = head.append(length == null ? "" : LENGTH + " " + length + "\r\n")
                        .append("\r\n")
                        .toString()
                        .getBytes(StandardCharsets.ISO_8859_1);
                return parse(repaired, repaired.length) > 0 ? end : BAD;
            }
            if (start == 0 && statusLine(line.length()) != null) {
                return bad(HeadFault.BAD_STATUS_LINE);
            }
            if (!line.regionMatches(true, 0, LENGTH, 0, LENGTH.length())) {
                head.append(line).append("\r\n");
                continue;
            }
            for (String item : line.substring(LENGTH.length()).split(",", -1)) {
                Matcher digits = DIGITS.matcher(item);
                if (!digits.matches() || length != null && !length.equals(digits.group(1))) {
                    return bad(HeadFault.BAD_CONTENT_LENGTH);
                }
                length = digits.group(1);
            }
        }
        return MORE;
    }

    /** A copy with one more header line, given without its line end. */
    public ParsedResponse with(String line) {
        byte[] bytes = (new String(buffer, 0, headers.end(), StandardCharsets.ISO_8859_1) + line + "\r\n\r\n")
                .getBytes(StandardCharsets.ISO_8859_1);
        ParsedResponse copy = new ParsedResponse();
        copy.parse(bytes, bytes.length);
        return copy;
    }

    private int bad(HeadFault reason) {
        fault = reason;
        return BAD;
    }

    private @Nullable HeadFault statusLine(int end) {
        byte[] bytes = buffer;
        if (end < REASON - 1 || bytes[8] != ' ' || end > REASON - 1 && bytes[12] != ' ') {
            return HeadFault.BAD_STATUS_LINE;
        }
        for (int i = 0; i < VERSION.length; i++) {
            if (bytes[i] != VERSION[i]) {
                return HeadFault.BAD_STATUS_LINE;
            }
        }
        status = 0;
        for (int i = 9; i < 12; i++) {
            int digit = bytes[i] - '0';
            if (digit < 0 || digit > 9) {
                return HeadFault.BAD_STATUS_LINE;
            }
            status = status * 10 + digit;
        }
        http10 = bytes[7] == '0';
        boolean known = http10 || bytes[7] == '1';
        reasonStart = Math.min(REASON, end);
        reasonEnd = end;
        if (!Octets.isValueText(bytes, reasonStart, reasonEnd)) {
            return HeadFault.BAD_STATUS_LINE;
        }
        return !known || status < 100 || status > 599 ? HeadFault.BAD_STATUS_LINE : null;
    }

    /** The error after {@link #BAD}. */
    public @Nullable HeadFault fault() {
        return fault;
    }

    public byte[] buffer() {
        return buffer;
    }

    public HeaderTable headers() {
        return headers;
    }

    /** 100 to 599. */
    public int status() {
        return status;
    }

    /** Start of the reason phrase, which may be empty. */
    public int reasonStart() {
        return reasonStart;
    }

    public int reasonEnd() {
        return reasonEnd;
    }

    /** Whether this response allows connection reuse. */
    public boolean keepsConnection() {
        return http10 ? headers.keepAlive() && !headers.close() : !headers.close();
    }
}
