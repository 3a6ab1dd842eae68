package io.weir.node.limits;

import io.weir.config.model.Policy;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.RateLimitReader;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.NodeModule;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.limits.RateLimitFilter.CompiledRateLimit;
import io.weir.node.state.LimitQuery;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.NodeServices;
import io.weir.node.state.Replaying;
import io.weir.node.state.Snapshots;
import io.weir.node.state.Thresholds;
import io.weir.node.support.Metrics;
import io.weir.node.usage.ClusterUsage;
import io.weir.policy.api.Filter;
import io.weir.policy.api.Stage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;

/** The policy {@code rate-limit}. */
public final class RateLimitModule implements NodeModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(RateLimitReader.KIND.uses(
                (policy, uses) -> uses.at(Stage.RATE_LIMIT).judges(policy.keys())));
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        Map<String, CompiledRateLimit> limits = new HashMap<>();
        for (Policy policy : gateway.configuration().policies()) {
            if (policy instanceof Policy.RateLimit limit) {
                limits.put(
                        limit.name(),
                        new CompiledRateLimit(
                                limit, gateway.service(Limiters.class), Thresholds.of(gateway, "quota", limit.keys())));
            }
        }
        Map<String, Filter> shared = new HashMap<>();
        BiFunction<Policy.RateLimit, CoreRoute, RateLimitFilter> whole =
                (policy, route) -> (RateLimitFilter) route.keyed(
                        policy,
                        policy.keys(),
                        shared,
                        key -> new RateLimitFilter(
                                policy.keys(), Objects.requireNonNull(limits.get(policy.name())), key));
        // Quotas come last, so that requests which a rate denies do not use them.
        filters.withRoute(
                Stage.RATE_LIMIT,
                Policy.RateLimit.class,
                Comparator.comparing(RateLimitModule::hasQuota),
                (policy, route) -> replaying(policy, route)
                        .map(other -> whole.apply(policy, route).before(other))
                        .orElseGet(() -> whole.apply(policy, route)));
        filters.withRoute(Stage.QUOTA_OF_NEW, Policy.RateLimit.class, (policy, route) -> replaying(policy, route)
                .<Filter>map(other -> whole.apply(policy, route).after(other))
                .orElse(NO_FILTER));
    }

    private static boolean hasQuota(Policy.RateLimit limit) {
        return limit.withPlanLimits().anyMatch(own -> own.allowance().quota().isPresent());
    }

    /** The policy of the route whose replays must not use this quota. */
    private static Optional<Replaying> replaying(Policy.RateLimit limit, CoreRoute route) {
        return route.description().allPolicies().stream()
                .filter(Replaying.class::isInstance)
                .map(Replaying.class::cast)
                .filter(any -> hasQuota(limit) && route.policies().contains(limit.name()))
                .findFirst();
    }

    @Override
    public NodeServices start(ActorSystem<?> system, NodeServices node, Metrics metrics) {
        ClusterLimits limits = node.get(ClusterLimits.class);
        node.get(Snapshots.class).onRemoval(limits::retain);
        limits.registerMetrics(metrics);
        return node.with(Limiters.class, limits).with(LimitQuery.class, limits);
    }

    @Override
    public List<AdminExtension> resources(ActorSystem<?> system, NodeServices node, ConfigService config) {
        LimitQuery limits = node.get(LimitQuery.class);
        StoredConsumers stored = node.get(StoredConsumers.class);
        return List.of(
                new LimitResource(config, limits, stored),
                new ConsumerLimitsResource(limits, node.get(ClusterUsage.class), stored, node.get(ConsumerKeys.class)));
    }
}
