package io.weir.node.dataplane.upstream;

import io.netty.buffer.ByteBuf;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.protocol.http.ParsedResponse;

/** Receives an upstream response. Called on the loop; the caller owns the buffers. */
public interface ResponseSink {
    /** Receives an interim response (102 to 199). */
    void onInterim(ParsedResponse head);

    /**
     * Whether to accept this 101. If so, it is passed to {@link #onHead} with {@link BodyReader.Framing#FRAMES}, and
     * bytes flow both ways until both sides end. The sink keeps the connection until {@link #onFailure} or {@link
     * UpstreamStream#abandon}, even after {@link #onBody} signals the end.
     *
     * @param head valid only during the call
     */
    boolean acceptsTunnel(ParsedResponse head);

    /**
     * Receives the head and the first body bytes, {@code in[start, start + length)}.
     *
     * @param head valid only during the call
     * @param ended the response is complete and the sink no longer owns the connection
     */
    void onHead(ParsedResponse head, BodyReader.Framing framing, ByteBuf in, int start, int length, boolean ended);

    /** Receives more of the body; may be empty to signal its end. */
    void onBody(ByteBuf in, int start, int length, boolean ended);

    /** Ends a {@link BodyReader.Framing#FRAMES} body with CRLF-terminated trailer lines. */
    void onTrailers(byte[] lines);

    /** The connection is closed and the sink no longer owns it. */
    void onFailure(UpstreamFailure failure);

    /** The upstream can accept more request data. */
    void onUpstreamWritable();
}
