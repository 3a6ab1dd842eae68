package io.weir.node.certificates;

import io.weir.protocol.admin.StatusReport.Finding;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The state of the certificates of all nodes that reply. Thread-safe; never blocks. */
public interface CertificateReports {
    /** Those that need attention. */
    CompletionStage<List<Finding>> findings();

    /** By name, the fewest days that a certificate has left on any node; negative once expired. */
    CompletionStage<Map<String, Double>> daysLeft();
}
