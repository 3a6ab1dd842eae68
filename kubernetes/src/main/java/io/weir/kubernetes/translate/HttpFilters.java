package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;
import static io.weir.kubernetes.translate.Json.texts;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Translates the filters of Gateway API that refer to no other object. */
final class HttpFilters {
    static final String FULL_PATH = "ReplaceFullPath";

    private static final long MAX_AGE_SECONDS = 86_400;

    private HttpFilters() {}

    /** Adds one of the filters that both rules and backends can have to the fields of a route or of a target. */
    static void apply(JsonNode filter, HttpMatch match, Listener listener, ObjectNode fields) {
        String type = filter.path("type").asString("");
        switch (type) {
            case "RequestHeaderModifier" -> {
                JsonNode modifier = filter.path("requestHeaderModifier");
                Map<String, String> set = byName(modifier.path("set"));
                Json.with(
                        fields,
                        "host",
                        Optional.ofNullable(set.remove("Host")),
                        "request-headers",
                        edits(modifier, set));
            }
            case "ResponseHeaderModifier" -> {
                JsonNode modifier = filter.path("responseHeaderModifier");
                Json.with(fields, "response-headers", edits(modifier, byName(modifier.path("set"))));
            }
            case "RequestRedirect" -> fields.set("redirect", redirect(filter.path("requestRedirect"), match, listener));
            case "URLRewrite" -> {
                JsonNode rewrite = filter.path("urlRewrite");
                Json.with(
                        fields,
                        "host",
                        Json.text(rewrite.path("hostname")),
                        "path-rewrite",
                        Json.unlessEmpty(rewrite.path("path")).map(path -> newPrefix(path, match)));
            }
            default -> throw Problem.unsupported("the filter " + type + " is not supported at this place");
        }
    }

    private static Optional<JsonNode> edits(JsonNode modifier, Map<String, String> set) {
        return Json.unlessEmpty(
                mapping("set", set, "add", byName(modifier.path("add")), "remove", texts(modifier.path("remove"))));
    }

    /** Of two entries for one header, the first counts. */
    private static Map<String, String> byName(JsonNode headers) {
        Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.forEach(header -> values.putIfAbsent(
                header.path("name").asString(""), header.path("value").asString("")));
        return values;
    }

    private static ObjectNode redirect(JsonNode redirect, HttpMatch match, Listener listener) {
        Optional<String> scheme = Json.text(redirect.path("scheme"));
        ObjectNode fields = mapping(
                "status", redirect.path("statusCode").asInt(302),
                "scheme", scheme,
                "host", Json.text(redirect.path("hostname")));
        if (redirect.hasNonNull("port") || scheme.isEmpty()) {
            fields.put("port", redirect.path("port").asInt(listener.port()));
        }
        JsonNode path = redirect.path("path");
        if (path.path("type").asString("").equals(FULL_PATH)) {
            fields.put("path", fullPath(path));
        } else if (path.isObject()) {
            fields.setAll(newPrefix(path, match));
        }
        return fields;
    }

    static String fullPath(JsonNode modifier) {
        return absolute(Literals.path(modifier.path("replaceFullPath").asString("")));
    }

    private static ObjectNode newPrefix(JsonNode modifier, HttpMatch match) {
        if (!modifier.path("type").asString("").equals("ReplacePrefixMatch")) {
            throw Problem.unsupported(
                    "the path modifier " + modifier.path("type").asString("") + " is not supported at this place");
        }
        String prefix = match.prefix()
                .orElseThrow(() -> Problem.unsupported("ReplacePrefixMatch needs a match of the type PathPrefix"));
        return mapping(
                "prefix",
                absolute(prefix),
                "replacement",
                absolute(Literals.prefix(modifier.path("replacePrefixMatch").asString(""))));
    }

    private static String absolute(String path) {
        return path.startsWith("/") ? path : "/" + path;
    }

    static ObjectNode cors(JsonNode cors) {
        List<String> origins = texts(cors.path("allowOrigins")).stream()
                .map(origin -> origin.replace("://*.", "://**."))
                .toList();
        boolean credentials = cors.path("allowCredentials").asBoolean(false);
        if (origins.isEmpty()) {
            throw Problem.unsupported("the filter CORS has no allowOrigins");
        }
        return cors(
                origins,
                texts(cors.path("allowMethods")),
                texts(cors.path("allowHeaders")),
                texts(cors.path("exposeHeaders")),
                cors.path("maxAge").asLong(5),
                credentials);
    }

    /** The fields of the policy. Browsers read {@code *} among exposed headers as a name if there are credentials. */
    static ObjectNode cors(
            List<String> origins,
            List<String> methods,
            List<String> headers,
            List<String> exposed,
            long maxAgeSeconds,
            boolean credentials) {
        return mapping(
                "origins",
                anyOr(origins.stream()
                        .map(origin -> origin.replaceFirst("^(https://.*):443$|^(http://.*):80$", "$1$2"))
                        .toList()),
                "methods",
                anyOr(methods),
                "headers",
                anyOr(headers),
                "expose",
                anyOr(exposed.stream()
                        .filter(name -> !credentials || !name.equals("*"))
                        .toList()),
                "max-age",
                Math.min(maxAgeSeconds, MAX_AGE_SECONDS) + "s",
                "credentials",
                credentials,
                "unsafe-any-origin",
                credentials && origins.contains("*") ? Optional.of(true) : Optional.empty(),
                "refused-preflight",
                "no-headers");
    }

    private static List<String> anyOr(List<String> values) {
        return values.contains("*") ? List.of("*") : values.stream().distinct().toList();
    }
}
