package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/limits?policy=&key=}: one bucket.
 *
 * @param ratePerSecond the refill rate
 * @param burst the capacity, including leases
 * @param tokens available at the owner
 * @param leased granted to nodes and not yet expired or returned
 * @param owner the owning node's name or address; empty if unavailable
 * @param leases per node
 * @param quota null if the policy has none
 * @param region whose bucket this is; null if the whole gateway has one
 */
public record LimitView(
        String policy,
        String key,
        double ratePerSecond,
        long burst,
        double tokens,
        long leased,
        String owner,
        List<Lease> leases,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Quota quota,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String region) {
    public LimitView {
        leases = List.copyOf(leases);
    }

    /**
     * A node's part of the bucket.
     *
     * @param node name or address
     * @param expiresInMillis until the owner counts it as spent
     */
    public record Lease(String node, long tokens, long expiresInMillis) {}

    /**
     * A key's quota in the current period.
     *
     * @param used {@code spent} and {@code reserved} together
     * @param resetsAt the end of the period (RFC 3339)
     * @param reserved claimed by running nodes, which may have spent some of it since
     */
    public record Quota(
            long requests,
            long used,
            @Schema(format = "date-time") String resetsAt,
            long spent,
            long reserved) {}

    /** {@code GET /v1/limits/consumers}. */
    @Schema(name = "ConsumerLimits")
    public record OfConsumers(List<Use> limits) {}

    /** @param used the share of the bucket or of the quota, whichever is higher */
    @Schema(name = "ConsumerLimit")
    public record Use(String consumer, double used, LimitView limit) {}
}
