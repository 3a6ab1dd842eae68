package io.weir.node.events;

import io.weir.protocol.admin.EventsReport;
import java.util.concurrent.CompletionStage;

/** What the admin API shows of events. Never blocks. */
public interface EventReports {
    /** @param after a cursor, or 0 */
    CompletionStage<EventsReport> page(long after, int limit);

    CompletionStage<EventsReport.Webhooks> webhooks();
}
