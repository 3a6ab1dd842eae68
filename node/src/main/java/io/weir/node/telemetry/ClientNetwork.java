package io.weir.node.telemetry;

/**
 * Truncates a client address to a typical allocation: {@code /24} for IPv4, {@code /48} for IPv6. This locates callers
 * without storing personal addresses.
 */
final class ClientNetwork {
    private static final int V4 = 4;
    private static final int V4_BYTES = 3;
    private static final int V6_BYTES = 6;
    private static final long V6 = 1L << 56;

    private ClientNetwork() {}

    /** The network as a number; does not allocate. */
    static long of(byte[] address) {
        long network = address.length == V4 ? 0 : V6;
        int count = address.length == V4 ? V4_BYTES : V6_BYTES;
        long bytes = 0;
        for (int i = 0; i < count && i < address.length; i++) {
            bytes = bytes << 8 | address[i] & 0xff;
        }
        return network | bytes;
    }

    /** CIDR notation: {@code 10.0.0.0/24}, {@code 2001:db8:1::/48}. */
    static String text(long network) {
        if ((network & V6) == 0) {
            return (network >> 16 & 0xff) + "." + (network >> 8 & 0xff) + "." + (network & 0xff) + ".0/24";
        }
        return Long.toHexString(network >> 32 & 0xffff)
                + ":" + Long.toHexString(network >> 16 & 0xffff)
                + ":" + Long.toHexString(network & 0xffff) + "::/48";
    }
}
