package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/revocations}.
 *
 * @param count the total
 * @param revocations a subset, ordered by id
 */
public record RevocationsReport(int count, List<Revocation> revocations) {
    /**
     * Times are RFC 3339.
     *
     * @param kind {@code api-key}, {@code consumer}, {@code token} or {@code session}
     * @param expires empty for never
     * @param by the author
     * @param matches the configured credentials that it applies to
     */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public record Revocation(
            String id,

            @Schema(values = {"api-key", "signature-key", "consumer", "token", "session"})
            String kind,

            String value,
            @Schema(format = "date-time") String at,
            @Schema(format = "date-time") String expires,
            String by,
            List<String> matches) {}

    /**
     * The replication status of a revocation or its removal.
     *
     * @param applied the nodes where it is in effect
     * @param missing members that did not confirm within a second, and nodes that were removed as unreachable and may still be serving
     * @param at the time of this status
     */
    public record Applied(
            String id,
            List<String> applied,
            List<String> missing,
            @Schema(format = "date-time") String at) {}

    /**
     * {@link Applied} for a new revocation.
     *
     * @param applied the nodes on which the change is in effect
     * @param missing the members that did not confirm within a second, and nodes that were removed because they could not be reached, but may still be serving
     * @param at when this status was determined
     * @param matches what it applies to; null for tokens and sessions, of which the cluster has no list
     * @param unknown why it applies to nothing; it is stored all the same
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Revoked(
            String id,
            List<String> applied,
            List<String> missing,
            @Schema(format = "date-time") String at,
            @Nullable List<String> matches,
            List<String> unknown) {}
}
