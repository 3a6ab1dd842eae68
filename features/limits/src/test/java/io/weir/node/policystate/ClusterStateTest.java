package io.weir.node.policystate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.weir.config.model.Policy;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.limits.ClusterLimits;
import io.weir.node.state.PolicyStates;
import io.weir.node.state.Spending;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.usage.ClusterSpending;
import io.weir.node.usage.SpendReports;
import io.weir.policy.api.ClusterRecords;
import io.weir.policy.api.ClusterRecords.Claim;
import io.weir.policy.api.ClusterRecords.Found;
import io.weir.policy.api.ClusterState;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.LocalState;
import io.weir.protocol.admin.SpendReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same rules on three nodes, and in the test kit for plugins. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("cluster")
class ClusterStateTest {
    private volatile Instant now = Instant.now();
    private final List<PolicyStates> nodes = new ArrayList<>();
    private InProcessCluster cluster;

    private record Named(String name) implements Policy {}

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = InProcessCluster.of(
                3,
                folder,
                system -> nodes.add(new ClusterPolicyStates(
                        system, ClusterLimits.start(system), () -> now, folderOf(folder, nodes.size()))));
        IntStream.range(0, 3)
                .forEach(node -> result(ClusterLog.get(cluster.system(node)).whenCaughtUp()));
    }

    private static Path folderOf(Path folder, int node) {
        try {
            return Files.createDirectories(folder.resolve("credit-" + node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private List<ClusterState> states(boolean real, String policy) {
        return real
                ? nodes.stream().map(node -> node.of(new Named(policy))).toList()
                : Collections.nCopies(3, new LocalState(() -> now));
    }

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    /** Sixty calls at once, over all nodes. */
    private static <T> List<T> atOnce(IntFunction<CompletionStage<T>> call) {
        return IntStream.range(0, 60).mapToObj(i -> call.apply(i % 3)).toList().stream()
                .map(ClusterStateTest::result)
                .toList();
    }

    private record WithCredit(String name, double sumCredit) implements Policy {}

    @Test
    void anIdleNodeReturnsItsStandingCreditNearTheEnd() {
        Policy policy = new WithCredit("standing", 0.09);
        result(nodes.get(1).of(policy).reserve("k", 1, 1_000, Instant.MAX))
                .orElseThrow()
                .settle(1);
        Await.until(
                () -> "a third of the credit",
                () -> HeldCredit.of(cluster.system(1))
                        .list()
                        .contains(new HeldCredit.Part("budget", "standing", 0.03, 0.03)));

        Await.until(
                () -> "all the rest",
                () -> result(nodes.get(0).of(policy).reserve("k", 999, 1_000, Instant.MAX))
                        .isPresent());
    }

    private Instant inAnHour() {
        return now.plusSeconds(3600);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneClaimWinsUntilItEndsOrIsRemoved(boolean real) {
        List<ClusterState> states = states(real, "claims");
        assertThat(atOnce(node -> states.get(node).claim("k", inAnHour()))).containsOnlyOnce(true);
        assertThat(result(states(real, "other").get(0).claim("k", inAnHour()))).isTrue();
        now = inAnHour();
        assertThat(atOnce(node -> states.get(node).claim("k", inAnHour()))).containsOnlyOnce(true);
        result(states.get(1).remove("k"));
        assertThat(result(states.get(2).claim("k", Instant.MAX))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aValueIsOnAllNodesUntilItEnds(boolean real) {
        List<ClusterState> states = states(real, "values");
        String largest = "ä".repeat(ClusterState.MAX_VALUE_BYTES / 2);
        result(states.get(0).put("k", largest, inAnHour()));
        assertThat(result(states.get(1).get("k"))).contains(largest);
        assertThat(result(states.get(2).claim("k", inAnHour()))).isFalse();
        assertThatIllegalArgumentException().isThrownBy(() -> states.get(0).put("k", largest + "x", inAnHour()));
        now = inAnHour();
        assertThat(result(states.get(1).get("k"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reservationsStayWithinTheCeiling(boolean real) {
        List<ClusterState> states = states(real, "sums");
        Instant end = inAnHour();
        List<ClusterState.Reservation> granted = atOnce(node -> states.get(node).reserve("k", 10, 105, end)).stream()
                .flatMap(Optional::stream)
                .toList();
        assertThat(granted).hasSize(10);
        result(granted.get(0).settle(3));
        result(granted.get(0).settle(0));
        assertThat(result(states.get(1).reserve("k", 13, 105, end))).isEmpty();
        assertThat(result(states.get(1).reserve("k", 12, 105, end))).isPresent();
        result(granted.get(1).settle(11));
        assertThat(result(states.get(2).reserve("k", 0, 105, end)))
                .as("the sum is 106")
                .isEmpty();
        assertThat(result(states.get(2).reserve("k", 105, 105, end.plusSeconds(1))))
                .as("another period")
                .isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCeilingIsRaisedOnceForEachId(boolean real) {
        List<ClusterState> states = states(real, "prepaid");
        assertThat(result(states.get(0).reserve("k", 30, 0, Instant.MAX))).isEmpty();

        assertThat(atOnce(node -> states.get(node).raise("k", 50, Instant.MAX, "payment")))
                .containsOnlyOnce(true);
        result(result(states.get(0).reserve("k", 30, 0, Instant.MAX))
                .orElseThrow()
                .settle(25));

        assertThat(result(states.get(1).sum("k", Instant.MAX))).isEqualTo(new ClusterState.Sum(25, 25, 50));
        assertThat(result(states.get(2).reserve("k", 26, 0, Instant.MAX))).isEmpty();
    }

    @Test
    void spendingOfAllNodesIsSummedByConsumerModelAndMinute() {
        Instant start = now;
        List<ClusterSpending> all = IntStream.range(0, 3)
                .mapToObj(cluster::system)
                .map(system -> new ClusterSpending(system, ClusterCalls.start(system), ConsumerKeys.NONE, () -> start))
                .toList();
        all.get(0).add("acme", "large", new Spending.Spend(1, 10, 4, 5, 1_500_000, 0));
        all.get(1).add("acme", "small", new Spending.Spend(1, 1, 0, 1, 7, 1));
        all.get(1).add("acme-2", "large", new Spending.Spend(1, 2, 0, 2, 250_000, 0));
        LocalDate day = LocalDate.ofInstant(start, ZoneOffset.UTC);
        SpendReports.Query byModel =
                new SpendReports.Query(day, day.plusDays(1), false, true, Optional.empty(), Optional.empty(), "", 1);

        SpendReport complete = result(all.get(0).completeReport(byModel));

        assertThat(complete.missing()).isEmpty();
        assertThat(complete.total().requests()).isEqualTo(3);
        assertThat(complete.days()).containsExactly(new SpendReport.Day(day.toString(), "1.750007"));
        assertThat(result(all.get(0).report(byModel)).rows())
                .containsExactly(new SpendReport.Row("", "large", 2, 12, 4, 7, "1.75", 0));
        assertThat(result(all.get(0).since(start.minusSeconds(86_400), "acme", ""))
                        .cost())
                .isEqualTo("1.500007");
        assertThat(result(all.get(0).since(start, "", "small")).unknown()).isEqualTo(1);
        assertThat(result(all.get(0).since(start.plusSeconds(60), "", "")).requests())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLimitCountsOverAllNodes(boolean real) {
        List<ClusterState> states = states(real, "limit");
        List<ClusterState.Limit> limits = real
                ? states.stream().map(state -> state.limit(1e-4, 5)).toList()
                : Collections.nCopies(3, states.getFirst().limit(1e-4, 5));
        AtomicInteger taken = new AtomicInteger();
        Await.until(
                () -> "five tokens",
                () -> taken.addAndGet(Collections.frequency(
                                atOnce(node -> limits.get(node).take("k")), true))
                        >= 5);
        assertThat(taken).hasValue(5);
        assertThat(atOnce(node -> limits.get(node).take("k"))).containsOnly(false);
    }

    @Test
    void writesRemoveExpiredValues() {
        ClusterState state = states(true, "sweep").getFirst();
        AtomicInteger keys = new AtomicInteger();
        for (int round = 0; round < 5; round++) {
            atOnce(_ -> state.put("old-" + keys.incrementAndGet(), "v", inAnHour()));
        }
        now = inAnHour();
        Await.until(() -> "the old rows are gone", () -> {
            atOnce(_ -> state.put("new", "v", inAnHour()));
            return result(ClusterLog.get(cluster.system(0)).scan(ExpiringValues.TABLE, new byte[1], 1000))
                            .size()
                    <= 2;
        });
        assertThat(result(state.get("new"))).contains("v");
    }

    private static final byte[] FIRST = {1};

    /** Of records, whose clock passes without a step. */
    private final AtomicLong elapsedMillis = new AtomicLong();

    private final Instant recordsStart = Instant.now();
    private volatile Duration clockStep = Duration.ZERO;

    /** Room for ten claims, and for six of one owner. */
    private List<ClusterRecords> records(boolean real, String policy, int valueBytes) {
        long claim = (long) valueBytes + ClusterRecords.OVERHEAD_BYTES;
        ClusterRecords.Terms terms = new ClusterRecords.Terms(Duration.ofHours(1), valueBytes, 10 * claim, 6 * claim);
        InstantSource wall = () -> recordsStart.plusMillis(elapsedMillis.get()).plus(clockStep);
        return real
                ? IntStream.range(0, 3)
                        .mapToObj(node -> new BoundedRecords(
                                        ClusterLog.get(cluster.system(node)),
                                        wall,
                                        () -> elapsedMillis.get() * 1_000_000)
                                .of(policy, terms))
                        .toList()
                : Collections.nCopies(3, new LocalState(wall).records(terms));
    }

    private void passMinutes(long minutes) {
        elapsedMillis.addAndGet(minutes * 60_000);
    }

    private static Claim onlyClaim(List<ClusterRecords> records) {
        List<ClusterRecords.Result> results = atOnce(node -> records.get(node).claim("o", "k", FIRST));
        assertThat(results).filteredOn(Found.class::isInstance).hasSize(results.size() - 1);
        return (Claim)
                results.stream().filter(Claim.class::isInstance).findAny().orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheCurrentClaimChangesARecord(boolean real) {
        List<ClusterRecords> records = records(real, "records", ClusterRecords.MAX_VALUE_BYTES);
        Claim released = onlyClaim(records);
        assertThat(result(released.release())).isTrue();
        Claim expired = onlyClaim(records);
        passMinutes(59);
        assertThat(result(expired.renew())).isTrue();
        passMinutes(59);
        assertThat(result(records.get(1).get("o", "k")).map(Found::age)).contains(Duration.ofMinutes(59));
        passMinutes(1);
        Claim current = onlyClaim(records);

        for (Claim former : List.of(released, expired)) {
            assertThat(List.of(former.complete(new byte[2]), former.renew(), former.release()))
                    .noneMatch(ClusterStateTest::result);
        }
        passMinutes(1);
        current.renew(); // the next call does not know its result yet
        assertThat(result(current.complete(new byte[ClusterRecords.MAX_VALUE_BYTES])))
                .isTrue();
        assertThat(List.of(current.renew(), current.release())).noneMatch(ClusterStateTest::result);
        assertThat(result(records.get(2).get("o", "k")).orElseThrow().value()).hasSize(ClusterRecords.MAX_VALUE_BYTES);
        assertThat(result(records.get(2).get("other", "k"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recordsStayWithinTheirBoundsUntilTheyEnd(boolean real) {
        List<ClusterRecords> records = records(real, "bounds", 1000);
        AtomicInteger keys = new AtomicInteger();
        Function<String, ClusterRecords.Result> claim =
                owner -> result(records.get(0).claim(owner, "k" + keys.incrementAndGet(), FIRST));
        Claim first = (Claim) claim.apply("a");
        IntStream.range(0, 5).forEach(_ -> assertThat(claim.apply("a")).isInstanceOf(Claim.class));
        assertThat(claim.apply("a")).isEqualTo(ClusterRecords.Full.OWNER);
        assertThat(atOnce(node -> records.get(node).claim("b", "k" + keys.incrementAndGet(), FIRST)))
                .filteredOn(Claim.class::isInstance)
                .hasSizeLessThanOrEqualTo(4);
        Await.until(() -> "the store is full", () -> claim.apply("c") == ClusterRecords.Full.STORE);
        assertThat(result(records.get(1).claim("a", "k1", FIRST))).isInstanceOf(Found.class);
        result(first.release());
        Await.until(() -> "room for one", () -> claim.apply("a") instanceof Claim);

        passMinutes(60);
        AtomicInteger claimed = new AtomicInteger();
        Await.until(
                () -> "expired records have made room",
                () -> claimed.addAndGet(claim.apply("a") instanceof Claim ? 1 : 0) == 6);
        assertThat(claim.apply("a")).isEqualTo(ClusterRecords.Full.OWNER);
    }

    @Test
    void reportsHowFullAStoreIs() {
        BoundedRecords store = new BoundedRecords(ClusterLog.get(cluster.system(0)), () -> recordsStart, () -> 0);
        result(store.of("fill", new ClusterRecords.Terms(Duration.ofDays(1), 744, 4000, 4000))
                .claim("o", "k", FIRST));

        assertThat(store.fill()).containsEntry("fill", 0.25);
    }

    @Test
    void aStepOfTheClockEndsNoRecord() {
        List<ClusterRecords> records = records(true, "steps", 10);
        clockStep = Duration.ofDays(-400);
        onlyClaim(records);
        passMinutes(59);
        clockStep = Duration.ofDays(400);
        List<ClusterRecords.Result> later = atOnce(node -> records.get(node).claim("o", "k", FIRST));
        clockStep = Duration.ZERO;

        assertThat(later).allMatch(Found.class::isInstance);
    }
}
