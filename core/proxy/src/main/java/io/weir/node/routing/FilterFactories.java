package io.weir.node.routing;

import io.weir.config.model.BackendCredentials;
import io.weir.config.model.Concurrency;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Upstream;
import io.weir.node.state.CoreModule;
import io.weir.node.state.CoreModule.CoreRoute;
import io.weir.node.state.ListenerGuard;
import io.weir.node.state.RouteLimit;
import io.weir.node.state.Routing;
import io.weir.node.state.UpstreamAdmission;
import io.weir.node.state.UpstreamCredentials;
import io.weir.policy.api.Filter;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.Stage;
import io.weir.policy.api.StagingException;
import java.util.ArrayList;
import java.util.Collections;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the modules have registered for one configuration: filter factories by {@link Stage}, and the other hooks. */
final class FilterFactories implements CoreModule.CoreFilters {
    private final Map<Stage, List<Factory>> stages = new EnumMap<>(Stage.class);

    /** By a route's own policies and those behind it. Most routes share a few combinations, which need few factories. */
    private final Map<List<List<String>>, List<Step>> applicable = new HashMap<>();
    /** The policy that each filter was made for. */
    final IdentityHashMap<Filter, Policy> owners = new IdentityHashMap<>();

    private final Set<Class<?>> types = new HashSet<>();
    private final List<Function<CoreRoute, List<RouteLimit>>> limits = new ArrayList<>();

    final List<BiFunction<Route.Match, List<String>, Optional<CoreModule.SideRoute>>> sideRoutes = new ArrayList<>();
    final List<ByPolicy<?, FieldEdits>> responseEdits = new ArrayList<>();
    final List<ByPolicy<?, Map<String, String>>> defaultHeaders = new ArrayList<>();
    final List<ByPolicy<?, Filter>> beforeRejections = new ArrayList<>();
    final List<BiFunction<Route, Route.Action, Optional<Filter>>> targets = new ArrayList<>();
    Routing.@Nullable ErrorPages listenerPages;

    @Nullable
    ListenerGuard listenerGuard;

    Function<Upstream, UpstreamAdmission> admission = upstream -> {
        if (upstream.limits().concurrency().isPresent()
                || upstream.limits().endpointConcurrency().isPresent()) {
            throw unserved(Concurrency.class);
        }
        return _ -> Filter.Outcome.CONTINUE;
    };

    Function<Upstream, UpstreamCredentials> credentials = _ -> {
        throw unserved(BackendCredentials.class);
    };

    /** Something that a module makes for each policy of a type. */
    record ByPolicy<P extends Policy, T>(Class<P> type, Function<P, T> make) {
        Stream<T> of(FilterChain chain, List<String> names) {
            return chain.policies(names, type).stream().map(make);
        }
    }

    @Override
    public <P extends Policy> void perPolicy(Stage stage, Class<P> type, Function<P, Filter> factory) {
        Map<String, Filter> made = new HashMap<>();
        withRoute(stage, type, (policy, _) -> made.computeIfAbsent(policy.name(), _ -> factory.apply(policy)));
    }

    @Override
    public <P extends Policy> void perRoute(Stage stage, Class<P> type, BiFunction<P, RouteRules, Filter> factory) {
        ofPolicies(stage, type, (policy, route) -> factory.apply(policy, route.rules()));
    }

    @Override
    public void anyRoute(Stage stage, Function<RouteRules, Optional<Filter>> factory) {
        ofRoute(stage, route -> factory.apply(route.rules()));
    }

    @Override
    public <P extends Policy> void withRoute(Stage stage, Class<P> type, BiFunction<P, CoreRoute, Filter> factory) {
        ofPolicies(stage, type, factory::apply);
    }

    @Override
    public void optional(Stage stage, Function<CoreRoute, Optional<Filter>> factory) {
        ofRoute(stage, factory::apply);
    }

    @Override
    public void limits(Class<? extends Policy> type, Function<CoreRoute, List<RouteLimit>> factory) {
        if (limits.isEmpty()) {
            RouteLimit.STAGES.forEach(
                    stage -> add(stage, _ -> true, (route, filters) -> addLimits(stage, route, filters)));
        }
        types.add(type);
        limits.add(factory);
    }

    private void addLimits(Stage stage, RouteFilters route, List<Filter> filters) {
        List<RouteLimit> all = limits.stream()
                .flatMap(factory -> factory.apply(route).stream())
                .toList();
        new LimitOrder(all, route.allPolicies()).addFilters(stage, (policy, filter) -> {
            owners.put(filter, policy);
            filters.add(filter);
        });
    }

    @Override
    public void serves(Class<?> type) {
        types.add(type);
    }

    @Override
    public <P extends Policy> void responseEdits(Class<P> type, Function<P, FieldEdits> edits) {
        responseEdits.add(new ByPolicy<>(type, edits));
    }

    @Override
    public <P extends Policy> void defaultHeaders(Class<P> type, Function<P, Map<String, String>> headers) {
        defaultHeaders.add(new ByPolicy<>(type, headers));
    }

    @Override
    public <P extends Policy> void beforeRejections(Class<P> type, Function<P, Filter> factory) {
        beforeRejections.add(new ByPolicy<>(type, factory));
    }

    @Override
    public void target(BiFunction<Route, Route.Action, Optional<Filter>> factory) {
        targets.add(factory);
    }

    @Override
    public void listenerPages(Routing.ErrorPages pages) {
        listenerPages = pages;
    }

    @Override
    public void listenerGuard(ListenerGuard guard) {
        listenerGuard = guard;
    }

    @Override
    public void admission(Function<Upstream, UpstreamAdmission> factory) {
        admission = factory;
    }

    @Override
    public void credentials(Function<Upstream, UpstreamCredentials> factory) {
        credentials = factory;
    }

    @Override
    public void besideRoutes(BiFunction<Route.Match, List<String>, Optional<CoreModule.SideRoute>> factory) {
        sideRoutes.add(factory);
    }

    private <P extends Policy> void ofPolicies(
            Stage stage, Class<P> type, BiFunction<P, RouteFilters, Filter> factory) {
        types.add(type);
        add(stage, route -> !route.chain.policies(route.policiesAt(stage), type).isEmpty(), (route, filters) -> {
            for (P policy : route.chain.policies(route.policiesAt(stage), type)) {
                Filter filter = factory.apply(policy, route);
                if (!filter.equals(CoreModule.NO_FILTER)) {
                    owners.put(filter, policy);
                    filters.add(filter);
                }
            }
        });
    }

    private void ofRoute(Stage stage, Function<RouteFilters, Optional<Filter>> factory) {
        add(stage, _ -> true, (route, filters) -> factory.apply(route).ifPresent(filters::add));
    }

    private void add(Stage stage, Predicate<RouteFilters> applies, BiConsumer<RouteFilters, List<Filter>> factory) {
        stages.computeIfAbsent(stage, _ -> new ArrayList<>()).add(new Factory(applies, factory));
    }

    /** What no module serves would be ignored, and a policy without a filter would let requests pass. */
    void require(Class<?> type) {
        if (!types.contains(type)) {
            throw unserved(type);
        }
    }

    private static StagingException unserved(Class<?> type) {
        return new StagingException(
                "the configuration needs " + type.getSimpleName() + ", and no feature of this build of Weir has it");
    }

    List<Filter> filters(RouteFilters route) {
        List<Filter> filters = new ArrayList<>();
        List<Step> steps = applicable.computeIfAbsent(
                List.of(route.policies(), route.behind),
                _ -> stages.values().stream()
                        .flatMap(List::stream)
                        .filter(factory -> factory.applies.test(route))
                        .map(Step::new)
                        .toList());
        for (Step step : steps) {
            step.addFilters(route, filters);
        }
        return filters;
    }

    /** A factory for the routes with one combination of policies. */
    private static final class Step {
        private final Factory factory;

        /** Its filters, once it has made them from the policies alone. */
        private Filter @Nullable [] ofAllRoutes;

        Step(Factory factory) {
            this.factory = factory;
        }

        void addFilters(RouteFilters route, List<Filter> filters) {
            if (ofAllRoutes != null && route.version().isEmpty()) {
                Collections.addAll(filters, ofAllRoutes);
                return;
            }
            int before = filters.size();
            route.beginFactory();
            factory.addFilters.accept(route, filters);
            if (route.dependsOnlyOnPolicies()) {
                ofAllRoutes = filters.subList(before, filters.size()).toArray(Filter[]::new);
            }
        }
    }

    /** @param applies depends only on the policies of the route */
    private record Factory(Predicate<RouteFilters> applies, BiConsumer<RouteFilters, List<Filter>> addFilters) {}
}
