package io.weir.policy.validate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.policy.validate.ContractErrors.SchemaException;
import io.weir.policy.validate.SchemaChecker.Subschemas;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/** An OpenAPI description whose schemas are normalized to JSON Schema 2020-12. */
final class ContractTree {
    private static final Set<String> DIALECTS =
            Set.of("https://json-schema.org/draft/2020-12/schema", "https://spec.openapis.org/oas/3.1/dialect/base");
    private static final int MAX_REFERENCES = 16;

    private final ObjectNode root;
    private final boolean older;

    private ContractTree(ObjectNode root, boolean older) {
        this.root = root;
        this.older = older;
    }

    /** An object within the tree. */
    record Place(String pointer, ObjectNode node) {}

    static ContractTree of(ObjectNode root) throws SchemaException {
        String version = root.path("openapi").asText();
        if (!version.startsWith("3.0.") && !version.startsWith("3.1.")) {
            throw new SchemaException("/openapi", "is not OpenAPI 3.0 or 3.1");
        }
        JsonNode dialect = root.get("jsonSchemaDialect");
        if (dialect != null && !DIALECTS.contains(dialect.asText())) {
            throw new SchemaException("/jsonSchemaDialect", "is not JSON Schema 2020-12");
        }
        return new ContractTree(root, version.startsWith("3.0."));
    }

    ObjectNode root() {
        return root;
    }

    /** The object at the pointer, following {@code $ref}. */
    Place follow(String pointer) throws SchemaException {
        String at = pointer;
        for (int i = 0; i < MAX_REFERENCES; i++) {
            if (!(Pointers.find(root, at) instanceof ObjectNode object)) {
                throw new SchemaException(at, "is not an object");
            }
            JsonNode reference = object.get("$ref");
            if (reference == null) {
                return new Place(at, object);
            }
            at = target(reference.asText(), Pointers.child(at, "$ref"));
        }
        throw new SchemaException(pointer, "is a circular reference");
    }

    private String target(String reference, String pointer) throws SchemaException {
        String target = Pointers.of(reference);
        if (target == null) {
            throw new SchemaException(pointer, "is an external reference, which is not supported");
        }
        if (Pointers.find(root, target) == null) {
            throw new SchemaException(pointer, "cannot be resolved");
        }
        return target;
    }

    /** The objects of a list, following references; empty if the list is absent. */
    List<Place> items(Place place, String field) throws SchemaException {
        JsonNode list = place.node().path(field);
        String pointer = Pointers.child(place.pointer(), field);
        if (!list.isMissingNode() && !list.isArray()) {
            throw new SchemaException(pointer, "is not a list");
        }
        List<Place> places = new ArrayList<>();
        for (int i = 0; i < list.size(); i++) {
            places.add(follow(Pointers.child(pointer, i)));
        }
        return places;
    }

    /** Makes schemas ready to be compiled. */
    void review(List<String> schemas, ContractErrors faults) throws SchemaException {
        if (older) {
            OpenApi30Schemas translation = new OpenApi30Schemas(root, faults);
            for (String pointer : schemas) {
                translation.translate(pointer);
            }
        }
        SchemaChecker review = new SchemaChecker(root, faults);
        for (String pointer : schemas) {
            review.schema(pointer);
        }
        review.end();
    }

    /**
     * Translates OpenAPI 3.0 schemas to JSON Schema 2020-12: {@code nullable}, {@code exclusiveMinimum: true}, siblings of
     * {@code $ref} (ignored) and {@code readOnly} members (optional in requests). Keywords undefined in 3.0 are rejected as
     * ambiguous. Single use.
     */
    private static final class OpenApi30Schemas {
        private static final Set<String> KNOWN = Set.of(
                "title",
                "multipleOf",
                "maximum",
                "exclusiveMaximum",
                "minimum",
                "exclusiveMinimum",
                "maxLength",
                "minLength",
                "pattern",
                "maxItems",
                "minItems",
                "uniqueItems",
                "maxProperties",
                "minProperties",
                "required",
                "enum",
                "type",
                "allOf",
                "oneOf",
                "anyOf",
                "not",
                "items",
                "properties",
                "additionalProperties",
                "description",
                "format",
                "default",
                "nullable",
                "discriminator",
                "readOnly",
                "writeOnly",
                "xml",
                "externalDocs",
                "example",
                "deprecated");

        private final ObjectNode root;
        private final ContractErrors faults;
        private final Set<String> seen = new HashSet<>();
        private final Deque<String> waiting = new ArrayDeque<>();

        OpenApi30Schemas(ObjectNode root, ContractErrors faults) {
            this.root = root;
            this.faults = faults;
        }

        void translate(String pointer) {
            waiting.add(pointer);
            for (String next = waiting.poll(); next != null; next = waiting.poll()) {
                if (seen.add(next) && Pointers.find(root, next) instanceof ObjectNode schema) {
                    String at = next;
                    faults.attempt(() -> one(schema, at));
                }
            }
        }

        private void one(ObjectNode schema, String pointer) throws SchemaException {
            JsonNode reference = schema.get("$ref");
            if (reference != null) {
                if (schema.path("nullable").asBoolean()) {
                    faults.warn(pointer, "nullable is ignored next to $ref (OpenAPI 3.0), so null is rejected");
                }
                schema.retain("$ref");
                String target = Pointers.of(reference.asText());
                if (target != null) {
                    waiting.add(target);
                }
                return;
            }
            known(schema, pointer);
            exclusive(schema, "minimum", "exclusiveMinimum");
            exclusive(schema, "maximum", "exclusiveMaximum");
            optional(schema);
            nullable(schema, pointer);
            Subschemas.each(schema, pointer, (part, same) -> waiting.add(part));
        }

        private static void known(ObjectNode schema, String pointer) throws SchemaException {
            for (Iterator<String> names = schema.fieldNames(); names.hasNext(); ) {
                String name = names.next();
                if (!KNOWN.contains(name) && !name.startsWith("x-")) {
                    throw new SchemaException(Pointers.child(pointer, name), "is not a keyword of OpenAPI 3.0");
                }
            }
            if (schema.path("type").isArray()) {
                throw new SchemaException(
                        Pointers.child(pointer, "type"), "is a list, which OpenAPI 3.0 does not allow");
            }
        }

        private static void exclusive(ObjectNode schema, String bound, String keyword) {
            JsonNode exclusive = schema.get(keyword);
            if (exclusive != null && exclusive.isBoolean()) {
                JsonNode value = schema.get(bound);
                schema.remove(keyword);
                if (exclusive.booleanValue() && value != null) {
                    schema.remove(bound);
                    schema.set(keyword, value);
                }
            }
        }

        /** OpenAPI 3.0.3, Schema Object: it has an effect only together with {@code type}. */
        private void nullable(ObjectNode schema, String pointer) {
            JsonNode type = schema.get("type");
            if (schema.path("nullable").asBoolean()) {
                boolean listed = schema.has("enum") && !hasNull(schema.get("enum"));
                if (listed) {
                    faults.warn(pointer, "nullable with an enum that lacks null (OpenAPI 3.0): null is rejected");
                } else if (type == null && (schema.has("allOf") || schema.has("oneOf") || schema.has("anyOf"))) {
                    faults.warn(
                            pointer,
                            "nullable without type has no effect (OpenAPI 3.0): null is rejected if the sibling schemas reject it");
                }
            }
            if (schema.path("nullable").asBoolean() && type != null) {
                schema.putArray("type").add(type).add("null");
            }
            schema.remove("nullable");
        }

        private static boolean hasNull(JsonNode values) {
            for (JsonNode value : values) {
                if (value.isNull()) {
                    return true;
                }
            }
            return false;
        }

        /** "If the property is marked as readOnly being true and is in the required list, the required will take effect on the response only." */
        private void optional(ObjectNode schema) {
            if (!(schema.get("required") instanceof ArrayNode required)) {
                return;
            }
            for (int i = required.size() - 1; i >= 0; i--) {
                JsonNode member = schema.path("properties").path(required.get(i).asText());
                String target =
                        member.has("$ref") ? Pointers.of(member.get("$ref").asText()) : null;
                JsonNode meant = target == null ? member : Pointers.find(root, target);
                if (meant != null && meant.path("readOnly").asBoolean()) {
                    required.remove(i);
                }
            }
        }
    }
}
