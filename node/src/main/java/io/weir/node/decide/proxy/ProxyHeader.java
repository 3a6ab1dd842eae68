package io.weir.node.decide.proxy;

/**
 * A PROXY protocol header.
 *
 * @param source the client's address, 4 or 16 bytes; empty for LOCAL or UNKNOWN
 * @param destination the address the client connected to; same length as {@code source}
 */
public record ProxyHeader(byte[] source, int sourcePort, byte[] destination, int destinationPort) {
    /** A connection made by the proxy itself. */
    static final ProxyHeader OWN = new ProxyHeader(new byte[0], 0, new byte[0], 0);

    /** Whether it names a client. */
    public boolean namesClient() {
        return source.length > 0;
    }
}
