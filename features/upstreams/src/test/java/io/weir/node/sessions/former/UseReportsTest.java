package io.weir.node.sessions.former;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UseReportsTest {
    private static final List<String> CORES = List.of("a", "b");

    private final UseReports<String> reports = new UseReports<>();

    @Test
    void theFirstReportGoesThroughShardingAndRequestsThePlacement() {
        var plan = reports.plan(used(6), CORES);

        assertThat(plan.single()).isEqualTo(used(6));
        assertThat(plan.bundles()).isEqualTo(Map.of("a", List.of(), "b", List.of()));
    }

    @Test
    void eachSessionGoesOnceToTheLastKnownHostOrThroughSharding() {
        reports.hostedBy("a", List.of(0, 1, 2));
        reports.hostedBy("b", List.of(2, 3, 4));
        reports.hostedBy("a", List.of(0));

        var plan = reports.plan(used(6), CORES);

        assertThat(plan.bundles()).isEqualTo(Map.of("a", List.of(0), "b", List.of(2, 3, 4)));
        assertThat(plan.single()).containsOnlyKeys(1, 5);
    }

    @Test
    void thePartitionsOfALostCoreNodeGoThroughSharding() {
        reports.hostedBy("a", List.of(0, 1, 2));
        reports.hostedBy("b", List.of(3, 4, 5));

        var plan = reports.plan(used(6), List.of("a"));

        assertThat(plan.bundles()).containsOnlyKeys("a");
        assertThat(plan.single()).containsOnlyKeys(3, 4, 5);
    }

    @Test
    void fewPartitionsAndOldReleasesGetNoBundles() {
        reports.hostedBy("a", List.of(0, 1, 2));

        assertThat(reports.plan(used(5), CORES)).isEqualTo(new UseReports.Plan<>(Map.of(), used(5)));
        assertThat(reports.plan(used(50), List.of())).isEqualTo(new UseReports.Plan<>(Map.of(), used(50)));
    }

    /** One session in each partition. */
    private static Map<Integer, List<Integer>> used(int partitions) {
        return IntStream.range(0, partitions).boxed().collect(Collectors.toMap(partition -> partition, List::of));
    }
}
