package io.weir.node.state;

/** Why a connection was rejected. The names match the listener's settings and {@code limits}. */
public enum ConnectionRefusal {
    /** The listener's connection limit was reached. */
    CONNECTIONS,
    /** The per-address connection limit was reached. */
    CONNECTIONS_PER_ADDRESS,
    /** The per-address connection rate was exceeded. */
    NEW_CONNECTIONS_PER_ADDRESS,
    /** A PROXY header was required, but the peer is untrusted or sent no valid one. */
    PROXY_PROTOCOL
}
