package io.weir.policy.graphql.decide;

import io.weir.policy.graphql.decide.GraphqlSelection.Field;
import io.weir.policy.graphql.decide.GraphqlSelection.Fragment;
import io.weir.policy.graphql.decide.GraphqlSelection.ItemCount;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits on GraphQL requests.
 *
 * @param depth the maximum field nesting
 * @param cost the maximum for all operations of a request
 * @param introspection whether schema queries are allowed
 */
public record QueryLimits(int depth, long cost, boolean introspection) {
    /** A requested operation with its variable values. */
    public record Request(GraphqlOperation operation, ItemCount.Variables variables) {}

    /** The result of checking a request. */
    public sealed interface Verdict {}

    /** Within all limits. */
    public record Good() implements Verdict {}

    /** An operation exceeds the depth limit. */
    public record TooDeep(int depth) implements Verdict {}

    /** The total cost exceeds the limit. */
    public record TooCostly(long cost) implements Verdict {}

    /** The request queries the schema. */
    public record Introspection() implements Verdict {}

    /** Runs in time linear in the size of the operations. */
    public Verdict check(List<Request> all) {
        long sum = 0;
        for (Request asked : all) {
            GraphqlOperation operation = asked.operation();
            if (operation.introspects() && !introspection) {
                return new Introspection();
            }
            if (operation.depth() > depth) {
                return new TooDeep(operation.depth());
            }
            QueryCost counted = new QueryCost(asked.variables(), operation.defaults());
            sum = QueryCost.plus(sum, counted.of(operation.selection()));
        }
        return sum > cost ? new TooCostly(sum) : new Good();
    }

    /**
     * Computes an operation's cost with one request's variables. A field costs its own weight plus its selection, times
     * its item count. Saturates at {@link Long#MAX_VALUE}.
     */
    private static final class QueryCost {
        private final Map<Fragment, Long> known = new HashMap<>();
        private final ItemCount.Variables given;
        private final Map<String, Long> standing;

        QueryCost(ItemCount.Variables given, Map<String, Long> standing) {
            this.given = given;
            this.standing = standing;
        }

        long of(GraphqlSelection selection) {
            long sum = 0;
            for (Field field : selection.fields()) {
                sum = plus(sum, times(field.items().of(given, standing), plus(field.cost(), of(field.within()))));
            }
            for (Fragment fragment : selection.fragments()) {
                sum = plus(sum, of(fragment));
            }
            return sum;
        }

        private long of(Fragment fragment) {
            Long before = known.get(fragment);
            if (before != null) {
                return before;
            }
            long cost = of(fragment.selection());
            known.put(fragment, cost);
            return cost;
        }

        static long plus(long one, long other) {
            long sum = one + other;
            return sum < 0 ? Long.MAX_VALUE : sum;
        }

        private static long times(long items, long cost) {
            boolean fits = cost == 0 || items <= Long.MAX_VALUE / cost;
            return fits ? items * cost : Long.MAX_VALUE;
        }
    }
}
