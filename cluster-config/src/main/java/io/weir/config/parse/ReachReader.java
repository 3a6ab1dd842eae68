package io.weir.config.parse;

import io.weir.config.model.Concurrency;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.Reach;
import io.weir.config.model.Upstream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the field {@code scope}, and applies {@code defaults.scope} where it is left out. */
public final class ReachReader {
    private static final ValueType<Reach> TYPE = ValueType.oneOf(new Reach[] {Reach.GATEWAY, Reach.REGION});

    private ReachReader() {}

    /** @param own what each region has with {@code region} */
    static Reach read(MappingReader fields, String own, Reach inherited) {
        return fields.about(
                        "With `region`, each [region](operate/regions.md) has " + own
                                + ". With `gateway`, all nodes decide together.",
                        "as `defaults.scope`")
                .value("scope", TYPE)
                .orElse(inherited);
    }

    static Reach ofDefaults(MappingReader defaults) {
        return defaults.about(
                        "The `scope` of the rates, concurrency limits, failure limits and sticky keys that have none. With `region`, each"
                                + " [region](operate/regions.md) decides alone. Quotas and budgets always count over the whole gateway.")
                .valueOr("scope", TYPE, Reach.GATEWAY);
    }

    /** @param subject such as "a quota" */
    public static MappingReader rejectFor(String subject, MappingReader fields) {
        return fields.rejected(
                "scope",
                "is not available for " + subject + ", which counts over all regions",
                "scope only on a rate, a concurrency limit, a failure limit or a sticky key");
    }

    /** Items that are reused from an earlier configuration still have its default. Unchanged ones keep their identity. */
    static void applyDefault(Reach usual, ConfigLists lists, List<Plan> plans) {
        for (int i = 0; i < lists.policies.items.size(); i++) {
            replace(lists.policies.items, i, with(usual, lists.policies.items.get(i)));
        }
        for (int i = 0; i < lists.upstreams.items.size(); i++) {
            replace(lists.upstreams.items, i, with(usual, lists.upstreams.items.get(i)));
        }
        for (int i = 0; i < plans.size(); i++) {
            replace(plans, i, with(usual, plans.get(i)));
        }
    }

    @SuppressWarnings("ReferenceEquality") // most items have no scope, and need no comparison
    private static <T> void replace(List<T> items, int index, T next) {
        if (next != items.get(index) && !next.equals(items.get(index))) {
            items.set(index, next);
        }
    }

    private static Plan with(Reach usual, Plan plan) {
        return new Plan(
                plan.name(),
                plan.description(),
                plan.routes(),
                plan.apis(),
                with(usual, plan.allowance()),
                plan.budget(),
                plan.price(),
                plan.approval());
    }

    private static Policy with(Reach usual, Policy policy) {
        if (policy instanceof Policy.RateLimit limit) {
            Map<String, Policy.Allowance> plans = new LinkedHashMap<>(limit.plans());
            plans.replaceAll((_, own) -> with(usual, own));
            return new Policy.RateLimit(
                    limit.name(),
                    limit.keys(),
                    with(usual, limit.allowance()),
                    limit.whenOwnerLost(),
                    plans,
                    limit.cost(),
                    limit.shadow());
        }
        if (policy instanceof Concurrency.PerKey limit) {
            Map<String, Concurrency> plans = new LinkedHashMap<>(limit.plans());
            plans.replaceAll((_, own) -> with(usual, own));
            return new Concurrency.PerKey(limit.name(), limit.keys(), with(usual, limit.limit()), plans);
        }
        return policy.withFailureScope(usual);
    }

    private static Policy.Allowance with(Reach usual, Policy.Allowance own) {
        return own.hasRate()
                ? new Policy.Allowance(
                        own.ratePerSecond(),
                        own.burst(),
                        own.quota(),
                        own.scope().withDefault(usual))
                : own;
    }

    private static Concurrency with(Reach usual, Concurrency own) {
        return new Concurrency(
                own.max(), own.queue(), own.maxWait(), own.scope().withDefault(usual));
    }

    private static Upstream.Sticky with(Reach usual, Upstream.Sticky sticky) {
        return sticky instanceof Upstream.Sticky.Learned own
                ? new Upstream.Sticky.Learned(own.key(), own.idle(), own.scope().withDefault(usual))
                : sticky;
    }

    private static Upstream with(Reach usual, Upstream own) {
        Upstream.UpstreamLimits limits = own.limits();
        if (own.sticky().isEmpty() && !limits.hasConcurrency()) {
            return own;
        }
        return new Upstream(
                own.name(),
                own.protocol(),
                own.endpoints(),
                own.balance(),
                own.sticky().map(sticky -> with(usual, sticky)),
                own.health(),
                own.timeouts(),
                own.retry(),
                new Upstream.UpstreamLimits(
                        limits.connections(),
                        limits.pending(),
                        limits.concurrency().map(limit -> with(usual, limit)),
                        limits.endpointConcurrency().map(limit -> with(usual, limit))),
                own.tls(),
                own.proxyProtocol(),
                own.paths(),
                own.host(),
                own.credentials());
    }
}
