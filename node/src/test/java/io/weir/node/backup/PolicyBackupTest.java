package io.weir.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.log.Table;
import io.weir.node.policystate.BoundedRecords;
import io.weir.node.policystate.ClusterPolicyStates;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.ClusterRecords;
import io.weir.policy.api.ClusterRecords.Claim;
import io.weir.policy.api.ClusterState;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class PolicyBackupTest {
    private static final int VALUE_BYTES = 200 << 10;
    private static final int SAVED = 8;
    private static final byte[] KEY = {1};

    private record Named(String name) implements Policy {}

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Test
    void aRestoreAddsWhatIsMissingAndFreesNothing(@TempDir Path folder) {
        try (InProcessCluster cluster = InProcessCluster.of(1, folder)) {
            ClusterLog log = ClusterLog.get(cluster.system(0));
            TableBackup backup = new TableBackup(log, () -> GatewayConfig.EMPTY, Runnable::run);
            ClusterState state = new ClusterPolicyStates(
                            cluster.system(0), FakePorts.NO_LIMITS, InstantSource.system(), folder)
                    .of(new Named("p"));
            long room = (SAVED + 2L) * (VALUE_BYTES + ClusterRecords.OVERHEAD_BYTES);
            ClusterRecords records =
                    state.records(new ClusterRecords.Terms(Duration.ofHours(1), VALUE_BYTES, room, room));
            Instant end = Instant.now().plusSeconds(3600);
            String spend = Table.expiring("spend", end.getEpochSecond());
            for (int i = 0; i < SAVED; i++) {
                result(((Claim) result(records.claim("o", "saved-" + i, KEY))).complete(new byte[VALUE_BYTES]));
            }
            result(state.put("saved", "old", end));
            result(state.put("changed", "old", end));
            result(result(state.reserve("sum", 9, 10, end)).orElseThrow().settle(7));
            assertThat(result(state.raise("balance", 25, end, "payment"))).isTrue();
            // Its node may give it back after the backup.
            result(state.reserve("sum", 2, 10, end));
            result(log.writeRows(put(spend, Row.counts(5, 1, 0, 0, 0, 0, 0, 9)), ClusterLog.TIMEOUT));

            List<TablePage> pages = new ArrayList<>();
            try (SavedState saved =
                    SavedState.of(result(CoreLog.get(cluster.system(0)).fix()))) {
                // What changes while the pages are read is in none of them.
                result(state.put("saved", "too late", end));
                result(log.writeRows(put(spend, Row.counts(99)), ClusterLog.TIMEOUT));
                for (String table : result(log.tableNames())) {
                    result(log.writeRows(Command.of(Rows.of(table, Rows.Op.DROP, List.of())), ClusterLog.TIMEOUT));
                }
                for (String table : saved.tables()) {
                    byte[] from = Row.NONE;
                    do {
                        pages.add(saved.page(table, from));
                        from = pages.getLast().until();
                    } while (from.length > 0);
                }
            }
            assertThat(pages).allMatch(TablePage::intact);
            assertThat(pages)
                    .filteredOn(page -> page.table().equals(BoundedRecords.TABLE))
                    .hasSize(2);

            result(records.claim("o", "later", KEY));
            Claim again = (Claim) result(records.claim("o", "saved-0", KEY));
            result(state.put("changed", "new", end));
            result(state.claim("later", end));
            // What a node holds during the restore counts on top of the backup.
            ClusterState.Reservation running =
                    result(state.reserve("sum", 1, 10, end)).orElseThrow();
            result(log.writeRows(put(spend, Row.counts(2, 3)), ClusterLog.TIMEOUT));
            pages.forEach(page -> backup.restore(page, () -> StoredConsumers.NONE.withdrawnRows(_ -> false), true));
            assertThat(result(records.get("o", "saved-1"))).isEmpty();

            for (int repeated = 0; repeated < 2; repeated++) {
                pages.forEach(
                        page -> backup.restore(page, () -> StoredConsumers.NONE.withdrawnRows(_ -> false), false));
            }

            assertThat(result(records.get("o", "later"))).isPresent();
            assertThat(result(again.renew())).isTrue();
            for (int i = 1; i < SAVED; i++) {
                assertThat(result(records.get("o", "saved-" + i)).orElseThrow().value())
                        .hasSize(VALUE_BYTES);
            }
            assertThat(result(records.claim("o", "last", KEY))).isInstanceOf(Claim.class);
            assertThat(result(records.claim("o", "too many", KEY))).isInstanceOf(ClusterRecords.Full.class);
            assertThat(result(state.raise("balance", 25, end, "payment")))
                    .as("a repeated top-up")
                    .isFalse();
            assertThat(result(state.get("saved"))).contains("old");
            assertThat(result(state.get("changed"))).contains("new");
            assertThat(result(state.claim("later", end))).isFalse();
            assertThat(result(state.reserve("sum", 3, 10, end))).isEmpty();
            result(running.settle(0));
            assertThat(result(state.reserve("sum", 4, 10, end))).isEmpty();
            assertThat(result(state.reserve("sum", 3, 10, end))).isPresent();
            assertThat(result(log.get(spend, List.of(KEY))).rows().getFirst().value())
                    .isEqualTo(Row.counts(5, 3, 0, 0, 0, 0, 0, 9));
        }
    }

    @Test
    void aTruncatedRecordIsNotIntact() {
        byte[] rows = Row.pack(List.of(new Row(new byte[24], new byte[5])));

        assertThat(new TablePage(BoundedRecords.TABLE, Row.NONE, Row.NONE, rows).intact())
                .isFalse();
    }

    private static Command put(String table, byte[] value) {
        return Command.of(Rows.of(table, Rows.Op.PUT, List.of(new Row(KEY, value))));
    }
}
