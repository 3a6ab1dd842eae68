package io.weir.policy.validate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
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
    void review(List<String> schemas, Faults faults) throws SchemaException {
        if (older) {
            OlderSchemas translation = new OlderSchemas(root, faults);
            for (String pointer : schemas) {
                translation.translate(pointer);
            }
        }
        SchemaReview review = new SchemaReview(root, faults);
        for (String pointer : schemas) {
            review.schema(pointer);
        }
        review.end();
    }
}
