package io.weir.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Endpoint;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.HostPort;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.Balance;
import io.weir.config.model.Upstream.Health;
import io.weir.config.model.Upstream.Retry;
import io.weir.config.model.Upstream.UpstreamLimits;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.config.model.Upstream.UpstreamTimeouts;
import io.weir.node.health.decide.DrainMode;
import io.weir.node.state.EndpointObservations;
import io.weir.node.state.EndpointObservations.EndpointObservation;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HostResolver;
import io.weir.node.state.Probes;
import io.weir.node.state.Routing;
import io.weir.node.state.Snapshot;
import io.weir.node.state.Snapshots;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.support.ReplicationResult;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.TestUpstream;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.cluster.HealthMessage.Sample;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ClusterHealthTest {
    private final Set<String> down = ConcurrentHashMap.newKeySet();
    private Optional<Health.Outliers> outliers = Optional.empty();
    private Balance.Kind strategy = Balance.Kind.LEAST_REQUEST;
    private Duration ejection = Duration.ofMillis(300);

    @Test
    void allNodesComeToTheSameVerdict(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            List<Node> nodes = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                nodes.add(new Node(cluster, i));
            }
            awaitUsable(nodes, Set.of("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"));

            down.add("127.0.0.1:2");
            awaitUsable(nodes, Set.of("127.0.0.1:1", "127.0.0.1:3"));
            Await.until(
                    () -> "equal hashes of three nodes",
                    () -> nodes.get(0).health.viewHashes().size() == 3
                            && new HashSet<>(nodes.get(0).health.viewHashes().values()).size() == 1);

            nodes.get(1)
                    .health
                    .drain("orders", "127.0.0.1:3", DrainMode.SESSIONS_MOVE)
                    .toCompletableFuture()
                    .join();
            Await.until(
                    () -> "all nodes drain",
                    () -> nodes.stream()
                            .allMatch(node -> node.status("127.0.0.1:3").draining()
                                    && node.status("127.0.0.1:3").movesSessions()));
            nodes.get(2)
                    .health
                    .drain("orders", "127.0.0.1:3", DrainMode.SESSIONS_STAY)
                    .toCompletableFuture()
                    .join();
            Await.until(
                    () -> "all nodes keep sessions there",
                    () -> nodes.stream()
                            .allMatch(node -> node.status("127.0.0.1:3").draining()
                                    && !node.status("127.0.0.1:3").movesSessions()));

            assertThat(nodes).allSatisfy(node -> assertThat(node.returned).containsExactly("127.0.0.1:3"));

            down.clear();
            awaitUsable(nodes, Set.of("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"));
            assertThat(nodes)
                    .allSatisfy(node -> assertThat(node.returned).containsExactly("127.0.0.1:3", "127.0.0.1:2"));
        }
    }

    @Test
    void membersThatAreStillStartingGetNoProbes(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            List<Node> nodes = List.of(new Node(cluster, 0));
            down.add("127.0.0.1:2");

            awaitUsable(nodes, Set.of("127.0.0.1:1", "127.0.0.1:3"));
        }
    }

    @Test
    void poolsOutliersOverAllNodesAndContinuesWhenTheJudgeIsKilled(@TempDir Path directory) {
        outliers = Optional.of(new Health.Outliers(5, 3, 20, Duration.ofSeconds(2), Duration.ofMinutes(1), 50));
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            List<Node> nodes = List.of(new Node(cluster, 0), new Node(cluster, 1), new Node(cluster, 2));
            Await.until(
                    () -> "endpoints",
                    () -> nodes.stream()
                            .allMatch(node -> node.status("127.0.0.1:3").hasPassed()));
            nodes.forEach(node -> node.serve(12, 12)); // too few for one node
            awaitReason(nodes, "outlier: 100% errors, the others have 0%; ejected for 2 s");

            cluster.kill(0);
            List<Node> rest = nodes.subList(1, 3);
            awaitReason(rest, "on trial: a tenth of its weight, after 100% errors, the others have 0%");
            assertThat(rest).allMatch(node -> node.status("127.0.0.1:3").sharePercent(System.nanoTime()) == 10);
            rest.get(1).serve(12, 12);
            awaitReason(rest, "outlier: 100% errors, the others have 0%; ejected for 4 s");
            awaitUsable(rest, Set.of("127.0.0.1:1", "127.0.0.1:2"));
        }
    }

    private static void awaitReason(List<Node> nodes, String reason) {
        Await.until(
                () -> reason + ", not "
                        + nodes.stream()
                                .map(node -> node.status("127.0.0.1:3").reasons())
                                .toList(),
                () -> nodes.stream()
                        .allMatch(node -> node.status("127.0.0.1:3").reasons().contains(reason)));
    }

    @Test
    void anEjectionByOneNodeHoldsOnAllAndEnds(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(2, directory)) {
            List<Node> nodes = List.of(new Node(cluster, 0), new Node(cluster, 1));
            awaitUsable(nodes, Set.of("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"));
            for (int count : new int[] {7, 0}) {
                nodes.get(0).inFlight = count;
                nodes.get(0).inFlightChanged.run();
                Await.until(
                        () -> count + " in flight",
                        () -> nodes.get(1).status("127.0.0.1:1").remoteInFlight() == count);
            }

            nodes.get(0).fail("127.0.0.1:1");
            awaitUsable(nodes, Set.of("127.0.0.1:2", "127.0.0.1:3"));
            awaitUsable(nodes, Set.of("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"));
        }
    }

    @Test
    void withTheStrategyFirstAllButOneMayBeEjected(@TempDir Path directory) {
        strategy = Balance.Kind.FIRST;
        ejection = Duration.ofHours(1);
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            Node node = new Node(cluster, 0);
            Await.until(() -> "endpoints", () -> node.status("127.0.0.1:3").hasPassed());

            node.fail("127.0.0.1:1");
            node.fail("127.0.0.1:2");

            awaitUsable(List.of(node), Set.of("127.0.0.1:3"));
        }
    }

    @Test
    void anEndpointWithANewIdStillOwnsItsConnections() {
        EndpointPlan[] plans = TestUpstream.weights(1, 1).plan().endpoints();
        Health settings = health(Duration.ofHours(1), 5);
        WatchedEndpoint renamed = new WatchedEndpoint(plans[1], settings, 0);

        renamed.continueFrom(new WatchedEndpoint(plans[0], settings, 0));

        assertThat(renamed.connectionOwners()).containsOnly(plans[0].status(), plans[1].status());
    }

    @Test
    void aChangedSlowStartAppliesOnlyToThoseInProgress() {
        EndpointStatus status = new EndpointStatuses().of("orders", "a");
        status.startSlowly(0, Duration.ofHours(1));
        status.changeSlowStart(50, Duration.ofNanos(100));
        assertThat(status.sharePercent(50)).isEqualTo(50);
        status.changeSlowStart(100, Duration.ofHours(1));
        assertThat(status.sharePercent(100)).isEqualTo(100);
    }

    @Test
    void observationsOfVeryManyEndpointsReachTheOthers(@TempDir Path directory) {
        for (int i = 0; i < 10; i++) {
            down.add(manyId(i));
        }
        try (InProcessCluster cluster = InProcessCluster.of(2, directory)) {
            List<Node> nodes = List.of(new Node(cluster, 0, 12_000), new Node(cluster, 1, 12_000));
            Await.until(
                    () -> "each node knows what the other has probed, "
                            + nodes.get(0).unusable() + " and " + nodes.get(1).unusable() + " are down",
                    () -> nodes.stream().allMatch(node -> node.unusable().equals(down)));
        }
    }

    @Test
    void anEjectionEndsWhenFailedProbesSucceedAgain() {
        Duration hour = Duration.ofHours(1);
        WatchedEndpoint endpoint = new WatchedEndpoint(
                TestUpstream.weights(1).plan().endpoints()[0],
                new Health(
                        Optional.of(new Health.Active(
                                new Health.Probe.Tcp(), hour, hour, 2, 2, 1, Upstream.Health.Target.TRAFFIC)),
                        new Health.Passive(5, hour),
                        50),
                0);
        endpoint.eject(0);
        endpoint.probed(true, "");
        assertThat(endpoint.isEjected()).as("the probes do not see what fails").isTrue();
        endpoint.probed(false, "refused");
        endpoint.probed(false, "refused");
        endpoint.probed(true, "");
        assertThat(endpoint.isEjected()).isTrue();
        endpoint.probed(true, "");
        assertThat(endpoint.isEjected()).isFalse();
    }

    @Test
    void aChangeAppliesToTheProbeThatIsDueAndToAnEjection() {
        var plan = TestUpstream.weights(1).plan().endpoints()[0];
        WatchedEndpoint endpoint = new WatchedEndpoint(plan, health(Duration.ofHours(1), 5), 0);
        endpoint.eject(0);
        endpoint.beginProbe(0);
        endpoint.probed(false, "refused");
        endpoint.replace(plan, health(Duration.ofHours(1), 5), 1);
        assertThat(endpoint.beginProbe(1)).isFalse();

        endpoint.replace(plan, health(Duration.ofNanos(10), 5), 2);
        assertThat(endpoint.beginProbe(2)).isTrue();
        assertThat(endpoint.ejectionIsOver(9)).isFalse();
        assertThat(endpoint.ejectionIsOver(10)).isTrue();

        endpoint.replace(plan, health(Duration.ofHours(1), 0), 3);
        assertThat(endpoint.isEjected()).isFalse();
    }

    private static Health health(Duration time, int failures) {
        return new Health(
                Optional.of(new Health.Active(new Health.Probe.Tcp(), time, time, 1, 1, 1, Health.Target.TRAFFIC)),
                new Health.Passive(failures, time),
                50);
    }

    private static String manyId(int index) {
        return "backend-%05d.shop.internal.example:8080".formatted(index);
    }

    @Test
    void drainingNamesTheMembersThatDoNotHearOfIt(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            Node node = new Node(cluster, 0);
            Await.until(() -> "endpoints", () -> !node.health.endpoints().isEmpty());
            ReplicationResult all = drain(node);
            assertThat(all.applied()).hasSize(3);
            assertThat(all.missing()).isEmpty();

            cluster.silence(1);
            ReplicationResult one = drain(node);
            assertThat(one.stored()).isTrue();
            assertThat(one.applied()).hasSize(2);
            assertThat(one.missing())
                    .hasSize(1)
                    .doesNotContainAnyElementsOf(one.applied())
                    .isSubsetOf(all.applied());
        }
    }

    private static ReplicationResult drain(Node node) {
        return node.health
                .drain("orders", "127.0.0.1:3", DrainMode.SESSIONS_STAY)
                .toCompletableFuture()
                .join()
                .orElseThrow();
    }

    @Test
    void drainingAnUnknownEndpointIsAnsweredSo(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            Node node = new Node(cluster, 0);
            assertThat(node.health
                            .drain("orders", "10.0.0.9:9", DrainMode.SESSIONS_STAY)
                            .toCompletableFuture()
                            .join())
                    .isEmpty();
        }
    }

    private static void awaitUsable(List<Node> nodes, Set<String> endpoints) {
        Await.until(
                () -> "usable on every node: " + endpoints,
                () -> nodes.stream().allMatch(node -> node.usable().equals(endpoints)));
    }

    private final class Node {
        private final EndpointStatuses statuses = new EndpointStatuses();
        private final ClusterHealth health;
        private final List<EndpointStatus> many;
        private final AtomicReference<List<EndpointObservation>> served = new AtomicReference<>(List.of());
        private volatile int inFlight;
        private volatile Runnable inFlightChanged = () -> {};
        private final List<String> returned = new CopyOnWriteArrayList<>();
        private volatile Consumer<EndpointStatus> failures = _ -> {};

        Node(InProcessCluster cluster, int index) {
            this(cluster, index, 0);
        }

        /** @param many endpoints of another upstream, each probed by one node */
        Node(InProcessCluster cluster, int index, int many) {
            this.many = IntStream.range(0, many)
                    .mapToObj(i -> statuses.of("many", manyId(i)))
                    .toList();
            Snapshots snapshots = new Snapshots();
            Probes probes = new Probes() {
                @Override
                public void probe(EndpointPlan endpoint, Health.Active settings, Consumer<Result> then) {
                    then.accept(new Result(!down.contains(endpoint.id()), "connection refused"));
                }

                @Override
                public void closeConnections(Set<EndpointStatus> endpoints) {
                    throw new AssertionError("close-connections is not set");
                }
            };
            EndpointObservations observations = new EndpointObservations() {
                @Override
                public void collect(Consumer<List<EndpointObservation>> sink) {
                    List<EndpointObservation> seen = new ArrayList<>(served.getAndSet(List.of()));
                    seen.add(new EndpointObservation(status("127.0.0.1:1"), inFlight, inFlight, 0, 0, 0, Sample.NONE));
                    sink.accept(seen);
                }

                @Override
                public void onInFlightChange(Runnable listener) {
                    inFlightChanged = listener;
                }

                @Override
                public void onConsecutiveFailures(Consumer<EndpointStatus> listener) {
                    failures = listener;
                }
            };
            health = ClusterHealth.start(
                    cluster.system(index),
                    "node-" + (index + 1),
                    snapshots,
                    probes,
                    observations,
                    back -> returned.add(back.endpoint()),
                    HostResolver.NONE);
            snapshots.activate(snapshot());
        }

        /** That many requests to each endpoint, with errors at the third. */
        void serve(int requests, int errors) {
            served.set(IntStream.rangeClosed(1, 3)
                    .mapToObj(port -> new EndpointObservation(
                            status("127.0.0.1:" + port),
                            0,
                            0,
                            0,
                            0,
                            0,
                            new Sample(requests, port == 3 ? errors : 0, 0, 0, 0)))
                    .toList());
            inFlightChanged.run();
        }

        void fail(String endpoint) {
            failures.accept(status(endpoint));
        }

        EndpointStatus status(String endpoint) {
            return statuses.of("orders", endpoint);
        }

        Set<String> usable() {
            Set<String> usable = new HashSet<>();
            for (int port = 1; port <= 3; port++) {
                EndpointStatus status = status("127.0.0.1:" + port);
                if (status.usable()) {
                    usable.add(status.endpoint());
                }
            }
            return usable;
        }

        Set<String> unusable() {
            return many.stream()
                    .filter(status -> !status.usable())
                    .map(EndpointStatus::endpoint)
                    .collect(Collectors.toSet());
        }

        private Snapshot snapshot() {
            List<HostPort> orders =
                    List.of(new HostPort("127.0.0.1", 1), new HostPort("127.0.0.1", 2), new HostPort("127.0.0.1", 3));
            List<HostPort> others = IntStream.range(0, many.size())
                    .mapToObj(i -> new HostPort(manyId(i).replace(":8080", ""), 8080))
                    .toList();
            return new Snapshot(
                    1,
                    "",
                    GatewayConfig.EMPTY,
                    List.of(),
                    Routing.NONE,
                    Map.of(
                            "orders", upstream(0, "orders", orders, Duration.ofMillis(100), 3),
                            "many", upstream(1, "many", others, Duration.ofSeconds(2), 1)),
                    Map.of());
        }

        private UpstreamPlan upstream(int id, String name, List<HostPort> addresses, Duration interval, int probers) {
            Health checks = new Health(
                    Optional.of(new Health.Active(
                            new Health.Probe.Tcp(),
                            interval,
                            Duration.ofMillis(100),
                            2,
                            2,
                            probers,
                            Upstream.Health.Target.TRAFFIC)),
                    new Health.Passive(5, ejection),
                    50,
                    false,
                    outliers);
            List<Endpoint> endpoints = new ArrayList<>();
            List<EndpointPlan> plans = new ArrayList<>();
            for (HostPort address : addresses) {
                Endpoint endpoint = new Endpoint(address, 1);
                endpoints.add(endpoint);
                plans.add(new EndpointPlan(
                        name,
                        endpoint.id(),
                        InetSocketAddress.createUnresolved(address.host(), address.port()),
                        1,
                        statuses.of(name, endpoint.id()),
                        UpstreamProtocol.HTTP_1_1,
                        null));
            }
            Upstream model = new Upstream(
                    name,
                    UpstreamProtocol.HTTP_1_1,
                    endpoints,
                    new Balance(strategy, Optional.empty()),
                    Optional.empty(),
                    checks,
                    UpstreamTimeouts.DEFAULT,
                    Retry.DEFAULT,
                    UpstreamLimits.DEFAULT,
                    Optional.empty(),
                    Optional.empty());
            return new UpstreamPlan(id, name, model, plans.toArray(EndpointPlan[]::new));
        }
    }
}
