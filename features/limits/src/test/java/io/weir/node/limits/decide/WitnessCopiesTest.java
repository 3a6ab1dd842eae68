package io.weir.node.limits.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a successor may use the copies of slow buckets. */
final class WitnessCopiesTest {
    private static final LimitSpec LIMIT = Fixture.limit(1e-4, 5);
    private static final BucketKey KEY = BucketKey.of(LIMIT, "k");

    private final Map<String, WitnessCopies> witnesses = new HashMap<>();
    private final OwnerState owner = Fixture.owner(KEY, 0, Fixture.node("a"), Fixture.node("b"), Fixture.node("c"));

    /** How far the clocks of the witnesses are ahead. */
    private long witnessNanos;

    @BeforeEach
    void spendTwoTokens() {
        exchange(owner, 0);
        assertThat(owner.ask(Fixture.ask(KEY, "a", 2, 0), 0)).isEmpty();
        exchange(owner, 0);
        assertThat(owner.pendingMessages()).hasSize(1);
    }

    private void exchange(OwnerState state, long now) {
        for (var sent = state.copyMessages(now); !sent.isEmpty(); sent = state.copyMessages(now)) {
            for (CopyMessage.Addressed one : sent) {
                WitnessCopies witness = witnesses.computeIfAbsent(one.node(), _ -> new WitnessCopies());
                Optional<CopyMessage> reply = one.message() instanceof CopyMessage.Store store
                        ? witness.store(store, now + witnessNanos)
                        : witness.fetch((CopyMessage.Fetch) one.message(), now + witnessNanos);
                reply.ifPresent(message -> state.onCopyReply(one.node(), message, now));
            }
        }
    }

    private long tokensOfSuccessor(long incarnation, String... members) {
        OwnerState next = OwnerState.recover(KEY.partition(), incarnation, "b", List.of(members), Fixture.TIMES, 0);
        exchange(next, 0);
        return (long) next.view(KEY, Fixture.ms(600)).tokens();
    }

    @Test
    void witnessesAreInOtherZonesThanTheOwner() {
        for (int partition = 0; partition < 20; partition++) {
            OwnerState state = OwnerState.first(partition, 1, "a", List.of("a", "b", "c", "d", "e"), Fixture.TIMES, 0);
            state.setView(new LimitMembers(
                    Set.of(), Set.of(), Set.of(), Set.of(), Set.of("a", "b", "c"), Set.of(), false, false));
            assertThat(state.copyMessages(0))
                    .extracting(CopyMessage.Addressed::node)
                    .containsExactly("d", "e");
        }
    }

    @Test
    void aSuccessorRestoresTheBucketAndItsPredecessorCanGrantNoMore() {
        assertThat(tokensOfSuccessor(2, "b", "c")).isEqualTo(3);
        assertThat(owner.ask(Fixture.ask(KEY, "a", 1, 1), 1)).isEmpty();
        exchange(owner, 1);
        assertThat(owner.pendingMessages()).isEmpty();
    }

    @Test
    void bucketsStartEmptyIfAWitnessHasRestarted() {
        assertThat(tokensOfSuccessor(2, "b", "c2")).isZero();
    }

    @Test
    void bucketsStartEmptyIfAnotherOwnerCameInBetween() {
        assertThat(tokensOfSuccessor(3, "b", "c")).isZero();
    }

    @Test
    void tooManyBucketsInvalidateTheCopiesButAreStillGranted() {
        for (int i = 0; i < 200; i++) {
            owner.ask(Fixture.ask(BucketKey.of(LIMIT, i + "x".repeat(1_000)), "a", 1, 1), 1);
        }
        exchange(owner, 1);
        assertThat(owner.pendingMessages()).hasSize(200);
        assertThat(tokensOfSuccessor(2, "b", "c")).isZero();
    }

    @Test
    void aLaterCopyReplacesABucketThatTheWitnessesHavePacked() {
        sweep(Fixture.ms(60_000));
        owner.ask(Fixture.ask(KEY, "b", 1, 1), 1);
        exchange(owner, 1);
        sweep(Fixture.ms(120_000));

        assertThat(tokensOfSuccessor(2, "b", "c")).isEqualTo(2);
    }

    @Test
    void aPackedBucketKeepsItsTokensAndRefills() {
        sweep(Fixture.ms(60_000));
        witnessNanos = Fixture.ms(10_100_000);

        assertThat(tokensOfSuccessor(2, "b", "c")).isEqualTo(4);
    }

    @Test
    void largeStatesAreNotRepeatedWhileTheyMayBeUnderWay() {
        for (int i = 0; i < 100; i++) {
            owner.ask(Fixture.ask(BucketKey.of(LIMIT, i + "x".repeat(1_000)), "a", 1, 1), 1);
        }
        exchange(owner, 1);
        WitnessCopies witness = Objects.requireNonNull(witnesses.get("b"));
        CopyMessage.Fetch fetch = new CopyMessage.Fetch(KEY.partition(), 2);
        CopyMessage.Fetched reply =
                (CopyMessage.Fetched) witness.fetch(fetch, 1).orElseThrow();

        assertThat(witness.fetch(fetch, Fixture.ms(1_000))).isEmpty();
        assertThat(witness.fetch(fetch, Fixture.ms(3_000))).isPresent();

        CopyWriter writer = new CopyWriter(KEY.partition(), 2);
        CopyWriter.Source source = (_, _) -> reply.copy().state().orElseThrow();
        writer.update(Set.of("b", "c"), "b", true);
        assertThat(writer.copies(source, 0, 0)).hasSize(1);
        assertThat(writer.copies(source, 0, Fixture.ms(1_000))).isEmpty();
        assertThat(writer.copies(source, 0, Fixture.ms(3_500))).hasSize(1);
    }

    @Test
    void theOwnersOfANodeSendABoundedAmountToAWitnessThatDoesNotConfirm() {
        for (int i = 0; i < 100; i++) {
            owner.ask(Fixture.ask(BucketKey.of(LIMIT, i + "x".repeat(1_000)), "a", 1, 1), 1);
        }
        exchange(owner, 1);
        HandoverState state = owner.carry(1).orElseThrow();
        CopyWindow window = new CopyWindow();
        List<CopyWriter> writers = IntStream.range(0, 100)
                .mapToObj(partition -> new CopyWriter(partition, 1))
                .toList();
        writers.forEach(writer -> writer.shareWindow(window));
        writers.forEach(writer -> writer.update(Set.of("a", "b"), "a", true));

        long sent = 0;
        for (long millis = 0; millis < 30_000; millis += 100) {
            for (CopyWriter writer : writers) {
                sent += state.bytes()
                        * writer.copies((_, _) -> state, 0, Fixture.ms(millis)).size();
            }
        }
        assertThat(sent).isBetween(CopyWindow.MAX_BYTES, 10_000_000L);

        // Each confirmation makes room for the next copy.
        for (CopyWriter writer : writers) {
            assertThat(writer.copies((_, _) -> state, 0, Fixture.ms(40_000))).hasSize(1);
            writer.stored("b", 1);
        }
        assertThat(writers).noneMatch(CopyWriter::isUnconfirmed);
    }

    private void sweep(long nowNanos) {
        witnessNanos = nowNanos;
        witnesses.values().forEach(witness -> IntStream.range(0, 32).forEach(_ -> witness.forgetIdle(nowNanos)));
    }
}
