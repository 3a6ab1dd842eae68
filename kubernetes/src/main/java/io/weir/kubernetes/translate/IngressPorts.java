package io.weir.kubernetes.translate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Divides ports 80 and 443, and their hosts, between Ingresses and the Gateways on the same address. */
final class IngressPorts {
    static final int HTTP_PORT = 80;
    static final int HTTPS_PORT = 443;

    /** A host that a listener names, or a route of a listener without one. */
    private record Claim(String host, int port, ObjectKey by) {
        /** A name is claimed on both ports, and the rest of the hosts only on the listener's. */
        boolean includes(String other, int otherPort) {
            // A listener with a more specific name gets its requests beside an Ingress with a wildcard.
            boolean ofListener = by.kind() == Kind.GATEWAY || by.kind() == Kind.LISTENER_SET;
            return host.equals(Hosts.ANY) || other.equals(Hosts.ANY)
                    ? host.equals(other) && port == otherPort
                    : Hosts.covers(host, other) || (!ofListener && Hosts.covers(other, host));
        }
    }

    private final Inputs inputs;
    private final Map<Integer, Addresses.Socket> usable = new HashMap<>();
    private final List<Claim> claims = new ArrayList<>();
    private final Hosts claimed = new Hosts();

    IngressPorts(Inputs inputs, List<Listener> listeners, List<Route> routes) {
        this.inputs = inputs;
        for (int port : List.of(HTTP_PORT, HTTPS_PORT)) {
            Addresses.Socket socket = socket(inputs, port);
            List<Listener> sharing = listeners.stream()
                    .filter(one -> one.refused().isEmpty() && one.socket().equals(Optional.of(socket)))
                    .toList();
            if (!inputs.rejected().containsKey(new Item(Item.LISTENERS, Listener.sharedName(port)))
                    && sharing.stream().allMatch(one -> canShare(one, port))) {
                usable.put(port, socket);
            }
            sharing.forEach(listener -> addClaims(listener, routes));
        }
        claims.stream().map(Claim::host).filter(host -> !host.equals(Hosts.ANY)).forEach(claimed::add);
    }

    private void addClaims(Listener listener, List<Route> routes) {
        claims.add(new Claim(listener.hostname(), listener.port(), listener.owner()));
        if (listener.hostname().equals(Hosts.ANY)) {
            String site = listener.site();
            for (Route route : routes) {
                route.attached().getOrDefault(site, List.of()).stream()
                        .filter(host -> !host.equals(Hosts.ANY))
                        .forEach(host -> claims.add(new Claim(host, listener.port(), route.key())));
            }
        }
    }

    /** Empty if Gateways have the port, or this host of an Ingress. */
    Optional<Addresses.Socket> socketFor(String host, int port) {
        return Optional.ofNullable(usable.get(port)).filter(any -> isFree(host, port));
    }

    private boolean isFree(String host, int port) {
        if (!host.equals(Hosts.ANY) && !claimed.overlaps(host)) {
            return true;
        }
        Seniority ingress = Ingresses.ownerOf(inputs, host).orElseThrow();
        return claims.stream()
                .noneMatch(claim -> claim.includes(host, port) && ingress.yieldsTo(Seniority.of(inputs, claim.by)));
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
