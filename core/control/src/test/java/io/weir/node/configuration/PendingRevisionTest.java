package io.weir.node.configuration;

import static io.weir.node.configuration.ConfigNodes.document;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.Configuration;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.RevisionGate;
import io.weir.node.cluster.SharedEntries;
import io.weir.node.log.Command;
import io.weir.node.log.Position;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A core node that stays a member gets a revision which it has not staged, as after a short cut. */
@Tag("cluster")
class PendingRevisionTest {
    private static final byte[] KEY = {1};
    private static final String RULES =
            "weir: 1\nconsumers: [{ name: configured }]\nupstreams: [{ name: %s, endpoints: [\"127.0.0.1:9001\"] }]\n";

    private final Set<String> banned = ConcurrentHashMap.newKeySet();
    private InProcessCluster cluster;
    private ClusterLog log;
    private SharedEntries bans;
    private RevisionGate gate;
    private ConfigControl control;
    private FakeStager stager;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = InProcessCluster.of(2, directory);
        ConfigNodes nodes =
                ConfigNodes.start(cluster, 2, directory, Optional.of(Configuration.of(RULES.formatted("first"))));
        log = ClusterLog.get(cluster.system(0));
        gate = ClusterLog.get(cluster.system(1)).gate();
        control = nodes.controls.get(1);
        stager = nodes.stagers.get(1);
        control.onActivate(
                () -> gate.activated(control.live().revision(), control.live().hash()));
        bans = SharedEntries.startRestrictions(cluster.system(0), "bans", _ -> {}, _ -> false);
        SharedEntries.startRestrictions(
                cluster.system(1),
                "bans",
                texts -> texts.forEach((id, text) -> {
                    if (text.isEmpty()) {
                        banned.remove(id);
                    } else {
                        banned.add(id);
                    }
                }),
                _ -> false);
        assertThat(missing(store("old"))).isEmpty();
        assertThat(result(bans.put("old", "text")).missing()).isEmpty();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void itShowsNoNewConsumerUnderItsOldRulesAndDelaysNoBan() {
        stager.slowUpstream = "second";
        decide(RULES.formatted("second"));
        Position stored = store("new");
        assertThat(result(bans.store(Map.of("old", "")))).isTrue();

        assertThat(result(bans.put("new", "text")).missing()).isEmpty();
        assertThat(banned).containsOnly("old", "new");
        assertThat(visible()).isEqualTo("old");

        stager.slowUpstream = "";
        Await.until(() -> "it confirms", () -> missing(stored).isEmpty());
        assertThat(control.live().revision()).isEqualTo(2);
        assertThat(visible()).isEqualTo("new");
        assertThat(banned).containsOnly("new");
    }

    @Test
    void aDeletionDuringAFailedCompilationRejectsCredentials() {
        stager.refusal = "a file is missing";
        decide(RULES.formatted("second"));
        Await.until(() -> "it fails", () -> !control.failure().isEmpty());
        assertThat(visible()).isEqualTo("old");

        assertThat(missing(store(""))).containsExactly(cluster.name(1));
        Await.until(() -> "it rejects credentials", control::rejectsCredentials);
        assertThat(control.failure()).startsWith("credentials are rejected").endsWith("a file is missing");

        stager.refusal = "";
        Await.until(() -> "it accepts credentials", () -> !control.rejectsCredentials());
        assertThat(visible()).isEmpty();
    }

    @Test
    void soDoesAFailedRevisionThatDeletesAConsumer() {
        stager.refusal = "a file is missing";
        decide(document("second").text());
        Await.until(() -> "it rejects credentials", control::rejectsCredentials);
    }

    private void decide(String text) {
        LoggedRevision first = LoggedRevision.NONE.after(result(log.read(LoggedRevision.SET, ClusterLog.TIMEOUT)));
        ConfigMark mark = new ConfigMark(2, Sha256.hex(text), 1, first.mark().hash(), 0, "test");
        write(first.replaceBy(new LoggedRevision(mark, text)));
    }

    private Position store(String value) {
        return write(
                Command.of(Rows.of(RevisionGate.TABLE, Rows.Op.PUT, List.of(new Row(KEY, value.getBytes(UTF_8))))));
    }

    private Position write(Command command) {
        return result(log.write(command, ClusterLog.TIMEOUT)).orElseThrow();
    }

    private List<String> missing(Position position) {
        return result(log.report(position)).missing();
    }

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(Await.SECONDS, TimeUnit.SECONDS)
                .join();
    }

    private String visible() {
        return new String(gate.consumers().get(KEY), UTF_8);
    }
}
