package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.decide.MissingNode;
import io.weir.node.log.Position;
import io.weir.node.support.Daemons;
import io.weir.node.support.ReplicationResult;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
final class MissingNodesTest {
    @Test
    void aRemovedNodeIsMissingUntilItsProcessHasEnded(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory, MissingNodes::get)) {
            assertThat(names(cluster, 0)).isEmpty();
            Address silent = cluster.silence(2);
            int port = (Integer) silent.port().get();
            String name = silent.host().get() + ":" + port;
            try (ServerSocket process = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                assertThat(process.isBound()).isTrue();
                cluster.remove(silent);
                Await.until(
                        () -> "both know of " + name,
                        () -> names(cluster, 0).equals(List.of(name))
                                && names(cluster, 1).equals(List.of(name)));
                SharedEntries entries = SharedEntries.start(cluster.system(0), "test", _ -> {});
                assertThat(entries.put("id", "text")
                                .toCompletableFuture()
                                .get(Await.SECONDS, TimeUnit.SECONDS)
                                .missing())
                        .contains(name);
                assertThat(MissingNodes.get(cluster.system(0)).forget("another"))
                        .isFalse();
            }
            assertThat(names(cluster, 0))
                    .as("it may be restarting its actor system")
                    .containsExactly(name);
            Await.until(() -> "both know that it has ended", () -> {
                cluster.clock.advance(Duration.ofMillis(100));
                return names(cluster, 0).isEmpty() && names(cluster, 1).isEmpty();
            });

            // Reports still lack its counts, also those of a node that has not seen it go.
            MissingNodes late = MissingNodes.get(cluster.grow());
            Await.until(
                    () -> "the new node knows of " + name, () -> late.absent().equals(List.of(name)));
            assertThat(MissingNodes.get(cluster.system(0)).absent()).containsExactly(name);
            assertThat(late.forget(name)).isTrue();
            Await.until(
                    () -> "all forget it",
                    () -> MissingNodes.get(cluster.system(0)).absent().isEmpty());
        }
    }

    /** A change waits for the expected members, and then asks for the missing ones. */
    @Test
    void aSilentNodeIsExpectedOrMissingAtEachMomentOfItsRemoval(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory, MissingNodes::get)) {
            ActorSystem<Void> edge = cluster.startEdge(0);
            Await.until(
                    () -> "the edge node has joined", () -> ClusterLog.get(edge).caughtUp());
            MissingNodes.get(edge);
            Address silent = cluster.silence(2);
            Await.until(
                    () -> "the edge node misses it",
                    () -> Members.of(edge).all().stream()
                            .anyMatch(member -> !Members.of(edge).isReachable(member)));
            try (ServerSocket process =
                    new ServerSocket((Integer) silent.port().get(), 1000, InetAddress.getLoopbackAddress())) {
                String name = silent.host().get() + ":" + process.getLocalPort();
                List<CompletableFuture<List<String>>> firstReports = Stream.of(
                                edge, cluster.system(0), cluster.system(1))
                        .map(system -> CompletableFuture.supplyAsync(
                                () -> {
                                    while (Members.of(system).expected().stream()
                                            .anyMatch(member -> member.address().equals(silent))) {
                                        LockSupport.parkNanos(100_000);
                                    }
                                    return MissingNodes.get(system)
                                            .cutOff()
                                            .toCompletableFuture()
                                            .join();
                                },
                                task -> Daemons.start("observer", task)))
                        .toList();
                cluster.remove(silent);

                for (CompletableFuture<List<String>> report : firstReports) {
                    assertThat(report.get(Await.SECONDS, TimeUnit.SECONDS)).containsExactly(name);
                }
            }
        }
    }

    /** It is no member when the wait begins, and not cut off when it ends. */
    @Test
    void aNodeThatJoinsWhileAChangeWaitsIsAskedToo(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory, MissingNodes::get)) {
            ClusterLog log = ClusterLog.get(cluster.system(0));
            Position later =
                    new Position(log.position().history(), log.position().index() + 100);
            CompletableFuture<ReplicationResult> report = log.report(later).toCompletableFuture();

            ActorSystem<Void> edge = cluster.startEdge(0);
            Await.until(
                    () -> "it has joined",
                    () -> ClusterLog.get(edge).caughtUp()
                            && Members.of(cluster.system(0)).expected().size() == 2);
            assertThat(report).isNotDone();
            SharedEntries entries = SharedEntries.start(cluster.system(0), "test", _ -> {});
            for (int write = 0; !log.position().includes(later); write++) {
                entries.put("id", "text " + write).toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);
            }

            assertThat(report.get(Await.SECONDS, TimeUnit.SECONDS).applied()).contains("edge-0");
        }
    }

    /** Those that have removed it have crashed since, and joined it. */
    @Test
    void aRemovedNodeThatIsStillAMemberIsNotMissing(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(2, directory, MissingNodes::get)) {
            MissingNodes.get(cluster.system(0))
                    .add(Members.of(cluster.system(1)).self());
            Await.until(() -> "it is not listed", () -> names(cluster, 0).isEmpty());
        }
    }

    @Test
    void anEdgeNodeStaysMissingIfTheClockOfItsHomeIsBehind(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory, MissingNodes::get);
                ServerSocket edge = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress())) {
            long expiry = cluster.clock.millis() - Duration.ofMinutes(50).toMillis();
            SharedEntries.start(cluster.system(0), "cut-off", _ -> {})
                    .store(Map.of("edge " + expiry + " 7", "e1 " + edge.getLocalPort() + " 127.0.0.1"));
            Await.until(() -> "it is listed", () -> names(cluster, 0).equals(List.of("e1")));

            cluster.clock.advance(MissingNode.EDGE_LISTED.plusSeconds(1));
            assertThat(names(cluster, 0)).isEmpty();
        }
    }

    /** A listener whose queue is full does not reply, so each call waits for its probe while the core node is removed. */
    @Test
    void aRemovalDuringTheProbeOfAnotherNodeIsNotTakenForAReturn(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory, MissingNodes::get);
                ServerSocket edge = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            SharedEntries.start(cluster.system(0), "cut-off", _ -> {})
                    .store(Map.of("edge " + Long.MAX_VALUE + " 7", "e1 " + edge.getLocalPort() + " 127.0.0.1"));
            Await.until(() -> "it is listed", () -> names(cluster, 0).contains("e1"));
            Address silent = cluster.silence(2);
            int port = (Integer) silent.port().get();
            try (ServerSocket process = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                names(cluster, 0);
                CompletableFuture<List<String>> during =
                        MissingNodes.get(cluster.system(0)).cutOff().toCompletableFuture();
                cluster.remove(silent);
                during.join();

                String name = silent.host().get() + ":" + process.getLocalPort();
                Await.until(() -> "both are listed", () -> names(cluster, 0).equals(List.of(name, "e1")));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneLookAtAClosedPortDoesNotEndTheListingOfACoreNode(boolean replaced, @TempDir Path directory)
            throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory, MissingNodes::get)) {
            Address silent = cluster.silence(2);
            int port = (Integer) silent.port().get();
            List<String> name = List.of(silent.host().get() + ":" + port);
            cluster.remove(silent);
            Await.until(() -> "it is listed", () -> names(cluster, 0).equals(name));

            try (ServerSocket restarted = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
                restarted.setSoTimeout(Math.toIntExact(TimeUnit.SECONDS.toMillis(Await.SECONDS)));
                if (replaced) {
                    MissingNodes.get(cluster.system(0)).replaced(name.getFirst());
                    ClusterLog.get(cluster.system(0))
                            .catchUp(ClusterLog.PATIENCE)
                            .toCompletableFuture()
                            .join();
                }
                assertThat(names(cluster, 0)).isEqualTo(name);
                restarted.accept().close();
            }
            assertThat(names(cluster, 0)).as("in its next restart").isEqualTo(name);
        }
    }

    private static List<String> names(InProcessCluster cluster, int node) {
        return MissingNodes.get(cluster.system(node))
                .cutOff()
                .toCompletableFuture()
                .orTimeout(Await.SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
