package io.weir.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.ConfigService;
import io.weir.protocol.admin.ConfigReport.ObjectChange;
import io.weir.protocol.admin.UsageReport;
import io.weir.protocol.admin.UsageReport.Figures;
import io.weir.protocol.cluster.ConfigMark;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokenRoutesTest {
    private static final Instant START = Instant.parse("2026-01-01T10:00:00Z");

    /** The 4xx among 100 requests of shop/v1 in each minute; revisions from 2 on, each with its minute and its object. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 1 50 99    | 2 apis shop changed                           | 2 may have broken requests that shop/v1 served before: 99 % get 4xx or 5xx now, and 1 % before. To undo: weir revert 2
            1 1 50 99    | 2 apis shop changed, 3 consumers ann added    | 2 may have broken
            1 1 50 99    | 2 policies keys changed                       | 2 may have broken
            1 1 50 99    | 2 policies keys changed, 2 apis shop changed  | 3 may have broken requests that shop/v1 served before: 99 % get 4xx or 5xx now, and 1 % before (also possible: revision 2)
            1 1 50 99    | 2 routes search changed                       |
            1 1 5 15     | 2 apis shop changed                           |
            60 60 60 60  | 2 apis shop changed                           |
            1 1 1 1 99   | 2 apis shop changed                           |
            1 1 99 1     | 2 apis shop changed                           |
            1 1 99 50    | 2 apis shop changed, 3 apis shop changed      |
            1 1 99 99 99 | 2 apis shop changed, 3 apis shop changed      | 2 may have broken
            99 99        | 0 apis shop changed                           |
            """)
    void blamesTheRevisionWithWhichFailuresBegan(String rejected, String revisions, String expected) {
        List<UsageReport.Row> rows = new ArrayList<>();
        for (String count : rejected.split(" ")) {
            Figures figures = new Figures(100, 0, Long.parseLong(count), 0, 0, 0, 0, 0, 0, 0, 100, 0, 0, 0, 100, 0, 0);
            rows.add(new UsageReport.Row(
                    START.plusSeconds(60L * rows.size()).toString(), Map.of("route", "shop/v1"), figures, null, null));
        }
        List<ConfigService.Revision> history = new ArrayList<>();
        for (String revision : revisions.split(", ")) {
            String[] words = revision.split(" ");
            long number = history.size() + 2L;
            history.add(new ConfigService.Revision(
                    Long.toString(number),
                    number,
                    ConfigService.RevisionState.LIVE,
                    START.plusSeconds(60 * Long.parseLong(words[0]) + 30).toEpochMilli(),
                    "ann",
                    number - 1,
                    new ConfigMark.Note("", List.of(new ObjectChange(words[1], words[2], words[3])), 1)));
        }
        Instant now = START.plusSeconds(60L * rows.size() - 1);
        UsageReport report = new UsageReport(
                "", "", rows.getFirst().figures(), null, rows, 0, 0, List.of(), List.of(), List.of(), 0);

        List<String> found = BrokenRoutes.of(BrokenRoutes.recent(history, now), report, now).stream()
                .map(finding -> finding.name() + " " + finding.text())
                .toList();

        if (expected == null) {
            assertThat(found).isEmpty();
        } else {
            assertThat(found).singleElement().asString().startsWith(expected);
        }
    }
}
