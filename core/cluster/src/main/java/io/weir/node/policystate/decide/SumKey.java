package io.weir.node.policystate.decide;

/** A sum of one period. {@code high} and {@code low} are the hash of policy, period and key. */
public record SumKey(long high, long low, long endMillis) {}
