package io.weir.node.admin;

import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import tools.jackson.databind.JsonNode;

/** A small JSON request body. Unknown fields are errors, as in the configuration. */
public final class JsonBody {
    private static final long MAX_BYTES = 64 * 1024;
    private static final Duration MAX_DURATION = Duration.ofDays(3660);

    private final JsonNode object;

    private JsonBody(JsonNode object) {
        this.object = object;
    }

    /** @throws AdminException if it is too large, not an object, or has unknown fields. */
    public static JsonBody read(AdminRequest call, ActorSystem<?> system, String... fields) {
        return read(call, system, MAX_BYTES, fields);
    }

    /** Reads with a custom size limit. */
    public static JsonBody read(AdminRequest call, ActorSystem<?> system, long max, String... fields) {
        String type = call.request().entity().getContentType().mediaType().toString();
        if (!type.equals("application/json")) {
            throw new AdminException(AdminException.of(
                            415,
                            "unsupported-media-type",
                            "Invalid JSON",
                            "The media type \"" + type + "\" is not supported.")
                    .report()
                    .at("Content-Type", "application/json"));
        }
        return parse(TextBody.read(call.request(), system, max), List.of(fields));
    }

    static JsonBody parse(String text, List<String> fields) {
        String expected = "a JSON object with " + String.join(", ", fields);
        JsonNode node;
        try {
            node = DataFormat.STRICT_JSON.readTree(text);
        } catch (IOException _) {
            throw AdminException.badRequest("body", "The body is not valid JSON.", expected);
        }
        if (!node.isObject()) {
            throw AdminException.badRequest("body", "The body is not a JSON object.", expected);
        }
        node.propertyNames().forEach(name -> {
            if (!fields.contains(name)) {
                throw AdminException.badRequest("body", "The body has an unknown field.", expected);
            }
        });
        return new JsonBody(node);
    }

    /** Text without control characters, of 1 to {@code max} characters. */
    public String text(String field, int max, String expected) {
        return optional(field, max, expected)
                .orElseThrow(() -> AdminException.badRequest(field, "The field is missing.", expected));
    }

    public Optional<String> optional(String field, int max, String expected) {
        JsonNode value = object.path(field);
        if (value.isMissingNode() || value.isNull()) {
            return Optional.empty();
        }
        String text = value.isString() ? value.stringValue() : "";
        if (text.isEmpty() || text.length() > max || text.chars().anyMatch(Character::isISOControl)) {
            throw AdminException.badRequest(
                    field,
                    "The value is not a string of 1 to " + max + " characters without control characters.",
                    expected);
        }
        return Optional.of(text);
    }

    /** Text of several lines. */
    public String lines(String field, int max, String expected) {
        JsonNode value = object.path(field);
        if (!value.isString()
                || value.stringValue().isEmpty()
                || value.stringValue().length() > max) {
            throw AdminException.badRequest(
                    field, "The value is not a string of 1 to " + max + " characters.", expected);
        }
        return value.stringValue();
    }

    /** A time in the next ten years. */
    public Optional<Instant> future(String field, Instant now) {
        String expected = "a future time within ten years, e.g. 2027-01-31T00:00:00Z";
        return optional(field, 64, expected).map(text -> {
            try {
                Instant time = OffsetDateTime.parse(text).toInstant();
                if (time.isAfter(now) && time.isBefore(now.plus(MAX_DURATION))) {
                    return time;
                }
            } catch (DateTimeParseException _) {
                // Reported below.
            }
            throw AdminException.badRequest(field, "The time is invalid or out of range.", expected);
        });
    }

    public int number(String field, int from, int to, int byDefault) {
        JsonNode value = object.path(field);
        if (has(field) && !(value.isInt() && value.intValue() >= from && value.intValue() <= to)) {
            throw AdminException.badRequest(
                    field, "The value is invalid or out of range.", "a whole number from " + from + " to " + to);
        }
        return has(field) ? value.intValue() : byDefault;
    }

    /** False if the field is missing. */
    public boolean flag(String field) {
        if (has(field) && !object.path(field).isBoolean()) {
            throw AdminException.badRequest(field, "The value is not a boolean.", "true or false");
        }
        return object.path(field).asBoolean(false);
    }

    public boolean has(String field) {
        return object.hasNonNull(field);
    }

    /** An object of texts without control characters; empty if the field is missing. */
    public Map<String, String> texts(String field, String expected) {
        Map<String, String> texts = new LinkedHashMap<>();
        boolean valid = !has(field) || object.path(field).isObject();
        for (Map.Entry<String, JsonNode> entry : object.path(field).properties()) {
            valid &= entry.getValue().isString()
                    && entry.getValue().asString("").chars().noneMatch(Character::isISOControl);
            texts.put(entry.getKey(), entry.getValue().asString(""));
        }
        if (!valid) {
            throw AdminException.badRequest(
                    field, "The value is not an object of strings without control characters.", expected);
        }
        return texts;
    }
}
