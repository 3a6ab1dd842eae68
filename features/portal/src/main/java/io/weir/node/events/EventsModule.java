package io.weir.node.events;

import io.weir.config.model.Webhook;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.BackupRules;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Thresholds;
import io.weir.protocol.admin.EventsReport;
import io.weir.protocol.admin.StatusReport.Finding;
import java.util.List;
import java.util.Optional;

/** Events of consumers, quotas and budgets, and their webhooks. */
public final class EventsModule implements NodeModule {
    @Override
    public void start(NodeContext node) {
        ClusterEvents events = node.provide(
                ClusterEvents.class,
                new ClusterEvents(
                        node.system(),
                        node.snapshots(),
                        node.get(StoredConsumers.class),
                        node.get(HttpCalls.class),
                        node.localSecrets(),
                        node.clock()));
        node.provide(ConsumerStore.class, node.get(ConsumerStore.class).observedBy(events.ofConsumers()));
        node.provide(Thresholds.class, events.thresholds());
        node.provide(EventReports.class, events.reports());
        node.checkRevisions((document, decided) -> {
            if (!decided) {
                events.check(document.webhooks());
            }
        });
    }

    @Override
    public void open(NodeContext node) {
        node.get(ClusterEvents.class).start(node.get(ConfigControl.class)::isCurrent);
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.serves(Webhook.class);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        EventReports events = admin.get(EventReports.class);
        admin.add(new EventResource(events));
        admin.status().add("webhooks", () -> events.webhooks().thenApply(EventsModule::ofWebhooks));
    }

    @Override
    public Optional<BackupRules> backupRules() {
        return Optional.of(new SavedEvents());
    }

    private static List<Finding> ofWebhooks(EventsReport.Webhooks report) {
        return report.webhooks().stream()
                .filter(webhook -> !webhook.problem().isEmpty())
                .map(webhook -> new Finding(
                        Finding.WARNING,
                        "webhook",
                        webhook.name(),
                        "has not accepted events: " + webhook.problem(),
                        webhook.since(),
                        ""))
                .toList();
    }
}
