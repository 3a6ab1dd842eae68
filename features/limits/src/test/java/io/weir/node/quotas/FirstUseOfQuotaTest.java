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
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All nodes begin to use a quota at once, as after an import of upgrades, and race for its credit on a log that is slow. */
final class FirstUseOfQuotaTest {
    /** A request gets 503 in its fifth round. */
    private static final long ROUND_NANOS = 900_000_000;

    private final QuotaLogModel log = new QuotaLogModel();
    private final List<Long> results = new ArrayList<>();
    private long nowNanos;

    private record Node(QuotaLedger ledger, QuotaAccount account) {}

    @ParameterizedTest
    @ValueSource(ints = {3, 9, 25})
    void noRequestWaitsUntilItsNodeHasWonTheRace(int size) {
        Set<Long> uids = LongStream.rangeClosed(1, size).boxed().collect(Collectors.toSet());
        List<Node> nodes = uids.stream()
                .map(uid -> new Node(
                        new QuotaLedger(uid, late -> late >= 0),
                        new QuotaAccount(1, 1_000_000, 1, false, Long.MAX_VALUE / 2, "~quota")))
                .toList();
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
                return log.index;
            }

            @Override
            public long count(QuotaAccount account, long id) {
                return log.count(id, log.index);
            }
        };
    }
}
