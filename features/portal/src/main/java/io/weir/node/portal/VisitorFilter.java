package io.weir.node.portal;

import io.weir.node.state.CoreContext;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import java.util.Set;

/** Counts every request of a portal for {@code (portal)}. Otherwise a consumer with the name of the login's subject would be billed, limited and banned. */
final class VisitorFilter implements Filter {
    private static final ConsumerPlan VISITOR = ConsumerPlan.undeclared("(portal)", Set.of());

    @Override
    public Outcome onRequest(FilterContext exchange) {
        CoreContext.of(exchange).countAs(VISITOR, "the portal");
        return Outcome.CONTINUE;
    }
}
