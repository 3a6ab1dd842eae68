package io.weir.node.decide.proxy;

/** The result of parsing a header. */
public sealed interface ProxyReading {
    /** @param length the header size in bytes; the rest is connection data */
    record Complete(ProxyHeader header, int length) implements ProxyReading {}

    /** Results without a header. */
    enum Other implements ProxyReading {
        /** More bytes are needed. */
        MORE,
        /** The header is missing or invalid. */
        MALFORMED
    }
}
