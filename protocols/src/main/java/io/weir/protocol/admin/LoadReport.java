package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code GET /v1/cluster/load}.
 *
 * @param missing members that did not reply
 */
public record LoadReport(List<Node> nodes, List<String> missing) {
    /**
     * Rates are the differences between two reports, divided by that of {@code uptimeMillis}.
     *
     * @param requests HTTP requests that have ended since the start
     * @param cpuMillis processor time since the start
     * @param inFlight requests in progress, including WebSockets
     * @param pauses of the garbage collector in the last minute
     * @param longestPauseMillis of those
     */
    @Schema(name = "NodeLoad")
    public record Node(
            String name,
            String version,
            long uptimeMillis,
            long requests,
            long cpuMillis,
            int processors,
            int inFlight,
            int sockets,
            int maxSockets,
            long pauses,
            long longestPauseMillis,
            Log log) {}

    /**
     * A node's copy of the replicated log.
     *
     * @param index the last change that it has applied
     * @param bytes of its files, with the tables
     */
    @Schema(name = "NodeLog")
    public record Log(long index, long bytes) {}
}
