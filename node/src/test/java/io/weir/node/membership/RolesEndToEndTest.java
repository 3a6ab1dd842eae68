package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.app.EmbeddedNode;
import io.weir.node.testkit.Answer;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.ProcessCluster;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Three nodes with the same settings, in a cluster that wants fewer core nodes. */
@Tag("cluster")
@Tag("slow")
class RolesEndToEndTest {
    private static final int REQUESTS = 5;
    private static final String DOCUMENT = """
            weir: 1
            listeners:
              - { name: public, address: "127.0.0.1:@PORT@" }
            policies:
              - { name: limit, rate-limit: { key: "header:X-Client", rate: 1000/s, burst: 1000 } }
            routes:
              - { name: change, match: { path: /change }, respond: { body: "@CHANGE@" } }
              - { name: counted, match: { path: /counted }, respond: { body: ok } }
              - { name: limit, match: { path: /limit }, policies: [limit], respond: { body: ok } }
            """;

    @SuppressWarnings("NullAway.Init")
    private NodeCluster cluster;

    /** The successor of the first node. It depends on which of the others has joined first. */
    private int core;

    private int edge;

    @TempDir
    private Path folder;

    /** Only a JVM of their own can have other results from DNS. */
    @Test
    @Tag("process")
    void nodesBehindADiscoveryServiceGetTheirRolesToo() throws IOException {
        Path hosts = Files.writeString(
                folder.resolve("hosts"),
                "127.0.0.1 localhost\n127.0.0.1 weir.test\n127.0.0.2 weir.test\n127.0.0.3 weir.test\n");
        try (NodeCluster started = ProcessCluster.start(
                folder,
                3,
                DOCUMENT,
                "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + hosts,
                "weir.profile=kubernetes",
                "weir.cluster.cores=2",
                "weir.cluster.seeds=[]",
                "weir.cluster.discovery.service=weir.test",
                "weir.cluster.discovery.form-after=1s",
                "weir.cluster.tls.allow-plaintext=true",
                "weir.cluster.port=@CLUSTER@",
                "weir.cluster.peer-port=0",
                "1:weir.cluster.address=127.0.0.2",
                "2:weir.cluster.address=127.0.0.3")) {
            cluster = started;
            Await.until(
                    () -> "two core nodes in " + roles(2),
                    () -> roles(2).matches("node-0 core, (node-1 core, node-2 edge|node-1 edge, node-2 core)"));
        }
    }

    /** The first node is the only seed. */
    @Test
    void theRoleOfCoreNodeMovesOnAndTheOthersFindIt() throws IOException {
        try (EmbeddedCluster started = EmbeddedCluster.start(
                folder,
                3,
                DOCUMENT,
                "weir.cluster.cores=1",
                "weir.cluster.discovery.form-after=0s",
                "weir.cluster.seeds=127.0.0.1:@CLUSTER@")) {
            cluster = started;
            awaitRoles(0, "node-0 core, node-1 edge, node-2 edge");
            assertThat(cluster.delete(0, "/v1/cluster/cut-off/node-1").statusCode())
                    .isEqualTo(409);
            IntStream.range(0, REQUESTS).forEach(_ -> get(0, "/counted"));

            theOnlyCoreNodeHandsOverWhenItStops(started.node(0));
            aNodeFindsTheClusterWithoutItsSeed();
            theFormerCoreNodeReturnsAsAnEdgeNode();
            anEdgeNodeAdmitsAnEmptyNode();
            aSeedThatWasAnEdgeNodeFoundsNoSecondCluster();
            theClusterFindsItsOnlySeedWhenThatHasLostItsDisk();
        }
    }

    private void theOnlyCoreNodeHandsOverWhenItStops(EmbeddedNode first) throws IOException {
        try (KeepAliveClient one = client(1);
                KeepAliveClient two = client(2)) {
            for (KeepAliveClient kept : List.of(one, two)) {
                assertThat(kept.get("/limit", "X-Client: a\r\n").status()).isEqualTo(200);
            }

            // The log learns of the stop only after the node has first considered whether it may go.
            first.stallLog(RoleKeeper.INTERVAL.multipliedBy(3));
            first.terminate();

            Await.until(() -> "a successor in " + roles(1) + ", after:\n" + first.output(), () -> {
                core = roles(1).contains("node-1 core") ? 1 : 2;
                return roles(core).equals(rolesAfterHandover());
            });
            edge = core == 1 ? 2 : 1;
            assertThat((core == 1 ? one : two).get("/limit", "X-Client: a\r\n").status())
                    .isEqualTo(200);
        }
        Await.until(
                () -> "a change",
                () -> cluster.tryPut(core, DOCUMENT.replace("@CHANGE@", "after"))
                                .statusCode()
                        == 200);
        assertThat(json(core, "/v1/cluster").path("voters").findValuesAsString("name"))
                .containsExactly("node-" + core);
        assertThat(json(core, "/v1/usage?route=counted").at("/total/requests").asInt())
                .isEqualTo(REQUESTS);
    }

    private void aNodeFindsTheClusterWithoutItsSeed() {
        cluster.node(edge).terminate();
        cluster.startAgain(edge);
        awaitRoles(edge, rolesAfterHandover());
    }

    private void theFormerCoreNodeReturnsAsAnEdgeNode() {
        cluster.startAgain(0);
        awaitRoles(0, "node-0 edge, " + rolesAfterHandover());
        assertThat(get(0, "/change").body()).isEqualTo("after");
    }

    private void anEdgeNodeAdmitsAnEmptyNode() throws IOException {
        cluster.node(edge).terminate();
        Files.move(folder.resolve("node-" + edge), folder.resolve("lost"));
        cluster.startAgain(edge);
        awaitRoles(edge, "node-0 edge, " + rolesAfterHandover());
    }

    private void aSeedThatWasAnEdgeNodeFoundsNoSecondCluster() {
        List.of(edge, 0, core).forEach(node -> cluster.node(node).close());
        cluster.startUnready(0);
        Await.until(() -> "it waits", () -> cluster.readiness(0).contains("has not joined"));
        cluster.startAgain(core);
        cluster.awaitReady(0);
        awaitRoles(0, "node-0 edge, node-" + core + " core");
        assertThat(get(0, "/change").body()).isEqualTo("after");
    }

    private void theClusterFindsItsOnlySeedWhenThatHasLostItsDisk() throws IOException {
        cluster.node(0).kill();
        Files.move(folder.resolve("node-0"), folder.resolve("lost-too"));
        cluster.set("weir.cluster.discovery.form-after=10m");
        cluster.startAgain(0);
        awaitRoles(0, "node-0 edge, node-" + core + " core");
        assertThat(get(0, "/change").body()).isEqualTo("after");
    }

    private String rolesAfterHandover() {
        return core == 1 ? "node-1 core, node-2 edge" : "node-1 edge, node-2 core";
    }

    private void awaitRoles(int node, String expected) {
        Await.until(
                () -> expected + " instead of " + roles(node), () -> roles(node).equals(expected));
    }

    private String roles(int node) {
        return json(node, "/v1/cluster")
                .path("members")
                .valueStream()
                .map(member -> member.path("name").asString() + " "
                        + member.path("role").asString())
                .sorted()
                .collect(Collectors.joining(", "));
    }

    private JsonNode json(int node, String path) {
        return DataFormat.JSON.mapper().readTree(cluster.get(node, path));
    }

    private Answer get(int node, String path) {
        try (KeepAliveClient client = client(node)) {
            return client.get(path, "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private KeepAliveClient client(int node) throws IOException {
        return new KeepAliveClient(cluster.dataPort(node));
    }
}
