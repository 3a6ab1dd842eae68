package io.weir.node.decide.tls;

/** The result of parsing a connection's first bytes. */
public sealed interface HelloReading {
    record Complete(ClientHello hello) implements HelloReading {}

    /** Results without a hello. */
    enum Other implements HelloReading {
        /** More bytes are needed. */
        MORE,
        NOT_TLS,
        /** TLS, but not a valid hello. */
        MALFORMED
    }
}
