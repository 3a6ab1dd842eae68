package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/status}, and the data of {@code GET /v1/events}: the cluster as the queried node sees it.
 *
 * @param problems what is wrong now, critical ones first
 * @param lastMinute null if usage cannot be read now
 * @param rollouts those that are running
 * @param survivesFailures how many more core nodes may fail before the majority ends; null without a majority
 * @param regions absent unless every member has a region
 * @param notes sentences on what features do now, such as the number of bans
 */
public record StatusReport(
        String node,
        String version,
        long revision,
        List<ClusterReport.Member> members,
        List<Finding> problems,
        @Nullable LastMinute lastMinute,
        List<RolloutsReport.Rollout> rollouts,
        @Nullable Integer survivesFailures,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<RegionReport> regions,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> notes) {
    /**
     * @param severity {@code critical} or {@code warning}
     * @param kind {@code upstream}, {@code endpoint}, {@code revision}, {@code route}, {@code node}, {@code zone}, {@code region}, {@code certificate}, {@code alert}, {@code confirmation}, {@code rollout}, {@code budget}, {@code model}, {@code plan} or {@code error}
     * @param name of the object; for an error, of its route
     * @param text {@code STATE} or {@code STATE: REASON}, worded to follow the name
     * @param since RFC 3339; empty if unknown
     * @param id of an error group; otherwise empty
     */
    public record Finding(String severity, String kind, String name, String text, String since, String id) {
        public static final String CRITICAL = "critical";
        public static final String WARNING = "warning";
    }

    /**
     * Requests of all nodes. Usage is counted by minute, so this is the last whole minute and the current one.
     *
     * @param seconds the length of that period, 60 to 119
     */
    public record LastMinute(long seconds, long requests, long errors, long clientErrors, double p99Millis) {}

    /**
     * {@code GET /v1/whoami}.
     *
     * @param part the only part of the configuration that this admin can change
     */
    public record Identity(
            String name,
            String role,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String part) {}
}
