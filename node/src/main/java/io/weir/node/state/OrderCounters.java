package io.weir.node.state;

/** Outcomes of this node's ACME orders since startup. Thread-safe. */
public interface OrderCounters {
    long issued();

    /** Failed attempts. */
    long failed();
}
