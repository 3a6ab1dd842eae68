package io.weir.policy.graphql;

import io.weir.config.model.JsonSource;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.Mistakes;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.ValueParsers;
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
                (int) fields.size("max-body", GraphqlPolicy.BODY_BYTES, 1024, 16 << 20),
                fields.integer("max-depth", GraphqlPolicy.DEPTH, 1, 200),
                fields.integer("max-tokens", GraphqlPolicy.TOKENS, 10, 100_000),
                fields.integer("max-cost", GraphqlPolicy.COST, 1, Integer.MAX_VALUE),
                costs(fields),
                fields.has("lists") ? fields.words("lists", WORD, GraphqlPolicyReader::word) : GraphqlPolicy.LISTS,
                fields.flag("introspection", false),
                fields.integer("batch", 1, 1, 100),
                fields.child("persisted", "a mapping such as { queries: \"file:queries.json\" }")
                        .map(GraphqlPolicyReader::persisted));
        fields.end();
        return policy;
    }

    private static Map<String, Integer> costs(MappingReader fields) {
        Mistakes mistakes = fields.mistakes();
        Map<String, Integer> costs = new LinkedHashMap<>();
        fields.pairs("field-costs", "a mapping such as { search: 50 }", (name, value, place) -> {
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
        SyntaxNode queries = fields.tree("queries");
        if (queries == null) {
            fields.missing("queries", SOURCE);
        }
        GraphqlPolicy.Persisted persisted = new GraphqlPolicy.Persisted(
                queries == null ? NOTHING : fields.jsonSource("queries", queries),
                fields.flag("only", false),
                fields.flag("automatic", false));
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
