package io.weir.config.parse;

import io.weir.config.model.Balance;
import io.weir.config.model.Listener;
import io.weir.config.model.RequestKey;
import io.weir.config.model.Route;
import io.weir.config.model.Upstream;
import io.weir.config.model.UpstreamProtocol;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Checks upstreams and routes against TCP listeners, which have no request to read values from. */
final class TcpChecks {
    private record Use(String listener, String upstream, Place place) {}

    private record Named(String listener, Place place) {}

    private final Mistakes mistakes;
    private final List<Use> uses = new ArrayList<>();
    private final List<Named> named = new ArrayList<>();
    private final Set<String> listeners = new HashSet<>();

    TcpChecks(Mistakes mistakes) {
        this.mistakes = mistakes;
    }

    /** @param place of its {@code tcp} */
    void listener(Listener listener, Place place) {
        listener.tcp().ifPresent(tcp -> {
            listeners.add(listener.name());
            Set<String> upstreams = new TreeSet<>(tcp.byName().values());
            tcp.to().ifPresent(upstreams::add);
            upstreams.forEach(name -> uses.add(new Use(listener.name(), name, place)));
        });
    }

    void route(Route route, Place place) {
        route.match().listeners().forEach(name -> named.add(new Named(name, place)));
    }

    /** Call after all resources are read. */
    void check(Map<String, Upstream> upstreams) {
        for (Use use : uses) {
            Upstream upstream = upstreams.get(use.upstream);
            if (upstream != null) {
                check(use, upstream);
            }
        }
        for (Named one : named) {
            if (listeners.contains(one.listener)) {
                String message = "listener \"" + one.listener + "\" has tcp and serves no HTTP requests";
                mistakes.add(one.place, message, "a listener without tcp");
            }
        }
    }

    private void check(Use use, Upstream upstream) {
        String owner = "upstream \"" + upstream.name() + "\"";
        if (upstream.sticky().isPresent()) {
            mistakes.add(use.place, owner + " is sticky, which requires HTTP", "balance: { hash: address }");
        }
        if (upstream.protocol() != UpstreamProtocol.HTTP_1_1) {
            String message = owner + " has protocol: " + upstream.protocol().word() + ", which does not apply to tcp";
            mistakes.add(use.place, message, "an upstream without protocol");
        }
        Balance balance = upstream.balance();
        if (balance.key().filter(key -> key.kind() != RequestKey.Kind.ADDRESS).isPresent()) {
            String message = owner + " is keyed by " + balance.key().get() + ", which requires HTTP";
            mistakes.add(use.place, message, "balance: { hash: address }");
        }
    }

    /** HTTP connections are shared between clients, so a PROXY header cannot identify one. */
    void forwards(Upstream upstream, Place place) {
        if (upstream.proxyProtocol().isPresent()) {
            String message = "upstream \"" + upstream.name() + "\" has proxy-protocol, which only tcp listeners send";
            mistakes.add(place, message, "an upstream without it");
        }
    }
}
