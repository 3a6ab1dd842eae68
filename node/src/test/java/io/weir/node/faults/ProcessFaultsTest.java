package io.weir.node.faults;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The promises include times, so the build runs these tests after all others. */
@Tag("faults")
class ProcessFaultsTest {
    private static final String CPU = "cpu";

    /** They mostly wait, so two run at once. */
    @Execution(ExecutionMode.CONCURRENT)
    @ResourceLock(value = CPU, mode = ResourceAccessMode.READ)
    @ParameterizedTest(name = "{0}")
    @EnumSource
    void scenario(Scenario scenario) throws Exception {
        Experiment.run(scenario.toString());
    }

    @Test
    @ResourceLock(value = CPU, mode = ResourceAccessMode.READ)
    void findsWhatASabotagedClusterBreaks() throws Exception {
        Experiment.run(Experiment.SABOTAGE);
    }

    @Test
    @ResourceLock(CPU)
    void shortSchedule() throws Exception {
        Experiment.run("short-schedule", "14", "1");
    }

    /** For {@code ./weir test --faults}: the name of a run, and for a schedule its seed and minutes. */
    @Test
    @Timeout(value = 2, unit = TimeUnit.DAYS)
    @EnabledIfSystemProperty(named = "weir.faults", matches = ".+")
    void requested() throws Exception {
        String[] words = System.getProperty("weir.faults").split(" ");
        Experiment.run(words[0], Arrays.copyOfRange(words, 1, words.length));
    }
}
