package io.weir.node.policystate.decide;

/** @param credit the part of each of the policy's sums that all nodes together hold as standing credit; 0 for none */
public record SumTerms(String policy, double credit) {
    public static final SumTerms DEFAULT = new SumTerms("", 0);
}
