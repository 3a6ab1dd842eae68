package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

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
     */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public record Revocation(String id, String kind, String value, String at, String expires, String by) {}

    /**
     * The replication status of a revocation or its removal.
     *
     * @param applied the nodes where it is in effect
     * @param missing members that did not confirm within a second
     * @param at the time of this status
     */
    public record Applied(String id, List<String> applied, List<String> missing, String at) {}
}
