package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.importers.RouteList.Leaf;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts {@code proxy_pass} and {@code grpc_pass}, with the directives that shape the forwarded request. */
final class NginxProxy {
    /** Scheme, server and path. */
    static final Pattern URL = Pattern.compile("(?:(https?|grpcs?)://)?(unix:[^:{]+|[^/{?]+):?([/{?].*)?");

    /** The variables that Weir's cache key covers by itself. */
    private static final Pattern KEYED = Pattern.compile(
            "scheme|(http_|proxy_)?host|proxy_port|slice_range|server_name|request_method|(request_|document_)?uri|(is_)?args|query_string|arg_\\w+");

    private final NginxRoute route;
    private final NginxState state;
    private final NginxScope scope;
    private final Statement pass;

    private NginxProxy(NginxRoute route, Statement pass) {
        this.route = route;
        this.pass = pass;
        state = route.state;
        scope = state.scope;
    }

    static Leaf forward(NginxRoute route, Statement pass) {
        return new NginxProxy(route, pass).convert();
    }

    /** The headers that are not left to Weir. */
    static List<Statement> ownHeaders(NginxScope scope) {
        return scope.all("proxy_set_header", "grpc_set_header").stream()
                .filter(header -> !isAutomatic(header))
                .toList();
    }

    private static boolean isAutomatic(Statement header) {
        return header.value()
                        .matches(
                                "(?i)Connection|Upgrade|X-Request-Id|Content-Length|Keep-Alive|TE|Transfer-Encoding|Proxy-Connection|Expect|Via")
                || header.value().matches("(?i)X-Forwarded-(For|Proto|Host)")
                        && header.argument(1).matches("\\$\\{?\\w+}?([:,] ?\\$\\{?\\w+}?)*")
                        && !header.argument(1).equals("$remote_addr");
    }

    private Leaf convert() {
        Matcher url = URL.matcher(state.expand(pass.value()));
        if (!url.matches()
                || url.group(2).matches("https?:")
                || !NginxState.isKnown(url.group())
                || !usePath(Objects.requireNonNullElse(url.group(3), ""))) {
            return route.blocked(pass, "its server or path depends on a value that routes do not have");
        }
        Optional<Statement> withheld = Stream.of(
                        scope.first("proxy_pass_request_headers")
                                .filter(line -> line.value().equals("off")),
                        scope.first("proxy_pass_request_body")
                                .filter(line -> line.value().equals("off")),
                        scope.first("proxy_set_body"),
                        scope.first("proxy_method"))
                .flatMap(Optional::stream)
                .findFirst();
        if (withheld.isPresent() && pass.name.equals("proxy_pass")) {
            return route.blocked(withheld.get(), "Weir would forward the client's method, headers and body");
        }
        String server = url.group(2);
        boolean tls = url.group(1) != null && url.group(1).endsWith("s");
        Map<String, Object> upstream = NginxUpstreams.convert(scope.http(), server, tls ? 443 : 80, true);
        if (pass.name.equals("grpc_pass")) {
            upstream.put("protocol", "h2");
        }
        if (tls) {
            upstream.put("tls", tls());
        }
        scope.first("proxy_connect_timeout")
                .ifPresent(time -> Draft.set(upstream, "timeouts.connect", Draft.duration(time.value(), "s")));
        String read = Draft.duration(
                scope.first("proxy_read_timeout", "grpc_read_timeout")
                        .map(Statement::value)
                        .orElse("60"),
                "s");
        host(server, upstream);
        route.fields.put("to", route.draft.share("upstreams", server.replaceFirst("^unix:.*/", ""), pass, upstream));
        route.fields.putAll(map("timeouts", read.equals("60s") ? "" : map("response", read, "idle", read)));
        scope.enabled("charset").ifPresent(line -> line.differs("it is not added to the responses of backends"));
        redirects();
        requestHeaders();
        NginxAccess.limitBody(route, pass);
        scope.enabled("proxy_cache").ifPresent(this::cache);
        NginxResponses.add(route);
        return route.leaf(scope.location());
    }

    private boolean usePath(String uri) {
        String[] parts =
                uri.replace("{request.uri}", "{request.path}?{request.query}").split("\\?", 2);
        boolean variable = pass.value().contains("$");
        String query = state.query + (parts.length > 1 ? "&" + parts[1] : "");
        for (String parameter : query.split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            if (pair[0].contains("{") && !parameter.equals("{request.query}")) {
                return false;
            }
            if (!parameter.isEmpty() && !parameter.equals("{request.query}")) {
                Draft.nested(route.rewrite, "request.query.set").put(pair[0], pair.length > 1 ? pair[1] : "");
            }
        }
        if (variable && !uri.isEmpty()) {
            if (!query.equals("&{request.query}")) {
                pass.differs("the client's query is forwarded, and new parameters come after it");
            }
            return (uri.startsWith("/") || uri.matches("\\{(request\\.(uri|path)|match\\.\\d)}.*"))
                    && route.usePath(new PathTemplate(parts[0]));
        }
        return uri.isEmpty() || state.rewritten || state.pathIsFinal
                ? route.usePath(state.path)
                : route.replacePrefix(parts[0], pass);
    }

    private Map<String, Object> tls() {
        String name = state.expand(scope.value("proxy_ssl_name"));
        Map<String, Object> tls = verification(scope, pass);
        tls.putAll(map("server-name", name.contains("{") ? "" : name));
        return tls;
    }

    /** The fields {@code verify} and {@code trust} for a server with TLS. */
    static Map<String, Object> verification(NginxScope scope, Statement pass) {
        if (scope.enabled("proxy_ssl_verify").isPresent()) {
            return map("trust", scope.value("proxy_ssl_trusted_certificate").replaceFirst("^.", "file:$0"));
        }
        pass.differs("as in nginx, the server's certificate is not verified; remove verify: false if it is valid");
        return map("verify", false);
    }

    private void host(String server, Map<String, Object> upstream) {
        Optional<Statement> header = ownHeaders(scope).stream()
                .filter(one -> one.value().equalsIgnoreCase("Host"))
                .findFirst();
        String value = header.map(one -> state.expand(one.taken().argument(1))).orElse("{?proxy_host}");
        if (value.startsWith("{?proxy_host}")) {
            boolean named = NginxUpstreams.block(scope.http(), server).isPresent();
            value = server.startsWith("unix:") ? "localhost" : named && server.matches("[A-Za-z0-9.-]+") ? server : "";
            if (value.isEmpty()) {
                upstream.put("host", "endpoint");
            }
            if (value.isEmpty() && named) {
                pass.differs("Host is the endpoint's address, not the name of the upstream");
            }
        }
        if (!value.contains("{")) {
            route.fields.putAll(map("host", value));
        } else if (!value.equals("{request.authority}")) {
            header.orElseThrow().differs("the backend gets Host as the client sent it, with its port");
        }
    }

    private void redirects() {
        Optional<Statement> line = scope.first("proxy_redirect");
        boolean off = line.filter(one -> one.value().equals("off")).isPresent();
        boolean moved = route.fields.containsKey("path-rewrite")
                || route.rewrite.get("request") instanceof Map<?, ?> request && request.containsKey("path");
        // nginx replaces only the URL of proxy_pass, which a backend that gets the public host does not use.
        if (moved && line.isEmpty() && !route.fields.containsKey("host") && getsPublicHost()) {
            route.fields.put("redirects", "keep");
            pass.differs("a Location with the backend's own address is not changed");
            return;
        }
        if (!off || moved || route.fields.containsKey("host")) {
            route.fields.put("redirects", off ? "keep" : "rewrite");
        }
        if (!off && (moved || line.isPresent())) {
            line.orElse(pass)
                    .differs(
                            "the backend's own URLs and all paths in Location, and the paths of cookies, are mapped to the public address; redirects: keep turns that off");
        }
    }

    private boolean getsPublicHost() {
        return ownHeaders(scope).stream()
                .anyMatch(header -> header.value().equalsIgnoreCase("Host")
                        && header.argument(1).matches("\\$(http_)?host\\b.*"));
    }

    private void requestHeaders() {
        Map<String, Object> fixed = map();
        Map<String, Object> filled = map();
        List<String> remove = new ArrayList<>();
        for (Statement header : scope.all("proxy_set_header", "grpc_set_header")) {
            String name = header.taken().value();
            String template = state.expand(header.argument(1));
            if (name.equalsIgnoreCase("Host")
                    || name.equalsIgnoreCase("Range") && template.equals("{?slice_range}")
                    || !isAutomatic(header) && template.equalsIgnoreCase("{request.header." + name + "}")) {
                continue;
            }
            if (name.equalsIgnoreCase("X-Request-Id") && template.equals("{request.id}")) {
                route.policy("request-id", header, map("trust", false));
            } else if (name.equalsIgnoreCase("X-Request-Id")) {
                header.differs(Draft.OWN_REQUEST_ID);
            } else if (isAutomatic(header)
                    && template.matches(".*(header\\.x-forwarded|\\{\\?(?!proxy_add|connection_upgrade)).*")
                    && name.matches("(?i)X-Forwarded.*")) {
                header.differs("Weir sets this header itself; it takes that of a proxy in trusted of the listener");
            } else if (isAutomatic(header)) {
                header.notNeeded("Weir sets this header itself");
            } else if (template.isEmpty()) {
                remove.add(name);
            } else if (!NginxState.isKnown(template)) {
                remove.add(name);
                header.impossible(
                        "it has a variable without an equivalent; the header is removed, so that clients cannot set it");
            } else if (template.contains("{")) {
                filled.put(name, NginxResponses.withDefaults(template));
            } else {
                fixed.put(name, template);
                header.setsHeader(name);
            }
        }
        route.fields.putAll(map("request-headers", map("set", fixed, "remove", remove)));
        if (!filled.isEmpty()) {
            Draft.set(route.rewrite, "request.headers.set", filled);
        }
    }

    /** Leaves the route without a cache if Weir would share a response that nginx keeps apart. */
    private void cache(Statement cache) {
        List<Statement> obstacles = new ArrayList<>();
        Set<String> headers = new LinkedHashSet<>();
        Map<String, Set<String>> bypass = new TreeMap<>();
        for (Statement rule : Stream.concat(
                        scope.all("proxy_no_cache").stream(), scope.all("proxy_cache_bypass").stream())
                .toList()) {
            rule.differs(
                    "a request that has the header or parameter neither uses nor fills the cache; for a cookie, all cookies become part of the key");
            for (String variable : rule.arguments.stream()
                    .flatMap(word -> NginxState.names(word).stream())
                    .toList()) {
                String[] key = NginxUpstreams.key("$" + variable).split(":", 2);
                String value = state.expand("$" + variable);
                if (!value.contains("{")) {
                    if (!value.matches("0?")) {
                        return; // these requests are not cached
                    }
                } else if (key.length < 2) {
                    obstacles.add(rule);
                } else {
                    bypass.computeIfAbsent(key[0].equals("query") ? "query" : key[0] + "s", _ -> new LinkedHashSet<>())
                            .add(key[1]);
                    headers.addAll(
                            key[0].equals("cookie")
                                    ? List.of("cookie")
                                    : List.of()); // nginx ignores the case of the name
                }
            }
        }
        for (Statement key : scope.all("proxy_cache_key")) {
            key.differs("scheme, host, path and query are always part of the key");
            for (String variable : NginxState.names(key.value())) {
                if (variable.startsWith("cookie_")) { // nginx ignores the case of the name, key.cookies does not
                    key.differs("all cookies are part of the key");
                    headers.add("cookie");
                } else if (variable.startsWith("http_") && !variable.equals("http_host")) {
                    headers.add(variable.substring(5).replace('_', '-'));
                    if (NginxImport.keepsUnderscores(scope)) {
                        headers.add(variable.substring(5));
                    }
                } else if (!KEYED.matcher(variable).matches()) {
                    obstacles.add(key);
                }
            }
        }
        ownHeaders(scope).stream()
                .filter(header -> state.expand(header.argument(1)).matches(".*\\{(client\\.address|request\\.id)}.*"))
                .filter(header -> !header.value().matches("(?i)X-Real-IP|X-Forwarded-For")
                        || !header.argument(1).equals("$remote_addr"))
                .forEach(_ -> obstacles.add(cache));
        if (!obstacles.isEmpty() || cache.value().contains("$")) {
            obstacles.add(cache);
            obstacles.forEach(line -> line.impossible(
                    "Weir's cache cannot tell these requests apart as nginx does; the route is left without a cache"));
            return;
        }
        scope.all("proxy_cache_valid")
                .forEach(line -> line.differs("only responses with a lifetime of their own are stored"));
        scope.all("proxy_ignore_headers").stream()
                .filter(line -> !line.arguments.stream().allMatch(name -> name.matches("(?i)X-Accel-.*")))
                .forEach(
                        line -> line.differs(
                                "Weir's cache follows Cache-Control, Expires and Vary, and stores no response with Set-Cookie"));
        scope.all("proxy_cache_use_stale")
                .forEach(line -> line.differs("stale-if-error and stale-while-revalidate of the response decide"));
        Map<String, Object> names = map();
        bypass.forEach((kind, some) -> names.put(kind, List.copyOf(some)));
        route.policies.add(route.draft.share(
                "policies",
                cache.value(),
                cache.differs("64 MiB of memory; Cache-Control and Expires decide what is stored, not X-Accel-Expires"),
                // nginx stores nothing without a lifetime.
                map("cache", map("heuristic", 0, "key", map("headers", List.copyOf(headers)), "bypass", names))));
    }
}
