package io.weir.node.backup;

import io.weir.config.model.BackupSchedule;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.ConditionalEntries;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.log.Change;
import io.weir.node.state.Secrets;
import io.weir.node.state.Snapshots;
import io.weir.node.support.Failures;
import io.weir.node.support.Metrics;
import io.weir.node.support.OnDemandTask;
import io.weir.node.usage.ClusterUsage;
import io.weir.policy.api.StagingException;
import io.weir.protocol.admin.BackupsReport;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the backups of {@code backups} on the node that leads, one at a time. Without a schedule it has no timer. Thread-safe. */
public final class ScheduledBackups {
    /** The {@link ScheduleState} of each schedule, by its name. */
    static final String SET = "backup-schedules";

    /** Has the end of the {@link #pause}, in seconds since 1970. */
    static final String RESTORES = "restores";

    static final Duration PAUSE = Duration.ofSeconds(20);

    private static final String UNTIL = "until";
    private static final Logger LOG = LoggerFactory.getLogger(ScheduledBackups.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final ActorSystem<?> system;
    private final Snapshots snapshots;
    private final Secrets secrets;
    private final S3Store.Http http;
    private final Path temporary;
    private final InstantSource clock;
    private final ConditionalEntries states;
    private final ConditionalEntries restores;

    /** Those that a new revision has changed are tried at once, since it may have removed the cause. */
    private final Set<BackupSchedule> failed = ConcurrentHashMap.newKeySet();

    /** @param temporary a folder for files on their way to S3 */
    public ScheduledBackups(
            ActorSystem<?> system,
            Snapshots snapshots,
            Secrets secrets,
            S3Store.Http http,
            Path temporary,
            InstantSource clock) {
        this.system = system;
        this.snapshots = snapshots;
        this.secrets = secrets;
        this.http = http;
        this.temporary = temporary;
        this.clock = clock;
        states = ConditionalEntries.start(system, SET);
        restores = ConditionalEntries.start(system, RESTORES);
    }

    /** A restore consists of many requests. It repeats this while it runs, so that no backup has a part of it. */
    static Change pause(Instant now) {
        return Change.put(RESTORES, UNTIL, Long.toString(now.plus(PAUSE).getEpochSecond()));
    }

    /** A clock that was far ahead must not stop the backups. */
    private boolean isPaused() {
        long left = Long.parseLong(restores.local().getOrDefault(UNTIL, "0")) - now();
        return left > 0 && left < 10 * PAUSE.toSeconds();
    }

    /**
     * Reads the secrets, and looks at the folders. Edge nodes need neither. Blocks.
     *
     * @throws StagingException if one cannot be used
     */
    public void check(List<BackupSchedule> schedules) {
        for (BackupSchedule schedule : Members.of(system).isCore() ? schedules : List.<BackupSchedule>of()) {
            try {
                writer(schedule).check();
            } catch (IOException e) {
                throw new StagingException("backup " + schedule.name() + ": " + reason(e));
            }
        }
    }

    /** @param isCurrent whether this node runs the configuration that its copy of the log has */
    public void start(BackupService backups, ClusterUsage usage, BooleanSupplier isCurrent) {
        Loop loop = new Loop(() -> BackupLines.open(backups, usage, clock, true), isCurrent);
        snapshots.onActivate(_ -> loop.wake());
        Members.onChange(system, loop::wake);
    }

    private BackupWriter writer(BackupSchedule schedule) throws IOException {
        String cluster = ClusterLog.get(system).position().history().cluster();
        return new BackupWriter(schedule, cluster, secrets, http, temporary);
    }

    private List<BackupSchedule> schedules() {
        return snapshots.current().document().backups();
    }

    private long now() {
        return clock.instant().getEpochSecond();
    }

    private ScheduleState state(BackupSchedule schedule) {
        return ScheduleState.of(schedule, states.local().getOrDefault(schedule.name(), ""), now());
    }

    /** From this node's copy of the log, so it also works without a majority. */
    public BackupsReport report() {
        return new BackupsReport(schedules().stream()
                .map(schedule -> state(schedule).report(schedule, now()))
                .toList());
    }

    public void registerMetrics(Metrics metrics) {
        metrics.gauges(
                "weir.backup.overdue",
                "Whether a scheduled backup is overdue",
                "backup",
                () -> gauge(schedule -> state(schedule).isOverdue(schedule, now()) ? 1 : 0));
        metrics.gauges(
                "weir.backup.last.success.timestamp.seconds",
                "When the last scheduled backup began",
                "backup",
                () -> gauge(schedule -> (double) state(schedule).written()));
    }

    private Map<String, Double> gauge(ToDoubleFunction<BackupSchedule> value) {
        Map<String, Double> values = new TreeMap<>();
        schedules().forEach(schedule -> values.put(schedule.name(), value.applyAsDouble(schedule)));
        return values;
    }

    private static String reason(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        String kind = cause.getClass().getSimpleName();
        // These have only the path as their message.
        return cause instanceof FileSystemException file && file.getReason() == null
                ? file.getMessage() + ": " + kind
                : Objects.requireNonNullElse(cause.getMessage(), kind);
    }

    private final class Loop {
        private final Supplier<BackupLines> source;
        private final BooleanSupplier isCurrent;
        private final OnDemandTask task;

        Loop(Supplier<BackupLines> source, BooleanSupplier isCurrent) {
            this.source = source;
            this.isCurrent = isCurrent;
            task = Periodic.onDemandOnThread(system, "backups", INTERVAL, this::run);
        }

        void wake() {
            if ((!schedules().isEmpty() || !states.local().isEmpty())
                    && Members.of(system).leads()) {
                task.wake();
            }
        }

        /** Returns whether to run again soon. */
        private boolean run() {
            if (!Members.of(system).leads() || Members.of(system).isIsolated()) {
                return false;
            }
            try {
                states.catchUp().toCompletableFuture().join();
                return !isCurrent.getAsBoolean() || isPaused() || advance(schedules());
            } catch (CompletionException e) {
                LOG.debug("backups wait for a majority", e);
                return true;
            }
        }

        private boolean advance(List<BackupSchedule> schedules) {
            failed.retainAll(schedules);
            Map<String, String> before = states.local();
            Map<String, String> changes = new HashMap<>();
            before.keySet().forEach(name -> changes.put(name, ""));
            schedules.forEach(
                    schedule -> changes.put(schedule.name(), state(schedule).encode()));
            changes.entrySet().removeAll(before.entrySet());
            // A new schedule is stored first, so that it becomes overdue even if its first backup never ends.
            if (!changes.isEmpty()) {
                states.replace(before, changes).toCompletableFuture().join();
                return true;
            }
            boolean wrote = false;
            for (BackupSchedule schedule : schedules) {
                ScheduleState state = state(schedule);
                long next = failed.contains(schedule) ? state.nextAttempt(schedule, now()) : state.due(schedule, now());
                if (next <= now()) {
                    states.replace(
                                    before,
                                    Map.of(
                                            schedule.name(),
                                            attempt(schedule, state).encode()))
                            .toCompletableFuture()
                            .join();
                    wrote = true;
                } else {
                    // The scheduler rejects delays of months, and does not notice a step of the clock.
                    task.wakeAfter(Duration.ofSeconds(
                            Math.min(next - now(), Duration.ofHours(1).toSeconds())));
                }
            }
            return wrote;
        }

        private ScheduleState attempt(BackupSchedule schedule, ScheduleState state) {
            long begun = now();
            try (BackupLines lines = source.get()) {
                BackupWriter writer = writer(schedule);
                BackupWriter.Written written = writer.write(Instant.ofEpochSecond(begun), lines::next);
                LOG.info("wrote the backup {}", schedule.target().place(written.file()));
                failed.remove(schedule);
                List<String> missing = lines.head().missing();
                String remark = missing.isEmpty() ? "" : "lacks the latest usage of " + String.join(", ", missing);
                try {
                    writer.deleteOld(written.file());
                } catch (IOException e) {
                    remark = "cannot delete its old files: " + reason(e);
                }
                return state.succeeded(
                        begun, written.file(), Members.name(Members.of(system).self()), written.bytes(), remark);
            } catch (IOException | RuntimeException e) {
                LOG.warn("the backup {} failed: {}", schedule.name(), reason(e));
                failed.add(schedule);
                return state.failedAt(
                        now(), "failed on " + Members.name(Members.of(system).self()) + ": " + reason(e));
            }
        }
    }
}
