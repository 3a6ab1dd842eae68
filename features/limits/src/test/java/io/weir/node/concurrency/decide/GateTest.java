package io.weir.node.concurrency.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Concurrency;
import io.weir.config.model.Importance;
import io.weir.node.concurrency.decide.SlotRequest.Verdict;
import io.weir.node.state.decide.Slot;
import io.weir.protocol.cluster.SlotMessage.Grant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GateTest {
    private static final long MS = SlotTimes.MILLISECOND;
    private static final long LEASE_END = 60_000 * MS;
    private static final int NO_SHARE = -1;
    private static final List<Integer> NOBODY = List.of(0, 0, 0);

    private final SlotInbox inbox = new SlotInbox(() -> {}, late -> late >= 0);
    private final GateTable table = new GateTable("upstream/a", inbox);
    private final List<Verdict> verdicts = new ArrayList<>();

    private Gate gate(int max, int queue) {
        inbox.leaseEndNanos = LEASE_END;
        return new Gate(table, 1, new Concurrency(max, queue, Duration.ofSeconds(5)), 0);
    }

    private static void grant(Gate gate, int max, int allowed, int share, boolean watch) {
        gate.onGrant(new Grant(gate.key, max, allowed, share, watch, false, NOBODY, 1, false, 0), 0);
    }

    private void enqueue(Gate gate, long nowNanos) {
        gate.enqueue(
                new SlotRequest(table, 1, gate.limit, Importance.NORMAL, 0) {
                    @Override
                    protected void onVerdict(Verdict verdict) {
                        verdicts.add(verdict);
                    }
                },
                nowNanos);
    }

    private static boolean acquire(Gate gate) {
        return gate.tryAcquire(gate.limit, 0);
    }

    @Test
    void onlyAllowedSlotsAreTakenAndOnlyDuringTheLease() {
        Gate gate = gate(5, 1);
        gate.allow(1);
        assertThat(gate.tryAcquire(gate.limit, LEASE_END)).isFalse();
        assertThat(gate.tryAcquire(gate(6, 1).limit, 0)).as("another limit").isFalse();
        assertThat(gate.tryAcquire(gate.limit, LEASE_END - 1)).isTrue();
        assertThat(acquire(gate)).isFalse();

        enqueue(gate, 0);
        gate.release(0, Slot.NO_LATENCY);
        assertThat(acquire(gate)).as("the queue comes first").isFalse();
    }

    @Test
    void aRequestWaitsForItsMaximum() {
        Gate gate = gate(1, 1);
        enqueue(gate, 0);
        assertThat(gate.serve(5_000 * MS - 1)).isTrue();
        assertThat(verdicts).isEmpty();
        assertThat(gate.serve(5_000 * MS)).isFalse();
        assertThat(verdicts).containsExactly(Verdict.TIMED_OUT);
    }

    @ParameterizedTest
    @CsvSource({"999, 2", "1000, 1"})
    void anExcessGetsAGracePeriodUnlessAnotherWasJustRejected(long laterMillis, int rejected) {
        Gate gate = gate(1, 1);
        grant(gate, 1, 0, 0, false);
        enqueue(gate, 100 * MS);
        enqueue(gate, 100 * MS);
        gate.serve(150 * MS - 1);
        assertThat(verdicts).isEmpty();
        gate.serve(150 * MS);
        assertThat(verdicts).containsExactly(Verdict.QUEUE_FULL);

        long later = (150 + laterMillis) * MS;
        gate.serve(later);
        enqueue(gate, later);
        gate.serve(later);
        assertThat(verdicts).hasSize(rejected);
    }

    /** The limit is 10, two nodes use it, and a request of normal importance waits here. A queue of -1 is automatic. */
    @ParameterizedTest(name = "{6}")
    @CsvSource({
        "20, -1, 0,  0,  false, 30,   the queue and all free slots",
        "20, 3,  0,  0,  false, 23,   the queue and its share",
        "20, 0,  0,  4,  false, 16,   what equal requests leave",
        "20, 0,  0,  15, false, 10,   at least its part",
        "20, 0,  12, 15, false, 4,    its part of what critical requests leave",
        "-1, 0,  0,  0,  false, 1024, the default",
        "-1, 0,  0,  0,  true,  7,    half of the limit under overload"
    })
    void theQueueIsSharedWithOtherNodes(
            int queue, int share, int critical, int normal, boolean overloaded, int room, String reason) {
        Gate gate = gate(10, queue);
        gate.onGrant(
                new Grant(gate.key, 10, 0, share, false, false, List.of(critical, normal, 9), 2, overloaded, 0), 0);
        enqueue(gate, 0);
        assertThat(gate.room()).as(reason).isEqualTo(room);
    }

    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "0, 0,  0,  1, the fastest response",
        "0, 0,  -1, 0, no response",
        "0, -1, 9,  0, sent under the previous limit",
        "5, 0,  9,  0, a fixed limit"
    })
    void anAdaptiveLimitGetsTheLatenciesOfItsOwnRequests(int max, long sent, long latency, int count, String reason) {
        Gate gate = gate(max, 1);
        gate.allow(1);
        acquire(gate);
        gate.release(sent, latency);

        assertThat(gate.endsAtResponseHead()).isEqualTo(max == Concurrency.ADAPTIVE);
        assertThat(gate.hasLatencies()).as(reason).isEqualTo(count > 0);
        if (max == Concurrency.ADAPTIVE) {
            assertThat(Objects.requireNonNull(gate.claim(0).latencies()).count())
                    .isEqualTo(count);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void aNewAdaptiveLimitDiscardsTheLatencies(int change, boolean kept) {
        Gate gate = gate(Concurrency.ADAPTIVE, 1);
        int max = gate.max() + change;
        gate.allow(1);
        acquire(gate);
        gate.release(0, MS);
        grant(gate, max, 1, NO_SHARE, false);

        assertThat(gate.hasLatencies()).isEqualTo(kept);
        assertThat(gate.max()).isEqualTo(max);
    }

    @ParameterizedTest(name = "{5}")
    @CsvSource({
        "2,  true,  999,  true,  true,  others wait for it",
        "2,  true,  1000, false, false, the watch has ended",
        "2,  false, 0,    false, false, no watch",
        "-1, true,  0,    false, true,  slots are left"
    })
    void aFreeSlotIsReportedWhileSlotsAreScarce(
            int share, boolean watch, long millis, boolean urgent, boolean news, String reason) {
        Gate gate = gate(2, 1);
        grant(gate, 2, 2, share, watch);
        acquire(gate);
        acquire(gate);
        gate.claim(0);
        assertThat(gate.isUrgent(0)).isFalse();
        assertThat(gate.hasNews(0)).isFalse();
        gate.release(0, Slot.NO_LATENCY);

        assertThat(gate.isUrgent(millis * MS)).as(reason).isEqualTo(urgent);
        assertThat(gate.hasNews(millis * MS)).as(reason).isEqualTo(news);
        assertThat(gate.serve(millis * MS)).as(reason).isEqualTo(news);
    }

    @Test
    void theFirstWaitingRequestAndANewLimitAreReportedAtOnce() {
        Gate gate = gate(2, 5);
        assertThat(gate.isUrgent(0)).isTrue();
        gate.claim(0);
        enqueue(gate, MS);
        assertThat(gate.isUrgent(MS)).isTrue();
        assertThat(gate.claim(3 * MS).waitedNanos()).isEqualTo(2 * MS);
        enqueue(gate, 3 * MS);
        assertThat(gate.isUrgent(3 * MS)).isFalse();
        assertThat(gate.hasNews(3 * MS)).isTrue();

        gate.limit = gate(3, 5).limit;
        assertThat(gate.isUrgent(3 * MS)).isTrue();
    }

    @Test
    void slotsAreGivenUpAtTheFifthSweepAfterTheirUse() {
        Gate gate = gate(2, 1);
        gate.allow(2);
        acquire(gate);
        assertThat(gate.sweep(true)).as("one is in use").isFalse();
        acquire(gate);
        gate.release(0, Slot.NO_LATENCY);
        gate.release(0, Slot.NO_LATENCY);
        for (int sweep = 1; sweep < 5; sweep++) {
            assertThat(gate.sweep(false)).isFalse();
        }
        assertThat(gate.isEmpty()).isFalse();
        assertThat(gate.sweep(false)).isTrue();
        assertThat(gate.isEmpty()).isTrue();
    }
}
