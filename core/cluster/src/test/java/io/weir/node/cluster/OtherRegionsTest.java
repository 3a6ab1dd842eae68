package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.apache.pekko.cluster.Member;
import org.junit.jupiter.api.Test;

final class OtherRegionsTest {
    private static final Member SELF = node("a1", "ap");
    private static final List<Member> ALL =
            List.of(SELF, node("e1", "eu"), node("e2", "eu"), node("u1", "us"), node("u2", "us"));

    private final OtherRegions others = new OtherRegions();

    private static Member node(String host, String region) {
        return TestMembers.up(host, 1, Members.REGION_ROLE + region);
    }

    private static Members view(List<Member> members) {
        return new Members(SELF, members, Set.of(), null);
    }

    @Test
    void aProcessThatStartsAloneCountsTwo() {
        assertThat(others.absentNodes(view(List.of(SELF)).withoutMajority())).isEqualTo(2);
    }

    @Test
    void aReturningNodeCountsThoseThatItHasKnown() {
        assertThat(others.absentNodes(view(ALL))).isZero();
        assertThat(others.absentNodes(view(ALL).withoutMajority())).isZero();
        // Its new member system forms a cluster before it is known to lack a majority.
        assertThat(others.absentNodes(view(List.of(SELF)))).isZero();

        assertThat(others.absentNodes(view(List.of(SELF)).withoutMajority())).isEqualTo(4);
        assertThat(others.absentNodes(view(List.of(SELF, node("a2", "ap"))).withoutMajority()))
                .isEqualTo(3);
    }
}
