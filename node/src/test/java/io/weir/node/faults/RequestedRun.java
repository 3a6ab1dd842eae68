package io.weir.node.faults;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** For {@code ./weir test --faults}: real processes, judged with all times. Its name keeps it out of other builds. */
@Tag("faults")
@Tag("process")
@Tag("on-request")
class RequestedRun {

    /** {@code weir.faults} has the name of a scenario, or {@code schedule SEED MINUTES [regions]}. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void run() throws Exception {
        Experiment.runProcesses(System.getProperty("weir.faults").split(" "));
    }
}
