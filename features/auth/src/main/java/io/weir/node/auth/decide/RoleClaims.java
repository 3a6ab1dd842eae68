package io.weir.node.auth.decide;

import io.weir.policy.api.support.Claims;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Maps a claim's values to the highest matching rank.
 *
 * @param claim a name or nested path
 * @param ranks the values that grant each rank, highest first
 */
public record RoleClaims(String claim, List<Set<String>> ranks) {
    public RoleClaims {
        ranks = List.copyOf(ranks);
    }

    /** The index in {@link #ranks}; empty: none. Values are compared exactly. */
    public Optional<Integer> rank(Map<String, Object> claims) {
        List<String> has = Claims.values(claims, claim);
        for (int i = 0; i < ranks.size(); i++) {
            if (has.stream().anyMatch(ranks.get(i)::contains)) {
                return Optional.of(i);
            }
        }
        return Optional.empty();
    }
}
