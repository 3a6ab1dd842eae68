package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.util.List;

/**
 * {@code GET /v1/audit}.
 *
 * @param entries oldest first
 * @param next the cursor for the next page; empty on the last
 */
public record AuditReport(List<Entry> entries, String next) {
    /**
     * One action or attempt.
     *
     * @param id time, node and sequence number; increasing per node
     * @param at RFC 3339
     * @param node that handled the request
     * @param who the caller; omitted if unauthenticated
     * @param problem the problem type of the response
     * @param before the live revision at the start
     * @param after the live revision at the response
     * @param changes one line each
     * @param previous the hash of the node's previous entry
     * @param hash SHA-256 of this entry as stored, up to the hash
     */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonPropertyOrder({
        "id",
        "at",
        "node",
        "who",
        "role",
        "address",
        "method",
        "resource",
        "outcome",
        "problem",
        "before",
        "after",
        "changes",
        "previous",
        "hash"
    })
    @Schema(name = "AuditEntry")
    public record Entry(
            String id,
            @Schema(format = "date-time") String at,
            String node,
            String who,
            String role,
            String address,
            String method,
            String resource,
            int outcome,
            String problem,
            long before,
            long after,
            List<String> changes,
            String previous,
            String hash) {
        public Entry {
            who = who == null ? "" : who;
            role = role == null ? "" : role;
            address = address == null ? "" : address;
            problem = problem == null ? "" : problem;
            previous = previous == null ? "" : previous;
            hash = hash == null ? "" : hash;
            changes = changes == null ? List.of() : List.copyOf(changes);
        }
    }
}
