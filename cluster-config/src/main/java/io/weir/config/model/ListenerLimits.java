package io.weir.config.model;

/**
 * Limits on clients.
 *
 * @param headBytes request line and headers together
 * @param fields number of headers
 * @param bodyBytes request body; 0 means unbounded
 * @param connections open connections per node; 0 means unbounded
 * @param streams concurrent streams per HTTP/2 connection
 */
public record ListenerLimits(
        int headBytes, int fields, long bodyBytes, int connections, int streams, PerAddress perAddress) {
    public static final ListenerLimits DEFAULT = new ListenerLimits(32 * 1024, 128, 0, 0, 128, PerAddress.UNBOUNDED);

    /**
     * Limits per client address (IPv6: per /64) and node.
     *
     * @param connections open connections; 0 means unbounded
     * @param newPerSecond new connections; 0 means unbounded
     * @param burst of new connections, at least 1
     */
    public record PerAddress(int connections, double newPerSecond, int burst) {
        public static final PerAddress UNBOUNDED = new PerAddress(0, 0, 1);
    }
}
