package io.weir.node.faults;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** For {@code ./weir test --faults}. Its name keeps it out of other builds. */
@Tag("faults")
@Tag("process")
class RequestedRun {

    /** {@code weir.faults} has the name of a run, and for a schedule its seed, minutes and pace. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void run() throws Exception {
        String[] words = System.getProperty("weir.faults").split(" ");
        Experiment.run(words[0], Arrays.copyOfRange(words, 1, words.length));
    }
}
