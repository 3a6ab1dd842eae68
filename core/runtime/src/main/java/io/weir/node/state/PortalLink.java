package io.weir.node.state;

import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Problem;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The way to a portal's page of plans, for the errors that another plan would avoid.
 *
 * @param plans those that the portal offers
 * @param match of the portal's route
 * @param baseUrl of its login
 * @param listeners of the gateway
 */
public record PortalLink(List<String> plans, Route.Match match, Optional<URI> baseUrl, List<Listener> listeners) {
    /** One for each portal. */
    public static List<PortalLink> all(GatewayConfig config) {
        List<PortalLink> links = new ArrayList<>();
        for (Policy portal : config.policies()) {
            if (!portal.offeredPlans().isEmpty()) {
                config.routes().stream()
                        .filter(route -> route.policies().contains(portal.name()))
                        .forEach(route -> links.add(of(portal, route, config)));
            }
        }
        return List.copyOf(links);
    }

    private static PortalLink of(Policy portal, Route route, GatewayConfig config) {
        Optional<URI> baseUrl = new RouteDescription.Describer(config.policies())
                .of(route)
                .policies(Policy.Authenticate.class)
                .flatMap(login -> login.requirement().credentials().stream())
                .flatMap(one -> one instanceof Credential.Oidc oidc ? oidc.baseUrl().stream() : Stream.empty())
                .findFirst();
        return new PortalLink(portal.offeredPlans(), route.match(), baseUrl, config.listeners());
    }

    /** The first of these portals that offers the caller's plan. */
    public static Optional<PortalLink> ofCaller(List<PortalLink> portals, FilterContext exchange) {
        ConsumerPlan caller = exchange.consumer();
        for (int i = 0; caller != null && i < portals.size(); i++) {
            if (portals.get(i).plans.contains(caller.plan())) {
                return Optional.of(portals.get(i));
            }
        }
        return Optional.empty();
    }

    /** Adds the link to the response's headers and to the problem's detail, which all formats of errors show. */
    public Problem addTo(Problem problem, FilterContext exchange) {
        Optional<String> origin = baseUrl.map(url -> url.getScheme() + "://" + url.getRawAuthority())
                .or(() -> origin(PublicAddress.of(exchange)));
        if (origin.isEmpty()) {
            return problem;
        }
        String url = origin.get() + match.path().replace("/**", "/#plans");
        exchange.response().addHeader("Link", "<" + url + ">; rel=\"help\"");
        return problem.withDetail(problem.detail() + " See the plans at " + url);
    }

    /** That of the request, unless the route requires another host or listener. Empty if only a pattern describes the host. */
    private Optional<String> origin(PublicAddress request) {
        return request.hostAmong(match.hosts())
                .filter(name -> !name.isEmpty())
                .map(name -> request.originOf(match, name, listeners));
    }
}
