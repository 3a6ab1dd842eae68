package io.weir.node.dataplane.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.protocol.http.ParsedRequest;
import org.jspecify.annotations.Nullable;

/**
 * The protocol-specific upstream side of one attempt. Heads are passed as HTTP/1.1 lines on every protocol. Confined to
 * the exchange's loop.
 */
public interface UpstreamStream {
    /** Whether the protocol signals the end of a body. If not, a body of unknown length must be chunked. */
    boolean framesBodies();

    /** Whether the connection is reused, and so may have been closed by the peer. */
    boolean isReused();

    /** Whether the endpoint accepted earlier requests on this connection, and then ended it before this one. */
    default boolean cameTooLate() {
        return false;
    }

    /** Whether the endpoint has ended this request with {@code HTTP_1_1_REQUIRED} (RFC 9113 §7). */
    default boolean requiresHttp1() {
        return false;
    }

    /** Starts the exchange. A response to HEAD has no body. */
    void begin(ResponseSink sink, boolean isHead);

    /**
     * Marks the next head as a tunnel request, whose acceptance is reported as an HTTP/1.1 101. Returns false if the
     * endpoint does not support tunnels; nothing may then be sent.
     *
     * @param webSocket false for another protocol
     */
    boolean requestTunnel(ParsedRequest request, boolean webSocket);

    /** {@code ended}: the request has no body. */
    void sendHead(HeadBuffer lines, boolean ended);

    /** Sends a body part, which may be empty to signal the end. Takes ownership of the buffer. */
    void send(ByteBuf part, boolean ended);

    /** Ends the body with CRLF-terminated trailer lines; requires {@link #framesBodies}. */
    void sendTrailers(byte[] lines);

    /** Whether more request data can be written. The sink is notified when it can again. */
    boolean isWritable();

    /** Pauses or resumes reading the response. */
    void setReading(boolean reading);

    /** The bytes of a chunked response so far, without framing. Valid during the calls of the sink, also during the last one. */
    default long unchunkedBytes() {
        return 0;
    }

    /** Ends the exchange before its response is complete. */
    void abandon();

    /** Ends a tunnel: pending output is flushed and further input discarded. */
    void endTunnel();

    ByteBufAllocator allocator();

    /**
     * Names the client of the exchange, to which the connection may become {@link BoundConnections bound}.
     *
     * @param client null for a request without one
     * @return whether the connection is bound
     */
    default boolean useFor(@Nullable Channel client, ParsedRequest request) {
        return false;
    }
}
