package io.weir.node.explain;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.model.Route.Match;
import io.weir.protocol.http.value.IpAddress;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Finds the listener that a URL leads to. Pure.
 *
 * @param urlHost where the client connects; an IPv6 address has brackets
 * @param authority the {@code Host} header
 */
record ListenerChoice(boolean secure, String urlHost, int port, String authority) {
    /**
     * By port, address, scheme and host. A criterion that no listener meets is skipped: the URL is often that of a load balancer in front.
     *
     * @param all at least one
     * @param bound the ports that the listeners have on this node, by name
     * @return one listener, or several of one port that the request does not tell apart
     */
    List<Listener> among(List<Listener> all, Map<String, Integer> bound, GatewayConfig document) {
        List<Listener> left = prefer(all, listener -> bound.getOrDefault(listener.name(), 0) == port);
        left = prefer(left, listener -> listener.address().port() == port);
        // The address is certain only with the port; without it, the scheme says more.
        if (left.size() < all.size() || all.getFirst().address().port() == port) {
            left = prefer(left, this::hasAddress);
        }
        left = prefer(left, listener -> listener.tls().isPresent() == secure);
        left = prefer(left, this::hasAddress);
        // Of several ports that fit equally, the first is taken. Ephemeral ports all differ.
        int first = left.getFirst().address().port();
        left = first == 0
                ? left.subList(0, 1)
                : prefer(left, listener -> listener.address().port() == first);
        if (left.size() == 1) {
            return left;
        }
        left = prefer(left, listener -> serves(listener, document, hosts -> hosts.isEmpty() || includesHost(hosts)));
        return prefer(left, listener -> namesHost(listener, document));
    }

    private static List<Listener> prefer(List<Listener> listeners, Predicate<Listener> criterion) {
        List<Listener> fitting = listeners.stream().filter(criterion).toList();
        return fitting.isEmpty() ? listeners : fitting;
    }

    private boolean hasAddress(Listener listener) {
        byte[] address = IpAddress.parse(urlHost.replaceAll("[\\[\\]]", ""));
        String own = listener.address().host();
        return address == null ? own.equalsIgnoreCase(urlHost) : Arrays.equals(address, IpAddress.parse(own));
    }

    /** Whether it has a site or a route for this host, not only one for all hosts. */
    private boolean namesHost(Listener listener, GatewayConfig document) {
        return listener.sites().stream().anyMatch(site -> includesHost(site.hosts()))
                || serves(listener, document, this::includesHost);
    }

    /** Whether a route with such hosts is on the listener, and on a site of it that takes the request. */
    private boolean serves(Listener listener, GatewayConfig document, Predicate<List<String>> hosts) {
        List<String> sites = listener.sites().stream()
                .filter(site -> site.hosts().isEmpty() || includesHost(site.hosts()))
                .map(Listener.Site::name)
                .toList();
        return document.routes().stream()
                .map(route -> route.match())
                .filter(match ->
                        match.listeners().isEmpty() || match.listeners().contains(listener.name()))
                .filter(match -> match.extras().sites().isEmpty()
                        || !Collections.disjoint(match.extras().sites(), sites))
                .anyMatch(match -> hosts.test(match.hosts()));
    }

    private boolean includesHost(List<String> patterns) {
        String host = authority.replaceFirst("\\.?(:\\d*)?$", "").toLowerCase(Locale.ROOT);
        return patterns.stream().anyMatch(pattern -> {
            if (pattern.startsWith(Match.REGEX)) {
                return Match.compileHost(pattern).matcher(host).find();
            }
            return pattern.startsWith("*.")
                    ? host.endsWith(pattern.substring(1).toLowerCase(Locale.ROOT))
                    : host.equalsIgnoreCase(pattern);
        });
    }
}
