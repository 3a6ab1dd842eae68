package io.weir.node.auth.token;

import io.weir.config.model.Credential;
import io.weir.config.model.Glob;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.hash.Sha256;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a policy selects from the claims of a login. The cookie records it, because a claim or group that was not selected
 * must not be taken for one that the user lacks.
 *
 * @param groupsClaim empty if there is none
 * @param groups the patterns of the groups that are kept
 */
record ClaimSelection(List<String> claims, String groupsClaim, List<String> groups) {
    /** Longer patterns are recorded as a hash, to keep the cookie small. */
    private static final int MAX_PATTERNS_LENGTH = 256;

    static ClaimSelection of(Credential.Oidc policy) {
        return new ClaimSelection(
                Stream.concat(
                                Stream.of(
                                        policy.mapping().consumer(),
                                        policy.mapping().scopes()),
                                policy.claims().stream())
                        .filter(name -> !name.equals("sub")) // always kept
                        .toList(),
                policy.mapping().groups().orElse(""),
                policy.groups().isEmpty() ? ConsumerPlan.ALL_GROUPS : policy.groups());
    }

    /** Empty for the cookies of 0.5.0 and earlier, which have none. What is unreadable selects nothing. */
    static Optional<ClaimSelection> read(@Nullable Object recorded) {
        if (recorded == null) {
            return Optional.empty();
        }
        Map<String, Object> holder = Map.of("of", recorded);
        return Optional.of(new ClaimSelection(
                texts(Claims.at(holder, "of.claims")),
                Claims.text(holder, "of.groups-claim"),
                texts(Claims.at(holder, "of.groups"))));
    }

    private static List<String> texts(@Nullable Object value) {
        return value instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of();
    }

    Map<String, Object> toJson() {
        return groupsClaim.isEmpty()
                ? Map.of("claims", claims)
                : Map.of("claims", claims, "groups-claim", groupsClaim, "groups", recordedGroups());
    }

    private List<String> recordedGroups() {
        String all = String.join("\n", groups.stream().sorted().toList());
        return all.length() <= MAX_PATTERNS_LENGTH ? groups : List.of(Sha256.hex(all));
    }

    /** Whether a session with the recorded selection has everything that this one selects. */
    boolean isWithin(ClaimSelection recorded) {
        return recorded.claims.containsAll(claims) && hasGroupsWithin(recorded);
    }

    /** The patterns of the groups for which a session with the recorded selection has the membership. */
    List<String> knownGroups(ClaimSelection recorded) {
        if (hasGroupsWithin(recorded)) {
            return groups;
        }
        return groupsClaim.equals(recorded.groupsClaim) ? recorded.groups : List.of();
    }

    private boolean hasGroupsWithin(ClaimSelection recorded) {
        return groupsClaim.isEmpty()
                || groupsClaim.equals(recorded.groupsClaim)
                        && (groups.stream().allMatch(recorded::includes) || recorded.groups.equals(recordedGroups()));
    }

    /** Only a star matches a star, so a pattern that matches another includes all its groups. */
    private boolean includes(String pattern) {
        return groups.stream().anyMatch(own -> Glob.matches(own, pattern));
    }
}
