package io.weir.node.errors;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.protocol.admin.ErrorsReport;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErrorFindingsTest {
    private static final Instant NOW = Instant.parse("2026-12-01T14:02:00Z");

    @ParameterizedTest
    @CsvSource({
        "500, open, 1, 3, '3 failed requests in all: type, why (b:80), only for acme'",
        "0, open, 1, 4, '4 failed requests in all: type, why (b:80)'",
        "502, regressed, 1, 4, 'failing again with revision 7: type, why (b:80)'",
        "0, open, 5, 4, '4 failed requests in all: type, why (b:80); none for 5 minutes'",
        "500, open, 16, 3,",
        "500, muted, 1, 3,",
        "500, resolved, 1, 3,",
        "404, open, 1, 3,"
    })
    void reportsRecentUnresolvedFailures(int status, String state, int minutesAgo, long count, String expected) {
        String time = NOW.minus(Duration.ofMinutes(minutesAgo)).toString();
        ErrorsReport.Group group = new ErrorsReport.Group(
                "1",
                "type",
                status,
                "r",
                "u",
                "b:80",
                "why",
                state,
                time,
                time,
                count,
                7,
                time,
                "",
                List.of(new ErrorsReport.Affected("acme", 3, "")),
                List.of(),
                List.of(),
                status == 404,
                null,
                null,
                List.of());
        assertThat(
                        ErrorFindings.ofErrors(
                                        new ErrorsReport(List.of(group), 1, List.of(), List.of(), List.of()), NOW)
                                .stream()
                                .map(Finding::text)
                                .findAny())
                .isEqualTo(Optional.ofNullable(expected));
    }
}
