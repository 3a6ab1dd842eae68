package io.weir.node.routing;

import io.weir.config.model.EnumNames;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.Suggestion;
import io.weir.config.parse.Units;
import io.weir.node.auth.AuthenticateFilter;
import io.weir.node.limits.LimitQuery;
import io.weir.node.limits.RateLimitFilter;
import io.weir.node.sessions.StickyFilter;
import io.weir.node.state.Snapshot;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.admin.ExplainReport.Step;
import io.weir.protocol.admin.LimitView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the filters of one request without their effects, and notes what each policy does. Confined to the request's loop. */
public final class DryFilters {
    private final RouteInspector inspector;
    private final GatewayConfig document;
    private final String consumer;
    private final Optional<LimitQuery> limits;
    private final List<Entry> entries = new ArrayList<>();
    private int reached;

    private static final class Entry {
        final Optional<Policy> policy;
        String note = "";

        @Nullable
        LimitView limit;

        Entry(Optional<Policy> policy) {
            this.policy = policy;
        }
    }

    /**
     * @param consumer taken as authenticated, unless empty
     * @param limits empty to leave out the current state of limits and caches
     */
    public DryFilters(Snapshot snapshot, String consumer, Optional<LimitQuery> limits) {
        this.inspector = RouteInspector.of(snapshot);
        this.document = snapshot.document();
        this.consumer = consumer;
        this.limits = limits;
    }

    /** @param last runs when all filters have passed the request */
    public Filter[] wrap(Filter[] filters, Filter last) {
        List<Filter> wrapped = new ArrayList<>();
        for (Filter filter : filters) {
            Entry entry = new Entry(inspector.policyOf(filter));
            entries.add(entry);
            wrapped.add(exchange -> {
                reached++;
                return run(filter, entry, exchange);
            });
        }
        wrapped.add(exchange -> {
            reached++;
            return last.onRequest(exchange);
        });
        return wrapped.toArray(Filter[]::new);
    }

    private Filter.Outcome run(Filter filter, Entry entry, FilterContext exchange) {
        if (filter instanceof AuthenticateFilter authenticate && !consumer.isEmpty()) {
            entry.note = "assumed to be " + consumer + (limits.isPresent() ? unlessConfigured() : "")
                    + (inspector.consumers.hasOnlyInvalidKeys(consumer)
                            ? ", but none of its API keys is valid now"
                            : "");
            return authenticate.assume(exchange, inspector.consumers.assumed(consumer));
        }
        if (filter instanceof RateLimitFilter limit) {
            return limit(limit, entry, exchange);
        }
        boolean stateful = filter instanceof StickyFilter
                || entry.policy.filter(policy -> kind(policy).equals("cache")).isPresent();
        return stateful && limits.isEmpty()
                ? Filter.Outcome.CONTINUE
                : filter.explain(exchange, note -> entry.note = note);
    }

    /** Tokens can name any consumer, so this is no error. */
    private String unlessConfigured() {
        List<String> names =
                document.consumers().stream().map(one -> one.name()).toList();
        return inspector.consumers.find(consumer) != null
                ? ""
                : ", but no such consumer is configured" + Suggestion.didYouMean(consumer, names);
    }

    private Filter.Outcome limit(RateLimitFilter filter, Entry entry, FilterContext exchange) {
        if (!filter.appliesTo(exchange)) {
            entry.note = "does not count this request";
            return Filter.Outcome.CONTINUE;
        }
        Policy.RateLimit written = (Policy.RateLimit) entry.policy.orElseThrow();
        ConsumerPlan caller = exchange.consumer();
        Policy.RateLimit policy = caller == null ? written : written.forPlan(caller.plan());
        if (policy.allowance().isUnlimited()) {
            entry.note = "unlimited";
            return Filter.Outcome.CONTINUE;
        }
        entry.note = terms(policy);
        if (limits.isEmpty()) {
            return Filter.Outcome.CONTINUE;
        }
        limits.get()
                .limit(policy, filter.key(exchange), "")
                .whenCompleteAsync(
                        (view, failure) -> exchange.resume(
                                view == null ? Filter.Outcome.CONTINUE : decide(policy, view, entry, exchange)),
                        exchange.loop());
        return Filter.Outcome.WAIT;
    }

    private static Filter.Outcome decide(Policy.RateLimit policy, LimitView view, Entry entry, FilterContext exchange) {
        entry.limit = view;
        long tokens = view.owner().isEmpty() ? Long.MAX_VALUE : (long) view.tokens() + view.leased();
        long quota = view.quota() == null
                ? Long.MAX_VALUE
                : view.quota().requests() - view.quota().used();
        long left = Math.min(tokens, quota);
        if (left == Long.MAX_VALUE) {
            entry.note += "; its owner did not reply";
        } else if (Math.max(tokens, quota) == Long.MAX_VALUE) {
            entry.note += "; " + Math.max(0, left) + " left";
        } else {
            entry.note += "; " + Math.max(0, tokens) + " left of the burst, " + Math.max(0, quota) + " of the quota";
        }
        int cost = policy.cost().tokens();
        return left >= cost || policy.shadow()
                ? Filter.Outcome.CONTINUE
                : exchange.deny(tokens < cost ? RateLimitFilter.LIMITED : RateLimitFilter.EXCEEDED);
    }

    private static String terms(Policy.RateLimit policy) {
        List<String> terms = new ArrayList<>();
        if (policy.allowance().hasRate()) {
            terms.add(Units.rate(policy.ratePerSecond()) + ", burst " + policy.burst());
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

    private static String kind(Policy policy) {
        return PolicyKind.of(policy).word();
    }

    /** @param configured the route's policies; those that only edit headers have no filter */
    public List<Step> steps(List<Policy> configured) {
        Map<String, Step> steps = new LinkedHashMap<>();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            String outcome = i + 1 < reached ? "passed" : i + 1 == reached ? "responded" : "not-reached";
            String name = entry.policy.map(Policy::name).orElse("(built in)");
            boolean shown = entry.policy.isPresent() || !entry.note.isEmpty() || i + 1 == reached;
            if (shown && (i < reached || !steps.containsKey(name))) {
                steps.put(
                        name,
                        new Step(
                                name, entry.policy.map(DryFilters::kind).orElse(""), outcome, entry.note, entry.limit));
            }
        }
        configured.forEach(policy -> steps.putIfAbsent(
                policy.name(),
                new Step(policy.name(), kind(policy), reached > entries.size() ? "passed" : "not-reached", "", null)));
        return List.copyOf(steps.values());
    }
}
