package io.weir.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.health.HealthService.EndpointHealth;
import io.weir.protocol.admin.UsageReport;
import io.weir.protocol.admin.UsageReport.Figures;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointFindingsTest {
    /** Each endpoint is written as its requests, errors, abandoned requests and median, and may have the regions of the node and of itself. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            20 0 0 20, 20 0 0 400            | app/1 slow: median 400 ms, others 20 ms
            20 0 0 2, 20 0 0 40              |
            20 0 0 20, 4 0 0 400             |
            20 0 0 9, 20 0 0 400, 20 0 0 450 |
            20 0 0 400, 20 20 0 1            | app/1 failing: 20 of 20 requests, unlike other endpoints
            20 20 0 1, 20 20 0 1             |
            20 0 10 500                      | app/0 hanging: clients gave up on 10 of 20 requests
            1000 9 9 20, 1000 0 0 20         |
            20 0 0 2 eu eu, 20 0 0 110 eu us |
            20 0 0 2 us us, 20 0 0 110 eu us |
            20 0 0 2 eu eu, 20 0 0 110 eu eu | app/1 slow: median 110 ms, others 2 ms (from eu)
            20 0 0 2 eu eu, 20 20 0 99 eu us | app/1 failing: 20 of 20 requests, unlike other endpoints (from eu)
            """)
    void anEndpointIsComparedWithTheOthers(String endpoints, String expected) {
        List<UsageReport.Row> rows = new ArrayList<>();
        List<EndpointHealth> known = new ArrayList<>();
        for (String endpoint : endpoints.split(", ")) {
            String[] words = (endpoint + "  ").split(" ", -1);
            known.add(new EndpointHealth(
                    "app", "" + rows.size(), 1, true, false, 0, List.of(), List.of(), false, words[5], false));
            int[] n = Arrays.stream(words, 0, 4).mapToInt(Integer::parseInt).toArray();
            Figures figures =
                    new Figures(n[0], n[1], 0, 0, 0, n[3], n[3], n[3], n[3], n[3], n[0], 0, 0, n[2], n[0], 0, 0);
            rows.add(new UsageReport.Row(
                    null,
                    Map.of("upstream", "app", "endpoint", "" + rows.size(), "region", words[4]),
                    figures,
                    null,
                    null));
        }
        UsageReport report = new UsageReport(
                "", "", rows.getFirst().figures(), null, rows, 0, 0, List.of(), List.of(), List.of(), 0);
        assertThat(EndpointFindings.of(report, known))
                .map(found -> found.name() + " " + found.text())
                .isEqualTo(expected == null ? List.of() : List.of(expected));
    }
}
