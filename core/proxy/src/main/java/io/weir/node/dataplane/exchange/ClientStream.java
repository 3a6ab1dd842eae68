package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.decide.Via;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.ParsedResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The protocol-specific client side of one exchange. Heads are passed as HTTP/1.1 lines on every protocol; body parts
 * keep the framing of their source. Confined to the exchange's loop.
 */
public interface ClientStream {
    ListenerState.Settings settings();

    ClientPeer peer();

    /** Null for plaintext. */
    @Nullable
    TlsConnection tls();

    ByteBufAllocator allocator();

    /** Whether the end of the body and trailers are signalled apart from the data, as gRPC requires. */
    default boolean framesBodies() {
        return true;
    }

    /** The protocol name for the access log. */
    default String protocol() {
        return "h2";
    }

    Via.Protocol viaProtocol();

    /** Schedules {@link Exchange#onDeadline} at a {@link System#nanoTime} value. */
    void setDeadline(long nanos);

    /** Prepares to read the body after the head. For {@code refused} see {@link BodyReader#beginRequest}. */
    void beginBody(BodyReader body, HeaderTable fields, List<HeaderName> refused);

    /** Redelivers buffered body bytes to the exchange. */
    void resume();

    /** Whether more response data can be written. {@link Exchange#onClientWritable} signals when it can again. */
    boolean isWritable();

    /** A measure of the response data that waits, which falls as the client reads; 0 if unknown. */
    default long unsentBytes() {
        Channel own = framesBodies() ? null : channel();
        return own == null ? 0 : own.bytesBeforeWritable();
    }

    /** Sends 100 Continue. */
    void sendContinue();

    /** Sends an interim response (102 to 199). */
    void sendInterim(ParsedResponse head);

    /** Sends a complete local response with body {@code content[0, length)}. */
    void sendLocal(HeadBuffer head, byte[] content, int length);

    /** Sends an upstream head and the first body bytes, {@code in[start, start + length)}. */
    void sendHead(ParsedResponse head, BodyReader.Framing framing, ByteBuf in, int start, int length, boolean ended);

    /** Sends more of the body; may be empty to signal its end. */
    void sendPart(ByteBuf in, int start, int length, boolean ended);

    /** Ends a {@link BodyReader.Framing#FRAMES} body with CRLF-terminated trailer lines. */
    void sendTrailers(byte[] lines);

    /** Called once the response is sent. {@code keeps}: whether an HTTP/1 connection may be reused. */
    void exchangeEnded(boolean keeps);

    /** Ends the exchange without reading the rest of the request, which the client may still be sending. */
    void endUnread();

    /** Aborts the response in a way that the client can detect. */
    void abort();

    /** Whether the connection is to be closed after this response because of its age. HTTP/2 has GOAWAY for that. */
    default boolean isTooOld(long nowNanos) {
        return false;
    }

    /** The request has announced that it is the last one of its connection. */
    default void onLastRequest() {}

    /** Null for a request without a client. */
    default @Nullable ConnectionAdmission admission() {
        return null;
    }

    /** The client's connection; null for a request without a client. */
    default @Nullable Channel channel() {
        return null;
    }
}
