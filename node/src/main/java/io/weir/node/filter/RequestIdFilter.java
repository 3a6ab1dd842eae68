package io.weir.node.filter;

import io.weir.config.model.RequestIdPolicy;
import io.weir.node.state.Filter;
import io.weir.node.state.FilterContext;
import io.weir.node.state.RequestIdHeader;

/** The policy {@code request-id}. */
final class RequestIdFilter implements Filter {
    private final RequestIdHeader header;
    private final boolean trust;

    RequestIdFilter(RequestIdPolicy policy) {
        this.header = new RequestIdHeader(policy.header());
        this.trust = policy.trust();
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        exchange.request().setRequestIdHeader(header, trust);
        return Outcome.CONTINUE;
    }
}
