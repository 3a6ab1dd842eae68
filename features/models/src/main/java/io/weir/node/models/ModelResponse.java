package io.weir.node.models;

import io.weir.node.limits.decide.JsonScanner;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.MediaType;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** What a response of a model API says about its usage and its failure, read while it passes. Its memory is bounded. Not thread-safe. */
public final class ModelResponse implements JsonScanner.Members {

    /** Events of OpenAI's responses have their members in {@code response}, and Anthropic's first event in {@code message}. */
    private static final JsonScanner.Pointers POINTERS = new JsonScanner.Pointers(Stream.concat(
                    Stream.of("", "/response", "/message")
                            .flatMap(root -> Stream.of("/usage", "/service_tier", "/model", "/error")
                                    .map(member -> root + member)),
                    Stream.of(
                            "/usageMetadata",
                            "/modelVersion",
                            "/duration",
                            "/type",
                            "/object",
                            "/choices",
                            "/code",
                            "/message"))
            .toList());

    /** Events that precede any output. */
    private static final Set<String> PRELUDE =
            Set.of("message_start", "ping", "keepalive", "response.created", "response.in_progress", "response.queued");

    /** The first letters of data, event, id and retry, and the start of a comment. */
    private static final String LINE_STARTS = "deir:";

    private static final List<String> INPUT =
            List.of("input_tokens", "prompt_tokens", "cache_read_input_tokens", "cache_creation_input_tokens");

    private static final List<String> OUTPUT = List.of("output_tokens", "completion_tokens");

    private final JsonScanner scanner = new JsonScanner(POINTERS, this);
    private boolean events;

    /** Audio can begin with any byte. */
    private final boolean isText;

    private final ObjectNode usage = JsonNodeFactory.instance.objectNode();

    /** The other members of the current event, or of the body. */
    private final ObjectNode current = JsonNodeFactory.instance.objectNode();

    /** The first byte of the body that is no white space; 0 before it. */
    private byte first;

    /** The last eight visible bytes of the events. */
    private long tail;

    private long eventStart;
    private String model = "";
    private boolean hasOutput;
    private boolean hasContent;
    private boolean hasFinalUsage;

    /** The latest usage has come before or with the first output. */
    private boolean hasEarlyUsage;

    private boolean eventHasUsage;
    private boolean eventHasError;
    private @Nullable JsonNode failure;

    public ModelResponse(ResponseHeaderLines head) {
        events = head.isEventStream();
        String type = MediaType.essence(Objects.requireNonNullElse(head.value("content-type"), ""));
        isText = type.isEmpty() || type.startsWith("text/") || type.endsWith("json");
    }

    public boolean isEventStream() {
        return events;
    }

    /** Call with each piece of a response to a request for a stream, before it is taken. Some servers send events with another media type. */
    public void recognize(byte[] data) {
        for (int i = 0; i < data.length && first == 0; i++) {
            first = data[i] > ' ' || data[i] < 0 ? data[i] : 0;
            events |= isText && LINE_STARTS.indexOf(first) >= 0;
        }
    }

    /** Whether a recognized body is a stream, but not of events: Gemini's array, or audio. */
    boolean isOtherStream() {
        return !events && first != 0 && first != '{';
    }

    /** Returns whether this byte has ended an event. */
    public boolean take(byte next) {
        if (!events) {
            scanner.take(next);
        } else if (scanner.takeInEvents(next)) {
            judge();
            return true;
        } else if (next > ' ') {
            tail = tail << Byte.SIZE | next;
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
            case "usage", "usageMetadata", "service_tier", "duration", "error" -> true;
            case "model", "modelVersion" -> model.isEmpty();
            case "choices" -> events && (!hasOutput || hasEarlyUsage);
            default -> !hasOutput;
        };
    }

    @Override
    public void accept(String pointer, byte[] json) {
        JsonNode value;
        try {
            value = DataFormat.JSON.read(json, JsonNode.class);
        } catch (IOException malformed) {
            return; // without its usage, a request costs its reservation
        }
        if (value.isNull()) {
            if (pointer.equals("/choices")) {
                current.putArray("choices");
            }
            return;
        }
        String name = pointer.substring(pointer.lastIndexOf('/') + 1);
        switch (name) {
            case "usage", "usageMetadata" -> {
                merge(usage, value);
                if (!pointer.startsWith("/message")) {
                    hasFinalUsage = true;
                    eventHasUsage = true;
                    hasEarlyUsage = !hasOutput;
                    keepZeroOutput(value);
                } else if (value.path("output_tokens").asLong(0) == 1) {
                    usage.remove("output_tokens"); // the placeholder of message_start
                }
            }
            case "service_tier" -> usage.set(name, value);
            case "duration" -> usage.putIfAbsent("seconds", usage.numberNode(value.asDouble(0))); // also from text
            case "model", "modelVersion" -> model = ModelRequest.isModel(value.asString("")) ? value.asString("") : "";
            default -> current.set(name, value);
        }
    }

    /** Counts are cumulative, so later ones replace earlier ones. Some servers send zeros for those that they do not repeat. */
    private static void merge(ObjectNode known, JsonNode later) {
        boolean restatesInput = false;
        for (String name : INPUT) {
            restatesInput |= later.path(name).asLong(0) > 0;
        }
        for (Map.Entry<String, JsonNode> member : later.properties()) {
            JsonNode value = member.getValue();
            if (value.isObject() && known.get(member.getKey()) instanceof ObjectNode inner) {
                merge(inner, value);
            } else if (value.isNumber() && value.asDouble(0) == 0
                    ? restatesInput && member.getKey().equals("input_tokens")
                    : !value.isNull()) {
                known.set(member.getKey(), value);
            }
        }
    }

    /** A refusal has no output. After some output, a zero only stands for a count that the server does not have. */
    private void keepZeroOutput(JsonNode stated) {
        for (int i = 0; i < OUTPUT.size() && !hasOutput; i++) {
            JsonNode count = stated.path(OUTPUT.get(i));
            if (count.isNumber()) {
                usage.putIfAbsent(OUTPUT.get(i), count);
            }
        }
    }

    private void judge() {
        boolean hasData = scanner.taken() > eventStart && (hasOutput || !isFiller());
        eventStart = scanner.taken();
        JsonNode error = error();
        // Gemini's array is judged as a whole, and only its items with output have a usage.
        boolean isArray = first == '[';
        hasOutput |= isArray && hasFinalUsage;
        if (error != null && hasOutput && (isArray || !eventHasUsage)) {
            hasFinalUsage = false;
        }
        if (hasEarlyUsage && precedesOutput()) {
            hasFinalUsage = false;
            hasEarlyUsage = false;
        }
        eventHasUsage = false;
        eventHasError = error != null;
        if (hasData && !hasOutput && failure == null) {
            failure = error;
            hasOutput = error == null
                    && !PRELUDE.contains(current.path("type").asString(""))
                    && !isEmpty(current.path("choices"));
            hasContent = hasOutput
                    && (current.path("type").asString("").startsWith("response.output_")
                            || current.path("choices").valueStream().anyMatch(ModelResponse::hasContent));
        }
        current.removeAll();
    }

    /** Whether the current event shows that an early usage does not cover the output. */
    private boolean precedesOutput() {
        return eventHasUsage
                ? PRELUDE.contains(current.path("type").asString(""))
                : current.path("choices").valueStream().anyMatch(ModelResponse::hasContent);
    }

    /** Whether the event's data is empty, null or the end mark. Empty data is at most a space and the end of the line. */
    private boolean isFiller() {
        return endsIn(":[DONE]") || endsIn(":null") || (endsIn("data:") && scanner.taken() - eventStart <= 2);
    }

    private boolean endsIn(String text) {
        for (int i = 0; i < text.length(); i++) {
            if ((byte) (tail >> i * Byte.SIZE) != text.charAt(text.length() - 1 - i)) {
                return false;
            }
        }
        return true;
    }

    /** That of the current event, or of the body; null if it has none. */
    private @Nullable JsonNode error() {
        JsonNode error = current.path("error");
        if ((error.isObject() || error.isString()) && !isBlank(error)) {
            return error.isObject()
                    ? error
                    : JsonNodeFactory.instance.objectNode().set("message", error);
        }
        String type = current.path("type").asString("");
        return type.equals("error")
                        || type.equals("response.failed")
                        || current.path("object").asString("").equals("error")
                ? current.deepCopy()
                : null;
    }

    /** Some servers write every member of their types, with an empty value where it does not apply. */
    private static boolean isBlank(JsonNode value) {
        if (value.isContainer()) {
            return value.valueStream().allMatch(ModelResponse::isBlank);
        }
        return value.isString() ? value.stringValue().isEmpty() : value.asDouble(0) == 0;
    }

    /** A chat's first chunks may have only the role or the results of a content filter, or no choice at all. */
    private static boolean isEmpty(JsonNode choices) {
        return choices.isArray()
                && choices.valueStream()
                        .allMatch(choice -> isBlank(choice.path("message"))
                                && isBlank(choice.path("finish_reason"))
                                && !hasContent(choice));
    }

    private static boolean hasContent(JsonNode choice) {
        return !isBlank(choice.path("text"))
                || choice.path("delta").properties().stream()
                        .anyMatch(member -> !member.getKey().equals("role") && !isBlank(member.getValue()));
    }

    /** Whether the output of a stream in one of OpenAI's formats is more than its end, so that it must have tokens. */
    public boolean hasContent() {
        return hasContent;
    }

    public boolean hasOutput() {
        return hasOutput;
    }

    /** The error that the provider has sent before any output; null if there is none. */
    public @Nullable JsonNode failure() {
        return failure;
    }

    /** Of the event that has ended last. */
    public boolean eventHasError() {
        return eventHasError;
    }

    /** All of it so far, with the response's {@code service_tier}. Must not be modified. */
    public JsonNode usage() {
        return usage;
    }

    /** False while a stream has only the usage of its start, and if an error has followed a running count. */
    public boolean hasFinalUsage() {
        return hasFinalUsage;
    }

    /** Empty if the response names none. */
    public String model() {
        return model;
    }
}
