package io.weir.policy.graphql;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.policy.graphql.GraphqlProblems.GraphqlRejection;
import io.weir.policy.graphql.QueryReader.ParsedQuery;
import io.weir.policy.graphql.decide.GraphqlOperation;
import io.weir.policy.graphql.decide.GraphqlSelection.ItemCount;
import io.weir.policy.graphql.decide.GraphqlSelection.ItemCount.Variable;
import io.weir.policy.graphql.decide.QueryLimits;
import io.weir.policy.graphql.decide.QueryLimits.Request;
import io.weir.policy.graphql.decide.QueryLimits.TooCostly;
import io.weir.policy.graphql.decide.QueryLimits.TooDeep;
import io.weir.policy.graphql.decide.QueryLimits.Verdict;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Resolves a request's operations and checks them against the limits. Thread-safe, without I/O. */
final class QueryChecker {
    private final QueryCache queries;
    private final PersistedQueries persisted;
    private final QueryLimits limits;
    private final Set<String> lists;

    QueryChecker(QueryCache queries, PersistedQueries persisted, QueryLimits limits, Set<String> lists) {
        this.queries = queries;
        this.persisted = persisted;
        this.limits = limits;
        this.lists = lists;
    }

    /**
     * The result of a check.
     *
     * @param operations the requested operations, except those only the backend can resolve
     * @param texts per request, the query to send to the backend; null keeps the original
     */
    record Found(List<GraphqlOperation> operations, List<@Nullable String> texts) {
        boolean replaces() {
            return texts.stream().anyMatch(text -> text != null);
        }
    }

    /**
     * Returns null if a query must first be parsed on a worker.
     *
     * @param thorough whether parsing is allowed
     */
    @Nullable
    Found check(List<GraphqlRequest> requests, boolean thorough) throws GraphqlRejection {
        List<Request> asked = new ArrayList<>(requests.size());
        List<@Nullable String> texts = new ArrayList<>(requests.size());
        for (GraphqlRequest request : requests) {
            String known = persistedText(request);
            texts.add(known);
            String text = known == null ? request.query() : known;
            if (text != null) {
                ParsedQuery query = thorough ? queries.read(text) : queries.cached(text);
                if (query == null) {
                    return null;
                }
                GraphqlOperation operation = query.operation(request.operationName());
                asked.add(new Request(operation, new GivenVariables(request.variables(), lists)));
            }
        }
        reject(limits.check(asked));
        return new Found(asked.stream().map(Request::operation).toList(), texts);
    }

    /** The persisted query that the request names; null if it has its own text or is left to the backend. */
    private @Nullable String persistedText(GraphqlRequest request) throws GraphqlRejection {
        String query = request.query();
        String hash = request.hash();
        if (query != null) {
            ownText(query, hash);
            return null;
        }
        String id = request.id();
        String text = id != null ? persisted.withId(id) : hash == null ? null : persisted.withHash(hash);
        if (text == null && (id != null || !persisted.automatic())) {
            throw new GraphqlRejection(GraphqlProblems.unknown(GraphqlProblems.NOT_FOUND));
        }
        return text;
    }

    private void ownText(String query, @Nullable String hash) throws GraphqlRejection {
        if (persisted.only() && persisted.of(query) == null) {
            throw new GraphqlRejection(GraphqlProblems.unknown("PersistedQueryOnly"));
        }
        if (hash != null && !hash.equalsIgnoreCase(Sha256.hex(query))) {
            throw GraphqlRejection.request("sha256Hash does not match the query");
        }
    }

    private void reject(Verdict verdict) throws GraphqlRejection {
        Problem limit = GraphqlProblems.LIMITS;
        switch (verdict) {
            case QueryLimits.Introspection _ -> throw new GraphqlRejection(GraphqlProblems.INTROSPECTION);
            case TooDeep deep -> {
                String why = "The query has depth " + deep.depth() + "; the limit is " + limits.depth() + " levels";
                throw new GraphqlRejection(GraphqlProblems.because(limit, why));
            }
            case TooCostly costly -> {
                String why = "The query costs " + costly.cost() + "; at most " + limits.cost() + " is allowed";
                throw new GraphqlRejection(GraphqlProblems.because(limit, why));
            }
            case QueryLimits.Good _ -> {}
        }
    }

    /** The variables of one request. Each is scanned once, however often the query uses it. */
    static final class GivenVariables implements ItemCount.Variables {
        private static final long NOT_GIVEN = -1;

        private final Map<Variable, Long> known = new HashMap<>();
        private final @Nullable JsonNode values;
        private final Set<String> lists;

        GivenVariables(@Nullable JsonNode values, Set<String> lists) {
            this.values = values;
            this.lists = lists;
        }

        @Override
        public long items(Variable variable) {
            Long before = known.get(variable);
            if (before == null) {
                before = look(variable);
                known.put(variable, before);
            }
            return before;
        }

        private long look(Variable variable) {
            JsonNode value = values == null ? null : values.get(variable.name());
            if (value == null) {
                return NOT_GIVEN;
            }
            return Math.max(variable.number() ? number(value) : 0, within(value));
        }

        /** Also counts other values that a backend may coerce to a number. */
        private static long number(JsonNode value) {
            if (value.isNumber()) {
                return (long) Math.ceil(value.numberValue().doubleValue());
            }
            return value.isString() ? ofText(value.stringValue()) : 0;
        }

        private static long ofText(String text) {
            try {
                return (long) Math.ceil(Double.parseDouble(text));
            } catch (NumberFormatException none) {
                return 0;
            }
        }

        private long within(JsonNode value) {
            long max = 0;
            for (Map.Entry<String, JsonNode> member : value.properties()) {
                long own = lists.contains(member.getKey()) ? number(member.getValue()) : 0;
                max = Math.max(max, Math.max(own, within(member.getValue())));
            }
            if (value.isArray()) {
                for (JsonNode item : value) {
                    max = Math.max(max, within(item));
                }
            }
            return max;
        }
    }

    /** Caches a policy's parsed queries, since clients repeat the same few. Thread-safe. */
    static final class QueryCache {
        /** Capacity in characters of query text. The parsed form is a few times larger. */
        private static final long MAX_TEXT = 4L << 20;

        private final QueryReader reader;
        private final PersistedQueries persisted;
        private final Cache<String, Known> cached = Caffeine.newBuilder()
                .maximumWeight(MAX_TEXT)
                .weigher((String text, Known _) -> 100 + text.length())
                .build();

        QueryCache(QueryReader reader, PersistedQueries persisted) {
            this.reader = reader;
            this.persisted = persisted;
        }

        /** Exactly one component is set. */
        private record Known(
                @Nullable ParsedQuery query, @Nullable Problem refused) {}

        /** Null if not cached. */
        @Nullable
        ParsedQuery cached(String text) throws GraphqlRejection {
            ParsedQuery declared = persisted.of(text);
            if (declared != null) {
                return declared;
            }
            Known before = cached.getIfPresent(text);
            return before == null ? null : unwrap(before);
        }

        /** Slow; call on a worker. */
        ParsedQuery read(String text) throws GraphqlRejection {
            ParsedQuery before = cached(text);
            if (before != null) {
                return before;
            }
            Known now = attempt(text);
            cached.put(text, now);
            return unwrap(now);
        }

        private Known attempt(String text) {
            try {
                return new Known(reader.read(text), null);
            } catch (GraphqlRejection e) {
                return new Known(null, e.problem());
            }
        }

        private static ParsedQuery unwrap(Known known) throws GraphqlRejection {
            ParsedQuery query = known.query;
            if (query != null) {
                return query;
            }
            Problem refused = known.refused;
            throw refused == null
                    ? GraphqlRejection.request("The query cannot be parsed")
                    : new GraphqlRejection(refused);
        }
    }
}
