package io.weir.node.cluster;

import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.cluster.Member;

/**
 * The releases whose roles members look for, oldest first. A node announces the roles of all of them, so a later release
 * also counts as each earlier one. Features use {@link Members#allAtLeast}.
 */
public enum Release {
    /** Older nodes remove a member without the roles of their time. With them, this node stays until it has named the cause and exits. */
    V0_5_0("quiet", "serves-edges", "refreshes", "log", "release:0.5.0"),
    V0_6_0("release:0.6.0"),
    V0_7_0("release:0.7.0"),
    V0_8_0("release:0.8.0");

    /** The oldest release that may be a member. */
    public static final Release REQUIRED = V0_7_0;

    /** Describes a node that has not reached {@link #REQUIRED}. */
    public static final String TOO_OLD = "runs release 0.6.0 or older (expected 0.7.0 or newer)";

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> roles;

    Release(String... roles) {
        this.roles = List.of(roles);
    }

    /** The release of this node. */
    public static Release own() {
        return values()[values().length - 1];
    }

    /** Such as {@code 0.7.0}. */
    public String version() {
        return name().substring(1).replace('_', '.');
    }

    /** Counts the releases: it is one higher for each next one. */
    public int number() {
        return Integer.parseInt(version().split("\\.")[1]);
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
