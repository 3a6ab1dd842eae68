package io.weir.policy.graphql;

import io.weir.config.model.JsonSource;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.Mistakes;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.ValueParsers;
import io.weir.config.parse.ValueType;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads {@code graphql}. */
final class GraphqlPolicyReader {
    private static final String WORD = "a GraphQL name (letters, digits and _)";
    private static final String COST = "a whole number from 0 to 1000000";
    private static final Pattern NAME = Pattern.compile("[_A-Za-z][_0-9A-Za-z]{0,199}");
    private static final int MAX_COST = 1_000_000;
    private static final String SOURCE = "file:PATH of a JSON object, or a mapping: queries by their ids";
    private static final JsonSource NOTHING = new JsonSource.Inline("{}");

    private GraphqlPolicyReader() {}

    static GraphqlPolicy read(String name, MappingReader fields) {
        GraphqlPolicy policy = new GraphqlPolicy(
                name,
                (int) fields.about("The largest request body.")
                        .size("max-body", GraphqlPolicy.BODY_BYTES, 1024, 16 << 20),
                fields.about("How deeply fields may be nested, including those in fragments.")
                        .integer("max-depth", GraphqlPolicy.DEPTH, 1, 200),
                fields.about("The most tokens that a query may have.")
                        .integer("max-tokens", GraphqlPolicy.TOKENS, 10, 100_000),
                fields.about("The highest [cost](reference/policies/graphql.md#cost) that a request may have.")
                        .integer("max-cost", GraphqlPolicy.COST, 1, Integer.MAX_VALUE),
                costs(fields),
                fields.about("The arguments that hold the number of requested items.")
                        .wordsOr("lists", ValueType.matching("name", NAME, WORD), GraphqlPolicy.LISTS),
                fields.about("Allows `__schema` and `__type`.").flag("introspection", false),
                fields.about("The most operations in one request, which is then a JSON array.")
                        .integer("batch", 1, 1, 100),
                fields.about("Queries that clients can refer to by an id.")
                        .child("persisted", "a mapping such as { queries: \"file:queries.json\" }")
                        .map(GraphqlPolicyReader::persisted));
        fields.end();
        return policy;
    }

    private static Map<String, Integer> costs(MappingReader fields) {
        Mistakes mistakes = fields.mistakes();
        Map<String, Integer> costs = new LinkedHashMap<>();
        fields.about("The costs of fields by their names, from 0 to 1000000."
                        + " Other fields cost 1, and `__typename` costs nothing.")
                .typedPairs(
                        "field-costs",
                        "a mapping such as { search: 50 }",
                        ValueType.integer(0, MAX_COST),
                        (name, value, place) -> {
                            Optional<Integer> cost = ValueParsers.integer(value, 0, MAX_COST);
                            if (word(name).isEmpty()) {
                                mistakes.add(place, "is not a GraphQL field name", WORD);
                            } else if (cost.isEmpty()) {
                                mistakes.add(place, "is not a valid cost", COST);
                            } else {
                                costs.put(name, cost.get());
                            }
                        });
        return costs;
    }

    private static GraphqlPolicy.Persisted persisted(MappingReader fields) {
        SyntaxNode queries = fields.about(
                        "The queries by their ids, or a file with them in JSON or YAML. Each node reads the"
                                + " file when a revision is prepared, and [after a change](reference/files.md).")
                .tree("queries");
        if (queries == null) {
            fields.missing("queries", SOURCE);
        }
        GraphqlPolicy.Persisted persisted = new GraphqlPolicy.Persisted(
                queries == null ? NOTHING : fields.jsonSource("queries", queries),
                fields.about("All other queries are rejected.").flag("only", false),
                fields.about("Hashes that are unknown here are forwarded to the"
                                + " backend. This cannot be combined with `only`.")
                        .flag("automatic", false));
        if (persisted.only() && persisted.automatic()) {
            fields.mistake("automatic", "cannot be combined with \"only\"", "one of them");
        }
        fields.end();
        return persisted;
    }

    private static Optional<String> word(String text) {
        return Optional.of(text).filter(name -> NAME.matcher(name).matches());
    }
}
