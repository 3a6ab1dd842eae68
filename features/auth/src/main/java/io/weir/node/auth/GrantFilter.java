package io.weir.node.auth;

import io.weir.config.model.Consumer;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Problem;
import java.util.List;

/**
 * Keeps a consumer that has signed up itself from a route unless a rule of the route names it. Anybody with a login can become one, so
 * for them a valid key is not enough. Runs after the access rules.
 */
record GrantFilter(List<AuthorizeFilter> rules) implements Filter {
    static final Problem FORBIDDEN =
            Problem.of(403, "forbidden", "Access denied").withDetail("No plan opens this route.");

    @Override
    public Outcome onRequest(FilterContext exchange) {
        ConsumerPlan caller = exchange.consumer();
        if (caller == null || !Consumer.hasSignedUp(caller.name())) {
            return Outcome.CONTINUE;
        }
        for (int i = 0; i < rules.size(); i++) {
            if (rules.get(i).names(exchange)) {
                return Outcome.CONTINUE;
            }
        }
        return exchange.deny(FORBIDDEN);
    }
}
