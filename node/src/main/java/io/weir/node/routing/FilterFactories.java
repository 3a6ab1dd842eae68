package io.weir.node.routing;

import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.node.state.CoreModule;
import io.weir.node.state.CoreModule.CoreRoute;
import io.weir.policy.api.Filter;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.Stage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/** The filter factories of one configuration, by {@link Stage}. */
final class FilterFactories implements CoreModule.CoreFilters {
    private final Map<Stage, List<Factory>> stages = new EnumMap<>(Stage.class);

    /** By a route's own policies and those behind it. Most routes share a few combinations, which need few factories. */
    private final Map<List<List<String>>, List<Factory>> applicable = new HashMap<>();
    /** The policy that each filter was made for. */
    final IdentityHashMap<Filter, Policy> owners = new IdentityHashMap<>();

    private final Set<Class<?>> types = new HashSet<>();

    final List<BiFunction<Route.Match, List<String>, Optional<CoreModule.SideRoute>>> sideRoutes = new ArrayList<>();

    @Override
    public <P extends Policy> void perPolicy(Stage stage, Class<P> type, Function<P, Filter> factory) {
        Map<String, Filter> made = new HashMap<>();
        withRoute(stage, type, (policy, route) -> made.computeIfAbsent(policy.name(), name -> factory.apply(policy)));
    }

    @Override
    public <P extends Policy> void perRoute(Stage stage, Class<P> type, BiFunction<P, RouteRules, Filter> factory) {
        ofPolicies(
                stage,
                type,
                Comparator.comparingInt(policy -> 0),
                (policy, route) -> factory.apply(policy, route.rules()));
    }

    @Override
    public void anyRoute(Stage stage, Function<RouteRules, Optional<Filter>> factory) {
        ofRoute(stage, route -> factory.apply(route.rules()));
    }

    @Override
    public <P extends Policy> void withRoute(
            Stage stage, Class<P> type, Comparator<P> order, BiFunction<P, CoreRoute, Filter> factory) {
        ofPolicies(stage, type, order, factory::apply);
    }

    @Override
    public void optional(Stage stage, Function<CoreRoute, Optional<Filter>> factory) {
        ofRoute(stage, factory::apply);
    }

    @Override
    public void none(Class<? extends Policy> type) {
        types.add(type);
    }

    @Override
    public void besideRoutes(BiFunction<Route.Match, List<String>, Optional<CoreModule.SideRoute>> factory) {
        sideRoutes.add(factory);
    }

    private <P extends Policy> void ofPolicies(
            Stage stage, Class<P> type, Comparator<P> order, BiFunction<P, RouteFilters, Filter> factory) {
        types.add(type);
        add(
                stage,
                route -> !route.chain().policies(route.policiesAt(stage), type).isEmpty(),
                (route, filters) -> {
                    List<P> policies = new ArrayList<>(route.chain().policies(route.policiesAt(stage), type));
                    policies.sort(order);
                    for (P policy : policies) {
                        Filter filter = factory.apply(policy, route);
                        if (!filter.equals(CoreModule.NO_FILTER)) {
                            owners.put(filter, policy);
                            filters.add(filter);
                        }
                    }
                });
    }

    void ofRoute(Stage stage, Function<RouteFilters, Optional<Filter>> factory) {
        add(stage, route -> true, (route, filters) -> factory.apply(route).ifPresent(filters::add));
    }

    private void add(Stage stage, Predicate<RouteFilters> applies, BiConsumer<RouteFilters, List<Filter>> factory) {
        stages.computeIfAbsent(stage, any -> new ArrayList<>()).add(new Factory(applies, factory));
    }

    /** A policy without a filter would let requests pass. */
    void require(Policy policy) {
        if (!types.contains(policy.getClass())) {
            throw new IllegalStateException("no filter is registered for " + policy.getClass());
        }
    }

    List<Filter> filters(RouteFilters route) {
        List<Filter> filters = new ArrayList<>();
        List<Factory> factories =
                applicable.computeIfAbsent(List.of(route.policies(), route.behind()), any -> stages.values().stream()
                        .flatMap(List::stream)
                        .filter(factory -> factory.applies.test(route))
                        .toList());
        for (Factory factory : factories) {
            factory.addFilters.accept(route, filters);
        }
        return filters;
    }

    /** @param applies depends only on the policies of the route */
    private record Factory(Predicate<RouteFilters> applies, BiConsumer<RouteFilters, List<Filter>> addFilters) {}
}
