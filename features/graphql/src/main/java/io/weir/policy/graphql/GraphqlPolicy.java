package io.weir.policy.graphql;

import io.weir.config.model.JsonSource;
import io.weir.config.model.Policy;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Limits GraphQL requests.
 *
 * @param bodyBytes larger bodies are rejected
 * @param depth maximum field nesting
 * @param tokens maximum lexical tokens per query
 * @param cost maximum total cost per request
 * @param fieldCosts by field name; the default is 1
 * @param lists list-size arguments, which multiply the cost of a field and its children
 * @param introspection whether {@code __schema} and {@code __type} are allowed
 * @param batch maximum operations per request
 */
public record GraphqlPolicy(
        String name,
        int bodyBytes,
        int depth,
        int tokens,
        int cost,
        Map<String, Integer> fieldCosts,
        List<String> lists,
        boolean introspection,
        int batch,
        Optional<Persisted> persisted)
        implements Policy {
    public static final int BODY_BYTES = 64 * 1024;
    public static final int DEPTH = 15;
    public static final int TOKENS = 5_000;
    public static final int COST = 5_000;
    public static final List<String> LISTS = List.of("first", "last", "limit");

    public GraphqlPolicy {
        fieldCosts = Collections.unmodifiableMap(new LinkedHashMap<>(fieldCosts));
        lists = List.copyOf(lists);
    }

    /**
     * Persisted queries.
     *
     * @param queries a JSON object of queries by id
     * @param only whether other queries are rejected
     * @param automatic whether unknown hashes are forwarded to the backend
     */
    public record Persisted(JsonSource queries, boolean only, boolean automatic) {}
}
