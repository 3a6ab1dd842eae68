package io.weir.policy.graphql.decide;

import io.weir.policy.graphql.decide.GraphqlSelection.Field;
import io.weir.policy.graphql.decide.GraphqlSelection.Fragment;
import java.util.HashMap;
import java.util.Map;

/**
 * One operation of a query.
 *
 * @param name empty if anonymous
 * @param depth the field nesting depth
 * @param defaults item counts from variable defaults
 * @param introspects whether it selects {@code __schema} or {@code __type}
 */
public record GraphqlOperation(
        String name,
        Kind kind,
        GraphqlSelection selection,
        Map<String, Long> defaults,
        int depth,
        boolean introspects) {
    public GraphqlOperation {
        defaults = Map.copyOf(defaults);
    }

    public enum Kind {
        QUERY,
        MUTATION,
        SUBSCRIPTION
    }

    /** @throws CircularFragmentsException when a fragment contains itself */
    public static GraphqlOperation of(String name, Kind kind, GraphqlSelection selection, Map<String, Long> standing)
            throws CircularFragmentsException {
        Depth depth = new Depth();
        return new GraphqlOperation(name, kind, selection, standing, depth.of(selection), depth.introspects());
    }

    /** Computes one operation's depth in linear time, visiting each fragment once. */
    private static final class Depth {
        private static final int BEGUN = -1;

        private final Map<Fragment, Integer> known = new HashMap<>();
        private boolean introspects;

        boolean introspects() {
            return introspects;
        }

        int of(GraphqlSelection selection) throws CircularFragmentsException {
            int deepest = 0;
            for (Field field : selection.fields()) {
                introspects |= field.name().equals("__schema") || field.name().equals("__type");
                deepest = Math.max(deepest, 1 + of(field.within()));
            }
            for (Fragment fragment : selection.fragments()) {
                deepest = Math.max(deepest, of(fragment));
            }
            return deepest;
        }

        private int of(Fragment fragment) throws CircularFragmentsException {
            Integer before = known.putIfAbsent(fragment, BEGUN);
            if (before == null) {
                int depth = of(fragment.selection());
                known.put(fragment, depth);
                return depth;
            }
            if (before == BEGUN) {
                throw new CircularFragmentsException();
            }
            return before;
        }
    }

    /** A fragment includes itself, which would make the query infinite. */
    public static final class CircularFragmentsException extends Exception {
        private static final long serialVersionUID = 1;

        CircularFragmentsException() {
            super("a fragment contains itself", null, false, false);
        }
    }
}
