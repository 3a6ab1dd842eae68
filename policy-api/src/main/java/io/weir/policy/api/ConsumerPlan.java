package io.weir.policy.api;

import io.weir.config.model.Consumer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A compiled consumer.
 *
 * @param knownGroups patterns of the groups for which membership is known: {@link #ALL_GROUPS} unless the token issuer
 *     or session omits some
 * @param plan its subscription; empty if unknown
 * @param declared whether it is configured or stored. Other names come from external tokens and must not be metric labels
 * @param keyBytes its name as a rate limit key
 * @param externalId empty if it has none
 * @param metadata JSON values
 */
public record ConsumerPlan(
        String name,
        Set<String> groups,
        List<String> knownGroups,
        String plan,
        boolean declared,
        byte[] keyBytes,
        String externalId,
        Map<String, Object> metadata,
        boolean disabled) {
    public static final List<String> ALL_GROUPS = List.of("*");

    public ConsumerPlan(
            String name, Set<String> groups, List<String> knownGroups, String plan, boolean declared, byte[] keyBytes) {
        this(name, groups, knownGroups, plan, declared, keyBytes, "", Map.of(), false);
    }

    public static ConsumerPlan of(Consumer consumer) {
        return new ConsumerPlan(
                consumer.name(),
                consumer.groups().isEmpty() ? Set.of() : new LinkedHashSet<>(consumer.groups()),
                ALL_GROUPS,
                consumer.plan().orElse(""),
                true,
                consumer.name().getBytes(StandardCharsets.UTF_8),
                consumer.externalId().orElse(""),
                consumer.metadata(),
                consumer.disabled());
    }

    public ConsumerPlan withGroups(Set<String> others) {
        return new ConsumerPlan(name, others, knownGroups, plan, declared, keyBytes, externalId, metadata, disabled);
    }

    /** A consumer that is not in the configuration. */
    public ConsumerPlan(String name, Set<String> groups, byte[] keyBytes) {
        this(name, groups, ALL_GROUPS, "", false, keyBytes);
    }

    public static ConsumerPlan declared(String name, Set<String> groups, String plan) {
        return new ConsumerPlan(name, groups, ALL_GROUPS, plan, true, name.getBytes(StandardCharsets.UTF_8));
    }

    /** A copy whose membership is known only for groups matching the patterns. */
    public ConsumerPlan knownIn(List<String> patterns) {
        return new ConsumerPlan(
                name, groups, List.copyOf(patterns), plan, declared, keyBytes, externalId, metadata, disabled);
    }

    public boolean hasAllGroups() {
        return knownGroups.equals(ALL_GROUPS);
    }
}
