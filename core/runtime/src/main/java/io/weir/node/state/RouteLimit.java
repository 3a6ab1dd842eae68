package io.weir.node.state;

import io.weir.config.model.Policy;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Stage;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A rate, quota, concurrency limit or budget of a route. The gateway orders all of them by their keys.
 *
 * @param stage the first of {@link #STAGES} at which it can be judged
 * @param mayDeny false for a request that it is sure to admit
 * @param filter called only while the filters of the route are made
 */
public record RouteLimit(Policy policy, Stage stage, Predicate<FilterContext> mayDeny, Supplier<Filter> filter) {
    public static final List<Stage> STAGES = List.of(Stage.RATE_LIMIT, Stage.QUOTA_OF_NEW, Stage.BUDGET);

    public RouteLimit {
        if (!STAGES.contains(stage)) {
            throw new IllegalArgumentException("no limit is judged at " + stage);
        }
    }

    public RouteLimit(Policy policy, Stage stage, Supplier<Filter> filter) {
        this(policy, stage, _ -> true, filter);
    }
}
