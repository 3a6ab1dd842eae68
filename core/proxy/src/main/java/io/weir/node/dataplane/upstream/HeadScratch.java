package io.weir.node.dataplane.upstream;

import io.weir.node.dataplane.fields.HeaderListReader;
import io.weir.node.dataplane.fields.HeaderListWriter;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.WebSocketHandshake;
import java.nio.ByteBuffer;

/** Per-loop scratch space for parsing one response head at a time. */
final class HeadScratch {
    /** The maximum head size in bytes. */
    static final int MAX_LENGTH = 65536;

    /** The offset after the status code in a status line. */
    private static final int STATUS_END = 12;

    final byte[] bytes = new byte[MAX_LENGTH];
    final ByteBuffer oneByte = ByteBuffer.allocateDirect(1);
    final ParsedResponse head = new ParsedResponse();
    /** Converts HTTP/2 headers to lines. */
    final HeaderListReader reader = new HeaderListReader();

    final HeadBuffer lines = new HeadBuffer();
    final HeaderListWriter writer = new HeaderListWriter();

    /** Parses the latest HTTP/2 head; returns false if it is malformed. */
    boolean readFields() {
        return reader.response(lines) && head.parse(lines.bytes(), lines.length()) > 0;
    }

    /**
     * Parses it as an HTTP/1.1 WebSocket response: status 101 and the accept key that HTTP/2 omits.
     *
     * @param proof the {@code Sec-WebSocket-Accept} value
     */
    boolean readUpgrade(byte[] proof) {
        HeadBuffer upgrade = new HeadBuffer()
                .add("HTTP/1.1 101")
                .add(lines.bytes(), STATUS_END, lines.length() - 2)
                .add(WebSocketHandshake.UPGRADE_LINES)
                .add("Sec-WebSocket-Accept: ")
                .add(proof)
                .line()
                .line();
        return head.parse(upgrade.bytes(), upgrade.length()) > 0;
    }
}
