package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.importers.KongScopes.Attached;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.node.JsonNodeFactory;

/** Converts the plugins of one Kong route into policies. */
final class KongPlugins {
    private static final Pattern OBSERVES =
            Pattern.compile("prometheus|opentelemetry|zipkin|datadog|statsd|syslog|loggly|\\w+-log");

    private static final Pattern ADMITS =
            Pattern.compile("rate-limiting.*|response-ratelimiting|\\w+-transformer.*|correlation-id|proxy-cache.*");

    private static final Set<String> DEFAULTS = Set.of(
            "key_in_body=false",
            "run_on_preflight=true",
            "preflight_continue=false",
            "always_use_authenticated_groups=false",
            "include_consumer_groups=false",
            "require_content_length=false",
            "ignore_uri_case=false",
            "echo=false",
            "error_code=429",
            "strategy=memory",
            "hide_groups_header=false",
            "allow_origin_absent=true");

    /** Fields without an equivalent whose loss admits no further request. */
    private static final Pattern PRESENTATION = Pattern.compile(
            "error_code|error_message|message|status|realm|hide_client_headers|hide_groups_header|generator|echo_downstream"
                    + "|run_on_preflight|preflight_continue|allow_origin_absent|header_name|cache_ttl|storage_ttl|cache_control|content_type|request_method|response_code|response_headers|vary_query_params|memory|window_type|disable_penalty|retry_after_jitter_max");

    private final Draft draft;
    private final KongConsumers consumers;

    private final KongScopes scopes;

    KongPlugins(Draft draft, KongConsumers consumers, KongScopes scopes) {
        this.scopes = scopes;
        this.draft = draft;
        this.consumers = consumers;
    }

    /** Whether the plugin can shut a consumer out. Rate limits only slow it down. */
    static boolean mayDeny(Statement plugin) {
        String name = plugin.child("name").value();
        return !OBSERVES.matcher(name).matches() && !ADMITS.matcher(name).matches();
    }

    /** Whether the plugin rejects every request. */
    static boolean terminates(Statement plugin) {
        return plugin.child("name").value().equals("request-termination")
                && !plugin.child("_config").isPresent()
                && !plugin.child("config").child("trigger").isPresent();
    }

    /**
     * Returns false if one is unknown: it may restrict access.
     *
     * @param host that of the route's service
     */
    boolean convert(
            List<Attached> onRoute,
            List<String> policies,
            Map<String, Object> route,
            KongTransformers transformers,
            List<KongBots> bots,
            String host) {
        Map<String, Attached> common = scopes.select(onRoute, List.of());
        List<Statement> plugins = common.values().stream().map(Attached::plugin).toList();
        boolean complete = true;
        List<Statement> authenticators = new ArrayList<>();
        List<Statement> functions = new ArrayList<>();
        List<String> beforeAuthentication = new ArrayList<>(policies);
        boolean identified =
                plugins.stream().anyMatch(plugin -> plugin.child("name").value().matches("key-auth|basic-auth|jwt"));
        for (Statement plugin : plugins) {
            String name = plugin.child("name").value();
            Statement config = plugin.child("config").taken();
            plugin.child("protocols").notNeeded("policies apply to all protocols");
            if (plugin.child("_config").isPresent() && !OBSERVES.matcher(name).matches()) {
                plugin.takenWhole().impossible("shared plugin configurations are not imported; " + Draft.BLOCKED);
                complete = false;
                continue;
            }
            switch (name) {
                case "key-auth", "basic-auth", "jwt" -> authenticators.add(plugin);
                case "pre-function", "post-function" -> functions.add(plugin);
                case "acl" ->
                    policies.add(draft.policy(
                            "authorize",
                            plugin,
                            list(config, "deny").isEmpty()
                                    ? map("groups", list(config, "allow"))
                                    : map(
                                            "not",
                                            map(
                                                    "any-of",
                                                    list(config, "deny").stream()
                                                            .map(group -> map("group", group))
                                                            .toList()))));
                case "ip-restriction" ->
                    policies.add(draft.policy(
                            "address", plugin, map("allow", list(config, "allow"), "deny", list(config, "deny"))));
                case "rate-limiting", KongLimits.ADVANCED -> {} // with those of consumers, below
                case "bot-detection" ->
                    complete &= KongBots.of(plugin).map(bots::add).isPresent();
                case "cors" -> {
                    Map<String, Object> cors = KongCors.convert(config);
                    if (!cors.isEmpty()) {
                        String policy = draft.policy("cors", plugin, cors);
                        policies.add(policy);
                        beforeAuthentication.add(policy);
                    }
                }
                case "request-size-limiting" ->
                    policies.add(draft.policy(
                            "request-limits",
                            plugin,
                            map(
                                    "body",
                                    config.text("allowed_payload_size", "128")
                                            + Map.of("bytes", "B", "kilobytes", "KiB")
                                                    .getOrDefault(config.text("size_unit", ""), "MiB"))));
                case "correlation-id" ->
                    policies.add(draft.policy(
                            "request-id",
                            plugin.differs("ids have Weir's format, and are always returned"),
                            map("header", config.text("header_name", "Kong-Request-ID"))));
                case "proxy-cache" -> policies.add(cache(plugin, config, identified));
                case "request-transformer", "response-transformer" ->
                    complete &= transformers.convert(config, name.startsWith("request"), route);
                case "request-termination" -> {
                    route.remove("to");
                    route.put("respond", response(config));
                }
                default -> complete &= leaveOut(plugin, name);
            }
        }
        Map<String, Map<String, Attached>> limits = identified ? personal(onRoute, policies) : Map.of();
        for (String name : KongLimits.NAMES) {
            policies.addAll(new KongLimits(draft, identified)
                    .convert(Optional.ofNullable(common.get(name)), limits.getOrDefault(name, Map.of())));
        }
        limits.values()
                .forEach(byPlan -> byPlan.values()
                        .forEach(one -> remainingFields(one.plugin().child("config"))));
        if (!transformers.body.isEmpty() && route.containsKey("to")) {
            policies.add(draft.policy(
                    "transform",
                    common.values().stream()
                            .filter(one -> one.name().equals("request-transformer"))
                            .findFirst()
                            .orElseThrow()
                            .plugin(),
                    map("request", map("body", transformers.body))));
        }
        if (consumers.admitsNobody(authenticators)) {
            policies.retainAll(beforeAuthentication);
            route.remove("to");
            route.put(
                    "respond",
                    map(
                            "status",
                            401,
                            "body",
                            "{\"message\":\"Unauthorized\"}",
                            "content-type",
                            "application/json; charset=utf-8"));
            Draft.nested(route, "response-headers.set").put("WWW-Authenticate", "Bearer");
        } else if (identified) {
            Optional<String> policy =
                    authenticators.isEmpty() ? Optional.empty() : consumers.authenticate(authenticators);
            policy.ifPresent(policies::add);
            complete &= policy.isPresent();
            removeIdentityHeaders(route);
        }
        for (Statement plugin : functions) {
            complete &= new KongFunctions(route, transformers, host).convert(plugin);
        }
        plugins.forEach(plugin -> remainingFields(plugin.child("config")));
        if (!route.containsKey("to")) {
            route.remove("request-headers");
        }
        return complete;
    }

    /** Converts the plugins of single consumers and groups, except for the limits. Returns those by their name and plan. */
    private Map<String, Map<String, Attached>> personal(List<Attached> onRoute, List<String> policies) {
        Map<String, Map<String, Attached>> limits = new HashMap<>();
        Map<Object, Statement> rejected = new LinkedHashMap<>();
        for (KongConsumers.Holder holder : consumers.holders) {
            for (Attached one : scopes.select(onRoute, holder.plugins()).values()) {
                Statement plugin = one.plugin();
                if (!one.isPersonal()) {
                    continue;
                }
                plugin.child("protocols").notNeeded("policies apply to all protocols");
                if (KongLimits.NAMES.contains(one.name())) {
                    limits.computeIfAbsent(one.name(), _ -> new LinkedHashMap<>())
                            .put(holder.plan(), one);
                } else if (terminates(plugin)) {
                    plugin.takenWhole().differs("the consumer gets 403, and anonymous callers get 401");
                    if (holder.hasCredentials()) {
                        rejected.put(map("consumer", holder.name()), plugin);
                    }
                } else if (OBSERVES.matcher(one.name()).matches()) {
                    leaveOut(plugin, one.name());
                } else {
                    plugin.takenWhole()
                            .impossible(
                                    "of the plugins of consumers, only rate limits and request-termination are imported");
                }
            }
        }
        rejected.values().stream()
                .findFirst()
                .ifPresent(origin -> policies.add(draft.policy(
                        "authorize", origin, map("not", map("any-of", List.copyOf(rejected.keySet()))))));
        return limits;
    }

    private static boolean leaveOut(Statement plugin, String name) {
        boolean harmless = OBSERVES.matcher(name).matches();
        if (harmless) {
            plugin.notNeeded("metrics, traces and logs are node settings");
        } else {
            plugin.takenWhole().impossible(name + " is not imported; " + Draft.BLOCKED);
        }
        return harmless;
    }

    /** Kong keeps consumers apart, and by default stores no pages. Weir stores all types, so it keeps sessions apart. */
    private String cache(Statement plugin, Statement config, boolean identified) {
        List<String> headers = Stream.concat(config.texts("vary_headers").stream(), Stream.of("cookie"))
                .map(name -> name.toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
        return draft.policy(
                "cache",
                plugin.differs("the backend's headers decide what is stored, and cookies are part of the key"),
                map(
                        "heuristic",
                        0,
                        "status-header",
                        "X-Cache-Status",
                        "key",
                        map("headers", headers, "consumer", identified ? (Object) true : "")));
    }

    /** Kong sets these on routes with authentication, so a backend may trust them. */
    private static void removeIdentityHeaders(Map<String, Object> route) {
        Map<String, Object> edits = Draft.nested(route, "request-headers");
        List<Object> removed = new ArrayList<>((List<?>) edits.getOrDefault("remove", List.of()));
        Stream.of("X-Consumer-ID", "X-Consumer-Custom-ID", "X-Credential-Identifier", "X-Anonymous-Consumer")
                .filter(name -> removed.stream().noneMatch(other -> name.equalsIgnoreCase(other.toString())))
                .forEach(removed::add);
        edits.put("remove", removed);
    }

    /** Kong 1 has other names for the lists. */
    static List<String> list(Statement config, String name) {
        return Stream.concat(
                        config.texts(name).stream(),
                        config.texts(name.equals("allow") ? "whitelist" : "blacklist").stream())
                .toList();
    }

    private static Map<String, Object> response(Statement config) {
        String message = config.text("message", "");
        String json =
                JsonNodeFactory.instance.objectNode().put("message", message).toString();
        return map(
                "status", Draft.number(config.text("status_code", "503")),
                "body", config.text("body", message.isEmpty() ? "" : json),
                "content-type", config.text("content_type", "application/json; charset=utf-8"));
    }

    /** Exports have every field, mostly with its default. */
    private static void remainingFields(Statement config) {
        for (Statement field :
                config.children.stream().filter(Statement::isOpen).toList()) {
            if (DEFAULTS.contains(field.name + "=" + field.value())) {
                field.notNeeded("Weir does the same");
            } else if (PRESENTATION.matcher(field.name).matches()) {
                field.takenWhole().differs("Weir's own behaviour applies");
            }
        }
    }
}
