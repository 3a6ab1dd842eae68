package io.weir.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.protocol.admin.UsageReport;
import io.weir.protocol.admin.UsageReport.Figures;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointFindingsTest {
    /** Each endpoint is written as its requests, errors, abandoned requests and median. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            20 0 0 20, 20 0 0 400            | app/1 slow: median 400 ms, others 20 ms
            20 0 0 2, 20 0 0 40              |
            20 0 0 20, 4 0 0 400             |
            20 0 0 9, 20 0 0 400, 20 0 0 450 |
            20 0 0 400, 20 20 0 1            | app/1 failing: 20 of 20 requests, unlike other endpoints
            20 20 0 1, 20 20 0 1             |
            20 0 10 500                      | app/0 hanging: clients gave up on 10 of 20 requests
            1000 9 9 20, 1000 0 0 20         |
            """)
    void anEndpointIsComparedWithTheOthers(String endpoints, String expected) {
        List<UsageReport.Row> rows = new ArrayList<>();
        for (String endpoint : endpoints.split(", ")) {
            int[] n = Arrays.stream(endpoint.split(" "))
                    .mapToInt(Integer::parseInt)
                    .toArray();
            Figures figures =
                    new Figures(n[0], n[1], 0, 0, 0, n[3], n[3], n[3], n[3], n[3], n[0], 0, 0, n[2], n[0], 0, 0);
            rows.add(new UsageReport.Row(
                    null, Map.of("upstream", "app", "endpoint", "" + rows.size()), figures, null, null));
        }
        UsageReport report =
                new UsageReport("", "", rows.get(0).figures(), null, rows, 0, 0, List.of(), List.of(), List.of(), 0);
        assertThat(EndpointFindings.of(report))
                .map(found -> found.name() + " " + found.text())
                .isEqualTo(expected == null ? List.of() : List.of(expected));
    }
}
