package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.config.parse.OpenApiUrls;
import io.weir.protocol.http.value.PercentEncoding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes a route of each operation of an OpenAPI or Swagger description, with its security and the validation of requests. */
final class OpenApiImport {
    private static final String[] METHODS = {
        "get", "put", "post", "delete", "options", "head", "patch", "trace", "query"
    };
    private static final Pattern ORIGIN = Pattern.compile("(https?)://([^/?#@{}]+)(/.*)?");

    /** The description sets no limits, so these are as high as the policy allows. */
    private static final Map<String, Object> JSON_LIMITS =
            map("max-members", 1_000_000, "max-items", 10_000_000, "max-string", 16 * 1024 * 1024, "max-name", 10_000);

    private final Draft draft;
    private final Statement root;
    private final Path file;
    private final ImportOptions options;
    private final OpenApiSecurity security;
    private final Statement version;

    /** All paths, with {@code {}} for their parameters. */
    private final Set<String> shapes = new HashSet<>();

    /** For each base path. */
    private final Map<String, String> upstreams = new LinkedHashMap<>();

    private boolean guarded;
    private boolean lacksBackend;

    OpenApiImport(Draft draft, Statement root, Path file, ImportOptions options) {
        this.draft = draft;
        this.root = root;
        this.file = file;
        this.options = options;
        this.security = new OpenApiSecurity(draft, root, options);
        this.version = root.child(root.all("openapi").isEmpty() ? "swagger" : "openapi");
    }

    void convert() throws IOException {
        if (!version.value().matches(version.name.equals("swagger") ? "2(\\.0)?" : "3\\..*")) {
            throw new IOException(
                    version.place + ": is not an API description (expected openapi: 3.x or swagger: \"2.0\")");
        }
        if (!options.backend().matches("|https?://[^/?#@{}]+(/[^?#{}]*)?")) {
            throw new IOException(
                    "--backend is '" + options.backend() + "' (expected a URL such as http://10.0.0.11:8080)");
        }
        root.all(
                        "info",
                        "components",
                        "definitions",
                        "parameters",
                        "consumes",
                        "security",
                        "securityDefinitions",
                        "jsonSchemaDialect")
                .forEach(Statement::takenWhole);
        draft.add(
                "listeners",
                "public",
                version.differs(
                        "port 8080 of this machine is assumed; nodes need this file to validate requests; checked bodies have at most 16MiB"),
                map("address", "127.0.0.1:8080"));
        List<Statement> paths = root.items("paths");
        paths.forEach(path -> shapes.add(shape(path.name)));
        for (Statement path : paths) {
            if (path.name.startsWith("x-")) {
                path.notNeeded("it has no effect on requests");
            } else {
                path(path);
            }
        }
        if (!guarded) {
            upstreams.forEach(this::preflights);
        }
        skipDocumentation(root);
        draft.advise((security.advice() + (lacksBackend ? " Use --backend URL: the description names no backend." : ""))
                .strip());
    }

    private static void skipDocumentation(Statement parent) {
        parent.children.stream()
                .filter(
                        field -> field.isOpen()
                                && field.name.matches(
                                        "x-.*|tags|externalDocs|summary|description|webhooks|callbacks|responses|produces|schemes|host|basePath|deprecated"))
                .forEach(field -> field.notNeeded("it has no effect on requests"));
    }

    private void path(Statement path) {
        path.all("parameters", "servers").forEach(Statement::takenWhole);
        skipDocumentation(path);
        if (path.child("$ref").isPresent()) {
            Statement reference =
                    path.child("$ref").differs("its operations are not read, so all methods are forwarded");
            Map<String, Object> route = route(path, path, List.of());
            if (!options.backendChecksCredentials() && !options.requiresKeys()) {
                reference.impossible(
                        "their security is unknown: bundle the description into one file; " + Draft.BLOCKED);
                Draft.block(route);
                security.lacksCredentials();
                guarded = true;
            }
            draft.add("routes", path.name, path, route);
            return;
        }
        List<Statement> others = path.child("additionalOperations").taken().children;
        for (Statement operation :
                Stream.concat(path.all(METHODS).stream(), others.stream()).toList()) {
            String method = others.contains(operation) ? operation.name : operation.name.toUpperCase(Locale.ROOT);
            operation.child("tags").takenWhole();
            skipDocumentation(operation);
            operation.children.stream().filter(Statement::isOpen).forEach(Statement::takenWhole);
            draft.add(
                    "routes",
                    operation.text("operationId", operation.name + path.name),
                    operation,
                    route(path, operation, List.of(method)));
        }
    }

    private Map<String, Object> route(Statement path, Statement operation, List<String> methods) {
        String url = serverUrl(Stream.of(operation, path)
                .filter(owner -> owner.child("servers").takenWhole().isPresent())
                .findFirst()
                .orElse(root));
        String given = OpenApiUrls.basePath(options.backend());
        String base = given.isEmpty() ? OpenApiUrls.basePath(url) : given;
        String upstream = upstream(url);
        upstreams.putIfAbsent(base, upstream);
        List<String> policies = new ArrayList<>();
        policies.add(draft.policy(
                "validate",
                version,
                map(
                        "openapi",
                        "file:" + file,
                        "base-path",
                        base.isEmpty() ? "/" : base,
                        "max-body",
                        "16MiB",
                        "json",
                        JSON_LIMITS)));
        boolean complete =
                security.convert((operation.all("security").isEmpty() ? root : operation).child("security"), policies);
        boolean restricts = !complete || policies.size() > 1;
        guarded |= restricts;
        String shape = shape(path.name);
        String wholeSegments = shape.replaceAll("[^/]*\\{}[^/]*", "{}");
        Map<String, Object> route =
                map("match", map("path", pattern(base + shape, shape.equals(wholeSegments)), "methods", methods));
        // Weir prefers /{id} to the regex for /{id}.csv, and GET includes HEAD. Of equal operations, a restricted one
        // wins.
        route.putAll(map(
                "tags",
                operation.texts("tags").stream().filter(tag -> !tag.isBlank()).toList(),
                "priority",
                restricts && !shape.equals(wholeSegments) && shapes.contains(wholeSegments) ? (Object) 1 : "",
                "rank",
                (methods.contains("HEAD") ? 3 : 1) + (restricts ? 1 : 0),
                "policies",
                policies,
                "to",
                upstream));
        if (!complete) {
            Draft.block(route);
        }
        return route;
    }

    private static String shape(String path) {
        return Stream.of(OpenApiUrls.template(path).split("\\{[^}]*}", -1))
                .map(text -> PercentEncoding.encode(text, PercentEncoding.SEGMENT + "/%"))
                .collect(Collectors.joining("{}"));
    }

    private static Object pattern(String shape, boolean wholeSegments) {
        if (!wholeSegments || shape.contains("*") || shape.contains("/:")) {
            return map(
                    "regex",
                    Stream.of(shape.split("\\{}", -1))
                            .map(Draft::quoted)
                            .collect(Collectors.joining("[^/]+", "^", "$")));
        }
        String path = shape;
        for (int i = 1; path.contains("{}"); i++) {
            path = path.replaceFirst("\\{}", "{p" + i + "}");
        }
        return path;
    }

    /** Descriptions leave out the preflight requests of browsers. */
    private void preflights(String base, String upstream) {
        Map<String, Object> match = map(
                "path",
                base + "/**",
                "methods",
                List.of("OPTIONS"),
                "headers",
                List.of("Origin", "Access-Control-Request-Method"));
        draft.add("routes", "preflights", version, map("match", match, "priority", 1, "to", upstream));
    }

    private String serverUrl(Statement owner) {
        if (version.name.equals("swagger")) {
            List<String> schemes = root.texts("schemes");
            return (schemes.contains("https") && !schemes.contains("http") ? "https://" : "http://")
                    + root.text("host", "")
                    + OpenApiUrls.template(root.text("basePath", ""));
        }
        Statement servers = owner.child("servers").takenWhole();
        if (servers.children.isEmpty()) {
            return "";
        }
        Statement first = servers.differs("the first one applies").children.getFirst();
        String url = first.text("url", "");
        for (Statement variable : first.items("variables")) {
            url = url.replace("{" + variable.name + "}", variable.text("default", ""));
        }
        return url;
    }

    private String upstream(String url) {
        Matcher origin = ORIGIN.matcher(options.backend().isEmpty() ? url : options.backend());
        Map<String, Object> upstream = map("endpoints", List.of("127.0.0.1:3000"), "host", "endpoint");
        if (origin.matches()) {
            boolean tls = origin.group(1).equals("https");
            upstream.put("endpoints", List.of(Draft.withPort(origin.group(2), tls ? 443 : 80)));
            upstream.putAll(tls ? Map.of("tls", map()) : Map.of());
        } else {
            lacksBackend = true;
            version.impossible("it names no backend: use --backend, or replace the endpoint 127.0.0.1:3000");
        }
        return draft.share(
                "upstreams",
                root.child("info").text("title", "api").toLowerCase(Locale.ROOT),
                root.child("servers").takenWhole(),
                upstream);
    }
}
