package io.weir.node.state;

import io.weir.config.formation.OtlpSettings;
import org.jspecify.annotations.Nullable;

/** Receives one loop's events for metrics and the access log. Called only on that loop; never allocates or blocks. */
public interface TrafficRecorder {

    /** At DONE, once for each exchange. {@code exchange} is reused afterwards: copy what is kept. */
    void exchangeEnded(ExchangeRecord exchange);

    /** A request of the gateway itself to an endpoint, such as a refresh of the cache, has ended. {@code exchange} has no head. */
    default void backgroundEnded(EndpointPlan endpoint, ExchangeRecord exchange) {}

    /** Null while tracing is off. Does not change. */
    default OtlpSettings.@Nullable Sampling sampling() {
        return null;
    }

    /** A copy of a request has ended. {@code copy} has no head; its status is 0 without a response. */
    default void mirrorEnded(RoutePlan route, String upstream, ExchangeRecord copy) {}

    default void mirrorSkipped(RoutePlan route, String upstream, MirrorSkip reason) {}

    /** A client connection has reached {@code max-connection-age}. */
    default void connectionExpired(String listener) {}

    default void upstreamConnectionExpired(EndpointPlan endpoint) {}

    /** A WebSocket or another upgraded connection has opened; its exchange ends when it closes. */
    default void tunnelOpened(RoutePlan route) {}

    /** Bytes have passed through a WebSocket. */
    default void tunnelMoved(RoutePlan route, long fromClient, long toClient) {}

    /** A WebSocket has closed after {@code nanos}. */
    default void tunnelEnded(RoutePlan route, long nanos) {}

    default void connectionOpened() {}

    default void connectionClosed() {}

    /** An HTTP/2 client connection has started or closed. */
    default void http2Connection(boolean opened) {}

    /** An HTTP/2 client stream has opened or closed. */
    default void http2Stream(boolean opened) {}

    /** An HTTP/3 client connection has completed its handshake, or has closed after that. */
    default void http3Connection(boolean opened) {}

    /** An HTTP/3 request stream has opened or closed. */
    default void http3Stream(boolean opened) {}

    /** The listener rejected a connection. */
    default void connectionRefused(String listener, ConnectionRefusal why) {}

    /** A client's TLS handshake has ended. */
    default void handshakeEnded(String listener, TlsHandshakeOutcome how) {}

    /** An upstream connection is opening or has closed. */
    default void upstreamConnection(EndpointPlan endpoint, boolean opened) {}

    /** An upstream TLS handshake has ended: full, resumed or failed. */
    default void backendHandshake(EndpointPlan endpoint, TlsHandshakeOutcome how) {}

    /** A TCP connection has been routed to an upstream. */
    default TcpMeter tcpBegun(String listener, String upstream) {
        return TcpMeter.NONE;
    }

    /** A TCP connection has ended, at any stage. {@code record} is valid only during the call. */
    default void tcpEnded(TcpRecord record) {}

    interface Factory {
        /** @param loop index of the event loop, from 0 */
        TrafficRecorder forLoop(int loop);
    }

    /** Counts the bytes of an open TCP connection. Confined to its loop; does not allocate. */
    interface TcpMeter {
        /** Counts nothing. */
        TcpMeter NONE = new TcpMeter() {
            @Override
            public void in(int bytes) {}

            @Override
            public void out(int bytes) {}

            @Override
            public void closed() {}
        };

        /** From the client. */
        void in(int bytes);

        /** To the client. */
        void out(int bytes);

        /** Called once on close. */
        void closed();
    }

    /** Why a request that was drawn for a mirror was not copied. */
    enum MirrorSkip {
        /** The body exceeds {@code body} of the mirror. */
        BODY_TOO_LARGE,
        /** The exchange ended before the whole body had arrived. */
        INCOMPLETE,
        /** The mirror has as many requests as it may. */
        BUSY,
        /** The node is low on memory or sockets. */
        OVERLOADED,
        NO_ENDPOINT,
        /** A WebSocket, or authentication that is bound to a connection. */
        UNSUPPORTED
    }

    /** Why a connection was rejected. The names match the listener's settings and {@code limits}. */
    enum ConnectionRefusal {
        /** The listener's connection limit was reached. */
        CONNECTIONS,
        /** The per-address connection limit was reached. */
        CONNECTIONS_PER_ADDRESS,
        /** The per-address connection rate was exceeded. */
        NEW_CONNECTIONS_PER_ADDRESS,
        /** A PROXY header was required, but the peer is untrusted or sent no valid one. */
        PROXY_PROTOCOL,
        /** The address is banned from the listener. */
        BANNED,
        /** The node is low on sockets, memory or CPU. */
        OVERLOADED
    }

    /** How a client's TLS handshake ended. */
    enum TlsHandshakeOutcome {
        /** Complete, with a certificate and a signature. */
        FULL,
        /** Resumed from a session ticket. */
        RESUMED,
        /** Negotiation failed, or a message was malformed. */
        FAILED,
        /** The client's certificate is missing or not accepted. */
        CLIENT_CERTIFICATE,
        /** Strict SNI rejected a missing or unknown server name. */
        UNKNOWN_NAME,
        /** The client offers none of the listener's protocols (ALPN). */
        NO_PROTOCOL,
        /** The client did not send TLS. */
        NOT_TLS,
        /** The handshake timed out. */
        TIMEOUT,
        /** The client disconnected first, possibly without sending anything, as in a port check. */
        GONE
    }
}
