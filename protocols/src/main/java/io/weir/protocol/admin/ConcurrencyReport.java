package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The concurrency limits and holds, with the sums of all nodes.
 *
 * @param missing the nodes that did not reply
 */
public record ConcurrencyReport(List<Limit> limits, List<String> missing) {
    /**
     * @param name {@code upstream/NAME}, {@code policy/NAME} or {@code policy/NAME/PLAN}
     * @param max null for an upstream that is only on hold
     * @param held the requests that wait because of a hold
     * @param rejected since each node started
     * @param scope {@code region} if each region has {@code max}, and otherwise null
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @Schema(name = "ConcurrencyLimit")
    public record Limit(
            String name,
            @Nullable Integer max,
            boolean adaptive,
            int active,
            int queued,
            int held,
            long rejected,
            @Nullable String heldUntil,
            @Nullable String scope) {}

    /**
     * @param until when the hold ends, or has ended
     * @param wasHeld whether the upstream was on hold before the change
     */
    public record HoldChanged(
            String upstream, String until, boolean wasHeld, List<String> applied, List<String> missing) {}
}
