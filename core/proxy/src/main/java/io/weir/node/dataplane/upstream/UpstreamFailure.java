package io.weir.node.dataplane.upstream;

import io.netty.channel.ConnectTimeoutException;
import io.weir.node.dataplane.loop.Sockets;

/** Why an upstream attempt failed. */
public enum UpstreamFailure {
    /** The connection was refused, or the endpoint has no address. Nothing was sent. */
    CONNECT,
    /** Connecting timed out. Nothing was sent. */
    CONNECT_TIMEOUT,
    /** The TLS handshake failed, or either side rejected the other's certificate. */
    TLS,
    /** All connections are busy, and their queue is full or has taken too long. Nothing was sent. */
    OVERLOADED,
    /** The node could not open a socket. Nothing was sent. */
    NO_SOCKET,
    /** The upstream requires credentials, and the node has no valid ones. Nothing was sent. */
    NO_CREDENTIALS,
    /** The node has no memory for the response. */
    NO_MEMORY,
    /** The endpoint has accepted the connection, but refused the request without processing it. */
    REFUSED,
    /** The head exceeds the endpoint's limit, which is not an endpoint fault. Nothing was sent. */
    TOO_LARGE,
    /** The connection or stream ended before the response was complete. */
    RESET,
    /** The response is not valid HTTP. */
    MALFORMED,
    /** The response timed out. */
    TIMEOUT;

    /** Classifies the failure of a connection attempt. */
    static UpstreamFailure ofConnect(Throwable cause) {
        if (cause instanceof Sockets.NoSocketException) {
            return NO_SOCKET;
        }
        return cause instanceof ConnectTimeoutException ? CONNECT_TIMEOUT : CONNECT;
    }

    /** Whether it is evidence about the health of the endpoint. */
    public boolean blamesEndpoint() {
        return switch (this) {
            case OVERLOADED, NO_SOCKET, NO_CREDENTIALS, NO_MEMORY, REFUSED, TOO_LARGE -> false;
            case CONNECT, CONNECT_TIMEOUT, TLS, RESET, MALFORMED, TIMEOUT -> true;
        };
    }
}
