package io.weir.config.convert;

import static io.weir.config.convert.Draft.map;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts the plugins of one Kong route into policies. */
final class KongPlugins {
    private static final Pattern OBSERVES =
            Pattern.compile("prometheus|opentelemetry|zipkin|datadog|statsd|syslog|loggly|\\w+-log");

    private static final Pattern ADMITS =
            Pattern.compile("rate-limiting.*|response-ratelimiting|\\w+-transformer.*|correlation-id|proxy-cache.*");

    private final Draft draft;

    KongPlugins(Draft draft) {
        this.draft = draft;
    }

    /** Whether the plugin can shut a consumer out. Rate limits only slow it down. */
    static boolean mayDeny(Statement plugin) {
        String name = plugin.child("name").value();
        return !plugin.child("enabled").value().equals("false")
                && !OBSERVES.matcher(name).matches()
                && !ADMITS.matcher(name).matches();
    }

    /** Returns false if one is unknown: it may restrict access. */
    boolean convert(Collection<Statement> plugins, List<String> policies, Map<String, Object> route) {
        boolean complete = true;
        boolean identified =
                plugins.stream().anyMatch(plugin -> plugin.child("name").value().matches("key-auth|basic-auth"));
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
                case "key-auth" -> policies.add(authenticate(plugin, config, keyPlaces(config)));
                case "basic-auth" ->
                    policies.add(authenticate(
                            plugin, config, List.of(map("basic", map("realm", config.text("realm", "service"))))));
                case "acl" ->
                    policies.add(draft.policy(
                            "authorize",
                            plugin,
                            config.texts("deny").isEmpty()
                                    ? map("groups", config.texts("allow"))
                                    : map(
                                            "not",
                                            map(
                                                    "any-of",
                                                    config.texts("deny").stream()
                                                            .map(group -> map("group", group))
                                                            .toList()))));
                case "ip-restriction" ->
                    policies.add(draft.policy(
                            "address", plugin, map("allow", config.texts("allow"), "deny", config.texts("deny"))));
                case "rate-limiting" -> limits(plugin, config, identified, policies);
                case "cors" ->
                    policies.add(draft.policy(
                            "cors",
                            plugin,
                            map(
                                    "origins",
                                    orAny(config, "origins"),
                                    "methods",
                                    orAny(config, "methods"),
                                    "headers",
                                    orAny(config, "headers"),
                                    "expose",
                                    config.texts("exposed_headers"),
                                    "max-age",
                                    config.text("max_age", "600") + "s",
                                    "credentials",
                                    config.text("credentials", "").equals("true"))));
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
                    route.putAll(map(name.replace("transformer", "headers"), headers(config)));
                case "request-termination" -> {
                    route.remove("to");
                    route.put(
                            "respond",
                            map(
                                    "status",
                                    Draft.number(config.text("status_code", "503")),
                                    "body",
                                    config.text("body", config.text("message", "")),
                                    "content-type",
                                    config.text("content_type", "")));
                }
                default -> complete &= leaveOut(plugin, name);
            }
        }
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

    private static Object orAny(Statement config, String field) {
        List<String> values = config.texts(field);
        return values.isEmpty() || values.contains("*") ? "*" : values;
    }

    private static List<Object> keyPlaces(Statement config) {
        List<Object> places = new ArrayList<>();
        for (String name : config.texts("key_names").isEmpty() ? List.of("apikey") : config.texts("key_names")) {
            Stream.of("header", "query")
                    .filter(place -> config.text("key_in_" + place, "true").equals("true"))
                    .forEach(place -> places.add(map("api-key", map(place, name))));
        }
        return places;
    }

    private String authenticate(Statement plugin, Statement config, List<Object> credentials) {
        return draft.policy(
                "authenticate",
                plugin.differs("backends get X-Consumer-Name, not X-Consumer-Username"),
                map(
                        "any-of",
                        credentials,
                        "forward-credentials",
                        !config.text("hide_credentials", "").equals("true")));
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

    private static Map<String, Object> headers(Statement config) {
        Map<String, Object> edits = map("remove", config.child("remove").taken().texts("headers"));
        for (String verb : List.of("add", "replace", "append")) {
            Statement list = config.child(verb).taken();
            for (String header : list.texts("headers")) {
                String[] parts = header.split(":", 2);
                if (parts.length < 2 || header.contains("$(")) {
                    list.child("headers").impossible("only fixed values are imported");
                } else {
                    Draft.nested(edits, verb.equals("append") ? "add" : "set").put(parts[0], parts[1].strip());
                    list.setsHeader(parts[0]);
                    list.differs("it applies whether or not the header is there");
                }
            }
        }
        return edits;
    }
}
