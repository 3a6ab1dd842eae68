package io.weir.protocol.admin;

import io.weir.protocol.admin.StatusReport.Finding;
import java.util.List;

/** {@code GET /v1/backups} */
public record BackupsReport(List<Schedule> backups) {
    /**
     * Times are RFC 3339. The texts about the last backup are empty before the first one.
     *
     * @param node that wrote the last one
     * @param due of the next one
     * @param problem of the last attempt; empty after a success
     */
    @Schema(name = "BackupSchedule")
    public record Schedule(
            String name,
            String last,
            String file,
            String node,
            long bytes,
            String due,
            boolean overdue,
            String problem) {}

    /** For the status. */
    public List<Finding> findings() {
        return backups.stream()
                .filter(backup -> backup.overdue() || !backup.problem().isEmpty())
                .map(BackupsReport::finding)
                .toList();
    }

    private static Finding finding(Schedule backup) {
        if (!backup.overdue()) {
            return new Finding(Finding.WARNING, "backup", backup.name(), backup.problem(), "", "");
        }
        String text =
                "overdue: " + (backup.last().isEmpty() ? "none was written" : "the last one is of " + backup.last())
                        + (backup.problem().isEmpty() ? "" : "; it " + backup.problem());
        return new Finding(Finding.CRITICAL, "backup", backup.name(), text, backup.due(), "");
    }
}
