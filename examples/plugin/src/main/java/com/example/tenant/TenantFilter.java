package com.example.tenant;

import io.weir.policy.api.ClusterState;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;

/** Runs on all event loops at once, and must not block. */
record TenantFilter(TenantModule.Tenant policy, ClusterState state) implements Filter {
    private static final HeaderName HEADER = HeaderName.of("X-Tenant");
    private static final Problem UNKNOWN = Problem.of(404, "no-tenant", "Unknown tenant");
    private static final Problem SUSPENDED = Problem.of(403, "tenant-suspended", "The tenant is suspended");
    private static final Problem USED_UP = Problem.of(429, "tenant-used-up", "The requests of the day are used up");

    @Override
    public Outcome onRequest(FilterContext exchange) {
        Outcome outcome = identify(exchange);
        if (outcome != Outcome.CONTINUE || policy.daily() == 0) {
            return outcome;
        }
        Instant midnight = exchange.clock().instant().truncatedTo(ChronoUnit.DAYS).plus(1, ChronoUnit.DAYS);
        return exchange.await(
                state.reserve(host(exchange)[0], 1, policy.daily(), midnight),
                reserved -> reserved.isPresent() ? Outcome.CONTINUE : exchange.deny(USED_UP));
    }

    /** A request that is only explained must not count. */
    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        return identify(exchange);
    }

    private static String[] host(FilterContext exchange) {
        RequestHead head = exchange.head();
        return head.text(head.hostStart(), head.hostEnd()).split("\\.", 2);
    }

    private Outcome identify(FilterContext exchange) {
        String[] host = host(exchange);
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
