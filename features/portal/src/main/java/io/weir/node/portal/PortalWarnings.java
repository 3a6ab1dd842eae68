package io.weir.node.portal;

import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.node.state.PublicAddress;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What {@code weir check} reports about a portal that is valid, but would disappoint its customers. Pure. */
final class PortalWarnings {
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
                                .filter(one ->
                                        one.policies().contains(logins.get(0).name()))
                                .count()
                        == 1) {
            warnings.add("visitors cannot log in; give oidc login: " + prefix + "/login");
        }
        Catalog catalog = new Catalog(configuration, Instant.now());
        List<Catalog.Entry> entries =
                portal.plans().stream().flatMap(catalog::opened).toList();
        List<Optional<String>> advice = sites(route, oidc.flatMap(Credential.Oidc::baseUrl), configuration)
                .map(site -> CorsAdvice.of(entries, catalog.origins(portal, site), site.origin()))
                .toList();
        if (!advice.isEmpty() && advice.stream().allMatch(Optional::isPresent)) {
            warnings.add("the API reference cannot send requests to another origin; "
                    + advice.get(0).orElseThrow());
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
                                        new PublicAddress("https", host, "", listener.name()),
                                        new PublicAddress(
                                                listener.tls().isPresent() ? "https" : "http",
                                                host,
                                                ":" + listener.address().port(),
                                                listener.name())))));
    }
}
