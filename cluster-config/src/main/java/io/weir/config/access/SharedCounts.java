package io.weir.config.access;

import io.weir.config.model.CallerNames;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.RouteDescription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Keeps the claims of a team's issuer out of the counts of other routes. Not thread-safe. */
public final class SharedCounts {
    private final GatewayConfig config;
    /** For each policy that counts by a claim, the places of the routes that have it. Filled when it is needed. */
    private final Map<String, Set<String>> places = new HashMap<>();

    public SharedCounts(GatewayConfig config) {
        this.config = config;
    }

    /**
     * What is added to a claim before the policy counts by it on this route. A team's issuer can put anything into a claim, so its values
     * are counted apart if routes outside of the team have the policy too. Otherwise the result is empty.
     */
    public String claimSuffix(RouteDescription route, Policy policy) {
        String place = countsByClaim(policy) ? placeOf(route) : "";
        if (place.isEmpty()) {
            return "";
        }
        if (places.isEmpty()) {
            RouteDescription.of(config)
                    .forEach(other -> other.allPolicies().stream()
                            .filter(SharedCounts::countsByClaim)
                            .forEach(used -> places.computeIfAbsent(used.name(), _ -> new HashSet<>())
                                    .add(placeOf(other))));
        }
        return places.getOrDefault(policy.name(), Set.of()).size() > 1 ? CallerNames.suffix(place) : "";
    }

    /**
     * A policy on a route.
     *
     * @param apart whether the claims of the route are counted apart now, and were not before
     */
    public record Move(RouteDescription route, Policy policy, boolean apart) {}

    /** Where a change begins or ends the {@link #claimSuffix}, so that its counts start anew. */
    public static List<Move> moved(GatewayConfig before, GatewayConfig after) {
        if (after.policies().stream().noneMatch(SharedCounts::countsByClaim)) {
            return List.of();
        }
        SharedCounts old = new SharedCounts(before);
        SharedCounts next = new SharedCounts(after);
        Map<String, RouteDescription> earlier = new HashMap<>();
        RouteDescription.of(before).forEach(route -> earlier.put(route.name(), route));
        List<Move> moves = new ArrayList<>();
        for (RouteDescription route : RouteDescription.of(after)) {
            RouteDescription former = earlier.get(route.name());
            for (Policy policy : route.allPolicies()) {
                String suffix = next.claimSuffix(route, policy);
                if (former != null
                        && former.allPolicies().stream()
                                .anyMatch(one -> one.name().equals(policy.name())
                                        && !old.claimSuffix(former, one).equals(suffix))) {
                    moves.add(new Move(route, policy, !suffix.isEmpty()));
                }
            }
        }
        return moves;
    }

    /** With the consumer or the route in its key, a count is the team's own already. */
    private static boolean countsByClaim(Policy policy) {
        return policy.requestKeys().stream().anyMatch(key -> key.kind() == RequestKey.Kind.CLAIM)
                && !policy.requestKeys().contains(RequestKey.CONSUMER)
                && !policy.requestKeys().contains(RequestKey.ROUTE);
    }

    /** Empty unless the route authenticates as the scope of a team demands it. */
    private static String placeOf(RouteDescription route) {
        return route.policies(Policy.Authenticate.class)
                .filter(policy -> !policy.stripsElsewhere())
                .map(policy -> CallerNames.placeOf(policy.consumerGroups()))
                .findFirst()
                .orElse("");
    }
}
