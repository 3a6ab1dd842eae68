package io.weir.node.bans;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.node.configuration.Rollbacks;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.networks.ListOpener;
import io.weir.node.state.AddressLists.Networks;
import io.weir.node.state.Snapshot;
import io.weir.node.state.Snapshots;
import io.weir.node.support.Wording;
import io.weir.policy.api.Stage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The policy {@code ban}. {@link Bans} explains how the nodes work together. */
public final class BansModule implements NodeModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "ban",
                        BanPolicy.class,
                        "a mapping such as { after: 20, within: 1m, on: [401, 404], for: 1h }",
                        BanReader::read,
                        Rule.GUARDS,
                        Rule.ONLY_LIMITS)
                .about("Bans clients on all nodes after too many failures. Listeners can have it too.")
                .needsConsumer(BanPolicy::byConsumer)
                .usesNothing());
    }

    @Override
    public List<String> warnings(GatewayConfig config, List<RouteDescription> routes) {
        return BanPolicy.in(config).findAny().isEmpty() ? List.of() : BanReader.warnings(config, routes);
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        GatewayConfig config = gateway.configuration();
        if (BanPolicy.in(config).findAny().isEmpty()) {
            return;
        }
        ListOpener lists = gateway.service(ListOpener.class);
        Map<String, Networks> proxies = config.listeners().stream()
                .collect(Collectors.toUnmodifiableMap(Listener::name, listener -> lists.open(listener.trusted())));
        BanFilter.Routes routes = BanFilter.Routes.of(config);
        // A listener and a route share the filter of a policy, so that a request counts once.
        Map<String, BanFilter> made = new HashMap<>();
        Function<BanPolicy, BanFilter> filterOf = policy -> made.computeIfAbsent(
                policy.name(),
                _ -> new BanFilter(policy, gateway.service(Bans.class), lists.open(policy.allow()), proxies, routes));
        filters.perPolicy(
                Stage.MAINTENANCE, BanPolicy.class, policy -> policy.byConsumer() ? NO_FILTER : filterOf.apply(policy));
        filters.perPolicy(
                Stage.AUTHENTICATE,
                BanPolicy.class,
                policy -> policy.byConsumer() ? filterOf.apply(policy) : NO_FILTER);
        Map<String, BanFilter[]> ofListeners = new HashMap<>();
        for (Listener listener : config.listeners()) {
            List<BanPolicy> policies = gateway.policies(listener.policies(), BanPolicy.class);
            if (!policies.isEmpty()) {
                ofListeners.put(listener.name(), policies.stream().map(filterOf).toArray(BanFilter[]::new));
            }
        }
        if (!ofListeners.isEmpty()) {
            filters.listenerGuard(new BanFilter.OfListeners(ofListeners));
        }
    }

    @Override
    public void start(NodeContext node) {
        Bans bans = node.provide(Bans.class, ClusterBans.start(node));
        Supplier<Snapshot> snapshot = node.snapshots()::current;
        bans.registerMetrics(node.metrics(), () -> snapshot.get().document());
        node.addWarning(bans::warning);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        Bans bans = admin.get(Bans.class);
        admin.changes().addWarnings((before, next) -> suspended(bans, before, next));
        admin.add(new BanResource(
                admin.config(),
                bans,
                admin.get(ConsumerKeys.class),
                admin.get(StoredConsumers.class),
                admin.get(Snapshots.class)::current));
        RevisionBans ofRevisions = new RevisionBans(bans, admin.get(ConsumerKeys.class));
        admin.get(Rollbacks.class)
                .add(rollback ->
                        BanPolicy.in(admin.config().live().document()).findAny().isEmpty()
                                ? CompletableFuture.completedFuture(List.of())
                                : ofRevisions.onRollback(rollback));
        admin.status()
                .add(
                        "bans",
                        () -> bans.table().size() == 0
                                ? CompletableFuture.completedFuture(List.of())
                                : admin.config().history().thenApply(ofRevisions::findings));
        admin.status()
                .addNotes(() -> BanPolicy.in(admin.config().live().document())
                        .flatMap(policy -> note(policy, bans.of(policy).count()).stream())
                        .toList());
    }

    private static List<String> suspended(Bans bans, GatewayConfig before, GatewayConfig next) {
        List<BanPolicy> earlier = BanPolicy.in(before).toList();
        List<BanPolicy> policies = BanPolicy.in(next).toList();
        return bans
                .unexpired()
                .filter(ban -> !ban.shadow()
                        && earlier.stream().anyMatch(policy -> policy.has(ban))
                        && policies.stream().noneMatch(policy -> policy.has(ban)))
                .collect(Collectors.groupingBy(ban -> ban.key().policy(), TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .map(policy -> "policy " + policy.getKey() + " is gone or has another key, which suspends "
                        + Wording.count(policy.getValue(), "ban"))
                .toList();
    }

    private static Optional<String> note(BanPolicy policy, long count) {
        return count == 0
                ? Optional.empty()
                : Optional.of("The policy " + policy.name() + " has " + Wording.count(count, "ban")
                        + (policy.terms().shadow() ? " in shadow mode." : "."));
    }
}
