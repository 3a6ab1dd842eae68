package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.certificates.local.CertFolder;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.node.testkit.RetryingClients;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What happens to three nodes in the course of time, under load: updates, crashes, a cut, lost and old data, a
 * missing file. The configuration is changed after each event.
 */
@Tag("cluster")
@Tag("slow")
class DayEndToEndTest {
    private static final int NODES = 3;
    private static final int CLIENTS = Scale.of(3, 9);

    private static final String DOCUMENT = """
            weir: 1
            listeners:
              - { name: public, address: "127.0.0.1:@PORT@" }
              - { name: secure, address: "127.0.0.1:@TLS@", tls: { certificates: [site] } }
            certificates:
              - { name: site, chain: "file:site/server.pem", key: "file:site/server.key" }
            policies:
              - { name: works, maintenance: { enabled: false } }
              - { name: keys, authenticate: { any-of: [{ api-key: { query: key } }] } }
            consumers:
              - { name: loser, api-keys: [{ sha256: "%s" }] }
              - { name: other, api-keys: [{ sha256: "%s" }] }
            routes:
              - { name: told, match: { path: /** }, respond: { status: 200, body: "@CHANGE@" } }
              - { name: works, match: { path: /works }, policies: [works], respond: { body: open } }
              - { name: keys, match: { path: /keys }, policies: [keys], respond: { body: in } }
            """.formatted(Hashes.sha256("lost"), Hashes.sha256("kept"));

    @TempDir
    private Path folder;

    private int changes;
    private final int[] newestServed = new int[NODES];

    @Test
    void noRequestAndNoChangeIsLostInTheCourseOfADay() throws Exception {
        CertFolder.Leaf made = new CertFolder(folder.resolve("made"), Instant.now()).server(List.of("localhost"));
        Path chain = folder.resolve("site/server.pem");
        Files.createDirectories(chain.getParent());
        Files.copy(made.chain(), chain);
        Files.copy(made.key(), folder.resolve("site/server.key"));
        try (EmbeddedCluster cluster = EmbeddedCluster.start(folder, NODES, DOCUMENT.replace("@CHANGE@", "0"))) {
            List<Integer> ports =
                    IntStream.range(0, NODES).mapToObj(cluster::dataPort).toList();
            try (RetryingClients clients = new RetryingClients(CLIENTS, ports, "/")) {
                Path old = folder.resolve("old");
                copy(folder.resolve("node-2"), old);
                change(cluster, 0);

                startWithoutCertificate(cluster, chain);
                updateWithLostAndOldData(cluster, old);
                crashOfOne(cluster);
                crashOfTwo(cluster);
                cut(cluster);

                assertThat(clients.lost()).as("lost while a node was there").isEmpty();
                assertThat(clients.answered()).isGreaterThan(100);
            }
            endAllAtOnce(cluster);
        }
    }

    /** One node loses its data directory during its update, another one gets an old copy of its own back. */
    private void updateWithLostAndOldData(EmbeddedCluster cluster, Path old) throws IOException {
        for (int node = 1; node < NODES; node++) {
            assertThat(cluster.node(node).terminate()).as("exit status").isZero();
            Path data = folder.resolve("node-" + node);
            delete(data);
            if (node == 2) {
                copy(old, data);
            }
            change(cluster, (node + 1) % NODES);
            cluster.startAgain(node);
            awaitAgreement(cluster);
        }
        assertThat(log(cluster, 0)).contains("node-1 (", "has left the cluster", "has joined the cluster");
    }

    /** The node also misses a maintenance switch. */
    private void crashOfOne(EmbeddedCluster cluster) {
        assertThat(maintenance(cluster, "other/on").statusCode()).isEqualTo(404);
        Await.until(
                () -> "all nodes confirm",
                () -> maintenance(cluster, "works/on").statusCode() == 200);
        assertThat(statusesOfWorks(cluster)).containsOnly(503);
        assertThat(cluster.get(1, "/v1/maintenance")).contains("works", "true", "admin-api");
        Await.until(
                () -> "all nodes confirm",
                () -> maintenance(cluster, "works/off").statusCode() == 200);
        assertThat(statusesOfWorks(cluster)).containsOnly(200);

        // The others would soon know that its process has ended, and then no longer miss it.
        cluster.links.isolate(1);
        HttpResponse<String> partial = maintenance(cluster, "works/on");
        cluster.node(1).kill();
        cluster.links.heal();
        assertThat(partial.statusCode()).isEqualTo(202);
        assertThat(partial.body()).contains("missing", "node-1");
        Await.until(() -> "the crash is told", () -> log(cluster, 0).contains("has been removed from the cluster"));
        change(cluster, 0);
        cluster.startAgain(1);
        awaitAgreement(cluster);

        assertThat(statusesOfWorks(cluster)).containsOnly(503);
        assertThat(cluster.delete(1, "/v1/maintenance/works").statusCode()).isIn(200, 202);
        Await.until(
                () -> "the end of the maintenance",
                () -> !statusesOfWorks(cluster).contains(503));
    }

    private static HttpResponse<String> maintenance(EmbeddedCluster cluster, String path) {
        return cluster.post(0, "/v1/maintenance/" + path, "", cluster.token());
    }

    private static List<Integer> statusesOfWorks(EmbeddedCluster cluster) {
        return IntStream.range(0, NODES)
                .mapToObj(node -> status(cluster, node, "/works"))
                .toList();
    }

    private static int status(EmbeddedCluster cluster, int node, String target) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)))) {
            return client.get(target).status();
        }
    }

    private void crashOfTwo(EmbeddedCluster cluster) {
        cluster.node(0).kill();
        cluster.node(1).kill();
        Await.until(
                () -> "it is told that the majority is gone",
                () -> log(cluster, 2).contains("node-2 cannot reach a majority"));
        Await.until(
                () -> "it knows that it is alone",
                () -> cluster.get(2, "/v1/cluster").replace(" ", "").contains("\"isolated\":true"));
        HttpResponse<String> refused = cluster.tryPut(2, DOCUMENT.replace("@CHANGE@", "refused"));
        assertThat(refused.statusCode()).as(refused.body()).isEqualTo(503);
        assertThat(refused.body()).contains("cannot reach a majority of the cluster. Nothing was changed.");
        assertThat(cluster.isReady(2)).as("it takes traffic").isTrue();
        twoHoursAlone(cluster);
        cluster.startUnready(1);
        cluster.startAgain(0);
        cluster.awaitReady(1);
        change(cluster, 0);
        awaitAgreement(cluster);
    }

    private static void twoHoursAlone(EmbeddedCluster cluster) {
        Await.until(() -> "the key is accepted", () -> status(cluster, 2, "/keys?key=kept") == 200);
        assertThat(cluster.get(2, "/v1/status")).containsPattern("rejects credentials in 5\\d min");
        cluster.clock.setTo(cluster.clock.instant().plus(Duration.ofHours(2)));
        Await.until(() -> "the time has passed", () -> log(cluster, 2).contains("so it rejects credentials"));
        assertThat(status(cluster, 2, "/keys?key=kept")).isEqualTo(503);
        assertThat(status(cluster, 2, "/")).isEqualTo(200);
        assertThat(cluster.get(2, "/metrics")).containsPattern("weir_credentials_accepted_seconds(\\{.*})? 0");
        assertThat(cluster.post(2, "/v1/nodes/self/isolation?for=4h", "", cluster.token())
                        .statusCode())
                .isEqualTo(200);
        Await.until(() -> "the key is accepted again", () -> status(cluster, 2, "/keys?key=kept") == 200);
    }

    private void cut(EmbeddedCluster cluster) {
        String before = log(cluster, 0);
        cluster.links.isolate(1);
        Await.until(
                () -> "the cut is logged",
                () -> log(cluster, 0).substring(before.length()).contains("cannot be reached"));
        change(cluster, 0);
        cluster.links.heal();
        awaitAgreement(cluster);
    }

    private void startWithoutCertificate(EmbeddedCluster cluster, Path chain) throws IOException {
        assertThat(cluster.node(0).terminate()).as("exit status").isZero();
        change(cluster, 1);
        Path hidden = chain.resolveSibling("hidden.pem");
        Files.move(chain, hidden);
        cluster.startUnready(0);
        Await.until(
                () -> "it names the file that it needs",
                () -> cluster.readiness(0).contains("site/server.pem"));
        Await.until(
                () -> "the reason in " + log(cluster, 0), () -> log(cluster, 0).contains("certificate site: "));
        Files.move(hidden, chain);
        cluster.awaitReady(0);
        change(cluster, 0);
        awaitAgreement(cluster);
    }

    /** Two of three go on with the newest configuration and their revocations, also without the first seed. */
    private void endAllAtOnce(EmbeddedCluster cluster) {
        String revocation = "{\"kind\":\"api-key\",\"value\":\"" + Hashes.sha256("lost") + "\"}";
        Await.until(
                () -> "all nodes confirm",
                () -> cluster.post(0, "/v1/revocations", revocation, cluster.token())
                                .statusCode()
                        == 200);
        IntStream.range(0, NODES).parallel().forEach(node -> cluster.node(node).kill());
        cluster.startUnready(2);
        cluster.startAgain(1);
        cluster.awaitReady(2);
        assertThat(List.of(served(cluster.dataPort(1)), served(cluster.dataPort(2))))
                .containsOnly(Integer.toString(changes));
        for (int node = 1; node < NODES; node++) {
            assertThat(status(cluster, node, "/keys?key=lost")).isEqualTo(401);
            assertThat(status(cluster, node, "/keys?key=kept")).isEqualTo(200);
        }
        change(cluster, 1);
    }

    /** Until it is acknowledged: after a crash nobody may be there for a moment to take it. */
    private void change(EmbeddedCluster cluster, int through) {
        String document = DOCUMENT.replace("@CHANGE@", Integer.toString(++changes));
        Await.until(
                () -> "change " + changes + " is acknowledged",
                () -> cluster.tryPut(through, document).statusCode() == 200);
    }

    private void awaitAgreement(EmbeddedCluster cluster) {
        String newest = Integer.toString(changes);
        Await.until(
                () -> "all nodes have change " + newest,
                () -> IntStream.range(0, NODES).allMatch(node -> newest.equals(servedInOrder(cluster, node))));
    }

    /** No node serves an earlier change than before, or one that was refused. */
    private String servedInOrder(EmbeddedCluster cluster, int node) {
        String served = served(cluster.dataPort(node));
        assertThat(served).isNotEqualTo("refused");
        if (served.matches("\\d+")) {
            assertThat(Integer.parseInt(served)).as("node %d", node).isGreaterThanOrEqualTo(newestServed[node]);
            newestServed[node] = Integer.parseInt(served);
        }
        return served;
    }

    private static String served(int port) {
        try (KeepAliveClient client = new KeepAliveClient(port)) {
            return client.get("/", "").body();
        } catch (IOException _) {
            return "";
        }
    }

    private static String log(EmbeddedCluster cluster, int node) {
        return cluster.node(node).output();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            files.forEach(file -> {
                try {
                    Files.copy(file, to.resolve(from.relativize(file)));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
