package io.weir.node.limits;

import io.weir.config.model.EnumNames;
import io.weir.config.model.Policy;
import io.weir.node.state.Limiter;
import io.weir.node.state.PortalLink;
import io.weir.node.state.Thresholds;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Informs the customer and the operator of a quota that is running out. */
final class QuotaNotices {
    private final Policy.RateLimit policy;
    private final Policy.Quota quota;
    private final @Nullable Thresholds thresholds;
    private final List<PortalLink> portals;
    private final String terms;

    QuotaNotices(Policy.RateLimit policy, Optional<Thresholds> thresholds, List<PortalLink> portals) {
        this.policy = policy;
        this.thresholds = thresholds.orElse(null);
        this.portals = portals;
        quota = policy.allowance().quota().orElseThrow();
        terms = "The quota of " + quota.requests() + " per " + EnumNames.of(quota.per());
    }

    /** The 429, with the end of the period and the portal of the caller's plan. */
    Problem exceeded(FilterContext exchange, Instant periodEnd) {
        Problem problem = RateLimitFilter.EXCEEDED.withDetail(terms + " resets at " + periodEnd + ".");
        Optional<PortalLink> portal = PortalLink.ofCaller(portals, exchange);
        return portal.isPresent() ? portal.get().addTo(problem, exchange) : problem;
    }

    /** Reports the quota from 80 % on, unless the request has outlasted its period. */
    void report(FilterContext exchange, long remaining, Limiter.QuotaEntry entry) {
        long used = quota.requests() - remaining;
        if (thresholds == null || used < quota.requests() * Thresholds.WARNING) {
            return;
        }
        Thresholds.Subject subject = Thresholds.Subject.of(exchange, policy.keys());
        if (subject != null && entry.periodEnd().isAfter(exchange.clock().instant())) {
            thresholds.reached(new Thresholds.Use(
                    "quota",
                    policy.name(),
                    subject,
                    used,
                    quota.requests(),
                    remaining < policy.cost().tokens(),
                    entry.periodEnd()));
        }
    }
}
