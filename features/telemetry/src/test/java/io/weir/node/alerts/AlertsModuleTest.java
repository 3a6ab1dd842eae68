package io.weir.node.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.protocol.admin.AlertsReport;
import io.weir.protocol.admin.StatusReport.Finding;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AlertsModuleTest {
    @Test
    void reportsOnlyFiringAlerts() {
        List<AlertsReport.Alert> alerts = Stream.of("ok", "pending", "firing")
                .map(state -> new AlertsReport.Alert(
                        state,
                        "errors > 5%",
                        state,
                        "",
                        "7%",
                        List.of(),
                        "",
                        "",
                        new AlertsReport.Subject("all", "", ""),
                        List.of()))
                .toList();
        assertThat(AlertsModule.ofAlerts(new AlertsReport(alerts, "a")))
                .map(Finding::name)
                .containsExactly("firing");
    }
}
