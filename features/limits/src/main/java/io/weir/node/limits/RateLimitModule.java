package io.weir.node.limits;

import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.RateLimitReader;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.feature.WarmUpParts;
import io.weir.node.limits.RateLimitFilter.CompiledRateLimit;
import io.weir.node.quotas.FormerQuotas;
import io.weir.node.state.CoreContext;
import io.weir.node.state.KeyReader;
import io.weir.node.state.LimitQuery;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.McpRound;
import io.weir.node.state.NetworkCounts;
import io.weir.node.state.PortalLink;
import io.weir.node.state.Replaying;
import io.weir.node.state.RouteLimit;
import io.weir.node.state.Thresholds;
import io.weir.node.usage.ClusterUsage;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Stage;
import io.weir.protocol.admin.LimitView;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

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
        List<PortalLink> portals =
                gateway.configuration().plans().isEmpty() ? List.of() : PortalLink.all(gateway.configuration());
        for (Policy policy : gateway.configuration().policies()) {
            if (policy instanceof Policy.RateLimit limit) {
                limits.put(
                        limit.name(),
                        new CompiledRateLimit(
                                limit,
                                gateway.service(Limiters.class),
                                Thresholds.of(gateway, "quota", limit.keys()),
                                limit.plans().isEmpty() ? List.of() : portals));
            }
        }
        Map<String, Filter> shared = new HashMap<>();
        BiFunction<Policy.RateLimit, CoreRoute, RateLimitFilter> whole =
                (policy, route) -> (RateLimitFilter) route.keyed(
                        policy,
                        shared,
                        keys -> new RateLimitFilter(
                                KeyReader.byNetwork(
                                        keys,
                                        gateway.service(NetworkCounts.class).of(policy)),
                                Objects.requireNonNull(limits.get(policy.name()))));
        // Among like keys, quotas come last, so that requests which a rate denies do not use them.
        filters.limits(
                Policy.RateLimit.class,
                route -> gateway.policies(route.policies(), Policy.RateLimit.class).stream()
                        .sorted(Comparator.comparing(RateLimitModule::hasQuota))
                        .flatMap(policy -> limits(policy, route, () -> whole.apply(policy, route)))
                        .toList());
        filters.withRoute(
                Stage.FAULT,
                Policy.RateLimit.class,
                (policy, route) -> hasQuota(policy) && servesItself(route) ? QuotaUse.Served.MARK : NO_FILTER);
    }

    /** The quota of a request that may be replayed is judged when the request has turned out to be new. */
    private static Stream<RouteLimit> limits(
            Policy.RateLimit policy, CoreRoute route, Supplier<RateLimitFilter> whole) {
        Replaying other = replaying(policy, route).orElse(null);
        if (other == null) {
            return Stream.of(new RouteLimit(policy, Stage.RATE_LIMIT, () -> oncePerCall(policy, route, whole.get())));
        }
        return Stream.of(
                new RouteLimit(
                        policy,
                        Stage.RATE_LIMIT,
                        () -> oncePerCall(policy, route, whole.get().before(other))),
                new RouteLimit(
                        policy,
                        Stage.QUOTA_OF_NEW,
                        exchange -> !policy.shadow() && other.mayReplay(exchange.head()),
                        () -> oncePerCall(policy, route, whole.get().after(other))));
    }

    private static boolean servesItself(CoreRoute route) {
        return route.description()
                .route()
                .filter(own -> own.target().isPresent() || own.files().isPresent())
                .isPresent();
    }

    public static boolean hasQuota(Policy.RateLimit limit) {
        return limit.withPlanLimits().anyMatch(own -> own.allowance().quota().isPresent());
    }

    private static Filter oncePerCall(Policy.RateLimit limit, CoreRoute route, RateLimitFilter filter) {
        boolean readsMcp = route.allPolicies().stream()
                .anyMatch(other -> PolicyKind.of(other).has(PolicyKind.Rule.READS_MCP));
        return readsMcp && hasQuota(limit) ? new OncePerCall(filter, filter.withoutQuota()) : filter;
    }

    /** The later rounds of an MCP call use the rate, but not the quota. */
    private record OncePerCall(RateLimitFilter first, RateLimitFilter later) implements Filter {
        @Override
        public String phase() {
            return first.phase();
        }

        @Override
        public Outcome onRequest(FilterContext exchange) {
            McpRound round = CoreContext.of(exchange).attached(McpRound.class);
            return (round != null && round.counted ? later : first).onRequest(exchange);
        }

        @Override
        public Outcome explain(FilterContext exchange, Consumer<String> note) {
            return first.explain(exchange, note);
        }
    }

    /** The policy of the route whose replays must not use this quota. */
    private static Optional<Replaying> replaying(Policy.RateLimit limit, CoreRoute route) {
        return route.allPolicies().stream()
                .filter(Replaying.class::isInstance)
                .map(Replaying.class::cast)
                .filter(_ -> hasQuota(limit))
                .findFirst();
    }

    @Override
    public void start(NodeContext node) {
        ClusterLimits limits = node.provide(
                ClusterLimits.class, ClusterLimits.start(node.system(), node.clock(), node.get(FormerQuotas.class)));
        node.snapshots().onRemoval(limits::retain);
        node.snapshots().onActivate(live -> limits.keepCredit(live.document().policies()));
        limits.registerMetrics(node.metrics());
        node.addWarning(limits::warning);
        node.addWarning(limits::capacityWarning);
        node.provide(Limiters.class, limits);
        node.provide(LimitQuery.class, limits);
    }

    @Override
    public void addWarmUp(WarmUpParts parts) {
        parts.provide(Limiters.class, new WarmUpLimits(parts.worker(), parts.clock()));
        parts.provide(NetworkCounts.class, NetworkCounts.ALWAYS);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        LimitQuery limits = admin.get(LimitQuery.class);
        StoredConsumers stored = admin.get(StoredConsumers.class);
        admin.add(new LimitResource(admin.config(), limits, stored, admin.get(NetworkCounts.class)));
        admin.add(new ConsumerLimitsResource(
                limits, admin.get(ClusterUsage.class), stored, admin.get(ConsumerKeys.class), admin.clock()));
        admin.changes()
                .addCounts((consumer, config) -> config.policies().stream()
                        .filter(Policy.RateLimit.class::isInstance)
                        .map(Policy.RateLimit.class::cast)
                        .filter(limit -> limit.keys().equals(RequestKey.BY_CONSUMER))
                        .map(limit -> limit.forPlan(consumer.plan().orElse("")))
                        .filter(limit -> limit.allowance().quota().isPresent())
                        .map(limit -> limits.limit(
                                        limit, consumer.key().getBytes(StandardCharsets.UTF_8), consumer.name())
                                .thenApply(RateLimitModule::ofQuota)));
    }

    private static List<String> ofQuota(LimitView view) {
        LimitView.Quota quota = view.quota();
        return quota != null && quota.used() > 0 ? List.of("a count of the quota " + view.policy()) : List.of();
    }
}
