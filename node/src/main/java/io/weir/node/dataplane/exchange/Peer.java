package io.weir.node.dataplane.exchange;

/**
 * The remote end of a client connection.
 *
 * @param address 4 or 16 bytes
 * @param text the IP literal
 * @param trusted whether it is a trusted proxy
 * @param secure whether it uses TLS
 */
public record Peer(byte[] address, byte[] text, boolean trusted, boolean secure) {}
