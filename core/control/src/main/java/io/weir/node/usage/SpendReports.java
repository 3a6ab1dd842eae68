package io.weir.node.usage;

import io.weir.protocol.admin.SpendReport;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reads what {@link ClusterSpending} has counted. Never blocks. */
public interface SpendReports {
    /**
     * @param consumer and {@code model} are filters; empty for all
     * @param prefix of the names of consumers
     */
    record Query(
            LocalDate from,
            LocalDate to,
            boolean byConsumer,
            boolean byModel,
            Optional<String> consumer,
            Optional<String> model,
            String prefix,
            int top) {}

    CompletionStage<SpendReport> report(Query query);

    /** As {@link #report}, after all nodes have written their counts. It names those that have not. */
    default CompletionStage<SpendReport> completeReport(Query query) {
        return report(query);
    }

    /** The sum of the minutes since then, for one consumer, one model, or with neither for all. At most a day. */
    CompletionStage<SpendReport.Row> since(Instant start, String consumer, String model);
}
