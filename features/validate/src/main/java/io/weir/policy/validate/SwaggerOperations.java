package io.weir.policy.validate;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Gives the parameters and bodies of Swagger 2.0 the form of OpenAPI 3. Changes the description in place. */
final class SwaggerOperations {
    private static final String FORM = "application/x-www-form-urlencoded";

    /** All other fields of a parameter are keywords of its schema. */
    private static final List<String> OWN_FIELDS =
            List.of("name", "in", "required", "allowEmptyValue", "collectionFormat");

    private SwaggerOperations() {}

    /**
     * Adds the operation's {@code requestBody}, and returns the parameters that are not part of it.
     *
     * @param parameters those of the path, then those of the operation
     */
    static List<ContractTree.Place> upgrade(
            ObjectNode root, ObjectNode operation, List<ContractTree.Place> parameters) {
        List<String> types = new ArrayList<>();
        (operation.has("consumes") ? operation : root).path("consumes").forEach(type -> types.add(type.asString("")));
        List<ContractTree.Place> others = new ArrayList<>();
        for (ContractTree.Place place : parameters) {
            switch (place.node().path("in").asString("")) {
                case "body" -> body(operation, place, types.isEmpty() ? List.of("application/json") : types);
                case "formData" -> field(operation, place.node(), types);
                default -> {
                    parameter(place.node());
                    others.add(place);
                }
            }
        }
        return others;
    }

    private static void body(ObjectNode operation, ContractTree.Place parameter, List<String> types) {
        ObjectNode content = operation
                .putObject("requestBody")
                .put("required", parameter.node().path("required").asBoolean(false))
                .putObject("content");
        JsonNode schema = parameter.node().path("schema");
        for (String type : types) {
            ObjectNode media = content.putObject(type);
            if (schema.isObject()) {
                media.set("schema", schema.deepCopy());
            }
        }
    }

    private static void field(ObjectNode operation, ObjectNode parameter, List<String> consumed) {
        List<String> forms = consumed.stream()
                .filter(type -> type.startsWith(FORM) || type.startsWith("multipart/"))
                .toList();
        ObjectNode body = operation.withObjectProperty("requestBody");
        String name = parameter.path("name").asString("");
        for (String type : forms.isEmpty() ? List.of(FORM, "multipart/form-data") : forms) {
            ObjectNode media = body.withObjectProperty("content").withObjectProperty(type);
            ObjectNode schema = media.withObjectProperty("schema").put("type", "object");
            schema.withObjectProperty("properties").set(name, schema(parameter));
            if (parameter.path("required").asBoolean(false)) {
                body.put("required", true);
                schema.withArrayProperty("required").add(name);
            }
            if (isArray(parameter) && !collectionFormat(parameter).equals("multi")) {
                media.withObjectProperty("encoding").putObject(name).put("explode", false);
            }
        }
    }

    private static void parameter(ObjectNode parameter) {
        if (parameter.has("schema")) {
            return;
        }
        parameter.set("schema", schema(parameter));
        String format = collectionFormat(parameter);
        parameter.put("explode", format.equals("multi"));
        if (isArray(parameter) && !format.matches("csv|multi")) {
            parameter.put("style", format);
        }
    }

    private static ObjectNode schema(ObjectNode parameter) {
        return parameter.deepCopy().remove(OWN_FIELDS);
    }

    private static boolean isArray(ObjectNode parameter) {
        return parameter.path("type").asString("").equals("array");
    }

    private static String collectionFormat(ObjectNode parameter) {
        return parameter.path("collectionFormat").asString("csv");
    }
}
