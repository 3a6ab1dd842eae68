package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCli;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files that change under running nodes: lists, rules, the configuration file and the access log. */
@Tag("cluster")
class FilesEndToEndTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            policies: [{ name: list, address: { deny: ["file:deny.txt"] } }]
            routes: [{ name: all, policies: [list], respond: { status: 200, body: first } }]
            """;

    @TempDir
    private Path folder;

    @Test
    void nodesFollowTheirFiles() throws IOException {
        Path list = Files.writeString(folder.resolve("deny.txt"), "# empty\n");
        Path file = folder.resolve("weir.yaml");
        try (EmbeddedCluster cluster = EmbeddedCluster.start(folder, 2, DOCUMENT, "1:weir.node.document-mode=always")) {
            Files.writeString(list, "\ufeff127.0.0.1 # here\r\n\r\n", StandardCharsets.UTF_16LE);
            awaitOnAll(cluster, "address-denied");
            awaitLog(cluster, 0, "file:deny.txt is in use; entries: 1");
            Files.writeString(list, "192.0.2.0/24\noops\n");
            awaitLog(cluster, 0, "deny.txt:2");
            assertThat(body(cluster, 0)).contains("address-denied");
            Files.move(
                    Files.writeString(folder.resolve("new"), "192.0.2.0/24\n"), list, StandardCopyOption.ATOMIC_MOVE);
            awaitOnAll(cluster, "first");

            Await.until(() -> "a log", () -> Files.exists(cluster.accessLog(0)));
            Files.move(cluster.accessLog(0), folder.resolve("rotated"));
            cluster.node(0).reopenLogs();
            Await.until(
                    () -> "a new log", () -> body(cluster, 0).equals("first") && Files.exists(cluster.accessLog(0)));

            String second = cluster.document(DOCUMENT.replace("first", "second"));
            Files.writeString(file, second);
            awaitOnAll(cluster, "second");
            cluster.put(0, second.replace("second", "third"));

            // Neither a mistake nor the text that was applied before undoes that change.
            Files.writeString(file, "weir: 1\nrouts: []\n");
            cluster.node(1).terminate();
            cluster.startAgain(1);
            awaitLog(cluster, 1, "is not applied, and the stored revision 3 is in force");
            Files.writeString(file, second);
            awaitLog(cluster, 1, file + " has not changed since it was last in force, so the later revision 3 stays");
            assertThat(body(cluster, 1)).isEqualTo("third");
        }
    }

    @Test
    @Tag("process")
    void aFileThatAnotherBeginsToNameIsWatchedAndTheStatusReportsItsMistakes() throws IOException {
        Path rules = Files.writeString(folder.resolve("rules.conf"), "SecAction \"id:1,phase:1,pass,nolog\"\n");
        Path included =
                Files.writeString(folder.resolve("included.conf"), "SecAction \"id:2,phase:1,deny,status:403\"\n");
        String document = DOCUMENT.replace("address: { deny:", "waf: { workers: 1, rules:")
                .replace("deny.txt", "rules.conf");
        try (EmbeddedCluster cluster = EmbeddedCluster.start(folder, 1, document)) {
            Files.writeString(rules, "Include included.conf\n");
            Await.until(() -> "a denial", () -> body(cluster, 0).contains("\"status\":403"));

            Files.writeString(included, "SecMistake\n");
            Await.until(() -> status(cluster), () -> status(cluster).contains("included.conf] cannot be used"));
            assertThat(status(cluster)).doesNotContain("SecMistake");
            assertThat(body(cluster, 0)).contains("\"status\":403");

            Files.writeString(included, "SecAction \"id:2,phase:1,pass,nolog\"\n");
            Await.until(() -> status(cluster), () -> !status(cluster).contains("cannot be used"));
            Await.until(() -> "the new rule", () -> body(cluster, 0).equals("first"));
        }
    }

    @Test
    void aChangeAndARollbackPassBesideBrokenFilesAndExpiredCertificates() throws IOException {
        TestCa ca = TestCa.root("files");
        Instant now = Instant.now();
        ca.leaf("a.test")
                .valid(now.minusSeconds(60), now.plusSeconds(3600))
                .issue()
                .write(folder, "brief");
        ca.leaf("a.test").issue().write(folder, "lasting");
        Path page = Files.writeString(folder.resolve("page.html"), "old page");
        String first = """
                weir: 1
                certificates: [{ name: a, chain: "file:brief.pem", key: "file:brief.key" }]
                listeners: [{ name: public, address: "127.0.0.1:@PORT@", policies: [pages] }]
                policies: [{ name: pages, errors: { pages: [{ status: [404], body: "file:page.html" }] } }]
                routes: [{ name: one, match: { path: /one }, respond: { body: first } }]
                """;
        try (EmbeddedCluster cluster = EmbeddedCluster.start(folder, 2, first)) {
            cluster.clock.setTo(now.plusSeconds(7200));
            Files.delete(page);

            HttpResponse<String> changed = cluster.tryPut(0, cluster.document(first.replace("first", "second")));
            assertThat(changed.body()).contains("certificate a: expired at");
            assertThat(changed.statusCode()).isEqualTo(200);
            assertThat(status(cluster)).contains("page.html] cannot be used");
            assertThat(cluster.tryPut(0, cluster.document(first.replace("page.html", "other.html")))
                            .body())
                    .contains("other.html");

            cluster.put(0, cluster.document(first.replace("brief.", "lasting.")));
            assertThat(cluster.tryPut(0, cluster.document(first)).statusCode()).isEqualTo(409);
            TestCli.run(cluster, folder, folder.resolve("admin-token"), 0, "rollback");
            assertThat(cluster.get(1, "/v1/config")).contains("brief.pem");

            Files.writeString(page, "new page");
            Await.until(() -> status(cluster), () -> !status(cluster).contains("cannot be used"));
        }
    }

    private static String status(EmbeddedCluster cluster) {
        return cluster.get(0, "/v1/status");
    }

    private static String body(EmbeddedCluster cluster, int node) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)))) {
            return client.get("/").body();
        }
    }

    private static void awaitOnAll(EmbeddedCluster cluster, String text) {
        Await.until(
                () -> text + " from both nodes",
                () -> body(cluster, 0).contains(text) && body(cluster, 1).contains(text));
    }

    private static void awaitLog(EmbeddedCluster cluster, int node, String text) {
        Await.until(
                () -> text + " in " + cluster.node(node).output(),
                () -> cluster.node(node).output().contains(text));
    }
}
