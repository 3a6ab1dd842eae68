package io.weir.node.faults;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;

import io.weir.node.testkit.NeedsFeature;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link ProcessFaults} has the steps. */
@Tag("process")
@Tag("slow")
@NeedsFeature(MODELS)
class ProcessFaultsTest {

    @Test
    void staysSafeUnderFaultsOfProcessesAndDisks() throws Exception {
        Experiment.runProcesses(Experiment.PROCESSES);
    }
}
