package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One entry of a rule's {@code matches}.
 *
 * @param conditions of a route's {@code match}, without hosts
 * @param prefix the path without a trailing slash, if it is matched as a prefix
 * @param rank orders the routes of one host and path as Gateway API does: by method, then the number of headers, then
 *     of query parameters. Among equals the order of the part decides, so no number changes when a route is added
 */
record HttpMatch(ObjectNode conditions, Optional<String> prefix, int rank) {
    private static final String REGEX = "RegularExpression";

    static HttpMatch read(Kind kind, JsonNode match) {
        Optional<String> prefix = Optional.empty();
        JsonNode path;
        if (kind == Kind.GRPC_ROUTE) {
            path = grpcPath(match.path("method"));
        } else {
            String value = match.path("path").path("value").asString("/");
            String type = match.path("path").path("type").asString("PathPrefix");
            prefix = type.equals("PathPrefix") ? Optional.of(Literals.prefix(value)) : prefix;
            path = prefix.isPresent()
                    ? Literals.below(prefix.get())
                    : value(type, value, Literals.exactly(Literals.path(value)));
        }
        Map<String, JsonNode> headers = fields(match.path("headers"), new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
        Map<String, JsonNode> query = fields(match.path("queryParams"), new TreeMap<>());
        Optional<String> method = kind == Kind.GRPC_ROUTE ? Optional.empty() : Json.text(match.path("method"));
        return new HttpMatch(
                mapping(
                        "path",
                        path,
                        "methods",
                        method.map(List::of),
                        "strict-methods",
                        method.map(_ -> true),
                        "headers",
                        headers,
                        "query",
                        query),
                prefix,
                (path.has("regex") ? 100_000 : 0)
                        + (method.isPresent() ? 10_000 : 0)
                        + headers.size() * 100
                        + query.size()
                        + 1);
    }

    private static JsonNode grpcPath(JsonNode match) {
        Optional<String> service = Json.text(match.path("service"));
        Optional<String> method = Json.text(match.path("method"));
        String exact = method.isEmpty()
                ? service.map(name -> Literals.path("/" + name)).orElse("") + "/**"
                : service.map(name -> Literals.path("/" + name)).orElse("/{service}")
                        + Literals.path("/" + method.get());
        String regex = "/(?:" + service.orElse("[^/]+") + ")/(?:" + method.orElse("[^/]+") + ")";
        return value(match.path("type").asString("Exact"), regex, Json.node(exact));
    }

    /** Of two conditions for one name, the first counts. */
    private static Map<String, JsonNode> fields(JsonNode conditions, Map<String, JsonNode> byName) {
        for (JsonNode one : conditions) {
            String text = one.path("value").asString("");
            byName.putIfAbsent(
                    one.path("name").asString(""), value(one.path("type").asString("Exact"), text, Json.node(text)));
        }
        return byName;
    }

    private static JsonNode value(String type, String regex, JsonNode exact) {
        return switch (type) {
            case "Exact" -> exact;
            case REGEX -> Literals.wholeMatch(regex);
            default -> throw Problem.unsupported("the match type " + type + " is not supported");
        };
    }
}
