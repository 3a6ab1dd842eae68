package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code GET /v1/usage/consumers}: one page of exact sums over whole UTC days.
 *
 * @param to exclusive
 * @param next the {@code after} of the next page; empty on the last
 * @param missing nodes whose latest requests may be missing
 * @param crashes that may have lowered the figures
 */
public record ConsumerUsage(
        String from, String to, List<Row> rows, String next, List<String> missing, List<UsageReport.Crash> crashes) {
    /** The figures are those of {@link UsageReport.Figures}. */
    @Schema(name = "ConsumerUsageRow")
    public record Row(
            String consumer,
            long requests,
            long forwarded,
            long cached,
            long denied,
            long errors,
            long cost,
            long bytesIn,
            long bytesOut) {}

    public ConsumerUsage with(List<String> missingNodes, List<UsageReport.Crash> inPeriod) {
        return new ConsumerUsage(from, to, rows, next, missingNodes, inPeriod);
    }
}
