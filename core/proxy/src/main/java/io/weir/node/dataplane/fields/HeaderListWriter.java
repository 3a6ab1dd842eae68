package io.weir.node.dataplane.fields;

import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.protocol.http.Octets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Converts head lines to HTTP/2 headers: lower-case names, no connection-specific headers. The lines come from the
 * gateway and are well-formed. One per loop; caches frequent names and values.
 */
public final class HeaderListWriter {
    private static final AsciiString CONNECT = AsciiString.cached("CONNECT");
    private static final AsciiString METHOD = AsciiString.cached(":method");
    private static final AsciiString PATH = AsciiString.cached(":path");
    private static final AsciiString SCHEME = AsciiString.cached(":scheme");
    private static final AsciiString PROTOCOL = AsciiString.cached(":protocol");
    private static final AsciiString WEBSOCKET = AsciiString.cached("websocket");
    private static final AsciiString KEY = AsciiString.cached("sec-websocket-key");
    private static final AsciiString OK = AsciiString.cached("200");
    private static final AsciiString ACCEPT = AsciiString.cached("sec-websocket-accept");

    private final HeaderLines line = new HeaderLines();

    private final StringCache names = new StringCache(512, 64, true);
    private final StringCache values = new StringCache(1024, 64, false);
    private AsciiString[] fields = new AsciiString[64];
    private int count;
    private AsciiString host = AsciiString.EMPTY_STRING;

    /** Converts a response head. */
    public Http2Headers response(HeadBuffer lines) {
        byte[] bytes = lines.bytes();
        AsciiString status = values.of(bytes, HeaderLines.STATUS_START, HeaderLines.STATUS_START + 3);
        read(bytes, lineEnd(bytes, 0) + 2, lines.length());
        return ReadOnlyHttp2Headers.serverHeaders(false, status, taken());
    }

    /** Converts a WebSocket 101 to a 200 without {@code Sec-WebSocket-Accept} (RFC 8441 §5). */
    public Http2Headers openTunnel(HeadBuffer lines) {
        byte[] bytes = lines.bytes();
        read(bytes, lineEnd(bytes, 0) + 2, lines.length());
        drop(ACCEPT);
        return ReadOnlyHttp2Headers.serverHeaders(false, OK, taken());
    }

    private void drop(AsciiString name) {
        int kept = 0;
        for (int i = 0; i < count; i += 2) {
            if (!name.contentEqualsIgnoreCase(fields[i])) {
                fields[kept] = fields[i];
                fields[kept + 1] = fields[i + 1];
                kept += 2;
            }
        }
        count = kept;
    }

    /** Converts a WebSocket GET to an extended CONNECT. */
    public Http2Headers webSocket(HeadBuffer lines, boolean secure) {
        byte[] bytes = lines.bytes();
        int methodEnd = indexOf(bytes, 0, ' ');
        int pathEnd = indexOf(bytes, methodEnd + 1, ' ');
        host = AsciiString.EMPTY_STRING;
        read(bytes, lineEnd(bytes, pathEnd) + 2, lines.length());
        drop(KEY);
        AsciiString[] all = new AsciiString[count + 2];
        all[0] = PROTOCOL; // after the other pseudo-headers, before regular ones
        all[1] = WEBSOCKET;
        System.arraycopy(fields, 0, all, 2, count);
        return ReadOnlyHttp2Headers.clientHeaders(
                false,
                CONNECT,
                values.of(bytes, methodEnd + 1, pathEnd),
                secure ? PseudoHeaders.HTTPS : PseudoHeaders.HTTP,
                host,
                all);
    }

    /** Converts a request head. */
    public Http2Headers request(HeadBuffer lines, boolean secure) {
        byte[] bytes = lines.bytes();
        int methodEnd = indexOf(bytes, 0, ' ');
        int pathEnd = indexOf(bytes, methodEnd + 1, ' ');
        host = AsciiString.EMPTY_STRING;
        read(bytes, lineEnd(bytes, pathEnd) + 2, lines.length());
        AsciiString method = values.of(bytes, 0, methodEnd);
        AsciiString path = values.of(bytes, methodEnd + 1, pathEnd);
        AsciiString scheme = secure ? PseudoHeaders.HTTPS : PseudoHeaders.HTTP;
        return host.isEmpty()
                ? withoutAuthority(method, path, scheme)
                : ReadOnlyHttp2Headers.clientHeaders(false, method, path, scheme, host, taken());
    }

    /** HTTP/1.0 requests may lack a host. The authority is then omitted, not empty (RFC 9113 §8.3.1). */
    private Http2Headers withoutAuthority(AsciiString method, AsciiString path, AsciiString scheme) {
        AsciiString[] all = new AsciiString[count + 6];
        all[0] = METHOD;
        all[1] = method;
        all[2] = PATH;
        all[3] = path;
        all[4] = SCHEME;
        all[5] = scheme;
        System.arraycopy(fields, 0, all, 6, count);
        return ReadOnlyHttp2Headers.trailers(false, all);
    }

    /** Converts CRLF-terminated trailer lines. */
    public Http2Headers trailers(byte[] lines) {
        read(lines, 0, lines.length);
        return ReadOnlyHttp2Headers.trailers(false, taken());
    }

    private static int indexOf(byte[] bytes, int from, char wanted) {
        int at = from;
        while (bytes[at] != wanted) {
            at++;
        }
        return at;
    }

    private static int lineEnd(byte[] bytes, int from) {
        return indexOf(bytes, from, '\r');
    }

    private void read(byte[] bytes, int from, int end) {
        count = 0;
        line.reset(from, end);
        while (line.advance(bytes)) {
            AsciiString value = line.kind == SpecialHeader.TE
                    ? SpecialHeader.TRAILERS
                    : values.of(bytes, line.valueStart, line.valueEnd);
            if (line.kind == SpecialHeader.HOST) {
                host = value;
            } else {
                keep(bytes, line.nameStart, line.nameEnd, value);
            }
        }
    }

    private void keep(byte[] bytes, int nameStart, int nameEnd, AsciiString value) {
        if (count + 2 > fields.length) {
            fields = Arrays.copyOf(fields, fields.length * 2);
        }
        fields[count++] = names.of(bytes, nameStart, nameEnd);
        fields[count++] = value;
    }

    private AsciiString[] taken() {
        return Arrays.copyOf(fields, count);
    }

    /** A direct-mapped cache of short strings that avoids repeated allocation. Bounded; single-threaded. */
    private static final class StringCache {
        private final @Nullable AsciiString[] texts;

        /** Each text as it came, before its case was changed. */
        private final byte[] @Nullable [] written;

        private final int longest;
        private final boolean lower;

        /**
         * @param size a power of two
         * @param longest longer strings are not cached
         * @param lower whether to convert to lower case
         */
        StringCache(int size, int longest, boolean lower) {
            this.texts = new AsciiString[size];
            this.written = new byte[size][];
            this.longest = longest;
            this.lower = lower;
        }

        AsciiString of(byte[] bytes, int start, int end) {
            int length = end - start;
            if (length > longest) {
                return make(bytes, start, end);
            }
            int slot = Octets.hash(bytes, start, end) & texts.length - 1;
            AsciiString known = texts[slot];
            byte[] key = written[slot];
            if (known == null || key == null || !Arrays.equals(key, 0, key.length, bytes, start, end)) {
                known = make(bytes, start, end);
                texts[slot] = known;
                written[slot] = lower ? Arrays.copyOfRange(bytes, start, end) : known.array();
            }
            return known;
        }

        private AsciiString make(byte[] bytes, int start, int end) {
            byte[] text = new byte[end - start];
            for (int i = 0; i < text.length; i++) {
                byte b = bytes[start + i];
                text[i] = lower ? Octets.lower(b) : b;
            }
            return new AsciiString(text, false);
        }
    }
}
