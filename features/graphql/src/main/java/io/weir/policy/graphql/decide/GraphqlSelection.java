package io.weir.policy.graphql.decide;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A selection set. Fields of all inline fragments are included, since only the backend can determine which apply.
 *
 * @param fragments the named fragments it spreads; instances are shared between spreads
 */
public record GraphqlSelection(List<Field> fields, List<Fragment> fragments) {
    public static final GraphqlSelection NOTHING = new GraphqlSelection(List.of(), List.of());

    public GraphqlSelection {
        fields = List.copyOf(fields);
        fragments = List.copyOf(fragments);
    }

    /**
     * One field.
     *
     * @param cost excluding its selection
     * @param items the requested count
     */
    public record Field(String name, long cost, ItemCount items, GraphqlSelection within) {}

    /** Compared by identity, because nested spreads can make structural comparison exponential. */
    public static final class Fragment {
        private final Supplier<GraphqlSelection> selection;

        /** @param selection lazy, since a fragment may be defined after its use */
        public Fragment(Supplier<GraphqlSelection> selection) {
            this.selection = selection;
        }

        GraphqlSelection selection() {
            return selection.get();
        }
    }

    /**
     * The number of items requested from a field.
     *
     * @param fixed the largest literal in the query; 1 if none
     * @param variables variables that also set the count
     */
    public record ItemCount(long fixed, List<Variable> variables) {
        public static final ItemCount ONE = new ItemCount(1, List.of());

        public ItemCount {
            variables = List.copyOf(variables);
        }

        /**
         * A query variable.
         *
         * @param number whether it is the count itself, rather than a value that may contain one
         */
        public record Variable(String name, boolean number) {}

        /** A request's variable values. */
        public interface Variables {
            /** The item count in the variable; 0 if it has none, negative if the variable is absent. */
            long items(Variable variable);
        }

        /**
         * At least 1.
         *
         * @param standing item counts from variable defaults, by name
         */
        long of(Variables given, Map<String, Long> standing) {
            long max = fixed;
            for (Variable variable : variables) {
                long items = given.items(variable);
                max = Math.max(max, items < 0 ? standing.getOrDefault(variable.name(), 1L) : items);
            }
            return Math.max(1, max);
        }
    }
}
