package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.internals.pekko.IsolatedSideStays;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.util.Version;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IsolatedSideStaysTest {
    private long now;
    private final Downing.Overload overload = new Downing.Overload(0);
    private Optional<Boolean> hasVoters = Optional.empty();
    private final IsolatedSideStays strategy = new IsolatedSideStays(
            "default", member(1, MemberStatus.up()).uniqueAddress(), () -> now, overload, () -> hasVoters);

    private static Member member(int number, MemberStatus status) {
        return new Member(
                new UniqueAddress(new Address("pekko", "weir", "10.0.0." + number, 7400), (long) number),
                number,
                status,
                new scala.collection.immutable.Set.Set1<>("dc-default"),
                Version.Zero());
    }

    private List<String> removed() {
        List<String> removed = new ArrayList<>();
        strategy.nodesToDown(strategy.decide())
                .foreach(node -> removed.add(node.address().host().get()));
        return removed.stream().sorted().toList();
    }

    @Test
    void theMajorityRemovesTheOthers() {
        strategy.add(member(1, MemberStatus.up()));
        strategy.add(member(2, MemberStatus.up()));
        strategy.addUnreachable(member(3, MemberStatus.up()));
        assertThat(removed()).containsExactly("10.0.0.3");
    }

    @Test
    void aSideWithoutAMajorityRemovesNobody() {
        strategy.add(member(1, MemberStatus.up()));
        strategy.addUnreachable(member(2, MemberStatus.up()));
        strategy.addUnreachable(member(3, MemberStatus.up()));
        assertThat(removed()).isEmpty();
    }

    @Test
    void mostMembersRemoveNobodyWithoutMostVoters() {
        hasVoters = Optional.of(false);
        strategy.add(member(1, MemberStatus.up()));
        strategy.add(member(2, MemberStatus.up()));
        strategy.addUnreachable(member(3, MemberStatus.up()));
        assertThat(removed()).isEmpty();
    }

    @Test
    void mostVotersRemoveMostMembers() {
        hasVoters = Optional.of(true);
        strategy.add(member(1, MemberStatus.up()));
        strategy.addUnreachable(member(2, MemberStatus.up()));
        strategy.addUnreachable(member(3, MemberStatus.up()));
        assertThat(removed()).containsExactly("10.0.0.2", "10.0.0.3");
    }

    @Test
    void aNodeThatJoinsHasMoreTime() {
        strategy.add(member(1, MemberStatus.up()));
        strategy.add(member(2, MemberStatus.up()));
        strategy.add(member(3, MemberStatus.up()));
        strategy.addUnreachable(member(4, MemberStatus.up()));
        strategy.addUnreachable(member(5, MemberStatus.joining()));
        assertThat(removed()).containsExactly("10.0.0.4");
        now += Duration.ofSeconds(19).toNanos();
        assertThat(removed()).containsExactly("10.0.0.4");
        now += Duration.ofSeconds(2).toNanos();
        assertThat(removed()).containsExactly("10.0.0.4", "10.0.0.5");
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 10", "5, 14", "100, 30"})
    void anOverloadedNodePutsOffRemovals(int overloadedSeconds, int waitedSeconds) {
        strategy.add(member(1, MemberStatus.up()));
        strategy.add(member(2, MemberStatus.up()));
        strategy.addUnreachable(member(3, MemberStatus.up()));
        int second = -1;
        do {
            second++;
            int ticks = second < overloadedSeconds ? 1 : 10;
            for (int i = 0; i < ticks; i++) {
                now += Duration.ofSeconds(1).toNanos() / ticks;
                overload.tick(now);
            }
        } while (removed().isEmpty() && second < 100);
        assertThat(second).isEqualTo(waitedSeconds);
    }

    @Test
    void membersThatReportEachOtherAreRemovedOnlyIfItLasts() {
        Member second = member(2, MemberStatus.up());
        Member third = member(3, MemberStatus.up());
        strategy.add(member(1, MemberStatus.up()));
        strategy.addUnreachable(second);
        strategy.addUnreachable(third);
        strategy.setReachability(org.apache.pekko.cluster.Reachability.empty()
                .unreachable(second.uniqueAddress(), third.uniqueAddress())
                .unreachable(third.uniqueAddress(), second.uniqueAddress()));
        assertThat(removed()).isEmpty();
        now += Duration.ofSeconds(30).toNanos();
        assertThat(removed()).containsExactly("10.0.0.2", "10.0.0.3");
    }

    @Test
    void aFalseAlarmPutsOffTheNextRemoval() {
        strategy.add(member(1, MemberStatus.up()));
        strategy.addUnreachable(member(2, MemberStatus.up()));
        strategy.addUnreachable(member(3, MemberStatus.up()));
        strategy.addReachable(member(2, MemberStatus.up()));
        assertThat(removed()).isEmpty();
        now += Duration.ofSeconds(10).toNanos();
        assertThat(removed()).containsExactly("10.0.0.3");
    }
}
