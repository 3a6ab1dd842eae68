package io.weir.policy.api;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * A consumer, compiled.
 *
 * @param knownGroups patterns of the groups of which it is known whether the consumer is in them: {@link #ALL_GROUPS} unless a
 *     token's issuer, or what a session keeps, leaves some out
 * @param plan what it has subscribed to; empty: nothing that is known
 * @param declared it is one of the document's. Others are named by tokens from outside, so their names are no values of
 *     metrics
 * @param keyBytes its name as bytes: the key of its limits
 */
public record ConsumerPlan(
        String name, Set<String> groups, List<String> knownGroups, String plan, boolean declared, byte[] keyBytes) {
    public static final List<String> ALL_GROUPS = List.of("*");

    /** One that no document declares. */
    public ConsumerPlan(String name, Set<String> groups, byte[] keyBytes) {
        this(name, groups, ALL_GROUPS, "", false, keyBytes);
    }

    public static ConsumerPlan declared(String name, Set<String> groups, String plan) {
        return new ConsumerPlan(name, groups, ALL_GROUPS, plan, true, name.getBytes(StandardCharsets.UTF_8));
    }

    /** The same, of whom it is not known whether it is in groups that match none of the patterns. */
    public ConsumerPlan knownIn(List<String> patterns) {
        return new ConsumerPlan(name, groups, List.copyOf(patterns), plan, declared, keyBytes);
    }

    public boolean hasAllGroups() {
        return knownGroups.equals(ALL_GROUPS);
    }
}
