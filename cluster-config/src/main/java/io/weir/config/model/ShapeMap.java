package io.weir.config.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Values by the shape of a route, which is the route without its name, path and tags. Most routes of a large configuration have one of a
 * few shapes, so what depends only on the shape is worked out once. Not thread-safe.
 */
public final class ShapeMap<T> {
    private final Map<Route, T> values = new HashMap<>();

    /** Neighbours often have the same shape, and a comparison is cheaper than a lookup. */
    private @Nullable Route lastShape;

    private @Nullable T lastValue;

    public @Nullable T get(Route route) {
        Route shape = shape(route);
        if (!shape.equals(lastShape)) {
            lastShape = shape;
            lastValue = values.get(shape);
        }
        return lastValue;
    }

    public void put(Route route, T value) {
        lastShape = shape(route);
        lastValue = value;
        values.put(lastShape, value);
    }

    private static Route shape(Route route) {
        return new Route(
                "",
                route.match().withPlainPath(""),
                route.policies(),
                route.action(),
                route.rewrite(),
                route.request(),
                route.response(),
                route.files(),
                List.of());
    }
}
