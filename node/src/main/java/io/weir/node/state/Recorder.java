package io.weir.node.state;

/** Receives one loop's events for metrics and the access log. Called only on that loop; never allocates or blocks. */
public interface Recorder {
    /** Records nothing. */
    Recorder NONE = exchange -> {};

    /** At DONE, once for each exchange. {@code exchange} is reused afterwards: copy what is kept. */
    void exchangeEnded(ExchangeRecord exchange);

    /** A WebSocket has opened; its exchange ends when it closes. */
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

    /** The listener rejected a connection. */
    default void connectionRefused(String listener, ConnectionRefusal why) {}

    /** A client's TLS handshake has ended. */
    default void handshakeEnded(String listener, TlsHandshake how) {}

    /** An upstream connection is opening or has closed. */
    default void upstreamConnection(EndpointPlan endpoint, boolean opened) {}

    /** An upstream TLS handshake has ended: full, resumed or failed. */
    default void backendHandshake(EndpointPlan endpoint, TlsHandshake how) {}

    /** A TCP connection has been routed to an upstream. */
    default TcpMeter tcpBegun(String listener, String upstream) {
        return TcpMeter.NONE;
    }

    /** A TCP connection has ended, at any stage. {@code record} is valid only during the call. */
    default void tcpEnded(TcpRecord record) {}

    interface Factory {
        /** @param loop index of the event loop, from 0 */
        Recorder forLoop(int loop);
    }
}
