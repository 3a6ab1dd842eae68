package io.weir.node.limits.decide;

import static io.weir.node.limits.decide.Fixture.admit;
import static io.weir.node.limits.decide.Fixture.exchange;
import static io.weir.node.limits.decide.Fixture.ms;
import static io.weir.node.limits.decide.Fixture.ping;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy.WhenOwnerLost;
import io.weir.node.limits.decide.LeaseMessage.Ask;
import io.weir.node.limits.decide.LeaseMessage.Grant;
import io.weir.node.limits.decide.LeaseMessage.Return;
import io.weir.node.limits.decide.MemberMessage.Mode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeLeasesTest {
    private static final LimitSpec LIMIT = Fixture.limit(300, 30);
    private static final BucketKey KEY = BucketKey.of(LIMIT, "k");

    private final NodeLeases a = Fixture.node("a");
    private final NodeLeases b = Fixture.node("b");
    private final NodeLeases c = Fixture.node("c");
    private final OwnerState owner = Fixture.owner(KEY, 0, a, b, c);

    @Test
    void aNewKeyAsksForExactlyWhatIsWaiting() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        assertThat(cell.admit(0)).isEqualTo(LimitCell.WAIT);
        a.await(cell, 3);
        assertThat(a.process(0))
                .singleElement()
                .isInstanceOfSatisfying(
                        Ask.class, ask -> assertThat(ask.wanted()).isEqualTo(3));
    }

    @Test
    void longKeysAreBoundedByTheirBytesUntilTheyAreIdle() {
        LimitCellTable table = a.table(LIMIT);
        byte[] huge = new byte[(int) NodeLeases.MAX_KEY_BYTES];
        LimitCell known = a.cell(table, huge, 0);

        assertThat(a.cell(table, KEY.bytes(), 0)).isNull();
        assertThat(a.cell(table, huge, 0)).isNotNull().isSameAs(known);

        Fixture.ping(owner, ms(4_000), a, b, c);
        a.forgetIdle(ms(4_000));
        assertThat(a.cell(table, KEY.bytes(), ms(4_000))).isNotNull();
    }

    @Test
    void resendsBackOff() {
        a.await(Fixture.cell(a, KEY, 0), 1);
        List<Integer> sent = new ArrayList<>();
        for (int at = 0; at <= 2_500; at += 50) {
            a.ping(owner.ping("a", ms(at + 1)), true, Mode.USUAL, ms(at + 1));
            a.tick(ms(at + 1));
            if (!a.process(ms(at + 1)).isEmpty()) {
                sent.add(at);
            }
        }
        assertThat(sent).containsExactly(0, 100, 200, 300, 400, 500, 650, 850, 1_100, 1_400, 1_750, 2_150);
    }

    @Test
    void anAdmissionTakesATokenAndAnEndedLeaseHasNone() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        assertThat(Fixture.request(a, owner, cell, 2, ms(1))).isEqualTo(2);
        a.await(cell, 5);
        exchange(a, owner, ms(2));
        assertThat(cell.admit(ms(501))).isNotNegative();
        assertThat(cell.admit(ms(502))).as("500 ms after the ask").isEqualTo(LimitCell.WAIT);
    }

    private long pinged;

    /** What requests say is left, with the milliseconds at which they come. */
    private List<Long> left(LimitCell cell, OwnerState of, long... millis) {
        List<Long> left = new ArrayList<>();
        for (long at : millis) {
            for (; pinged <= at; pinged += 100) {
                ping(of, ms(pinged), a, b, c);
                a.tick(ms(pinged));
                exchange(a, of, ms(pinged));
            }
            long admission = cell.admit(ms(at));
            if (admission == LimitCell.WAIT) {
                a.await(cell, 1);
                exchange(a, of, ms(at));
                a.decided(cell, 1);
                admission = cell.admit(ms(at));
            }
            exchange(a, of, ms(at));
            left.add(admission);
        }
        return left;
    }

    @Test
    void anAdmissionTellsWhatTheBucketHasNotTheLease() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        assertThat(left(cell, owner, 1_500, 3_000, 4_500)).as("now and then").containsExactly(29L, 29L, 29L);
        assertThat(left(cell, owner, 6_000, 6_001, 6_002, 6_003, 6_004, 6_005))
                .as("at once")
                .containsExactly(29L, 28L, 27L, 26L, 25L, 24L);
    }

    @Test
    void aSlowBucketCountsDown() {
        BucketKey slow = BucketKey.of(Fixture.limit(10 / 60.0, 3), "k");
        OwnerState slowly = Fixture.owner(slow, 0, a, b, c);
        LimitCell cell = Fixture.cell(a, slow, 0);
        long minute = 60_000;
        assertThat(left(cell, slowly, minute, minute + 900, minute + 1_800)).containsExactly(2L, 1L, 0L);
        assertThat(left(cell, slowly, minute + 2_700)).allMatch(left -> left < LimitCell.WAIT, "denied");
    }

    @Test
    void aQuarterLeftMakesTheNodeAskAheadAndTellWhatIsLeft() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        a.await(cell, 16);
        exchange(a, owner, ms(1));
        a.decided(cell, 16);
        admit(cell, 11, ms(20));
        assertThat(a.process(ms(20))).isEmpty();
        admit(cell, 1, ms(20));
        assertThat(a.process(ms(20))).singleElement().isInstanceOfSatisfying(Ask.class, ask -> {
            assertThat(ask.left()).isEqualTo(4);
            assertThat(ask.wanted()).isPositive();
        });
    }

    @Test
    void whatTheOldLeaseHadLeftGoesBackWhenTheNewOneComes() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        a.await(cell, 6);
        exchange(a, owner, ms(1));
        a.decided(cell, 6);
        admit(cell, 5, ms(2));
        exchange(a, owner, ms(2));
        List<LeaseMessage> said = a.process(ms(3));
        assertThat(said)
                .singleElement()
                .isInstanceOfSatisfying(
                        Return.class, back -> assertThat(back.tokens()).isEqualTo(1));
    }

    @Test
    void aKeyWithFewRequestsHoldsNothingAheadOfNeed() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        for (long at = 1; at <= 3; at++) {
            assertThat(Fixture.request(a, owner, cell, 1, ms(at))).isEqualTo(1);
            exchange(a, owner, ms(at));
            assertThat(owner.view(KEY, ms(at)).leased()).isZero();
        }
    }

    @Test
    void aRecalledLeaseIsReturnedAndOneThatHasNotArrivedIsVoid() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        a.await(cell, 3);
        Ask ask = (Ask) a.process(ms(1)).getFirst();
        Grant first = owner.ask(ask, ms(1)).orElseThrow();
        a.granted(first, ms(1));
        admit(cell, 1, ms(2));
        a.granted(Grant.recall(KEY, 1, first.leaseId(), first.askSent()), ms(3));
        assertThat(a.process(ms(3))).contains(new Return(KEY, "a", first.leaseId(), 2));
        assertThat(cell.admit(ms(3))).isEqualTo(LimitCell.WAIT);

        Grant second = new Grant(KEY, 1, first.leaseId() + 1, 5, ms(500), 0, ms(3), 0);
        a.granted(Grant.recall(KEY, 1, second.leaseId(), second.askSent()), ms(4));
        assertThat(a.process(ms(4))).contains(new Return(KEY, "a", second.leaseId(), Long.MAX_VALUE));
        a.granted(second, ms(5));
        assertThat(cell.admit(ms(5))).isEqualTo(LimitCell.WAIT);
    }

    @Test
    void whatNobodyNeedsIsReturnedBeforeTheLeaseEnds() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        a.await(cell, 4);
        exchange(a, owner, ms(1));
        a.decided(cell, 4);
        admit(cell, 1, ms(2));
        a.tick(ms(402));
        exchange(a, owner, ms(402));
        assertThat(owner.view(KEY, ms(403)).leased()).isZero();
        assertThat(owner.view(KEY, ms(403)).tokens()).isBetween(29.0, 30.0);
        assertThat(cell.admit(ms(403))).isEqualTo(LimitCell.WAIT);
    }

    @Test
    void whenNothingIsThereTheNodeDeniesByItselfUntilTheOwnerHasATokenAgain() {
        ping(owner, ms(300), a, b, c);
        ping(owner, ms(600), a, b, c);
        LimitCell cell = Fixture.cell(a, KEY, ms(600));
        assertThat(Fixture.request(a, owner, cell, 40, ms(601))).isEqualTo(30);
        Fixture.request(a, owner, cell, 1, ms(602));
        long denial = cell.admit(ms(603));
        assertThat(denial).isLessThan(LimitCell.WAIT);
        assertThat(LimitCell.resetNanos(denial)).isBetween(0L, ms(20));
        assertThat(cell.admit(ms(640))).isEqualTo(LimitCell.WAIT);
    }

    /** What has gathered while the partition was placed comes at once, and is more than a bucket. */
    @Test
    void theFirstOwnerLetsRequestsWaitInsteadOfDenyingThemAtFirst() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        assertThat(Fixture.request(a, owner, cell, 40, ms(1))).isEqualTo(30);
        Fixture.request(a, owner, cell, 10, ms(2));
        assertThat(cell.admit(ms(3))).isEqualTo(LimitCell.WAIT);
    }

    @Test
    void anEndlessPauseIsADenial() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        a.await(cell, 1);
        Ask ask = (Ask) a.process(ms(1)).getFirst();
        a.granted(new Grant(KEY, 1, 0, 0, 0, Long.MAX_VALUE, ask.askSent(), 0), ms(1));
        assertThat(cell.admit(ms(1))).isLessThan(LimitCell.WAIT);
    }

    @Test
    void aDoubledGrantIsInstalledOnce() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        a.await(cell, 3);
        Ask ask = (Ask) a.process(ms(1)).getFirst();
        Grant grant = owner.ask(ask, ms(1)).orElseThrow();
        assertThat(a.granted(grant, ms(1))).isSameAs(cell);
        assertThat(a.granted(grant, ms(1))).isNull();
        assertThat(admit(cell, 9, ms(2))).isEqualTo(3);
    }

    @Test
    void aGrantOfAnOlderIncarnationIsIgnoredOnceTheNodeHasReportedToANewOne() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        a.await(cell, 3);
        Ask ask = (Ask) a.process(ms(1)).getFirst();
        Grant late = owner.ask(ask, ms(1)).orElseThrow();
        OwnerState next = OwnerState.recover(KEY.partition(), 2, "b", Fixture.ABC, Fixture.TIMES, ms(2));
        ping(next, ms(2), a, b, c);
        assertThat(a.granted(late, ms(3))).isNull();
        assertThat(cell.admit(ms(3))).isEqualTo(LimitCell.WAIT);
        assertThat(a.ping(owner.ping("a", ms(3)), false, Mode.USUAL, ms(3)))
                .as("an outdated owner gets no answer")
                .isEmpty();
    }

    @Test
    void aShareWakesAfterT2EmptyGainsItsPartAndEndsAfterT3() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        ping(owner, ms(100), a, b, c);
        assertThat(cell.admit(ms(899))).isEqualTo(LimitCell.WAIT);
        assertThat(cell.admit(ms(900)))
                .as("empty at first, and nobody has used it")
                .isEqualTo(LimitCell.WAIT);
        assertThat(admit(cell, 10, ms(920))).as("20 ms at 100/s").isEqualTo(2);
        assertThat(admit(cell, 50, ms(3000))).as("a third of the burst").isEqualTo(10);
        assertThat(admit(cell, 50, ms(3999))).isEqualTo(10);
        assertThat(admit(cell, 50, ms(4001)))
                .as("T3 after it was surely in touch")
                .isZero();
    }

    @Test
    void aChargeIsTakenFromTheShareOnlyWhileTheOwnerIsMissing() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        ping(owner, ms(100), a, b, c);
        assertThat(cell.isOwnerMissing(ms(200))).isFalse();
        assertThat(cell.chargeShare(4, ms(200))).isFalse();

        assertThat(cell.isOwnerMissing(ms(3_000))).isTrue();
        assertThat(cell.chargeShare(4, ms(3_000))).isTrue();
        assertThat(admit(cell, 50, ms(3_000))).isEqualTo(6);
    }

    @Test
    void aNodeWithoutAShareWaitsOneSecondForTheOwnerAndThenDenies() {
        BucketKey small = BucketKey.of(Fixture.limit(10, 2), "k");
        OwnerState of = Fixture.owner(small, 0, a, b, c);
        ping(of, ms(100), a, b, c);
        LimitCell cell = List.of(a, b, c).stream()
                .filter(node -> BucketKey.StandingShares.slots(small, node.membership().self, Fixture.ABC) == 0)
                .map(node -> Fixture.cell(node, small, 0))
                .findFirst()
                .orElseThrow();
        assertThat(cell.admit(ms(1_900) - 1)).isEqualTo(LimitCell.WAIT);
        assertThat(cell.admit(ms(1_900))).isLessThan(LimitCell.WAIT);
        assertThat(cell.chargeShare(1, ms(1_900))).isFalse();
    }

    @Test
    void onlyASmallChargeIsDeferredAndOnlyWhileALeaseHasTokens() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        assertThat(cell.canDefer(1, 0)).isFalse();
        cell.lease = new LimitCell.Lease(1, 1, 0, ms(500), 1_000, 0);
        assertThat(cell.canDefer(9, 0)).isTrue();
        assertThat(cell.canDefer(10, 0)).isFalse();
        assertThat(cell.canDefer(9, ms(500))).isFalse();
        admit(cell, 1, 0);
        assertThat(cell.canDefer(9, 0)).isFalse();
    }

    @Test
    void aNodeThatAMajorityKnowsGoesOnWithItsShare() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        ping(owner, ms(100), a, b, c);
        a.confirmed(ms(5_000));
        assertThat(admit(cell, 50, ms(5_400))).isEqualTo(10);
        assertThat(a.counts().isolated()).isZero();
        assertThat(admit(cell, 1, ms(5_500)))
                .as("and without a majority, beside the limit")
                .isEqualTo(1);
        assertThat(a.counts().isolated()).isEqualTo(1);
    }

    @Test
    void aNodeThatExpectsToReturnUsesItsShareOnlyWhileThatIsReserved() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        ping(owner, ms(100), a, b, c);
        a.membership().expectsReturn = true;
        assertThat(admit(cell, 50, ms(1_000))).isEqualTo(10);

        a.membership().assumeIsolated(ms(5_500));
        assertThat(cell.admit(ms(5_500))).isEqualTo(LimitCell.WAIT);

        a.membership().expectsReturn = false;
        assertThat(admit(cell, 1, ms(5_500))).isOne();
    }

    @Test
    void aPingPutsTheShareToSleep() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        ping(owner, ms(100), a, b, c);
        assertThat(admit(cell, 50, ms(1_000))).isEqualTo(10);
        ping(owner, ms(1_001), a);
        assertThat(cell.admit(ms(1_001))).isEqualTo(LimitCell.WAIT);
        assertThat(owner.silent(ms(1_001))).containsExactlyInAnyOrder("b", "c");
    }

    @Test
    void aBucketSmallerThanTheClusterHasSharesForItsFirstMembersOnly() {
        BucketKey small = BucketKey.of(Fixture.limit(10, 2), "k");
        OwnerState of = Fixture.owner(small, 0, a, b, c);
        long withShare = 0;
        for (NodeLeases node : List.of(a, b, c)) {
            LimitCell cell = Fixture.cell(node, small, 0);
            ping(of, ms(100), node);
            withShare += admit(cell, 5, ms(2_000));
        }
        assertThat(withShare).as("one token each for two of three").isEqualTo(2);
    }

    /** A new owner takes for granted that every member gives itself a share of the cluster that all have seen. */
    @Test
    void aShareShrinksAsSoonAsItsNodeSeesAnotherMember() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        ping(owner, ms(100), a, b, c);
        a.members(List.of("a", "b", "c", "d"));
        assertThat(admit(cell, 50, ms(3000))).as("a quarter of the burst").isEqualTo(7);
    }

    @Test
    void denyAndAdmitDoWithoutShares() {
        BucketKey deny = BucketKey.of(new LimitSpec("d", 10, 10, WhenOwnerLost.DENY), "k");
        BucketKey admit = BucketKey.of(new LimitSpec("m", 10, 10, WhenOwnerLost.ADMIT), "k");
        LimitCell denying = Fixture.cell(a, deny, 0);
        LimitCell admitting = Fixture.cell(a, admit, 0);
        for (LimitCell cell : List.of(denying, admitting)) {
            OwnerState of = OwnerState.first(cell.key().partition(), 1, "a", Fixture.ABC, Fixture.TIMES, 0);
            ping(of, 0, a, b, c);
        }
        assertThat(admit(denying, 20, ms(2_000))).isZero();
        assertThat(admit(admitting, 20, ms(2_000))).isEqualTo(20);
    }

    @Test
    void keysThatNobodyUsesAreForgottenButNotWhileTheOwnerIsMissing() {
        LimitCell cell = Fixture.cell(a, KEY, 0);
        Fixture.request(a, owner, cell, 1, ms(1));
        ping(owner, ms(2), a);
        a.forgetIdle(ms(3_500));
        assertThat(a.table(LIMIT).find(KEY.bytes(), 0, 1)).isSameAs(cell);
        ping(owner, ms(3_500), a, b);
        ping(owner, ms(3_510), a);
        a.forgetIdle(ms(3_600));
        assertThat(a.table(LIMIT).find(KEY.bytes(), 0, 1)).isNull();
    }
}
