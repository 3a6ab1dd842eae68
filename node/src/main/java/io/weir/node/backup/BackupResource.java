package io.weir.node.backup;

import static io.weir.node.support.Waits.await;
import static io.weir.node.support.Waits.runOn;

import io.weir.cli.BackupFile;
import io.weir.node.admin.AcceptedNames;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.TextBody;
import io.weir.node.cluster.NodeScope;
import io.weir.node.secrets.ClusterSecret;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.NodeCalls;
import io.weir.node.usage.ClusterUsage;
import io.weir.protocol.admin.BackupsReport;
import io.weir.protocol.admin.RestoreReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** {@code /v1/backup}, {@code /v1/backups} and {@code /v1/restore}. Tables and usage may be larger than the heap, so they are streamed out and restored in batches. */
public final class BackupResource implements AdminExtension {
    private static final ContentType LINES = ContentTypes.parse("application/x-ndjson");

    /** A restore holds several copies of the entries. */
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 12;

    private final ActorSystem<?> system;
    private final BackupService backups;
    private final Supplier<BackupsReport> schedules;
    private final ClusterUsage usage;
    private final NodeCalls calls;
    private final Executor blocking;

    public BackupResource(
            ActorSystem<?> system,
            BackupService backups,
            Supplier<BackupsReport> schedules,
            ClusterUsage usage,
            NodeCalls calls,
            Executor blocking) {
        this.system = system;
        this.backups = backups;
        this.schedules = schedules;
        this.usage = usage;
        this.calls = calls;
        this.blocking = blocking;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> unused) {
        routes.add("GET", "/v1/backups", AdminRole.VIEWER, "the last and the next backup of each schedule", call -> {
            call.allowQuery();
            return AdminResponses.ok(schedules.get());
        });
        // A POST, so that it is audited.
        routes.add("POST", "/v1/backup", AdminRole.ADMIN, "exports the cluster's state and usage", this::backup)
                .addWithBody("POST", "/v1/restore", AdminRole.ADMIN, "restores the state of a backup", this::restore)
                .addWithBody(
                        "POST",
                        "/v1/restore/rows",
                        AdminRole.ADMIN,
                        "restores stored consumers and counts of a backup",
                        this::restoreRows)
                .addWithBody(
                        "POST", "/v1/restore/usage", AdminRole.ADMIN, "adds usage of a backup", this::restoreUsage);
    }

    private void requireAvailable() {
        if (!calls.isCore()) {
            throw AdminException.of(
                    409,
                    "core-node-needed",
                    "This is an edge node",
                    "Only core nodes have all usage; use one of these: " + String.join(", ", calls.cores()) + ".");
        }
    }

    private HttpResponse backup(AdminRequest call) {
        call.allowQuery();
        requireAvailable();
        boolean encrypted =
                call.header(BackupFile.INCLUDE_SECRET).filter("true"::equals).isPresent();
        BackupLines lines = BackupLines.open(backups, usage, NodeScope.clock(system), encrypted);
        // Started here, so that the lines are also closed if the response is never sent.
        Source<ByteString, ?> body = Source.unfoldResource(() -> lines, BackupLines::next, BackupLines::close)
                .map(BackupLine::encode)
                .preMaterialize(system)
                .second();
        return HttpResponse.create()
                .withEntity(HttpEntities.createChunked(LINES, body))
                .addHeader(AdminResponses.header("Cache-Control", "no-store"));
    }

    private HttpResponse restoreRows(AdminRequest call) {
        call.allowQuery("dry-run", "accept");
        boolean dryRun = call.flag("dry-run");
        requireAvailable();
        if (dryRun) {
            call.attempt().changesNothing();
        }
        ByteString body = body(call);
        List<TablePage> pages = runOn(blocking, () -> {
            List<TablePage> read = new ArrayList<>();
            BackupLine.read(
                    body,
                    line -> read.add(Optional.ofNullable(line.rows())
                            .filter(TablePage::intact)
                            .orElseThrow(BackupLine::malformed)));
            return read;
        });
        RestoreReport.Rows sum = RestoreReport.Rows.NONE;
        for (TablePage page : pages) {
            sum = sum.plus(backups.restore(page, AcceptedNames.of(call), dryRun));
        }
        return AdminResponses.ok(sum);
    }

    private HttpResponse restore(AdminRequest call) {
        call.allowQuery("dry-run", "plan", "accept");
        boolean dryRun = call.flag("dry-run");
        requireAvailable();
        ByteString body = body(call);
        BackupService.Backup backup = runOn(blocking, () -> parse(body));
        RestoreReport report =
                backups.restore(backup, call.caller(), AcceptedNames.of(call), dryRun, call.query("plan"));
        await(usage.restoreCrashes(dryRun ? List.of() : backup.crashes()));

        call.attempt()
                .changed(Stream.concat(report.undone().stream(), report.changes().stream())
                        .toList());
        return AdminResponses.json(200, report);
    }

    private ByteString body(AdminRequest call) {
        return TextBody.bytes(call.request(), system, MAX_BYTES);
    }

    /** Without the end, missing entries would be taken for deleted ones. */
    private static BackupService.Backup parse(ByteString body) {
        Map<String, Map<String, String>> sets = new HashMap<>();
        List<BackupLine> others = new ArrayList<>();
        BackupLine.read(body, line -> {
            BackupLine.Entry entry = line.entry();
            if (entry == null) {
                others.add(line);
            } else {
                sets.computeIfAbsent(entry.set(), _ -> new HashMap<>()).put(entry.id(), entry.text());
            }
        });
        BackupLine.Head head = others.size() == 2 && others.get(1).equals(BackupLine.END)
                ? others.get(0).head()
                : null;
        if (head == null || head.format() < BackupLine.FIRST_FORMAT || head.format() > BackupLine.FORMAT) {
            throw BackupLine.malformed();
        }
        return new BackupService.Backup(
                head.created(),
                head.revision(),
                sets,
                Objects.requireNonNullElse(head.tables(), List.of()),
                Objects.requireNonNullElse(head.crashes(), List.of()),
                secretOf(head));
    }

    private static Sealer secretOf(BackupLine.Head head) {
        String text = head.secret();
        try {
            return text == null ? Sealer.UNAVAILABLE : ClusterSecret.parse(text, "the backup");
        } catch (IOException _) {
            throw BackupLine.malformed();
        }
    }

    private HttpResponse restoreUsage(AdminRequest call) {
        call.allowQuery();
        requireAvailable();
        backups.pauseSchedules();
        ByteString body = body(call);
        int added = await(usage.restore(runOn(blocking, () -> parseUsage(body))));
        return AdminResponses.json(200, new RestoreReport.Usage(added));
    }

    private static List<ClusterUsage.Counts> parseUsage(ByteString body) {
        List<ClusterUsage.Counts> all = new ArrayList<>();
        BackupLine.read(
                body,
                line -> all.add(Optional.ofNullable(line.usage())
                        .filter(ClusterUsage.Counts::intact)
                        .orElseThrow(BackupLine::malformed)));
        return all;
    }
}
