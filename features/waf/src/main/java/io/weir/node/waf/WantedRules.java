package io.weir.node.waf;

import io.weir.config.model.Policy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides which rule sets the engines keep loaded: those of the live revision, and for a while those of a revision that is being
 * prepared, since nothing reports that one was discarded. Any other set is loaded when a check needs it. Not thread-safe.
 */
final class WantedRules {
    static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Map<WafPolicy, RuleSet> sets = new HashMap<>();

    /** When each policy that is not known to be live is dropped. */
    private final Map<WafPolicy, Long> leases = new HashMap<>();

    /** When to retry each set that a new engine has rejected, for example because a script is gone. It must not stop the others. */
    private final Map<String, Long> broken = new HashMap<>();

    private long version = 1;

    /** Rises with each change. */
    long version() {
        return version;
    }

    boolean has(WafPolicy policy) {
        return sets.containsKey(policy);
    }

    boolean hasLoaded(RuleSet rules) {
        return !isBroken(rules)
                && sets.values().stream().anyMatch(set -> set.id().equals(rules.id()));
    }

    void markBroken(RuleSet rules, long now) {
        broken.put(rules.id(), now + LEASE_NANOS);
    }

    boolean isBroken(RuleSet rules) {
        return broken.containsKey(rules.id());
    }

    void add(WafPolicy policy, RuleSet rules, long now) {
        RuleSet before = sets.put(policy, rules);
        leases.put(policy, now + LEASE_NANOS);
        if (broken.remove(rules.id()) != null || before == null || !before.id().equals(rules.id())) {
            version++;
        }
    }

    void retain(Set<? extends Policy> live, long now) {
        if (broken.values().removeIf(retry -> now - retry >= 0)) {
            version++;
        }
        leases.entrySet().removeIf(lease -> live.contains(lease.getKey()) || now - lease.getValue() >= 0);
        if (sets.keySet().removeIf(policy -> !live.contains(policy) && !leases.containsKey(policy))) {
            version++;
        }
    }

    boolean needsSweep() {
        return !leases.isEmpty() || !broken.isEmpty();
    }

    List<RuleSet> sets() {
        return sets.values().stream().filter(set -> !isBroken(set)).toList();
    }

    /** @param workers if no policy has a number */
    WafPolicy.Capacity capacity(int workers) {
        WafPolicy.Capacity highest = sets.keySet().stream()
                .map(WafPolicy::capacity)
                .reduce(WafPolicy.Capacity.NONE, WafPolicy.Capacity::max);

        return sets.isEmpty() || highest.workers() > 0 ? highest : highest.max(new WafPolicy.Capacity(workers, 0, 0));
    }
}
