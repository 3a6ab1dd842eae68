package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.config.formation.NodeSettingsReader.SettingsException;
import io.weir.config.parse.Configuration;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.admin.FakeNode;
import io.weir.node.testkit.DamageTrials;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StartFileTest {
    private static final String APPLIED = Sha256.hex("applied");

    @TempDir
    private Path dataDir;

    private Map<String, String> applied(Map<String, String> present) throws IOException {
        return new AppliedParts(dataDir).read(present);
    }

    private NodeSettings settings(Path document, String mode) throws SettingsException {
        return NodeSettingsReader.read(new SettingSources(
                Optional.empty(),
                List.of(
                        "weir.node.data-dir=" + dataDir,
                        "weir.node.document=" + document,
                        "weir.node.document-mode=" + mode),
                Map.of(),
                "lone"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangeIsTriedAgainUnlessARollbackHasCancelledIt(boolean cancelled) throws Exception {
        NodeSettings settings = settings(Path.of("weir.yaml"), "always");
        FakeNode node = new FakeNode();
        node.outcome = CompletableFuture.completedFuture(
                cancelled ? new Outcome.Cancelled() : new Outcome.Unavailable("no majority"));
        StartFile file =
                new StartFile(Files.writeString(dataDir.resolve("weir.yaml"), "weir: 1\n"), Map.of(), settings, node);
        file.poll();
        assertThat(node.lastIfMatch).isPresent();

        node.lastIfMatch = OptionalLong.empty();
        file.poll();
        assertThat(node.lastIfMatch.isEmpty()).isEqualTo(cancelled);
    }

    /** A file that has never been in force on a node may be an old copy. */
    @ParameterizedTest
    @CsvSource({
        "start, true, false, true",
        "restart, true, true, false",
        "always, true, true, false",
        "start, false, false, false",
        "restart, false, false, false",
        "always, false, true, false"
    })
    void aFileThatDiffersAtTheStart(String mode, boolean wasInForce, boolean proposed, boolean warns) throws Exception {
        Path path = Files.writeString(dataDir.resolve("weir.yaml"), "weir: 1\n");
        if (wasInForce) {
            new AppliedParts(dataDir).remember(Map.of("main", APPLIED));
        }
        FakeNode node = new FakeNode();
        StartFile file = new StartFile(path, Map.of(), settings(path, mode), node);
        file.poll();

        assertThat(node.lastIfMatch.isPresent()).isEqualTo(proposed);
        assertThat(file.warning().isPresent()).isEqualTo(warns);
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "restart"})
    void anEditIsReportedUntilItsTextIsLive(String mode) throws Exception {
        Path path = Files.writeString(dataDir.resolve("weir.yaml"), FakeNode.DOCUMENT);
        FakeNode node = new FakeNode();
        StartFile file = new StartFile(path, Map.of(), settings(path, mode), node);
        file.poll();
        assertThat(file.warning()).isEmpty();

        Files.writeString(path, "weir: 1\nsecret: hunter2\n");
        IntStream.range(0, 2).forEach(i -> file.poll());
        assertThat(file.warning()).contains(path + " cannot be applied. For the reason: weir reload --dry-run");

        Files.writeString(path, "weir: 1\n");
        IntStream.range(0, 2).forEach(i -> file.poll());
        assertThat(file.warning()).contains(path + " has changed, and is not in force. To apply it: weir reload");

        node.live = new ConfigService.Live(13, "", Configuration.of("weir: 1\n"));
        file.poll();
        assertThat(file.warning()).isEmpty();
        assertThat(node.lastIfMatch).isEmpty();
    }

    @Test
    void anEditBeforeTheFirstLookIsReported() throws Exception {
        Path path = Files.writeString(dataDir.resolve("weir.yaml"), "weir: 1\n");
        Map<String, String> atStart = StartFile.hashes(Map.of("main", FakeNode.DOCUMENT));
        StartFile file = new StartFile(path, atStart, settings(path, "restart"), new FakeNode());
        file.poll();

        assertThat(file.warning()).contains(path + " has changed, and is not in force. To apply it: weir reload");
        assertThat(new AppliedParts(dataDir).read(Map.of())).isEqualTo(atStart);
    }

    @Test
    void aFolderWithoutMainIsRejectedAndOtherFilesAreIgnored() throws Exception {
        Path folder = Files.createDirectory(dataDir.resolve("conf"));
        for (String name : List.of("shop.yml", ".#weir.yaml", "#weir.yaml", "weir.yaml~", "deny.txt")) {
            Files.writeString(folder.resolve(name), "weir: 1\n");
        }
        assertThatThrownBy(() -> StartFile.initial(settings(folder, "always")))
                .hasMessageContaining("has no part main");

        Files.writeString(folder.resolve("weir.yaml"), "weir: 1\n");
        assertThat(StartFile.initial(settings(folder, "always"))
                        .orElseThrow()
                        .parts()
                        .texts())
                .containsOnlyKeys("main", "shop");

        Files.writeString(folder.resolve("shop.yml"), "weir: 1\nrouts: []\n");
        assertThatThrownBy(() -> StartFile.initial(settings(folder, "always")))
                .hasMessageStartingWith(folder.resolve("shop.yml") + ":2:");
    }

    @ParameterizedTest
    @ValueSource(strings = {"applied-document", "applied-parts"})
    void damageDoesNotApplyTheFilesAgain(String name) throws Exception {
        Path main = Files.writeString(dataDir.resolve("applied-document"), APPLIED);
        assertThat(applied(Map.of())).isEqualTo(Map.of("main", APPLIED));
        assertThat(main).content().startsWith("#weir1 ");
        Map<String, String> both = Map.of("main", APPLIED, "shop", Sha256.hex("shop"));
        new AppliedParts(dataDir).remember(both);

        DamageTrials.run(
                dataDir, dataDir.resolve(name), false, check -> new AppliedParts(dataDir).verify(check), () -> {
                    assertThat(applied(both)).isEqualTo(both);
                    return applied(Map.of()).equals(both);
                });
    }
}
