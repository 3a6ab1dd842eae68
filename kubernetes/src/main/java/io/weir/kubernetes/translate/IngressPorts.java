package io.weir.kubernetes.translate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Divides ports 80 and 443, and their hosts, between Ingresses and the Gateways on the same address. */
final class IngressPorts {
    static final int HTTP_PORT = 80;
    static final int HTTPS_PORT = 443;

    /** A host that a listener names, or a route of a listener without one. */
    private record Claim(int port, ObjectKey by) {}

    private final Inputs inputs;
    private final Map<Integer, Addresses.Socket> usable = new HashMap<>();
    /** By host. */
    private final Map<String, List<Claim>> claims = new HashMap<>();
    /** The claims of routes, by each wildcard that covers their host. A listener with a more specific name gets its requests beside an Ingress with a wildcard. */
    private final Map<String, List<Claim>> covered = new HashMap<>();

    IngressPorts(Inputs inputs, List<Listener> listeners, List<Route> routes) {
        this.inputs = inputs;
        for (int port : List.of(HTTP_PORT, HTTPS_PORT)) {
            Addresses.Socket socket = socket(inputs, port);
            List<Listener> sharing = listeners.stream()
                    .filter(one -> one.refused().isEmpty() && one.socket().equals(Optional.of(socket)))
                    .toList();
            if (inputs.rejected(new Item(Item.LISTENERS, Listener.sharedName(port)))
                            .isEmpty()
                    && sharing.stream().allMatch(one -> canShare(one, port))) {
                usable.put(port, socket);
            }
            sharing.forEach(listener -> addClaims(listener, routes));
        }
    }

    private void addClaims(Listener listener, List<Route> routes) {
        add(claims, listener.hostname(), new Claim(listener.port(), listener.owner()));
        if (listener.hostname().equals(Hosts.ANY)) {
            String site = listener.site();
            for (Route route : routes) {
                Claim claim = new Claim(listener.port(), route.key());
                for (String host : route.attached().getOrDefault(site, List.of())) {
                    if (!host.equals(Hosts.ANY)) {
                        add(claims, host, claim);
                        Hosts.patternsFor(host).stream()
                                .filter(pattern -> pattern.startsWith("*."))
                                .forEach(wildcard -> add(covered, wildcard, claim));
                    }
                }
            }
        }
    }

    private static void add(Map<String, List<Claim>> index, String host, Claim claim) {
        index.computeIfAbsent(host, _ -> new ArrayList<>()).add(claim);
    }

    /** Empty if Gateways have the port, or this host of an Ingress. */
    Optional<Addresses.Socket> socketFor(String host, int port) {
        return Optional.ofNullable(usable.get(port)).filter(_ -> isFree(host, port));
    }

    private boolean isFree(String host, int port) {
        return claimsOn(host, port)
                .noneMatch(claim ->
                        Ingresses.ownerOf(inputs, host).orElseThrow().yieldsTo(Seniority.of(inputs, claim.by)));
    }

    /** A name is claimed on both ports, and the rest of the hosts only on the listener's. */
    private Stream<Claim> claimsOn(String host, int port) {
        if (host.equals(Hosts.ANY)) {
            return claims.getOrDefault(host, List.of()).stream().filter(claim -> claim.port == port);
        }
        Stream<Claim> covering = Hosts.patternsFor(host).stream()
                .filter(pattern -> !pattern.equals(Hosts.ANY))
                .flatMap(pattern -> claims.getOrDefault(pattern, List.of()).stream());
        return Stream.concat(covering, covered.getOrDefault(host, List.of()).stream());
    }

    /** Refuses a listener that would take the port or the very host from an Ingress that does not yield to it. */
    static Listener afterIngresses(Inputs inputs, Listener listener) {
        for (int port : List.of(HTTP_PORT, HTTPS_PORT)) {
            if (listener.refused().isPresent() || !listener.socket().equals(Optional.of(socket(inputs, port)))) {
                continue;
            }
            Seniority own = Seniority.of(inputs, listener.owner());
            if (!canShare(listener, port)
                    && Ingresses.oldest(inputs)
                            .filter(ingress -> ingress.age().compareTo(own.age()) < 0)
                            .isPresent()) {
                return listener.refuse(
                        Listener.PORT_UNAVAILABLE,
                        "older Ingresses use the port for "
                                + (port == HTTP_PORT ? "HTTP" : "HTTPS without client certificates")
                                + "; use another port");
            }
            if (Ingresses.ownerOf(inputs, listener.hostname())
                    .filter(ingress -> !ingress.yieldsTo(own))
                    .isPresent()) {
                return listener.refuse(
                        Listener.HOSTNAME_CONFLICT,
                        "an older Ingress of another namespace has this host; the listener gets it when that is deleted");
            }
        }
        return listener;
    }

    private static boolean canShare(Listener listener, int port) {
        return listener.port() == port
                && listener.protocol().onTheWire()
                        == (port == HTTP_PORT ? Listener.Protocol.HTTP : Listener.Protocol.TLS)
                && listener.tls().clientTrust().isEmpty();
    }

    private static Addresses.Socket socket(Inputs inputs, int port) {
        Addresses addresses = new Addresses(inputs);
        return addresses.socket(addresses.ofIngresses().host().orElseThrow(), port);
    }
}
