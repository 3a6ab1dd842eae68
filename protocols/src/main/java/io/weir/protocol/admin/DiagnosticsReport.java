package io.weir.protocol.admin;

import java.util.List;
import java.util.Objects;

/**
 * {@code GET /v1/diagnostics}.
 *
 * @param missing the members that did not reply
 * @param periodic the periodic work of the nodes
 */
public record DiagnosticsReport(List<Check> checks, List<String> missing, List<Task> periodic) {
    public DiagnosticsReport {
        periodic = Objects.requireNonNullElse(periodic, List.of());
    }

    @Schema(name = "PeriodicTask")
    public record Task(String name, long intervalMillis, List<String> nodes) {}

    /**
     * @param check {@code ports}, {@code clock}, {@code dns}, {@code cluster-tls}, {@code files}, {@code disk} or {@code memory}
     * @param status {@code ok}, {@code warning} or {@code critical}
     */
    @Schema(name = "DiagnosticCheck")
    public record Check(String node, String check, String status, String detail) {}
}
