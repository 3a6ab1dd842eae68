package io.weir.protocol.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/rollouts}: the running rollouts, and the last ones that have ended.
 *
 * @param missing the nodes whose requests are not in the figures
 */
public record RolloutsReport(List<Rollout> rollouts, List<String> missing) {
    /**
     * @param state {@code running}, {@code completed}, {@code rolled-back}, {@code aborted} or {@code cancelled}
     * @param share of the new upstream in the current or last step, such as {@code 10%}
     * @param since RFC 3339: when the step began, or when the rollout ended
     * @param detail what it waits for, or why it has ended
     * @param baseline the old upstream in this step; null unless it runs
     * @param canary the new upstream in this step; null unless it runs
     */
    public record Rollout(
            String route,
            String from,
            String to,

            @Schema(values = {"running", "completed", "rolled-back", "aborted", "cancelled"})
            String state,

            String share,
            List<String> steps,
            String each,
            String by,
            String since,
            String detail,
            @Nullable Side baseline,
            @Nullable Side canary) {}

    /** Latencies are those of the requests that have not failed. */
    @Schema(name = "RolloutSide")
    public record Side(long requests, long errors, long clientErrors, double p50Millis, double p95Millis) {}
}
