package io.weir.node.faults;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;

import io.weir.node.testkit.NeedsFeature;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scenarios in which all nodes end. */
@Tag("cluster")
@Tag("slow")
@NeedsFeature(MODELS)
class RestartFaultsTest {

    @Test
    void aSeedThatStartsFirstUndoesNothing(@TempDir Path disks) throws IOException {
        Experiment.of(Scenario.FIRST_SEED_ALONE).runEmbedded(disks);
    }

    @Test
    void aDamagedMajorityWaitsForTheOperator(@TempDir Path disks) throws IOException {
        Experiment.of(Scenario.DAMAGED_MAJORITY).runEmbedded(disks);
    }

    @Test
    void sessionsSurviveAnOrderlyRestart(@TempDir Path disks) throws IOException {
        Experiment.of(Scenario.SESSIONS_AFTER_RESTART).runEmbedded(disks);
    }
}
