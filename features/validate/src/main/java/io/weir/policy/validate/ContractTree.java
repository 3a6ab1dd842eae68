package io.weir.policy.validate;

import io.weir.policy.validate.ContractErrors.SchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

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

    static ContractTree of(ObjectNode root, ContractErrors faults) throws SchemaException {
        String version = root.path("openapi").asString("");
        boolean swagger =
                !root.has("openapi") && root.path("swagger").asString("").matches("2(\\.0)?");
        if (!swagger && !version.matches("3\\.[012](\\..*)?")) {
            throw new SchemaException("/openapi", "is not OpenAPI 3.0 to 3.2, and there is no swagger: \"2.0\"");
        }
        JsonNode dialect = root.get("jsonSchemaDialect");
        if (dialect != null && !DIALECTS.contains(dialect.asString(""))) {
            faults.warn("/jsonSchemaDialect", "is not supported; schemas are read as JSON Schema 2020-12");
        }
        return new ContractTree(root, swagger || version.startsWith("3.0"));
    }

    boolean isSwagger() {
        return !root.has("openapi");
    }

    /** Before 3.1, a reference stands alone. Many descriptions still write these keywords beside one, and mean them. */
    void dropIgnoredSiblings(ObjectNode schema) {
        if (older && schema.has("$ref")) {
            schema.retain("$ref", "readOnly", "nullable", "x-nullable");
        }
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
            at = target(reference.asString(""), Pointers.child(at, "$ref"));
        }
        throw new SchemaException(pointer, "is a circular reference");
    }

    private String target(String reference, String pointer) throws SchemaException {
        String target = Pointers.of(reference);
        if (target == null) {
            throw new SchemaException(pointer, "is an external reference");
        }
        if (Pointers.find(root, target) == null) {
            throw new SchemaException(pointer, "cannot be resolved");
        }
        return target;
    }

    /** The objects of a list, following references. Those that cannot be read are left out with a warning. */
    List<Place> items(Place place, String field, ContractErrors faults) {
        JsonNode list = place.node().path(field);
        String pointer = Pointers.child(place.pointer(), field);
        List<Place> places = new ArrayList<>();
        if (!list.isMissingNode() && !list.isNull() && !list.isArray()) {
            faults.unchecked(pointer, "is not a list");
        }
        for (int i = 0; list.isArray() && i < list.size(); i++) {
            String item = Pointers.child(pointer, i);
            faults.tolerate(() -> places.add(follow(item)));
        }
        return places;
    }

    /** Makes schemas ready to be compiled. */
    void review(List<String> schemas, ContractErrors faults) throws SchemaException {
        new OpenApiSchemas(this, faults).rewrite(schemas);
        SchemaChecker review = new SchemaChecker(root, faults);
        for (String pointer : schemas) {
            review.schema(pointer);
        }
        review.end();
    }
}
