package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.items;
import static io.weir.kubernetes.translate.Json.mapping;

import io.weir.config.parse.PolicyKind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A translated WeirPolicy. Its author controls one namespace, so it gets a name of that namespace, and can refer to
 * nothing but the Secrets there.
 *
 * @param kind such as {@code rate-limit}
 * @param problem why routes with it are closed
 */
record WeirPolicy(ObjectKey key, String kind, Fragment fragment, Optional<Problem> problem) {
    static final Set<Kind> TARGETS =
            Set.of(Kind.GATEWAY, Kind.LISTENER_SET, Kind.HTTP_ROUTE, Kind.GRPC_ROUTE, Kind.INGRESS);
    private static final Pattern REFERENCE = Pattern.compile("(?is)\\s*(file|env|unix|service|secret):.*");
    private static final Pattern SECRET = Pattern.compile("secret:([a-z0-9.-]+)/([\\w.-]+)");
    private static final Pattern WHOLE_SECRET = Pattern.compile("secret:([a-z0-9.-]{1,253})");
    private static final String API_KEYS = "-of.api-key.keys";
    private static final Set<String> SECRET_FIELDS =
            Set.of("secret", "client-secret", "trust", "jwks", "users", "from");
    private static final Set<String> URL_FIELDS = Set.of("url", "endpoint", "jwks", "discovery", "issuer");

    /** The disk and the memory of nodes are not a namespace's to spend. */
    private static final Set<String> FORBIDDEN = Set.of("cache.disk", "cache.memory");

    /** With its own discovery, a namespace could issue sessions in the name of another's provider. */
    private static final String OIDC_DISCOVERY = ".oidc.discovery";

    /** The session's cookie is removed for all routes of the host, so it must not be that of another application. */
    private static final Pattern SESSION_COOKIE = Pattern.compile("(__Host-|__Secure-)?weir-.*");

    private static final int MAX_DEPTH = 50;
    private static final String UNREADABLE = "Unreadable";

    static WeirPolicy of(Inputs inputs, ObjectKey key) {
        return inputs.derived(key, () -> {
            try {
                return read(inputs, inputs.find(key).orElseThrow(() -> Problem.unsupported("it does not exist")));
            } catch (Problem.Failure e) {
                return new WeirPolicy(
                        key,
                        "",
                        new Fragment(),
                        Optional.of(new Problem("Invalid", e.problem().message())));
            }
        });
    }

    private static WeirPolicy read(Inputs inputs, Resource policy) {
        PolicyTarget.requireKnownFields(policy);
        List<String> kinds = fieldNames(policy);
        if (kinds.size() != 1 || !PolicyFields.KINDS.contains(kinds.getFirst())) {
            throw Problem.unsupported("spec has " + kinds + "; expected exactly one of "
                    + String.join(", ", PolicyFields.KINDS) + ", or for a Service any of "
                    + String.join(", ", PolicyFields.OF_SERVICES));
        }
        String kind = kinds.getFirst();
        Fragment fragment = new Fragment();
        JsonNode fields = confined(
                policy.spec().path(kind),
                kind,
                (field, secret) -> field.endsWith(API_KEYS)
                        ? ClientKeys.reference(inputs, policy.key().sibling(Kind.SECRET, secret.group(1)), fragment)
                        : Secrets.reference(
                                inputs, policy.key().sibling(Kind.SECRET, secret.group(1)), secret.group(2), fragment));
        if (kind.equals("authenticate") && fields instanceof ObjectNode authenticate) {
            // Otherwise it would remove headers from the requests of other namespaces.
            authenticate.put("other-routes", "keep");
            Scopes.confine(inputs, policy.key().namespace(), authenticate);
        }
        fragment.add(Item.POLICIES, policy.key().itemName(), policy.key(), mapping(kind, fields));
        fragment.check(inputs);
        return new WeirPolicy(policy.key(), kind, fragment, Optional.empty());
    }

    static List<String> fieldNames(Resource policy) {
        return policy.spec()
                .propertyStream()
                .map(Map.Entry::getKey)
                .filter(name -> !name.equals("targetRefs"))
                .toList();
    }

    /**
     * A copy in which references to Secrets are resolved.
     *
     * @param secrets gets the path of a field, and its value with the groups for the Secret and its key
     */
    static JsonNode confined(JsonNode value, String path, BiFunction<String, Matcher, String> secrets) {
        return confined(value, path, 1, secrets);
    }

    private static JsonNode confined(
            JsonNode value, String path, int depth, BiFunction<String, Matcher, String> secrets) {
        if (FORBIDDEN.contains(path) || path.endsWith(OIDC_DISCOVERY) || path.endsWith(".anonymous.consumer")) {
            throw Problem.unsupported(path + " is not available in a WeirPolicy; remove it");
        }
        if (depth > MAX_DEPTH) {
            throw Problem.unsupported("spec is nested too deeply; expected at most " + MAX_DEPTH + " levels");
        }
        if (path.startsWith("authenticate.") && path.endsWith(API_KEYS)) {
            Matcher whole = WHOLE_SECRET.matcher(value.asString(""));
            if (!whole.matches()) {
                // The value may be a key, so no message quotes it.
                throw Problem.unsupported(
                        path
                                + " does not name a Secret; expected secret:NAME of one in this namespace, with an entry for each client");
            }
            return Json.node(secrets.apply(path, whole));
        }
        if (value.isArray()) {
            return Json.node(items(value).stream()
                    .map(item -> confined(item, path, depth + 1, secrets))
                    .toList());
        }
        if (value.isObject()) {
            ObjectNode copy = mapping();
            value.forEachEntry((name, item) -> copy.set(name, confined(item, path + "." + name, depth + 1, secrets)));
            return copy;
        }
        if (path.endsWith(".oidc.session.cookie")
                && !SESSION_COOKIE.matcher(value.asString("")).matches()) {
            throw Problem.unsupported(
                    path
                            + " may be the cookie of another namespace; expected a name that starts with weir-, __Host-weir- or __Secure-weir-");
        }
        String field = path.substring(path.lastIndexOf('.') + 1);
        Matcher secret = SECRET.matcher(value.asString(""));
        if (secret.matches() && takesSecret(path, field)) {
            return Json.node(secrets.apply(path, secret));
        }
        if (REFERENCE.matcher(value.asString("")).matches()
                || (path.startsWith("address.") && value.asString("").contains("://"))) {
            throw Problem.unsupported(
                    path
                            + " refers to something outside of the namespace; expected a value, or secret:NAME/KEY in a field for secrets");
        }
        if (path.startsWith("authenticate.")
                && URL_FIELDS.contains(field)
                && value.asString("").contains("://")) {
            Hosts.remoteUrl(value.asString("").replace('*', 'x'));
        }
        return value;
    }

    private static boolean takesSecret(String path, String field) {
        return SECRET_FIELDS.contains(field) && (path.startsWith("authenticate.") || field.equals("from"));
    }

    /** Those with {@code targetRefs} for the object, and for this section of it. */
    static List<WeirPolicy> attachedTo(Inputs inputs, ObjectKey object, String section) {
        if (inputs.isUnreadable(Kind.WEIR_POLICY)) {
            Problem unknown = new Problem(
                    UNREADABLE, "WeirPolicies cannot be read, and one may restrict access; see weir status");
            return List.of(
                    new WeirPolicy(object.sibling(Kind.WEIR_POLICY, "*"), "", new Fragment(), Optional.of(unknown)));
        }
        Stream<WeirPolicy> attached = Stream.of("", section)
                .distinct()
                .flatMap(name -> new PolicyTarget(object, name).policies(inputs, Kind.WEIR_POLICY).stream())
                .map(key -> of(inputs, key));
        Stream<WeirPolicy> misplaced = PolicyTarget.wrongSectionOf(object).policies(inputs, Kind.WEIR_POLICY).stream()
                .filter(key -> of(inputs, key).closes(object))
                .map(key -> new WeirPolicy(
                        key, "", new Fragment(), Optional.of(new Problem("Invalid", "it names a wrong section"))));
        return Stream.concat(attached, misplaced).toList();
    }

    /** With a wrong section. A Gateway serves many teams, so it is closed only if the policy may restrict access. */
    private boolean closes(ObjectKey target) {
        return target.kind() != Kind.GATEWAY && target.kind() != Kind.LISTENER_SET
                || problem.isPresent()
                || has(PolicyKind.Rule.GUARDS) && !has(PolicyKind.Rule.ONLY_LIMITS);
    }

    /** Returns its name. The message has no details, as the route may be in another namespace. */
    String addTo(Fragment target) {
        if (problem.isPresent()) {
            throw Problem.failure(
                    "InvalidPolicy",
                    problem.get().reason().equals(UNREADABLE)
                            ? problem.get().message()
                            : key + " is missing or invalid; see its status");
        }
        target.addAll(fragment);
        return key.itemName();
    }

    /** Whether a route's own policy of this kind replaces this one of its Gateway. Restrictions are never replaced. */
    boolean isDefault() {
        return has(PolicyKind.Rule.ONCE_PER_ROUTE) && !has(PolicyKind.Rule.GUARDS);
    }

    boolean needsUpstream() {
        return has(PolicyKind.Rule.NEEDS_UPSTREAM);
    }

    private boolean has(PolicyKind.Rule rule) {
        return PolicyKind.all().stream().anyMatch(one -> one.word().equals(kind) && one.has(rule));
    }

    /** @param users the routes that name it in a filter */
    static Optional<JsonNode> status(Inputs inputs, Resource policy, Set<ObjectKey> users) {
        boolean ofServices = ServicePolicy.isOne(policy);
        Optional<Problem> invalid =
                ofServices ? ServicePolicy.problem(inputs, policy.key()) : of(inputs, policy.key()).problem;
        Optional<Problem> misplaced = Optional.of(new Problem(
                "Invalid",
                ofServices
                        ? "the target must be a Service, as " + fieldNames(policy) + " are settings of its upstream"
                        : "the target must be a Gateway, ListenerSet, HTTPRoute, GRPCRoute or Ingress"));
        Map<JsonNode, List<Statuses.Condition>> ancestors = new LinkedHashMap<>();
        for (JsonNode reference : policy.spec().path("targetRefs")) {
            ancestors.put(
                    ancestor(policy.key(), reference),
                    List.of(accepted(invalid.or(() -> PolicyTarget.of(policy.key(), reference)
                            .filter(one -> ofServices
                                    ? one.isService()
                                    : TARGETS.contains(one.object().kind()))
                            .map(one -> ofServices
                                    ? ServicePolicy.problem(inputs, policy.key(), one)
                                    : of(inputs, policy.key()).missing(inputs, one))
                            .orElse(misplaced)))));
        }
        for (PolicyTarget former : ofServices ? List.<PolicyTarget>of() : FormerTargets.of(inputs, policy)) {
            JsonNode wanted = FormerTargets.missing(inputs, policy).getFirst();
            Problem why = new Problem(
                    "TargetNotFound",
                    "the policy still applies to this former target, until its target "
                            + wanted.path("kind").asString("") + " "
                            + policy.key().namespace() + "/"
                            + wanted.path("name").asString("")
                            + Json.text(wanted.path("sectionName"))
                                    .map(section -> " with the section " + section)
                                    .orElse("")
                            + " exists or is removed");
            ancestors.put(
                    Json.with(
                            Statuses.reference(former.object()),
                            "sectionName",
                            Optional.of(former.section()).filter(name -> !name.isEmpty())),
                    List.of(
                            accepted(invalid.or(() -> of(inputs, policy.key()).missing(inputs, former))),
                            Statuses.Condition.of(Statuses.FORMER_TARGET, true, why)));
        }
        Statuses.Condition ofFilters = accepted(ofServices ? misplaced : invalid);
        new TreeSet<>(users)
                .forEach(route -> ancestors.putIfAbsent(
                        Statuses.reference(route),
                        List.of(new Statuses.Condition(
                                ofFilters.type(),
                                ofFilters.holds(),
                                ofFilters.reason(),
                                FormerTargets.OF_FILTER + (ofFilters.holds() ? "" : "; " + ofFilters.message())))));
        if (ancestors.isEmpty()) {
            // Its author learns of mistakes before a route uses it.
            ancestors.put(
                    Statuses.reference(policy.key()),
                    List.of(accepted(ofServices ? invalid.or(() -> misplaced) : invalid)));
        }
        return new Statuses(policy, inputs.now()).withAncestors(ancestors);
    }

    private Optional<Problem> missing(Inputs inputs, PolicyTarget target) {
        return target.missing(inputs)
                .map(found -> target.hasWrongSection(inputs) && closes(target.object())
                        ? new Problem(found.reason(), found.message() + ", and is closed")
                        : found);
    }

    private static Statuses.Condition accepted(Optional<Problem> problem) {
        return Statuses.Condition.unless(Statuses.ACCEPTED, problem);
    }

    /** One of {@code targetRefs}, as the status names it. */
    static JsonNode ancestor(ObjectKey policy, JsonNode reference) {
        return mapping(
                "group",
                        PolicyTarget.of(policy, reference)
                                .map(one -> one.object().kind().group())
                                .orElse(reference.path("group").asString("")),
                "kind", reference.path("kind").asString(""),
                "namespace", policy.namespace(),
                "name", reference.path("name").asString(""),
                "sectionName", Json.text(reference.path("sectionName")));
    }
}
