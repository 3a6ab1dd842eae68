package io.weir.config.convert;

import static io.weir.config.convert.Draft.map;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes a route of each operation of an OpenAPI 3 description, with its security and the validation of requests. */
final class OpenApiImport {
    private final Draft draft;
    private final Statement root;

    OpenApiImport(Draft draft, Statement root) {
        this.draft = draft;
        this.root = root;
    }

    void convert(Path file) throws IOException {
        Statement version = root.child("openapi");
        if (!version.value().startsWith("3.")) {
            throw new IOException(version.place + ": is not OpenAPI 3 (expected openapi: 3.0.x or 3.1.x)");
        }
        root.all("info", "tags", "externalDocs", "components").forEach(Statement::takenWhole);
        String url = serverUrl();
        Matcher absolute = KongImport.URL.matcher(url);
        Map<String, Object> upstream = map("endpoints", List.of("127.0.0.1:3000"), "host", "endpoint");
        if (absolute.matches()) {
            boolean tls = absolute.group(1).endsWith("s");
            upstream.put("endpoints", List.of(Draft.withPort(absolute.group(2), tls ? 443 : 80)));
            upstream.putAll(tls ? Map.of("tls", map()) : Map.of());
        } else {
            version.impossible("it names no backend: replace the endpoint 127.0.0.1:3000");
        }
        String base = url.replaceFirst("^(\\w+:)?//[^/]*", "").replaceFirst("/$", "");
        draft.add(
                "listeners",
                "public",
                version.differs("port 8080 of this machine is assumed; nodes need this file to validate requests"),
                map("address", "127.0.0.1:8080"));
        String to = draft.add(
                "upstreams",
                root.child("info").text("title", "api").toLowerCase(Locale.ROOT),
                root.child("servers"),
                upstream);
        String validate = draft.policy(
                "validate", version, map("openapi", "file:" + file, "base-path", base.isEmpty() ? "/" : base));
        for (Statement path : root.items("paths")) {
            path.all("parameters", "summary", "description").forEach(Statement::takenWhole);
            for (Statement operation : path.all("get", "put", "post", "delete", "options", "head", "patch")) {
                operation.children.stream()
                        .filter(field -> !field.name.matches("servers|callbacks|x-.*"))
                        .forEach(Statement::takenWhole);
                route(operation, base + path.name, to, validate);
            }
        }
    }

    private String serverUrl() {
        Statement servers = root.child("servers").takenWhole();
        if (servers.children.isEmpty()) {
            return "";
        }
        Statement first =
                servers.differs("the first one is the backend").children.get(0);
        String url = first.text("url", "");
        for (Statement variable : first.items("variables")) {
            url = url.replace("{" + variable.name + "}", variable.text("default", ""));
        }
        return url;
    }

    private void route(Statement operation, String path, String upstream, String validate) {
        boolean segments = path.matches("(/(\\{\\w+}|[^/{]*))*");
        Object pattern = segments
                ? path
                : map(
                        "regex",
                        Stream.of(path.split("\\{[^}]*}", -1))
                                .map(Draft::quoted)
                                .collect(Collectors.joining("[^/]+", "^", "$")));
        List<String> policies = new ArrayList<>(List.of(validate));
        Map<String, Object> route = map(
                "match",
                map("path", pattern, "methods", List.of(operation.name.toUpperCase(Locale.ROOT))),
                "policies",
                policies,
                "to",
                upstream);
        Statement security = (operation.all("security").isEmpty() ? root : operation)
                .child("security")
                .takenWhole();
        if (security.isPresent() && !secure(security, policies)) {
            security.impossible(Draft.BLOCKED);
            Draft.block(route);
        }
        draft.add("routes", operation.text("operationId", operation.name + path), operation, route);
    }

    /** Returns false if no alternative could be converted. */
    private boolean secure(Statement security, List<String> policies) {
        if (security.children.stream().anyMatch(alternative -> !alternative.isPresent())) {
            security.differs("credentials are optional, and left to the backend");
            return true;
        }
        Set<Object> alternatives = new LinkedHashSet<>();
        Set<String> scopes = new TreeSet<>();
        for (Statement alternative : security.children) {
            List<Map<String, Object>> all = alternative.children.stream()
                    .map(scheme -> credential(scheme.name, security))
                    .toList();
            if (all.stream().noneMatch(Map::isEmpty)) {
                alternatives.add(all.size() == 1 ? all.get(0) : map("all-of", all));
                alternative.children.forEach(scheme -> scopes.addAll(alternative.texts(scheme.name)));
            }
        }
        if (alternatives.isEmpty()) {
            return false;
        }
        policies.add(draft.policy(
                "authenticate",
                security.differs(
                        "Weir checks the credentials and does not pass them on; keys and passwords need consumers"),
                map("any-of", List.copyOf(alternatives))));
        if (!scopes.isEmpty()) {
            policies.add(draft.policy(
                    "authorize",
                    security.differs("every caller needs all listed scopes"),
                    map(
                            "all-of",
                            scopes.stream().map(scope -> map("scope", scope)).toList())));
        }
        return true;
    }

    private Map<String, Object> credential(String name, Statement security) {
        Statement scheme = root.child("components").child("securitySchemes").child(name);
        switch (scheme.text("type", "") + scheme.text("scheme", "").toLowerCase(Locale.ROOT)) {
            case "apiKey" -> {
                return map("api-key", map(scheme.text("in", "header"), scheme.text("name", "")));
            }
            case "httpbasic" -> {
                return map("basic", map("realm", "api"));
            }
            case "openIdConnect" -> {
                security.differs("check the issuer, and replace the audience CHANGE-ME");
                return map(
                        "jwt",
                        map(
                                "issuer",
                                scheme.text("openIdConnectUrl", "").replaceFirst("/\\.well-known/.*", ""),
                                "audience",
                                "CHANGE-ME"));
            }
            default -> {
                security.impossible(
                        name + " does not say how its credentials are verified: add jwt, introspection or mtls");
                return map();
            }
        }
    }
}
