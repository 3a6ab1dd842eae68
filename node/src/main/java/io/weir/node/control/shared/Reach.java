package io.weir.node.control.shared;

/** Which nodes confirmed a write (on disk, if durable). The rest receive it by gossip in about a second. */
public enum Reach {
    EVERY_NODE,
    MAJORITY;

    /** The weaker of the two. */
    public Reach and(Reach other) {
        return this == EVERY_NODE ? other : this;
    }
}
