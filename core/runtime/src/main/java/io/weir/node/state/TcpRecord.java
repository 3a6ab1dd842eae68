package io.weir.node.state;

import org.jspecify.annotations.Nullable;

/**
 * A finished TCP connection. Times are {@link System#nanoTime} values, or 0 for steps not reached. Valid only during
 * {@link TrafficRecorder#tcpEnded}.
 */
public interface TcpRecord {
    String listener();

    /** 4 or 16 bytes: the client's address, by a PROXY header if there was one. */
    byte[] clientAddress();

    /** The SNI name; empty if absent or not inspected. */
    String serverName();

    /** Null when none was chosen. */
    @Nullable
    UpstreamPlan upstream();

    /** The endpoint of the last attempt, or null. */
    @Nullable
    EndpointPlan endpoint();

    TcpCloseReason end();

    /** When the connection was accepted. */
    long startNanos();

    /** When the endpoint was connected. */
    long connectedNanos();

    long endNanos();

    /** From the client. */
    long bytesIn();

    /** To the client. */
    long bytesOut();

    /** Attempts after the first. */
    int retries();

    /** How a connection of a tcp listener ended; in metrics and the access log with hyphens. */
    enum TcpCloseReason {
        /** Both sides closed normally. */
        CLOSED,
        /** The client reset the connection. */
        CLIENT_RESET,
        /** The endpoint reset the connection. */
        BACKEND_RESET,
        /** The idle timeout expired. */
        IDLE,
        /** The node is stopping, or the listener is gone. */
        STOPPED,
        /** No endpoint could be reached. */
        CONNECT_FAILED,
        /** All endpoints are at their connection limit. */
        OVERLOADED,
        /** No endpoint can be used. */
        NO_ENDPOINT,
        /** No upstream matches the server name, or its absence. */
        NO_UPSTREAM,
        /** The client's first bytes were late or malformed. */
        BAD_START,
        /** The client's certificate was revoked or has expired. */
        CREDENTIAL_ENDED
    }
}
