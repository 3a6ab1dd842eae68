package io.weir.node.policystate.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.support.NodeClock;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StandingSumTest {
    private static final SumKey KEY = new SumKey(1, 2, 3);
    private static final SumTerms STANDING = new SumTerms("p", 0.1);

    private final SumLedger ledger = new SumLedger(NodeClock.SYSTEM::isMissed, _ -> SumCounter.Pair.inHeap());
    private final List<SumLedger.Decision> decisions = new ArrayList<>();
    private final List<SumKey> recalls = new ArrayList<>();
    private final Map<SumLedger.Count, Long> counts = new EnumMap<>(SumLedger.Count.class);

    @Test
    void aKeyWithoutALimitHoldsABoundedAmount() {
        reserve(1_000_000_000_000_000_000L, STANDING);
        assertThat(counts).containsEntry(SumLedger.Count.TAKEN, 4_097L);
    }

    @Test
    void aKeyWithoutALimitIsServedInACutAndCountedAfterwards() {
        long unlimited = 1_000_000_000_000_000_000L;
        reserve(unlimited, SumTerms.DEFAULT);
        ledger.trySettle(KEY, 1, 1);
        for (int request = 1; request < 1_000; request++) {
            if (!ledger.tryReserve(KEY, 1, unlimited, SumTerms.DEFAULT, 0)) {
                ledger.reserve(KEY, 1, unlimited, SumTerms.DEFAULT, 0, decisions::add);
                ledger.tick(0, 0, false);
            }
            assertThat(ledger.trySettle(KEY, 1, 1)).isTrue();
        }
        assertThat(decisions).containsOnly(SumLedger.Decision.RESERVED);

        ledger.reserve(KEY, 1, 5_000, SumTerms.DEFAULT, 0, decisions::add);
        ledger.tick(0, 0, false);
        assertThat(decisions).endsWith(SumLedger.Decision.UNKNOWN);

        ledger.stop();
        ledger.next(3, 0).ifPresent(this::write);
        assertThat(counts).containsEntry(SumLedger.Count.TAKEN, 1_000L).containsEntry(SumLedger.Count.SETTLED, 1_000L);
    }

    @Test
    void aKeyThatMovesToTermsWithoutCreditRecallsThatOfOtherNodes() {
        counts.put(SumLedger.Count.TAKEN, 66L);
        reserve(1_000, STANDING);
        assertThat(recalls).isEmpty();
        reserve(50, SumTerms.DEFAULT);
        assertThat(decisions).containsExactly(SumLedger.Decision.RESERVED, SumLedger.Decision.DENIED);
        assertThat(recalls).containsExactly(KEY);
    }

    @Test
    void onlyLowCreditIsUrgent() {
        reserve(3_000, STANDING);
        assertThat(ledger.trySettle(KEY, 1, 1)).isTrue();
        assertThat(ledger.tryReserve(KEY, 1, 3_000, STANDING, 0)).isTrue();
        assertThat(ledger.needsCredit(KEY)).isFalse();

        assertThat(ledger.tryReserve(KEY, 60, 3_000, STANDING, 0)).isTrue();
        assertThat(ledger.needsCredit(KEY)).isTrue();
    }

    private void reserve(long ceiling, SumTerms terms) {
        ledger.reserve(KEY, 1, ceiling, terms, 0, decisions::add);
        for (int step = 0; step < 3; step++) {
            ledger.next(3, 0).ifPresent(this::write);
        }
    }

    private void write(SumLedger.Write write) {
        recalls.addAll(write.recalls());
        write.claims().forEach(claim -> counts.merge(claim.count(), claim.amount(), Long::sum));
        ledger.onWritten(
                Set.of(),
                write.claims().stream()
                        .map(claim -> counts.getOrDefault(claim.count(), 0L))
                        .toList(),
                0);
    }
}
