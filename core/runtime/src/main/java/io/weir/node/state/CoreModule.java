package io.weir.node.state;

import io.weir.config.access.SharedCounts;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.PathTest;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.Upstream;
import io.weir.config.parse.PolicyKind;
import io.weir.node.support.NodeClock;
import io.weir.policy.api.Filter;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.Stage;
import io.weir.protocol.http.RequestHead;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** A policy module that needs more of the node than plugins get. */
public interface CoreModule extends PolicyModule {
    /** What a factory returns if this route needs no filter from it. */
    Filter NO_FILTER = _ -> Filter.Outcome.CONTINUE;

    @Override
    default List<PolicyKind<?>> kinds() {
        return List.of();
    }

    /** As {@link #addFilters}. */
    default void addCoreFilters(CoreFilters filters, CoreGateway gateway) {}

    @Override
    default void addFilters(Filters filters, Gateway gateway) {
        addCoreFilters((CoreFilters) filters, (CoreGateway) gateway);
    }

    interface CoreGateway extends Gateway {
        /** Those of the node, and what modules before this one have provided for the revision. */
        NodeServices services();

        default <T> T service(Class<T> type) {
            return services().get(type);
        }

        /** Makes something of this revision known to the modules after this one. */
        <T> void provide(Class<T> type, T service);

        /** State that outlives revisions. Only the first one creates it. */
        <T> T lasting(Class<T> type, Supplier<T> create);

        @Override
        default NodeClock clock() {
            return service(NodeClock.class);
        }

        Secrets secrets();

        /** The threads behind {@link #workers}. */
        Executor workerPool();

        /** The policies with these names that have the type. */
        <P extends Policy> List<P> policies(List<String> names, Class<P> type);

        default <P extends Policy> Optional<P> firstPolicy(List<String> names, Class<P> type) {
            return policies(names, type).stream().findFirst();
        }
    }

    interface CoreFilters extends Filters {
        /** As {@link #perRoute}. */
        <P extends Policy> void withRoute(Stage stage, Class<P> type, BiFunction<P, CoreRoute, Filter> factory);

        /**
         * The limits that the policies of a type give a route. Those of all modules run in one order: first the ones that the fewest
         * callers share, and otherwise as they are listed here.
         */
        void limits(Class<? extends Policy> type, Function<CoreRoute, List<RouteLimit>> factory);

        /** As {@link #anyRoute}. */
        void optional(Stage stage, Function<CoreRoute, Optional<Filter>> factory);

        /**
         * Declares that the module serves such parts of a configuration: policies without a filter, or a record such as {@code
         * StaticFiles}. A configuration cannot use what no module serves.
         */
        void serves(Class<?> type);

        /** Edits of responses. They come before those of {@code headers} policies and of the route. */
        <P extends Policy> void responseEdits(Class<P> type, Function<P, FieldEdits> edits);

        /** Headers for responses that lack them, unless an edit names them. */
        <P extends Policy> void defaultHeaders(Class<P> type, Function<P, Map<String, String>> headers);

        /** Filters of routes that reject every request, such as that for unknown versions of an API. */
        <P extends Policy> void beforeRejections(Class<P> type, Function<P, Filter> factory);

        /** A filter after all stages, which responds in place of the route's action. It gets that with its final content type. Whether there is one depends only on the shape of the route. */
        void target(BiFunction<Route, Route.Action, Optional<Filter>> factory);

        /** The pages for requests without a route, and for routes without pages of their own. */
        void listenerPages(Routing.ErrorPages pages);

        /** Only one module may call it. */
        void listenerGuard(ListenerGuard guard);

        /** Asked for every upstream. Only one module may call it. */
        void admission(Function<Upstream, UpstreamAdmission> factory);

        /** Asked for every upstream that has credentials. Only one module may call it. */
        void credentials(Function<Upstream, UpstreamCredentials> factory);

        /** Asked for every route and version of an API, with its conditions and the names of its policies. */
        void besideRoutes(BiFunction<Route.Match, List<String>, Optional<SideRoute>> factory);
    }

    /**
     * A route that a policy adds beside its own. It has no policies. A configured route with the same conditions wins.
     *
     * @param name follows that of the policy's route, after a slash
     * @param filter responds to every request
     */
    record SideRoute(String name, Route.Match match, Filter filter) {}

    /**
     * A route, or a version of an API. What a factory reads of it decides which routes share the result. Those with the same policies do,
     * unless it reads {@link #hosts} or {@link #targets}. No routes do if it reads {@link #description}, {@link #rules} or {@link #key}.
     * So a factory looks at the policies first, and its filter does not keep this object.
     */
    interface CoreRoute {
        RouteDescription description();

        RouteRules rules();

        /** Empty for a route. Versions share nothing. */
        Optional<RouteDescription.Version> version();

        List<String> policies();

        /** See {@link RouteDescription#allPolicies}. */
        List<Policy> allPolicies();

        /** With those of the backend's version, from the stage on at which they apply too. */
        List<String> policiesAt(Stage stage);

        /** Empty for any. */
        List<String> hosts();

        UpstreamPlan[] targets();

        /**
         * Finds the other paths that its backends could take that of a request for. Results that do the same are equal.
         *
         * @param tests those of a rule. The paths are spelled like their texts
         */
        Function<RequestHead, List<String>> pathReadings(List<PathTest> tests);

        /** The value of the key {@code route}. */
        byte[] key();

        /** See {@link SharedCounts#claimSuffix}. */
        String claimSuffix(Policy policy);

        /** Those for the keys that a policy counts by. */
        default KeyReader[] keyReaders(Policy policy) {
            return KeyReader.of(policy.requestKeys(), key(), claimSuffix(policy));
        }

        /** Makes one filter for each route if a key is the route. Otherwise routes share one, which {@code shared} keeps. */
        default Filter keyed(Policy policy, Map<String, Filter> shared, Function<KeyReader[], Filter> factory) {
            return policy.requestKeys().contains(RequestKey.ROUTE)
                    ? factory.apply(keyReaders(policy))
                    : shared.computeIfAbsent(
                            policy.name() + claimSuffix(policy), _ -> factory.apply(keyReaders(policy)));
        }
    }
}
