package io.weir.node.auth;

import io.weir.config.model.CallerNames;
import io.weir.config.model.Credential;
import io.weir.config.model.Policy;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Identity;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Confines the callers that a policy identifies to {@code consumer-groups}. Its credentials may name any consumer and any group. Without groups, it only keeps them from naming a consumer. */
final class ConsumerScope {
    private final Set<String> groups;
    private final String place;
    private final ConsumerIndex consumers;
    /** The kinds of credentials that the consumers have themselves. */
    private final Set<String> ownMethods;

    /** Null if the policy is not confined. */
    static @Nullable ConsumerScope of(Policy.Authenticate policy, ConsumerIndex consumers) {
        if (!policy.namesNoConsumers()) {
            return policy.consumerGroups().isEmpty() ? null : new ConsumerScope(policy.consumerGroups(), consumers);
        }
        Set<String> own = new HashSet<>(Set.of("api-key", "signature", "hmac", "anonymous"));
        if (policy.requirement().credentials().stream()
                .noneMatch(one ->
                        one instanceof Credential.Basic basic && basic.users().isPresent())) {
            own.add("basic");
        }
        return new ConsumerScope(List.of(), own, consumers);
    }

    ConsumerScope(List<String> groups, ConsumerIndex consumers) {
        this(groups, Set.of(), consumers);
    }

    private ConsumerScope(List<String> groups, Set<String> ownMethods, ConsumerIndex consumers) {
        this.ownMethods = ownMethods;
        this.groups = Set.copyOf(groups);
        this.consumers = consumers;
        place = CallerNames.placeOf(groups);
    }

    /** Null if it has the name of a consumer that is in none of the groups. */
    @Nullable
    Identity confine(Identity identity) {
        if (KeyList.hasIdentified(identity)) {
            return identity; // It has no groups, and a place of its own.
        }
        ConsumerPlan claimed = identity.consumer();
        ConsumerPlan known = consumers.find(claimed.name());
        if (groups.isEmpty()) {
            return known == null || ownMethods.contains(identity.method()) ? identity : null;
        }
        if (known != null && Collections.disjoint(known.groups(), groups)) {
            return null;
        }
        Set<String> kept = new LinkedHashSet<>(claimed.groups());
        kept.removeIf(group ->
                !groups.contains(group) && (known == null || !known.groups().contains(group)));
        if (known != null && kept.size() == claimed.groups().size()) {
            return identity;
        }
        // A caller that is no consumer does not share the limits of one with its name elsewhere.
        ConsumerPlan plan = known != null
                ? claimed.withGroups(kept)
                : ConsumerPlan.undeclared(claimed.name(), kept)
                        .knownIn(claimed.knownGroups())
                        .in(place);
        return new Identity(
                plan,
                identity.method(),
                identity.scopes(),
                identity.claims(),
                IdentityHeaders.lines(plan),
                identity.lifetime());
    }
}
