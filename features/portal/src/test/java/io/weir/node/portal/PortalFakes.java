package io.weir.node.portal;

import io.weir.node.admin.AdminException;
import io.weir.node.admin.FakeNode;
import io.weir.node.billing.BillReports;
import io.weir.node.billing.FakeBills;
import io.weir.node.events.EventReports;
import io.weir.node.state.NodeServices;
import io.weir.node.testkit.FakeServices;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestConsumers;
import io.weir.protocol.admin.EventsReport;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A portal whose customers are in memory. */
public final class PortalFakes implements FakeServices, FakeNode.Feature {
    @Override
    public NodeServices addTo(NodeServices services) {
        return services.with(
                PortalServices.class,
                new PortalServices(
                        new TestConsumers().store(List::of),
                        new ClusterReports(NodeServices.NONE, new TestClock()),
                        InstantSource.system(),
                        CompletableFuture::completedFuture,
                        () -> 1));
    }

    @Override
    public void addTo(FakeNode node) {
        node.provide(EventReports.class, new NoEvents());
        node.provide(BillReports.class, new FakeBills());
    }

    private static final class NoEvents implements EventReports {
        @Override
        public CompletionStage<EventsReport> newest(long before, int limit) {
            return page(before, limit);
        }

        @Override
        public CompletionStage<EventsReport.Deliveries> deliveries(String receiver) {
            return CompletableFuture.completedFuture(new EventsReport.Deliveries(List.of()));
        }

        @Override
        public CompletionStage<EventsReport.Delivery> resend(String receiver, long cursor) {
            throw AdminException.notFound("cursor", "There is no such event.", "a cursor");
        }

        @Override
        public CompletionStage<EventsReport.Webhook> resume(String receiver) {
            return CompletableFuture.completedFuture(new EventsReport.Webhook(receiver, 0, "", "", "active", ""));
        }

        @Override
        public CompletionStage<EventsReport> page(long after, int limit) {
            return CompletableFuture.completedFuture(new EventsReport(List.of(), Long.toString(after), false));
        }

        @Override
        public CompletionStage<EventsReport.Webhooks> webhooks() {
            return CompletableFuture.completedFuture(new EventsReport.Webhooks(List.of()));
        }
    }
}
