package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code GET /v1/limits?policy=&key=}: one bucket.
 *
 * @param ratePerSecond the refill rate
 * @param burst the capacity, including leases
 * @param tokens available at the owner
 * @param leased granted to nodes and not yet expired or returned
 * @param owner the owning node's name or address; empty if unavailable
 * @param leases per node
 */
public record LimitView(
        String policy,
        String key,
        double ratePerSecond,
        long burst,
        double tokens,
        long leased,
        String owner,
        List<Lease> leases) {
    public LimitView {
        leases = List.copyOf(leases);
    }

    /**
     * @param node name or address
     * @param expiresInMillis until the owner counts it as spent
     */
    public record Lease(String node, long tokens, long expiresInMillis) {}
}
