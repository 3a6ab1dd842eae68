package io.weir.node.log;

/** The result of a request to remove a voter. */
public enum Removal {
    REMOVED,
    /** It would become a voter again at once. */
    RUNNING,
    UNKNOWN
}
