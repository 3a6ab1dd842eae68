package io.weir.node.faults;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;

import io.weir.node.testkit.NeedsFeature;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The promises include times, so the build runs these tests one at a time, after all others. */
@Tag("faults")
@Tag("process")
@NeedsFeature(MODELS)
class ProcessFaultsTest {

    @ParameterizedTest(name = "{0}")
    @EnumSource
    void scenario(Scenario scenario) throws Exception {
        Experiment.run(scenario.toString());
    }

    @Test
    void findsWhatASabotagedClusterBreaks() throws Exception {
        Experiment.run(Experiment.SABOTAGE);
    }

    @Test
    void shortSchedule() throws Exception {
        Experiment.run("short-schedule", "130", "1", "adapted");
    }
}
