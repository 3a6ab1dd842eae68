package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code GET /v1/spend}: money and tokens of whole UTC days. Amounts are text, as {@link Money} writes them.
 *
 * @param rows the most expensive first
 * @param moreRows how many were left out
 * @param days the cost of each day that has one, the earliest first
 * @param currency empty if the configuration names none
 * @param missing the nodes whose latest requests may be missing
 */
public record SpendReport(
        String from,
        String to,
        Row total,
        List<Row> rows,
        int moreRows,
        List<Day> days,
        String currency,
        List<String> missing) {
    public SpendReport withMissing(List<String> nodes) {
        return new SpendReport(from, to, total, rows, moreRows, days, currency, nodes);
    }

    public SpendReport in(String name) {
        return new SpendReport(from, to, total, rows, moreRows, days, name, missing);
    }

    /** @param cost a decimal number */
    @Schema(name = "SpendDay")
    public record Day(String day, String cost) {}

    /**
     * @param consumer empty, like {@code model}, unless the report is grouped by it
     * @param model or {@code tool:NAME}
     * @param inputTokens including the cached ones
     * @param cost a decimal number
     * @param unknown requests whose result or usage is unknown, and whose reservation is in {@code cost}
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

    /**
     * {@code GET /v1/budgets}
     *
     * @param total more than are listed if consumers that have spent less are left out
     * @param currency empty if the configuration names none
     */
    public record Budgets(List<Budget> budgets, int total, String currency) {}

    /**
     * @param key in a list of all budgets, a star stands for each key that has spent nothing
     * @param amount including {@code added}, the top-ups. Empty if it is unlimited
     * @param added a decimal number
     * @param spent a decimal number
     * @param reserved for running requests, as credit of nodes, or lost in crashes
     * @param left a decimal number; empty if the amount is unlimited
     * @param resetsAt empty for a prepaid balance
     * @param usedUp all is spent, or at least 80 % and a request has not fitted
     */
    public record Budget(
            String policy,
            String key,
            String amount,
            String added,
            String spent,
            String reserved,
            String left,
            String resetsAt,
            boolean usedUp) {}

    /** @param repeated a top-up with this id was made before, so nothing has changed */
    public record TopUp(Budget budget, boolean repeated) {}
}
