package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code GET /v1/consumer-events}.
 *
 * @param events JSON objects, as receivers get them
 * @param next the {@code after} of the next request
 * @param gap events after the given cursor have been deleted
 */
@Schema(name = "ConsumerEvents")
public record EventsReport(List<Object> events, String next, boolean gap) {
    /** {@code GET /v1/webhooks} */
    public record Webhooks(List<Webhook> webhooks) {}

    /**
     * @param pending counted up to 100
     * @param problem of the event that is tried again next, and {@code since} its time; both empty if none has failed or is late
     * @param state {@code paused} by {@code Retry-After} up to the time {@code until}, or {@code disabled} by a 410
     */
    public record Webhook(
            String name,
            int pending,
            String problem,
            String since,

            @Schema(values = {"active", "paused", "disabled"})
            String state,

            String until) {}

    /** {@code GET /v1/webhooks/{name}/deliveries}: up to 100 events that wait, those that have failed first. */
    @Schema(name = "WebhookDeliveries")
    public record Deliveries(List<Delivery> deliveries) {}

    /**
     * @param event a JSON object, as the receiver gets it
     * @param problem of the last attempt
     * @param due the earliest time of the next attempt; empty for at once
     */
    @Schema(name = "WebhookDelivery")
    public record Delivery(Object event, int attempts, String problem, String due) {}
}
