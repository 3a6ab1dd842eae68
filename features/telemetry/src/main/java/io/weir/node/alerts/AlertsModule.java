package io.weir.node.alerts;

import io.weir.config.model.Alert;
import io.weir.config.model.GatewayConfig;
import io.weir.node.admin.ConfigService;
import io.weir.node.certificates.CertificateReports;
import io.weir.node.cluster.ClusterView;
import io.weir.node.cluster.ConditionalEntries;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.errors.ClusterErrors;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.health.HealthService;
import io.weir.node.state.HttpCalls;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.SpendReports;
import io.weir.policy.api.StagingException;
import io.weir.protocol.admin.AlertsReport;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Evaluates the rules of alerts, and notifies their receivers. */
public final class AlertsModule implements NodeModule {
    /** The set of the log with the states of alerts. */
    public static final String STATES = "alerts";

    /** What the signal {@code storage} counts. */
    public interface StorageProblems {
        CompletionStage<List<Finding>> read();
    }

    @Override
    public void start(NodeContext node) {
        Notifier notifier = new Notifier(
                ConditionalEntries.start(node.system(), STATES),
                new AlertSender(
                        node.get(HttpCalls.class),
                        node.localSecrets(),
                        node.settings().admin().url(),
                        node.clock()));
        node.checkRevisions(node.provide(Notifier.class, notifier));
    }

    @Override
    public void open(NodeContext node) {
        Notifier notifier = node.get(Notifier.class);
        ClusterErrors errors = node.get(ClusterErrors.class);
        AlertSignals signals = new AlertSignals(
                node.get(ClusterUsage.class),
                node.get(SpendReports.class),
                errors::limited,
                node.get(HealthService.class)::endpoints,
                node.get(CertificateReports.class)::daysLeft,
                node.get(StorageProblems.class)::read,
                node.clock());
        ClusterAlerts alerts = node.provide(
                ClusterAlerts.class,
                new ClusterAlerts(
                        notifier.states,
                        node.calls(),
                        () -> notifier.rules(
                                node.get(ConfigService.class), node.membership().view()),
                        signals::read,
                        notifier.sender,
                        node.clock()));
        // The snapshot changes before the live revision does. An evaluation between the two would find no rules, and be
        // the last.
        node.get(ConfigControl.class).onActivate(alerts.start());
        node.membership().onEnd(alerts::close);
        node.handOver(
                "errors",
                () -> node.clock()
                        .completeOnTimeout(
                                errors.handOver().thenCombine(alerts.handOver(), (_, _) -> true),
                                false,
                                Duration.ofSeconds(4)));
    }

    @Override
    public void addAdmin(AdminParts admin) {
        ClusterAlerts alerts = admin.get(ClusterAlerts.class);
        admin.add(new AlertResource(alerts));
        admin.status().add("alerts", () -> alerts.report().thenApply(AlertsModule::ofAlerts));
    }

    static List<Finding> ofAlerts(AlertsReport report) {
        return report.alerts().stream()
                .filter(alert -> alert.state().equals("firing"))
                .map(alert -> new Finding(
                        Finding.CRITICAL, "alert", alert.name(), "firing: " + alert.summary(), alert.since(), ""))
                .toList();
    }

    /** Rejects new revisions whose receivers lack a secret. A node still serves a revision that the cluster already has. */
    private static final class Notifier implements NodeContext.RevisionCheck {
        private static final Logger LOG = LoggerFactory.getLogger(AlertsModule.class);

        final ConditionalEntries states;
        final AlertSender sender;

        /** The rules for which this node lacked a secret. */
        private volatile List<Alert> unusable = List.of();

        Notifier(ConditionalEntries states, AlertSender sender) {
            this.states = states;
            this.sender = sender;
        }

        @Override
        public void check(GatewayConfig document, boolean decided) {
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

        ClusterAlerts.Rules rules(ConfigService config, ClusterView cluster) {
            ConfigService.Live live = config.live();
            boolean current = config.ready() && cluster.up() && !cluster.isolated();
            List<Alert> alerts = live.document().alerts();
            return new ClusterAlerts.Rules(current ? live.revision() : 0, !alerts.equals(unusable), alerts);
        }
    }
}
