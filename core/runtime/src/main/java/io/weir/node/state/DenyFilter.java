package io.weir.node.state;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Problem;

/** Rejects every request with a fixed problem, e.g. for an unknown version or a route denied by default. */
public record DenyFilter(Problem problem) implements Filter {
    @Override
    public Outcome onRequest(FilterContext exchange) {
        return exchange.deny(problem);
    }
}
