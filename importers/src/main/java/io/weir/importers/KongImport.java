package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.protocol.http.value.PercentEncoding;
import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts Kong's declarative configuration, as decK writes it. */
final class KongImport {
    static final Pattern URL = Pattern.compile("(https?|grpcs?)://([^/?#@]+)(/[^?#]*)?");

    private final Draft draft;
    private final Statement root;
    private final KongScopes scopes;
    private final KongConsumers consumers;
    private final KongPlugins plugins;
    private final List<RankedRoute> routes = new ArrayList<>();
    private final List<Statement> usedPools = new ArrayList<>();

    private record RankedRoute(String name, Statement origin, Rank rank, Map<String, Object> fields) {}

    /**
     * Kong tries routes in the descending order of these values.
     *
     * @param kinds how many kinds of condition it has
     * @param category which kinds; only the router of Kong 2 uses this
     */
    private record Rank(
            boolean expression,
            int kinds,
            int category,
            boolean plainHosts,
            int headers,
            boolean regex,
            long regexPriority,
            int length) {
        static final Comparator<Rank> ORDER = Comparator.comparing(Rank::expression)
                .thenComparingInt(Rank::kinds)
                .thenComparingInt(Rank::category)
                .thenComparing(Rank::plainHosts)
                .thenComparingInt(Rank::headers)
                .thenComparing(Rank::regex)
                .thenComparingLong(Rank::regexPriority)
                .thenComparingInt(Rank::length);
    }

    KongImport(Draft draft, Statement root) {
        this.draft = draft;
        this.root = root;
        this.scopes = new KongScopes(root);
        this.consumers = new KongConsumers(draft, root, scopes);
        this.plugins = new KongPlugins(draft, consumers, scopes);
    }

    void convert() throws IOException {
        Statement version = root.child("_format_version");
        if (!version.isPresent()) {
            throw new IOException(
                    root.place + ": has no _format_version (expected a declarative configuration of Kong)");
        }
        skipMetadata(root);
        draft.add(
                "listeners",
                "proxy",
                version.differs("Kong's listeners are not in this file: port 8000 is assumed"),
                map("address", "0.0.0.0:8000"));
        consumers.convert();
        for (Statement service : root.items("services")) {
            if (service.text("enabled", "true").equals("false")) {
                service.notNeeded("it is disabled");
            } else {
                service(service);
            }
        }
        root.child("routes").taken().children.stream()
                .filter(route -> !route.child("service").isPresent())
                .forEach(route -> route(route.taken(), route.child("service"), "", ""));
        addRoutes();
        root.child("upstreams").taken().children.stream()
                .filter(pool -> !usedPools.contains(pool))
                .forEach(pool -> pool.notNeeded("no service uses it"));
        scopes.judgeRest();
    }

    private void addRoutes() {
        List<Rank> ranks = routes.stream()
                .map(RankedRoute::rank)
                .distinct()
                .sorted(Rank.ORDER)
                .toList();
        // Kong picks any of equal routes. Here the earlier one wins, so those with more restrictions come first.
        routes.sort(Comparator.comparingInt(route -> route.fields.containsKey("to")
                ? -((List<?>) route.fields.getOrDefault("policies", List.of())).size()
                : Integer.MIN_VALUE));
        for (RankedRoute route : routes) {
            int priority = Collections.binarySearch(ranks, route.rank, Rank.ORDER);
            Map<String, Object> fields =
                    map("match", Draft.nested(route.fields, "match"), "priority", priority, "rank", 1);
            fields.putAll(route.fields);
            draft.add("routes", route.name, route.origin, fields);
        }
    }

    private static void skipMetadata(Statement parent) {
        parent.all(
                        "id",
                        "tags",
                        "created_at",
                        "updated_at",
                        "_transform",
                        "_info",
                        "_comment",
                        "_ignore",
                        "_workspace",
                        "_konnect",
                        "instance_name",
                        "custom_id")
                .forEach(one -> one.notNeeded("Weir keeps no such metadata"));
        parent.children.stream().filter(child -> !child.isPresent()).forEach(Statement::taken);
        parent.children.forEach(KongImport::skipMetadata);
    }

    /** The entities that are nested in the owner, and the top-level ones that refer to it. */
    private List<Statement> of(Statement owner, String kind, String list) {
        return of(root, owner, kind, list);
    }

    static List<Statement> of(Statement root, Statement owner, String kind, String list) {
        return Stream.concat(
                        owner.items(list).stream(),
                        root.child(list).taken().children.stream()
                                .filter(one -> refers(one, kind, owner))
                                .map(Statement::taken))
                .toList();
    }

    static boolean refers(Statement entity, String kind, Statement owner) {
        return owner.all("name", "username", "id").stream()
                .map(Statement::value)
                .anyMatch(entity.texts(kind)::contains);
    }

    private void service(Statement service) {
        service.child("name").taken();
        Matcher url = URL.matcher(service.text(
                "url",
                service.text("protocol", "http") + "://" + service.text("host", "") + ":" + service.text("port", "80")
                        + service.text("path", "")));
        if (!url.matches() || url.group(2).matches(":.*|.*[${].*") || KongTemplate.isPlaceholder(url.group())) {
            service.takenWhole()
                    .impossible(
                            service.all("url", "host").isEmpty()
                                    ? "it has neither url nor host, which Kong rejects too; services of one name are not merged"
                                    : "only HTTP and gRPC services with a fixed address are imported; --env fills in variables");
            // Their requests must not fall to another route.
            of(service, "service", "routes").stream()
                    .filter(route -> route.texts("protocols").stream().noneMatch(name -> name.matches("tcp|udp|tls.*")))
                    .forEach(route -> route(route, service, "", ""));
            return;
        }
        boolean tls = url.group(1).endsWith("s");
        Map<String, Object> upstream = map(
                "endpoints",
                List.of(Draft.withPort(url.group(2), tls ? 443 : 80)),
                "protocol",
                url.group(1).startsWith("grpc") ? "h2" : "",
                "timeouts",
                map(
                        "connect",
                        Draft.duration(service.text("connect_timeout", "60000"), "ms"),
                        "response",
                        Draft.duration(service.text("read_timeout", "60000"), "ms"),
                        "idle",
                        Draft.duration(service.text("write_timeout", "60000"), "ms")),
                "retry",
                map("attempts", Draft.number(service.text("retries", ""))));
        if (tls) {
            upstream.put(
                    "tls",
                    map(
                            "verify",
                            !service.differs("the backend's certificate is verified, unless tls_verify is false")
                                    .text("tls_verify", "")
                                    .equals("false")));
        }
        String host = "endpoint";
        for (Statement pool : root.items("upstreams")) {
            if (pool.text("name", "").equals(url.group(2).replaceFirst(":\\d+$", ""))) {
                usedPools.add(pool);
                pool(pool, upstream);
                host = pool.text("host_header", host);
            }
        }
        for (Statement route : of(service, "service", "routes")) {
            upstream.put("host", route.text("preserve_host", "").equals("true") ? "client" : host);
            route(
                    route,
                    service,
                    draft.share("upstreams", service.text("name", "service"), service, upstream),
                    Objects.requireNonNullElse(url.group(3), "/"));
        }
    }

    private void pool(Statement pool, Map<String, Object> upstream) {
        upstream.put(
                "endpoints",
                of(pool, "upstream", "targets").stream()
                        .map(target -> map(
                                "address",
                                Draft.withPort(target.text("target", ""), 8000),
                                "weight",
                                Draft.number(target.text("weight", "100"))))
                        .toList());
        pool.all("slots", "use_srv_name", "hash_on_cookie_path")
                .forEach(one -> one.notNeeded("Weir balances without it"));
        if (!pool.text("hash_fallback", "none").equals("none")) {
            pool.child("hash_fallback").differs("requests without the value are spread over the endpoints");
        }
        if (pool.text("algorithm", "").matches("least-connections|latency")) {
            upstream.put("balance", "least-request");
        }
        switch (pool.text("hash_on", "none")) {
            case "none" -> {}
            case "ip" -> upstream.put("balance", map("hash", "address"));
            case "consumer" -> upstream.put("balance", map("hash", "consumer"));
            case "header" -> upstream.put("balance", map("hash", "header:" + pool.text("hash_on_header", "")));
            case "cookie" ->
                upstream.put(
                        "balance",
                        map(
                                "hash",
                                "cookie:"
                                        + pool.child("hash_on_cookie")
                                                .differs("Weir does not set the cookie")
                                                .value()));
            default -> pool.child("hash_on").impossible("only ip, consumer, header and cookie are imported");
        }
        Statement active = pool.child("healthchecks")
                .takenWhole()
                .differs("only the path and interval of active checks are taken")
                .child("active");
        String interval = active.child("healthy").text("interval", "0");
        if (!interval.equals("0")) {
            Draft.set(
                    upstream,
                    "health.active",
                    active.text("type", "").equals("tcp")
                            ? map("tcp", true, "interval", interval + "s")
                            : map("path", active.text("http_path", "/"), "interval", interval + "s"));
            if (active.text("type", "").equals("https") && !upstream.containsKey("tls")) {
                boolean verifies = !active.text("https_verify_certificate", "").equals("false");
                Draft.set(upstream, "health.active.tls", map("verify", verifies));
            }
            // Kong never uses an unhealthy target, and by default takes none down for failed requests.
            Draft.set(upstream, "health.panic-threshold", "0%");
            Draft.set(upstream, "health.passive.consecutive-failures", 0);
        }
    }

    private void route(Statement route, Statement service, String upstream, String base) {
        Map<String, Object> action = map("to", upstream);
        List<String> policies = new ArrayList<>();
        List<String> protocols = route.texts("protocols");
        if (!protocols.isEmpty() && protocols.stream().allMatch(name -> name.endsWith("s"))) {
            policies.add(draft.policy(
                    "https-redirect",
                    route.child("protocols").differs("plain HTTP is redirected; add a listener with TLS"),
                    map()));
        }
        KongTransformers transformers = new KongTransformers();
        List<KongBots> bots = new ArrayList<>();
        boolean complete =
                plugins.convert(scopes.onRoute(route, service), policies, action, transformers, bots, host(service));
        action.putAll(map("policies", policies));
        List<KongMatch> matches = KongMatch.of(route);
        if (matches.isEmpty()) {
            route.child("expression")
                    .impossible("only tests of http.path, http.host and http.method are imported; " + Draft.BLOCKED);
            matches = List.of(new KongMatch(List.of(), List.of(), List.of()));
            complete = false;
        }
        Map<String, Object> headers = headers(route);
        int first = routes.size();
        for (KongMatch match : matches) {
            Map<String, Object> fields = map(
                    "match",
                    map(
                            "hosts",
                            match.weirHosts(route.child("hosts")),
                            "path",
                            "/**",
                            "methods",
                            match.methods(),
                            "strict-methods",
                            match.methods().isEmpty() ? "" : (Object) true,
                            "headers",
                            headers));
            fields.putAll(action);
            for (String path : match.paths().isEmpty() ? List.of("/") : match.paths()) {
                for (Map<String, Object> one : paths(route, path, base, fields, transformers.rewrite)) {
                    String name = route.text("name", upstream);
                    routes.add(new RankedRoute(name, route, rank(route, path), one));
                    bots.forEach(rule ->
                            routes.add(new RankedRoute(name + "-bots", route, rank(route, path), rule.before(one))));
                }
            }
        }
        if (!otherFields(route, base) || !complete) {
            routes.subList(first, routes.size()).forEach(one -> Draft.block(one.fields));
        }
    }

    private static String host(Statement service) {
        Matcher url = URL.matcher(service.child("url").value());
        return url.matches()
                ? url.group(2).replaceFirst(":\\d+$", "")
                : service.child("host").value();
    }

    private static Map<String, Object> headers(Statement route) {
        Map<String, Object> headers = map();
        for (Statement header : route.items("headers")) {
            String regex = route.child("headers").texts(header.name).stream()
                    .map(value -> value.startsWith("~*") ? value.substring(2) : "^" + Draft.quoted(value) + "$")
                    .collect(Collectors.joining("|", "(?i)", ""));
            headers.put(header.name, map("regex", regex));
        }
        return headers;
    }

    /** Returns false if the route has a field that is not imported, such as {@code snis}: it may restrict access. */
    private boolean otherFields(Statement route, String base) {
        route.all("request_buffering", "response_buffering").forEach(one -> one.notNeeded("Weir streams bodies"));
        route.child("https_redirect_status_code").notNeeded("redirects to HTTPS have the status 308");
        route.all("name", "service", "preserve_host", "priority", "regex_priority")
                .forEach(Statement::takenWhole);
        if (route.text("path_handling", "v0").equals("v1") && !base.endsWith("/") && !isVersion3()) {
            route.child("path_handling").differs("as with v0, a slash follows the service's path");
        }
        List<Statement> unknown =
                route.children.stream().filter(Statement::isOpen).toList();
        unknown.forEach(field -> field.takenWhole().impossible("it is not imported; " + Draft.BLOCKED));
        return unknown.isEmpty();
    }

    private boolean isVersion3() {
        return root.text("_format_version", "").startsWith("3");
    }

    private boolean isRegex(String path) {
        return path.startsWith("~") || !isVersion3() && !path.matches("[\\w/.~%-]*");
    }

    private Rank rank(Statement route, String path) {
        int category = 0;
        for (String kind : List.of("hosts", "headers", "paths", "methods", "snis", "sources")) {
            category = category << 1 | (route.child(kind).isPresent() ? 1 : 0);
        }
        List<String> hosts = route.texts("hosts");
        boolean regex = isRegex(path);
        boolean expression = route.child("expression").isPresent();
        String text = route.text(expression ? "priority" : "regex_priority", "0");
        long priority = text.matches("-?\\d{1,15}") ? Long.parseLong(text) : 0;
        if (expression) {
            return new Rank(true, 0, 0, false, 0, false, priority, 0);
        }
        return new Rank(
                false,
                Integer.bitCount(category),
                isVersion3() ? 0 : category,
                !hosts.isEmpty() && hosts.stream().noneMatch(host -> host.contains("*")),
                route.child("headers").children.size(),
                regex,
                regex ? priority : 0,
                regex || !route.child("paths").isPresent() ? 0 : path.length());
    }

    /** The routes for one of Kong's paths. */
    private List<Map<String, Object>> paths(
            Statement route, String written, String base, Map<String, Object> fields, Map<String, Object> rewrite) {
        boolean strips = route.text("strip_path", "true").equals("true");
        String rest = base.replaceFirst("/$", "") + "/{match.rest}";
        if (isRegex(written)) {
            String body = written.replaceFirst("^~?\\^?", "");
            String pattern = "^" + (body.replaceAll("\\([^()]*\\)", "").contains("|") ? "(?:" + body + ")" : body);
            Map<String, Object> one = withPath(fields, map("regex", strips ? pattern + "/?(?P<rest>.*)" : pattern));
            return List.of(
                    forwarded(route, one, strips ? pattern.endsWith("$") ? base : rest : "", "/", base, rewrite));
        }
        String path = PercentEncoding.encode(written, PercentEncoding.SEGMENT + "/%");
        if (written.matches(".*[\\[({*$].*")) {
            route.child("paths").differs("as in Kong 3, a path without ~ is a text and not a regex");
        }
        String folder = path.replaceFirst("(?<=.)/$", "");
        Map<String, Object> prefix =
                withPath(fields, path.contains("*") ? map("prefix", folder) : path.replaceFirst("/$", "") + "/**");
        forwarded(route, prefix, "", strips ? path : "/", base, rewrite);
        if (path.endsWith("/")) {
            if (!folder.equals(path)) {
                Draft.set(prefix, "match.not", map("path", map("exact", folder)));
            }
            return List.of(prefix);
        }
        // Kong's /admin also matches /admin.php.
        Map<String, Object> longer =
                withPath(fields, map("regex", "^" + Draft.quoted(path) + (strips ? "(?P<rest>[^/].*)" : "[^/]")));
        return List.of(prefix, forwarded(route, longer, strips ? rest : "", "/", base, rewrite));
    }

    /**
     * Adds the changes of the request to a route, and returns it.
     *
     * @param target the template of the forwarded path; empty to replace {@code prefix} with {@code base}
     * @param rewrite what request-transformer changes
     */
    private Map<String, Object> forwarded(
            Statement route,
            Map<String, Object> fields,
            String target,
            String prefix,
            String base,
            Map<String, Object> rewrite) {
        if (!fields.containsKey("to")) {
            return fields;
        }
        Map<String, Object> request = map("path", target);
        request.putAll(rewrite);
        if (!request.containsKey("path") && !base.equals(prefix)) {
            fields.put("path-rewrite", map("prefix", prefix, "replacement", base));
        }
        if (!request.isEmpty()) {
            List<Object> policies = new ArrayList<>((List<?>) fields.getOrDefault("policies", List.of()));
            policies.add(draft.policy("rewrite", route, map("request", request)));
            fields.put("policies", policies);
        }
        return fields;
    }

    private static Map<String, Object> withPath(Map<String, Object> common, Object path) {
        Map<String, Object> fields = new LinkedHashMap<>(common);
        fields.put("match", new LinkedHashMap<>(Draft.nested(common, "match")));
        Draft.set(fields, "match.path", path);
        return fields;
    }
}
