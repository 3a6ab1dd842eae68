package io.weir.node.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class UnsentCountsTest {
    @Test
    void theNextStartWritesEachBatchOnceWhetherOrNotItHadArrived(@TempDir Path folder) throws IOException {
        Path usage = Files.createDirectory(folder.resolve("usage"));
        Instant now = Instant.parse("2127-04-01T00:00:00Z");
        try (InProcessCluster cluster = InProcessCluster.of(1, folder, ClusterLog::get)) {
            ClusterLog log = ClusterLog.get(cluster.system(0));
            log.whenCaughtUp().toCompletableFuture().join();
            PlanCounts.Additions counts = new PlanCounts.Additions();
            counts.use(LocalDate.of(2127, 4, 1), "acme", "gold", 1, 100);
            Rows rows = counts.rows().getFirst();

            UnsentCounts first = new UnsentCounts(usage, log);
            Command arrived = first.withReceipt(Command.of(rows));
            log.writeRows(arrived, ClusterLog.PATIENCE).toCompletableFuture().join();
            first.save(arrived);
            first.save(first.withReceipt(Command.of(rows)));
            DailyUsage second = new DailyUsage(usage, log, () -> now);
            second.add(
                    new UsageTable.Key("", "r", "", "", "acme", "GET", "2xx", "", "forwarded"),
                    "gold",
                    7,
                    0,
                    0,
                    1,
                    now.getEpochSecond());
            second.close();

            // Both have read the files, as if the first had crashed before it could delete them.
            for (DailyUsage next :
                    List.of(new DailyUsage(usage, log, () -> now), new DailyUsage(usage, log, () -> now))) {
                assertThat(next.flush().join()).isTrue();
                assertThat(next.hasPending()).isFalse();
            }

            assertThat(log.scan(rows.table(), new byte[] {'a'}, 2)
                            .toCompletableFuture()
                            .join())
                    .map(row -> PlanCounts.of(row.value()).units())
                    .containsExactly(207L);
            assertThat(usage).isEmptyDirectory();
        }
    }

    /** The process ends at any point: with batches in the log, under way, in files, and only in a ring that has wrapped. */
    @Test
    void aKilledProcessLosesNoUnitAndBillsNoneTwice(@TempDir Path folder) throws IOException {
        Instant now = Instant.parse("2127-04-01T00:00:00Z");
        GatewayConfig billed = ConfigReader.read("""
                weir: 1
                policies: [{ name: k, authenticate: { any-of: [{ api-key: { header: K } }] } }]
                routes: [{ name: r, policies: [k], respond: { status: 200 } }]
                plans: [{ name: gold, routes: r, price: { unit: 1 } }]
                """, "weir.yaml").orThrow();
        try (InProcessCluster cluster = InProcessCluster.of(1, folder, ClusterLog::get)) {
            ClusterLog log = ClusterLog.get(cluster.system(0));
            log.whenCaughtUp().toCompletableFuture().join();
            Random random = new Random(Seeds.ofCommit());
            long total = 0;
            for (int round = 0; round < 30; round++) {
                Path usage = Files.createDirectory(folder.resolve("usage-" + round));
                Path disk = Files.createDirectory(folder.resolve("disk-" + round));
                DailyUsage killed = new DailyUsage(usage, log, () -> now, 2_048);
                List<DailyUsage.Billing> loops = List.of(killed.newBilling(), killed.newBilling());
                killed.prepare(billed);
                killed.activate(billed);
                if (random.nextBoolean()) {
                    total += request(loops, random, now);
                    Await.until(() -> "all is written", () -> killed.flush().join() && !killed.hasPending());
                }
                CompletableFuture<Boolean> underWay;
                // The lock keeps the replies of the log back, as a cut does.
                synchronized (killed) {
                    total += request(loops, random, now) + 1;
                    underWay = killed.flush();
                    assertThat(loops.get(0).record("acme", loops.get(0).withPrice("gold"), 1))
                            .isPositive();
                    for (Path file : filesOf(usage)) {
                        Files.copy(file, disk.resolve(file.getFileName()));
                    }
                    killed.close();
                    for (Path file : filesOf(usage)) {
                        Files.delete(file);
                    }
                }
                underWay.join();

                assertThat(new DailyUsage(disk, log, () -> now).flush().join()).isTrue();
                assertThat(disk).isEmptyDirectory();
                List<Row> rows = log.scan(PlanCounts.table(YearMonth.of(2127, 4)), new byte[] {'a'}, 3)
                        .toCompletableFuture()
                        .join();
                assertThat(PlanCounts.of(rows.get(0).value()).unitsAtPrice()).isEqualTo(total);
                assertThat(PlanCounts.of(rows.get(1).value()).units()).isEqualTo(total);
            }
        }
    }

    private static List<Path> filesOf(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }

    /** Returns the units of up to four times as many requests as a ring holds. */
    private static long request(List<DailyUsage.Billing> loops, Random random, Instant now) {
        UsageTable.Key key = new UsageTable.Key("", "r", "", "", "acme", "GET", "2xx", "", "forwarded");
        long total = 0;
        for (int left = random.nextInt(200); left > 0; left--) {
            DailyUsage.Billing loop = loops.get(random.nextInt(loops.size()));
            long units = 1L + random.nextInt(9);
            long position = loop.record("acme", loop.withPrice("gold"), units);
            assertThat(position).as("the ring has room").isPositive();
            loop.add(key, loop.withPrice("gold"), units, 0, 0, 1, now.getEpochSecond(), position);
            total += units;
        }
        return total;
    }
}
