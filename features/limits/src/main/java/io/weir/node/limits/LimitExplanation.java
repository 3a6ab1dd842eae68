package io.weir.node.limits;

import io.weir.config.model.EnumNames;
import io.weir.config.model.Policy;
import io.weir.config.parse.Units;
import io.weir.node.state.CoreContext;
import io.weir.node.state.DryRun;
import io.weir.node.state.LimitQuery;
import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.admin.LimitView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Decides about a request that is only explained, by a look at its bucket and quota. */
final class LimitExplanation {
    private LimitExplanation() {}

    /**
     * @param policy with the terms of the caller's plan
     * @param rate and {@code quota} are what the calling filter would count
     */
    static Outcome decide(FilterContext exchange, Policy.RateLimit policy, byte[] key, boolean rate, boolean quota) {
        DryRun run = Objects.requireNonNull(DryRun.of(exchange));
        LimitQuery limits = CoreContext.of(exchange).attached(LimitQuery.class);
        if (policy.allowance().isUnlimited()) {
            run.note("unlimited");
            return Outcome.CONTINUE;
        }
        if (!rate && !quota) {
            return Outcome.CONTINUE;
        }
        run.note(terms(policy));
        if (limits == null) {
            return Outcome.CONTINUE;
        }
        return exchange.await(limits.limit(policy, key, "").handle((view, _) -> Optional.ofNullable(view)), found -> {
            if (found.isEmpty()) {
                return Outcome.CONTINUE;
            }
            LimitView view = found.get();
            long tokens = view.owner().isEmpty() ? Long.MAX_VALUE : (long) view.tokens() + view.leased();
            long left = view.quota() == null
                    ? Long.MAX_VALUE
                    : view.quota().requests() - view.quota().used();
            run.show(view, limits.whereDecided(policy, key, view));
            run.note(terms(policy) + "; " + remainder(tokens, left)
                    + (view.region() == null ? "" : ", seen from " + view.region()));
            int cost = policy.cost().tokens();
            if (policy.shadow()) {
                return Outcome.CONTINUE;
            }
            if (rate && tokens < cost) {
                return exchange.deny(RateLimitFilter.LIMITED);
            }
            return quota && left < cost ? exchange.deny(RateLimitFilter.EXCEEDED) : Outcome.CONTINUE;
        });
    }

    private static String remainder(long tokens, long quota) {
        long left = Math.min(tokens, quota);
        if (left == Long.MAX_VALUE) {
            return "its owner did not reply";
        }
        return Math.max(tokens, quota) == Long.MAX_VALUE
                ? Math.max(0, left) + " left"
                : Math.max(0, tokens) + " left of the burst, " + Math.max(0, quota) + " of the quota";
    }

    private static String terms(Policy.RateLimit policy) {
        List<String> terms = new ArrayList<>();
        if (policy.allowance().hasRate()) {
            terms.add(Units.rate(policy.ratePerSecond()) + ", burst " + policy.burst()
                    + (policy.allowance().scope().isRegional() ? " in each region" : ""));
        }
        policy.allowance()
                .quota()
                .ifPresent(quota -> terms.add(quota.requests() + " per " + EnumNames.of(quota.per())));
        if (policy.cost().tokens() != 1) {
            terms.add("cost " + policy.cost().tokens());
        }
        terms.add("by " + policy.keys().stream().map(Object::toString).collect(Collectors.joining(" and ")));
        return String.join(", ", terms) + (policy.shadow() ? " (shadow)" : "");
    }
}
