package io.weir.node.faults;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;

import io.weir.node.testkit.NeedsFeature;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scenario with regions. */
@Tag("cluster")
@Tag("slow")
@NeedsFeature(MODELS)
class RegionFaultsTest {

    @Test
    void staysSafeWhileARegionIsLost(@TempDir Path disks) throws IOException {
        Experiment.of(Scenario.LOST_REGION).runEmbedded(disks);
    }
}
