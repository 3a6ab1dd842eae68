package io.weir.config.convert;

import static io.weir.config.convert.Draft.map;

import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collection;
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
    private final KongPlugins plugins;
    private final List<RankedRoute> routes = new ArrayList<>();

    /** Those that name a consumer or a group of consumers. */
    private final List<Statement> scopedPlugins = new ArrayList<>();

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
        this.plugins = new KongPlugins(draft);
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
        findScopedPlugins(root);
        root.items("consumers").forEach(this::consumer);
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
    }

    private void addRoutes() {
        List<Rank> ranks = routes.stream()
                .map(RankedRoute::rank)
                .distinct()
                .sorted(Rank.ORDER)
                .toList();
        for (RankedRoute route : routes) {
            int priority = Collections.binarySearch(ranks, route.rank, Rank.ORDER);
            Map<String, Object> fields = map("match", Draft.nested(route.fields, "match"), "priority", priority);
            fields.putAll(route.fields);
            draft.add("routes", route.name, route.origin, fields);
        }
    }

    private static void skipMetadata(Statement parent) {
        parent.all("id", "tags", "created_at", "updated_at", "_transform", "_info", "_comment", "custom_id")
                .forEach(one -> one.notNeeded("Weir keeps no such metadata"));
        parent.children.stream().filter(child -> !child.isPresent()).forEach(Statement::taken);
        parent.children.forEach(KongImport::skipMetadata);
    }

    /** The entities that are nested in the owner, and the top-level ones that refer to it. */
    private List<Statement> of(Statement owner, String kind, String list) {
        return Stream.concat(
                        owner.items(list).stream(),
                        root.child(list).taken().children.stream()
                                .filter(one -> refers(one, kind, owner))
                                .map(Statement::taken))
                .toList();
    }

    private static boolean refers(Statement entity, String kind, Statement owner) {
        return owner.all("name", "username", "id").stream()
                .map(Statement::value)
                .anyMatch(entity.texts(kind)::contains);
    }

    private void consumer(Statement consumer) {
        List<Object> keys = new ArrayList<>();
        boolean restricted = isRestricted(consumer);
        for (Statement key : of(consumer, "consumer", "keyauth_credentials")) {
            String secret = key.text("key", "");
            if (secret.isEmpty() || secret.contains("${{") || secret.startsWith("{vault:")) {
                key.impossible("the key is not in the file");
            } else if (restricted) {
                key.impossible("a plugin of this consumer may deny its requests; the key is left out");
            } else if (!key.text("ttl", "0").equals("0")) {
                key.impossible("it expires at a time that is not in the file; the key is left out");
            } else {
                keys.add(map("sha256", Sha256.hex(secret)));
            }
        }
        consumer.child("basicauth_credentials").takenWhole().impossible("set basic.password from weir hash password");
        draft.add(
                "consumers",
                consumer.text("username", consumer.child("custom_id").value()),
                consumer,
                map(
                        "groups",
                        of(consumer, "consumer", "acls").stream()
                                .map(acl -> acl.text("group", ""))
                                .toList(),
                        "api-keys",
                        keys));
    }

    /** Whether the consumer, or a group of it, has a plugin of its own that can deny requests. */
    private boolean isRestricted(Statement consumer) {
        List<String> names = consumer.child("groups").children.stream()
                .map(group -> group.child("name").value())
                .toList();
        List<Statement> groups = root.child("consumer_groups").children.stream()
                .filter(group -> names.contains(group.child("name").value())
                        || group.child("consumers").children.stream().anyMatch(member -> member.child("username")
                                .value()
                                .equals(consumer.child("username").value())))
                .toList();
        return Stream.concat(
                        Stream.concat(Stream.of(consumer), groups.stream())
                                .flatMap(owner -> owner.child("plugins").children.stream()),
                        scopedPlugins.stream()
                                .filter(plugin -> refers(plugin, "consumer", consumer)
                                        || !Collections.disjoint(plugin.texts("consumer_group"), names)
                                        || groups.stream().anyMatch(group -> refers(plugin, "consumer_group", group))))
                .anyMatch(KongPlugins::mayDeny);
    }

    private void findScopedPlugins(Statement parent) {
        parent.child("plugins").children.stream()
                .filter(plugin -> !plugin.all("consumer", "consumer_group").isEmpty())
                .forEach(scopedPlugins::add);
        parent.children.forEach(this::findScopedPlugins);
    }

    private void service(Statement service) {
        Matcher url = URL.matcher(service.text(
                "url",
                service.text("protocol", "http") + "://" + service.text("host", "") + ":" + service.text("port", "80")
                        + service.text("path", "")));
        if (!url.matches()) {
            service.takenWhole().impossible("only HTTP and gRPC services with a fixed address are imported");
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
        if (pool.text("algorithm", "").matches("least-connections|latency")) {
            upstream.put("balance", "least-request");
        }
        switch (pool.text("hash_on", "none")) {
            case "none" -> {}
            case "ip" -> upstream.put("balance", map("hash", "address"));
            case "consumer" -> upstream.put("balance", map("hash", "consumer"));
            case "header" -> upstream.put("balance", map("hash", "header:" + pool.text("hash_on_header", "")));
            default -> pool.child("hash_on").impossible("only ip, consumer and header are imported");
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

    /** Of plugins with one name, the most specific applies. */
    private Collection<Statement> pluginsOf(Statement route, Statement service) {
        Map<String, Statement> byName = new LinkedHashMap<>();
        Stream.of(
                        root.child("plugins").children.stream()
                                .filter(one -> one.all("service", "route").isEmpty()),
                        of(service, "service", "plugins").stream()
                                .filter(one -> one.all("route").isEmpty()),
                        of(route, "route", "plugins").stream())
                .flatMap(level -> level)
                .forEach(plugin -> {
                    if (plugin.text("enabled", "true").equals("false")) {
                        plugin.notNeeded("it is disabled");
                    } else if (!plugin.all("consumer", "consumer_group").isEmpty()) {
                        plugin.takenWhole()
                                .impossible("plugins of single consumers are not imported: use plans or authorize");
                    } else {
                        byName.put(plugin.taken().text("name", ""), plugin);
                    }
                });
        return byName.values();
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
        boolean complete = plugins.convert(pluginsOf(route, service), policies, action);
        for (Statement condition : route.all("expression", "snis", "sources")) {
            if (condition.isPresent()) {
                condition.takenWhole().impossible(Draft.BLOCKED);
                complete = false;
            }
        }
        action.putAll(map("policies", policies));
        if (route.texts("methods").contains("GET") && !route.texts("methods").contains("HEAD")) {
            route.child("methods").differs("GET also matches HEAD");
        }
        Map<String, Object> headers = map();
        route.items("headers")
                .forEach(header -> headers.put(
                        header.name,
                        map(
                                "regex",
                                route.child("headers").texts(header.name).stream()
                                        .map(value -> value.startsWith("~*")
                                                ? value.substring(2)
                                                : "^" + Draft.quoted(value) + "$")
                                        .collect(Collectors.joining("|", "(?i)", "")))));
        for (String path : route.texts("paths").isEmpty() ? List.of("/") : route.texts("paths")) {
            Map<String, Object> fields = map(
                    "match",
                    map(
                            "hosts",
                            route.texts("hosts"),
                            "path",
                            "/**",
                            "methods",
                            route.texts("methods"),
                            "headers",
                            headers));
            fields.putAll(action);
            for (Map<String, Object> one : paths(route, path, base, fields, policies)) {
                if (!complete) {
                    Draft.block(one);
                }
                routes.add(new RankedRoute(route.text("name", upstream), route, rank(route, path), one));
            }
        }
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
        String priority = route.text("regex_priority", "0");
        return new Rank(
                route.child("expression").isPresent(),
                Integer.bitCount(category),
                isVersion3() ? 0 : category,
                !hosts.isEmpty() && hosts.stream().noneMatch(host -> host.contains("*")),
                route.child("headers").children.size(),
                regex,
                regex && priority.matches("-?\\d{1,15}") ? Long.parseLong(priority) : 0,
                regex || !route.child("paths").isPresent() ? 0 : path.length());
    }

    /** The routes for one of Kong's paths. */
    private List<Map<String, Object>> paths(
            Statement route, String path, String base, Map<String, Object> fields, List<String> policies) {
        boolean strips = route.text("strip_path", "true").equals("true");
        if (isRegex(path)) {
            route.child("paths").differs("among routes of equal rank in Kong, Weir chooses the most specific path");
            String pattern = "^" + path.replaceFirst("^~?\\^?", "");
            String target = pattern.endsWith("$") ? base : base.replaceFirst("/$", "") + "/{match.rest}";
            return List.of(byRegex(
                    route,
                    strips ? pattern + "/?(?P<rest>.*)" : pattern,
                    strips ? target : "",
                    base,
                    fields,
                    policies));
        }
        Map<String, Object> prefix = withPath(fields, path.replaceFirst("/$", "") + "/**");
        if (fields.containsKey("to") && !base.equals(strips ? path : "/")) {
            prefix.put("path-rewrite", map("prefix", strips ? path : "/", "replacement", base));
        }
        if (path.endsWith("/")) {
            if (path.length() > 1) {
                route.child("paths").differs("a prefix also matches the path without its last slash");
            }
            return List.of(prefix);
        }
        // Kong's /admin also matches /admin.php.
        String longer = "^" + Draft.quoted(path) + (strips ? "(?P<rest>[^/].*)" : "[^/]");
        String target = strips ? base.replaceFirst("/$", "") + "/{match.rest}" : "";
        return List.of(prefix, byRegex(route, longer, target, base, fields, policies));
    }

    /** @param target the template of the forwarded path; empty to put {@code base} before the request's */
    private Map<String, Object> byRegex(
            Statement route,
            String regex,
            String target,
            String base,
            Map<String, Object> common,
            List<String> policies) {
        Map<String, Object> fields = withPath(common, map("regex", regex));
        if (fields.containsKey("to") && !target.isEmpty()) {
            String rewrite = draft.policy("rewrite", route, map("request", map("path", target)));
            fields.put(
                    "policies",
                    Stream.concat(policies.stream(), Stream.of(rewrite)).toList());
        } else if (fields.containsKey("to") && !base.equals("/")) {
            fields.put("path-rewrite", map("prefix", "/", "replacement", base));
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
