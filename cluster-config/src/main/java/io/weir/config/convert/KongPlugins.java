package io.weir.config.convert;

import static io.weir.config.convert.Draft.map;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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
                    + "|run_on_preflight|preflight_continue|allow_origin_absent|header_name|cache_ttl|storage_ttl|cache_control|content_type|request_method|response_code|response_headers|vary_query_params|memory");

    private final Draft draft;
    private final KongConsumers consumers;

    KongPlugins(Draft draft, KongConsumers consumers) {
        this.draft = draft;
        this.consumers = consumers;
    }

    /** Whether the plugin can shut a consumer out. Rate limits only slow it down. */
    static boolean mayDeny(Statement plugin) {
        String name = plugin.child("name").value();
        return !plugin.child("enabled").value().equals("false")
                && !OBSERVES.matcher(name).matches()
                && !ADMITS.matcher(name).matches();
    }

    /** Returns false if one is unknown: it may restrict access. */
    boolean convert(
            Collection<Statement> plugins,
            List<String> policies,
            Map<String, Object> route,
            KongTransformers transformers) {
        boolean complete = true;
        List<Statement> authenticators = new ArrayList<>();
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
                case "rate-limiting" -> limits(plugin, config, identified, policies);
                case "cors" -> {
                    Map<String, Object> cors = KongCors.convert(config);
                    if (!cors.isEmpty()) {
                        policies.add(draft.policy("cors", plugin, cors));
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
        if (identified) {
            Optional<String> policy =
                    authenticators.isEmpty() ? Optional.empty() : consumers.authenticate(authenticators);
            policy.ifPresent(policies::add);
            complete &= policy.isPresent();
            removeIdentityHeaders(route);
        }
        plugins.forEach(plugin -> remainingFields(plugin.child("config")));
        if (!route.containsKey("to")) {
            route.remove("request-headers");
        }
        return complete;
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
                map("heuristic", 0, "key", map("headers", headers, "consumer", identified ? (Object) true : "")));
    }

    private void limits(Statement plugin, Statement config, boolean identified, List<String> policies) {
        String by = config.text("limit_by", "consumer");
        String key =
                switch (by) {
                    case "consumer", "credential" -> identified ? "consumer" : "address";
                    case "ip" -> "address";
                    case "header" -> "header:" + config.text("header_name", "");
                    default -> "route";
                };
        plugin.differs("counted by " + key + " over all nodes; seconds, minutes and hours refill steadily");
        config.children.stream()
                .filter(one -> one.name.matches("policy|redis.*|sync_rate|fault_tolerant"))
                .forEach(one -> one.notNeeded("Weir needs no store"));
        for (String period : List.of("second", "minute", "hour", "day", "month", "year")) {
            String amount = config.text(period, "");
            if (!amount.isEmpty()) {
                Map<String, Object> limit = period.matches("day|month|year")
                        ? map("key", key, "quota", map("requests", Draft.number(amount), "per", period))
                        : map("key", key, "rate", amount + "/" + period.charAt(0));
                // Equal plugins count apart, so the line is part of the name.
                policies.add(draft.share(
                        "policies",
                        "per-" + period + "-" + plugin.place.replaceFirst(".*:", ""),
                        plugin,
                        map("rate-limit", limit)));
            }
        }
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
    private static List<String> list(Statement config, String name) {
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
