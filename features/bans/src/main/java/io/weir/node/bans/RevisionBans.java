package io.weir.node.bans;

import io.weir.config.change.AffectedRoutes;
import io.weir.node.admin.ConfigService;
import io.weir.node.bans.decide.Ban;
import io.weir.node.configuration.Rollbacks;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.support.Wording;
import io.weir.protocol.admin.AccessReport;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The bans that a mistake in a revision has caused: they are reported, and its rollback lifts them. */
final class RevisionBans {
    private static final long WINDOW_MILLIS = Duration.ofMinutes(15).toMillis();
    private static final long REPORTED_MILLIS = Duration.ofHours(1).toMillis();
    private static final int MIN_BANS = 5;
    /** How many times the usual number of bans is many. */
    private static final int FACTOR = 3;

    private final Bans bans;
    private final ConsumerKeys keys;

    RevisionBans(Bans bans, ConsumerKeys keys) {
        this.bans = bans;
        this.keys = keys;
    }

    /** One finding for each revision that was followed by many bans which still hold. The history begins with the newest. */
    List<Finding> findings(List<ConfigService.Revision> history) {
        long now = bans.now();
        List<Ban> automatic =
                bans.table().all().filter(ban -> !ban.manual() && !ban.shadow()).toList();
        List<Finding> findings = new ArrayList<>();
        long next = Long.MAX_VALUE;
        long nextManual = Long.MAX_VALUE;
        for (ConfigService.Revision revision : history) {
            long start = revision.atMillis();
            // The controller may make a revision every second, which must not hide what a manual one has caused.
            long end = Math.min(revision.byController() ? next : nextManual, start + WINDOW_MILLIS);
            next = start;
            nextManual = revision.byController() ? nextManual : start;
            if (end < now - REPORTED_MILLIS) {
                continue;
            }
            long after = automatic.stream()
                    .filter(ban -> ban.since() >= start && ban.since() < end && ban.holdsAt(now))
                    .count();
            long before = automatic.stream()
                    .filter(ban -> ban.since() >= start - WINDOW_MILLIS && ban.since() < start)
                    .count();
            if (revision.base() > 0 && after >= MIN_BANS && after > FACTOR * before) {
                findings.add(new Finding(
                        Finding.WARNING,
                        "revision",
                        revision.id(),
                        "was followed by " + after + " bans, against " + before
                                + " in the 15 minutes before it. "
                                + (revision.byController()
                                        ? "To undo it, change the objects in Kubernetes"
                                        : "To undo it and lift the bans from its routes: weir revert " + revision.id()),
                        Bans.time(start),
                        ""));
            }
        }
        return findings;
    }

    CompletionStage<List<String>> onRollback(Rollbacks.Rollback rollback) {
        if (rollback.limited()) {
            return CompletableFuture.completedFuture(describe(causedBy(rollback), "left", "; an admin can lift them"));
        }
        return bans.forgetStrikes(rollback.routes())
                .thenCompose(_ -> bans.store().catchUp())
                .thenCompose(_ -> lift(causedBy(rollback)))
                .exceptionally(_ -> notLifted(causedBy(rollback)));
    }

    /** Also those that have ended, so that the next ban of their clients is no repetition. */
    private List<Ban> causedBy(Rollbacks.Rollback rollback) {
        return bans.table()
                .all()
                .filter(ban -> !ban.manual()
                        && ban.since() >= rollback.sinceMillis()
                        && AffectedRoutes.includeAny(rollback.routes(), ban.routes()))
                .sorted(Comparator.comparingLong(Ban::since))
                .toList();
    }

    private CompletionStage<List<String>> lift(List<Ban> caused) {
        if (caused.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return bans.store()
                .put(BanWriter.removalsOf(caused))
                .thenApply(result -> result.stored() ? describe(caused, "lifted", "") : notLifted(caused));
    }

    private List<String> notLifted(List<Ban> caused) {
        return describe(caused, "could not lift", "; use weir ban lift");
    }

    private List<String> describe(List<Ban> caused, String verb, String advice) {
        List<String> clients = caused.stream()
                .filter(ban -> ban.holdsAt(bans.now()))
                .map(ban -> BanResource.client(ban, keys))
                .toList();
        return clients.isEmpty()
                ? List.of()
                : List.of("the rollback " + verb + " " + Wording.count(clients.size(), "ban")
                        + " that began on its routes after the change: " + AccessReport.Gain.some(clients) + advice);
    }
}
