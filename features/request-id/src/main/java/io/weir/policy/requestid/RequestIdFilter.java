package io.weir.policy.requestid;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.RequestIdHeader;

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
