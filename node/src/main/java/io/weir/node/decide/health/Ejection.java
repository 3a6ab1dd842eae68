package io.weir.node.decide.health;

/**
 * A temporary ejection by a node that saw traffic fail.
 *
 * @param remainingNanos on the evaluating node's clock; 0 or less if expired
 * @param reason human-readable, e.g. {@code 5 failures in a row}
 */
public record Ejection(String node, long remainingNanos, String reason) {}
