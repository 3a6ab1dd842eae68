package io.weir.node.state;

import io.weir.config.model.Listener;
import io.weir.config.model.Route;
import io.weir.config.parse.ServerUrls;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.RequestHead;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * Where a client reaches the gateway.
 *
 * @param port with its colon, or empty
 */
public record PublicAddress(String scheme, String host, String port, String listener) {
    public static PublicAddress of(URI url, String listener) {
        int port = ServerUrls.port(url);
        return new PublicAddress(url.getScheme(), ServerUrls.host(url), port < 0 ? "" : ":" + port, listener);
    }

    public static PublicAddress of(FilterContext exchange) {
        RequestHead head = exchange.head();
        return new PublicAddress(
                exchange.isSecure() ? "https" : "http",
                head.text(head.hostStart(), head.hostEnd()),
                head.text(head.hostEnd(), head.authorityEnd()),
                head.listener());
    }

    public String origin() {
        return scheme + "://" + host + port;
    }

    /** This host if it is among the hosts, or else their first name. Empty if they are only patterns. */
    public Optional<String> hostAmong(List<String> hosts) {
        return hosts.isEmpty()
                        || hosts.stream()
                                .anyMatch(
                                        one -> one.startsWith("*") ? host.endsWith(one.substring(1)) : one.equals(host))
                ? Optional.of(host)
                : hosts.stream()
                        .filter(one -> !one.contains("*") && !one.startsWith(Route.Match.REGEX))
                        .findFirst();
    }

    /** The origin of a route under this name. It has this scheme and port, unless the route requires another listener. */
    public String originOf(Route.Match match, String name, List<Listener> listeners) {
        return listeners.stream()
                .filter(one -> match.listeners().contains(one.name())
                        && !match.listeners().contains(listener))
                .findFirst()
                .map(one -> (one.tls().isPresent() ? "https://" : "http://") + name + ":"
                        + one.address().port())
                .orElse(scheme + "://" + name + port);
    }
}
