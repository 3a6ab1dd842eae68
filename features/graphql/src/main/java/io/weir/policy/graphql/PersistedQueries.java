package io.weir.policy.graphql;

import io.weir.policy.api.FilterContext;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.support.ContractSource;
import io.weir.policy.graphql.GraphqlProblems.GraphqlRejection;
import io.weir.policy.graphql.QueryReader.ParsedQuery;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.value.Charsets;
import io.weir.protocol.http.value.PercentEncoding;
import io.weir.protocol.http.value.QueryParameter;
import io.weir.protocol.json.DataFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A policy's persisted queries, by id and by hash. Immutable. */
final class PersistedQueries {
    private final Map<String, String> textById = new HashMap<>();
    private final Map<String, String> textByHash = new HashMap<>();
    private final Map<String, ParsedQuery> byText = new HashMap<>();
    private final boolean only;
    private final boolean automatic;

    private PersistedQueries(boolean only, boolean automatic) {
        this.only = only;
        this.automatic = automatic;
    }

    /** @throws io.weir.policy.api.StagingException when one of them is none */
    static PersistedQueries of(GraphqlPolicy policy, QueryReader reader, PolicyModule.Gateway gateway) {
        return policy.persisted()
                .map(persisted -> ContractSource.compiled(
                        gateway, policy.name(), persisted.queries(), PersistedQueries.class, policy, source -> {
                            PersistedQueries queries = new PersistedQueries(persisted.only(), persisted.automatic());
                            queries.add(source, reader);
                            return queries;
                        }))
                .orElseGet(() -> new PersistedQueries(false, false));
    }

    private void add(ContractSource source, QueryReader reader) {
        ObjectNode tree = source.tree();
        for (Map.Entry<String, JsonNode> entry : tree.properties()) {
            String id = entry.getKey();
            String text = entry.getValue().stringValue(null);
            if (text == null) {
                throw source.refused(": \"" + id + "\" is not the text of a query");
            }
            try {
                byText.put(text, reader.read(text));
            } catch (GraphqlRejection e) {
                String why = e.problem().title() + ": " + e.problem().detail();
                throw source.refused(": \"" + id + "\": " + why);
            }
            textById.put(id, text);
            textByHash.put(Sha256.hex(text), text);
        }
    }

    /** Whether other queries are rejected. */
    boolean only() {
        return only;
    }

    /** Whether unknown hashes are forwarded to the backend. */
    boolean automatic() {
        return automatic;
    }

    /** The parsed query; null if the text is not persisted. */
    @Nullable
    ParsedQuery of(String text) {
        return byText.get(text);
    }

    /** Null if the id is unknown. */
    @Nullable
    String withId(String id) {
        return textById.get(id);
    }

    /** Null if the hash is unknown. */
    @Nullable
    String withHash(String hash) {
        String named = textByHash.get(hash.toLowerCase(Locale.ROOT));
        return named != null ? named : textById.get(hash);
    }

    /** Replaces persisted query references with their text, so that the backend needs no query store. */
    static final class QueryInliner {

        private QueryInliner() {}

        /** @param texts null for requests that have their own text */
        static void put(FilterContext exchange, List<@Nullable String> texts) {
            byte[] body = exchange.body().bytes();
            String first = texts.getFirst();
            if (exchange.head().method() == Method.GET && first != null) {
                // Otherwise a client could have the cache remove the text, by sending a parameter of the same name.
                exchange.request().removeQueryParameter("query");
                exchange.request()
                        .setTarget(
                                "GET",
                                exchange.request().path(),
                                query(exchange.request().query(), first));
            } else if (body != null) {
                String charset = GraphqlFilter.charset(exchange);
                exchange.body().replace(body(Objects.requireNonNull(Charsets.toUtf8(body, charset)), texts));
                if (!Charsets.isUtf8(charset)) {
                    exchange.request().setHeader(GraphqlFilter.TYPE, "application/json");
                }
            }
        }

        /** The body has already passed strict parsing. */
        private static byte[] body(byte[] body, List<@Nullable String> texts) {
            JsonNode root = DataFormat.JSON.decodeTree(body);
            for (int i = 0; i < texts.size(); i++) {
                String text = texts.get(i);
                if (text != null) {
                    put((ObjectNode) (root.isArray() ? root.get(i) : root), text);
                }
            }
            return DataFormat.JSON.bytes(root);
        }

        private static void put(ObjectNode request, String text) {
            request.put("query", text);
            request.remove("documentId");
            JsonNode extensions = request.get("extensions");
            if (extensions instanceof ObjectNode object) {
                object.remove("persistedQuery");
                if (object.isEmpty()) {
                    request.remove("extensions");
                }
            }
        }

        /** @param raw the current upstream query string */
        private static String query(String raw, String text) {
            List<String> pairs = new ArrayList<>();
            for (QueryParameter pair : QueryParameter.in(raw)) {
                String kept = kept(pair);
                if (!kept.isEmpty()) {
                    pairs.add(kept);
                }
            }
            pairs.add("query=" + encoded(text));
            return String.join("&", pairs);
        }

        /** Empty if the parameter is dropped. */
        private static String kept(QueryParameter pair) {
            String name = PercentEncoding.decode(pair.name(), true);
            if ("documentId".equals(name) || "query".equals(name)) {
                return "";
            }
            String value = "extensions".equals(name) ? PercentEncoding.decode(pair.value(), true) : null;
            return value == null || value.isEmpty() ? pair.raw() : extensions(value);
        }

        private static String extensions(String value) {
            ObjectNode extensions = (ObjectNode) DataFormat.JSON.decodeTree(value);
            extensions.remove("persistedQuery");
            return extensions.isEmpty() ? "" : "extensions=" + encoded(DataFormat.JSON.text(extensions));
        }

        /** Encodes as in RFC 3986, because a plus may be read literally. */
        private static String encoded(String text) {
            return PercentEncoding.encode(text, PercentEncoding.FORM);
        }
    }
}
