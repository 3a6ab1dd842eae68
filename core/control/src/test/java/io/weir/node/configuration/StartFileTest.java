package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.admin.FakeNode;
import io.weir.node.testkit.DamageTrials;
import io.weir.protocol.hash.Sha256;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartFileTest {
    private static final String APPLIED = Sha256.hex("applied");

    @TempDir
    private Path dataDir;

    private static StartFile open(NodeSettings settings) {
        return new StartFile(Path.of("weir.yaml"), settings, new FakeNode());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangeIsTriedAgainUnlessARollbackHasCancelledIt(boolean cancelled) throws Exception {
        NodeSettings settings = NodeSettingsReader.read(new SettingSources(
                Optional.empty(),
                List.of(
                        "weir.node.data-dir=" + dataDir,
                        "weir.node.document=weir.yaml",
                        "weir.node.document-mode=always"),
                Map.of(),
                "lone"));
        FakeNode node = new FakeNode();
        node.outcome = CompletableFuture.completedFuture(
                cancelled ? new Outcome.Cancelled() : new Outcome.Unavailable("no majority"));
        StartFile file = new StartFile(Files.writeString(dataDir.resolve("weir.yaml"), "weir: 1\n"), settings, node);
        file.poll();
        assertThat(node.lastIfMatch).isPresent();

        node.lastIfMatch = OptionalLong.empty();
        file.poll();
        assertThat(node.lastIfMatch.isEmpty()).isEqualTo(cancelled);
    }

    @Test
    void damageDoesNotApplyTheFileAgain() throws Exception {
        NodeSettings settings = NodeSettingsReader.read(
                new SettingSources(Optional.empty(), List.of("weir.node.data-dir=" + dataDir), Map.of(), "lone"));
        Path file = Files.writeString(dataDir.resolve("applied-document"), APPLIED);
        assertThat(open(settings).wasApplied(APPLIED)).isTrue();
        assertThat(open(settings).wasApplied(Sha256.hex("another"))).isFalse();
        assertThat(file).content().startsWith("#weir1 ");

        DamageTrials.run(dataDir, file, false, check -> StartFile.verify(dataDir, check), () -> {
            assertThat(open(settings).wasApplied(APPLIED)).isTrue();
            return !open(settings).wasApplied(Sha256.hex("another"));
        });
    }
}
