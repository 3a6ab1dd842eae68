package io.weir.node.usage;

import static io.weir.node.testkit.TestUsage.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.support.Quarantine;
import io.weir.node.support.Worker;
import io.weir.node.testkit.Damage;
import io.weir.node.testkit.DamageTrials;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.usage.ClusterUsage.Dimension;
import io.weir.node.usage.ClusterUsage.Query;
import io.weir.node.usage.ClusterUsage.Selection;
import io.weir.node.usage.ClusterUsage.Step;
import io.weir.protocol.admin.UsageReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ClusterUsageTest {
    private static final Instant START = Instant.parse("2026-12-01T00:00:00Z");

    @TempDir
    private Path folder;

    private final LocalCalls network = new LocalCalls("none");
    private final List<ClusterUsage> opened = new ArrayList<>();
    private volatile Instant now = START;
    private long maxBytes = 1L << 30;

    private record Node(LocalCalls calls, ClusterUsage usage, Consumer<ExchangeRecord> loop) {}

    private Node start(String name) throws IOException {
        network.remove();
        LocalCalls calls = network.join(name);
        ClusterUsage usage = new ClusterUsage(
                folder.resolve(name), maxBytes, calls, () -> now, Optional.empty(), ConsumerKeys.NONE, "");
        opened.add(usage);
        return new Node(calls, usage, usage.forLoop());
    }

    @AfterEach
    void stop() {
        opened.forEach(ClusterUsage::close);
    }

    private UsageReport report(Node node, Dimension... by) {
        return since(node, START, by);
    }

    private UsageReport since(Node node, Instant from, Dimension... by) {
        return node.usage
                .report(new Query(from, now.plusSeconds(3600), Selection.of(Map.of(), by), Optional.empty(), false))
                .toCompletableFuture()
                .join();
    }

    private UsageReport withCrashes(Node node) {
        return node.usage
                .reportWithCrashes(
                        new Query(START, now.plusSeconds(3600), Selection.of(Map.of()), Optional.empty(), false))
                .toCompletableFuture()
                .join();
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "edge-1", "far"})
    void aNodeThatWasOnlyCutOffIsMissingAndNeverListedAsCrashed(String name) throws IOException {
        Node witness = start("a");
        Node cutOff = start(name);
        witness.usage.onLost(name, cutOff.calls.cutOff(), now);
        cutOff.loop.accept(request("r", "", 200, 1));

        assertThat(withCrashes(witness).missing()).containsExactly(name);
        assertThat(withCrashes(witness).crashes()).isEmpty();

        cutOff.calls.rejoin();
        UsageReport after = withCrashes(witness);
        assertThat(after.total().requests()).isEqualTo(1);
        assertThat(after.missing()).isEmpty();
        assertThat(after.crashes()).isEmpty();

        cutOff.calls.remove();
        witness.usage.close();
        assertThat(withCrashes(start("a")).crashes()).as("after a restart").isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSilentNodeHasCrashedIfAnotherProcessOrNoneReturns(boolean returns) throws IOException {
        Node witness = start("a");
        witness.usage.onLost("b", start("b").calls.cutOff(), now);

        if (returns) {
            start("b");
        } else {
            witness.calls.forget("b");
        }

        assertThat(withCrashes(witness).missing()).isEmpty();
        assertThat(withCrashes(witness).crashes())
                .extracting(crash -> crash.node())
                .containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void everyNodeCountsEachRequestOnceThroughCrashesAndCompaction(int seed) throws IOException {
        Random random = new Random(seed);
        List<Node> nodes = new ArrayList<>(List.of(start("a"), start("b"), start("c")));
        List<Instant> sent = new ArrayList<>();
        for (int round = 0; round < 40; round++) {
            now = now.plusSeconds(random.nextInt(new int[] {30, 300, 9_000, 200_000, 4_000_000}[random.nextInt(5)]));
            for (int i = 0; i < 3; i++) {
                nodes.get(random.nextInt(3))
                        .loop
                        .accept(request("r", "c" + random.nextInt(4), 200, 1 + random.nextInt(99)));
                sent.add(now);
            }
            nodes.forEach(node -> node.usage.compact().join());
            Instant from = sent.get(random.nextInt(sent.size()));
            UsageReport first = since(nodes.get(0), from, Dimension.CONSUMER);
            assertThat(first.total().requests())
                    .isEqualTo(sent.stream()
                            .filter(time -> !time.isBefore(Instant.parse(first.from())))
                            .count());
            int victim = random.nextInt(3);
            Node dead = nodes.remove(victim);
            nodes.forEach(
                    node -> assertThat(since(node, from, Dimension.CONSUMER)).isEqualTo(first));
            dead.calls.remove();
            nodes.add(start(random.nextInt(10) == 0 ? "empty-" + round : dead.calls.self()));
            assertThat(report(nodes.get(2)).total().requests()).isEqualTo(sent.size());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 200})
    void aRestoreCountsEachRequestOnceAtAnyAge(int days) throws IOException {
        Node source = start("a");
        Node edge = start("edge-1");
        for (int minute : new int[] {0, 70, 71}) {
            now = START.plusSeconds(60L * minute);
            edge.loop.accept(request("r", "", 200, 1));
            report(source);
            source.usage.compact().join();
        }
        edge.loop.accept(request("r", "", 200, 1));
        List<ClusterUsage.Counts> saved = source.usage.export().toCompletableFuture().join().periods().stream()
                .flatMap(period -> period.get().toCompletableFuture().join().stream())
                .toList();
        source.calls.remove();
        edge.calls.remove();

        now = now.plus(Duration.ofDays(days));
        Node target = start("b");
        for (int round = 0; round < 2; round++) {
            target.usage.restore(saved).toCompletableFuture().join();
            target.usage.compact().join();
            assertThat(report(target).total().requests()).isEqualTo(4);
        }
        assertThat(report(start("c")).total().requests()).isEqualTo(4);
    }

    @Test
    void aMinuteKeepsFewRowsOnlyWhileThereAreTooManyConsumers() throws IOException {
        UsageTable minute = new UsageTable();
        List<Integer> kept = new ArrayList<>();
        for (int consumers : List.of(200_000, 200_000, 20_000, 20_000)) {
            minute = minute.nextMinute();
            for (int request = 0; request < 200_000; request++) {
                minute.add(
                        new UsageTable.Key("", "r", "", "", "c" + request % consumers, "GET", "2xx", "", "local"),
                        false,
                        0,
                        0,
                        1,
                        1,
                        0);
            }
            Set<String> names = new HashSet<>();
            UsageTable.read(minute.encode(), true).forEach((key, _) -> names.add(key.consumer()));
            kept.add(names.size());
        }
        assertThat(kept.subList(0, 3)).allMatch(count -> count <= 3 * UsageTable.CROWDED_ROWS);
        assertThat(kept.get(3)).isEqualTo(20_000);
    }

    @Test
    void anEdgeNodeKeepsNoCopiesReportsEverythingAndHandsOver() throws IOException {
        Node core = start("a");
        Node edge = start("edge-1");
        Node other = start("edge-2");
        for (Node node : List.of(core, edge, other)) {
            node.loop.accept(request("r", "", 200, 1));
        }
        Query query = new Query(
                START,
                START.plusSeconds(7200),
                Selection.of(Map.of(Dimension.ROUTE, "r"), Dimension.STATUS),
                Optional.of(ClusterUsage.Step.HOUR),
                true);
        UsageReport atEdge = edge.usage.report(query).toCompletableFuture().join();
        assertThat(atEdge.total().requests()).isEqualTo(3);
        assertThat(atEdge)
                .isEqualTo(core.usage.report(query).toCompletableFuture().join());
        assertThat(atEdge)
                .isEqualTo(edge.usage.stored(query).toCompletableFuture().join());
        assertThat(files("edge-1")).hasSize(1);

        other.loop.accept(request("r", "", 200, 1));
        assertThat(other.usage.handOver().toCompletableFuture().join()).isEmpty();
        other.calls.remove();
        assertThat(report(edge).total().requests()).isEqualTo(4);

        core.calls.reachable(false);
        assertThat(report(edge).total().requests()).isOne();
        assertThat(report(edge).missing()).containsExactly("a");
    }

    @Test
    void countsThatTheDiskDoesNotTakeAreReportedAndWrittenLater() throws IOException {
        Node a = start("a");
        Node b = start("b");
        Files.delete(folder.resolve("a"));
        for (int count = 1; count <= 2; count++) {
            a.loop.accept(request("r", "", 200, 1));
            b.loop.accept(request("r", "", 200, 1));
            for (Node node : List.of(a, b)) {
                assertThat(report(node).total().requests()).isEqualTo(2L * count);
                assertThat(report(node).missing()).isEmpty();
            }
        }
        Files.createDirectory(folder.resolve("a"));
        a.usage.compact().join();
        assertThat(files("a")).hasSize(2);
        b.calls.remove();
        a.calls.remove();
        assertThat(report(start("a")).total().requests()).isEqualTo(4);
    }

    @Test
    void theOlderFileStaysUntilTheNewerCountsAreWritten() throws IOException {
        Node a = start("a");
        a.loop.accept(request("r", "", 200, 1));
        report(a);
        Path older;
        try (var files =
                Files.list(folder.resolve("a")).filter(file -> file.toString().endsWith(".usage1"))) {
            older = files.findFirst().orElseThrow();
        }
        Path obstacle = Files.createDirectory(Path.of(older.toString().replace("-1.usage1", "-2.usage1.new")));
        a.loop.accept(request("r", "", 200, 1));
        assertThat(report(a).total().requests()).isEqualTo(2);
        assertThat(older).exists();
        Files.delete(obstacle);
        a.usage.compact().join();
        assertThat(older).doesNotExist();
        assertThat(files("a")).hasSize(1);
    }

    @Test
    void whatANodeHasReportedOutlivesIt() throws IOException {
        Node first = start("a");
        Node second = start("b");
        first.loop.accept(request("r", "acme", 200, 1));
        assertThat(report(first).missing()).isEmpty();
        first.calls.reachable(false);
        assertThat(report(second).total().requests()).isOne();
        assertThat(report(second).missing()).containsExactly("a");
    }

    @Test
    void percentilesAreOfAllRequestsNotAveragesOfNodes() throws IOException {
        Node fast = start("a");
        Node slow = start("b");
        for (int millis = 1; millis <= 5000; millis++) {
            (millis <= 4500 ? fast : slow).loop.accept(request("r", "", 200, millis));
        }
        UsageReport.Figures total = report(fast).total();
        assertThat(total.p50Millis()).isCloseTo(2500, withinPercentage(2));
        assertThat(total.p99Millis()).isCloseTo(4950, withinPercentage(2));
        assertThat(total.meanMillis()).isEqualTo(2500.5);
    }

    @Test
    void totalsOfConsumersAndRoutesStayExactWhenCombinationsAreMerged() throws IOException {
        Node node = start("a");
        for (int i = 0; i < 100_000; i++) {
            node.loop.accept(request("r" + i / 10_000, "c" + i % 10_000, 200, 1));
            node.loop.accept(request("busy", "big", 200, 1));
        }
        assertThat(report(node).total().requests()).isEqualTo(200_000);
        assertThat(report(node, Dimension.CONSUMER).rows().stream().skip(1))
                .hasSize(10_000)
                .allMatch(row -> row.figures().requests() == 10);
        assertThat(report(node, Dimension.ROUTE).rows().stream().skip(1))
                .hasSize(10)
                .allMatch(row -> row.figures().requests() == 10_000);
        UsageReport both = report(node, Dimension.CONSUMER, Dimension.ROUTE);
        assertThat(both.rows().getFirst().figures().requests()).isEqualTo(100_000);
        assertThat(both.merged())
                .isGreaterThan(60_000)
                .isEqualTo(both.rows().stream()
                        .filter(row -> row.key().containsValue("(other)"))
                        .mapToLong(row -> row.figures().requests())
                        .sum());
    }

    @Test
    void aDamagedFileIsFetchedAgain() throws IOException {
        Node first = start("a");
        start("b");
        first.loop.accept(request("r", "", 200, 1));
        report(first);
        for (Path file : files("a")) {
            Files.writeString(file, "not what was written");
        }
        assertThat(report(first).total().requests()).isOne();
        assertThat(report(first).lost()).isZero();
    }

    /** A stopped node with 3 requests in one minute, and 2 in the next. Returns the file of the first. */
    private Path stoppedWithTwoMinutes() throws IOException {
        Node node = start("a");
        for (int requests : new int[] {3, 2}) {
            for (int i = 0; i < requests; i++) {
                node.loop.accept(request("r", "", 200, 1));
            }
            report(node);
            now = now.plusSeconds(60);
        }
        node.usage.close();
        return files("a").stream().sorted().findFirst().orElseThrow();
    }

    @Test
    void theSumAndTheLossAddUpWhateverHappensToAFile() throws IOException {
        Path minute = stoppedWithTwoMinutes();
        Path usage = folder.resolve("a");
        for (Path file : List.of(minute, UsageInventory.file(usage))) {
            DamageTrials.run(folder, file, file.equals(minute), check -> ClusterUsage.verify(usage, check), () -> {
                List<Long> read = new ArrayList<>();
                long lost = new UsageStore(usage, maxBytes, () -> now)
                        .read(
                                0,
                                now.getEpochSecond(),
                                Step.DAY,
                                true,
                                content -> read.add(content.segment().requests()));
                assertThat(read.stream().mapToLong(requests -> requests).sum() + lost)
                        .isEqualTo(5);
                return lost == 0;
            });
        }
    }

    @Test
    void aLossOutlastsRestartsAndSumsAndReachesNewNodesAndBackups() throws IOException {
        Damage.FLIPPED_BIT.inflict(stoppedWithTwoMinutes(), 9);
        for (Duration later : List.of(Duration.ZERO, Duration.ofHours(2), Duration.ofDays(3), Duration.ofDays(100))) {
            now = now.plus(later);
            Node node = start("a");
            node.usage.compact().join();
            assertThat(report(node))
                    .returns(2L, report -> report.total().requests())
                    .returns(3L, UsageReport::lost);

            assertThat(node.usage.export().toCompletableFuture().join().crashes())
                    .extracting(UsageReport.Crash::node)
                    .contains(UsageReport.Crash.DAMAGED_DISK);
            node.usage.close();
        }
        start("a");
        assertThat(report(start("b")).lost()).isEqualTo(3);
        assertThat(new Quarantine(folder).folders()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"crashes", "counting"})
    void aDamagedNoteOfCrashesIsSetAside(String name) throws IOException {
        Path usage = Files.createDirectory(folder.resolve("usage"));
        Worker disk = new Worker("test");
        // As release 0.4.0 writes it.
        Files.writeString(usage.resolve("crashes"), "b 2026-11-30T10:00:00Z 2026-11-30T10:01:00Z\n");
        new CrashLog(usage, network, disk, () -> now).onTraffic();
        disk.stop();
        DamageTrials.run(folder, usage.resolve(name), false, check -> ClusterUsage.verify(usage, check), () -> {
            Worker restarted = new Worker("test");
            List<UsageReport.Crash> crashes = new CrashLog(usage, network, restarted, () -> now)
                    .ofAllNodes()
                    .toCompletableFuture()
                    .join();
            restarted.stop();
            assertThat(crashes).extracting(UsageReport.Crash::node).contains(network.self());
            return crashes.stream()
                    .map(UsageReport.Crash::from)
                    .toList()
                    .equals(List.of("2026-11-30T10:00:00Z", START.toString()));
        });
    }

    @Test
    void aClockThatIsSetBackLosesNothing() throws IOException {
        Node node = start("a");
        int sent = 0;
        for (int second : new int[] {10, 70, 20, 80}) {
            now = START.plusSeconds(second);
            node.loop.accept(request("r", "", 200, 1));
            assertThat(report(node).total().requests()).isEqualTo(++sent);
        }
    }

    @Test
    void theDiskLimitCostsResolutionAndOldDaysExpire() throws IOException {
        maxBytes = 3 * 10 * 4096;
        Node node = start("a");
        for (int i = 0; i < 48; i++) {
            now = START.plusSeconds(600L * i);
            node.loop.accept(request("r", "", 200, 1));
            report(node);
        }
        node.usage.compact().join();
        assertThat(files("a")).hasSize(7 + 6);
        Node again = start("a");
        UsageReport rounded = since(again, START.plusSeconds(1800));
        assertThat(rounded.from()).isEqualTo(START.toString());
        assertThat(rounded.total().requests()).isEqualTo(48);
        now = START.plus(Duration.ofDays(733));
        again.usage.compact().join();
        assertThat(files("a")).isEmpty();
    }

    @Test
    void aReaderThatStallsBoundsTheQueueAndIsReported() {
        UsageCollector collector = new UsageCollector(() -> now, Optional.empty(), "");
        UsageQueue loop = collector.forLoop(() -> {});
        UsageTable tap = collector.openTap(false);
        ExchangeRecord request = request("r", "", 200, 1);
        for (int i = 0; i < UsageQueue.MAX_WAITING + 7; i++) {
            loop.accept(request);
        }
        assertThat(collector.dropped()).isEqualTo(7);
        collector.drain();
        assertThat(tap.requests()).isEqualTo(UsageQueue.MAX_WAITING);
    }

    @Test
    void aTapHasOnlyTheRequestsWhileItIsOpen() {
        UsageCollector collector = new UsageCollector(() -> now, Optional.empty(), "");
        UsageQueue loop = collector.forLoop(() -> {});
        loop.accept(request("r", "", 200, 1));
        UsageTable tap = collector.openTap(false);
        loop.accept(request("r", "", 200, 1));
        collector.closeTap(tap);
        loop.accept(request("r", "", 200, 1));
        collector.drain();
        assertThat(tap.requests()).isOne();
    }

    private List<Path> files(String node) throws IOException {
        try (Stream<Path> files =
                Files.list(folder.resolve(node)).filter(file -> file.toString().endsWith(".usage1"))) {
            return files.toList();
        }
    }

    @Test
    void aStalledResponseCountsAsAbandoned() throws IOException {
        Node node = start("a");
        ExchangeRecord stalled = request("r", "", 200, 1);
        stalled.stalled = true;
        node.loop.accept(stalled);
        assertThat(report(node).total().abandoned()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"UPSTREAM_CLOSED, 1", "UPSTREAM_TIMEOUT, 1", "CLIENT_CLOSED, 0"})
    void aResponseThatTheBackendCutsOffIsAnError(ExchangeRecord.Reset cause, long errors) throws IOException {
        Node node = start("a");
        ExchangeRecord cut = request("r", "", 200, 1);
        cut.resetBy(cause);
        node.loop.accept(cut);
        assertThat(report(node).total().errors()).isEqualTo(errors);
        assertThat(cut.reason()).isEqualTo(errors == 0 ? null : "response-aborted");
    }
}
