package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.Configuration;
import io.weir.node.admin.ConfigService.Origin;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.support.Folders;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What changes add to the log and the history. {@code StoredDifferencesTest} has the share of the history's whole texts. */
@Tag("cluster")
class WrittenBytesTest {
    private static final int NODES = 2;
    private static final int CHANGES = 16;

    @Test
    void aNewRouteWithAServiceCostsTheSameAmongTenTimesAsMany(@TempDir Path folder) throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(NODES, folder)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, NODES, folder, Optional.empty());

            long small = bytesOfAChange(nodes, 300, folder);
            long large = bytesOfAChange(nodes, 3_000, folder);

            assertThat(large).isBetween(1_000L, 5_000L).isLessThan(small * 3 / 2);
        }
    }

    private static long bytesOfAChange(ConfigNodes nodes, int routes, Path folder) {
        GrowingPart part = new GrowingPart(routes, new Random(Seeds.ofCommit()));
        put(nodes, part.text());
        long before = Folders.bytes(folder);
        for (int i = 0; i < CHANGES; i++) {
            part.addRoute(true);
            put(nodes, part.text());
        }
        return (Folders.bytes(folder) - before) / CHANGES / NODES;
    }

    private static void put(ConfigNodes nodes, String text) {
        ConfigControl proposer = nodes.controls.getFirst();
        Configuration next = new Configuration(text, proposer.read(text, "main").orThrow());
        assertThat(ConfigNodes.outcome(proposer.put(next, OptionalLong.empty(), false, Origin.ofController("a route"))
                        .toCompletableFuture()))
                .isInstanceOfSatisfying(
                        Outcome.Accepted.class,
                        accepted -> assertThat(accepted.missing()).isEmpty());
        nodes.controls.forEach(
                node -> assertThat(node.live().configuration().text()).isEqualTo(text));
    }
}
