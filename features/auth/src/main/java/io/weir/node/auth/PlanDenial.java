package io.weir.node.auth;

import io.weir.node.state.PortalLink;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Problem;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/** Explains the 403 of a route that the caller's plan does not open. Plans that no portal offers may be private, so it names none of them. */
final class PlanDenial implements Function<FilterContext, Problem> {
    private final List<String> opening;
    private final List<PortalLink> portals;

    /** @param opening the plans that open the route */
    PlanDenial(List<String> opening, List<PortalLink> portals) {
        this.opening = opening;
        this.portals = portals.stream()
                .filter(portal -> !Collections.disjoint(portal.plans(), opening))
                .toList();
    }

    @Override
    public Problem apply(FilterContext exchange) {
        ConsumerPlan caller = exchange.consumer();
        String cause = caller == null || caller.plan().isEmpty()
                ? "This route requires a plan, and you have none."
                : "Your plan " + caller.plan() + " does not include this route.";
        if (portals.isEmpty()) {
            return AuthorizeFilter.FORBIDDEN.withDetail(cause);
        }
        PortalLink portal = PortalLink.ofCaller(portals, exchange).orElse(portals.getFirst());
        List<String> offered = portal.plans().stream().filter(opening::contains).toList();
        String remedy =
                " It is part of the " + (offered.size() == 1 ? "plan " : "plans ") + String.join(", ", offered) + ".";
        return portal.addTo(AuthorizeFilter.FORBIDDEN.withDetail(cause + remedy), exchange);
    }
}
