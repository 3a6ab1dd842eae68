package io.weir.node.dataplane.upstream;

import io.netty.buffer.ByteBuf;
import io.weir.node.dataplane.upstream.Http2Probe.ResultListener;
import java.nio.charset.StandardCharsets;

/** Looks for the text of {@code health.active.body} in a response body as it arrives. */
final class ProbeBody {
    static final int MAX_LENGTH = 64 * 1024;

    /** One character for each byte, as in {@link #tail}. */
    private final String wanted;

    private final ResultListener then;

    /** The end of the body so far, in which a match may have begun. */
    private String tail = "";

    private int length;

    ProbeBody(String text, ResultListener then) {
        this.wanted = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        this.then = then;
    }

    /** Reports a result once the text is found or can no longer be found. Does not consume {@code data}. */
    void add(ByteBuf data, boolean ended) {
        int count = Math.min(data.readableBytes(), MAX_LENGTH - length);
        String text = tail + data.toString(data.readerIndex(), count, StandardCharsets.ISO_8859_1);
        length += count;
        tail = text.substring(Math.max(0, text.length() - wanted.length()));
        if (text.contains(wanted)) {
            then.onResult(true, "");
        } else if (length == MAX_LENGTH) {
            then.onResult(false, "the first 64 KiB of the body lack the expected text");
        } else if (ended) {
            then.onResult(false, "the body lacks the expected text");
        }
    }
}
