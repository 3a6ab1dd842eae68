package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;
import static io.weir.kubernetes.translate.Json.texts;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Translates the filters, backends and timeouts of one rule, for one of its matches at one listener. */
final class HttpAction {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,5})(ms|h|m|s)");
    private static final int MAX_ATTEMPTS = 10;
    private static final Duration DEFAULT_IDLE = Duration.ofSeconds(60);

    private final Route.Draft draft;
    private final Inputs inputs;
    private final ObjectKey key;
    private final Route.Attachment attachment;
    private final HttpMatch match;
    private final List<Problem> unresolved;
    private final Fragment fragment = new Fragment();

    /** @param unresolved gets the invalid references */
    HttpAction(Route.Draft draft, Route.Attachment attachment, HttpMatch match, List<Problem> unresolved) {
        this.draft = draft;
        this.attachment = attachment;
        this.match = match;
        this.unresolved = unresolved;
        inputs = draft.inputs;
        key = draft.route.key();
    }

    /** The upstreams and policies that the fields refer to. */
    Fragment fragment() {
        return fragment;
    }

    /** Clients of gRPC read 503 as UNAVAILABLE, which GRPCRoute requires. */
    ObjectNode closed() {
        return mapping("respond", mapping("status", key.kind() == Kind.GRPC_ROUTE ? 503 : 500));
    }

    /** The fields of a route. */
    ObjectNode read(JsonNode rule, int index) {
        Optional<ObjectNode> sticky = sticky(rule.path("sessionPersistence"), index);
        ObjectNode fields = mapping();
        List<WeirPolicy> policies = new ArrayList<>(
                WeirPolicy.attachedTo(inputs, key, rule.path("name").asString("")));
        Map<String, ObjectNode> mirrors = new LinkedHashMap<>();
        for (JsonNode filter : rule.path("filters")) {
            JsonNode path = filter.path("urlRewrite").path("path");
            switch (filter.path("type").asString("")) {
                case "RequestMirror" -> mirror(filter.path("requestMirror"), mirrors);
                case "CORS" -> policies.add(own(index, "cors", HttpFilters.cors(filter.path("cors"))));
                case "ExtensionRef" -> {
                    Optional<WeirPolicy> policy = extension(filter.path("extensionRef"));
                    if (policy.isEmpty()) {
                        return closed();
                    }
                    policies.add(policy.get());
                }
                default -> {
                    if (path.path("type").asString("").equals(HttpFilters.FULL_PATH)) {
                        policies.add(own(
                                index,
                                "rewrite",
                                mapping("request", mapping("path", Literals.template(HttpFilters.fullPath(path))))));
                        filter = filter.deepCopy();
                        filter.withObjectProperty("urlRewrite").remove("path");
                    }
                    HttpFilters.apply(filter, match, attachment.listener(), fields);
                }
            }
        }
        if (fields.has("redirect")) {
            fields.retain("redirect", "response-headers");
        } else {
            // A route's timeouts replace those of its upstreams, so its defaults would hide those of a policy.
            boolean defaultsInUpstreams = key.kind() == Kind.GRPC_ROUTE && hasServiceTimeouts(rule);
            List<ObjectNode> targets = targets(
                    rule,
                    mapping(
                            "sticky",
                            sticky,
                            "timeouts",
                            Optional.of(grpcTimeouts()).filter(_ -> defaultsInUpstreams)));
            if (targets.stream().allMatch(target -> target.has("respond"))) {
                return closed();
            }
            boolean plain = targets.size() == 1
                    && targets.getFirst().size() == 2
                    && targets.getFirst().has("upstream");
            Json.with(fields, "to", plain ? targets.getFirst().path("upstream") : targets, "mirror", mirrors.values());
            if (fields.has("host")
                    || fields.has("path-rewrite")
                    || policies.stream().anyMatch(one -> one.kind().equals("rewrite"))
                    || targets.stream().anyMatch(target -> target.has("host") || target.has("path-rewrite"))) {
                fields.put("redirects", "keep");
            }
            timeouts(rule, fields);
            if (key.kind() == Kind.GRPC_ROUTE && !defaultsInUpstreams) {
                fields.putIfAbsent("timeouts", grpcTimeouts());
            }
        }
        try {
            return Json.with(fields, "policies", names(policies, fields.has("to")));
        } catch (Problem.Failure e) {
            unresolved.add(e.problem());
            return closed();
        }
    }

    /** GEP-1619. Each rule has sessions of its own, unless it names them. */
    private Optional<ObjectNode> sticky(JsonNode persistence, int rule) {
        if (!persistence.isObject()) {
            return Optional.empty();
        }
        // After Gateway API 1.6, cookie replaces sessionName and cookieConfig.
        JsonNode cookie = persistence.path(persistence.has("cookie") ? "cookie" : "cookieConfig");
        boolean permanent = cookie.path("lifetimeType").asString("").equals("Permanent");
        if (!persistence.path("type").asString("Cookie").equals("Cookie")
                || persistence.hasNonNull("idleTimeout")
                || persistence.hasNonNull("absoluteTimeout") && !permanent) {
            throw Problem.unsupported(
                    "sessionPersistence is supported with the type Cookie, without idleTimeout, and with absoluteTimeout only for the lifetimeType Permanent");
        }
        return Optional.of(mapping(
                "cookie",
                mapping(
                        "name",
                                Json.text(cookie.path("name"))
                                        .or(() -> Json.text(persistence.path("sessionName")))
                                        .orElse("weir-" + Json.digest(key.itemName(rule))),
                        "path", Json.text(cookie.path("path")).filter(path -> !path.equals("/")),
                        "max-age",
                                duration(persistence.path("absoluteTimeout"))
                                        .map(time -> Math.max(1, time.toSeconds()) + "s"))));
    }

    /** A policy for a filter of the rule. */
    private WeirPolicy own(int rule, String kind, ObjectNode fields) {
        Fragment items = new Fragment();
        ObjectKey name = key.sibling(key.kind(), key.name() + "_" + rule + "_" + kind);
        items.add(Item.POLICIES, name.itemName(), key, mapping(kind, fields));
        return new WeirPolicy(name, kind, items, Optional.empty());
    }

    private Optional<WeirPolicy> extension(JsonNode reference) {
        if (!Kind.of(reference, Kind.WEIR_POLICY).equals(Optional.of(Kind.WEIR_POLICY))) {
            unresolved.add(
                    new Problem(Backends.INVALID_KIND, "extensionRef must be a WeirPolicy of the group weir.io"));
            return Optional.empty();
        }
        ObjectKey policy = key.sibling(Kind.WEIR_POLICY, reference.path("name").asString(""));
        draft.references.add(policy);
        return Optional.of(WeirPolicy.of(inputs, policy));
    }

    /** Adds the policies of the listener, its ListenerSet and its Gateway to those of the route. */
    private Set<String> names(List<WeirPolicy> ofRoute, boolean forwards) {
        Listener listener = attachment.listener();
        List<WeirPolicy> inherited = new ArrayList<>(WeirPolicy.attachedTo(inputs, listener.owner(), listener.name()));
        inherited.addAll(WeirPolicy.attachedTo(inputs, listener.gateway(), ""));
        inherited.removeIf(one ->
                one.isDefault() && ofRoute.stream().anyMatch(own -> own.kind().equals(one.kind())));
        return Stream.concat(inherited.stream(), ofRoute.stream())
                .filter(policy -> forwards || !policy.needsUpstream())
                .map(policy -> policy.addTo(fragment))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private List<ObjectNode> targets(JsonNode rule, ObjectNode ofRule) {
        Map<ObjectNode, Integer> weights = new LinkedHashMap<>();
        for (JsonNode backend : rule.path("backendRefs")) {
            ObjectNode target = mapping();
            backend.path("filters").forEach(filter -> HttpFilters.apply(filter, match, attachment.listener(), target));
            Optional<String> upstream = upstream(backend, ofRule);
            if (target.has("redirect")) {
                target.retain("redirect");
            } else if (upstream.isPresent()) {
                target.put("upstream", upstream.get());
            } else {
                target.removeAll().setAll(closed());
            }
            if (backend.path("weight").asInt(1) > 0) {
                weights.merge(target, backend.path("weight").asInt(1), Backends::addWeights);
            }
        }
        return weights.entrySet().stream()
                .map(one -> one.getKey().deepCopy().put("weight", one.getValue()))
                .toList();
    }

    private void mirror(JsonNode mirror, Map<String, ObjectNode> mirrors) {
        JsonNode fraction = mirror.path("fraction");
        BigDecimal percent = fraction.isObject()
                ? BigDecimal.valueOf(fraction.path("numerator").asLong(0) * 100)
                        .divide(
                                BigDecimal.valueOf(
                                        Math.max(1, fraction.path("denominator").asLong(100))),
                                3,
                                RoundingMode.HALF_UP)
                : BigDecimal.valueOf(mirror.path("percent").asLong(100));
        upstream(mirror.path("backendRef"), mapping())
                .ifPresent(name -> mirrors.putIfAbsent(
                        name,
                        mapping(
                                "to",
                                name,
                                "share",
                                percent.stripTrailingZeros().toPlainString() + "%")));
    }

    /**
     * Empty if the backend cannot be used.
     *
     * @param ofRule the fields of the upstream that the rule decides
     */
    private Optional<String> upstream(JsonNode reference, ObjectNode ofRule) {
        try {
            Backends.Port port = draft.backend(reference);
            ObjectNode settings = Backends.http().setAll(ofRule);
            if (key.kind() == Kind.GRPC_ROUTE
                    || Set.of("kubernetes.io/h2c", "grpc")
                            .contains(port.spec().path("appProtocol").asString(""))) {
                settings.put("protocol", "h2");
            }
            Json.with(settings, "tls", BackendTls.settings(inputs, port, attachment.parent(), fragment));
            if (!settings.has("tls")
                    && port.spec().path("appProtocol").asString("").equals("kubernetes.io/wss")) {
                throw Problem.failure(
                        "UnsupportedProtocol", port.service().key() + " requires TLS, but has no BackendTLSPolicy");
            }
            return Optional.of(Backends.upstream(inputs, port, settings, fragment));
        } catch (Problem.Failure e) {
            unresolved.add(e.problem());
            return Optional.empty();
        }
    }

    private void timeouts(JsonNode rule, ObjectNode fields) {
        Optional<Duration> request = duration(rule.path("timeouts").path("request"));
        Optional<Duration> backend = duration(rule.path("timeouts").path("backendRequest"));
        JsonNode retry = rule.path("retry");
        if (retry.isObject()) {
            Set<String> on = new LinkedHashSet<>(List.of("connect-failure", "reset", "timeout"));
            on.addAll(texts(retry.path("codes")));
            // Weir waits for 50 to 100% of its backoff, and Gateway API states a minimum.
            fields.set(
                    "retry",
                    mapping(
                            "attempts",
                            Math.min(MAX_ATTEMPTS, retry.path("attempts").asInt(2)),
                            "on",
                            on,
                            "same-endpoint",
                            true,
                            "per-try",
                            backend.map(HttpAction::millis),
                            "backoff",
                            duration(retry.path("backoff"))
                                    .filter(one -> !one.isZero())
                                    .map(one -> millis(one.multipliedBy(2)))));
        }
        if (request.isPresent() || backend.isPresent()) {
            Duration total = backend.filter(one -> !retry.isObject() && !one.isZero())
                    .or(() -> request)
                    .orElse(Duration.ZERO);
            Duration idle = total.isZero() ? Duration.ofDays(1) : Collections.max(List.of(total, DEFAULT_IDLE));
            fields.set("timeouts", mapping("response", 0, "total", millis(total), "idle", millis(idle)));
        }
    }

    /** Calls have their own deadlines, and streams are quiet for long. */
    private static ObjectNode grpcTimeouts() {
        return mapping("response", 0, "idle", "1h");
    }

    private boolean hasServiceTimeouts(JsonNode rule) {
        return Json.items(rule.path("backendRefs")).stream().anyMatch(backend -> {
            try {
                return ServicePolicy.of(inputs, draft.backend(backend))
                        .filter(policy -> policy.fields().has("timeouts"))
                        .isPresent();
            } catch (Problem.Failure _) {
                return false; // Its target reports that.
            }
        });
    }

    private static String millis(Duration duration) {
        return duration.toMillis() + "ms";
    }

    /** GEP-2257: up to four numbers with units, as in {@code 1h30m}. */
    private static Optional<Duration> duration(JsonNode value) {
        return Json.text(value).map(text -> {
            if (!DURATION.matcher(text).replaceAll("").isEmpty()) {
                throw Problem.unsupported("\"" + text + "\" is not a duration such as 1m30s");
            }
            return DURATION.matcher(text)
                    .results()
                    .map(part -> Duration.of(
                            Long.parseLong(part.group(1)),
                            switch (part.group(2)) {
                                case "h" -> ChronoUnit.HOURS;
                                case "m" -> ChronoUnit.MINUTES;
                                case "s" -> ChronoUnit.SECONDS;
                                default -> ChronoUnit.MILLIS;
                            }))
                    .reduce(Duration.ZERO, Duration::plus);
        });
    }
}
