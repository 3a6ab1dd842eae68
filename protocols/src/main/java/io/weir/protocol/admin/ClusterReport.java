package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/cluster}: the queried node's view.
 *
 * @param leader empty while there is none
 * @param isolated this node cannot reach a majority; it serves traffic but rejects changes
 * @param revisionAgreed all members report the same live revision
 * @param cutOff nodes removed as unreachable, which may still be serving
 * @param healthAgreed all members of each region report the same endpoint health
 * @param lost nodes that stopped replying and were removed, unless they are in {@code cutOff}
 * @param voters those of the replicated log; empty if no voter replies
 * @param regions absent unless every member has a region
 */
public record ClusterReport(
        String leader,
        boolean isolated,
        boolean revisionAgreed,
        boolean healthAgreed,
        List<Member> members,
        List<String> cutOff,
        List<Lost> lost,
        List<Voter> voters,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<RegionReport> regions) {
    public ClusterReport {
        cutOff = List.copyOf(cutOff);
        members = List.copyOf(members);
    }

    /**
     * @param present it is a reachable member
     * @param leader it orders the entries of the log
     * @param problem empty if there is none
     * @param region empty unless regions are in effect
     */
    public record Voter(
            String name,
            boolean present,
            boolean leader,
            String problem,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
            String region) {}

    /** @param since RFC 3339 */
    @Schema(name = "LostNode")
    public record Lost(String name, String since) {}

    /**
     * @param role {@code core} or {@code edge}
     * @param status {@code joining}, {@code up}, {@code leaving}, {@code exiting} or {@code down}
     * @param revision its live revision; absent if it did not reply
     * @param healthView a 16-digit hex hash of its endpoint health; absent if not reported
     * @param zone absent if it has none
     * @param region absent if it has none
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Member(
            String name,
            String address,
            @Schema(values = {"core", "edge"}) String role,
            String status,
            boolean reachable,
            boolean self,
            boolean leader,
            @Nullable Long revision,
            @Nullable String healthView,
            @Nullable String zone,
            @Nullable String region) {}
}
