package io.weir.node.state;

/** How a connection of a tcp listener ended; in metrics and the access log with hyphens. */
public enum TcpEnd {
    /** Both sides closed normally. */
    CLOSED,
    /** The client reset the connection. */
    CLIENT_RESET,
    /** The endpoint reset the connection. */
    BACKEND_RESET,
    /** The idle timeout expired. */
    IDLE,
    /** The node is stopping. */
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
    BAD_START
}
