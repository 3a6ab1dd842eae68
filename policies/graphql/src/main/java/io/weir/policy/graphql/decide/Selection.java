package io.weir.policy.graphql.decide;

import java.util.List;
import java.util.function.Supplier;

/**
 * A selection set. Fields of all inline fragments are included, since only the backend can determine which apply.
 *
 * @param fragments the named fragments it spreads; instances are shared between spreads
 */
public record Selection(List<Field> fields, List<Fragment> fragments) {
    public static final Selection NOTHING = new Selection(List.of(), List.of());

    public Selection {
        fields = List.copyOf(fields);
        fragments = List.copyOf(fragments);
    }

    /**
     * One field.
     *
     * @param cost excluding its selection
     * @param items the requested count
     */
    public record Field(String name, long cost, Items items, Selection within) {}

    /** Compared by identity, because nested spreads can make structural comparison exponential. */
    public static final class Fragment {
        private final Supplier<Selection> selection;

        /** @param selection lazy, since a fragment may be defined after its use */
        public Fragment(Supplier<Selection> selection) {
            this.selection = selection;
        }

        Selection selection() {
            return selection.get();
        }
    }
}
