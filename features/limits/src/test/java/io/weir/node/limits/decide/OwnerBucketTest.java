package io.weir.node.limits.decide;

import static io.weir.node.limits.decide.Fixture.ms;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.limits.decide.LeaseMessage.Ask;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OwnerBucketTest {
    private static final BucketKey KEY = BucketKey.of(Fixture.limit(100, 30), "k");
    private static final long LEASE = ms(500);

    private final SilenceTimeline full = new SilenceTimeline(-ms(3_600_000));

    @Test
    void anUntouchedBucketIsFullAndNeverHoldsMoreThanItsBurst() {
        assertThat(settled(full, 0).tokens()).isEqualTo(30);
        assertThat(settled(new SilenceTimeline(0), ms(100)).tokens()).isEqualTo(10);
    }

    @Test
    void whatIsLeasedLeavesNoRoomForRefill() {
        OwnerBucket bucket = settled(full, 0);
        lease(bucket, 1, 30, 0);
        bucket.settle(full, ms(400));
        assertThat(bucket.tokens()).isZero();
    }

    @Test
    void aLeaseThatEndsIsTakenAsSpent() {
        OwnerBucket bucket = settled(full, 0);
        lease(bucket, 1, 30, 0);
        bucket.settle(full, LEASE + ms(100));
        assertThat(bucket.leased()).isZero();
        assertThat(bucket.tokens()).as("only what was refilled since its end").isEqualTo(10);
    }

    @Test
    void whatANodeHasSpentMakesRoomAtOnce() {
        OwnerBucket bucket = settled(full, 0);
        lease(bucket, 1, 30, 0);
        assertThat(bucket.lower(1, 5)).isTrue();
        assertThat(bucket.lower(1, 5)).as("nothing has changed").isFalse();
        bucket.settle(full, ms(100));
        assertThat(bucket.leased()).isEqualTo(5);
        assertThat(bucket.tokens()).isEqualTo(10);
    }

    @Test
    void returnedTokensComeBackOnlyOnce() {
        OwnerBucket bucket = settled(full, 0);
        lease(bucket, 1, 30, 0);
        bucket.giveBack(1, 12);
        bucket.giveBack(1, 12);
        assertThat(bucket.tokens()).isEqualTo(12);

        OwnerBucket late = settled(full, 0);
        lease(late, 1, 30, 0);
        late.settle(full, LEASE);
        late.giveBack(1, LeaseMessage.Return.ALL);
        late.giveBack(1, 12);
        late.giveBack(1, 12);
        assertThat(late.tokens()).isEqualTo(12);
    }

    @Test
    void aLateReturnRefundsOnlyWhatRefillHasNotReplaced() {
        OwnerBucket bucket = settled(full, 0);
        lease(bucket, 1, 30, 0);
        bucket.settle(full, LEASE + ms(200));
        assertThat(bucket.take("b", 30, 0, LEASE + ms(200)).tokens()).isEqualTo(20);
        bucket.giveBack(1, 30);
        assertThat(bucket.tokens()).isCloseTo(10, within());
    }

    @Test
    void twoNodesThatWantEverythingShareByDemand() {
        OwnerBucket bucket = settled(full, 0);
        bucket.take("a", 20, 0, 0);
        bucket.giveBack(0, 0);
        assertThat(bucket.take("b", 40, 0, ms(1)).tokens())
                .as("two thirds of what is left")
                .isEqualTo(6);
        assertThat(bucket.take("a", 20, 0, ms(1)).tokens()).as("one third of 4").isEqualTo(1);
    }

    @Test
    void anEmptyBucketSaysUntilWhen() {
        OwnerBucket bucket = settled(full, 0);
        bucket.take("a", 30, 0, 0);
        OwnerBucket.Decision denied = bucket.take("a", 1, 0, 0);
        assertThat(denied.tokens()).isZero();
        assertThat(denied.pauseNanos()).as("one token at 100/s").isEqualTo(ms(10));
    }

    @Test
    void silentMembersAreTakenOffCapacityAndRateFromTheirVeryMoment() {
        SilenceTimeline timeline = new SilenceTimeline(-ms(3_600_000));
        timeline.change(0, List.of(new SilenceTimeline.Silent("c", Set.of("a", "b", "c"), -SilenceTimeline.LONG_AGO)));
        OwnerBucket bucket = settled(timeline, ms(1000));
        assertThat(bucket.tokens()).as("30 less a third").isCloseTo(20, within());
        bucket.take("a", 20, 0, ms(1000));
        bucket.settle(timeline, ms(1150));
        assertThat(bucket.tokens()).as("150 ms at two thirds of 100/s").isCloseTo(10, within());
        timeline.change(ms(1200), List.of());
        bucket.settle(timeline, ms(1250));
        assertThat(bucket.tokens()).isCloseTo(10 + 3.333 + 5, within());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void tokensAndLeasesNeverExceedTheBurst(long seed) {
        Random random = new Random(seed);
        OwnerBucket bucket = settled(full, 0);
        long now = 0;
        for (long id = 1; id < 5_000; id++) {
            now += random.nextInt((int) ms(40));
            bucket.settle(full, now);
            int what = random.nextInt(4);
            if (what <= 1) {
                lease(
                        bucket,
                        id,
                        bucket.take("n" + random.nextInt(3), 1 + random.nextInt(20), 0, now)
                                .tokens(),
                        now);
            } else if (what == 2) {
                bucket.lower(id - 1 - random.nextInt(5), random.nextInt(20));
            } else {
                bucket.giveBack(id - 1 - random.nextInt(5), random.nextInt(20));
            }
            assertThat(bucket.tokens() + bucket.leased())
                    .as("seed %d, step %d", seed, id)
                    .isLessThanOrEqualTo(30.000001);
            assertThat(bucket.tokens()).isNotNegative();
        }
    }

    @ParameterizedTest(name = "{0} left, {1} waiting: {2}")
    @CsvSource({"8, 2, 5, false", "7, 2, 2, false", "7, 7, 5, false", "3, 3, 3, false", "3, 4, 3, true"})
    void aLowBucketGrantsAnotherRegionNothingInAdvance(long left, long waiting, long granted, boolean pauses) {
        OwnerBucket bucket = settled(full, 0);
        bucket.spend(30 - left);
        OwnerBucket.Decision decision = bucket.takeAcrossRegions(new Ask(KEY, "a", 5, waiting, 0, 0, 0), 0);
        assertThat(decision.tokens()).isEqualTo(granted);
        assertThat(decision.pauseNanos() > 0).isEqualTo(pauses);
    }

    @ParameterizedTest(name = "{0} wanted, {1} reserved: {2}")
    @CsvSource({"30, 0, 30, 0", "31, 0, 30, 10", "31, 29, 1, 0", "1, 30, 0, -10"})
    void aReserveIsNotGrantedAndIsNoReasonToDeny(long wanted, long reserve, long granted, long pauseMillis) {
        assertThat(settled(full, 0).take("a", wanted, reserve, 0))
                .isEqualTo(new OwnerBucket.Decision(granted, ms(pauseMillis)));
    }

    @Test
    void aChargeCountsOnceAndIsRememberedWhileItMayBeResent() {
        OwnerBucket bucket = settled(full, 0);
        for (long sent : new long[] {2, 2, 1, 3}) {
            bucket.charge(new Ask(KEY, "a", 0, 0, 0, 0, sent, 5), 0);
        }
        assertThat(bucket.tokens()).isEqualTo(20);

        bucket.settle(full, ms(4_000));
        assertThat(bucket.isEvictable(full, ms(5_000) - 1)).isFalse();
        assertThat(bucket.isEvictable(full, ms(5_000))).isTrue();
    }

    @Test
    void aResetIsKeptUntilANewBucketWouldBeFull() {
        SilenceTimeline young = new SilenceTimeline(0);
        OwnerBucket bucket = settled(young, ms(100));
        bucket.reset(_ -> {});
        assertThat(bucket.isEvictable(young, ms(100))).isFalse();
        bucket.settle(young, ms(400));
        assertThat(bucket.isEvictable(young, ms(400))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"a, 1, true", "a, 2, false", "b, 1, false"})
    void aNodeHasAnUnseenLeaseIfItReportsAnOlderOne(String node, long reported, boolean unseen) {
        OwnerBucket bucket = settled(full, 0);
        lease(bucket, 2, 30, 0);
        assertThat(bucket.hasUnseenLease(new Ask(KEY, node, 1, 0, reported, 0, 1)))
                .isEqualTo(unseen);
    }

    @Test
    void aLeaseIsRecalledTwiceAndThenNoLongerAwaited() {
        OwnerBucket bucket = settled(full, 0);
        lease(bucket, 1, 30, 0);
        List<Long> recalled = new ArrayList<>();
        for (long at : new long[] {0, ms(80) - 1, ms(80), ms(160) - 1, ms(160)}) {
            assertThat(bucket.awaitsReturns(0, 0, at, _ -> recalled.add(at))).isEqualTo(at < ms(160));
        }
        assertThat(recalled).containsExactly(0L, ms(80));
    }

    @ParameterizedTest
    @CsvSource({"b, 159, true", "b, 160, false", "a, 0, false"})
    void aDeferredRequestEndsWhenItIsOldOrItsNodeSendsAnother(String sender, long millis, boolean kept) {
        OwnerBucket bucket = settled(full, 0);
        bucket.park(Fixture.ask(KEY, "a", 1, 0), 0);
        bucket.unpark(sender);
        assertThat(bucket.unpark(0, ms(millis))).hasSize(kept ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({"200, 10", "201, 20"})
    void theDemandOfAnotherNodeCountsFor200Milliseconds(long millis, long granted) {
        OwnerBucket bucket = settled(full, 0);
        bucket.take("a", 20, 30, 0);
        bucket.take("b", 20, 30, ms(100));
        bucket.spend(10);
        bucket.compact(ms(millis));
        assertThat(bucket.take("b", 20, 0, ms(millis)).tokens()).isEqualTo(granted);
    }

    @Test
    void refillBeginsWhenTheFirstOfTwoLeasesEnds() {
        OwnerBucket bucket = settled(full, 0);
        bucket.spend(30);
        bucket.adopt(new OwnerBucket.GrantedLease(1, "a", 15, ms(200), 0, true));
        bucket.adopt(new OwnerBucket.GrantedLease(2, "b", 15, ms(100), 0, true));
        bucket.settle(full, ms(200));
        assertThat(bucket.tokens()).isCloseTo(10, within());
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 10"})
    void aLeaseOfAFormerOwnerThatWasWrittenOffRefundsNothing(boolean inherited, double refund) {
        OwnerBucket bucket = settled(full, 0);
        bucket.spend(30);
        long askSent = inherited ? OwnerBucket.GrantedLease.UNKNOWN : 0;
        bucket.adopt(new OwnerBucket.GrantedLease(1, "a", 10, LEASE, askSent, true));
        bucket.writeOffInherited();
        bucket.giveBack(1, 10);
        assertThat(bucket.tokens()).isEqualTo(refund);
    }

    private static org.assertj.core.data.Offset<Double> within() {
        return org.assertj.core.data.Offset.offset(0.01);
    }

    private static OwnerBucket settled(SilenceTimeline timeline, long now) {
        OwnerBucket bucket = new OwnerBucket(KEY, timeline);
        bucket.settle(timeline, now);
        return bucket;
    }

    private static void lease(OwnerBucket bucket, long id, long tokens, long now) {
        long taken = tokens == 30 ? bucket.take("a", 30, 0, now).tokens() : tokens;
        if (taken > 0) {
            bucket.adopt(new OwnerBucket.GrantedLease(id, "a", taken, now + LEASE, now, true));
        }
    }
}
