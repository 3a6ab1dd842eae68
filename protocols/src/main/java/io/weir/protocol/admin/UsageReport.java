package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/usage}.
 *
 * @param from with {@code to}, the period that was counted, after rounding
 * @param moreRows how many rows {@code top} has left out
 * @param merged requests that were counted as {@code (other)} in a dimension that this report uses
 * @param missing nodes whose last seconds may be absent
 * @param unknown a sentence for each filter that names nothing
 * @param crashes those that may have lost some seconds of the period
 * @param lost requests of the period, and of the one that it is compared with, that damaged files had. Filters do not apply to it
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UsageReport(
        String from,
        String to,
        Figures total,
        @Nullable Previous previous,
        List<Row> rows,
        int moreRows,
        long merged,
        List<String> missing,
        List<String> unknown,
        List<Crash> crashes,
        long lost) {
    public UsageReport withUnknown(List<String> names) {
        return new UsageReport(from, to, total, previous, rows, moreRows, merged, missing, names, crashes, lost);
    }

    /** A copy in whose rows the values of one dimension are replaced. */
    public UsageReport withValues(String dimension, UnaryOperator<String> replacement) {
        List<Row> replaced =
                rows.stream().map(row -> row.withValue(dimension, replacement)).toList();
        return new UsageReport(from, to, total, previous, replaced, moreRows, merged, missing, unknown, crashes, lost);
    }

    public UsageReport withCrashes(List<Crash> found) {
        return new UsageReport(from, to, total, previous, rows, moreRows, merged, missing, unknown, found, lost);
    }

    /** A node ended without handing over its counts, at some time from {@code from} to {@code to}. */
    public record Crash(String node, String from, String to) {
        /** The {@code node} of a period that a restored backup lacks because files were damaged. */
        public static final String DAMAGED_DISK = "(damaged-disk)";
    }

    /**
     * @param errors responses from 500 on
     * @param forwarded sent to a backend
     * @param denied rejected by the gateway with 4xx
     * @param cached served from the cache
     * @param abandoned the client left before the response, or while the backend had stalled in it; these may have been forwarded
     * @param cost of the requests that were not denied, as their limits count it
     * @param unrouted those of the denied that had a route until a recent change
     * @param unclassified counted by release 0.2.0, so missing from forwarded, denied, cached and cost
     */
    @Schema(name = "UsageFigures")
    public record Figures(
            long requests,
            long errors,
            long clientErrors,
            long bytesIn,
            long bytesOut,
            double meanMillis,
            double p50Millis,
            double p90Millis,
            double p95Millis,
            double p99Millis,
            long forwarded,
            long denied,
            long cached,
            long abandoned,
            long cost,
            long unclassified,
            long unrouted) {
        /** What operators must hear of: errors, and requests that a change has left without a route. */
        public long failures() {
            return errors + unrouted;
        }
    }

    @Schema(name = "PreviousUsage")
    public record Previous(String from, String to, Figures total) {}

    /**
     * @param time the start of the step
     * @param key by dimension; an empty value means that the requests had none
     * @param last when the latest of them ended
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @Schema(name = "UsageRow")
    public record Row(
            @Nullable String time,
            Map<String, String> key,
            Figures figures,
            @Nullable Figures previous,
            @Nullable String last) {
        private Row withValue(String dimension, UnaryOperator<String> replacement) {
            if (!key.containsKey(dimension)) {
                return this;
            }
            Map<String, String> values = new LinkedHashMap<>(key);
            values.computeIfPresent(dimension, (_, value) -> replacement.apply(value));
            return new Row(time, values, figures, previous, last);
        }
    }
}
