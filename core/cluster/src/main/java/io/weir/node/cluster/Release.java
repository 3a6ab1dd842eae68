package io.weir.node.cluster;

import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.cluster.Member;

/**
 * The releases that can be members of this node's cluster, oldest first. A node announces the roles of all of them, so a later release
 * also counts as each earlier one. Features use {@link Members#allAtLeast}.
 */
public enum Release {
    /** Its nodes require the first four roles of each member, and use what the release has added only if all have the last. */
    V0_5_0("quiet", "serves-edges", "refreshes", "log", "release:0.5.0"),
    V0_6_0("release:0.6.0");

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> roles;

    Release(String... roles) {
        this.roles = List.of(roles);
    }

    /** The roles that this node announces. */
    public static List<String> ownRoles() {
        return Stream.of(values()).flatMap(release -> release.roles.stream()).toList();
    }

    /** Whether the member runs this release or a later one. */
    public boolean isReachedBy(Member member) {
        return member.getRoles().containsAll(roles);
    }
}
