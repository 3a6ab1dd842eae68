package io.weir.node.faults;

import static io.weir.node.faults.Event.Operation.ADD;
import static io.weir.node.faults.Event.Operation.REVOKE;
import static io.weir.node.faults.Fault.Kind.FILL_DISK;
import static io.weir.node.faults.Fault.Kind.FREEZE;
import static io.weir.node.faults.Fault.Kind.KILL;
import static io.weir.node.faults.Fault.Kind.MOVE;
import static io.weir.node.faults.Fault.Kind.POWER_CUT;
import static io.weir.node.faults.Fault.Kind.THAW;
import static io.weir.node.faults.Host.C1;
import static io.weir.node.faults.Host.C2;
import static io.weir.node.faults.Host.C3;
import static io.weir.node.faults.Host.E1;
import static io.weir.node.faults.Host.E2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.weir.node.faults.Event.Paused;
import io.weir.node.faults.Event.Route;
import io.weir.node.testkit.FakeTime;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;

/** The faults that need real processes and disks, in one run. */
final class ProcessFaults {
    private ProcessFaults() {}

    static void play(Run run) {
        run.change(C1, ADD, "leaked");
        Workload workload = run.startWorkload(1);
        run.serve(workload);

        Scenario.FULL_DISK.play(run);
        run.awaitRecovery();

        run.machines.apply(Fault.stepClock(List.of(C2), 90));
        missRevocationWhileFrozen(run);
        run.machines.apply(Fault.stepClock(List.of(C2), 0));
        run.awaitRecovery();
        run.serve(workload);

        run.change(C2, ADD, "just-acknowledged");
        run.machines.apply(POWER_CUT.of(Host.CORES), KILL.of(E1), MOVE.of(E1));
        run.start(C1, C2, C3, E1);
        run.awaitRecovery();
        run.serve(workload);
        workload.stop();
    }

    private static void missRevocationWhileFrozen(Run run) {
        run.machines.apply(FREEZE.of(C1));
        long frozen = run.history.end();
        Scenario.awaitRemoval(run, C2, C1);
        run.change(C2, REVOKE, "leaked");
        long thawed = run.history.now();
        run.machines.apply(THAW.of(C1));
        run.clients.request(C1, Route.KEY, "leaked");
        // The checker relies on such reports for the pauses that no run injects.
        long middle = (frozen + thawed) / 2;
        run.require(
                Promise.STATUS,
                "c1 to report its pause",
                () -> run.history.all(Paused.class),
                pauses -> pauses.stream()
                        .anyMatch(pause -> pause.host() == C1 && pause.at() < middle && pause.end() > middle));
    }

    /** A fault that has no effect would let every run pass. This ends the use of the run. */
    static void checkEffects(Run run, boolean ext4) throws IOException {
        if (FakeTime.library().isPresent()) {
            run.machines.apply(Fault.stepClock(List.of(E2), 3_600));
            Await.until(
                    () -> "the clock of e2 is an hour ahead",
                    () -> run.clients
                            .admin(E2, "GET", "/health/live", "")
                            .header("date")
                            .map(date -> ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME)
                                    .toInstant())
                            .filter(date -> date.isAfter(Instant.now().plus(Duration.ofMinutes(59))))
                            .isPresent());
        }
        Path disk = run.machines.disk(E2).folder();
        run.machines.apply(KILL.of(E2));
        if (ext4) {
            try (FileChannel synced =
                    FileChannel.open(Files.writeString(disk.resolve("file"), "synced"), StandardOpenOption.WRITE)) {
                synced.force(true);
            }
            Files.writeString(disk.resolve("file"), " and not synced", StandardOpenOption.APPEND);
            run.machines.disk(E2).dropUnsynced();
            assertThat(disk.resolve("file")).hasContent("synced");
        }
        run.machines.apply(FILL_DISK.of(E2));
        assertThatIOException().isThrownBy(() -> Files.write(disk.resolve("more"), new byte[1 << 16]));
    }
}
