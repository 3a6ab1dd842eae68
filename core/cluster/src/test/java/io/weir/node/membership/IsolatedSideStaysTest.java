package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.internals.pekko.IsolatedSideStays;
import io.weir.node.log.History;
import io.weir.node.log.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.Reachability;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.sbr.DowningStrategy;
import org.apache.pekko.util.Version;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IsolatedSideStaysTest {
    private long now;
    private final Downing.Overload overload = new Downing.Overload(0);
    private Optional<Boolean> hasVoters = Optional.empty();
    /** The unreachable voter that makes the majority. */
    private Optional<Member> decisive = Optional.empty();

    private final List<Member> ended = new ArrayList<>();
    private final FakeLog log = new FakeLog();
    private final IsolatedSideStays strategy = new IsolatedSideStays(
            "default",
            member(1, MemberStatus.up()).uniqueAddress(),
            () -> now,
            overload,
            this::hasVoters,
            log,
            ended::contains);

    private static final class FakeLog implements IsolatedSideStays.Log {
        final List<Member> asked = new ArrayList<>();
        boolean needsOutsider;

        @Override
        public boolean needsOutsider(Predicate<Member> alsoHere) {
            return needsOutsider;
        }

        @Override
        public void remove(List<Member> members) {
            asked.addAll(members);
        }
    }

    private Optional<Boolean> hasVoters(Predicate<Member> alsoHere) {
        return decisive.map(alsoHere::test).or(() -> hasVoters);
    }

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
        strategy.add(member(1, MemberStatus.up()));
        strategy.addUnreachable(member(2, MemberStatus.up()));
        strategy.addUnreachable(member(3, MemberStatus.up()));
        report("2>3 3>2");
        assertThat(removed()).isEmpty();
        now += Duration.ofSeconds(30).toNanos();
        assertThat(removed()).containsExactly("10.0.0.2", "10.0.0.3");
    }

    @Test
    void theEndsOfABrokenLinkAreLeftToTheLog() {
        hasVoters = Optional.of(true);
        strategy.add(member(1, MemberStatus.up()));
        strategy.addUnreachable(member(2, MemberStatus.up()));
        strategy.addUnreachable(member(3, MemberStatus.up()));
        report("2>3 3>2");

        assertThat(removed()).isEmpty();
        now += Duration.ofMinutes(10).toNanos();
        assertThat(removed()).isEmpty();
        assertThat(log.asked).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 0"})
    void aMajorityThatNeedsAnOutsiderRemovesOnlyEndedMembersItself(boolean needsOutsider, int asked) {
        hasVoters = Optional.of(true);
        log.needsOutsider = needsOutsider;
        strategy.add(member(1, MemberStatus.up()));
        strategy.addUnreachable(member(2, MemberStatus.up()));
        strategy.addUnreachable(member(3, MemberStatus.up()));
        ended.add(member(2, MemberStatus.up()));

        assertThat(removed()).contains("10.0.0.2").hasSize(2 - asked);
        assertThat(log.asked).hasSize(asked).doesNotContain(member(2, MemberStatus.up()));
    }

    @Test
    void twoCrashesInARowAreNoIndirectConnection() {
        hasVoters = Optional.of(true);
        reportTwoCrashes("1>2 1>3 4>2 4>3");
        assertThat(removed()).containsExactly("10.0.0.2", "10.0.0.3");
    }

    @Test
    void aMemberThatAnotherOneStillReachesHasMoreTime() {
        hasVoters = Optional.of(true);
        reportTwoCrashes("1>2 1>3");
        assertThat(removed()).isEmpty();
    }

    @Test
    void aNodeWithoutALogDoesNotTrustItsSideAfterTwoCrashes() {
        reportTwoCrashes("1>2 1>3 4>2 4>3");
        assertThat(removed()).isEmpty();
    }

    /** Of four members, 3 has reported 2 before it failed itself. */
    private void reportTwoCrashes(String further) {
        strategy.add(member(1, MemberStatus.up()));
        strategy.add(member(4, MemberStatus.up()));
        strategy.addUnreachable(member(2, MemberStatus.up()));
        strategy.addUnreachable(member(3, MemberStatus.up()));
        report("3>2 " + further);
    }

    @ParameterizedTest
    @CsvSource({"3>2 1>3, 10.0.0.3", "3>2 1>3 1>2,", "3>2 2>3,", "1>3,"})
    void aVoterCountsIfOnlyALostMemberReportsIt(String reports, @Nullable String lost) {
        decisive = Optional.of(member(2, MemberStatus.up()));
        strategy.add(member(1, MemberStatus.up()));
        strategy.addUnreachable(member(2, MemberStatus.up()));
        strategy.addUnreachable(member(3, MemberStatus.up()));
        report(reports);
        assertThat(removed()).isEqualTo(lost == null ? List.of() : List.of(lost));
    }

    /** @param reports such as {@code 1>2} for "1 reports 2 as unreachable" */
    private void report(String reports) {
        Reachability all = Reachability.empty();
        for (String report : reports.split(" ", -1)) {
            all = all.unreachable(address(report.charAt(0)), address(report.charAt(2)));
        }
        strategy.setReachability(all);
    }

    private static UniqueAddress address(char number) {
        return member(number - '0', MemberStatus.up()).uniqueAddress();
    }

    @Test
    void anOverloadedNodeRemovesMembersThatHaveEnded() {
        hasVoters = Optional.of(true);
        overload.notice(now);
        strategy.add(member(1, MemberStatus.up()));
        strategy.addUnreachable(member(2, MemberStatus.up()));
        strategy.addUnreachable(member(3, MemberStatus.up()));
        strategy.addUnreachable(member(4, MemberStatus.joining()));
        ended.addAll(List.of(member(3, MemberStatus.up()), member(4, MemberStatus.joining())));
        assertThat(removed()).containsExactly("10.0.0.3", "10.0.0.4");
    }

    @Test
    void aNodeHasRestartedIfOnlyAnotherUidHasItsName() {
        assertThat(Downing.hasRestarted("a", 1, List.of(peer("a", 2)))).isTrue();
        assertThat(Downing.hasRestarted("a", 1, List.of(peer("a", 2), peer("a", 1))))
                .isFalse();
        assertThat(Downing.hasRestarted("a", 1, List.of(peer("b", 2)))).isFalse();
    }

    private static Peer peer(String name, long uid) {
        return new Peer(
                "",
                "",
                name,
                new History("", 0),
                new Peer.Presence(uid, false, false, false),
                Peer.Phase.RUNNING,
                Peer.Role.APART,
                0,
                0);
    }

    /** Alone in its cluster, it would own all rate limits, and admit them a second time. */
    @Test
    void aNodeThatLearnsOfItsRemovalRemovesNobody() {
        hasVoters = Optional.of(false);
        strategy.add(member(1, MemberStatus.up()));
        strategy.addUnreachable(member(2, MemberStatus.up()));
        strategy.addUnreachable(member(3, MemberStatus.up()));

        assertThat(strategy.nodesToDown(DowningStrategy.DownSelfQuarantinedByRemote$.MODULE$)
                        .isEmpty())
                .isTrue();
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
