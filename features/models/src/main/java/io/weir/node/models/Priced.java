package io.weir.node.models;

import io.weir.config.model.RouteDescription;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A policy that passes only the models that it has a price for. */
public interface Priced {
    /** The names and patterns of these models. Empty if it has no prices of its own, and so restricts none. */
    Set<String> pricedModels();

    boolean hasPrice(String model);

    /** Those of a route that restrict it. */
    static List<Priced> of(RouteDescription route) {
        return route.allPolicies().stream()
                .flatMap(policy -> policy instanceof Priced priced
                                && !priced.pricedModels().isEmpty()
                        ? Stream.of(priced)
                        : Stream.empty())
                .toList();
    }
}
