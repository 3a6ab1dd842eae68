package io.weir.policy.validate;

import io.weir.config.json.BoundedJsonParser.JsonNumber;
import io.weir.config.model.EnumNames;
import io.weir.policy.validate.ContractErrors.SchemaException;
import io.weir.protocol.http.Problem.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * An operation's parameter. Its text is interpreted according to the types that the schema allows.
 *
 * @param exploded array items are separate parameters instead of comma-separated
 * @param types the allowed types; for an array, of its {@code items}
 * @param array whether the schema allows an array
 * @param itemsLackCommas whether it is an array of which no valid item contains a comma
 */
record OpenApiParameter(
        In in,
        String name,
        boolean required,
        boolean exploded,
        boolean mayBeEmpty,
        Set<String> types,
        boolean array,
        boolean itemsLackCommas,
        BodySchema schema) {
    private static final String TOO_COSTLY = "is too costly to validate";

    enum In {
        PATH,
        QUERY,
        HEADER,
        COOKIE
    }

    /**
     * @param texts decoded, and already split if the array is not exploded; null if they are not correctly encoded
     * @param maxSteps see {@link ValidationBudget}
     */
    List<Fault> check(@Nullable List<String> texts, long maxSteps) {
        if (texts == null) {
            return List.of(fault("", "is not correctly encoded"));
        }
        if (texts.isEmpty()) {
            return required ? List.of(fault("", "is required")) : List.of();
        }
        if (mayBeEmpty && texts.size() == 1 && texts.getFirst().isEmpty()) {
            return List.of();
        }
        if (array) {
            ArrayNode items = JsonNodeFactory.instance.arrayNode(texts.size());
            texts.forEach(text -> items.add(TextValue.candidates(text, types).getFirst()));
            return faults(items, maxSteps);
        }
        if (texts.size() > 1) {
            return List.of(fault("", "appears more than once"));
        }
        List<Fault> found = List.of();
        for (JsonNode candidate : TextValue.candidates(texts.getFirst(), types)) {
            found = faults(candidate, maxSteps);
            if (found.isEmpty() || isTooCostly(found)) {
                return found;
            }
        }
        return found;
    }

    /** Whether this result of {@link #check} decides nothing. */
    static boolean isTooCostly(List<Fault> faults) {
        return !faults.isEmpty() && faults.getFirst().detail().equals(TOO_COSTLY);
    }

    private List<Fault> faults(JsonNode value, long maxSteps) {
        List<Fault> found = schema.check(value, maxSteps);
        if (found == null) {
            return List.of(fault("", TOO_COSTLY));
        }
        return found.stream().map(inner -> fault(inner.place(), inner.detail())).toList();
    }

    private Fault fault(String pointer, String detail) {
        return new Fault(Fault.In.PARAMETER, EnumNames.of(in) + ":" + name + pointer, detail);
    }

    /** Reads parameters of a description. */
    static final class ParameterReader {
        /** OpenAPI, Parameter Object: definitions of these headers are ignored. */
        private static final Set<String> IGNORED_HEADERS = Set.of("accept", "content-type", "authorization");

        private static final Set<String> PLAIN = Set.of("string", "number", "integer", "boolean", "null");

        private ParameterReader() {}

        /** A parameter before its schema is compiled. */
        record Draft(
                OpenApiParameter.In in,
                String name,
                boolean required,
                boolean exploded,
                boolean mayBeEmpty,
                String schema) {

            OpenApiParameter compile(JsonNode document, SchemaCompiler compiler) throws SchemaException {
                SchemaTypes types = new SchemaTypes(document);
                Set<String> own = types.of(schema);
                boolean array = own.contains("array");
                Set<String> plain = array ? types.of(types.items(schema)) : own;
                boolean mixed = array && (own.size() > 1 || plain.size() > 1);
                if (mixed || !PLAIN.containsAll(plain)) {
                    throw new SchemaException(
                            schema,
                            "has the types " + own + (array ? " of " + plain : "")
                                    + ", which are not supported for parameters");
                }
                if (array && in == OpenApiParameter.In.COOKIE && exploded) {
                    throw new SchemaException(schema, "is an array in a cookie, which needs explode: false");
                }
                boolean itemsLackCommas = array
                        && (!plain.isEmpty() && !plain.contains("string")
                                || CommaFreeTexts.only(document, types.items(schema)));
                return new OpenApiParameter(
                        in, name, required, exploded, mayBeEmpty, plain, array, itemsLackCommas, compiler.at(schema));
            }
        }

        /** Empty for ignored headers. */
        static Optional<Draft> read(ContractTree.Place place) throws SchemaException {
            ObjectNode node = place.node();
            String name = node.path("name").asString("");
            OpenApiParameter.In in = in(node.path("in").asString(""), Pointers.child(place.pointer(), "in"));
            if (name.isEmpty()) {
                throw new SchemaException(place.pointer(), "has no name");
            }
            if (in == OpenApiParameter.In.HEADER && IGNORED_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                return Optional.empty();
            }
            if (!node.path("schema").isContainer() && !node.path("schema").isBoolean()) {
                throw new SchemaException(place.pointer(), "has no schema");
            }
            boolean form = in == OpenApiParameter.In.QUERY || in == OpenApiParameter.In.COOKIE;
            String usual = form ? "form" : "simple";
            if (!node.path("style").asString(usual).equals(usual)) {
                throw new SchemaException(Pointers.child(place.pointer(), "style"), "is not " + usual);
            }
            boolean required =
                    in == OpenApiParameter.In.PATH || node.path("required").asBoolean(false);
            return Optional.of(new Draft(
                    in,
                    name,
                    required,
                    form && node.path("explode").asBoolean(true),
                    in == OpenApiParameter.In.QUERY
                            && node.path("allowEmptyValue").asBoolean(false),
                    Pointers.child(place.pointer(), "schema")));
        }

        private static OpenApiParameter.In in(String text, String pointer) throws SchemaException {
            return switch (text) {
                case "path" -> OpenApiParameter.In.PATH;
                case "query" -> OpenApiParameter.In.QUERY;
                case "header" -> OpenApiParameter.In.HEADER;
                case "cookie" -> OpenApiParameter.In.COOKIE;
                default -> throw new SchemaException(pointer, "is not path, query, header or cookie");
            };
        }
    }

    /** Converts parameter and form strings to the types that their schema allows. */
    static final class TextValue {
        private TextValue() {}

        /** The possible values, most likely first; never empty. */
        static List<JsonNode> candidates(String text, Set<String> types) {
            List<JsonNode> found = new ArrayList<>(2);
            JsonNode number = types.contains("number") || types.contains("integer") ? number(text) : null;
            if (number != null) {
                found.add(number);
            }
            if (types.contains("boolean") && (text.equals("true") || text.equals("false"))) {
                found.add(BooleanNode.valueOf(text.equals("true")));
            }
            if (types.contains("null") && text.isEmpty()) {
                found.add(NullNode.instance);
            }
            if (types.contains("string") || found.isEmpty()) {
                found.add(StringNode.valueOf(text));
            }
            return found;
        }

        /** A bounded number (RFC 8259 §6), or null. */
        private static @Nullable JsonNode number(String text) {
            return JsonNumber.isValid(text, Integer.MAX_VALUE) ? JsonNumber.of(text) : null;
        }
    }
}
