package io.weir.policy.api;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * A compiled consumer.
 *
 * @param knownGroups patterns of the groups for which membership is known: {@link #ALL_GROUPS} unless the token issuer
 *     or session omits some
 * @param plan its subscription; empty if unknown
 * @param declared whether it is configured. Other names come from external tokens and must not be metric labels
 * @param keyBytes its name as a rate limit key
 */
public record ConsumerPlan(
        String name, Set<String> groups, List<String> knownGroups, String plan, boolean declared, byte[] keyBytes) {
    public static final List<String> ALL_GROUPS = List.of("*");

    /** A consumer that is not in the configuration. */
    public ConsumerPlan(String name, Set<String> groups, byte[] keyBytes) {
        this(name, groups, ALL_GROUPS, "", false, keyBytes);
    }

    public static ConsumerPlan declared(String name, Set<String> groups, String plan) {
        return new ConsumerPlan(name, groups, ALL_GROUPS, plan, true, name.getBytes(StandardCharsets.UTF_8));
    }

    /** A copy whose membership is known only for groups matching the patterns. */
    public ConsumerPlan knownIn(List<String> patterns) {
        return new ConsumerPlan(name, groups, List.copyOf(patterns), plan, declared, keyBytes);
    }

    public boolean hasAllGroups() {
        return knownGroups.equals(ALL_GROUPS);
    }
}
