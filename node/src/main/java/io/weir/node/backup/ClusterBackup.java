package io.weir.node.backup;

import static io.weir.node.support.Waits.await;
import static io.weir.node.support.Waits.runOn;

import io.weir.config.change.ChangeEffects;
import io.weir.config.change.ConfigDiff;
import io.weir.config.change.ConfigDiff.ResourceChange;
import io.weir.config.change.Consent;
import io.weir.config.change.CountChanges;
import io.weir.config.change.PlanChanges;
import io.weir.config.change.RestoredAccess;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Parts;
import io.weir.node.admin.AcceptedNames;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Live;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.audit.AuditRows;
import io.weir.node.auth.Revocations.Kind;
import io.weir.node.auth.revocation.RevocationService;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.configuration.Consents;
import io.weir.node.configuration.LoggedRevision;
import io.weir.node.configuration.NewestLists;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Rows;
import io.weir.node.quotas.QuotaRows;
import io.weir.node.secrets.ClusterSecret;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.NetworkCounts;
import io.weir.protocol.admin.RestoreReport;
import io.weir.protocol.hash.Sha256;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * Backups of the replicated log. A restore has three steps: what the configuration needs, the configuration as a new revision, and
 * all other entries. Each writes only differences, so a restore that was interrupted can be repeated.
 */
public final class ClusterBackup implements BackupService {
    /** A command may have many megabytes. */
    static final Duration WRITE_TIMEOUT = Duration.ofSeconds(20);

    private static final int ATTEMPTS = 3;
    private static final long PAUSE_AGAIN_NANOS = ScheduledBackups.PAUSE.toNanos() / 5;
    static final String REPEAT = "A part of the backup may have been restored; repeat the restore.";

    private final ActorSystem<?> system;
    private final ClusterLog log;
    private final ConfigService config;
    private final RevocationService revocations;
    private final StoredConsumers stored;
    private final Sealer sealer;
    private final Executor blocking;
    private final TableBackup tables;
    private volatile long pausedNanos;

    public ClusterBackup(
            ActorSystem<?> system,
            ConfigService config,
            RevocationService revocations,
            StoredConsumers stored,
            Sealer sealer) {
        this.system = system;
        this.stored = stored;

        this.config = config;
        this.revocations = revocations;
        this.sealer = sealer;
        log = ClusterLog.get(system);
        pausedNanos = log.clock().nanos() - PAUSE_AGAIN_NANOS;
        blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        tables = new TableBackup(log, () -> config.newest().document(), blocking);
    }

    @Override
    public CompletionStage<State> fix() {
        return CoreLog.get(system).fix().thenApplyAsync(SavedState::of, blocking);
    }

    @Override
    public Optional<String> generatedSecret() {
        return sealer instanceof ClusterSecret secret && secret.isGenerated()
                ? Optional.of(secret.text())
                : Optional.empty();
    }

    @Override
    public RestoreReport.Rows restore(TablePage page, AcceptedNames accepted, boolean dryRun) {
        if (!dryRun) {
            pauseSchedules();
        }
        return tables.restore(page, () -> stored.withdrawnRows(accepted::has), dryRun);
    }

    @Override
    public void pauseSchedules() {
        if (!config.newest().document().backups().isEmpty() && log.clock().nanos() - pausedNanos > PAUSE_AGAIN_NANOS) {
            pausedNanos = log.clock().nanos();
            log.publish(Command.of(List.of(ScheduledBackups.pause(log.clock().instant()))));
        }
    }

    @Override
    public RestoreReport restore(
            Backup backup, AdminCaller caller, AcceptedNames accepted, boolean dryRun, Optional<String> approved) {
        Map<String, Map<String, String>> sets = await(log.readAll());
        List<String> names = await(log.tableNames());
        return runOn(
                        blocking,
                        () -> new Restore(
                                        AuditRows.addTo(sets, log.table(AuditRows.TABLE)),
                                        backup,
                                        caller,
                                        accepted,
                                        dryRun)
                                .emptying(names, backup))
                .run(approved);
    }

    private final class Restore {
        private final Live base = config.newest();
        private final boolean dryRun;
        private final ConfigService.Origin origin;
        private final AcceptedNames names;
        private final List<Consent> consents = new ArrayList<>();
        private final RestorePlan plan;
        private final String digest;
        /** Empty if the backup has no configuration. */
        private final Optional<Configuration> next;

        private final List<String> undone = new ArrayList<>();
        private final List<String> changes = new ArrayList<>();
        private final List<Rows> drops = new ArrayList<>();
        private ChangeEffects effects = ChangeEffects.NONE;

        /** Changes nothing. Blocks. */
        Restore(
                Map<String, Map<String, String>> live,
                Backup backup,
                AdminCaller caller,
                AcceptedNames accepted,
                boolean dryRun) {
            this.dryRun = dryRun;
            this.names = accepted;
            origin = ConfigService.Origin.ofRollback(
                    caller.name(), "restored revision " + backup.revision() + " from " + backup, false);
            RestorePlan.Target target = new RestorePlan.Target(sealer, caller.name(), accepted);
            String text;
            try {
                plan = new RestorePlan(live, backup.sets(), backup.secret(), target);

                text = LoggedRevision.NONE
                        .after(backup.sets().getOrDefault(LoggedRevision.SET, Map.of()))
                        .text();
            } catch (IllegalArgumentException
                    | IndexOutOfBoundsException
                    | BufferUnderflowException
                    | UncheckedIOException _) {
                throw BackupLine.malformed();
            }
            digest = Sha256.hex(base.revision() + "\n" + String.join("\n", plan.undoneAccess));
            next = text.isEmpty() ? Optional.empty() : Optional.of(configuration(text));
            undone.addAll(plan.undoneAccess);
            next.ifPresent(wanted -> compare(wanted.document(), backup));
            try {
                next.ifPresent(wanted -> keepAddresses(live, backup, wanted.document()));
            } catch (NumberFormatException | DateTimeException _) {
                throw BackupLine.malformed();
            }
            undone.addAll(plan.undoneOther);
            undone.addAll(plan.withheld);
        }

        /** The counts of the backup stay with their owners. One without that entry has only those of whole addresses. */
        private void keepAddresses(Map<String, Map<String, String>> live, Backup backup, GatewayConfig wanted) {
            NetworkCounts.Former now = formerAddresses(live).orElse(NetworkCounts.Former.NONE);
            NetworkCounts.Former both = now.and(formerAddresses(backup.sets())
                    .orElseGet(() -> NetworkCounts.Former.of(
                            wanted, Instant.parse(backup.created()).toEpochMilli())));
            if (!both.equals(now)) {
                plan.afterRevision.add(Change.put(NetworkCounts.SET, NetworkCounts.ENTRY, both.text()));
            }
        }

        private static Optional<NetworkCounts.Former> formerAddresses(Map<String, Map<String, String>> sets) {
            return Optional.ofNullable(
                            sets.getOrDefault(NetworkCounts.SET, Map.of()).get(NetworkCounts.ENTRY))
                    .map(NetworkCounts.Former::parse);
        }

        /** No page of the backup would set back the quotas of a period that it does not have. */
        Restore emptying(List<String> live, Backup backup) {
            for (String table : live) {
                if (QuotaRows.isTable(table) && !backup.tables().contains(table)) {
                    drops.add(Rows.of(table, Rows.Op.DROP, List.of()));
                    undone.add("delete the quota counts of the period that ends at " + QuotaRows.end(table));
                }
            }
            if (!drops.isEmpty()) {
                plan.afterRevision.add(QuotaRows.reset());
            }
            return this;
        }

        /** As in a rollback to a revision, a pending change counts as confirmed, and no old rollout starts again. */
        private Configuration configuration(String saved) {
            Parts live = base.configuration().parts();
            Parts earlier = Parts.of(saved);
            Parts restored =
                    (config.hasController() ? earlier.withControllersPartOf(live) : earlier).restoredOver(live);
            String text = new NewestLists(base.configuration(), restored, config.bundles())
                    .kept()
                    .stored();
            return new Configuration(text, config.read(text, Parts.MAIN).orThrow());
        }

        private void compare(GatewayConfig wanted, Backup backup) {
            ConfigDiff.between(base.document(), wanted).stream()
                    .map(ResourceChange::toString)
                    .forEach(changes::add);
            effects = ChangeEffects.between(
                    base.document(),
                    wanted,
                    stored.hasCustomers(),
                    stored::has,
                    log.clock().instant());
            if (base.revision() > 0) {
                RestoredAccess.Revoked revoked = new RestoredAccess.Revoked(
                        revoked(backup, Kind.CONSUMER),
                        revoked(backup, Kind.API_KEY),
                        revoked(backup, Kind.SIGNATURE_KEY));
                RestoredAccess access = new RestoredAccess(
                        base.document(), wanted, revoked, log.clock().instant());
                access.compareWith(wanted);
                undone.addAll(access.actions());
                consents.addAll(CountChanges.consents(base.document(), wanted, stored::has));
                consents.addAll(NewestLists.dropped(base.document(), wanted));
                // What this cluster has never had was not withdrawn here.
                consents.addAll(Consents.withHistory(
                                new RestoredAccess(
                                                base.document(),
                                                wanted,
                                                revoked,
                                                log.clock().instant())
                                        .ofCallers(),
                                config)
                        .consents());
            }
            PlanChanges.warnings(base.document(), wanted).forEach(warning -> undone.add("change plans: " + warning));
            ConfigDiff.removedKeys(base.document(), wanted)
                    .forEach(key -> undone.add("delete the API key " + key.key() + " of " + key.consumer()));
        }

        private Predicate<String> revoked(Backup backup, Kind kind) {
            Map<String, String> saved = backup.sets().getOrDefault(RestorePlan.REVOCATIONS, Map.of());
            return value -> {
                String id = revocations.idOf(kind, value);
                return saved.containsKey(id) || revocations.find(id).isPresent();
            };
        }

        RestoreReport run(Optional<String> approved) {
            if (!approved.orElse(digest).equals(digest)) {
                throw AdminException.of(
                        409,
                        "concurrent-change",
                        "The cluster has changed since the dry run",
                        "The restore would undo more or less than was listed. Nothing was changed; repeat it.");
            }
            if (dryRun) {
                return report(accepted(propose()), List.of());
            }
            names.require(consents);
            List<Change> first = new ArrayList<>(plan.beforeRevision);
            if (next.filter(wanted -> !wanted.document().backups().isEmpty()).isPresent()) {
                first.add(ScheduledBackups.pause(log.clock().instant()));
            }
            write(Command.of(first));
            Outcome outcome = proposeUntilKnown(ATTEMPTS);
            if (!(outcome instanceof Outcome.Accepted || outcome instanceof Outcome.Unknown)) {
                write(removalOf(plan.beforeRevision));
            }
            Outcome.Accepted accepted = accepted(outcome);
            write(new Command(List.of(), plan.afterRevision, drops));
            // An empty command only collects the confirmations.
            return report(
                    accepted, await(log.writeAndReport(Command.of(List.of()))).missing());
        }

        /** Nodes that have just started are slow. The repetition of a change that has become live is accepted. */
        private Outcome proposeUntilKnown(int attempts) {
            Outcome outcome = propose();
            return outcome instanceof Outcome.Unknown
                            && attempts > 1
                            && proposeUntilKnown(attempts - 1) instanceof Outcome.Accepted repeated
                    ? repeated
                    : outcome;
        }

        private Outcome propose() {
            if (next.isEmpty() || dryRun && plan.addsToVault()) {
                boolean same = next.isEmpty()
                        || next.get().text().equals(base.configuration().text());
                return new Outcome.Accepted(base.revision() + (same ? 0 : 1), "");
            }
            return await(config.put(next.get(), OptionalLong.of(base.revision()), dryRun, origin));
        }

        private Outcome.Accepted accepted(Outcome outcome) {
            if (outcome instanceof Outcome.Accepted accepted) {
                return accepted;
            }
            if (outcome instanceof Outcome.Refused refused && !plan.warnings.isEmpty()) {
                String reason = refused.reason() + ". " + plan.warnings.get(0);
                throw ConfigProblems.of(new Outcome.Refused(refused.node(), reason), OptionalLong.empty());
            }
            throw outcome instanceof Outcome.Unknown
                    ? AdminException.notStored(REPEAT)
                    : ConfigProblems.of(outcome, OptionalLong.empty());
        }

        private RestoreReport report(Outcome.Accepted accepted, List<String> missing) {
            Set<String> all = new TreeSet<>(missing);
            all.addAll(accepted.missing());
            return new RestoreReport(
                    accepted.revision(),
                    dryRun,
                    undone,
                    changes,
                    digest,
                    plan.warnings,
                    List.copyOf(all),
                    effects.newAccess(),
                    effects.lostCounts(),
                    names.missing(consents));
        }
    }

    /** Has no effect if one of the entries has changed since. */
    private static Command removalOf(List<Change> added) {
        return new Command(
                added,
                added.stream()
                        .map(change -> Change.put(change.set(), change.id(), ""))
                        .toList());
    }

    private void write(Command command) {
        await(log.write(command, WRITE_TIMEOUT).exceptionally(_ -> {
            throw AdminException.notStored(REPEAT);
        }));
    }
}
