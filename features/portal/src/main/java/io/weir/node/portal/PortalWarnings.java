package io.weir.node.portal;

import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.node.state.PublicAddress;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What {@code weir check} reports about a portal that is valid, but would disappoint its customers. Pure. */
final class PortalWarnings {
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    private PortalWarnings() {}

    static List<String> of(PortalPolicy portal, String prefix, GatewayConfig configuration) {
        Route route = configuration.routes().stream()
                .filter(one -> one.policies().contains(portal.name()))
                .findFirst()
                .orElseThrow();
        List<Policy> logins = configuration.policies().stream()
                .filter(policy -> policy instanceof Policy.Authenticate
                        && route.policies().contains(policy.name()))
                .toList();
        List<Credential> credentials = PortalModule.credentials(logins);
        Optional<Credential.Oidc> oidc =
                PortalModule.only(Credential.Oidc.class, credentials).findFirst();
        List<String> warnings = new ArrayList<>();
        if (oidc.filter(login -> !login.claims().containsAll(List.of("email", "name")))
                .isPresent()) {
            warnings.add("customers will lack a name or an e-mail address; give oidc scopes: [openid, email, profile]"
                    + " and claims: [email, email_verified, name]");
        }
        if (credentials.stream().anyMatch(Credential.Anonymous.class::isInstance)
                && oidc.filter(login -> !login.login().startsWith(prefix + "/")).isPresent()
                && configuration.routes().stream()
                                .filter(one -> one.policies()
                                        .contains(logins.getFirst().name()))
                                .count()
                        == 1) {
            warnings.add("visitors cannot log in; give oidc login: " + prefix + "/login");
        }
        Catalog catalog = new Catalog(configuration, Instant.now());
        List<Catalog.Entry> entries =
                portal.plans().stream().flatMap(catalog::opened).toList();
        // A route with a host wins over all without one.
        if (portal.apiUrl().isEmpty()
                && prefix.isEmpty()
                && !route.match().possibleHosts().isEmpty()) {
            entries.stream()
                    .filter(entry -> entry.match().possibleHosts().isEmpty()
                            && entry.match().listeners().isEmpty()
                            && entry.match().priority() <= route.match().priority())
                    .findFirst()
                    .ifPresent(
                            entry -> warnings.add(
                                    "its examples call " + entry.name()
                                            + " on the portal's own host, where they get 404; give the portal api-url, or the API hosts"));
        }
        List<Optional<String>> advice = sites(route, oidc.flatMap(Credential.Oidc::baseUrl), configuration)
                .map(site -> CorsAdvice.of(entries, catalog.origins(portal, site), site.origin()))
                .toList();
        if (!advice.isEmpty() && advice.stream().allMatch(Optional::isPresent)) {
            warnings.add("the API reference cannot send requests to another origin; "
                    + advice.getFirst().orElseThrow());
        }
        return warnings.stream()
                .map(warning -> "route \"" + route.name() + "\": " + warning)
                .toList();
    }

    /** Where customers may reach the portal, the most likely first. Empty if its host is unknown. */
    private static Stream<PublicAddress> sites(Route route, Optional<URI> baseUrl, GatewayConfig configuration) {
        List<String> only = route.match().listeners();
        return configuration.listeners().stream()
                .filter(listener -> only.isEmpty() || only.contains(listener.name()))
                .flatMap(listener -> baseUrl.map(url -> Stream.of(PublicAddress.of(url, listener.name())))
                        .orElseGet(() -> route.match().possibleHosts().stream()
                                .filter(host -> !host.startsWith("*"))
                                .flatMap(host -> Stream.of(
                                        new PublicAddress(
                                                listener.tls().isPresent() ? "https" : "http",
                                                host,
                                                portOf(listener),
                                                listener.name()),
                                        new PublicAddress("https", host, "", listener.name())))
                                // A plain listener for a public name is usually behind a proxy that ends TLS.
                                .sorted(Comparator.comparing(
                                        site -> listener.tls().isEmpty()
                                                && !site.host().endsWith("localhost")
                                                && site.scheme().equals("http")))));
    }

    private static String portOf(Listener listener) {
        int port = listener.address().port();
        return port == (listener.tls().isPresent() ? HTTPS_PORT : HTTP_PORT) ? "" : ":" + port;
    }
}
