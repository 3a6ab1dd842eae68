package io.weir.node.state;

import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.policy.api.Filter;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** A policy module that needs more of the node than plugins get. */
public interface CoreModule extends PolicyModule {
    /** What a factory returns if this route needs no filter from it. */
    Filter NO_FILTER = exchange -> Filter.Outcome.CONTINUE;

    void addCoreFilters(CoreFilters filters, CoreGateway gateway);

    @Override
    default void addFilters(Filters filters, Gateway gateway) {
        addCoreFilters((CoreFilters) filters, (CoreGateway) gateway);
    }

    interface CoreGateway extends Gateway {
        <T> T service(Class<T> type);

        /** The policies with these names that have the type. */
        <P extends Policy> List<P> policies(List<String> names, Class<P> type);
    }

    interface CoreFilters extends Filters {
        /** As {@link #perRoute}. Several policies of a route run in the given order. */
        <P extends Policy> void withRoute(
                Stage stage, Class<P> type, Comparator<P> order, BiFunction<P, CoreRoute, Filter> factory);

        default <P extends Policy> void withRoute(
                Stage stage, Class<P> type, BiFunction<P, CoreRoute, Filter> factory) {
            withRoute(stage, type, Comparator.comparingInt(policy -> 0), factory);
        }

        /** As {@link #anyRoute}. */
        void optional(Stage stage, Function<CoreRoute, Optional<Filter>> factory);

        /** Declares that such policies need no filter, because they are merged into the header edits of a route. */
        void none(Class<? extends Policy> type);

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

    /** A route, or a version of an API. */
    interface CoreRoute {
        RouteDescription description();

        List<String> policies();

        /** With those of the backend's version, from the stage on at which they apply too. */
        List<String> policiesAt(Stage stage);

        /** Empty for any. */
        List<String> hosts();

        UpstreamPlan[] targets();

        /** The value of the key {@code route}. */
        byte[] key();

        /** Makes one filter for each route if a key is the route, and otherwise one for all, which {@code shared} keeps. */
        default Filter keyed(
                Policy policy, List<RequestKey> keys, Map<String, Filter> shared, Function<byte[], Filter> factory) {
            return keys.stream().anyMatch(key -> key.kind() == RequestKey.Kind.ROUTE)
                    ? factory.apply(key())
                    : shared.computeIfAbsent(policy.name(), name -> factory.apply(new byte[0]));
        }
    }
}
