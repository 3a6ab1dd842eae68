package io.weir.node.portal;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the references and schemas of one OpenAPI file, which it never changes. */
record Schemas(ObjectNode root) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final int MAX_DEPTH = 6;
    private static final int MAX_EXAMPLE_VALUES = 200;
    private static final Pattern COMPONENT =
            Pattern.compile("#(/(?:components/[^/]+|definitions|parameters|responses|\\$defs))/([^/]+).*");
    private static final Map<String, String> FORMATS = Map.of(
            "date", "2030-01-31",
            "date-time", "2030-01-31T12:00:00Z",
            "email", "name@example.com",
            "uri", "https://example.com/",
            "uuid", "123e4567-e89b-42d3-a456-426614174000");

    record Field(String name, boolean required, JsonNode schema) {}

    /** In Swagger, a parameter is its own schema. */
    static JsonNode of(JsonNode parameter) {
        return parameter.has("schema") ? parameter.get("schema") : parameter;
    }

    JsonNode resolve(JsonNode node) {
        JsonNode found = node;
        for (int i = 0; i < MAX_DEPTH && found.path("$ref").asString("").startsWith("#/"); i++) {
            found = target(found.path("$ref").asString(""));
        }
        return found;
    }

    /** @param reference a JSON pointer as the fragment of a URI (RFC 6901 §6) */
    private JsonNode target(String reference) {
        JsonNode literal = root.at(reference.substring(1));
        try {
            return literal.isMissingNode()
                    ? root.at(URLDecoder.decode(reference.substring(1).replace("+", "%2B"), StandardCharsets.UTF_8))
                    : literal;
        } catch (IllegalArgumentException badEscape) {
            return literal;
        }
    }

    /** The schema, those of its {@code allOf}, and its first alternative. */
    private List<JsonNode> parts(JsonNode schema) {
        List<JsonNode> parts = new ArrayList<>(List.of(resolve(schema)));
        for (int i = 0; i < parts.size() && i < 32; i++) {
            JsonNode part = parts.get(i);
            Stream.concat(
                            part.path("allOf").valueStream(),
                            Stream.of(
                                    part.path("oneOf").path(0),
                                    part.path("anyOf").path(0)))
                    .filter(JsonNode::isObject)
                    .forEach(more -> parts.add(resolve(more)));
        }
        return parts;
    }

    private static JsonNode keyword(List<JsonNode> parts, String name) {
        return parts.stream()
                .filter(part -> part.has(name))
                .findFirst()
                .orElse(MissingNode.getInstance())
                .path(name);
    }

    private static String type(List<JsonNode> parts) {
        JsonNode type = keyword(parts, "type");
        return (type.isArray() ? type.path(0) : type)
                .asString(keyword(parts, "properties").isObject() ? "object" : "");
    }

    /** Such as {@code integer}, {@code array of string} or {@code open | closed}. */
    String typeText(JsonNode schema) {
        List<JsonNode> parts = parts(schema);
        if (!keyword(parts, "enum").isEmpty()) {
            return keyword(parts, "enum")
                    .valueStream()
                    .map(each -> each.asString(""))
                    .collect(Collectors.joining(" | "));
        }
        String items = type(parts(keyword(parts, "items")));
        return type(parts) + (items.isEmpty() ? "" : " of " + items);
    }

    /** Those that a client may send. */
    List<Field> fields(JsonNode schema) {
        List<JsonNode> parts = parts(schema);
        Set<String> required = parts.stream()
                .flatMap(part -> part.path("required").valueStream())
                .map(each -> each.asString(""))
                .collect(Collectors.toSet());
        Map<String, Field> fields = new LinkedHashMap<>();
        parts.forEach(part -> part.path("properties")
                .properties()
                .forEach(field -> fields.putIfAbsent(
                        field.getKey(),
                        new Field(field.getKey(), required.contains(field.getKey()), resolve(field.getValue())))));
        return fields.values().stream()
                .filter(field -> !field.schema.path("readOnly").asBoolean(false))
                .toList();
    }

    /** For a parameter or a media type: the file's own example, or else a small value of its schema. Patterns are not followed. */
    JsonNode example(JsonNode owner) {
        JsonNode named =
                resolve(owner.path("examples").valueStream().findFirst().orElse(MissingNode.getInstance()));
        return owner.has("example")
                ? owner.get("example")
                : named.has("value") ? named.get("value") : value(of(owner), 0, new AtomicInteger());
    }

    private JsonNode value(JsonNode schema, int depth, AtomicInteger made) {
        List<JsonNode> parts = parts(schema);
        Optional<JsonNode> given = Stream.of(
                        keyword(parts, "const"),
                        keyword(parts, "example"),
                        keyword(parts, "examples").path(0),
                        keyword(parts, "default"),
                        keyword(parts, "enum").path(0))
                .filter(value -> !value.isMissingNode())
                .findFirst();
        if (given.isPresent() || depth > MAX_DEPTH || made.incrementAndGet() > MAX_EXAMPLE_VALUES) {
            return given.orElse(JSON.nullNode());
        }
        return switch (type(parts)) {
            case "object" -> {
                ObjectNode object = JSON.objectNode();
                fields(schema).stream()
                        .filter(Field::required)
                        .forEach(field -> object.set(field.name, value(field.schema, depth + 1, made)));
                yield object;
            }
            case "array" -> JSON.arrayNode().add(value(keyword(parts, "items"), depth + 1, made));
            case "integer", "number" -> {
                JsonNode exclusive = keyword(parts, "exclusiveMinimum");
                long lowest = exclusive.isNumber()
                        ? exclusive.asLong(0) + 1
                        : keyword(parts, "minimum").asLong(1) + (exclusive.asBoolean(false) ? 1 : 0);
                yield JSON.numberNode(
                        Math.min(Math.max(1, lowest), keyword(parts, "maximum").asLong(Long.MAX_VALUE)));
            }
            case "boolean" -> JSON.booleanNode(true);
            default -> {
                int length = Math.max(
                        keyword(parts, "minLength").asInt(0),
                        Math.min(4, keyword(parts, "maxLength").asInt(4)));
                String text = "text".repeat(64).substring(0, Math.clamp(length, 0, 256));
                yield JSON.stringNode(
                        FORMATS.getOrDefault(keyword(parts, "format").asString(""), text));
            }
        };
    }

    /**
     * Adds what {@code file} refers to, directly or through others. Targets that are no components, such as parts of other operations,
     * move to {@code x-shared}, because the file may lack their place.
     */
    void copyReferenced(ObjectNode file) {
        file.set("paths", file.path("paths").deepCopy());
        Map<String, String> moved = new HashMap<>();
        Deque<JsonNode> open = new ArrayDeque<>(List.of(file.path("paths")));
        Set<String> seen = new HashSet<>();
        while (!open.isEmpty()) {
            JsonNode node = open.pop();
            String other = node.path("$ref").asString("");
            if (node instanceof ObjectNode referrer
                    && other.startsWith("#/")
                    && !COMPONENT.matcher(other).matches()
                    && !target(other).isMissingNode()) {
                if (!moved.containsKey(other)) {
                    String name = "part" + moved.size();
                    moved.put(other, "#/x-shared/" + name);
                    open.push(target(other).deepCopy());
                    file.withObjectProperty("x-shared").set(name, open.element());
                }
                referrer.put("$ref", moved.get(other));
            }
            node.forEach(open::push);
            // Any text, because the mappings of discriminators have references too.
            Matcher reference = COMPONENT.matcher(node.isString() ? node.asString("") : "");
            if (reference.matches()) {
                JsonPointer pointer = JsonPointer.compile(reference.group(1) + "/" + reference.group(2));
                JsonNode target = root.at(pointer);
                if (!target.isMissingNode() && seen.add(pointer.toString())) {
                    open.push(target.deepCopy());
                    file.withObject(pointer.head()).set(pointer.last().getMatchingProperty(), open.element());
                }
            }
        }
    }
}
