package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/usage}.
 *
 * @param from with {@code to}, the period that was counted, after rounding
 * @param moreRows how many rows {@code top} has left out
 * @param merged requests that were counted as {@code (other)} in a dimension that this report uses
 * @param missing nodes whose last seconds may be absent
 * @param unknown a sentence for each filter that names nothing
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
        List<String> unknown) {

    public UsageReport withUnknown(List<String> names) {
        return new UsageReport(from, to, total, previous, rows, moreRows, merged, missing, names);
    }

    /** @param errors responses from 500 on */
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
            double p99Millis) {}

    public record Previous(String from, String to, Figures total) {}

    /**
     * @param time the start of the step
     * @param key by dimension; an empty value means that the requests had none
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Row(@Nullable String time, Map<String, String> key, Figures figures, @Nullable Figures previous) {}
}
