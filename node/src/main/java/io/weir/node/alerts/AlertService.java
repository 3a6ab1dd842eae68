package io.weir.node.alerts;

import io.weir.protocol.admin.AlertsReport;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The alerts of the cluster. Thread-safe, never blocks. */
public interface AlertService {
    CompletionStage<AlertsReport> report();

    /** Sends a test message from this node to each receiver. Empty for an unknown rule. */
    CompletionStage<Optional<AlertsReport.Test>> test(String name, String by);
}
