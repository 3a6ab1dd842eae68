package io.weir.node.limits.decide;

import static io.weir.node.limits.decide.Fixture.ABC;
import static io.weir.node.limits.decide.Fixture.TIMES;
import static io.weir.node.limits.decide.Fixture.ask;
import static io.weir.node.limits.decide.Fixture.ms;
import static io.weir.node.limits.decide.Fixture.ping;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.limits.decide.LeaseMessage.Grant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OwnerStateTest {
    private static final BucketKey KEY = BucketKey.of(Fixture.limit(100, 30), "k");

    private final NodeLeases a = Fixture.node("a");
    private final NodeLeases b = Fixture.node("b");
    private final NodeLeases c = Fixture.node("c");

    @Test
    void theFirstOwnerGrantsFromAFullBucketAsSoonAsAMajorityIsInTouch() {
        OwnerState owner = OwnerState.first(KEY.partition(), 1, "a", ABC, TIMES, 0);
        assertThat(owner.ask(ask(KEY, "a", 10, 0), 0)).as("nobody heard yet").isEmpty();
        ping(owner, 0, a, b);
        Grant grant = owner.ask(ask(KEY, "a", 10, 0), ms(1)).orElseThrow();
        assertThat(grant.tokens()).isEqualTo(10);
        assertThat(grant.lifeNanos()).isEqualTo(ms(500));
        assertThat(owner.view(KEY, ms(1)).leased()).isEqualTo(10);
    }

    @Test
    void aClientThatChangesNodesHasItsWholeBurstAndNoMore() {
        BucketKey slow = BucketKey.of(Fixture.limit(0.5, 5), "k");
        OwnerState owner = Fixture.owner(slow, 0, a, b, c);
        List<Long> admitted = new ArrayList<>();
        long at = 0;
        for (NodeLeases node : List.of(a, b, c, a, b, c)) {
            at += 50;
            LimitCell cell = Fixture.cell(node, slow, ms(at));
            admitted.add(Fixture.request(node, owner, cell, 1, ms(at)));
            Fixture.exchange(node, owner, ms(at));
        }
        assertThat(admitted).containsExactly(1L, 1L, 1L, 1L, 1L, 0L);
    }

    @Test
    void unusedLeasesAreRecalledBeforeAnybodyIsDenied() {
        OwnerState owner = Fixture.owner(KEY, 0, a, b, c);
        Grant held = owner.ask(ask(KEY, "a", 30, 7), ms(1)).orElseThrow();
        assertThat(owner.ask(ask(KEY, "b", 1, ms(2)), ms(2))).isEmpty();
        assertThat(owner.pendingMessages())
                .containsExactly(new OwnerState.Reply("a", Grant.recall(KEY, 1, held.leaseId(), 7)));
        owner.returned(new LeaseMessage.Return(KEY, "a", held.leaseId(), 12), ms(3));
        assertThat(owner.pendingMessages()).singleElement().satisfies(reply -> {
            assertThat(reply.node()).isEqualTo("b");
            assertThat(reply.grant().tokens()).isEqualTo(1);
        });
    }

    @Test
    void aNodeThatReturnsNothingDelaysTheDenialOfOthersOnlyBriefly() {
        OwnerState owner = Fixture.owner(KEY, 0, a, b, c);
        owner.ask(ask(KEY, "a", 30, 0), ms(1));
        assertThat(owner.ask(ask(KEY, "b", 1, ms(2)), ms(2))).isEmpty();
        assertThat(owner.ask(ask(KEY, "b", 1, ms(102)), ms(102))).isEmpty();
        assertThat(owner.pendingMessages()).as("asked twice").hasSize(2);
        assertThat(owner.ask(ask(KEY, "b", 1, ms(202)), ms(202)).orElseThrow().tokens())
                .isZero();
    }

    @Test
    void asksThatWereHeldBackWhileThePartitionMovedTakeNothing() {
        OwnerState owner = Fixture.owner(KEY, 0, a, b, c);
        for (long at = 100; at <= 3000; at += 100) {
            ping(owner, ms(at), a, b, c);
        }
        for (long sent = 0; sent <= 2500; sent += 50) {
            assertThat(owner.ask(ask(KEY, "b", 1, ms(sent)), ms(3001))).isEmpty();
        }
        assertThat(owner.ask(ask(KEY, "b", 1, ms(2950)), ms(3001)).orElseThrow().tokens())
                .isEqualTo(1);
        assertThat(owner.view(KEY, ms(3001)).tokens()).isEqualTo(29);
    }

    @Test
    void anAskThatIsRepeatedIsGrantedOnce() {
        BucketKey slow = BucketKey.of(Fixture.limit(0.5, 5), "k");
        LimitCell cell = Fixture.cell(b, slow, 0);
        b.await(cell, 1);
        List<LeaseMessage> asks = new ArrayList<>(b.process(ms(1)));
        b.tick(ms(101));
        asks.addAll(b.process(ms(101)));
        OwnerState owner = Fixture.owner(slow, ms(102), a, b, c);
        List<Long> granted = asks.stream()
                .map(ask -> owner.ask((LeaseMessage.Ask) ask, ms(103))
                        .map(Grant::tokens)
                        .orElse(0L))
                .toList();
        assertThat(granted).containsExactly(1L, 0L);
        assertThat(owner.view(slow, ms(103)).tokens()).isEqualTo(4);
    }

    @Test
    void aMemberIsDeductedFromT1AfterTheLastPingItAnswered() {
        OwnerState owner = Fixture.owner(KEY, 0, a, b, c);
        ping(owner, ms(100), a, b, c);
        ping(owner, ms(400), a, b);
        assertThat(owner.view(KEY, ms(599)).tokens()).isEqualTo(30);
        assertThat(owner.silent(ms(600))).containsExactly("c");
        assertThat(owner.view(KEY, ms(700)).tokens())
                .as("what c gains at 33/s from 900 ms on, before a lease of 500 ms ends")
                .isBetween(18.0, 20.0);
        ping(owner, ms(700), a, b);
        assertThat(owner.view(KEY, ms(1_150)).tokens()).as("a third, at last").isCloseTo(20, offset());
        ping(owner, ms(1_150), c);
        assertThat(owner.silent(ms(1_150))).isEmpty();
        assertThat(owner.view(KEY, ms(1_160)).tokens())
                .as("refilled at the whole rate again")
                .isBetween(20.9, 21.1);
    }

    @Test
    void anOwnerWithoutAMajorityStopsGrantingAfterF() {
        OwnerState owner = Fixture.owner(KEY, 0, a, b, c);
        ping(owner, ms(900), a);
        assertThat(owner.ask(ask(KEY, "a", 1, ms(1000)), ms(1000))).isPresent();
        assertThat(owner.ask(ask(KEY, "a", 1, ms(1001)), ms(1001))).isEmpty();
        assertThat(owner.ping("a", ms(1001)).fenced()).isTrue();
        ping(owner, ms(1100), b);
        assertThat(owner.ask(ask(KEY, "a", 1, ms(1100)), ms(1100))).isPresent();
    }

    @Test
    void noLeaseOutlivesTheWakingOfAShareThatIsNotDeducted() {
        OwnerState owner = Fixture.owner(KEY, 0, a, b, c);
        ping(owner, ms(450), a, b);
        Grant grant = owner.ask(ask(KEY, "a", 1, ms(480)), ms(490)).orElseThrow();
        assertThat(ms(490) + grant.lifeNanos())
                .as("c wakes 800 ms after the ping of 0")
                .isLessThan(ms(800));
    }

    @Test
    void anOwnerAfterACrashBeginsEmptyOnceAllHaveReported() {
        OwnerState before = Fixture.owner(KEY, 0, a, b, c);
        LimitCell cell = Fixture.cell(b, KEY, 0);
        assertThat(Fixture.request(b, before, cell, 10, ms(1))).isEqualTo(10);
        Fixture.request(b, before, cell, 10, ms(2));

        OwnerState after = OwnerState.recover(KEY.partition(), 2, "a", ABC, TIMES, ms(100));
        ping(after, ms(100), a, b);
        assertThat(after.isRecovering()).isTrue();
        ping(after, ms(101), c);
        assertThat(after.isRecovering()).isFalse();
        OwnerState.View view = after.view(KEY, ms(101));
        assertThat(view.tokens()).isZero();
        assertThat(view.leased()).as("what b may still spend").isEqualTo(cell.lease == null ? -1 : cell.lease.left());
        assertThat(after.view(BucketKey.of(KEY.limit(), "other"), ms(201)).tokens())
                .isCloseTo(10, offset());
    }

    @Test
    void aMemberThatDoesNotReportIsCoveredByWaitingAndDeducted() {
        OwnerState after = OwnerState.recover(KEY.partition(), 2, "a", ABC, TIMES, 0);
        ping(after, 0, a, b);
        ping(after, ms(500), a, b);
        assertThat(after.ask(ask(KEY, "a", 1, 0), ms(500))).isEmpty();
        ping(after, ms(520), a, b);
        assertThat(after.isRecovering()).isFalse();
        assertThat(after.silent(ms(520))).containsExactly("c");
    }

    @Test
    void anOwnerThatStopsInPeaceHandsOverTokensAndLeases() {
        OwnerState before = Fixture.owner(KEY, 0, a, b, c);
        Grant grant = before.ask(ask(KEY, "b", 10, 0), ms(1)).orElseThrow();
        HandoverState carry = before.carry(ms(10)).orElseThrow();
        assertThat(before.ask(ask(KEY, "b", 10, 0), ms(11))).as("stopped").isEmpty();

        // Another machine, another clock.
        OwnerState after = OwnerState.resume(carry, 2, "b", ABC, TIMES, ms(700_000), ms(700_000));
        for (NodeLeases node : List.of(a, b, c)) {
            LeaseMessage.Ping ping = after.ping(node.membership().self, ms(700_001));
            after.onPong(
                    node.ping(ping, false, MemberMessage.Mode.USUAL, ms(12)).orElseThrow(), ms(700_001));
        }
        OwnerState.View view = after.view(KEY, ms(700_001));
        assertThat(view.tokens()).isBetween(20.0, 20.2);
        assertThat(view.leases()).extracting(OwnerState.View.Lease::tokens).containsExactly(10L);
        assertThat(after.view(BucketKey.of(KEY.limit(), "other"), ms(700_001)).tokens())
                .isEqualTo(30);
        after.returned(new LeaseMessage.Return(KEY, "b", grant.leaseId(), 4), ms(700_001));
        assertThat(after.view(KEY, ms(700_001)).leased()).isZero();
        assertThat(after.view(KEY, ms(700_001)).tokens()).isBetween(24.0, 24.2);
    }

    @Test
    void whatSharesMayHaveSpentDuringAHandoverIsTakenOff() {
        OwnerState before = Fixture.owner(KEY, 0, a, b, c);
        HandoverState carry = before.carry(ms(10)).orElseThrow();
        OwnerState after = OwnerState.resume(carry, 2, "b", ABC, TIMES, ms(900), ms(900));
        ping(after, ms(900), a, b, c);
        assertThat(after.view(KEY, ms(900)).tokens())
                .as("all shares had gained for 100 ms")
                .isBetween(19.0, 20.0);
    }

    @Test
    void aShareCountsThatWasDroppedForALatePingOfTheOwnerBefore() {
        OwnerState before = Fixture.owner(KEY, 0, a, b, c);
        LeaseMessage.Ping late = before.ping("b", ms(9));
        ping(before, ms(300), a, c);
        HandoverState carry = before.carry(ms(310)).orElseThrow();
        OwnerState after = OwnerState.resume(carry, 2, "c", ABC, TIMES, ms(850), ms(850));
        b.ping(late, false, MemberMessage.Mode.USUAL, ms(900));
        ping(after, ms(901), a, b, c);
        assertThat(after.isRecovering()).isFalse();
        assertThat(after.view(KEY, ms(901)).tokens())
                .as("b's share was awake for 100 ms")
                .isBetween(22.0, 25.0);
    }

    @Test
    void bucketsThatAreFullAreForgotten() {
        OwnerState owner = Fixture.owner(KEY, 0, a, b, c);
        owner.ask(ask(KEY, "a", 10, 0), ms(1));
        ping(owner, ms(400), a, b, c);
        owner.forgetIdle(ms(500));
        assertThat(owner.size()).isEqualTo(1);
        ping(owner, ms(900), a, b, c);
        owner.forgetIdle(ms(900));
        assertThat(owner.size()).isZero();
    }

    @Test
    void aMemberThatWasRemovedIsDeductedUntilItsShareIsOver() {
        OwnerState owner = Fixture.owner(KEY, 0, a, b, c);
        ping(owner, ms(5_000), a, b);
        owner.members(List.of("a", "b"), ms(5_000));
        ping(owner, ms(5_100), a, b);
        assertThat(owner.silent(ms(5_100))).containsExactly("c");
        ping(owner, ms(5_730), a, b);
        assertThat(owner.silent(ms(5_730))).isEmpty();
    }

    /** Owners learn of answers when they have something to do; a member that joins in between changes nothing. */
    @Test
    void aNewMemberCostsNothingAlsoWhenTheOwnerWasIdle() {
        MemberHeartbeats pulse = new MemberHeartbeats("a", TIMES, 0);
        pulse.members(ABC, Set.of(), 0);
        OwnerState owner = OwnerState.first(KEY.partition(), 1, "a", ABC, TIMES, 0);
        pulse.feed(owner, 0, 0);
        for (long at = 100; at <= 5_000; at += 100) {
            for (String member : ABC) {
                pulse.onReply(member, pongs(at, false), ms(at + 1));
            }
        }
        pulse.members(List.of("a", "b", "c", "d"), Set.of(), ms(5_001));
        pulse.feed(owner, 0, ms(5_002));
        assertThat(owner.view(KEY, ms(5_002)).tokens()).isEqualTo(30);
    }

    @Test
    void aMemberThatHasLeftInPeaceIsNotDeducted() {
        MemberHeartbeats pulse = new MemberHeartbeats("a", TIMES, 0);
        pulse.members(ABC, Set.of(), 0);
        OwnerState owner = OwnerState.first(KEY.partition(), 1, "a", ABC, TIMES, 0);
        for (long at = 0; at <= 3_000; at += 100) {
            for (String member : at <= 1_000 ? ABC : List.of("a", "b")) {
                pulse.onReply(member, pongs(at, member.equals("c")), ms(at + 1));
            }
            if (at == 1_000) {
                pulse.members(List.of("a", "b"), Set.of(), ms(at + 2));
            }
        }
        pulse.feed(owner, 0, ms(3_002));
        assertThat(owner.view(KEY, ms(3_002)).tokens()).isEqualTo(30);
    }

    @Test
    void aNewMemberCostsNothing() {
        OwnerState owner = Fixture.owner(KEY, 0, a, b);
        owner.members(ABC, ms(300));
        ping(owner, ms(310), a, b, c);
        assertThat(owner.view(KEY, ms(320)).tokens()).isEqualTo(30);
    }

    @Test
    void edgeNodesMakeNoMajority() {
        List<String> all = List.of("a", "b", "c", "d", "e");
        MemberHeartbeats heartbeats = new MemberHeartbeats("a", TIMES, 0);
        heartbeats.members(all, Set.of("d", "e"), 0);
        OwnerState owner = OwnerState.first(KEY.partition(), 1, "a", all, TIMES, 0);
        List.of("a", "d", "e").forEach(member -> heartbeats.onReply(member, pongs(1, false), ms(2)));
        heartbeats.feed(owner, 0, ms(2));
        assertThat(owner.serves(ms(2))).isFalse();

        heartbeats.onReply("b", pongs(1, false), ms(3));
        heartbeats.feed(owner, 0, ms(3));
        assertThat(owner.serves(ms(3))).isTrue();
    }

    private static MemberMessage.Pongs pongs(long millis, boolean retired) {
        return new MemberMessage.Pongs(
                false, false, ms(millis), 1, true, retired, millis, List.of(), List.of(), MemberMessage.Spent.NOTHING);
    }

    private static org.assertj.core.data.Offset<Double> offset() {
        return org.assertj.core.data.Offset.offset(0.01);
    }
}
