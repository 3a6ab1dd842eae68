package io.weir.node.faults;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;

import io.weir.node.testkit.NeedsFeature;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scenario in which the cluster replaces its core nodes. */
@Tag("cluster")
@Tag("slow")
@NeedsFeature(MODELS)
class RoleFaultsTest {

    @Test
    void staysSafeWhileEachCoreNodeIsReplaced(@TempDir Path disks) throws IOException {
        Experiment.of(Scenario.NEW_CORES).runEmbedded(disks);
    }
}
