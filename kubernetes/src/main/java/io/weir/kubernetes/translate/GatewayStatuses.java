package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;

import io.weir.kubernetes.translate.Gateways.Parent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Finds the status of the GatewayClasses, Gateways and ListenerSets. */
final class GatewayStatuses {
    private static final List<String> FEATURES = List.of(
            "BackendTLSPolicy",
            "BackendTLSPolicySANValidation",
            "GRPCRoute",
            "GRPCRouteNamedRouteRule",
            "Gateway",
            "GatewayAddressEmpty",
            "GatewayBackendClientCertificate",
            "GatewayFrontendClientCertificateValidation",
            "GatewayFrontendClientCertificateValidationInsecureFallback",
            "GatewayHTTPListenerIsolation",
            "GatewayHTTPSListenerDetectMisdirectedRequests",
            "GatewayPort8080",
            "HTTPRoute",
            "HTTPRoute303RedirectStatusCode",
            "HTTPRoute307RedirectStatusCode",
            "HTTPRoute308RedirectStatusCode",
            "HTTPRouteBackendProtocolH2C",
            "HTTPRouteBackendProtocolWebSocket",
            "HTTPRouteBackendRequestHeaderModification",
            "HTTPRouteBackendTimeout",
            "HTTPRouteCORS",
            "HTTPRouteDestinationPortMatching",
            "HTTPRouteHostRewrite",
            "HTTPRouteMethodMatching",
            "HTTPRouteNamedRouteRule",
            "HTTPRouteParentRefPort",
            "HTTPRoutePathRedirect",
            "HTTPRoutePathRewrite",
            "HTTPRoutePortRedirect",
            "HTTPRouteQueryParamMatching",
            "HTTPRouteRequestMirror",
            "HTTPRouteRequestMultipleMirrors",
            "HTTPRouteRequestPercentageMirror",
            "HTTPRouteRequestTimeout",
            "HTTPRouteResponseHeaderModification",
            "HTTPRouteRetry",
            "HTTPRouteRetryBackendTimeout",
            "HTTPRouteRetryConnectionError",
            "HTTPRouteSchemeRedirect",
            "ListenerSet",
            "ReferenceGrant",
            "TCPRoute",
            "TLSRoute",
            "TLSRouteModeTerminate");

    private static final String LISTENERS_NOT_VALID = "ListenersNotValid";

    /** What is attached to a parent: the routes of each listener, and ListenerSets. */
    private record Counts(ObjectKey parent, List<Integer> routes, int sets) {}

    private final Inputs inputs;

    GatewayStatuses(Inputs inputs) {
        this.inputs = inputs;
    }

    /** @param attachedRoutes by {@link Listener#site} */
    void report(Map<String, Integer> attachedRoutes, Map<ObjectKey, JsonNode> statuses) {
        Gateways gateways = Gateways.of(inputs);
        for (Resource one : gateways.classes()) {
            Statuses status = new Statuses(one, inputs.now());
            List<Statuses.Condition> conditions = List.of(
                    Statuses.Condition.unless(Statuses.ACCEPTED, Gateways.parameters(one.spec(), "the GatewayClass")));
            // Without a pool, a Gateway cannot choose its address.
            List<ObjectNode> features = Stream.concat(
                            FEATURES.stream(),
                            inputs.settings().addressPool().map(_ -> "GatewayStaticAddresses").stream())
                    .sorted()
                    .map(name -> mapping("name", name))
                    .toList();
            status.with(mapping(
                            "conditions", status.conditions(one.status(), conditions), "supportedFeatures", features))
                    .ifPresent(changed -> statuses.put(one.key(), changed));
        }
        Map<ObjectKey, Integer> attachedSets = new HashMap<>();
        gateways.parents().forEach((key, parent) -> {
            if (key.kind() == Kind.LISTENER_SET && parent.isAccepted()) {
                attachedSets.merge(parent.gateway(), 1, Integer::sum);
            }
        });
        gateways.parents().forEach((key, parent) -> {
            Counts counts = new Counts(
                    key,
                    parent.listeners().stream()
                            .map(one -> attachedRoutes.getOrDefault(one.site(), 0))
                            .toList(),
                    attachedSets.getOrDefault(key, 0));
            status(counts).ifPresent(changed -> statuses.put(key, changed));
        });
    }

    private Optional<JsonNode> status(Counts counts) {
        return inputs.derived(
                counts,
                () -> status(
                        inputs.find(counts.parent).orElseThrow(),
                        Gateways.parent(inputs, counts.parent).orElseThrow(),
                        counts.routes,
                        counts.sets));
    }

    private Optional<JsonNode> status(Resource object, Parent parent, List<Integer> attachedRoutes, int attachedSets) {
        Statuses status = new Statuses(object, inputs.now());
        Map<String, JsonNode> before = new HashMap<>();
        object.status()
                .path("listeners")
                .forEach(one -> before.put(one.path("name").asString(""), one));
        List<ObjectNode> listeners = parent.listeners().stream()
                .map(one -> mapping(
                        "name", one.name(),
                        "supportedKinds",
                                Json.node(one.kinds().stream()
                                        .map(kind -> mapping("group", kind.group(), "kind", kind.kind()))
                                        .toList()),
                        "attachedRoutes", attachedRoutes.get(parent.listeners().indexOf(one)),
                        "conditions",
                                status.conditions(
                                        before.getOrDefault(one.name(), MissingNode.getInstance()), conditions(one))))
                .toList();
        boolean isGateway = object.key().kind() == Kind.GATEWAY;
        ObjectNode fields = mapping(
                "conditions",
                        status.conditions(
                                object.status(), isGateway ? ofGateway(parent, attachedSets) : ofListenerSet(parent)),
                "listeners", Json.node(listeners));
        if (isGateway) {
            List<ObjectNode> published = assignment(parent).stream()
                    .flatMap(one -> one.published().stream())
                    .map(address ->
                            mapping("type", Addresses.isIp(address) ? "IPAddress" : "Hostname", "value", address))
                    .toList();
            fields.set("addresses", Json.node(published));
            if (object.spec().has("allowedListeners") || object.status().has("attachedListenerSets")) {
                fields.put("attachedListenerSets", attachedSets);
            }
        }
        return status.with(fields);
    }

    private Optional<Addresses.Assignment> assignment(Parent parent) {
        return Gateways.assignment(inputs, parent.gateway());
    }

    private static Optional<Problem> invalidListeners(Parent parent) {
        String list = parent.listeners().stream()
                .flatMap(one -> one.invalid().map(problem -> one.name() + ": " + problem.message()).stream())
                .collect(Collectors.joining("; "));
        return list.isEmpty() ? Optional.empty() : Optional.of(new Problem(LISTENERS_NOT_VALID, list));
    }

    private static Statuses.Condition accepted(Parent parent, boolean holds) {
        return parent.refused()
                .or(() -> invalidListeners(parent))
                .map(problem -> Statuses.Condition.of(Statuses.ACCEPTED, holds, problem))
                .orElse(Statuses.Condition.unless(Statuses.ACCEPTED, Optional.empty()));
    }

    private List<Statuses.Condition> ofGateway(Parent gateway, int attachedSets) {
        // A certificate may still be on its way, so a listener without one does not make the Gateway unacceptable.
        boolean accepted = attachedSets > 0
                || gateway.listeners().stream().anyMatch(one -> one.refused().isEmpty());
        Optional<Problem> idle = gateway.isAccepted() || attachedSets > 0
                ? assignment(gateway).flatMap(Addresses.Assignment::problem)
                : Optional.of(new Problem("Invalid", "the Gateway has no valid listener"));
        Optional<Problem> unresolved = gateway.unresolved()
                .or(() -> gateway.listeners().stream()
                        .filter(one -> one.unresolved().isPresent())
                        .findFirst()
                        .map(one -> new Problem(
                                "ListenersNotResolved", "the listener " + one.name() + " has an invalid reference")));
        List<Statuses.Condition> conditions = new ArrayList<>(List.of(
                accepted(gateway, accepted),
                Statuses.Condition.unless(Statuses.PROGRAMMED, idle),
                Statuses.Condition.unless(Statuses.RESOLVED_REFS, unresolved)));
        if (gateway.listeners().stream().anyMatch(one -> one.tls().insecureFallback())) {
            conditions.add(new Statuses.Condition(
                    Statuses.INSECURE,
                    true,
                    "ConfigurationChanged",
                    "clients without a valid certificate are accepted"));
        }
        return conditions;
    }

    private List<Statuses.Condition> ofListenerSet(Parent set) {
        Optional<Problem> idle = set.isAccepted()
                ? assignment(set)
                        .flatMap(Addresses.Assignment::problem)
                        .map(problem -> new Problem("ParentNotProgrammed", problem.message()))
                : set.refused().or(() -> invalidListeners(set));
        return List.of(accepted(set, set.isAccepted()), Statuses.Condition.unless(Statuses.PROGRAMMED, idle));
    }

    private static List<Statuses.Condition> conditions(Listener listener) {
        Optional<Problem> conflict = listener.refused()
                .filter(problem -> Set.of(Listener.HOSTNAME_CONFLICT, Listener.PROTOCOL_CONFLICT)
                        .contains(problem.reason()));
        Optional<Problem> idle = conflict.or(
                        () -> listener.invalid().map(problem -> new Problem("Invalid", problem.message())))
                .or(() -> listener.serves()
                        ? Optional.empty()
                        : Optional.of(new Problem("Pending", "the Gateway has no address")));
        return List.of(
                Statuses.Condition.unless(Statuses.ACCEPTED, listener.refused()),
                Statuses.Condition.unless(Statuses.PROGRAMMED, idle),
                Statuses.Condition.unless(Statuses.RESOLVED_REFS, listener.unresolved()),
                Statuses.Condition.of(
                        Statuses.CONFLICTED, conflict.isPresent(), conflict.orElse(new Problem("NoConflicts", ""))));
    }
}
