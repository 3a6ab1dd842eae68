package io.weir.node.auth;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;

/**
 * Strips identity headers from client requests. Backends trust them, so clients must not set them on any route, even
 * one without authentication.
 */
public final class StripIdentityHeadersFilter implements Filter {
    private final HeaderName[] fields;

    public StripIdentityHeadersFilter(HeaderName[] fields) {
        this.fields = fields;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        for (HeaderName field : fields) {
            exchange.request().removeClientHeader(field);
        }
        return Outcome.CONTINUE;
    }
}
