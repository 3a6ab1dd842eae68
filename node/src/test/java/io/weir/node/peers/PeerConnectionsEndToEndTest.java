package io.weir.node.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.node.testkit.Relays.Port;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The messages of rate limits when only one of the two ports of a node fails. */
@Tag("cluster")
@Tag("slow")
class PeerConnectionsEndToEndTest {
    private static final int EDGE = 3;
    private static final List<Integer> ALL = List.of(0, 1, 2, EDGE);
    private static final int FEW = 6;
    private static final String FRAMES = "weir_cluster_messages_sent_total{type=\"PeerTable.PeerFrame\"}";
    private static final String BATCHES = "weir_cluster_messages_sent_total{type=\"LimitBatch\"}";
    private static final String WARNING = "Open weir.cluster.peer-port";
    private static final String DOCUMENT = """
            weir: 1
            listeners: [ { name: public, address: "127.0.0.1:@PORT@" } ]
            policies:
              - { name: rate, rate-limit: { key: "header:X-Client", rate: 10/s, burst: 5 } }
              - { name: few, rate-limit: { key: "header:X-Client", rate: 6/h } }
            routes:
              - { name: rate, match: { path: /rate }, policies: [rate], respond: { body: ok } }
              - { name: few, match: { path: /few }, policies: [few], respond: { body: ok } }
            """;

    @TempDir
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private EmbeddedCluster cluster;

    private int clients;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void limitsStayExactWhileThePeerConnectionsStallOrEnd() {
        cluster = EmbeddedCluster.startWithTls(folder, 4, DOCUMENT, "3:weir.node.role=edge");
        awaitFrames();
        limitsAreExact();

        cluster.links.resetPeerConnections();
        limitsAreExact();
        awaitFrames();

        double batches = sent(EDGE, BATCHES);
        cluster.links.cut(Port.PEER, (_, _) -> true);
        limitsAreExact();
        assertThat(sent(EDGE, BATCHES)).as("on the cluster port").isGreaterThan(batches);
        Await.until(() -> "the status names the port", () -> {
            admitsNewClients(EDGE);
            cluster.links.resetPeerConnections();
            return cluster.get(0, "/v1/status").contains(WARNING);
        });

        cluster.links.heal();
        Await.until(() -> "the warning ends", () -> {
            ALL.forEach(this::admitsNewClients);
            return !cluster.get(0, "/v1/status").contains(WARNING);
        });
        awaitFrames();
        limitsAreExact();
        ALL.forEach(
                node -> assertThat(cluster.node(node).output()).doesNotContain("has been removed from the cluster"));
    }

    @Test
    void aNodeWithoutItsClusterPortLosesItsPeerConnectionsAndGetsNewOnes() {
        cluster = EmbeddedCluster.start(folder, 4, DOCUMENT, "3:weir.node.role=edge");
        awaitFrames();

        cluster.links.cut(Port.CLUSTER, (from, _) -> from == 2);
        Await.until(
                () -> "it is removed",
                () -> cluster.node(0).output().contains("has been removed from the cluster")
                        && cluster.readiness(2).contains("\"isolated\":true"));
        double before = frames(2);
        IntStream.range(0, 5).forEach(client -> status(2, "/rate", "isolated-" + client));
        assertThat(frames(2)).isEqualTo(before);
        List.of(0, 1, EDGE).forEach(this::admitsNewClients);

        cluster.links.heal();
        Await.until(() -> "it sends frames as a new member", () -> {
            status(2, "/rate", "client-" + clients++);
            return frames(2) > before;
        });
    }

    private void awaitFrames() {
        for (int node : ALL) {
            double before = frames(node);
            Await.until(() -> "node " + node + " sends frames", () -> {
                admitsNewClients(node);
                return frames(node) >= before + 20;
            });
        }
    }

    private void limitsAreExact() {
        ALL.forEach(this::admitsNewClients);
        String client = "client-" + clients++;
        for (int i = 0; i < FEW + ALL.size(); i++) {
            assertThat(status(ALL.get(i % ALL.size()), "/few", client))
                    .as("request " + i)
                    .isEqualTo(i < FEW ? 200 : 429);
        }
    }

    /** So many that each core node owns some. */
    private void admitsNewClients(int node) {
        for (int i = 0; i < 20; i++) {
            assertThat(status(node, "/rate", "client-" + clients++)).isEqualTo(200);
        }
    }

    private double frames(int node) {
        return sent(node, FRAMES);
    }

    private double sent(int node, String series) {
        return cluster.get(node, "/metrics")
                .lines()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .sum();
    }

    private int status(int node, String path, String client) {
        try (KeepAliveClient connection = new KeepAliveClient(cluster.dataPort(node))) {
            return connection.get(path, "X-Client: " + client + "\r\n").status();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
