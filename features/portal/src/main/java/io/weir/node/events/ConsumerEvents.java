package io.weir.node.events;

import io.weir.config.model.Consumer;
import io.weir.protocol.hash.Sha256;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The events between two states of a consumer. No event has a secret, or the hash of one. Pure. */
final class ConsumerEvents {
    private ConsumerEvents() {}

    /** What is compared. It is stored for configured consumers. */
    static ObjectNode state(Consumer consumer) {
        ObjectNode state = Event.object().set("consumer", describe(consumer));
        state.put(
                "credentials",
                Sha256.hex(List.of(
                                consumer.basic().map(basic -> basic.username() + ":" + basic.password()),
                                consumer.tokens(),
                                consumer.certificates(),
                                consumer.signatureKeys().stream()
                                        .map(key -> key + key.material().name())
                                        .toList())
                        .toString()));
        ObjectNode keys = state.putObject("keys");
        consumer.apiKeys().forEach(key -> keys.set(key.sha256(), describe(key)));
        return state;
    }

    private static ObjectNode describe(Consumer consumer) {
        ObjectNode json = Event.object()
                .put("name", consumer.name())
                .put("plan", consumer.plan().orElse(null))
                .put("externalId", consumer.externalId().orElse(null))
                .put("disabled", consumer.disabled());
        json.set("groups", Event.tree(consumer.groups()));
        return json.set("metadata", Event.parse(Event.bytes(Event.tree(consumer.metadata()))));
    }

    private static ObjectNode describe(Consumer.ApiKey key) {
        return Event.object()
                .put("id", key.id())
                .put("notBefore", key.notBefore().map(Instant::toString).orElse(null))
                .put("expires", key.expires().map(Instant::toString).orElse(null))
                .set("scopes", Event.tree(key.scopes()));
    }

    /** @param before and {@code after} are results of {@link #state}, or missing nodes */
    static List<Event> between(JsonNode before, JsonNode after) {
        List<Event> events = new ArrayList<>();
        JsonNode consumer = (after.isMissingNode() ? before : after).path("consumer");
        if (before.isMissingNode() && !after.isMissingNode()) {
            events.add(new Event("consumer.created", data(consumer)));
        } else if (!after.isMissingNode()
                && !(consumer.equals(before.path("consumer"))
                        && after.path("credentials").equals(before.path("credentials")))) {
            events.add(new Event("consumer.updated", data(consumer).set("previous", before.path("consumer"))));
        }
        after.path("keys").properties().forEach(key -> {
            JsonNode old = before.path("keys").path(key.getKey());
            if (old.isMissingNode()) {
                events.add(new Event("key.created", data(consumer).set("key", key.getValue())));
            } else if (!old.equals(key.getValue())) {
                events.add(new Event(
                        "key.updated", data(consumer).set("key", key.getValue()).set("previous", old)));
            }
        });
        before.path("keys").properties().stream()
                .filter(key -> !after.path("keys").has(key.getKey()))
                .forEach(key ->
                        events.add(new Event("key.deleted", data(consumer).set("key", key.getValue()))));
        if (after.isMissingNode() && !before.isMissingNode()) {
            events.add(new Event("consumer.deleted", data(consumer)));
        }
        return events;
    }

    static Event expiring(Consumer consumer, Consumer.ApiKey key) {
        return new Event("key.expiring", data(describe(consumer)).set("key", describe(key)));
    }

    private static ObjectNode data(JsonNode consumer) {
        return Event.object().set("consumer", consumer);
    }
}
