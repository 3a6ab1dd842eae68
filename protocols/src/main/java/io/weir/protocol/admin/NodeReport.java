package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code GET /v1/nodes/self}.
 *
 * @param transport {@code io_uring}, {@code epoll} or {@code nio}
 * @param tls the TLS provider: BoringSSL, or the JDK if that cannot be loaded
 * @param revision the live revision; 0 before the first
 * @param adminAddress {@code host:port} of the admin API
 * @param clusterAddress {@code host:port} for other nodes; empty before joining starts
 */
public record NodeReport(
        String name,
        String version,
        String profile,
        String transport,
        String tls,
        String java,
        long uptimeSeconds,
        boolean ready,
        long revision,
        String adminAddress,
        String clusterAddress,
        List<Listener> listeners) {
    public NodeReport {
        listeners = List.copyOf(listeners);
    }

    /**
     * A bound listener.
     *
     * @param address the bound {@code host:port}, the node's port offset included
     */
    @Schema(name = "NodeListener")
    public record Listener(String name, String address) {}
}
