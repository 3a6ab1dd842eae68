package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.node.admin.FakeNode;
import io.weir.node.testkit.DamageTrials;
import io.weir.protocol.hash.Sha256;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartFileTest {
    private static final String APPLIED = Sha256.hex("applied");

    @TempDir
    private Path dataDir;

    private static StartFile open(NodeSettings settings) {
        return new StartFile(Path.of("weir.yaml"), settings, new FakeNode());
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
