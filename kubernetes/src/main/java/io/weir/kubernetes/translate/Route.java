package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.items;
import static io.weir.kubernetes.translate.Json.mapping;
import static io.weir.kubernetes.translate.Json.texts;

import io.weir.config.model.Scope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A translated HTTPRoute, GRPCRoute, TLSRoute or TCPRoute.
 *
 * @param attached the hosts that it has at each listener, by {@link Listener#site}; only where it is accepted
 * @param gateways those that it is attached to and that would apply a BackendTLSPolicy
 * @param references the Services and WeirPolicies that it names
 * @param status as JSON; present if it must change
 */
record Route(
        ObjectKey key,
        Part.Piece piece,
        List<Sockets.Relay> relays,
        Map<String, List<String>> attached,
        Set<ObjectKey> gateways,
        Set<ObjectKey> references,
        Optional<String> status) {
    /** A listener that a route is attached to, and the hosts that both accept. */
    record Attachment(Gateways.Parent parent, Listener listener, List<String> hosts) {}

    /** What the rules of a route report about one attachment. */
    static final class Findings {
        final List<Problem> unresolved = new ArrayList<>();
        final Map<Integer, Problem> invalidRules = new TreeMap<>();
    }

    /** Collects the result while the rules are translated. */
    static final class Draft {
        final Inputs inputs;
        final Resource route;
        final Fragment fragment = new Fragment();
        final List<Sockets.Relay> relays = new ArrayList<>();
        final Set<ObjectKey> references = new HashSet<>();

        Draft(Inputs inputs, Resource route) {
            this.inputs = inputs;
            this.route = route;
        }

        /** A route without rules has one that matches everything. */
        List<JsonNode> rules() {
            List<JsonNode> rules = items(route.spec().path("rules"));
            return rules.isEmpty() ? List.of(mapping()) : rules;
        }

        Backends.Port backend(JsonNode reference) {
            Backends.Port port = Backends.resolve(inputs, route.key(), reference);
            references.add(port.service().key());
            return port;
        }
    }

    static Route of(Inputs inputs, ObjectKey key) {
        return inputs.derived(
                key, () -> translate(new Draft(inputs, inputs.find(key).orElseThrow())));
    }

    private static Route translate(Draft draft) {
        ObjectKey key = draft.route.key();
        HttpRules http = new HttpRules(draft);
        Map<String, Findings> bySite = new HashMap<>();
        Map<String, List<String>> attached = new HashMap<>();
        Set<ObjectKey> gateways = new HashSet<>();
        Map<JsonNode, List<Statuses.Condition>> parents = new LinkedHashMap<>();
        for (JsonNode reference : draft.route.spec().path("parentRefs")) {
            Optional<Gateways.Parent> parent = Kind.of(reference, Kind.GATEWAY)
                    .flatMap(kind -> Gateways.parent(draft.inputs, key.resolve(kind, reference)));
            if (parent.isEmpty()) {
                continue;
            }
            Findings all = new Findings();
            Optional<Problem> refused = Optional.empty();
            try {
                boolean accepted = false;
                List<Attachment> attachments = attachments(draft, parent.get(), reference);
                requireWithinScope(draft, attachments, http);
                for (Attachment attachment : attachments) {
                    Findings found = bySite.computeIfAbsent(
                            attachment.listener.site(),
                            _ -> attachment.listener.protocol().isHttp()
                                    ? http.attach(attachment)
                                    : relay(draft, attachment));
                    all.unresolved.addAll(found.unresolved);
                    all.invalidRules.putAll(found.invalidRules);
                    if (attachment.listener.protocol().isHttp()
                            || attachment.listener.protocol().needsCertificate()) {
                        gateways.add(parent.get().gateway());
                    }
                    if (found.invalidRules.size() < draft.rules().size()) {
                        attached.put(
                                draft.inputs.shared(attachment.listener.site()),
                                List.of(attachment.hosts.toArray(String[]::new)));
                        accepted = true;
                    }
                }
                if (!accepted) {
                    refused = Optional.of(new Problem(
                            all.invalidRules.values().iterator().next().reason(), describe(all.invalidRules)));
                }
            } catch (Problem.Failure e) {
                refused = Optional.of(e.problem());
                checkBackends(draft, all);
            }
            parents.put(reference, conditions(refused, all));
        }
        http.write();
        return new Route(
                key,
                draft.fragment.piece(draft.inputs),
                List.copyOf(draft.relays),
                Map.copyOf(attached),
                draft.inputs.shared(Set.copyOf(gateways)),
                draft.inputs.shared(Set.copyOf(draft.references)),
                new Statuses(draft.route, draft.inputs.now())
                        .withParents(parents)
                        .map(JsonNode::toString));
    }

    private static List<Attachment> attachments(Draft draft, Gateways.Parent parent, JsonNode reference) {
        ObjectKey key = draft.route.key();
        List<Listener> named = parent.listeners().stream()
                .filter(one ->
                        reference.path("sectionName").asString(one.name()).equals(one.name())
                                && reference.path("port").asInt(one.port()) == one.port())
                .toList();
        if (named.isEmpty()) {
            throw Problem.failure(
                    "NoMatchingParent",
                    parent.refused().isPresent()
                            ? "the parent is not accepted"
                            : "the parent has no listener with this sectionName and port");
        }
        List<Listener> allowing = named.stream()
                .filter(one -> one.kinds().contains(key.kind())
                        && Permissions.admits(draft.inputs, one.namespaces(), "Same", one.owner(), key.namespace()))
                .toList();
        if (allowing.isEmpty()) {
            throw Problem.failure(
                    "NotAllowedByListeners",
                    "no listener allows a " + key.kind().kind() + " of the namespace " + key.namespace());
        }
        List<String> hostnames = texts(draft.route.spec().path("hostnames"));
        if (!hostnames.stream().allMatch(Hosts::isValid)) {
            throw Problem.unsupported(
                    "hostnames has an invalid name; expected DNS names, or wildcards such as *.example.com");
        }
        List<Attachment> attachments = allowing.stream()
                .map(one -> new Attachment(parent, one, Hosts.intersection(one.hostname(), hostnames)))
                .filter(one -> !one.hosts.isEmpty())
                .toList();
        if (attachments.isEmpty()
                && named.stream()
                        .anyMatch(one -> one.kinds().contains(key.kind())
                                && !Hosts.intersection(one.hostname(), hostnames)
                                        .isEmpty())) {
            throw Problem.failure(
                    "NotAllowedByListeners",
                    "the listeners for its hostnames do not allow routes of the namespace " + key.namespace());
        }
        if (attachments.isEmpty()) {
            throw Problem.failure("NoMatchingListenerHostname", "no listener has one of the route's hostnames");
        }
        return attachments;
    }

    private static void requireWithinScope(Draft draft, List<Attachment> attachments, HttpRules http) {
        Scope scope = Scopes.of(draft.inputs, draft.route.key().namespace());
        try {
            attachments.forEach(one -> requireWithin(scope, one));
        } catch (Problem.Failure e) {
            for (Attachment one : attachments) {
                List<String> allowed = one.hosts.stream().filter(scope::hasHost).toList();
                if (one.listener.protocol().isHttp() && !allowed.isEmpty()) {
                    http.closeRulesWithPolicies(new Attachment(one.parent, one.listener, allowed));
                }
            }
            throw e;
        }
    }

    private static void requireWithin(Scope scope, Attachment attachment) {
        if (attachment.listener.protocol() == Listener.Protocol.TCP) {
            return;
        }
        for (String host : attachment.hosts) {
            if (!scope.hasHost(host)) {
                throw Problem.failure(Scopes.REASON, Scopes.hostMessage(scope, host));
            }
        }
        if (!attachment.listener.protocol().isHttp() && !scope.paths().isEmpty()) {
            throw Problem.failure(Scopes.REASON, Scopes.pathMessage(scope, "/"));
        }
    }

    /** A route that is not attached still reports whether its backends exist. */
    private static void checkBackends(Draft draft, Findings findings) {
        for (JsonNode rule : draft.rules()) {
            for (JsonNode backend : rule.path("backendRefs")) {
                try {
                    Backends.resolve(draft.inputs, draft.route.key(), backend);
                } catch (Problem.Failure e) {
                    findings.unresolved.add(e.problem());
                }
            }
        }
    }

    /** For TLSRoute and TCPRoute. The share of an invalid backend is rejected. */
    private static Findings relay(Draft draft, Attachment attachment) {
        Findings findings = new Findings();
        ObjectKey key = draft.route.key();
        Listener listener = attachment.listener;
        Fragment upstreams = new Fragment();
        Map<String, Integer> weights = new LinkedHashMap<>();
        for (JsonNode rule : draft.rules()) {
            for (JsonNode backend : rule.path("backendRefs")) {
                String upstream;
                try {
                    Backends.Port port = draft.backend(backend);
                    Optional<ObjectNode> tls = listener.protocol() == Listener.Protocol.TERMINATED_TLS
                            ? BackendTls.settings(draft.inputs, port, attachment.parent, upstreams)
                            : Optional.empty();
                    upstream = Backends.upstream(draft.inputs, port, mapping("tls", tls), upstreams);
                } catch (Problem.Failure e) {
                    findings.unresolved.add(e.problem());
                    upstream = Sockets.reject(key, upstreams);
                }
                weights.merge(upstream, backend.path("weight").asInt(1), Backends::addWeights);
            }
        }
        weights.values().removeIf(weight -> weight <= 0);
        try {
            upstreams.check(draft.inputs);
            if (!WeirPolicy.attachedTo(
                                    draft.inputs,
                                    key,
                                    draft.rules().getFirst().path("name").asString(""))
                            .isEmpty()
                    || !new PolicyTarget(listener.owner(), listener.name())
                            .policies(draft.inputs, Kind.WEIR_POLICY)
                            .isEmpty()) {
                throw Problem.unsupported("a WeirPolicy targets this route or its listener, but policies need HTTP");
            }
        } catch (Problem.Failure e) {
            IntStream.range(0, draft.rules().size()).forEach(rule -> findings.invalidRules.put(rule, e.problem()));
            weights.clear();
        }
        if (listener.serves()) {
            if (weights.isEmpty()) {
                weights.put(Sockets.reject(key, draft.fragment), 1);
            } else {
                draft.fragment.addAll(upstreams);
            }
            JsonNode to = Json.node(
                    weights.size() == 1
                            ? weights.keySet().iterator().next()
                            : weights.entrySet().stream()
                                    .map(one -> mapping("upstream", one.getKey(), "weight", one.getValue()))
                                    .toList());
            attachment.hosts.forEach(host -> draft.relays.add(new Sockets.Relay(listener.site(), host, to)));
        }
        return findings;
    }

    private static List<Statuses.Condition> conditions(Optional<Problem> refused, Findings findings) {
        List<Statuses.Condition> conditions = new ArrayList<>(List.of(
                Statuses.Condition.unless(Statuses.ACCEPTED, refused),
                Statuses.Condition.unless(
                        Statuses.RESOLVED_REFS, findings.unresolved.stream().findFirst())));
        if (refused.isEmpty() && !findings.invalidRules.isEmpty()) {
            // Gateway API prescribes the start of the message.
            conditions.add(new Statuses.Condition(
                    Statuses.PARTIALLY_INVALID,
                    true,
                    Problem.UNSUPPORTED,
                    "Dropped Rule: " + describe(findings.invalidRules)));
        }
        return conditions;
    }

    private static String describe(Map<Integer, Problem> rules) {
        return rules.entrySet().stream()
                .map(rule -> "rules[" + rule.getKey() + "]: " + rule.getValue().message())
                .collect(Collectors.joining("; "));
    }
}
