package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.items;
import static io.weir.kubernetes.translate.Json.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The GatewayClasses, Gateways and ListenerSets of this controller, with their listeners. */
final class Gateways {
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

    private static final String INVALID_PARAMETERS = "InvalidParameters";
    private static final String LISTENERS_NOT_VALID = "ListenersNotValid";

    /**
     * A Gateway or ListenerSet, as routes see it.
     *
     * @param refused why it is not accepted, apart from its listeners
     * @param clientCertificate what the Gateway presents to backends
     * @param unresolved why that certificate cannot be used
     */
    record Parent(
            ObjectKey gateway,
            List<Listener> listeners,
            Optional<Problem> refused,
            Optional<Secrets.Named> clientCertificate,
            Optional<Problem> unresolved) {
        boolean isAccepted() {
            return refused.isEmpty()
                    && listeners.stream().anyMatch(one -> one.invalid().isEmpty());
        }
    }

    private final Inputs inputs;
    private final List<Resource> classes;
    private final Map<ObjectKey, Parent> parents = new LinkedHashMap<>();
    private final Map<ObjectKey, Addresses.Assignment> addresses;

    static Gateways of(Inputs inputs) {
        return inputs.derived(Kind.GATEWAY, () -> new Gateways(inputs));
    }

    /** Empty if it does not exist, or belongs to another controller. */
    static Optional<Parent> parent(Inputs inputs, ObjectKey key) {
        return inputs.read(() -> Optional.ofNullable(of(inputs).parents.get(key)));
    }

    private Gateways(Inputs inputs) {
        this.inputs = inputs;
        classes = inputs.all(Kind.GATEWAY_CLASS).stream()
                .filter(one -> one.spec().path("controllerName").asText().equals(Statuses.CONTROLLER))
                .toList();
        List<Resource> gateways = inputs.all(Kind.GATEWAY).stream()
                .filter(one -> classOf(one).isPresent())
                .toList();
        addresses = new Addresses(inputs)
                .assign(gateways.stream().filter(one -> refusal(one).isEmpty()).toList());
        Map<ObjectKey, List<Resource>> sets = inputs.all(Kind.LISTENER_SET).stream()
                .filter(set ->
                        Kind.of(set.spec().path("parentRef"), Kind.GATEWAY).equals(Optional.of(Kind.GATEWAY)))
                .collect(Collectors.groupingBy(
                        set -> set.key().resolve(Kind.GATEWAY, set.spec().path("parentRef"))));
        Ports ports = new Ports(inputs);
        for (Resource gateway : gateways) {
            parents.put(gateway.key(), read(gateway, gateway, refusal(gateway), ports));
            for (Resource set : sets.getOrDefault(gateway.key(), List.of())) {
                JsonNode namespaces = gateway.spec().path("allowedListeners").path("namespaces");
                Optional<Problem> refused = Permissions.admits(
                                inputs,
                                namespaces,
                                "None",
                                gateway.key(),
                                set.key().namespace())
                        ? refusal(gateway)
                                .map(any -> new Problem("ParentNotAccepted", gateway.key() + " is not accepted"))
                        : Optional.of(new Problem(
                                "NotAllowed",
                                "allowedListeners of " + gateway.key() + " does not include this namespace"));
                parents.put(set.key(), read(gateway, set, refused, ports));
            }
        }
    }

    private Optional<Resource> classOf(Resource gateway) {
        String name = gateway.spec().path("gatewayClassName").asText();
        return classes.stream().filter(one -> one.key().name().equals(name)).findFirst();
    }

    private static Optional<Problem> parameters(JsonNode holder, String where) {
        return holder.hasNonNull("parametersRef")
                ? Optional.of(
                        new Problem(INVALID_PARAMETERS, "parametersRef of " + where + " is not supported; remove it"))
                : Optional.empty();
    }

    private Optional<Problem> refusal(Resource gateway) {
        Set<String> types =
                inputs.settings().addressPool().isPresent() ? Set.of("IPAddress") : Set.of("IPAddress", "Hostname");
        return classOf(gateway)
                .flatMap(one -> parameters(one.spec(), "the GatewayClass"))
                .or(() -> parameters(gateway.spec().path("infrastructure"), "infrastructure"))
                .or(() -> items(gateway.spec().path("addresses")).stream()
                        .map(address -> address.path("type").asText("IPAddress"))
                        .filter(type -> !types.contains(type))
                        .findFirst()
                        .map(type -> new Problem(
                                "UnsupportedAddress",
                                "addresses of the type " + type + " are not supported; expected IPAddress")));
    }

    private Parent read(Resource gateway, Resource owner, Optional<Problem> refused, Ports ports) {
        if (refused.isPresent()) {
            return new Parent(gateway.key(), List.of(), refused, Optional.empty(), Optional.empty());
        }
        Optional<String> host =
                Objects.requireNonNull(addresses.get(gateway.key())).host();
        List<Listener> listeners = ports.claim(items(owner.spec().path("listeners")).stream()
                .map(spec -> Listener.read(inputs, gateway, owner.key(), spec, host))
                .toList());
        try {
            Optional<Secrets.Named> certificate = Json.unlessEmpty(
                            gateway.spec().path("tls").path("backend").path("clientCertificateRef"))
                    .map(reference ->
                            Secrets.certificate(inputs, gateway.key(), reference, "InvalidClientCertificateRef"));
            return new Parent(gateway.key(), listeners, refused, certificate, Optional.empty());
        } catch (Problem.Failure e) {
            return new Parent(gateway.key(), listeners, refused, Optional.empty(), Optional.of(e.problem()));
        }
    }

    /** In the order of their precedence. */
    List<Listener> listeners() {
        return parents.values().stream()
                .flatMap(parent -> parent.listeners.stream())
                .toList();
    }

    /** @param attachedRoutes by {@link Listener#site} */
    void report(Map<String, Integer> attachedRoutes, Map<ObjectKey, JsonNode> statuses) {
        for (Resource one : classes) {
            Statuses status = new Statuses(one, inputs.now());
            List<Statuses.Condition> conditions =
                    List.of(Statuses.Condition.unless(Statuses.ACCEPTED, parameters(one.spec(), "the GatewayClass")));
            // Without a pool, a Gateway cannot choose its address.
            List<ObjectNode> features = Stream.concat(
                            FEATURES.stream(),
                            inputs.settings().addressPool().map(any -> "GatewayStaticAddresses").stream())
                    .sorted()
                    .map(name -> mapping("name", name))
                    .toList();
            status.with(mapping(
                            "conditions", status.conditions(one.status(), conditions), "supportedFeatures", features))
                    .ifPresent(changed -> statuses.put(one.key(), changed));
        }
        Map<ObjectKey, Integer> attachedSets = new HashMap<>();
        parents.forEach((key, parent) -> {
            if (key.kind() == Kind.LISTENER_SET && parent.isAccepted()) {
                attachedSets.merge(parent.gateway, 1, Integer::sum);
            }
        });
        parents.forEach((key, parent) -> status(
                        inputs.find(key).orElseThrow(), parent, attachedRoutes, attachedSets.getOrDefault(key, 0))
                .ifPresent(changed -> statuses.put(key, changed)));
    }

    private Optional<JsonNode> status(
            Resource object, Parent parent, Map<String, Integer> attachedRoutes, int attachedSets) {
        Statuses status = new Statuses(object, inputs.now());
        Map<String, JsonNode> before = new HashMap<>();
        object.status()
                .path("listeners")
                .forEach(one -> before.put(one.path("name").asText(), one));
        List<ObjectNode> listeners = parent.listeners.stream()
                .map(one -> mapping(
                        "name", one.name(),
                        "supportedKinds",
                                Json.node(one.kinds().stream()
                                        .map(kind -> mapping("group", kind.group(), "kind", kind.kind()))
                                        .toList()),
                        "attachedRoutes", attachedRoutes.getOrDefault(one.site(), 0),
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
        return Optional.ofNullable(addresses.get(parent.gateway));
    }

    private static Optional<Problem> invalidListeners(Parent parent) {
        String list = parent.listeners.stream()
                .flatMap(one -> one.invalid().map(problem -> one.name() + ": " + problem.message()).stream())
                .collect(Collectors.joining("; "));
        return list.isEmpty() ? Optional.empty() : Optional.of(new Problem(LISTENERS_NOT_VALID, list));
    }

    private static Statuses.Condition accepted(Parent parent, boolean holds) {
        return parent.refused
                .or(() -> invalidListeners(parent))
                .map(problem -> Statuses.Condition.of(Statuses.ACCEPTED, holds, problem))
                .orElse(Statuses.Condition.unless(Statuses.ACCEPTED, Optional.empty()));
    }

    private List<Statuses.Condition> ofGateway(Parent gateway, int attachedSets) {
        // A certificate may still be on its way, so a listener without one does not make the Gateway unacceptable.
        boolean accepted = attachedSets > 0
                || gateway.listeners.stream().anyMatch(one -> one.refused().isEmpty());
        Optional<Problem> idle = gateway.isAccepted() || attachedSets > 0
                ? assignment(gateway).flatMap(Addresses.Assignment::problem)
                : Optional.of(new Problem("Invalid", "the Gateway has no valid listener"));
        Optional<Problem> unresolved = gateway.unresolved.or(() -> gateway.listeners.stream()
                .filter(one -> one.unresolved().isPresent())
                .findFirst()
                .map(one -> new Problem(
                        "ListenersNotResolved", "the listener " + one.name() + " has an invalid reference")));
        List<Statuses.Condition> conditions = new ArrayList<>(List.of(
                accepted(gateway, accepted),
                Statuses.Condition.unless(Statuses.PROGRAMMED, idle),
                Statuses.Condition.unless(Statuses.RESOLVED_REFS, unresolved)));
        if (gateway.listeners.stream().anyMatch(one -> one.tls().insecureFallback())) {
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
                : set.refused.or(() -> invalidListeners(set));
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
