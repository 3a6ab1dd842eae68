package io.weir.policy.graphql.decide;

/** A fragment includes itself, which would make the query infinite. */
public final class CircularFragments extends Exception {
    private static final long serialVersionUID = 1;

    CircularFragments() {
        super("a fragment contains itself", null, false, false);
    }
}
