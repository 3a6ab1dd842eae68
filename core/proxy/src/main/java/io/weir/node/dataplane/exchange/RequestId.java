package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.policy.api.RequestIdHeader;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.KnownHeader;
import io.weir.protocol.http.ParsedRequest;

/**
 * An exchange's request id: the client's value if valid, otherwise a generated one. The header is {@code X-Request-Id}
 * unless a policy names another. Reused.
 */
final class RequestId {
    private static final int MAX_LENGTH = 128;
    private static final int MADE = 32;
    private static final byte[] HEX = {'0', '1', '2', '3', '4', '5', '6', '7', '8', '9', 'a', 'b', 'c', 'd', 'e', 'f'};

    private byte[] bytes = new byte[MADE];
    private int length;
    private RequestIdHeader header = RequestIdHeader.DEFAULT;

    /** Takes the id from the header that a policy configures. */
    void take(ParsedRequest request, LoopContext loop, RequestIdHeader from, boolean trust) {
        header = from;
        HeaderTable fields = request.headers();
        for (int field = 0; trust && field < fields.count(); field++) {
            if (from.name().matches(request.buffer(), fields.nameStart(field), fields.nameEnd(field))) {
                if (keep(request.buffer(), fields.valueStart(field), fields.valueEnd(field))) {
                    return;
                }
                break;
            }
        }
        generate(loop);
    }

    void take(ParsedRequest request, LoopContext loop) {
        header = RequestIdHeader.DEFAULT;
        HeaderTable fields = request.headers();
        for (int field = 0; field < fields.count(); field++) {
            if (fields.known(field) == KnownHeader.X_REQUEST_ID) {
                if (keep(request.buffer(), fields.valueStart(field), fields.valueEnd(field))) {
                    return;
                }
                break;
            }
        }
        generate(loop);
    }

    private boolean keep(byte[] buffer, int start, int end) {
        int count = end - start;
        if (count == 0 || count > MAX_LENGTH) {
            return false;
        }
        for (int i = start; i < end; i++) {
            byte b = buffer[i];
            if (b <= ' ' || b == '"' || b == '\\' || b == 127) {
                return false;
            }
        }
        if (count > bytes.length) {
            bytes = new byte[MAX_LENGTH];
        }
        System.arraycopy(buffer, start, bytes, 0, count);
        length = count;
        return true;
    }

    void make(LoopContext loop) {
        make(loop, RequestIdHeader.DEFAULT);
    }

    void make(LoopContext loop, RequestIdHeader in) {
        header = in;
        generate(loop);
    }

    private void generate(LoopContext loop) {
        hex(loop.random(), 0);
        hex(loop.random(), MADE / 2);
        length = MADE;
    }

    private void hex(long value, int at) {
        long rest = value;
        for (int i = 0; i < MADE / 2; i++) {
            bytes[at + i] = HEX[(int) rest & 15];
            rest >>>= 4;
        }
    }

    /** Writes the complete header line. */
    void writeTo(HeadBuffer out) {
        out.add(header.lineStart()).add(bytes, 0, length).line();
    }

    /** Whether this is the custom id header. {@link KnownHeader} covers {@code X-Request-Id}. */
    boolean isIn(byte[] buffer, HeaderTable fields, int field) {
        return header != RequestIdHeader.DEFAULT
                && header.name().matches(buffer, fields.nameStart(field), fields.nameEnd(field));
    }

    RequestIdHeader header() {
        return header;
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }
}
