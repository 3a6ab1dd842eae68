package io.weir.policy.graphql;

import io.weir.policy.graphql.GraphqlProblems.GraphqlRejection;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One requested operation (GraphQL over HTTP, §5).
 *
 * @param query null if the request names a persisted query
 * @param operationName null if the query has one operation
 * @param variables may be null
 * @param id the {@code documentId} of a persisted query, or null
 * @param hash the query's hex SHA-256 from {@code extensions.persistedQuery}, or null
 */
record GraphqlRequest(
        @Nullable String query,
        @Nullable String operationName,
        @Nullable JsonNode variables,
        @Nullable String id,
        @Nullable String hash) {

    /** @param member the request's members, from a JSON object or a query string */
    static GraphqlRequest of(Members member) throws GraphqlRejection {
        JsonNode persisted = object(member.tree("extensions"), "extensions");
        GraphqlRequest request = new GraphqlRequest(
                member.text("query"),
                member.text("operationName"),
                object(member.tree("variables"), "variables"),
                member.text("documentId"),
                persisted == null ? null : hash(persisted.get("persistedQuery")));
        if (request.query == null && request.id == null && request.hash == null) {
            throw GraphqlRejection.request("There is no query");
        }
        if (request.id != null && (request.query != null || request.hash != null)) {
            throw GraphqlRejection.request("documentId cannot be combined with query or persistedQuery");
        }
        return request;
    }

    private static @Nullable JsonNode object(@Nullable JsonNode value, String name) throws GraphqlRejection {
        if (value == null || value.isNull()) {
            return null;
        }
        if (!value.isObject()) {
            throw GraphqlRejection.request(name + " is not an object");
        }
        return value;
    }

    private static @Nullable String hash(@Nullable JsonNode persisted) throws GraphqlRejection {
        if (persisted == null) {
            return null;
        }
        JsonNode hash = persisted.get("sha256Hash");
        if (hash == null || !hash.isString()) {
            throw GraphqlRejection.request("persistedQuery has no sha256Hash");
        }
        return hash.stringValue();
    }

    /** Access to a request's members. */
    interface Members {
        /** Null if absent. */
        @Nullable
        String text(String name) throws GraphqlRejection;

        /** Null if absent. */
        @Nullable
        JsonNode tree(String name) throws GraphqlRejection;
    }

    /** Members of a JSON body. */
    record Body(ObjectNode object) implements Members {
        @Override
        public @Nullable String text(String name) throws GraphqlRejection {
            JsonNode value = object.get(name);
            if (value == null || value.isNull()) {
                return null;
            }
            if (!value.isString()) {
                throw GraphqlRejection.request(name + " is not a string");
            }
            return value.stringValue();
        }

        @Override
        public @Nullable JsonNode tree(String name) {
            return object.get(name);
        }
    }
}
