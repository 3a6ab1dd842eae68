package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code GET /v1/alerts}: the rules in the order of the configuration. Times are RFC 3339. A text without a value is empty.
 *
 * @param decidedBy the node that evaluates the rules
 */
public record AlertsReport(List<Alert> alerts, String decidedBy) {
    /**
     * @param state {@code ok}, {@code pending} or {@code firing}
     * @param value the current measurement for people, such as {@code 7.5% (30 of 400 requests)}
     * @param notifications the latest first
     * @param summary a sentence about what is wrong, unless the state is {@code ok}
     * @param history the last periods in which it fired, the latest first
     */
    public record Alert(
            String name,
            String when,
            String state,
            String since,
            String value,
            List<Notification> notifications,
            String summary,
            String description,
            Subject subject,
            List<Firing> history) {}

    /**
     * What a condition is about.
     *
     * @param kind {@code all}, {@code api}, {@code route}, {@code upstream}, {@code consumer}, {@code policy} or {@code certificate}
     * @param page its address within the dashboard, such as {@code #/routes/search}
     */
    @Schema(name = "AlertSubject")
    public record Subject(String kind, String name, String page) {}

    /**
     * @param to empty while it fires
     * @param value the measurement at its start
     */
    @Schema(name = "AlertFiring")
    public record Firing(String from, String to, String value) {}

    /**
     * @param event {@code firing}, {@code resolved} or {@code test}
     * @param to {@code webhook} or {@code email}
     * @param status {@code pending}, {@code sent} or {@code failed}
     * @param error of the last attempt
     */
    public record Notification(String time, String event, String to, String status, int attempts, String error) {}

    /** {@code POST /v1/alerts/{name}/test}: one attempt for each receiver. */
    @Schema(name = "AlertTest")
    public record Test(String name, List<Notification> notifications) {}
}
