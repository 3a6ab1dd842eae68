package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.state.IsolationLimit;
import io.weir.node.state.StalenessGuard;
import io.weir.node.support.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PauseDetectorTest {
    private final StalenessGuard configuration = new StalenessGuard();
    private final StalenessGuard credentials = new StalenessGuard();
    private final StalenessGuard operators = new StalenessGuard();
    private final IsolationLimit limit = new IsolationLimit();
    private final List<String> goneOn = new ArrayList<>();
    private long nowMillis = 5_000;
    private int absences;
    private boolean configurationKnown;
    private boolean entriesKnown;
    private boolean isolated;
    private boolean behind;
    private boolean returning;
    private Duration lastAbsence = Duration.ZERO;
    private PauseDetector watch = watch(false);

    private PauseDetector watch(boolean refusesAlone) {
        return new PauseDetector(
                configuration,
                credentials,
                operators,
                refusesAlone,
                limit,
                new PauseDetector.Resync() {
                    @Override
                    public void wasAway(Duration length) {
                        lastAbsence = length;
                        absences++;
                        configurationKnown = false;
                        entriesKnown = false;
                    }

                    @Override
                    public boolean isConfigurationSynced() {
                        return configurationKnown;
                    }

                    @Override
                    public boolean areEntriesSynced() {
                        return entriesKnown;
                    }

                    @Override
                    public boolean isBehind() {
                        return behind;
                    }

                    @Override
                    public boolean isIsolated() {
                        return isolated;
                    }

                    @Override
                    public boolean isReturning() {
                        return returning;
                    }

                    @Override
                    public boolean hasRegion() {
                        return false;
                    }
                },
                NodeClock.SYSTEM);
    }

    @BeforeEach
    void runs() {
        pass(500);
    }

    private long now() {
        return TimeUnit.MILLISECONDS.toNanos(nowMillis);
    }

    private void tick() {
        watch.tick(now(), nowMillis);
    }

    private void pass(long millis) {
        for (long end = nowMillis + millis; nowMillis < end; nowMillis += 50) {
            tick();
        }
    }

    private boolean isStale(StalenessGuard freshness) {
        return freshness.isStale(now());
    }

    @Test
    void aPausedNodeThatJoinsAgainGoesOnAloneOnlyWhenItHasFoundNoLeader() {
        nowMillis += 9_000;
        isolated = true;
        returning = true;
        List<Boolean> outcomes = new ArrayList<>();
        configuration.await(now(), Runnable::run, outcomes::add);

        pass(14_000);
        assertThat(lastAbsence).isGreaterThanOrEqualTo(Duration.ofSeconds(9));
        assertThat(isStale(credentials)).isTrue();
        assertThat(outcomes).as("it waits longer than after a short pause").isEmpty();
        pass(1_500);
        assertThat(outcomes).hasSize(1);

        watch.setFindsNoLeader(true);
        tick();
        assertThat(isStale(credentials)).isFalse();
    }

    @Test
    void aRemovedNodeThatWasNotPausedHoldsNothing() {
        isolated = true;
        returning = true;
        pass(10_000);

        assertThat(List.of(configuration, credentials, operators)).noneMatch(this::isStale);
    }

    @Test
    void aRemovedNodeThatRefusesCredentialsAcceptsThemWhileItFollowsTheLeader() {
        watch = watch(true);
        entriesKnown = true;
        pass(500);
        isolated = true;
        returning = true;
        entriesKnown = false;
        tick();
        assertThat(isStale(credentials)).isTrue();
        assertThat(isStale(configuration)).isFalse();

        isolated = false;
        entriesKnown = true;
        tick();
        assertThat(isStale(credentials)).isFalse();
    }

    @Test
    void anUnusableStateHoldsRequestsAlsoWithoutAMajorityAndThenUntilTheCatchUp() {
        isolated = true;
        watch.setUnusable(true);
        pass(60_000);
        assertThat(isStale(configuration)).isTrue();

        isolated = false;
        watch.setUnusable(false);
        pass(2_000);
        assertThat(isStale(configuration)).isTrue();
        configurationKnown = true;
        entriesKnown = true;
        tick();
        assertThat(isStale(configuration)).isFalse();
    }

    @Test
    void theFirstRequestAfterAFreezeFindsThatTheNodeWasAway() {
        assertThat(isStale(configuration)).isFalse();
        nowMillis += 1_900;
        assertThat(isStale(configuration))
                .as("shorter than a change waits for a member")
                .isFalse();
        nowMillis += 300;
        assertThat(isStale(configuration)).as("before any timer").isTrue();
        assertThat(isStale(credentials)).isTrue();
        assertThat(isStale(operators)).isTrue();
        assertThat(absences).isZero();
        tick();
        assertThat(absences).isOne();
        assertThat(isStale(configuration)).isTrue();
    }

    @Test
    void aRequestWaitsForASecondCatchUpThatFollowsAtOnce() {
        StalenessGuard guard = new StalenessGuard();
        List<Runnable> loop = new ArrayList<>();
        long start = System.nanoTime();
        long later = start + TimeUnit.DAYS.toNanos(1);
        guard.expire(start);
        guard.await(start, loop::add, current -> goneOn.add("current: " + current));

        guard.extend(later);
        guard.expire(start);
        loop.removeFirst().run();
        assertThat(goneOn).isEmpty();

        guard.extend(later);
        loop.removeFirst().run();
        assertThat(goneOn).containsExactly("current: true");
    }

    @Test
    void requestsGoOnAsSoonAsWhatTheyNeedIsKnown() {
        nowMillis += 10_000;
        configuration.await(now(), Runnable::run, _ -> goneOn.add("open"));
        credentials.await(now(), Runnable::run, _ -> goneOn.add("credential"));
        pass(100);
        assertThat(goneOn).isEmpty();
        configurationKnown = true;
        tick();
        assertThat(goneOn).containsExactly("open");
        assertThat(isStale(configuration)).isFalse();
        assertThat(isStale(credentials)).isTrue();
        entriesKnown = true;
        tick();
        assertThat(goneOn).containsExactly("open", "credential");
        assertThat(isStale(credentials)).isFalse();
        assertThat(isStale(operators)).isFalse();
    }

    @Test
    void whoHasWaitedForTooLongIsToldAndThoseBehindWaitOn() {
        nowMillis += 10_000;
        configuration.await(now(), Runnable::run, _ -> goneOn.add("early"));
        pass(3_000);
        configuration.await(now(), Runnable::run, _ -> goneOn.add("late"));
        pass(2_000);
        assertThat(goneOn).containsExactly("early");
        assertThat(isStale(configuration)).isTrue();
    }

    @Test
    void aMachineThatSleptIsNoticedByTheWallClockAlone() {
        watch.tick(now(), nowMillis + 3_000);
        assertThat(absences).isOne();
    }

    @Test
    void aNodeThatWakesDoesNotTakeItselfForIsolatedUntilTheOthersHadTimeToReply() {
        nowMillis += 10_000;
        isolated = true;
        pass(3_900);
        assertThat(isStale(credentials)).isTrue();
        pass(200);
        assertThat(isStale(credentials)).isFalse();
        assertThat(isStale(configuration)).isFalse();
    }

    @Test
    void anIsolatedNodeCanRefuseCredentialsAndNothingElse() {
        watch = watch(true);
        pass(500);
        isolated = true;
        pass(6_000);
        credentials.await(now(), Runnable::run, _ -> goneOn.add("credential"));
        tick();
        assertThat(goneOn).as("at once").containsExactly("credential");
        assertThat(isStale(credentials)).isTrue();
        assertThat(isStale(configuration)).isFalse();
        assertThat(isStale(operators)).isFalse();
        isolated = false;
        tick();
        assertThat(isStale(credentials))
                .as("it has not heard yet what is revoked")
                .isTrue();
        entriesKnown = true;
        tick();
        assertThat(isStale(credentials)).isFalse();
    }

    @Test
    void reconnectedNodeThatIsBehindServesOnlyWhenItHasCaughtUp() {
        watch.reconnected(now());
        assertThat(List.of(configuration, credentials, operators)).allMatch(this::isStale);
        behind = true;
        pass(10_000);
        assertThat(List.of(configuration, credentials, operators)).allMatch(this::isStale);
        configurationKnown = true;
        entriesKnown = true;
        tick();
        assertThat(List.of(configuration, credentials, operators)).noneMatch(this::isStale);
    }

    @Test
    void reconnectedNodeServesWithoutAReplyOfTheWriterUntilItFindsThatItIsBehind() {
        watch.reconnected(now());
        configuration.await(now(), Runnable::run, _ -> goneOn.add("open"));
        pass(900);
        assertThat(goneOn).isEmpty();
        pass(200);
        assertThat(goneOn).containsExactly("open");
        assertThat(List.of(configuration, credentials, operators)).noneMatch(this::isStale);
        behind = true;
        tick();
        assertThat(List.of(configuration, credentials, operators)).allMatch(this::isStale);
    }

    @Test
    void reconnectingDoesNotShortenTheWaitAfterAPause() {
        nowMillis += 10_000;
        tick();
        watch.reconnected(now());
        pass(3_000);
        assertThat(isStale(configuration)).isTrue();
    }

    @Test
    void nobodyWaitsOnANodeThatEnds() {
        nowMillis += 10_000;
        configuration.await(now(), Runnable::run, _ -> goneOn.add("before"));
        configuration.end();
        configuration.await(now(), Runnable::run, _ -> goneOn.add("after"));
        assertThat(goneOn).containsExactly("before", "after");
        assertThat(isStale(configuration)).isTrue();
    }

    @Test
    void anIsolatedNodeRejectsCredentialsAfterItsTimeUntilItHasAllRevocations() {
        limit.set(Duration.ofMinutes(10));
        entriesKnown = true;
        pass(3_600_000);
        isolated = true;
        entriesKnown = false;
        pass(530_000);
        assertThat(isStale(credentials)).isFalse();
        pass(11_000);
        assertThat(isStale(credentials)).isTrue();
        assertThat(isStale(configuration)).isFalse();

        limit.extend(Duration.ofMinutes(1));
        pass(59_000);
        assertThat(isStale(credentials)).isFalse();
        pass(2_000);
        isolated = false;
        pass(1_000);
        assertThat(isStale(credentials)).isTrue();
        entriesKnown = true;
        pass(100);
        assertThat(isStale(credentials)).isFalse();
    }

    @Test
    void aSleepCountsOnlyIfTheNodeWakesAlone() {
        limit.set(Duration.ofHours(1));
        nowMillis += 7_200_000;
        pass(100);
        assertThat(limit.isEnforced()).as("requests wait").isFalse();
        isolated = true;
        pass(5_000);
        assertThat(isStale(configuration)).isFalse();
        assertThat(isStale(credentials)).isTrue();
    }
}
