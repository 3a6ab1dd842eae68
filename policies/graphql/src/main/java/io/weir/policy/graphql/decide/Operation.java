package io.weir.policy.graphql.decide;

import io.weir.policy.graphql.decide.Selection.Field;
import io.weir.policy.graphql.decide.Selection.Fragment;
import java.util.HashMap;
import java.util.Map;

/**
 * One operation of a query.
 *
 * @param name empty where it has none
 * @param depth fields within one another
 * @param standing how many items what stands for variables that are not given asks for
 * @param introspects whether it asks for {@code __schema} or {@code __type}
 */
public record Operation(
        String name, Kind kind, Selection selection, Map<String, Long> standing, int depth, boolean introspects) {
    public Operation {
        standing = Map.copyOf(standing);
    }

    /** What operations do. */
    public enum Kind {
        QUERY,
        MUTATION,
        SUBSCRIPTION
    }

    /** @throws CircularFragments when a fragment contains itself */
    public static Operation of(String name, Kind kind, Selection selection, Map<String, Long> standing)
            throws CircularFragments {
        Depth depth = new Depth();
        return new Operation(name, kind, selection, standing, depth.of(selection), depth.introspects());
    }

    /** How deep selections are; each fragment is looked at once, so the time is that of reading the query. One operation. */
    private static final class Depth {
        private static final int BEGUN = -1;

        private final Map<Fragment, Integer> known = new HashMap<>();
        private boolean introspects;

        boolean introspects() {
            return introspects;
        }

        int of(Selection selection) throws CircularFragments {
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

        private int of(Fragment fragment) throws CircularFragments {
            Integer before = known.putIfAbsent(fragment, BEGUN);
            if (before == null) {
                int depth = of(fragment.selection());
                known.put(fragment, depth);
                return depth;
            }
            if (before == BEGUN) {
                throw new CircularFragments();
            }
            return before;
        }
    }
}
