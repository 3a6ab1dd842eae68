package io.weir.node.faults;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;

import io.weir.node.testkit.NeedsFeature;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short schedule, and the proof that such a run can fail. */
@Tag("cluster")
@Tag("slow")
@NeedsFeature(MODELS)
class RandomFaultsTest {
    /** Its minute has a stepped clock, an orderly stop, damaged files, a cut, a crash and an erased disk. */
    private static final long SEED = 2434;

    @Test
    void staysSafeUnderAShortSchedule(@TempDir Path disks) throws IOException {
        Schedule schedule = Schedule.withoutProcesses(SEED, Duration.ofMinutes(1));

        Experiment.of("short-schedule", KnownFailures.of("short-schedule"), run -> run.follow(schedule, SEED))
                .runEmbedded(disks);
    }

    @Test
    void findsWhatASabotagedClusterBreaks(@TempDir Path disks) throws IOException {
        Experiment.of("sabotage", Sabotage.EXPECTED, Sabotage::play).runEmbedded(disks);
    }
}
