package io.weir.policy.graphql;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.policy.graphql.GraphqlRefusals.Refused;
import io.weir.policy.graphql.QueryReader.QueryText;
import io.weir.policy.graphql.decide.Operation;
import io.weir.policy.graphql.decide.QueryLimits;
import io.weir.policy.graphql.decide.QueryLimits.Asked;
import io.weir.policy.graphql.decide.QueryLimits.TooCostly;
import io.weir.policy.graphql.decide.QueryLimits.TooDeep;
import io.weir.policy.graphql.decide.QueryLimits.Verdict;
import io.weir.policy.graphql.decide.Selection.Items;
import io.weir.policy.graphql.decide.Selection.Items.Variable;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Resolves a request's operations and checks them against the limits. Thread-safe, without I/O. */
final class QueryChecker {
    private final Queries queries;
    private final PersistedQueries persisted;
    private final QueryLimits limits;
    private final Set<String> lists;

    QueryChecker(Queries queries, PersistedQueries persisted, QueryLimits limits, Set<String> lists) {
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
    record Found(List<Operation> operations, List<@Nullable String> texts) {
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
    Found examine(List<GraphqlRequest> requests, boolean thorough) throws Refused {
        List<Asked> asked = new ArrayList<>(requests.size());
        List<@Nullable String> texts = new ArrayList<>(requests.size());
        for (GraphqlRequest request : requests) {
            String known = known(request);
            texts.add(known);
            String text = known == null ? request.query() : known;
            if (text != null) {
                QueryText query = thorough ? queries.read(text) : queries.known(text);
                if (query == null) {
                    return null;
                }
                Operation operation = query.operation(request.operationName());
                asked.add(new Asked(operation, new GivenVariables(request.variables(), lists)));
            }
        }
        refuse(limits.judge(asked));
        return new Found(asked.stream().map(Asked::operation).toList(), texts);
    }

    /** The persisted query that the request names; null if it has its own text or is left to the backend. */
    private @Nullable String known(GraphqlRequest request) throws Refused {
        String query = request.query();
        String hash = request.hash();
        if (query != null) {
            ownText(query, hash);
            return null;
        }
        String id = request.id();
        String text = id != null ? persisted.withId(id) : hash == null ? null : persisted.withHash(hash);
        if (text == null && (id != null || !persisted.automatic())) {
            throw new Refused(GraphqlRefusals.unknown(GraphqlRefusals.NOT_FOUND));
        }
        return text;
    }

    private void ownText(String query, @Nullable String hash) throws Refused {
        if (persisted.only() && persisted.of(query) == null) {
            throw new Refused(GraphqlRefusals.unknown("PersistedQueryOnly"));
        }
        if (hash != null && !hash.equalsIgnoreCase(Sha256.hex(query))) {
            throw Refused.request("sha256Hash does not match the query");
        }
    }

    private void refuse(Verdict verdict) throws Refused {
        Problem limit = GraphqlRefusals.LIMITS;
        if (verdict instanceof QueryLimits.Introspection) {
            throw new Refused(GraphqlRefusals.INTROSPECTION);
        } else if (verdict instanceof TooDeep deep) {
            String why = "The query has depth " + deep.depth() + "; the limit is " + limits.depth() + " levels";
            throw new Refused(GraphqlRefusals.because(limit, why));
        } else if (verdict instanceof TooCostly costly) {
            String why = "The query costs " + costly.cost() + "; at most " + limits.cost() + " is allowed";
            throw new Refused(GraphqlRefusals.because(limit, why));
        }
    }

    /** The variables of one request. Each is scanned once, however often the query uses it. */
    static final class GivenVariables implements Items.Given {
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
                return (long) Math.ceil(value.doubleValue());
            }
            return value.isTextual() ? ofText(value.textValue()) : 0;
        }

        private static long ofText(String text) {
            try {
                return (long) Math.ceil(Double.parseDouble(text));
            } catch (NumberFormatException none) {
                return 0;
            }
        }

        private long within(JsonNode value) {
            long most = 0;
            for (Map.Entry<String, JsonNode> member : value.properties()) {
                long own = lists.contains(member.getKey()) ? number(member.getValue()) : 0;
                most = Math.max(most, Math.max(own, within(member.getValue())));
            }
            if (value.isArray()) {
                for (JsonNode item : value) {
                    most = Math.max(most, within(item));
                }
            }
            return most;
        }
    }

    /** Caches a policy's parsed queries, since clients repeat the same few. Thread-safe. */
    static final class Queries {
        /** Capacity in characters of query text. The parsed form is a few times larger. */
        private static final long MAX_TEXT = 4L << 20;

        private final QueryReader reader;
        private final PersistedQueries persisted;
        private final Cache<String, Known> known = Caffeine.newBuilder()
                .maximumWeight(MAX_TEXT)
                .weigher((String text, Known read) -> 100 + text.length())
                .build();

        Queries(QueryReader reader, PersistedQueries persisted) {
            this.reader = reader;
            this.persisted = persisted;
        }

        /** Exactly one component is set. */
        private record Known(@Nullable QueryText query, @Nullable Problem refused) {}

        /** Null if not cached. */
        @Nullable
        QueryText known(String text) throws Refused {
            QueryText declared = persisted.of(text);
            if (declared != null) {
                return declared;
            }
            Known before = known.getIfPresent(text);
            return before == null ? null : told(before);
        }

        /** Slow; call on a worker. */
        QueryText read(String text) throws Refused {
            QueryText before = known(text);
            if (before != null) {
                return before;
            }
            Known now = attempt(text);
            known.put(text, now);
            return told(now);
        }

        private Known attempt(String text) {
            try {
                return new Known(reader.read(text), null);
            } catch (Refused e) {
                return new Known(null, e.problem());
            }
        }

        private static QueryText told(Known known) throws Refused {
            QueryText query = known.query;
            if (query != null) {
                return query;
            }
            Problem refused = known.refused;
            throw refused == null ? Refused.request("The query cannot be parsed") : new Refused(refused);
        }
    }
}
