package io.weir.node.backup;

import io.weir.config.model.BackupSchedule;
import io.weir.protocol.admin.BackupsReport;
import io.weir.protocol.json.DataFormat;
import java.time.Duration;
import java.time.Instant;

/**
 * What has become of one schedule. Times are in seconds since 1970, and 0 for never. The field names are stored in the log. Pure.
 *
 * @param place a schedule begins anew with another one
 * @param since when it began
 * @param written when the last backup began
 * @param failed when the last attempt ended, unless it succeeded
 */
record ScheduleState(
        String place, long since, long written, String file, String node, long bytes, long failed, String problem) {
    private static final long RETRY_SECONDS = Duration.ofMinutes(5).toSeconds();
    private static final long GRACE_SECONDS = Duration.ofHours(1).toSeconds();

    /** @param stored empty if the log has no entry */
    static ScheduleState of(BackupSchedule schedule, String stored, long now) {
        String place = schedule.target().place("");
        ScheduleState fresh = new ScheduleState(place, now, 0, "", "", 0, 0, "");
        ScheduleState known = stored.isEmpty() ? fresh : DataFormat.JSON.decode(stored, ScheduleState.class);
        return known.place.equals(place) ? known : fresh;
    }

    String encode() {
        return DataFormat.JSON.text(this);
    }

    /** The first backup is due at once. So is the next one, if the last one has a time that lies ahead by more than an interval. */
    long due(BackupSchedule schedule, long now) {
        long every = schedule.every().toSeconds();
        if (written == 0 || written > now + every) {
            return Math.min(since, now);
        }
        return written - Math.floorMod(written - schedule.offset().toSeconds(), every) + every;
    }

    long nextAttempt(BackupSchedule schedule, long now) {
        long pause = Math.min(RETRY_SECONDS, schedule.every().toSeconds());
        return Math.max(due(schedule, now), failed == 0 || failed > now ? 0 : failed + pause);
    }

    boolean isOverdue(BackupSchedule schedule, long now) {
        return now
                >= due(schedule, now) + Math.min(GRACE_SECONDS, schedule.every().toSeconds());
    }

    /** @param remark about a backup that is usable nevertheless; may be empty */
    ScheduleState succeeded(long begun, String name, String writer, long size, String remark) {
        return new ScheduleState(place, since, begun, name, writer, size, 0, remark);
    }

    ScheduleState failedAt(long now, String reason) {
        return new ScheduleState(place, since, written, file, node, bytes, now, reason);
    }

    BackupsReport.Schedule report(BackupSchedule schedule, long now) {
        return new BackupsReport.Schedule(
                schedule.name(),
                written == 0 ? "" : Instant.ofEpochSecond(written).toString(),
                written == 0 ? "" : place + file,
                node,
                bytes,
                Instant.ofEpochSecond(due(schedule, now)).toString(),
                isOverdue(schedule, now),
                problem);
    }
}
