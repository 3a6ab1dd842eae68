package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.items;
import static io.weir.kubernetes.translate.Json.texts;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Where Gateways and Ingresses listen, and the addresses under which clients reach them. */
final class Addresses {
    /** What a listener of the configuration binds. */
    record Socket(String host, int port) {
        @Override
        public String toString() {
            return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /**
     * @param host to bind; empty if the Gateway cannot listen
     * @param published for the status
     * @param problem why the Gateway is not programmed
     */
    record Assignment(Optional<String> host, List<String> published, Optional<Problem> problem) {
        static Assignment none(String reason, String message) {
            return new Assignment(Optional.empty(), List.of(), Optional.of(new Problem(reason, message)));
        }
    }

    private static final String NOT_ASSIGNED = "AddressNotAssigned";
    private static final String NOT_USABLE = "AddressNotUsable";

    private final Inputs inputs;
    private final Settings settings;
    private final JsonNode service;

    Addresses(Inputs inputs) {
        this.inputs = inputs;
        settings = inputs.settings();
        service = settings.service().flatMap(inputs::find).map(Resource::node).orElse(MissingNode.getInstance());
    }

    static boolean isIp(String address) {
        return address.contains(":") || address.matches("[0-9.]+");
    }

    Socket socket(String host, int port) {
        for (JsonNode exposed : service.path("spec").path("ports")) {
            if (settings.addressPool().isEmpty()
                    && exposed.path("port").asInt(0) == port
                    && exposed.path("protocol").asString("TCP").equals("TCP")
                    && exposed.path("targetPort").isNumber()) {
                return new Socket(host, exposed.path("targetPort").asInt(0));
            }
        }
        return new Socket(host, port);
    }

    Assignment ofIngresses() {
        return settings.addressPool()
                .map(pool -> own(new AddressPool(pool).ofIngresses()))
                .orElseGet(() -> shared(List.of()));
    }

    /** @param gateways the oldest first */
    Map<ObjectKey, Assignment> assign(List<Resource> gateways) {
        Map<ObjectKey, Assignment> assigned = new HashMap<>();
        if (settings.addressPool().isEmpty()) {
            gateways.forEach(gateway -> assigned.put(gateway.key(), shared(requested(gateway))));
            return assigned;
        }
        AddressPool pool = new AddressPool(settings.addressPool().get());
        // A Gateway keeps the address in its status, also against one that requests this address.
        for (Resource gateway : gateways) {
            String present = inputs.read(() -> inputs.find(gateway.key())
                    .map(whole -> whole.status().at("/addresses/0/value").asString(""))
                    .orElse(""));
            List<String> requested = requested(gateway);
            if ((requested.isEmpty() || requested.equals(List.of(present))) && pool.take(present)) {
                assigned.put(gateway.key(), own(present));
            }
        }
        for (Resource gateway : gateways) {
            List<String> requested = requested(gateway);
            if (!requested.isEmpty()) {
                assigned.computeIfAbsent(
                        gateway.key(),
                        _ -> requested.size() == 1 && pool.take(requested.getFirst())
                                ? own(requested.getFirst())
                                : Assignment.none(
                                        NOT_USABLE,
                                        "cannot use " + requested + "; expected one free address of "
                                                + settings.addressPool().get()));
            }
        }
        for (Resource gateway : gateways) {
            assigned.computeIfAbsent(
                    gateway.key(),
                    _ -> pool.takeNext()
                            .map(Addresses::own)
                            .orElseGet(() ->
                                    Assignment.none(NOT_ASSIGNED, "weir.kubernetes.address-pool has no free address")));
        }
        return assigned;
    }

    private static List<String> requested(Resource gateway) {
        return items(gateway.spec().path("addresses")).stream()
                .flatMap(address -> Json.text(address.path("value")).stream())
                .toList();
    }

    private static Assignment own(String address) {
        return new Assignment(Optional.of(address), List.of(address), Optional.empty());
    }

    private Assignment shared(List<String> requested) {
        List<String> published = ofService();
        if (!published.containsAll(requested)) {
            return Assignment.none(
                    NOT_USABLE, "cannot use " + requested + "; expected addresses of Weir's Service: " + published);
        }
        Optional<Problem> problem = published.isEmpty()
                ? Optional.of(
                        new Problem(
                                NOT_ASSIGNED,
                                "the Service of weir.kubernetes.service is missing or has no address; the listeners are open on each node"))
                : Optional.empty();
        return new Assignment(Optional.of(settings.bindAddress()), published, problem);
    }

    private List<String> ofService() {
        List<String> balancers = items(
                        service.path("status").path("loadBalancer").path("ingress"))
                .stream()
                .flatMap(one -> Json.text(one.path("ip")).or(() -> Json.text(one.path("hostname"))).stream())
                .toList();
        JsonNode spec = service.path("spec");
        return Stream.of(
                        balancers,
                        texts(spec.path("externalIPs")),
                        texts(spec.path("clusterIPs")),
                        Json.text(spec.path("clusterIP")).stream().toList())
                .filter(list -> !list.isEmpty() && !list.contains("None"))
                .findFirst()
                .orElse(List.of());
    }
}
