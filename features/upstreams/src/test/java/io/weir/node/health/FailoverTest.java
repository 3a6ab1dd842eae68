package io.weir.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.health.decide.DrainMode;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.HostResolver;
import io.weir.node.state.HostResolver.Address;
import io.weir.node.state.Snapshots;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The health monitor together with a data plane. */
@Tag("cluster")
final class FailoverTest {
    private final AtomicReference<String> primary = new AtomicReference<>("127.0.0.1");

    private static ClusterHealth monitor(InProcessCluster cluster, TestGateway gateway) {
        return ClusterHealth.start(
                cluster.system(0),
                "node-1",
                gateway.snapshots(),
                gateway.plane(),
                gateway.plane(),
                _ -> {},
                HostResolver.NONE);
    }

    /** Greets with its address and keeps the connection open. */
    private static TestBackend database(String ip) throws IOException {
        return TestBackend.on(
                InetAddress.getByName(ip), connection -> connection.write(ip).waitForTheEnd());
    }

    /** Patroni's API of both servers, which need the same port. */
    private TestBackend patroni() throws IOException {
        return TestBackend.on(InetAddress.getByName("0.0.0.0"), connection -> {
            connection.request();
            boolean leads =
                    connection.socket().getLocalAddress().getHostAddress().equals(primary.get());
            connection.write("HTTP/1.0 " + (leads ? 200 : 503) + " Status\r\n\r\n");
        });
    }

    private static void awaitHealthy(TestGateway gateway, boolean first, boolean second) {
        Await.until(
                () -> "healthy: " + first + ", " + second,
                () -> gateway.endpoint("db", 0).status().usable() == first
                        && gateway.endpoint("db", 1).status().usable() == second);
    }

    @Test
    void startsAddedAndReturningEndpointsSlowlyButNotTheFirstOnes(@TempDir Path directory) {
        String slowly = "slow-start: 1h";
        try (InProcessCluster cluster = InProcessCluster.of(1, directory);
                TestGateway gateway = TestGateway.start(Documents.toAddresses("127.0.0.1:1", "127.0.0.1:2")
                        .upstream(slowly)
                        .toString())) {
            ClusterHealth health = monitor(cluster, gateway);
            Supplier<List<List<String>>> reasons = () -> health.endpoints().stream()
                    .map(HealthService.EndpointHealth::reasons)
                    .toList();
            List<String> starting = List.of("slow start: 10% of its weight");
            Await.until(() -> "endpoints", () -> reasons.get().size() == 2);
            gateway.change(Documents.toAddresses("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3")
                    .upstream(slowly)
                    .toString());
            Await.until(
                    () -> "only the third: " + reasons.get(),
                    () -> reasons.get().equals(List.of(List.of(), List.of(), starting)));

            health.drain("backend", "127.0.0.1:1", DrainMode.SESSIONS_STAY)
                    .toCompletableFuture()
                    .join();
            Await.until(
                    () -> "drained",
                    () -> gateway.endpoint("backend", 0).status().draining());
            health.drain("backend", "127.0.0.1:1", DrainMode.NO)
                    .toCompletableFuture()
                    .join();
            Await.until(
                    () -> "the first too: " + reasons.get(),
                    () -> reasons.get().equals(List.of(starting, List.of(), starting)));
        }
    }

    @Test
    void aNewEndpointGetsNoTrafficBeforeAProbeHasPassed(@TempDir Path directory) {
        AtomicBoolean started = new AtomicBoolean();
        Function<WireMessage, String> starting =
                _ -> started.get() ? TestBackend.ok("new") : "HTTP/1.0 500 Starting\r\n\r\n";
        String health = "health: { active: { path: /ready, interval: 500ms, rise: 1 } }";
        try (InProcessCluster cluster = InProcessCluster.of(1, directory);
                TestBackend old = TestBackend.saying("old");
                TestBackend one = TestBackend.answering(starting);
                TestBackend two = TestBackend.answering(starting);
                TestGateway gateway =
                        TestGateway.single(Documents.to(old).upstream(health).toString());
                WireClient client = gateway.client()) {
            monitor(cluster, gateway);
            Await.until(
                    () -> "the first has passed",
                    () -> !gateway.endpoint("backend", 0).isNew());
            for (int round = 0; round < 2; round++) {
                gateway.change(Documents.to(old, one, two).upstream(health).toString());
                Await.until(() -> "two of three are down, which is no panic", () -> {
                    boolean down = !gateway.endpoint("backend", 1).status().usable()
                            && !gateway.endpoint("backend", 2).status().usable();
                    for (int i = 0; i < 3; i++) {
                        assertThat(client.get("/").body()).isEqualTo("old");
                    }
                    return down;
                });
                started.set(true);
                Await.until(
                        () -> "both have passed",
                        () -> gateway.endpoint("backend", 1).status().hasPassed()
                                && gateway.endpoint("backend", 2).status().hasPassed());
                Await.until(
                        () -> "they get traffic", () -> client.get("/").body().equals("new"));

                EndpointPlan removed = gateway.endpoint("backend", 1);
                EndpointPlan other = gateway.endpoint("backend", 2);
                gateway.change(Documents.to(old).upstream(health).toString());
                started.set(false);
                Await.until(() -> "they would be new again", () -> removed.isNew() && other.isNew());
            }
        }
    }

    @Test
    void anAddressKeepsItsStatusWhenItsNameGetsAnother(@TempDir Path directory) {
        List<Address> addresses = new CopyOnWriteArrayList<>(List.of(Address.of("127.0.0.1")));
        AtomicBoolean probed = new AtomicBoolean();
        Snapshots snapshots = new Snapshots();
        try (InProcessCluster cluster = InProcessCluster.of(1, directory);
                TestBackend backend = TestBackend.answering(_ -> probed.getAndSet(true) ? "" : TestBackend.ok(""));
                TestGateway gateway = TestGateway.resolving(
                        snapshots,
                        _ -> List.copyOf(addresses),
                        Documents.toAddresses("app.test:" + backend.port())
                                .upstream("health: { active: { path: /, interval: 1h, timeout: 1h } }")
                                .toString())) {
            ClusterHealth health = monitor(cluster, gateway);
            Await.until(
                    () -> "it has passed", () -> !gateway.endpoint("backend", 0).isNew());

            addresses.add(Address.of("127.0.0.2"));
            snapshots.refreshEndpoints();

            Await.until(
                    () -> "only the second is new: " + health.endpoints(),
                    () -> health.endpoints().stream()
                            .map(HealthService.EndpointHealth::reasons)
                            .toList()
                            .equals(List.of(List.of(), List.of("new: no probe has passed yet"))));
        }
    }

    @Test
    void connectionsFollowThePrimary(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory);
                TestBackend one = database("127.0.0.1");
                TestBackend two = database("127.0.0.2");
                TestBackend api = patroni();
                TestGateway gateway = TestGateway.start("""
                    weir: 1
                    listeners: [{ name: public, address: "127.0.0.1:0", tcp: { to: db } }]
                    upstreams:
                      - name: db
                        endpoints: ["127.0.0.1:%d", "127.0.0.2:%d"]
                        balance: first
                        health: { active: { path: /primary, port: %d, interval: 500ms }, close-connections: true }
                    """.formatted(one.port(), two.port(), api.port()))) {
            monitor(cluster, gateway);
            awaitHealthy(gateway, true, false);
            try (WireClient pooled = gateway.client()) {
                assertThat(pooled.bytes(9)).isEqualTo("127.0.0.1");
                primary.set("none");
                assertThat(pooled.isAtItsEnd()).isTrue();
            }
            awaitHealthy(gateway, false, false);
            // Closing the connections of the first can hit this one while it connects, which then goes to the second.
            boolean toFirst;
            try (WireClient inPanic = gateway.client()) {
                toFirst = inPanic.bytes(9).equals("127.0.0.1");
                primary.set(toFirst ? "127.0.0.2" : "127.0.0.1");
                assertThat(inPanic.isAtItsEnd()).isTrue();
            }
            awaitHealthy(gateway, !toFirst, toFirst);
            try (WireClient next = gateway.client()) {
                assertThat(next.bytes(9)).isEqualTo(primary.get());
            }
            Await.until(() -> "the other has no connections", () -> (toFirst ? one : two).open() == 0);
        }
    }
}
