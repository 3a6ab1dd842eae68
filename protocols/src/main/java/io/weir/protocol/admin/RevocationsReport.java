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
            String id, String kind, String value, String at, String expires, String by, List<String> matches) {}

    /**
     * The replication status of a revocation or its removal.
     *
     * @param applied the nodes where it is in effect
     * @param missing members that did not confirm within a second
     * @param at the time of this status
     */
    public record Applied(String id, List<String> applied, List<String> missing, String at) {}

    /**
     * {@link Applied} for a new revocation.
     *
     * @param matches what it applies to; null for tokens and sessions, of which the cluster has no list
     * @param unknown why it applies to nothing
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Revoked(
            String id,
            List<String> applied,
            List<String> missing,
            String at,
            @Nullable List<String> matches,
            List<String> unknown) {}
}
