package io.weir.node.models;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.node.limits.decide.JsonScanner;
import io.weir.protocol.http.ResponseHeaderLines;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a response of a model API says about its usage and its failure, read while it passes. Its memory is bounded. Not thread-safe. */
public final class ModelResponse implements JsonScanner.Members {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ObjectReader TREES = JSON.readerFor(JsonNode.class);

    /** Events of OpenAI's responses have their members in {@code response}, and Anthropic's first event in {@code message}. */
    private static final JsonScanner.Pointers POINTERS = new JsonScanner.Pointers(Stream.concat(
                    Stream.of("", "/response", "/message")
                            .flatMap(root -> Stream.of("/usage", "/service_tier", "/model", "/error")
                                    .map(member -> root + member)),
                    Stream.of("/usageMetadata", "/modelVersion", "/duration", "/type", "/choices", "/code", "/message"))
            .toList());

    /** Events that precede any output. */
    private static final Set<String> PRELUDE =
            Set.of("message_start", "ping", "keepalive", "response.created", "response.in_progress", "response.queued");

    private static final List<String> INPUT =
            List.of("input_tokens", "prompt_tokens", "cache_read_input_tokens", "cache_creation_input_tokens");

    private final JsonScanner scanner = new JsonScanner(POINTERS, this);
    private final boolean events;
    private final ObjectNode usage = JSON.createObjectNode();

    /** The other members of the current event, or of the body. */
    private final ObjectNode current = JSON.createObjectNode();

    private long eventStart;
    private String model = "";
    private boolean hasOutput;
    private boolean hasFinalUsage;
    private @Nullable JsonNode failure;

    public ModelResponse(ResponseHeaderLines head) {
        events = head.isEventStream();
    }

    public boolean isEventStream() {
        return events;
    }

    /** Returns whether this byte has ended an event. */
    public boolean take(byte next) {
        if (!events) {
            scanner.take(next);
        } else if (scanner.takeInEvents(next)) {
            judge();
            return true;
        }
        return false;
    }

    /** For a body that is no stream of events. */
    public void take(byte[] data) {
        scanner.take(data);
    }

    /** Call when the body is complete. */
    public void end() {
        judge();
    }

    @Override
    public boolean wants(String pointer) {
        return switch (pointer.substring(pointer.lastIndexOf('/') + 1)) {
            case "usage", "usageMetadata", "service_tier", "duration" -> true;
            case "model", "modelVersion" -> model.isEmpty();
            case "choices" -> events && !hasOutput;
            default -> !hasOutput;
        };
    }

    @Override
    public void accept(String pointer, byte[] json) {
        JsonNode value;
        try {
            value = TREES.readValue(json);
        } catch (IOException malformed) {
            return; // without its usage, a request costs its reservation
        }
        if (value.isNull()) {
            return;
        }
        String name = pointer.substring(pointer.lastIndexOf('/') + 1);
        switch (name) {
            case "usage", "usageMetadata" -> {
                hasFinalUsage |= !pointer.startsWith("/message");
                merge(usage, value);
            }
            case "service_tier" -> usage.set(name, value);
            case "duration" -> usage.putIfAbsent("seconds", value);
            case "model", "modelVersion" -> model = ModelRequest.isModel(value.asText()) ? value.asText() : "";
            default -> current.set(name, value);
        }
    }

    /** Counts are cumulative, so later ones replace earlier ones. Some servers send zeros for those that they do not repeat. */
    private static void merge(ObjectNode known, JsonNode later) {
        boolean restatesInput = false;
        for (String name : INPUT) {
            restatesInput |= later.path(name).asLong() > 0;
        }
        for (Map.Entry<String, JsonNode> member : later.properties()) {
            JsonNode value = member.getValue();
            if (value.isObject() && known.get(member.getKey()) instanceof ObjectNode inner) {
                merge(inner, value);
            } else if (value.isNumber() && value.asDouble() == 0
                    ? restatesInput && member.getKey().equals("input_tokens")
                    : !value.isNull()) {
                known.set(member.getKey(), value);
            }
        }
    }

    private void judge() {
        boolean hasData = scanner.taken() > eventStart;
        eventStart = scanner.taken();
        if (hasData && !hasOutput && failure == null) {
            String type = current.path("type").asText();
            JsonNode error = current.path("error");
            if (error.isObject() || error.isTextual()) {
                failure = error.isObject() ? error : JSON.createObjectNode().set("message", error);
            } else if (type.equals("error")) {
                failure = current.deepCopy();
            } else {
                hasOutput = !PRELUDE.contains(type) && !isEmpty(current.path("choices"));
            }
        }
        current.removeAll();
    }

    /** A chat's first chunks may have only the role, or no choice at all. */
    private static boolean isEmpty(JsonNode choices) {
        return choices.isArray()
                && choices.valueStream()
                        .allMatch(choice -> choice.has("delta")
                                && !choice.hasNonNull("finish_reason")
                                && choice.path("delta").properties().stream()
                                        .allMatch(member -> member.getKey().equals("role")
                                                || member.getValue().isNull()
                                                || "".equals(member.getValue().textValue())));
    }

    public boolean hasOutput() {
        return hasOutput;
    }

    /** The error that the provider has sent before any output; null if there is none. */
    public @Nullable JsonNode failure() {
        return failure;
    }

    /** All of it so far, with the response's {@code service_tier}. Must not be modified. */
    public JsonNode usage() {
        return usage;
    }

    /** False while a stream of Anthropic has only stated its input. */
    public boolean hasFinalUsage() {
        return hasFinalUsage;
    }

    /** Empty if the response names none. */
    public String model() {
        return model;
    }
}
