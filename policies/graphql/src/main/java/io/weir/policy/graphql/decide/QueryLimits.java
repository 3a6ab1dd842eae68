package io.weir.policy.graphql.decide;

import io.weir.policy.graphql.decide.Selection.Field;
import io.weir.policy.graphql.decide.Selection.Fragment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What requests may ask for.
 *
 * @param depth fields within one another
 * @param cost of all operations of a request together
 * @param introspection whether the schema may be asked for
 */
public record QueryLimits(int depth, long cost, boolean introspection) {
    /**
     * An operation that a request asks for.
     *
     * @param variables what the request gives
     */
    public record Asked(Operation operation, Items.Given variables) {}

    /** What there is to say about a request. */
    public sealed interface Verdict {}

    /** All is as it may be. */
    public record Good() implements Verdict {}

    /** Fields within one another, of one operation. */
    public record TooDeep(int depth) implements Verdict {}

    /** All operations together. */
    public record TooCostly(long cost) implements Verdict {}

    /** It asks for the schema. */
    public record Introspection() implements Verdict {}

    /** In time that is linear in the length of the operations. */
    public Verdict judge(List<Asked> all) {
        long sum = 0;
        for (Asked asked : all) {
            Operation operation = asked.operation();
            if (operation.introspects() && !introspection) {
                return new Introspection();
            }
            if (operation.depth() > depth) {
                return new TooDeep(operation.depth());
            }
            QueryCost counted = new QueryCost(asked.variables(), operation.standing());
            sum = QueryCost.plus(sum, counted.of(operation.selection()));
        }
        return sum > cost ? new TooCostly(sum) : new Good();
    }

    /**
     * What an operation costs with the variables of one request: a field its own cost and that of what it is asked for, so often
     * as it is asked for. Never overflows: it stays at {@link Long#MAX_VALUE}. One operation and request.
     */
    private static final class QueryCost {
        private final Map<Fragment, Long> known = new HashMap<>();
        private final Items.Given given;
        private final Map<String, Long> standing;

        QueryCost(Items.Given given, Map<String, Long> standing) {
            this.given = given;
            this.standing = standing;
        }

        long of(Selection selection) {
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
