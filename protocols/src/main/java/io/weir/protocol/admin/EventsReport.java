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
     */
    public record Webhook(String name, int pending, String problem, String since) {}
}
