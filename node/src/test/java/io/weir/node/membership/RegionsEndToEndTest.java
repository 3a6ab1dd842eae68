package io.weir.node.membership;

import static io.weir.node.testkit.JsonText.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Gives a running cluster regions, adds one and removes it again, while clients use all nodes that run. */
@Tag("cluster")
class RegionsEndToEndTest {
    private static final String DOCUMENT = """
            weir: 1
            defaults: { scope: region }
            listeners:
              - { name: public, address: "127.0.0.1:@PORT@" }
            policies:
              - name: limit
                rate-limit: { key: "header:X-Client", rate: 1000/s, quota: { requests: 1000000, per: year, credit: 3% } }
            routes:
              - { name: all, match: { path: /** }, policies: [limit], respond: { body: ok } }
            """;

    /** The nodes that get requests. Its lock is held during each. */
    private final Set<Integer> serving = new TreeSet<>(Set.of(0, 1, 2));

    private final List<String> responses = new CopyOnWriteArrayList<>();

    @Test
    void votersFollowTheRegionsAndNoRequestFails(@TempDir Path folder) throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.prepare(
                folder, 4, "0:weir.node.region=eu", "1:weir.node.region=eu", "3:weir.node.region=ap")) {
            Files.writeString(folder.resolve("weir.yaml"), cluster.document(DOCUMENT));
            cluster.set(serving.stream()
                    .map(node -> "127.0.0.1:" + cluster.clusterPort(node))
                    .collect(Collectors.joining(",", "weir.cluster.seeds=", "")));
            serving.forEach(cluster::startUnready);
            serving.forEach(cluster::awaitReady);
            awaitVoters(cluster, "node-0, node-1, node-2");
            CompletableFuture<Void> traffic = CompletableFuture.runAsync(
                    () -> {
                        while (requestFromAll(cluster)) {
                            Await.sleep(200);
                        }
                    },
                    task -> new Thread(task).start());
            try {
                changeRegions(cluster);
            } finally {
                synchronized (serving) {
                    serving.clear();
                }
                traffic.join();
            }
            assertThat(Set.copyOf(responses)).containsExactlyInAnyOrder("0 ok", "1 ok", "2 ok", "3 ok");
        }
    }

    /** The core node is no seed, and has left the members in order, so the edge node knows only its address. */
    @Test
    void anEdgeNodeFindsTheCoreNodeOfItsRegionThatStartsInACut(@TempDir Path folder) throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.prepare(
                folder,
                4,
                "0:weir.node.region=eu",
                "1:weir.node.region=ap",
                "2:weir.node.region=us",
                "3:weir.node.region=us",
                "3:weir.node.role=edge",
                "2:pekko.cluster.weir.start-alone-after=1s")) {
            Files.writeString(folder.resolve("weir.yaml"), cluster.document(DOCUMENT));
            cluster.set(
                    "weir.cluster.seeds=127.0.0.1:" + cluster.clusterPort(0) + ",127.0.0.1:" + cluster.clusterPort(1));
            cluster.startAll();
            awaitVoters(cluster, "node-0 eu, node-1 ap, node-2 us");
            cluster.node(2).terminate();
            cluster.node(3).terminate();
            cluster.startAgain(3);

            cluster.links.cut((from, to) -> (from < 2) != (to < 2));
            cluster.startAgain(2);

            Await.until(
                    () -> "the edge node has that node as a member",
                    () -> json(cluster.get(3, "/v1/cluster"))
                            .path("members")
                            .findValuesAsString("name")
                            .contains("node-2"));
        }
    }

    private void changeRegions(EmbeddedCluster cluster) {
        stop(cluster, 2);
        cluster.set("2:weir.node.region=us");
        start(cluster, 2);
        awaitVoters(cluster, "node-0 eu, node-1 eu, node-2 us");
        Await.until(
                () -> "a measured round trip",
                () -> cluster.get(0, "/metrics")
                        .lines()
                        .anyMatch(line -> line.matches("weir_region_round_trip.*\"us\".*")));

        start(cluster, 3);
        awaitVoters(cluster, "node-0 eu, node-2 us, node-3 ap");
        Await.until(
                () -> "an edge node",
                () -> report(cluster).path("members").findValuesAsString("role").contains("edge"));
        cluster.awaitReady(1);

        stop(cluster, 3);
        awaitVoters(cluster, "node-0 eu, node-2 us, node-3 ap");
        Await.until(
                () -> "the seat is free",
                () -> cluster.delete(0, "/v1/cluster/cut-off/node-3").statusCode() / 100 == 2);
        awaitVoters(cluster, "node-0 eu, node-1 eu, node-2 us");
    }

    private void stop(EmbeddedCluster cluster, int node) {
        synchronized (serving) {
            serving.remove(node);
        }
        cluster.node(node).terminate();
    }

    private void start(EmbeddedCluster cluster, int node) {
        cluster.startAgain(node);
        synchronized (serving) {
            serving.add(node);
        }
    }

    private boolean requestFromAll(EmbeddedCluster cluster) {
        synchronized (serving) {
            for (int node : serving) {
                try (KeepAliveClient client =
                        new KeepAliveClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)), 60_000)) {
                    responses.add(
                            node + " " + client.get("/", "X-Client: a\r\n").body());
                } catch (IOException e) {
                    responses.add(node + " " + e);
                }
            }
            return !serving.isEmpty();
        }
    }

    private static void awaitVoters(EmbeddedCluster cluster, String expected) {
        Await.result(
                found -> expected + " instead of " + found,
                () -> report(cluster)
                        .path("voters")
                        .valueStream()
                        .map(voter -> (voter.path("name").asString() + " "
                                        + voter.path("region").asString())
                                .strip())
                        .collect(Collectors.joining(", ")),
                expected::equals);
    }

    private static JsonNode report(EmbeddedCluster cluster) {
        return json(cluster.get(0, "/v1/cluster"));
    }
}
