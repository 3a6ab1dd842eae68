package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.JvmChild;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
class ProcessHelpTest {
    /** A node with a plugin does this when a viewer asks for the schema, and the heap of a small node is 256 MiB. */
    @Test
    void theFieldsOfAllPoliciesAreExploredInASmallHeap(@TempDir Path folder) {
        try (JvmChild help =
                JvmChild.startTool("64m", folder.resolve("help.log"), List.of("help", "--markdown", "policies"))) {
            assertThat(help.awaitEnd(300)).isZero();
            assertThat(help.output()).contains("-Xmx64m", "| `rate-limit.burst` |");
        }
    }
}
