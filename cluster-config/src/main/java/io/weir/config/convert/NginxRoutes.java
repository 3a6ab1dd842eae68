package io.weir.config.convert;

import static io.weir.config.convert.Draft.map;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts the directives that apply to one nginx location into a route, with its upstream and policies. */
final class NginxRoutes {
    /** Directives that decide who gets what, and have no equivalent. */
    private static final Pattern DECIDES = Pattern.compile(
            "if|rewrite|include|internal|limit_except|satisfy|auth_(request|jwt|ldap|pam|gss|digest)|secure_link\\w*|ssl_verify_client|modsecurity|(access|rewrite)_by_lua\\w*");

    private static final Pattern PASS = Pattern.compile("(?:(https?|grpcs?)://)?(unix:[^:$]+|[^/$]+):?(/[^$]*)?");
    private static final Pattern TO_HTTPS = Pattern.compile("https://\\$(host|server_name|http_host)\\$request_uri");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)}?");
    /** The variables that Weir's cache key covers by itself. */
    private static final Pattern KEYED = Pattern.compile(
            "scheme|(http_|proxy_)?host|proxy_port|server_name|request_method|(request_|document_)?uri|(is_)?args|query_string|arg_\\w+");

    private static final Map<String, String> VARIABLES = Map.of(
            "remote_addr",
            "{client.address}",
            "host",
            "{request.host}",
            "request_id",
            "{request.id}",
            "request_method",
            "{request.method}",
            "uri",
            "{request.path}");

    private final Draft draft;
    private final Statement http;
    private final List<RealIp> ofListeners;

    /** Where the client's address comes from. */
    record RealIp(List<String> trusted, String header) {
        static final RealIp NONE = new RealIp(List.of(), "");

        static RealIp of(Scope scope) {
            List<String> trusted = scope.all("set_real_ip_from").stream()
                    .map(from -> from.differs("it applies to the whole listener, as with real_ip_recursive on")
                            .value())
                    .toList();
            String header = scope.value("real_ip_header").toLowerCase(Locale.ROOT);
            if (scope.value("real_ip_recursive").equals("off")) {
                scope.all("real_ip_recursive").forEach(line -> line.differs("trusted addresses are always skipped"));
            }
            return trusted.isEmpty() ? NONE : new RealIp(trusted, header.isEmpty() ? "x-real-ip" : header);
        }
    }

    /** A block and those around it, the innermost first. */
    record Scope(List<Statement> levels) {
        Statement own() {
            return levels.get(0);
        }

        Scope inner(Statement block) {
            return new Scope(Stream.concat(Stream.of(block), levels.stream()).toList());
        }

        /** A level inherits directives only if it has none of that kind. */
        List<Statement> all(String... names) {
            return levels.stream()
                    .map(level -> level.all(names))
                    .filter(found -> !found.isEmpty())
                    .findFirst()
                    .orElse(List.of());
        }

        String value(String name) {
            return all(name).stream()
                    .findFirst()
                    .map(found -> found.taken().value())
                    .orElse("");
        }
    }

    /** @param ofListeners of those that the server listens on */
    NginxRoutes(Draft draft, Statement http, List<RealIp> ofListeners) {
        this.ofListeners = ofListeners;
        this.draft = draft;
        this.http = http;
    }

    Map<String, Object> route(Scope scope) {
        Map<String, Object> route = map();
        List<String> policies = new ArrayList<>();
        Set<Statement> known = idioms(scope, route, policies);
        List<Statement> unknown = scope.levels.stream()
                .flatMap(level -> level.children.stream())
                .filter(one ->
                        DECIDES.matcher(one.name).matches() && !one.value().equals("off") && !known.contains(one))
                .toList();
        boolean otherClient = testsOtherAddress(scope);
        Statement answer = scope.own().child("return");
        if (answer.isPresent()) {
            respond(answer.taken(), scope, route, policies);
        } else if (!restrictAddresses(scope.all("allow", "deny"), policies)) {
            route.put("respond", map("status", 403));
        } else {
            addPolicies(scope, policies);
            scope.own().all("proxy_pass", "grpc_pass").stream()
                    .findFirst()
                    .ifPresentOrElse(pass -> forward(pass, scope, route, policies), () -> withoutBackend(scope, route));
        }
        responseHeaders(scope, route);
        route.putAll(map("policies", policies.stream().distinct().toList()));
        unknown.forEach(one -> one.takenWhole().impossible(Draft.BLOCKED));
        if (!unknown.isEmpty()
                || otherClient
                || Collections.disjoint(route.keySet(), List.of("to", "respond", "redirect"))) {
            Draft.block(route);
        }
        return route;
    }

    /** Whether address rules would see another client than in nginx, where each location can have its own source. */
    private boolean testsOtherAddress(Scope scope) {
        if (ofListeners.stream().allMatch(RealIp.of(scope)::equals)) {
            return false;
        }
        String why = "the listener takes the client's address from another source than nginx does here";
        scope.own().differs(why);
        List<Statement> rules = scope.all("allow", "deny").stream()
                .filter(rule -> !rule.value().equals("all"))
                .toList();
        rules.forEach(rule -> rule.impossible(why + "; " + Draft.BLOCKED));
        return !rules.isEmpty();
    }

    /** Converts the two usual uses of {@code if} and {@code rewrite}, and returns them. */
    private Set<Statement> idioms(Scope scope, Map<String, Object> route, List<String> policies) {
        Set<Statement> known = new HashSet<>();
        for (Statement test : scope.all("if")) {
            Statement answer = test.child("return");
            if (test.value().matches("\\(\\$(host|scheme)")
                    && test.children.size() == 1
                    && TO_HTTPS.matcher(answer.argument(1)).matches()) {
                known.add(test.takenWhole().differs("every request without TLS is redirected"));
                policies.add(draft.policy("https-redirect", test, map("status", Draft.number(answer.value()))));
            }
        }
        String prefix = NginxImport.path(scope.own()).replaceFirst("/$", "");
        Statement rewrite = scope.own().child("rewrite");
        Matcher words = Pattern.compile("\\^?" + Pattern.quote(prefix) + "/\\??\\(\\.\\*\\)\\$? ([\\w/.-]*/)\\$1 break")
                .matcher(String.join(" ", rewrite.arguments));
        if (words.matches() && scope.own().child("proxy_pass").isPresent()) {
            known.add(rewrite.taken());
            route.put("path-rewrite", map("prefix", prefix + "/", "replacement", words.group(1)));
        }
        return known;
    }

    private static void withoutBackend(Scope scope, Map<String, Object> route) {
        if (scope.own().name.equals("server")) {
            route.put("respond", map("status", 404));
        } else {
            scope.own().impossible("it has no proxy_pass, grpc_pass or return; " + Draft.BLOCKED);
        }
    }

    private void respond(Statement answer, Scope scope, Map<String, Object> route, List<String> policies) {
        boolean bare = !answer.value().matches("\\d+");
        String status = bare ? "302" : answer.value();
        String text = answer.argument(bare ? 0 : 1);
        boolean redirects = status.matches("30[12378]");
        String location = text.replace("$request_uri", "{path}?{query}")
                .replace("$is_args$args", "?{query}")
                .replace("$uri", "{path}")
                .replaceAll("\\$(\\d)", "{match.$1}");
        if (redirects && TO_HTTPS.matcher(text).matches()) {
            policies.add(draft.policy("https-redirect", answer, map("status", Draft.number(status))));
            route.put("respond", map("status", 404));
        } else if ((redirects ? location : text).contains("$")) {
            answer.impossible("it has a variable without an equivalent; " + Draft.BLOCKED);
        } else if (redirects) {
            route.put("redirect", map("status", Draft.number(status), "location", location));
        } else if (status.equals("444")) {
            answer.differs("Weir responds with 403 instead of closing the connection");
            route.put("respond", map("status", 403));
        } else {
            route.put(
                    "respond",
                    map("status", Draft.number(status), "body", text, "content-type", scope.value("default_type")));
        }
    }

    /** Returns false if nobody is allowed. In nginx the first rule that matches wins; in Weir, deny does. */
    private boolean restrictAddresses(List<Statement> rules, List<String> policies) {
        List<String> allow = new ArrayList<>();
        List<String> deny = new ArrayList<>();
        boolean closed = false;
        for (Statement rule : rules) {
            boolean denies = rule.taken().name.equals("deny");
            if (rule.value().equals("all")) {
                closed = denies;
                break;
            }
            if (denies && !allow.isEmpty()) {
                rule.differs("it also wins over the allow before it");
            }

            (denies ? deny : allow).add(rule.value());
        }
        if (closed ? !allow.isEmpty() : !deny.isEmpty()) {
            policies.add(draft.policy("address", rules.get(0), map("allow", closed ? allow : List.of(), "deny", deny)));
        }
        return !closed || !allow.isEmpty();
    }

    private void addPolicies(Scope scope, List<String> policies) {
        for (Statement basic : enabled(scope, "auth_basic")) {
            basic.differs("the file must have bcrypt hashes (htpasswd -B), and the backend does not get the password");
            policies.add(draft.policy(
                    "authenticate",
                    basic,
                    map(
                            "any-of",
                            List.of(map(
                                    "basic",
                                    map(
                                            "realm",
                                            basic.value(),
                                            "users",
                                            "file:" + scope.value("auth_basic_user_file")))))));
        }
        for (Statement size : enabled(scope, "client_max_body_size")) {
            policies.add(draft.policy(
                    "request-limits",
                    size,
                    map("body", size.value().toUpperCase(Locale.ROOT).replaceFirst("[KMG]$", "$0i") + "B")));
        }
        enabled(scope, "gzip")
                .forEach(gzip -> policies.add(draft.policy(
                        "compress",
                        gzip.differs("all usual text types are compressed"),
                        map("encodings", List.of("gzip")))));
        scope.all("limit_req").forEach(limit -> limit(limit, policies));
    }

    private static List<Statement> enabled(Scope scope, String name) {
        return scope.all(name).stream()
                .filter(one -> !one.taken().value().matches("off|0"))
                .toList();
    }

    private static String option(Statement statement, String name) {
        return statement.arguments.stream()
                .filter(word -> word.startsWith(name + "="))
                .map(word -> word.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    private static String key(String variable) {
        return variable.matches("\\$(binary_)?remote_addr")
                ? "address"
                : variable.matches("\\$http_\\w+")
                        ? "header:" + variable.substring(6).replace('_', '-')
                        : variable.matches("\\$arg_\\w+") ? "query:" + variable.substring(5) : "";
    }

    private void limit(Statement limit, List<String> policies) {
        String name = option(limit, "zone");
        Optional<Statement> zone = http.all("limit_req_zone").stream()
                .filter(one -> option(one, "zone").startsWith(name + ":")
                        && !key(one.value()).isEmpty())
                .findFirst();
        if (zone.isEmpty()) {
            limit.impossible("its zone is missing, or has a key other than the address, a header or a parameter");
            return;
        }
        limit.differs("the limit holds over all nodes; excess requests get 429 and are never delayed");
        long burst = Draft.number(option(limit, "burst")) instanceof Long extra ? extra + 1 : 1;
        policies.add(draft.share(
                "policies",
                name,
                zone.get(),
                map(
                        "rate-limit",
                        map(
                                "key",
                                key(zone.get().value()),
                                "rate",
                                option(zone.get(), "rate").replace("r/", "/"),
                                "burst",
                                burst))));
    }

    private void forward(Statement pass, Scope scope, Map<String, Object> route, List<String> policies) {
        Matcher target = PASS.matcher(pass.value());
        if (!target.matches()) {
            pass.impossible("it has a variable; " + Draft.BLOCKED);
            return;
        }
        boolean tls = target.group(1) != null && target.group(1).endsWith("s");
        Map<String, Object> upstream = endpoints(http, target.group(2), tls ? 443 : 80);
        upstream.put("host", "endpoint");
        if (pass.name.equals("grpc_pass")) {
            upstream.put("protocol", "h2");
        }
        if (tls) {
            upstream.put("tls", map());
            pass.differs("the backend's certificate is verified against the system's authorities");
        }
        scope.all("proxy_connect_timeout")
                .forEach(time -> Draft.set(
                        upstream,
                        "timeouts.connect",
                        Draft.duration(time.taken().value(), "s")));
        String read = Draft.duration(scope.value("proxy_read_timeout").replaceFirst("^$", "60"), "s");
        Draft.set(upstream, "timeouts.response", "60s");
        route.putAll(map("timeouts", read.equals("60s") ? "" : map("response", read, "idle", read)));
        requestHeaders(scope, upstream, policies);
        if ("endpoint".equals(upstream.get("host"))
                && http.all("upstream").stream().anyMatch(block -> block.value().equals(target.group(2)))) {
            pass.differs("Host is the endpoint's address, not the name of the upstream");
        }
        route.put("to", draft.share("upstreams", target.group(2), pass, upstream));
        String prefix = NginxImport.path(scope.own());
        if (target.group(3) != null
                && !route.containsKey("path-rewrite")
                && !target.group(3).equals(prefix)) {
            route.put("path-rewrite", map("prefix", prefix, "replacement", target.group(3)));
            if (prefix.endsWith("/") != target.group(3).endsWith("/")) {
                pass.differs("the two paths are joined with exactly one slash");
            }
        }
        enabled(scope, "proxy_cache").forEach(cache -> cache(cache, scope, policies));
    }

    /** Leaves the route without a cache if Weir would share a response that nginx keeps apart. */
    private void cache(Statement cache, Scope scope, List<String> policies) {
        List<Statement> obstacles = new ArrayList<>(scope.all("proxy_no_cache"));
        obstacles.addAll(scope.all("proxy_cache_bypass"));
        Set<String> headers = new LinkedHashSet<>();
        for (Statement key : scope.all("proxy_cache_key")) {
            key.differs("scheme, host, path and query are always part of the key");
            for (String variable : VARIABLE.matcher(key.value())
                    .results()
                    .map(found -> found.group(1))
                    .toList()) {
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
        if (!obstacles.isEmpty() || cache.value().contains("$")) {
            obstacles.add(cache);
            obstacles.forEach(line -> line.impossible(
                    "Weir's cache cannot tell these requests apart as nginx does; the route is left without a cache"));
            return;
        }
        policies.add(draft.share(
                "policies",
                cache.value(),
                cache.differs("64 MiB of memory; Cache-Control and Expires decide what is stored, not X-Accel-Expires"),
                // nginx stores nothing without a lifetime.
                map("cache", map("heuristic", 0, "key", map("headers", List.copyOf(headers))))));
    }

    static String withPort(String address, int port) {
        return address.matches("unix:.*|.*:\\d+") ? address : address + ":" + port;
    }

    /** The endpoints and balancing of an upstream block, or of a single address. */
    static Map<String, Object> endpoints(Statement parent, String name, int port) {
        Statement block = parent.all("upstream").stream()
                .filter(one -> one.value().equals(name))
                .findFirst()
                .orElse(null);
        if (block == null) {
            return map("endpoints", List.of(withPort(name, port)));
        }
        List<Object> endpoints = new ArrayList<>();
        for (Statement server : block.taken().all("server")) {
            endpoints.add(map(
                    "address",
                    withPort(server.taken().value(), 80),
                    "weight",
                    Draft.number(server.arguments.contains("down") ? "0" : option(server, "weight")),
                    "backup",
                    server.arguments.contains("backup") ? (Object) true : ""));
            server.arguments.stream()
                    .skip(1)
                    .filter(word -> !word.matches("weight=.*|down|backup|resolve"))
                    .forEach(word -> server.differs(word + " is left out"));
        }
        Map<String, Object> upstream = map("endpoints", endpoints);
        block.all("least_conn", "random")
                .forEach(method -> upstream.put(
                        "balance", method.taken().name.equals("random") ? "weighted-random" : "least-request"));
        for (Statement hash : block.all("hash", "ip_hash")) {
            String key = hash.name.equals("ip_hash") ? "address" : key(hash.value());
            if (!key.isEmpty()) {
                upstream.put("balance", map("hash", key));
                hash.differs("keys move to other endpoints once");
            }
        }
        return upstream;
    }

    private void requestHeaders(Scope scope, Map<String, Object> upstream, List<String> policies) {
        Map<String, Object> set = map();
        List<String> remove = new ArrayList<>();
        for (Statement header : scope.all("proxy_set_header", "grpc_set_header")) {
            String name = header.taken().value();
            String value = header.argument(1);
            String template = VARIABLE.matcher(value)
                    .replaceAll(found -> VARIABLES.getOrDefault(
                            found.group(1),
                            found.group(1).startsWith("http_")
                                    ? "{request.header."
                                            + found.group(1).substring(5).replace('_', '-') + "|}"
                                    : "\\$"));
            if (name.equalsIgnoreCase("Host")) {
                upstream.put("host", value.equals("$proxy_host") ? "endpoint" : value.contains("$") ? "client" : value);
            } else if (name.matches("(?i)Connection|Upgrade|X-Request-Id")
                    || name.matches("(?i)X-Forwarded-(For|Proto|Host)") && value.contains("$")) {
                header.notNeeded("Weir sets this header itself");
            } else if (value.isEmpty()) {
                remove.add(name);
            } else if (template.contains("$")) {
                remove.add(name);
                header.impossible(
                        "it has a variable without an equivalent; the header is removed, so that clients cannot set it");
            } else {
                set.put(name, template);
                if (template.equals(value)) {
                    header.setsHeader(name);
                }
            }
        }
        if (!set.isEmpty() || !remove.isEmpty()) {
            policies.add(draft.policy(
                    "rewrite", scope.own(), map("request", map("headers", map("set", set, "remove", remove)))));
        }
    }

    private static void responseHeaders(Scope scope, Map<String, Object> route) {
        Map<String, Object> add = map();
        for (Statement header : scope.all("add_header")) {
            if (header.argument(1).contains("$") || add.containsKey(header.value())) {
                header.impossible("it has a variable, or is repeated");
            } else if (header.taken().value().equalsIgnoreCase("Content-Type")) {
                Draft.set(route, "response-headers.set.Content-Type", header.argument(1));
            } else {
                add.put(header.value(), header.argument(1));
                if (!header.arguments.contains("always")) {
                    header.differs("it is added whatever the status");
                }
            }
        }
        map(
                        "add",
                        add,
                        "remove",
                        scope.all("proxy_hide_header").stream()
                                .map(header -> header.taken().value())
                                .toList())
                .forEach((edit, value) -> Draft.set(route, "response-headers." + edit, value));
    }
}
