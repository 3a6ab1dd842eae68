package io.weir.node.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Alert;
import io.weir.node.state.HttpCalls;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.MemoryEntries;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestErrors;
import io.weir.protocol.admin.AlertsReport;
import io.weir.protocol.http.Octets;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterAlertsTest {
    private final MemoryEntries log = new MemoryEntries();

    private final Alert rule = TestErrors.rule("errors(orders) > 5% for 2m", "{ webhook: env:URL }");
    private final AtomicLong now = new AtomicLong(1_800_000_000L);
    private final Map<String, LocalCalls> calls = new HashMap<>();
    private final Map<String, ClusterAlerts> nodes = new TreeMap<>();
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final Set<String> ids = ConcurrentHashMap.newKeySet();
    private volatile boolean met = true;
    private volatile int status = 200;
    private volatile Runnable whileSending = () -> {};

    @BeforeEach
    void start() {
        LocalCalls first = new LocalCalls("a");
        for (String name : List.of("a", "b", "c", "edge")) {
            calls.put(name, first.join(name));
            AlertSender sender = new AlertSender(
                    call -> receive(name, call),
                    _ -> Octets.ascii("http://127.0.0.1/hook"),
                    Optional.empty(),
                    new TestClock());
            nodes.put(
                    name,
                    new ClusterAlerts(
                            log.on(Objects.requireNonNull(calls.get(name))),
                            calls.get(name),
                            () -> new ClusterAlerts.Rules(1, true, List.of(rule)),
                            _ -> new AlertSignals.Reading(met, "7%"),
                            sender,
                            () -> Instant.ofEpochSecond(now.get())));
        }
        after(0);
    }

    @AfterEach
    void stop() {
        nodes.values().forEach(ClusterAlerts::close);
    }

    private CompletionStage<HttpCalls.Reply> receive(String node, HttpCalls.Call call) {
        whileSending.run();
        ids.add(call.fields().get("Idempotency-Key"));
        received.add(node
                + (new String(call.body(), StandardCharsets.UTF_8).contains("FIRING") ? " firing " : " resolved ")
                + status);
        return CompletableFuture.completedFuture(new HttpCalls.Reply(status, Map.of(), new byte[0]));
    }

    private ClusterAlerts node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    private void reachable(String name, boolean reachable) {
        Objects.requireNonNull(calls.get(name)).reachable(reachable);
    }

    private void after(int seconds) {
        now.addAndGet(seconds);
        nodes.values().forEach(node -> node.round().toCompletableFuture().join());
    }

    @Test
    void firesOnlyAfterAnUnbrokenPeriod() {
        met = false;
        after(100);
        met = true;
        after(1);
        after(119);
        assertThat(received).isEmpty();
        after(1);
        after(600);
        met = false;
        after(1);
        after(600);
        assertThat(received).containsExactly("a firing 200", "a resolved 200");
        assertThat(ids).hasSize(2);
    }

    @Test
    void anotherNodeContinuesThePeriodAndDoesNotRepeat() {
        reachable("a", false);
        after(120);
        reachable("a", true);
        reachable("b", false);
        after(600);
        assertThat(received).containsExactly("b firing 200");
        AlertsReport report = node("c").report().toCompletableFuture().join();
        assertThat(report.decidedBy()).isEqualTo("a");
        assertThat(report.alerts().getFirst()).extracting("state", "value").containsExactly("firing", "7%");
    }

    @Test
    void sendsNothingWhileNothingChangesAndLeavesEdgeNodesOut() {
        after(1);
        assertThat(calls.values().stream().flatMap(node -> node.takeCalls().stream()))
                .isNotEmpty()
                .noneMatch(call -> call.endsWith("edge"));
        after(2);
        after(2);
        assertThat(calls.values())
                .allSatisfy(node -> assertThat(node.takeCalls()).isEmpty());

        after(120);
        assertThat(node("edge").report().toCompletableFuture().join().alerts())
                .extracting("state")
                .containsExactly("firing");
    }

    @Test
    void anotherNodeRetriesInOrder() {
        status = 503;
        after(120);
        met = false;
        after(1);
        node("a").handOver().toCompletableFuture().join();
        reachable("a", false);
        status = 200;
        after(4);
        after(1);
        assertThat(received).containsExactly("a firing 503", "b firing 200", "b resolved 200");
    }

    @Test
    void anAttemptWithoutResultIsRepeatedWithTheSameId() {
        whileSending = () -> reachable("a", false);
        after(120);
        after(59);
        assertThat(received).hasSize(1);
        after(1);
        assertThat(received).containsExactly("a firing 200", "b firing 200");
        assertThat(ids).hasSize(1);
    }

    @Test
    void aRestartOfAllNodesNeitherRepeatsNorResolves() {
        after(120);
        after(1);
        stop();
        met = false;
        start();
        met = true;
        after(10);
        after(600);
        assertThat(received).containsExactly("a firing 200");
    }

    @Test
    void onlyOneOfTwoNodesThatDecideAtOnceSends() {
        log.beforeNextWrite(() -> {
            reachable("a", false);
            node("b").round().toCompletableFuture().join();
            reachable("a", true);
        });
        after(120);
        after(600);
        assertThat(received).containsExactly("b firing 200");
    }

    @Test
    void sendsNothingThatItCannotStore() {
        log.beforeNextWrite(() -> reachable("a", false));
        after(120);
        assertThat(received).containsExactly("b firing 200");
    }

    @Test
    void givesUpAfterADay() {
        status = 500;
        after(120);
        after(86_400);
        after(600);
        assertThat(node("b")
                        .report()
                        .toCompletableFuture()
                        .join()
                        .alerts()
                        .getFirst()
                        .notifications())
                .singleElement()
                .extracting("status", "attempts", "error")
                .containsExactly("failed", 2, "the webhook responded with status 500");
    }
}
