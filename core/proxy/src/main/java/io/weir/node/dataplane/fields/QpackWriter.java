package io.weir.node.dataplane.fields;

import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.protocol.http.Octets;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Converts the lines of a response to a field section of HTTP/3 (RFC 9204 §4.5). It uses the static table and plain literals, so
 * it needs no state, and the length reveals nothing about secrets (§7.1). A result is valid until the next call. Single-threaded.
 */
public final class QpackWriter {
    private static final int INDEXED = 0xc0;
    private static final int WITH_NAME_INDEX = 0x50;
    private static final int WITH_NAME = 0x20;
    private static final int STATUS_200 = 25;
    private static final byte[] OK = Octets.ascii("200");
    private static final byte[] SWITCHING = Octets.ascii("101");
    private static final byte[] ACCEPT = Octets.ascii("sec-websocket-accept");

    /** The response headers in the static table (RFC 9204, Appendix A). */
    private static final List<Name> TABLE =
            Stream.of("""
            age=2 content-disposition=3 content-length=4 date=6 etag=7 last-modified=10 link=11 location=12 set-cookie=14
            accept-ranges=32 access-control-allow-headers=33 access-control-allow-origin=35 cache-control=36
            content-encoding=42 content-type=44 strict-transport-security=56 vary=59 x-content-type-options=61 alt-svc=83
            content-security-policy=85 server=92 x-frame-options=97""".split("\\s", -1)).map(Name::new).toList();

    private static final Name[][] BY_LENGTH = IntStream.range(0, 32)
            .mapToObj(length ->
                    TABLE.stream().filter(name -> name.text.length == length).toArray(Name[]::new))
            .toArray(Name[][]::new);

    private final HeaderLines line = new HeaderLines();
    private final HeadBuffer out = new HeadBuffer();

    private static final class Name {
        final byte[] text;
        final int index;

        Name(String entry) {
            text = Octets.ascii(entry.substring(0, entry.indexOf('=')));
            index = Integer.parseInt(entry.substring(text.length + 1));
        }
    }

    /** Converts a head. A WebSocket 101 becomes a 200 without {@code Sec-WebSocket-Accept} (RFC 9220 §3). */
    public HeadBuffer response(HeadBuffer lines) {
        byte[] bytes = lines.bytes();
        int status = HeaderLines.STATUS_START;
        boolean tunnel = Octets.equalsIgnoreCase(bytes, status, status + 3, SWITCHING);
        begin();
        if (tunnel || Octets.equalsIgnoreCase(bytes, status, status + 3, OK)) {
            integer(INDEXED, 6, STATUS_200);
        } else {
            integer(WITH_NAME_INDEX, 4, STATUS_200);
            value(bytes, status, status + 3);
        }
        return headers(bytes, Octets.indexOfLineFeed(bytes, status, lines.length()) + 1, lines.length(), tunnel);
    }

    /** Converts CRLF-terminated trailer lines. */
    public HeadBuffer trailers(byte[] lines) {
        begin();
        return headers(lines, 0, lines.length, false);
    }

    private void begin() {
        out.clear().add((char) 0).add((char) 0); // no dynamic table
    }

    private HeadBuffer headers(byte[] bytes, int from, int to, boolean tunnel) {
        line.reset(from, to);
        while (line.advance(bytes)) {
            boolean dropped = line.kind == SpecialHeader.HOST
                    || line.kind == SpecialHeader.TE
                    || tunnel && Octets.equalsIgnoreCase(bytes, line.nameStart, line.nameEnd, ACCEPT);
            if (!dropped) {
                name(bytes, line.nameStart, line.nameEnd);
                value(bytes, line.valueStart, line.valueEnd);
            }
        }
        return out;
    }

    private void name(byte[] bytes, int from, int to) {
        for (Name known : BY_LENGTH[(to - from) % BY_LENGTH.length]) {
            if (Octets.equalsIgnoreCase(bytes, from, to, known.text)) {
                integer(WITH_NAME_INDEX, 4, known.index);
                return;
            }
        }
        integer(WITH_NAME, 3, to - from);
        for (int i = from; i < to; i++) {
            out.add((char) Octets.lower(bytes[i]));
        }
    }

    private void value(byte[] bytes, int from, int to) {
        integer(0, 7, to - from);
        out.add(bytes, from, to);
    }

    /** A prefixed integer (RFC 7541 §5.1). */
    private void integer(int flags, int bits, int value) {
        int max = (1 << bits) - 1;
        out.add((char) (flags | Math.min(value, max)));
        if (value >= max) {
            int rest = value - max;
            for (; rest >= 0x80; rest >>>= 7) {
                out.add((char) (0x80 | rest & 0x7f));
            }
            out.add((char) rest);
        }
    }
}
