package io.weir.node.state;

/** Why a node stages a revision. */
public enum Occasion {
    /** Whatever the change brings must be usable. */
    CHANGE,
    /** It restores what was live before, and is not rejected for what has expired since. */
    ROLLBACK,
    /** It is live in the cluster, so rejecting it would only exclude this node. */
    DECIDED
}
