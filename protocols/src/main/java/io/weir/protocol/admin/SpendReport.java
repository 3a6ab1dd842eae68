package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code GET /v1/spend}: money and tokens of whole UTC days. Amounts are text, as {@link Money} writes them.
 *
 * @param rows the most expensive first
 * @param moreRows how many were left out
 * @param missing the nodes whose latest requests may be missing
 */
public record SpendReport(String from, String to, Row total, List<Row> rows, int moreRows, List<String> missing) {
    public SpendReport withMissing(List<String> nodes) {
        return new SpendReport(from, to, total, rows, moreRows, nodes);
    }

    /**
     * @param consumer empty, like {@code model}, unless the report is grouped by it
     * @param model or {@code tool:NAME}
     * @param inputTokens including the cached ones
     * @param cost a decimal number
     * @param unknown requests whose result is unknown, and whose reservation is in {@code cost}
     */
    @Schema(name = "SpendRow")
    public record Row(
            String consumer,
            String model,
            long requests,
            long inputTokens,
            long cachedTokens,
            long outputTokens,
            String cost,
            long unknown) {}

    /** {@code GET /v1/budgets} */
    public record Budgets(List<Budget> budgets) {}

    /**
     * @param amount including {@code added}, the top-ups
     * @param added a decimal number
     * @param spent a decimal number
     * @param reserved for running requests, as credit of nodes, or lost in crashes
     * @param left a decimal number
     * @param resetsAt empty for a prepaid balance
     */
    public record Budget(
            String policy,
            String key,
            String amount,
            String added,
            String spent,
            String reserved,
            String left,
            String resetsAt) {}

    /** @param repeated a top-up with this id was made before, so nothing has changed */
    public record TopUp(Budget budget, boolean repeated) {}
}
