package io.weir.kubernetes.translate;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which listeners share a socket. Within a Gateway they must differ in their hostname. Across Gateways no host
 * may match both, so that one Gateway never gets requests of another; the older Gateway keeps the port.
 */
final class Ports {
    /** The accepted listeners of one socket. */
    private static final class Port {
        final Listener first;
        final Set<String> hostnames = new HashSet<>();
        final Map<ObjectKey, Hosts> byGateway = new LinkedHashMap<>();
        Optional<Listener.Tls> https = Optional.empty();

        Port(Listener first) {
            this.first = first;
        }
    }

    private final Map<Addresses.Socket, Port> ports = new HashMap<>();
    private final Inputs inputs;

    Ports(Inputs inputs) {
        this.inputs = inputs;
    }

    /**
     * Takes the listeners of one object, and returns them with their conflicts. Gateway API lets none of two
     * conflicting listeners of one object win.
     */
    List<Listener> claim(List<Listener> listeners) {
        List<Listener> possible = listeners.stream()
                .map(one -> afterEarlier(IngressPorts.afterIngresses(inputs, one)))
                .toList();
        // Siblings with different ports can still meet on one socket, so each is checked again.
        return possible.stream()
                .map(one -> register(afterEarlier(amongSiblings(one, possible))))
                .toList();
    }

    private static Listener amongSiblings(Listener listener, List<Listener> siblings) {
        for (Listener other : siblings) {
            if (other.name().equals(listener.name())
                    || other.port() != listener.port()
                    || other.refused().isPresent()
                    || listener.refused().isPresent()) {
                continue;
            }
            if (!canShare(listener, other)) {
                return listener.refuse(
                        Listener.PROTOCOL_CONFLICT,
                        "the listener " + other.name() + " uses the port for " + other.protocol());
            }
            if (other.hostname().equals(listener.hostname())) {
                return listener.refuse(
                        other.protocol() == listener.protocol()
                                ? Listener.HOSTNAME_CONFLICT
                                : Listener.PROTOCOL_CONFLICT,
                        "the listener " + other.name() + " has the same port and hostname");
            }
        }
        return listener;
    }

    static boolean canShare(Listener one, Listener other) {
        return one.port() == other.port()
                && one.protocol() != Listener.Protocol.TCP
                && one.protocol().onTheWire() == other.protocol().onTheWire();
    }

    private Listener afterEarlier(Listener listener) {
        if (listener.refused().isPresent() || listener.socket().isEmpty()) {
            return listener;
        }
        Optional<String> rejected = inputs.rejected(new Item(Item.LISTENERS, listener.socketName(inputs.settings())));
        if (rejected.isPresent()) {
            return listener.refuse(Listener.PORT_UNAVAILABLE, rejected.get());
        }
        Port port = ports.get(listener.socket().get());
        if (port == null) {
            return listener;
        }
        boolean foreign = !port.first.gateway().equals(listener.gateway());
        if (!canShare(listener, port.first)) {
            return listener.refuse(
                    foreign ? Listener.PORT_UNAVAILABLE : Listener.PROTOCOL_CONFLICT,
                    "an earlier listener uses the node's port "
                            + listener.socket().get().port() + " for " + port.first.protocol() + " on port "
                            + port.first.port());
        }
        if (port.byGateway.entrySet().stream()
                .anyMatch(other -> !other.getKey().equals(listener.gateway())
                        && other.getValue().overlaps(listener.hostname()))) {
            return listener.refuse(
                    Listener.HOSTNAME_CONFLICT,
                    "an older Gateway has some of these hosts on the same address and port; use another port, or hostnames that do not overlap");
        }
        if (port.hostnames.contains(listener.hostname())) {
            return listener.refuse(Listener.HOSTNAME_CONFLICT, "an earlier listener has the same port and hostname");
        }
        if (listener.protocol() == Listener.Protocol.HTTPS
                && port.https
                        .filter(tls -> !tls.validatesClientsAs(listener.tls()))
                        .isPresent()) {
            return listener.refuse(
                    Listener.PORT_UNAVAILABLE,
                    "an older Gateway validates client certificates differently on this port");
        }
        return listener;
    }

    private Listener register(Listener listener) {
        if (listener.refused().isEmpty() && listener.socket().isPresent()) {
            Port port = ports.computeIfAbsent(listener.socket().get(), _ -> new Port(listener));
            if (listener.protocol() == Listener.Protocol.HTTPS) {
                port.https = Optional.of(listener.tls());
            }
            port.hostnames.add(listener.hostname());
            port.byGateway.computeIfAbsent(listener.gateway(), _ -> new Hosts()).add(listener.hostname());
        }
        return listener;
    }
}
