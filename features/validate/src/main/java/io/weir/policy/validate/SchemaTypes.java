package io.weir.policy.validate;

import io.weir.config.model.EnumNames;
import io.weir.policy.validate.ContractErrors.SchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Determines the types that a schema declares. Runs after {@link SchemaChecker}, so references are acyclic. */
final class SchemaTypes {
    private final JsonNode document;

    SchemaTypes(JsonNode document) {
        this.document = document;
    }

    /** @throws SchemaException if it declares none */
    Set<String> of(String pointer) throws SchemaException {
        Set<String> types = find(pointer);
        if (types == null) {
            throw new SchemaException(pointer, "does not declare its type");
        }
        if (types.size() > 1 && types.contains("array")) {
            types.remove("null");
        }
        return types;
    }

    /** The pointer to an array's item schema. */
    String items(String pointer) throws SchemaException {
        JsonNode schema = Pointers.find(document, pointer);
        if (schema != null && schema.has("items")) {
            return Pointers.child(pointer, "items");
        }
        if (schema != null && schema.has("$ref")) {
            return items(schema.get("$ref").asString("").substring(1));
        }
        for (String part : parts(pointer)) {
            Set<String> types = find(part);
            if (types != null && types.contains("array")) {
                return items(part);
            }
        }
        throw new SchemaException(pointer, "does not declare the type of its items");
    }

    /** The schemas that one is combined from. */
    private List<String> parts(String pointer) {
        List<String> parts = new ArrayList<>();
        if (Pointers.find(document, pointer) instanceof ObjectNode schema) {
            for (String keyword : List.of("allOf", "anyOf", "oneOf")) {
                for (int i = 0; i < schema.path(keyword).size(); i++) {
                    parts.add(Pointers.child(Pointers.child(pointer, keyword), i));
                }
            }
            if (isNullable(schema)) {
                parts.add(Pointers.child(pointer, "else"));
            }
        }
        return parts;
    }

    /** Whether it has the form that {@link OpenApiSchemas} gives a nullable combination. */
    static boolean isNullable(ObjectNode schema) {
        return schema.path("if").path("type").asString("").equals("null");
    }

    /** Null if it declares none. */
    @Nullable
    Set<String> find(String pointer) {
        if (!(Pointers.find(document, pointer) instanceof ObjectNode schema)) {
            return null;
        }
        JsonNode type = schema.get("type");
        if (type != null) {
            Set<String> types = new TreeSet<>();
            if (type.isArray()) {
                type.forEach(one -> types.add(one.asString("null")));
            } else {
                types.add(type.asString(""));
            }
            return types;
        }
        if (isNullable(schema)) {
            return find(Pointers.child(pointer, "else"));
        }
        Set<String> referred =
                schema.has("$ref") ? find(schema.get("$ref").asString("").substring(1)) : null;
        Set<String> all = narrowest(schema, pointer, referred);
        if (all != null) {
            return all;
        }
        Set<String> either = either(schema, pointer);
        return either != null ? either : listed(schema);
    }

    private static @Nullable Set<String> listed(ObjectNode schema) {
        Set<String> types = new TreeSet<>();
        for (JsonNode value : schema.path("enum")) {
            types.add(type(value));
        }
        if (schema.has("const")) {
            types.add(type(schema.get("const")));
        }
        return types.isEmpty() ? null : types;
    }

    private static String type(JsonNode value) {
        return EnumNames.of(value.getNodeType());
    }

    private @Nullable Set<String> narrowest(ObjectNode schema, String pointer, @Nullable Set<String> referred) {
        Set<String> found = referred;
        for (int i = 0; i < schema.path("allOf").size(); i++) {
            Set<String> one = find(Pointers.child(Pointers.child(pointer, "allOf"), i));
            found = one != null && (found == null || found.size() > one.size()) ? one : found;
        }
        return found;
    }

    private @Nullable Set<String> either(ObjectNode schema, String pointer) {
        String keyword = schema.has("anyOf") ? "anyOf" : "oneOf";
        Set<String> found = null;
        for (int i = 0; i < schema.path(keyword).size(); i++) {
            Set<String> one = find(Pointers.child(Pointers.child(pointer, keyword), i));
            if (one == null) {
                return null;
            }
            found = found == null ? new TreeSet<>() : found;
            found.addAll(one);
        }
        return found;
    }
}
