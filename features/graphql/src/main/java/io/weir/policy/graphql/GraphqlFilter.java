package io.weir.policy.graphql;

import io.weir.config.json.BoundedJsonParser;
import io.weir.config.json.JsonLimits;
import io.weir.config.model.EnumNames;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.graphql.GraphqlProblems.GraphqlRejection;
import io.weir.policy.graphql.PersistedQueries.QueryInliner;
import io.weir.policy.graphql.QueryChecker.Found;
import io.weir.policy.graphql.QueryChecker.QueryCache;
import io.weir.policy.graphql.QueryReader.FieldCosts;
import io.weir.policy.graphql.decide.GraphqlOperation;
import io.weir.policy.graphql.decide.QueryLimits;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Charsets;
import io.weir.protocol.http.value.MediaType;
import io.weir.protocol.http.value.PercentEncoding;
import io.weir.protocol.http.value.QueryParameter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Enforces limits on GraphQL over HTTP. Rejects ambiguous requests (duplicate names, a query in both body and URL),
 * because the backend might execute the one that was not checked.
 */
public final class GraphqlFilter implements Filter {
    /** Larger bodies are processed on a worker, to keep the event loop free. */
    private static final int SMALL = 16 * 1024;

    private static final HeaderName CODING = HeaderName.of("content-encoding");
    static final HeaderName TYPE = HeaderName.of("content-type");
    private static final int MAX_NAME_LENGTH = 100;
    private static final String UNKNOWN_OPERATION = "query (unknown)";

    private final GraphqlPolicy policy;
    private final JsonLimits json;
    private final QueryChecker examination;
    private final BoundedWork workers;

    public GraphqlFilter(GraphqlPolicy policy, PolicyModule.Gateway gateway, BoundedWork workers) {
        this.policy = policy;
        this.workers = workers;
        json = new JsonLimits(64, 10_000, 100_000, policy.bodyBytes(), 1_000, false);
        Set<String> lists = Set.copyOf(policy.lists());
        QueryReader reader = new QueryReader(policy.tokens(), new FieldCosts(policy.fieldCosts(), lists));
        PersistedQueries persisted = PersistedQueries.of(policy, reader, gateway);
        QueryLimits limits = new QueryLimits(policy.depth(), policy.cost(), policy.introspection());
        examination = new QueryChecker(new QueryCache(reader, persisted), persisted, limits, lists);
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        try {
            if (exchange.isUpgrade()) {
                throw new GraphqlRejection(GraphqlProblems.WEBSOCKET);
            }
            QueryMembers members = new QueryMembers(head.text(head.queryStart(), head.queryEnd()), json);
            if (head.method() == Method.GET) {
                return exchange.ifBody(
                        () -> deny(
                                exchange,
                                GraphqlRejection.request("A GET request must not have a body")
                                        .problem()),
                        () -> examine(exchange, () -> List.of(GraphqlRequest.of(members)), true));
            }
            checkPost(exchange, members);
        } catch (GraphqlRejection e) {
            return deny(exchange, e.problem());
        }
        Outcome collected = exchange.body().collect(policy.bodyBytes(), () -> go(exchange));
        return collected == Outcome.CONTINUE ? examine(exchange) : collected;
    }

    private void go(FilterContext exchange) {
        Outcome outcome = examine(exchange);
        if (outcome != Outcome.WAIT) {
            exchange.resume(outcome);
        }
    }

    private static void checkPost(FilterContext exchange, QueryMembers members) throws GraphqlRejection {
        if (exchange.head().method() != Method.POST) {
            exchange.response().addHeader("Allow", "GET, POST");
            throw new GraphqlRejection(GraphqlProblems.METHOD);
        }
        if (!members.isEmpty()) {
            throw GraphqlRejection.request("A part of the request is in the URL, and another in the body");
        }
        String coding = exchange.request().header(CODING);
        String field = exchange.request().header(TYPE);
        MediaType type = field == null ? null : MediaType.parse(field);
        boolean plain = coding == null || coding.equalsIgnoreCase("identity");
        if (!plain || type == null || !type.essence().equals("application/json") || !type.isJson()) {
            exchange.response()
                    .addHeader(plain ? "Accept" : "Accept-Encoding", plain ? "application/json" : "identity");
            throw new GraphqlRejection(GraphqlProblems.TYPE);
        }
    }

    private Outcome examine(FilterContext exchange) {
        byte[] body = exchange.body().bytes();
        if (body == null) {
            throw new IllegalStateException("the body was collected");
        }
        String charset = charset(exchange);
        return examine(exchange, () -> requests(body, charset), body.length <= SMALL);
    }

    /** Of a POST that has passed {@link #checkPost}. */
    static String charset(FilterContext exchange) {
        return Objects.requireNonNull(MediaType.parse(
                        Objects.requireNonNull(exchange.request().header(TYPE))))
                .charset();
    }

    /** Parses the request on demand, so that no tree is shared between threads. */
    private interface Source {
        List<GraphqlRequest> read() throws GraphqlRejection;
    }

    private Outcome examine(FilterContext exchange, Source source, boolean small) {
        try {
            Found found = small ? examination.check(source.read(), false) : null;
            if (found != null) {
                return conclude(exchange, found);
            }
        } catch (GraphqlRejection e) {
            return deny(exchange, e.problem());
        }
        boolean taken = workers.trySubmit(() -> work(exchange, source));
        return taken ? Outcome.WAIT : deny(exchange, GraphqlProblems.OVERLOADED);
    }

    private void work(FilterContext exchange, Source source) {
        try {
            Found found = examination.check(source.read(), true);
            if (found == null) {
                throw new IllegalStateException("a validated body cannot be read");
            }
            exchange.loop().execute(() -> exchange.resume(conclude(exchange, found)));
        } catch (GraphqlRejection e) {
            exchange.loop().execute(() -> exchange.resume(deny(exchange, e.problem())));
        }
    }

    private List<GraphqlRequest> requests(byte[] sent, String charset) throws GraphqlRejection {
        byte[] body = Charsets.toUtf8(sent, charset);
        if (body == null) {
            throw new GraphqlRejection(BoundedJsonParser.NOT_IN_CHARSET);
        }
        BoundedJsonParser.Result read = BoundedJsonParser.read(body, json, true);
        JsonNode root = read.tree();
        if (root instanceof ObjectNode object) {
            return List.of(GraphqlRequest.of(new GraphqlRequest.Body(object)));
        }
        if (root instanceof ArrayNode array && policy.batch() > 1) {
            return batch(array);
        }
        Problem refused = read.refused();
        throw refused != null ? new GraphqlRejection(refused) : GraphqlRejection.request("The body is not one object");
    }

    private List<GraphqlRequest> batch(ArrayNode array) throws GraphqlRejection {
        if (array.isEmpty() || array.size() > policy.batch()) {
            throw GraphqlRejection.request("A batch must have 1 to " + policy.batch() + " operations");
        }
        List<GraphqlRequest> requests = new ArrayList<>(array.size());
        for (JsonNode item : array) {
            if (!(item instanceof ObjectNode object)) {
                throw GraphqlRejection.request("One of the operations is not an object");
            }
            requests.add(GraphqlRequest.of(new GraphqlRequest.Body(object)));
        }
        return requests;
    }

    private static Outcome conclude(FilterContext exchange, Found found) {
        boolean get = exchange.head().method() == Method.GET;
        for (GraphqlOperation operation : found.operations()) {
            if (get && operation.kind() == GraphqlOperation.Kind.MUTATION) {
                exchange.response().addHeader("Allow", "POST");
                return deny(exchange, GraphqlProblems.METHOD);
            }
        }
        if (found.replaces()) {
            QueryInliner.put(exchange, found.texts());
        }
        exchange.log().operation(operationLabel(found.operations()));
        return Outcome.CONTINUE;
    }

    private static Outcome deny(FilterContext exchange, @Nullable Problem problem) {
        return exchange.deny(problem == null ? GraphqlProblems.REQUEST : problem);
    }

    /** Formats operation names for metrics and logs: {@code query Orders}. */
    private static String operationLabel(List<GraphqlOperation> operations) {
        if (operations.size() != 1) {
            return operations.isEmpty() ? UNKNOWN_OPERATION : "batch (several)";
        }
        GraphqlOperation one = operations.getFirst();
        String name = one.name().isEmpty() || one.name().length() > MAX_NAME_LENGTH ? "(none)" : one.name();
        return EnumNames.of(one.kind()) + ' ' + name;
    }

    /** Request members sent as query parameters (GraphQL over HTTP, §5.3.2). Each may occur once. */
    private static final class QueryMembers implements GraphqlRequest.Members {
        static final List<String> NAMES = List.of("query", "operationName", "variables", "extensions", "documentId");

        private final Map<String, String> values = new HashMap<>();
        private final JsonLimits limits;

        /** @param raw the query of the request, without the question mark */
        QueryMembers(String raw, JsonLimits limits) throws GraphqlRejection {
            this.limits = limits;
            for (QueryParameter pair : QueryParameter.in(raw)) {
                String name = PercentEncoding.decode(pair.name(), true);
                if (name == null) {
                    throw GraphqlRejection.request("A query parameter has a malformed name");
                }
                if (NAMES.contains(name)) {
                    put(name, PercentEncoding.decode(pair.value(), true));
                }
            }
        }

        private void put(String name, @Nullable String value) throws GraphqlRejection {
            if (value == null) {
                throw GraphqlRejection.request("The parameter " + name + " is not correctly encoded");
            }
            if (values.putIfAbsent(name, value) != null) {
                throw GraphqlRejection.request("The parameter " + name + " appears twice");
            }
        }

        boolean isEmpty() {
            return values.isEmpty();
        }

        @Override
        public @Nullable String text(String name) {
            String value = values.get(name);
            return value == null || value.isEmpty() ? null : value;
        }

        @Override
        public @Nullable JsonNode tree(String name) throws GraphqlRejection {
            String text = text(name);
            if (text == null) {
                return null;
            }
            JsonNode tree = BoundedJsonParser.read(text.getBytes(StandardCharsets.UTF_8), limits, true)
                    .tree();
            if (tree == null) {
                throw GraphqlRejection.request("The parameter " + name + " is not valid JSON");
            }
            return tree;
        }
    }
}
