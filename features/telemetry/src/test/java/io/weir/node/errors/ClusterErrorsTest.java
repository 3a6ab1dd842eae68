package io.weir.node.errors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.errors.ClusterErrors.Action;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.NodeResources;
import io.weir.node.support.RecordTexts;
import io.weir.node.telemetry.SampleExchange;
import io.weir.node.testkit.Allocations;
import io.weir.node.testkit.DamageTrials;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.MemoryEntries;
import io.weir.node.testkit.TestErrors;
import io.weir.node.testkit.TestUsage;
import io.weir.protocol.admin.ErrorsReport;
import io.weir.protocol.admin.ErrorsReport.Group;
import io.weir.protocol.http.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterErrorsTest {
    @TempDir
    Path folder;

    private final AtomicLong now = new AtomicLong(1_800_000_000_000L);
    private final AtomicLong revision = new AtomicLong(3);
    private final LocalCalls callsOfA = new LocalCalls("a");
    private final MemoryEntries log = new MemoryEntries();
    private final List<ClusterErrors> opened = new ArrayList<>();
    private ClusterErrors a;
    private ClusterErrors b;

    @BeforeEach
    void start() {
        a = open(callsOfA);
        b = open(callsOfA.join("b"));
    }

    @AfterEach
    void stop() {
        opened.forEach(ClusterErrors::close);
    }

    private ClusterErrors open(LocalCalls calls) {
        ClusterErrors node = TestErrors.open(
                folder.resolve(calls.self()), calls, log, () -> Instant.ofEpochMilli(now.get()), revision::get);
        opened.add(node);
        return node;
    }

    private void fail(ClusterErrors node, String consumer, int times) {
        Consumer<ExchangeRecord> loop = node.forLoop();
        for (int i = 0; i < times; i++) {
            now.addAndGet(10);
            loop.accept(TestUsage.request("orders", consumer, 502, 1));
        }
    }

    private static List<Group> groups(ClusterErrors node, long from, long to) {
        return node.list(new ClusterErrors.Query(
                        Set.of(), Set.of(), "", "", "", Instant.ofEpochMilli(from), Instant.ofEpochMilli(to), 1000))
                .toCompletableFuture()
                .join()
                .groups();
    }

    private static List<Group> groups(ClusterErrors node) {
        return groups(node, 0, Long.MAX_VALUE);
    }

    private static ErrorsReport.Detail change(ClusterErrors node, Action action, Duration length) {
        return node.change(groups(node).getFirst().id(), action, "ann", "", length)
                .toCompletableFuture()
                .join()
                .orElseThrow();
    }

    @Test
    void aShortageOfTheNodeNamesNoEndpoint() {
        Consumer<ExchangeRecord> loop = a.forLoop();
        Problem ofBackend = Problem.of(503, "overloaded", "Too many requests are waiting");
        for (Problem problem : List.of(NodeResources.LOW_MEMORY, NodeResources.LOW_SOCKETS, ofBackend)) {
            ExchangeRecord exchange = TestUsage.request("orders", "", 503, 1);
            exchange.endpoint = SampleExchange.endpoint(new EndpointStatuses(), "orders", "b:80");
            exchange.problem = problem;
            exchange.problemType = problem.type();
            loop.accept(exchange);
        }
        assertThat(groups(a))
                .map(group -> group.cause() + "|" + group.endpoint())
                .containsExactlyInAnyOrder(
                        "The node is low on memory|", "The node is low on sockets|", ofBackend.title() + "|b:80");
    }

    @Test
    void anEdgeNodeReportsAndChangesThroughACoreNode() {
        LocalCalls calls = callsOfA.join("edge");
        ClusterErrors edge = open(calls);
        fail(b, "acme", 30);
        fail(edge, "zeta", 12);
        ErrorsReport.Detail detail = change(edge, Action.MUTE, Duration.ofHours(1));
        assertThat(detail.group()).extracting("count", "state").containsExactly(42L, "muted");
        assertThat(detail.missing()).isEmpty();
        assertThat(edge.find(detail.group().id()).toCompletableFuture().join()).contains(detail);
        assertThat(edge.find("none").toCompletableFuture().join()).isEmpty();

        calls.reachable(false);
        assertThat(groups(edge)).as("its own errors only").map(Group::count).containsExactly(12L);
        calls.reachable(true);
        fail(edge, "zeta", 1);
        edge.handOver().toCompletableFuture().join();
        calls.remove();
        assertThat(groups(a)).map(Group::count).containsExactly(43L);
    }

    @Test
    void groupsAreTheSameEverywhereAndOutliveNodes() {
        fail(a, "acme", 30);
        fail(b, "zeta", 12);
        ErrorsReport.Detail detail = change(b, Action.COMMENT, Duration.ZERO);
        assertThat(a.find(detail.group().id()).toCompletableFuture().join()).contains(detail);
        assertThat(detail.samples())
                .as("ten of the busy consumer, and the last of the other")
                .hasSize(11);
        assertThat(detail.of("acme").samples()).hasSize(1);
        assertThat(detail.of("acme").group().consumers().getFirst())
                .extracting("consumer", "count")
                .containsExactly("acme", detail.of("acme").group().countOfConsumer());
        assertThat(detail.group().minutes()).hasSize(60).endsWith(0L, 42L);

        callsOfA.remove();
        ClusterErrors restarted = open(callsOfA.join("b"));
        fail(restarted, "zeta", 1);
        assertThat(groups(restarted).getFirst().consumers())
                .map(one -> one.consumer() + " " + one.count())
                .containsExactly("acme 30", "zeta 13");
    }

    @Test
    void aDamagedFileIsReplacedByTheCopiesOfOthers() throws IOException {
        fail(b, "", 5);
        String id = change(b, Action.COMMENT, Duration.ZERO).group().id();
        Files.writeString(folder.resolve("b/groups-" + id.charAt(0)), "damaged");
        ClusterErrors restarted = open(callsOfA.join("b"));
        fail(restarted, "", 1);
        assertThat(groups(restarted).getFirst().count()).isEqualTo(6);
    }

    @Test
    void aReportSaysThatADamagedFileHadGroups(@TempDir Path dataDir) throws IOException {
        fail(b, "", 5);
        String id = change(b, Action.COMMENT, Duration.ZERO).group().id();
        Path errors = Files.createDirectory(dataDir.resolve("errors"));
        Path file = Files.copy(folder.resolve("b/groups-" + id.charAt(0)), errors.resolve("groups-" + id.charAt(0)));
        DamageTrials.run(dataDir, file, false, check -> ErrorStore.verify(errors, check), () -> {
            new ErrorStore(errors, "b", () -> true).load(now.get());
            ErrorStore restarted = new ErrorStore(errors, "b", () -> true);
            restarted.load(now.get());
            boolean exact = restarted
                    .groups()
                    .anyMatch(
                            group -> group.detail(now.get(), List.of()).group().count() == 5);
            assertThat(restarted.groups()).hasSize(exact ? 1 : 0);
            assertThat(restarted.warnings(now.get())).hasSize(exact ? 0 : 1);
            return exact;
        });
    }

    @Test
    void regressionNamesTheRevisionEvenIfTheNodeMissedTheResolve() {
        open(callsOfA.join("c"));
        fail(b, "", 1);
        callsOfA.reachable(false);
        assertThat(change(b, Action.RESOLVE, Duration.ZERO).missing()).containsExactly("a");
        revision.set(4);
        fail(a, "", 1);
        revision.set(5);
        fail(a, "", 1);
        callsOfA.reachable(true);

        assertThat(groups(b))
                .isEqualTo(groups(a))
                .singleElement()
                .extracting(Group::state, Group::revision)
                .containsExactly("regressed", 4L);
        assertThat(change(a, Action.RESOLVE, Duration.ZERO).group().state()).isEqualTo("resolved");
    }

    @Test
    void aMuteOutlastsErrorsAndCommentsUntilItsEnd() {
        fail(a, "", 1);
        change(a, Action.MUTE, Duration.ofHours(1));
        for (int i = 0; i < 26; i++) {
            change(b, Action.COMMENT, Duration.ZERO);
        }
        fail(b, "", 9);
        assertThat(groups(a).getFirst().state()).isEqualTo("muted");
        now.addAndGet(3_600_000);
        assertThat(groups(a).getFirst().state()).isEqualTo("open");
        now.addAndGet(Duration.ofDays(30).toMillis());
        assertThat(groups(a)).isEmpty();
    }

    @Test
    void aChangeWithoutAMajorityFailsAndLeavesNoTrace() {
        fail(a, "", 1);
        log.beforeNextWrite(() -> callsOfA.reachable(false));
        assertThatThrownBy(() -> change(a, Action.RESOLVE, Duration.ZERO)).hasMessageContaining("no majority");
        callsOfA.reachable(true);
        assertThat(groups(b)).map(Group::state).containsExactly("open");
    }

    @Test
    void concurrentChangesOutliveAllCopiesOfTheirGroup() {
        fail(a, "", 1);
        String id = groups(b).getFirst().id();
        ErrorGroup.Note other = new ErrorGroup.Note(now.get(), "bob", Action.MUTE, "", 0);
        log.beforeNextWrite(() -> log.on(callsOfA)
                .replace(Map.of(), Map.of(id, RecordTexts.encode(new ErrorGroup.Notes(List.of(other))))));
        change(b, Action.COMMENT, Duration.ZERO);

        ClusterErrors empty = open(new LocalCalls("empty"));
        fail(empty, "", 1);
        ErrorsReport.Detail detail = empty.find(id).toCompletableFuture().join().orElseThrow();
        assertThat(detail.group()).extracting("count", "state").containsExactly(1L, "muted");
        assertThat(detail.activity()).extracting("by").containsExactly("bob", "ann");
    }

    @Test
    void notesExpireWithTheirGroup() {
        fail(a, "", 1);
        change(a, Action.MUTE, Duration.ZERO);
        now.addAndGet(Duration.ofDays(31).toMillis());
        assertThat(List.of(groups(a), groups(b))).allMatch(List::isEmpty);
        fail(a, "", 1);
        assertThat(groups(a)).map(Group::state).containsExactly("open");

        now.addAndGet(Duration.ofDays(31).toMillis());
        a.forLoop().accept(TestUsage.request("other", "", 502, 1));
        String id = change(a, Action.RESOLVE, Duration.ZERO).group().id();
        assertThat(log.texts()).containsOnlyKeys(id);
    }

    @Test
    void aPeriodSelectsOnlyGroupsWithErrorsInIt() {
        long start = now.get();
        for (int i = 0; i < 3; i++) {
            fail(a, "", 1);
            now.addAndGet(600_000);
        }
        assertThat(groups(b, start + 120_000, start + 300_000)).isEmpty();
        assertThat(groups(b, start + 540_000, start + 660_000)).hasSize(1);
    }

    @Test
    void aFloodOfRejectionsIsBoundedAndDisplacesNoFailure() {
        fail(a, "acme", 1);
        Consumer<ExchangeRecord> loop = a.forLoop();
        for (int i = 0; i < 2000; i++) {
            ExchangeRecord denied = TestUsage.request("route-" + i, "consumer-" + i, 429, 1);
            denied.problemType = "rate-limited";
            now.incrementAndGet();
            loop.accept(denied);
        }
        List<Group> groups = groups(b);
        assertThat(groups).hasSize(1 + ErrorStore.MAX_REJECTIONS).isEqualTo(groups(a));
        assertThat(groups.get(0).status()).isEqualTo(502);
        assertThat(groups.get(1)).extracting(Group::type, Group::count).containsExactly("(other)", 2000L - 512);
        assertThat(groups.get(1).consumers()).hasSize(ErrorGroup.MAX_CONSUMERS + 1);
    }

    @Test
    void aLoopDropsItsCellsSomeSecondsAfterAChangeOfTheConfiguration() {
        Queue<ErrorCollector.Cell> created = new ArrayDeque<>();
        ErrorCollector loop = new ErrorCollector("a", InstantSource.system(), revision::get, created::add);
        ExchangeRecord failed = TestUsage.request("orders", "acme", 502, 1);
        loop.accept(failed);
        failed.endNanos += Duration.ofMinutes(1).toNanos();
        loop.accept(failed);
        assertThat(created).hasSize(1);

        revision.incrementAndGet();
        loop.accept(failed);
        assertThat(created).hasSize(2);

        revision.incrementAndGet();
        loop.accept(failed);
        assertThat(created).as("too soon after the last time").hasSize(2);
    }

    @Test
    void repeatedErrorsAllocateNothing() {
        Queue<ErrorCollector.Cell> changed = new ArrayDeque<>();
        ErrorCollector loop = new ErrorCollector("a", InstantSource.system(), revision::get, changed::add);
        ExchangeRecord failed = TestUsage.request("orders", "acme", 502, 1);
        assertThat(Allocations.leastOf(() -> {
                    for (int i = 0; i < 10_000; i++) {
                        loop.accept(failed);
                    }
                }))
                .isLessThan(1000);
        assertThat(changed).hasSize(1);
    }

    @Test
    void countsTheDenialsOfALimitInAWindow() {
        for (String policy : List.of("tight", "tight", "wide", "tight")) {
            ExchangeRecord denied = TestUsage.request("orders", "of-" + policy, 429, 1);
            denied.problemType = "rate-limited";
            denied.deniedBy(policy);
            now.addAndGet(60_000);
            a.forLoop().accept(denied);
        }
        a.handOver().toCompletableFuture().join();
        assertThat(b.limited("tight", Duration.ofMinutes(2))
                        .toCompletableFuture()
                        .join())
                .isEqualTo(new ClusterErrors.Denials(2, List.of("of-tight")));
        assertThat(b.limited("", Duration.ofMinutes(2)).toCompletableFuture().join())
                .isEqualTo(new ClusterErrors.Denials(3, List.of("of-tight", "of-wide")));
        assertThat(b.limited("", Duration.ofSeconds(1))
                        .toCompletableFuture()
                        .join()
                        .consumers())
                .containsExactly("of-tight");
    }

    @Test
    void aConsumerMatchesOnlyInThePeriodOfItsOwnErrors() {
        fail(a, "earlier", 1);
        Instant from = Instant.ofEpochMilli(now.addAndGet(60_000));
        groups(a);
        fail(a, "later", 1);
        assertThat(Stream.of("earlier", "later")
                        .filter(name -> !b.list(new ClusterErrors.Query(
                                        Set.of(), Set.of(), "", "", name, from, from.plusSeconds(60), 10))
                                .toCompletableFuture()
                                .join()
                                .groups()
                                .isEmpty()))
                .containsExactly("later");
        ErrorsReport.Group group = groups(a).getFirst();
        assertThat(group.consumers())
                .containsExactly(
                        new ErrorsReport.Affected("earlier", 1, group.first()),
                        new ErrorsReport.Affected("later", 1, group.last()));
    }

    @Test
    void aLimitIncludesItsPlans() {
        for (String policy : List.of("plan", "plan/free", "plan/gold", "planned")) {
            ExchangeRecord denied = TestUsage.request("orders", "acme", 429, 1);
            denied.problemType = "rate-limited";
            denied.deniedBy(policy);
            a.forLoop().accept(denied);
        }
        assertThat(Stream.of("plan", "plan/free")
                        .map(name -> a.limited(name, Duration.ofMinutes(1))
                                .toCompletableFuture()
                                .join()
                                .count()))
                .containsExactly(3L, 1L);
    }

    @Test
    void neighbouringPeriodsCountEachErrorOnce() {
        Instant start = Instant.ofEpochMilli(now.get());
        for (int minute = 0; minute < 3; minute++) {
            fail(a, "acme", 1);
            groups(a);
            now.addAndGet(60_000);
        }
        List<Instant> ends = List.of(start.minusSeconds(60), start, start.plusSeconds(61), start.plusSeconds(600));
        assertThat(Stream.of(0, 1, 2)
                        .map(i -> a
                                .list(new ClusterErrors.Query(
                                        Set.of(), Set.of(), "", "", "", ends.get(i), ends.get(i + 1), 10))
                                .toCompletableFuture()
                                .join()
                                .groups()
                                .stream()
                                .map(Group::countInPeriod)
                                .toList()))
                .containsExactly(List.of(), List.of(1L), List.of(2L));
    }
}
