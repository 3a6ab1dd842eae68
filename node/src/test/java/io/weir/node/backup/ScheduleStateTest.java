package io.weir.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.BackupSchedule;
import io.weir.config.model.SecretRef;
import io.weir.protocol.admin.BackupsReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleStateTest {
    private static final BackupSchedule NIGHTLY = schedule(24 * 60, 180, "/backups");
    private static final long START = at("20T12:00:00");

    private static BackupSchedule schedule(int minutes, int offset, String folder) {
        return new BackupSchedule(
                "nightly",
                Duration.ofMinutes(minutes),
                Duration.ofMinutes(offset),
                7,
                new SecretRef(SecretRef.Kind.ENV, "P"),
                new BackupSchedule.Folder(folder));
    }

    private static long at(String time) {
        return Instant.parse("2027-01-" + time + "Z").getEpochSecond();
    }

    private static ScheduleState written(long time) {
        return ScheduleState.of(NIGHTLY, "", START).succeeded(time, "file", "a", 9, "");
    }

    private static List<String> findings(ScheduleState state, long now) {
        return new BackupsReport(List.of(state.report(NIGHTLY, now)))
                .findings().stream()
                        .map(finding -> finding.severity() + " " + finding.text())
                        .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "1440, 180, 20T12:00:00, 21T03:00:00",
        "1440, 180, 21T02:59:59, 21T03:00:00",
        "1440, 180, 21T03:00:00, 22T03:00:00",
        "360,  0,   21T06:00:41, 21T12:00:00"
    })
    void theNextBackupIsDueAtTheStartOfTheNextInterval(int every, int offset, String last, String due) {
        assertThat(written(at(last)).due(schedule(every, offset, "/backups"), at(last)))
                .isEqualTo(at(due));
    }

    @Test
    void aNewScheduleOrPlaceIsDueAtOnce() {
        String stored = written(START).encode();
        BackupSchedule moved = schedule(24 * 60, 180, "/other");

        assertThat(ScheduleState.of(NIGHTLY, "", START).due(NIGHTLY, START)).isEqualTo(START);
        assertThat(ScheduleState.of(NIGHTLY, stored, START + 9)).isEqualTo(written(START));
        assertThat(ScheduleState.of(moved, stored, START + 9).due(moved, START + 9))
                .isEqualTo(START + 9);
    }

    @Test
    void aClockThatWasFarAheadStopsNoBackups() {
        assertThat(written(at("30T00:00:00")).failedAt(at("30T01:00:00"), "x").nextAttempt(NIGHTLY, START))
                .isEqualTo(START);
    }

    @Test
    void aFailureIsAWarningUntilTheBackupIsOverdue() {
        ScheduleState failed = written(START).failedAt(at("21T03:00:10"), "failed on a: full");

        assertThat(findings(written(START), at("21T03:59:59"))).isEmpty();
        assertThat(failed.nextAttempt(NIGHTLY, at("21T03:00:11"))).isEqualTo(at("21T03:05:10"));
        assertThat(findings(failed, at("21T03:59:59"))).containsExactly("warning failed on a: full");
        assertThat(findings(failed, at("21T04:00:00")))
                .containsExactly("critical overdue: the last one is of 2027-01-20T12:00:00Z; it failed on a: full");
        assertThat(findings(failed.succeeded(at("21T04:01:00"), "next", "b", 9, ""), at("21T04:02:00")))
                .isEmpty();
    }

    @Test
    void aFirstBackupThatNeverEndsIsOverdue() {
        assertThat(findings(ScheduleState.of(NIGHTLY, "", START), START + 3_600))
                .containsExactly("critical overdue: none was written");
    }
}
