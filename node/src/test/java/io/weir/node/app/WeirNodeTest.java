package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class WeirNodeTest {
    @Test
    void aNodeThatIsAskedToEndBeforeItHasBegunEnds(@TempDir Path folder) throws Exception {
        List<String> sets = List.of("weir.node.data-dir=" + folder, "weir.admin.port=0", "weir.node.warm-up=never");
        NodeProcess node = new NodeProcess(
                NodeSettingsReader.read(new SettingSources(Optional.empty(), sets, Map.of(), "early")),
                Optional.empty());
        node.stop();
        assertThat(node.run()).isZero();
    }
}
