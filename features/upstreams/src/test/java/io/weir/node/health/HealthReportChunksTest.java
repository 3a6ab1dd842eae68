package io.weir.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.protocol.cluster.HealthMessage.NodeHealth;
import io.weir.protocol.cluster.HealthMessage.NodeHealthPart;
import io.weir.protocol.cluster.HealthMessage.NodeLoad;
import io.weir.protocol.cluster.HealthMessage.Probed;
import io.weir.protocol.cluster.HealthMessage.Report;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HealthReportChunksTest {
    private static final Report UP = new Report(Probed.UP, "", false, null);
    private static final Report DOWN = new Report(Probed.DOWN, "connection refused", false, null);
    private final HealthReportChunks parts = new HealthReportChunks();

    @Test
    void partsInAnyOrderMakeUpTheWhole() {
        NodeHealth health = health(7, 20_000);
        List<NodeHealthPart> all = new ArrayList<>(HealthReportChunks.of(health));
        assertThat(all).hasSizeGreaterThan(3);
        Collections.reverse(all);
        for (NodeHealthPart part : all.subList(0, all.size() - 1)) {
            assertThat(parts.add(part)).isEmpty();
        }
        assertThat(parts.add(all.getLast())).contains(health);
    }

    @Test
    void partsOfAnotherVersionAreNotMixed() {
        List<NodeHealthPart> first = HealthReportChunks.of(health(1, 20_000));
        NodeHealth health = health(2, 20_000);
        List<NodeHealthPart> second = HealthReportChunks.of(health);
        assertThat(parts.add(first.get(0))).isEmpty();
        for (NodeHealthPart part : second.subList(1, second.size())) {
            assertThat(parts.add(part)).isEmpty();
        }
        assertThat(parts.add(first.get(1))).as("it came late").isEmpty();
        assertThat(parts.add(second.get(0))).contains(health);
    }

    @Test
    void theBusiestEndpointsAreToldFirst() {
        Map<String, Integer> inFlight = new TreeMap<>();
        for (int i = 0; i < 20_000; i++) {
            inFlight.put("shop/backend-%05d.example:80".formatted(i), i);
        }
        NodeLoad load = HealthReportChunks.truncate(new NodeLoad("node", "gateway-1", "", inFlight, 1, inFlight));
        assertThat(load.inFlight())
                .hasSizeLessThan(5_000)
                .containsEntry("shop/backend-19999.example:80", 19_999)
                .doesNotContainKey("shop/backend-00000.example:80");
    }

    /** The last one is down. */
    private static NodeHealth health(long version, int endpoints) {
        Map<String, Report> reports = new TreeMap<>();
        for (int i = 0; i < endpoints; i++) {
            reports.put("shop/backend-%05d.example:80".formatted(i), i == endpoints - 1 ? DOWN : UP);
        }
        return new NodeHealth("node", version, reports);
    }
}
