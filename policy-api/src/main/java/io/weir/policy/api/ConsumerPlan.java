package io.weir.policy.api;

import io.weir.config.model.CallerNames;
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
 * @param keyBytes {@code key} in UTF-8
 * @param externalId empty if it has none
 * @param metadata JSON values
 * @param key identifies it in all that is kept for it. Unlike its name, the key of a stored consumer is never given to another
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
        boolean disabled,
        String key) {
    public static final List<String> ALL_GROUPS = List.of("*");

    public ConsumerPlan(
            String name,
            Set<String> groups,
            List<String> knownGroups,
            String plan,
            boolean declared,
            byte[] keyBytes,
            String externalId,
            Map<String, Object> metadata,
            boolean disabled) {
        this(
                name,
                groups,
                knownGroups,
                plan,
                declared,
                keyBytes,
                externalId,
                metadata,
                disabled,
                new String(keyBytes, StandardCharsets.UTF_8));
    }

    public ConsumerPlan(
            String name, Set<String> groups, List<String> knownGroups, String plan, boolean declared, byte[] keyBytes) {
        this(name, groups, knownGroups, plan, declared, keyBytes, "", Map.of(), false);
    }

    public static ConsumerPlan of(Consumer consumer) {
        String key = consumer.key();
        return new ConsumerPlan(
                consumer.name(),
                consumer.groups().isEmpty() ? Set.of() : new LinkedHashSet<>(consumer.groups()),
                ALL_GROUPS,
                consumer.plan().orElse(""),
                true,
                key.getBytes(StandardCharsets.UTF_8),
                consumer.externalId().orElse(""),
                consumer.metadata(),
                consumer.disabled(),
                key);
    }

    public ConsumerPlan withGroups(Set<String> others) {
        return new ConsumerPlan(
                name, others, knownGroups, plan, declared, keyBytes, externalId, metadata, disabled, key);
    }

    /** A copy with the key that its name has in this place; see {@link CallerNames}. */
    public ConsumerPlan in(String place) {
        byte[] own = CallerNames.key(place, name).getBytes(StandardCharsets.UTF_8);
        return new ConsumerPlan(name, groups, knownGroups, plan, declared, own, externalId, metadata, disabled);
    }

    /** A consumer that is not in the configuration. */
    public ConsumerPlan(String name, Set<String> groups, byte[] keyBytes) {
        this(name, groups, ALL_GROUPS, "", false, keyBytes);
    }

    /** A caller that only a token or another server names. */
    public static ConsumerPlan undeclared(String name, Set<String> groups) {
        return new ConsumerPlan(name, groups, Consumer.keyOfUndeclared(name).getBytes(StandardCharsets.UTF_8));
    }

    public static ConsumerPlan declared(String name, Set<String> groups, String plan) {
        return new ConsumerPlan(name, groups, ALL_GROUPS, plan, true, name.getBytes(StandardCharsets.UTF_8));
    }

    /** A copy whose membership is known only for groups matching the patterns. */
    public ConsumerPlan knownIn(List<String> patterns) {
        return new ConsumerPlan(
                name, groups, List.copyOf(patterns), plan, declared, keyBytes, externalId, metadata, disabled, key);
    }

    public boolean hasAllGroups() {
        return knownGroups.equals(ALL_GROUPS);
    }
}
