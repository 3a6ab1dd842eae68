package io.weir.node.quotas;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.quotas.decide.QuotaAccount;
import io.weir.node.quotas.decide.QuotaCredit;
import io.weir.node.quotas.decide.QuotaGrants;
import io.weir.node.quotas.decide.QuotaKey;
import io.weir.node.quotas.decide.QuotaLedger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ledgers that take their steps in rounds, on a log that is slow. */
final class QuotaLedgerTest {
    /** A request gets 503 in its fifth round. */
    private static final long ROUND_NANOS = 900_000_000;

    private final QuotaLogModel log = new QuotaLogModel();
    private final List<Long> results = new ArrayList<>();
    private long nowNanos;

    /** The copies of the log end there. */
    private long copiedIndex = Long.MAX_VALUE;

    private record Node(QuotaLedger ledger, QuotaAccount account) {
        Node(long uid) {
            this(
                    new QuotaLedger(uid, late -> late >= 0),
                    new QuotaAccount(1, 1_000_000, 1, false, Long.MAX_VALUE / 2, "~quota"));
        }
    }

    @Test
    void aRequestWithoutCreditDoesNotWaitOnAnIsolatedNode() {
        Node node = new Node(1);
        node.ledger.onMembers(false, true, nowNanos);
        node.ledger.await(new QuotaKey(node.account, 0), results::add, counts(), nowNanos);
        assertThat(results).containsExactly(QuotaCredit.WAIT);
    }

    @Test
    void anIsolatedNodeKeepsItsCreditIfItsCopyLacksItsLastWrite() {
        Node node = new Node(1);
        node.ledger.await(new QuotaKey(node.account, 0), results::add, counts(), nowNanos);
        IntStream.range(0, 2).forEach(_ -> runRound(List.of(node), Set.of(1L)));
        assertThat(node.ledger.take(node.account, 0, counts())).isPositive();
        copiedIndex = log.index;
        runRound(List.of(node), Set.of(1L));
        assertThat(log.index).isGreaterThan(copiedIndex);

        node.ledger.onMembers(false, true, nowNanos);
        IntStream.range(0, 5).forEach(_ -> runRound(List.of(node), Set.of(1L)));
        assertThat(node.ledger.take(node.account, 0, counts())).isPositive();
    }

    /** All nodes begin to use the quota at once, as after an import of upgrades. */
    @ParameterizedTest
    @ValueSource(ints = {3, 9, 25})
    void noRequestWaitsUntilItsNodeHasWonTheRace(int size) {
        Set<Long> uids = LongStream.rangeClosed(1, size).boxed().collect(Collectors.toSet());
        List<Node> nodes = uids.stream().map(Node::new).toList();
        long key = 0;
        for (int round = 0; round < 4 * size + 4; round++) {
            for (Node node : nodes) {
                node.ledger.await(new QuotaKey(node.account, key++), results::add, counts(), nowNanos);
            }
            runRound(nodes, uids);
        }

        assertThat(results).hasSizeGreaterThan(4 * size * size).doesNotContain(QuotaCredit.WAIT, QuotaCredit.DENIED);
        assertThat(QuotaGrants.decode(log.grants).byUid().keySet()).isEqualTo(uids);
    }

    /** Each node takes one step. */
    private void runRound(List<Node> nodes, Set<Long> uids) {
        List<Runnable> replies = new ArrayList<>();
        for (Node node : nodes) {
            node.ledger.tick(nowNanos);
            node.ledger.next(counts(), nodes.size(), nowNanos, 0).ifPresent(step -> {
                QuotaGrants grants = QuotaGrants.decode(log.grants);
                replies.add(
                        step instanceof QuotaLedger.Write write
                                ? log.apply(node.ledger, QuotaRows.command(write))
                                : () -> node.ledger.onGrants(grants, uids, nowNanos));
            });
        }
        nowNanos += ROUND_NANOS;
        replies.forEach(Runnable::run);
    }

    private QuotaCredit.Counts counts() {
        return new QuotaCredit.Counts() {
            @Override
            public long index() {
                return Math.min(copiedIndex, log.index);
            }

            @Override
            public long count(QuotaAccount account, long id) {
                return log.count(id, index());
            }
        };
    }
}
