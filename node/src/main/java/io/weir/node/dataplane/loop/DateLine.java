package io.weir.node.dataplane.loop;

import io.weir.protocol.http.value.HttpDate;
import java.nio.charset.StandardCharsets;

/** The {@code Date} response header (RFC 9110 §6.6.1), formatted once per second. One per loop. */
public final class DateLine {
    private long second = -1;
    private byte[] line = new byte[0];

    /** The complete line with CRLF. Must not be modified. */
    public byte[] line() {
        long now = System.currentTimeMillis() / 1000;
        if (now != second) {
            second = now;
            line = ("Date: " + HttpDate.format(now) + "\r\n").getBytes(StandardCharsets.US_ASCII);
        }
        return line;
    }
}
