package io.weir.node.errors;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.errors.ErrorGroup.Seen;
import io.weir.node.errors.ErrorGroup.Tally;
import io.weir.protocol.admin.ErrorsReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ErrorGroupTest {
    private static final long START = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;
    private static final ErrorGroup.Key KEY = new ErrorGroup.Key("upstream-status", 502, "r", "u", "e", "", false);

    /** Twenty edge nodes are replaced each hour. Three core nodes receive their tallies, some of them twice or very late. */
    @Test
    void keepsTheCountsOfEdgeNodesThatComeAndGoInFewTallies() {
        Random random = new Random(1);
        ErrorGroup first = errors("core", START, 5);
        ErrorGroup[] cores = {first, first, first};
        ErrorGroup stale = first;
        long now = START;
        for (int node = 0; node < 1000; node++) {
            now = START + node / 20 * HOUR;
            ErrorGroup edge = errors(ErrorGroup.edgeOrigin("edge-" + node, now), now, 2);
            int receiver = random.nextInt(2);
            cores[receiver] = cores[receiver].merge(edge);
            cores[2] = cores[2].merge(edge);
            if (node % 10 == 9) {
                cores[0] = cores[0].merge(cores[1]).merge(stale);
                cores[1] = cores[1].merge(cores[0]);
            }
            stale = node % 300 == 100 ? cores[receiver].merge(edge) : stale;
        }

        assertThat(cores[0].merge(cores[2])).isEqualTo(cores[2].merge(cores[0]));
        for (ErrorGroup core : cores) {
            ErrorsReport.Group report = core.report(now, Optional.empty());
            assertThat(report.count()).isEqualTo(2005);
            assertThat(report.consumers()).containsExactly(new ErrorsReport.Affected("acme", 2005, report.last()));
            assertThat(report.hours()).containsOnly(40L);
            assertThat(core.tallies()).hasSizeLessThan(45);
        }
    }

    @Test
    void keepsTheCountsOfTwoHundredRunningNodes() {
        ErrorGroup group = errors("core", START, 1);
        for (int i = 0; i < 400; i++) {
            long time = START + i / 200 * HOUR;
            group = group.merge(errors(ErrorGroup.edgeOrigin("edge-" + i % 200, time), time, 1));
        }

        assertThat(group.report(START, Optional.empty()).count()).isEqualTo(401);
    }

    private static ErrorGroup errors(String origin, long time, long count) {
        Seen seen = new Seen(time, 1);
        return new ErrorGroup(
                KEY,
                seen,
                seen,
                null,
                Map.of(origin, Tally.NONE.plus(time, Map.of("acme", count))),
                List.of(),
                List.of());
    }
}
