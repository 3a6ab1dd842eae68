package io.weir.node.faults;

import static io.weir.node.faults.Host.C1;
import static io.weir.node.faults.Host.E2;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.faults.Event.Operation;
import io.weir.node.faults.Event.Route;
import io.weir.node.testkit.Answer;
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
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Shows that the tools work: a real cluster is made to break promises, by changes that the history does not have. */
final class Sabotage {
    /** {@code CheckerTest} has mistakes for the other promises. */
    static final KnownFailures EXPECTED = new KnownFailures(
            EnumSet.complementOf(EnumSet.of(Promise.ONE_SIDE, Promise.PROGRESS, Promise.AGREEMENT)),
            EnumSet.allOf(Promise.class));

    private Sabotage() {}

    static void play(Run run) {
        run.change(C1, Operation.ADD, "forgotten");
        secretly(run, "DELETE", "consumers/forgotten", "");
        secretly(run, "PATCH", "policies/deny", "{\"rate-limit\": {\"rate\": \"" + 2 * LimitChecks.RATE + "/s\"}}");
        secretly(
                run,
                "PATCH",
                "policies/quota",
                "{\"rate-limit\": {\"quota\": {\"requests\": " + (LimitChecks.QUOTA + 1) + "}}}");
        secretly(run, "PATCH", "policies/calm", "{\"rate-limit\": {\"rate\": \"1/s\"}}");
        secretly(run, "PATCH", "upstreams/slots", "{\"limits\": {\"concurrency\": " + (LimitChecks.SLOTS + 1) + "}}");
        secretly(run, "PATCH", "upstreams/session", "{\"sticky\": null}");
        secretly(run, "PATCH", "routes/once", "{\"policies\": null}");
        secretly(run, "PATCH", "routes/budget", "{\"policies\": null}");
        // Its requests are then counted for another route.
        secretly(
                run,
                "PUT",
                "routes/hidden",
                "{\"match\": {\"path\": \"/calm/c1\"}, \"priority\": 1, \"to\": \"plain\"}");
        run.useQuota(C1, "monthly");
        Workload workload = run.startWorkload(0);
        Await.until(() -> "all promises are broken", () -> {
            run.clients.request(C1, Route.KEY, "forgotten");
            Await.sleep(1_000);
            // Usage is requested at the end.
            Set<Promise> broken = EnumSet.of(Promise.USAGE);
            Checker.check(run.history).forEach(violation -> broken.add(violation.promise()));
            return broken.containsAll(EXPECTED.always());
        });
        workload.stop();
    }

    private static void secretly(Run run, String method, String object, String json) {
        Answer response = run.clients.admin(C1, method, "/v1/config/" + object, json);
        assertThat(response.status()).as(response.body()).isBetween(200, 201);
    }

    /** A fault that has no effect would let every run pass. This ends the use of the run. */
    static void checkFaults(Run run, boolean ext4) throws IOException {
        if (FakeTime.library().isPresent()) {
            run.machines.apply(Fault.stepClock(List.of(E2), 3_600));
            Await.until(() -> "the clock of e2 is an hour ahead", () -> run.clients
                    .admin(E2, "GET", "/health/live", "")
                    .header("date")
                    .map(date -> ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME)
                            .toInstant())
                    .orElseThrow()
                    .isAfter(Instant.now().plus(Duration.ofMinutes(59))));
        }
        if (ext4) {
            Path disk = run.machines.disk(E2).folder();
            run.machines.apply(Fault.Kind.KILL.of(E2));
            try (FileChannel synced =
                    FileChannel.open(Files.writeString(disk.resolve("file"), "synced"), StandardOpenOption.WRITE)) {
                synced.force(true);
            }
            Files.writeString(disk.resolve("file"), " and not synced", StandardOpenOption.APPEND);
            run.machines.disk(E2).dropUnsynced();
            assertThat(disk.resolve("file")).hasContent("synced");
        }
    }
}
