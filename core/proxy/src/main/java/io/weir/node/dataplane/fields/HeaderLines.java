package io.weir.node.dataplane.fields;

import io.weir.protocol.http.Octets;

/** A cursor over well-formed header lines. It skips those that HTTP/2 and HTTP/3 forbid. Reused; single-threaded. */
final class HeaderLines {
    /** The position of the status in a status line. */
    static final int STATUS_START = 9;

    int nameStart;
    int nameEnd;
    int valueStart;
    int valueEnd;
    SpecialHeader kind = SpecialHeader.NONE;

    private int next;
    private int end;

    void reset(int from, int to) {
        next = from;
        end = to;
    }

    /** Moves to the next header. Returns false at an empty line or the end. */
    boolean advance(byte[] bytes) {
        while (next < end && bytes[next] != '\r') {
            nameStart = next;
            nameEnd = Octets.indexOf(bytes, ':', nameStart, end);
            next = Octets.indexOfLineFeed(bytes, nameEnd, end) + 1;
            valueStart = Octets.skipSpaces(bytes, nameEnd + 1, next - 2);
            valueEnd = Octets.trimEnd(bytes, valueStart, next - 2);
            kind = SpecialHeader.of(bytes, nameStart, nameEnd);
            if (kind == SpecialHeader.TE
                    ? Octets.equalsIgnoreCase(bytes, valueStart, valueEnd, SpecialHeader.TRAILERS.array())
                    : kind != SpecialHeader.OF_CONNECTIONS) {
                return true;
            }
        }
        return false;
    }
}
