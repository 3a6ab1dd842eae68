package io.weir.protocol.admin;

import java.util.List;

/**
 * Cluster-wide usage of an API's versions.
 *
 * @param nodes the nodes counted
 * @param missing members that did not reply in time; their last report is used
 */
@Schema(name = "ApiVersions")
public record VersionsReport(
        String api, long revision, List<Node> nodes, List<String> missing, List<Version> versions) {
    /**
     * A node whose counts are in the sums.
     *
     * @param since the start of counting, which resets on restart
     * @param member false if it has left and this is its last report
     */
    @Schema(name = "CountingNode")
    public record Node(
            String name, @Schema(format = "date-time") String since, boolean member) {}

    /**
     * @param adapts its base version; empty if not adapted
     * @param deprecated a date, or empty
     * @param sunset a date, or empty
     * @param requests in the last hour, the last 24 hours and in total
     * @param lastSeen the last request, accurate to a few seconds; empty if none
     * @param callers most recent callers first
     */
    @Schema(name = "ApiVersion")
    public record Version(
            String name,
            boolean byDefault,
            String adapts,
            String deprecated,
            String sunset,
            Requests requests,
            String lastSeen,
            List<Caller> callers) {}

    /**
     * @param hour in the last hour
     * @param day in the last 24 hours
     * @param total since the nodes began to count
     */
    @Schema(name = "VersionRequests")
    public record Requests(long hour, long day, long total) {}

    /**
     * A caller, listed most recent first.
     *
     * @param kind {@code consumer}, {@code network} (unauthenticated) or {@code other} (overflow)
     * @param name the consumer or network
     * @param nodes the nodes it called
     */
    @Schema(name = "VersionCaller")
    public record Caller(
            @Schema(values = {"consumer", "network", "other"})
            String kind,

            String name,
            Requests requests,
            @Schema(format = "date-time") String lastSeen,
            List<String> nodes) {}
}
