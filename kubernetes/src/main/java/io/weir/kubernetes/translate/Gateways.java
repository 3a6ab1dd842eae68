package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.items;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** The GatewayClasses, Gateways and ListenerSets of this controller, with their listeners. */
final class Gateways {
    private static final String INVALID_PARAMETERS = "InvalidParameters";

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
        return inputs.derived(
                List.of("parent", key),
                () -> Optional.ofNullable(of(inputs).parents.get(key)));
    }

    private Gateways(Inputs inputs) {
        this.inputs = inputs;
        classes = inputs.all(Kind.GATEWAY_CLASS).stream()
                .filter(one -> one.spec().path("controllerName").asString("").equals(Statuses.CONTROLLER))
                .toList();
        List<Resource> gateways = inputs.allWithoutStatus(Kind.GATEWAY).stream()
                .filter(one -> classOf(one).isPresent())
                .toList();
        addresses = new Addresses(inputs)
                .assign(gateways.stream().filter(one -> refusal(one).isEmpty()).toList());
        Map<ObjectKey, List<Resource>> sets = new HashMap<>();
        for (Resource set : inputs.allWithoutStatus(Kind.LISTENER_SET)) {
            gatewayOf(inputs, set)
                    .ifPresent(gateway -> sets.computeIfAbsent(gateway, _ -> new ArrayList<>())
                            .add(set));
        }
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
                                .map(_ -> new Problem("ParentNotAccepted", gateway.key() + " is not accepted"))
                        : Optional.of(new Problem(
                                "NotAllowed",
                                "allowedListeners of " + gateway.key() + " does not include this namespace"));
                parents.put(set.key(), read(gateway, set, refused, ports));
            }
        }
    }

    private static Optional<ObjectKey> gatewayOf(Inputs inputs, Resource set) {
        return inputs.derived(List.of("gateway of", set), () -> {
            JsonNode reference = set.spec().path("parentRef");
            return Kind.of(reference, Kind.GATEWAY)
                    .filter(Kind.GATEWAY::equals)
                    .map(kind -> set.key().resolve(kind, reference));
        });
    }

    /** Before their conflicts are found. */
    private static List<Listener> listenersOf(Inputs inputs, Resource gateway, Resource owner, Optional<String> host) {
        return inputs.derived(
                List.of("listeners", gateway, owner, host),
                () -> items(owner.spec().path("listeners")).stream()
                        .map(spec -> Listener.read(inputs, gateway, owner.key(), spec, host))
                        .toList());
    }

    private Optional<Resource> classOf(Resource gateway) {
        String name = gateway.spec().path("gatewayClassName").asString("");
        return classes.stream().filter(one -> one.key().name().equals(name)).findFirst();
    }

    static Optional<Problem> parameters(JsonNode holder, String where) {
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
                        .map(address -> address.path("type").asString("IPAddress"))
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
        List<Listener> listeners = ports.claim(listenersOf(inputs, gateway, owner, host));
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

    List<Resource> classes() {
        return classes;
    }

    /** In the order of their precedence. */
    Map<ObjectKey, Parent> parents() {
        return parents;
    }

    /** Empty if the Gateway is not accepted. */
    static Optional<Addresses.Assignment> assignment(Inputs inputs, ObjectKey gateway) {
        return inputs.derived(
                List.of("assignment", gateway),
                () -> Optional.ofNullable(of(inputs).addresses.get(gateway)));
    }
}
