package io.weir.node.configuration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.cli.Cli;
import io.weir.cli.Terminal;
import io.weir.config.controller.Controller;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Parts;
import io.weir.node.admin.AdminClient;
import io.weir.node.admin.ConfigService.Origin;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.admin.ConfigService.Revision;
import io.weir.node.admin.FakeNode;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.TestUsage;
import io.weir.node.usage.ClusterUsage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The history and rollbacks while the Kubernetes controller makes many revisions. */
@Tag("cluster")
class ControllerRevisionsTest {
    private static final String MAIN = "weir: 1\nupstreams: [{ name: app, endpoints: ['127.0.0.1:9001'] }]\n";
    private static final String WITH_KEY =
            MAIN + "consumers: [{ name: acme, api-keys: [{ sha256: '" + Sha256.hex("key") + "' }] }]\n";
    private static final int MANY = RevisionHistory.MAX_REVISIONS + 10;

    @TempDir
    private Path folder;

    private final List<ClusterUsage> usages = new ArrayList<>();
    private final StringBuilder teams = new StringBuilder("weir: 1\nroutes:\n");
    private InProcessCluster cluster;
    private ConfigControl config;
    private AdminClient admin;

    @BeforeEach
    void start() throws IOException {
        cluster = InProcessCluster.of(1, folder);
        config = join(cluster.system(0));
        FakeNode node = new FakeNode();
        node.config = config;
        node.usage = usages.getFirst();
        admin = AdminClient.of(node);
    }

    private ConfigControl join(ActorSystem<Void> system) throws IOException {
        Path dataDir = folder.resolve("member-" + usages.size());
        ClusterCalls calls = ClusterCalls.start(system);
        ClusterUsage usage = TestUsage.open(dataDir.resolve("usage"), calls, InstantSource.system());
        usages.add(usage);
        usage.start();
        ConfigControl control =
                ConfigControl.start(system, calls, dataDir, new FakeStager(), Optional.of(Configuration.of(WITH_KEY)));
        control.watch(usage, new Rollbacks());
        Await.until(() -> "ready", () -> control.ready() && control.live().revision() > 0);
        return control;
    }

    @AfterEach
    void stop() {
        admin.close();
        usages.forEach(ClusterUsage::close);
        cluster.close();
    }

    private long put(String part, String text, Origin origin) {
        Configuration next = Configuration.of(live().with(part, text).stored());
        assertThat(config.put(next, OptionalLong.empty(), false, origin)
                        .toCompletableFuture()
                        .join())
                .isInstanceOf(Outcome.Accepted.class);
        return config.live().revision();
    }

    /** By a token that has the controller's name. */
    private long changeMain(String text) {
        return put(Parts.MAIN, text, new Origin(Controller.PART, "", false));
    }

    private void addRoutes(int count) {
        for (int i = 0; i < count; i++) {
            teams.append(
                    "  - { name: r%d, match: { path: /%<d }, respond: { status: 200 } }\n".formatted(teams.length()));
            put(Controller.PART, teams.toString(), Origin.ofController("a route"));
        }
    }

    private Parts live() {
        return config.live().configuration().parts();
    }

    private static List<String> history(ConfigControl node) {
        return node.history().toCompletableFuture().join().stream()
                .map(revision -> revision.id() + " " + revision.state() + " " + revision.byController())
                .toList();
    }

    private JsonNode post(int status, String path, long ifMatch) throws Exception {
        HttpResponse<String> response = admin.send(admin.request("/v1/config/revisions/" + path)
                .header("If-Match", "\"r" + ifMatch + "\"")
                .POST(HttpRequest.BodyPublishers.noBody()));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return AdminClient.json(response);
    }

    private String weir(int status, String line) throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(output, true, UTF_8);
        Path token = Files.writeString(folder.resolve("token"), AdminClient.TOKEN);
        Map<String, String> environment =
                Map.of("WEIR_SERVER", "http://" + admin.address(), "WEIR_TOKEN_FILE", token.toString());
        int exit = Cli.run(
                new Terminal(InputStream.nullInputStream(), out, out, environment, folder, false, false),
                line.split(" "));
        assertThat(exit).as(output.toString(UTF_8)).isEqualTo(status);
        return output.toString(UTF_8);
    }

    @Test
    void manualRevisionsStayOnEveryNodeAndCanBeUndone() throws Exception {
        addRoutes(5);
        long removal = changeMain(MAIN);
        addRoutes(MANY);

        assertThat(config.history().toCompletableFuture().join())
                .map(Revision::number)
                .hasSize(RevisionHistory.MAX_REVISIONS + 3)
                .endsWith(removal, removal - 1, 1L);
        assertThat(history(config)).noneMatch(line -> line.contains("APART"));
        assertThat(weir(0, "show " + removal + " --diff")).contains("-consumers");
        assertThat(post(200, "1/restore?part=main&dry-run=true", config.live().revision())
                        .path("restoredAccess")
                        .toString())
                .contains("of acme valid again");

        ConfigControl joiner = join(cluster.grow());
        Await.until(() -> "the copy: " + history(joiner), () -> history(joiner).equals(history(config)));

        weir(0, "revert " + removal + " --yes --accept acme");
        assertThat(live().texts()).isEqualTo(Map.of(Parts.MAIN, WITH_KEY, Controller.PART, teams.toString()));
    }

    @Test
    void aRollbackUndoesTheManualChangeAndKeepsLaterRoutes() throws Exception {
        addRoutes(1);
        long wrong = changeMain(WITH_KEY.replace("9001", "9002"));
        addRoutes(MANY);

        assertThat(weir(2, "rollback")).contains("undo revision " + wrong);
        weir(0, "rollback --yes");
        assertThat(live().texts()).isEqualTo(Map.of(Parts.MAIN, WITH_KEY, Controller.PART, teams.toString()));

        changeMain(WITH_KEY.replace("9001", "9003"));
        weir(0, "rollback 1 --yes");
        assertThat(live().texts()).isEqualTo(Map.of(Parts.MAIN, WITH_KEY, Controller.PART, teams.toString()));
    }

    @Test
    void onlyAManualRevisionOvertakesARollback() throws Exception {
        addRoutes(1);
        long seen = changeMain(WITH_KEY.replace("9001", "9002"));
        addRoutes(2);
        post(200, "1/restore", seen);
        assertThat(live().texts()).isEqualTo(Map.of(Parts.MAIN, WITH_KEY, Controller.PART, teams.toString()));

        addRoutes(1);
        post(412, seen + "/restore", seen);
    }

    @Test
    void withoutTheControllerAPartOfItsNameIsRestored() throws Exception {
        long last = put(Controller.PART, "weir: 1\n", new Origin("ann", "", false));

        post(200, "1/restore", last);
        assertThat(live().texts()).containsOnlyKeys(Parts.MAIN);
    }
}
