package io.weir.node.state;

/** How a client's TLS handshake ended. */
public enum TlsHandshake {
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
