package io.weir.node.alerts;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.Alert;
import io.weir.config.model.GatewayConfig;
import io.weir.node.admin.ConfigService;
import io.weir.node.certificates.CertificateWiring;
import io.weir.node.certificates.NodeCertificates;
import io.weir.node.cluster.ConditionalEntries;
import io.weir.node.cluster.NodeScope;
import io.weir.node.configuration.Stager;
import io.weir.node.errors.ClusterErrors;
import io.weir.node.health.HealthService;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.membership.Membership;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.LocalSecrets;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.Snapshots;
import io.weir.node.storage.ClusterStorage;
import io.weir.node.telemetry.Telemetry;
import io.weir.node.upgrade.OldAlerts;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.SpendReports;
import io.weir.policy.api.StagingException;
import io.weir.protocol.admin.BackupsReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts error tracking, and the alerts that read it. */
public final class AlertWiring {
    private static final Logger LOG = LoggerFactory.getLogger(AlertWiring.class);

    private static final String STATES = "alerts";
    private static final String NOTES = "error-notes";

    private final ConditionalEntries states;
    private final OldAlerts oldStates;
    private final Membership membership;
    private final NodeCalls calls;
    private final Snapshots snapshots;
    private final ClusterErrors errors;
    private final AlertSender sender;

    /** The rules for which this node lacked a secret. */
    private volatile List<Alert> unusable = List.of();

    /**
     * Call before the event loops start.
     *
     * @param revision the one that requests get
     */
    public AlertWiring(
            NodeSettings settings,
            Membership membership,
            Snapshots snapshots,
            NodeCalls calls,
            NodeCalls lastingCalls,
            LongSupplier revision,
            HttpCalls outbound,
            Telemetry telemetry)
            throws IOException {
        this.membership = membership;
        this.calls = calls;
        this.snapshots = snapshots;

        Path folder = settings.dataDir().resolve("errors");
        ActorSystem<?> system = membership.system();
        states = ConditionalEntries.start(system, STATES);
        oldStates = new OldAlerts(folder.resolve("alerts"), calls);
        sender = new AlertSender(
                outbound,
                new LocalSecrets(CertificateWiring.documentFolder(settings), System.getenv()),
                settings.admin().url());
        errors = NodeScope.of(system).keep(ClusterErrors.class, () -> {
            ConditionalEntries notes = ConditionalEntries.startLasting(system, NOTES);
            ClusterErrors started = new ClusterErrors(folder, lastingCalls, notes, InstantSource.system(), revision);
            started.start();
            telemetry.observe(started::forLoop);
            telemetry.onClose(started::close);
            return started;
        });
    }

    /** Rejects new revisions whose receivers lack a secret. A node still serves a revision that the cluster already has. */
    public Stager checkingReceivers(Stager stager) {
        Executor blocking = membership.system().dispatchers().lookup(DispatcherSelector.blocking());
        return (revision, hash, document, decided) -> document.alerts().isEmpty()
                ? stager.stage(revision, hash, document, decided)
                : CompletableFuture.runAsync(() -> check(document, decided), blocking)
                        .thenCompose(checked -> stager.stage(revision, hash, document, decided));
    }

    private void check(GatewayConfig document, boolean decided) {
        try {
            sender.check(document.alerts());
        } catch (StagingException e) {
            if (!decided) {
                throw e;
            }
            unusable = document.alerts();
            LOG.warn("this node cannot send notifications for {}", e.getMessage());
        }
    }

    /** What releases up to 0.3.0 have stored on all core nodes, as entries of the log. */
    public CompletionStage<List<Change>> oldEntries() {
        return oldStates.last().thenCombine(errors.copiedNotes(), (alerts, notes) -> Stream.of(
                        Command.of(STATES, alerts), Command.of(NOTES, notes))
                .flatMap(command -> command.changes().stream())
                .toList());
    }

    public ClusterErrors errors() {
        return errors;
    }

    /** Starts the evaluation of alerts. */
    public ClusterAlerts open(
            ConfigService config,
            ClusterUsage usage,
            SpendReports spending,
            HealthService health,
            NodeCertificates certificates,
            Supplier<BackupsReport> backups) {
        InstantSource clock = InstantSource.system();
        AlertSignals signals = new AlertSignals(
                usage,
                spending,
                errors::limited,
                health::endpoints,
                certificates::daysLeft,
                () -> ClusterStorage.problems(calls)
                        .thenApply(files -> Stream.concat(files.stream(), backups.get().findings().stream())
                                .toList()),
                clock);
        ClusterAlerts alerts = new ClusterAlerts(states, calls, () -> rules(config), signals::read, sender, clock);
        Runnable rulesChanged = alerts.start();
        snapshots.onActivate(snapshot -> rulesChanged.run());
        membership.onEnd(alerts::close);
        membership.afterDraining("errors", () -> errors.handOver()
                .thenCombine(alerts.handOver(), (missing, done) -> Done.getInstance())
                .toCompletableFuture()
                .completeOnTimeout(Done.getInstance(), 4, TimeUnit.SECONDS));
        return alerts;
    }

    private ClusterAlerts.Rules rules(ConfigService config) {
        ConfigService.Live live = config.live();
        boolean current =
                config.ready() && membership.view().up() && !membership.view().isolated();
        List<Alert> alerts = live.document().alerts();
        return new ClusterAlerts.Rules(current ? live.revision() : 0, !alerts.equals(unusable), alerts);
    }
}
