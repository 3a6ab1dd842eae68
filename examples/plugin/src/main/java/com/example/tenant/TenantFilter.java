package com.example.tenant;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;

/** Runs on all event loops at once, and must not block. */
record TenantFilter(TenantModule.Tenant policy) implements Filter {
    private static final HeaderName HEADER = HeaderName.of("X-Tenant");
    private static final Problem UNKNOWN = Problem.of(404, "no-tenant", "Unknown tenant");
    private static final Problem SUSPENDED = Problem.of(403, "tenant-suspended", "The tenant is suspended");

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        String[] host = head.text(head.hostStart(), head.hostEnd()).split("\\.", 2);
        if (host.length < 2 || !host[1].equals(policy.domain())) {
            return exchange.deny(UNKNOWN);
        }
        if (policy.suspended().contains(host[0])) {
            return exchange.deny(SUSPENDED);
        }
        exchange.request().setHeader(HEADER, host[0]);
        return Outcome.CONTINUE;
    }
}
