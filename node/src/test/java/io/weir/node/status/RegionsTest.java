package io.weir.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.health.HealthService.EndpointHealth;
import io.weir.protocol.admin.ClusterReport;
import io.weir.protocol.admin.ClusterReport.Member;
import io.weir.protocol.admin.ClusterReport.Voter;
import io.weir.protocol.admin.RegionReport;
import io.weir.protocol.admin.RegionReport.Credit;
import io.weir.protocol.admin.StatusReport.Finding;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RegionsTest {
    /** A node's name is its region and a number. With {@code !} it is unreachable. */
    private static ClusterReport cluster(
            String members, String voters, boolean isolated, Map<String, RegionFigures> figures) {
        List<Member> nodes = Stream.of(members.split(" "))
                .map(node -> new Member(
                        node.replace("!", ""),
                        "",
                        "core",
                        "up",
                        !node.endsWith("!"),
                        false,
                        false,
                        1L,
                        null,
                        null,
                        region(node).isEmpty() ? null : region(node)))
                .toList();
        List<Voter> voting = Stream.of(voters.split(" "))
                .map(node -> new Voter(node, true, false, "", region(node)))
                .toList();
        return new ClusterReport(
                "",
                isolated,
                true,
                true,
                nodes,
                List.of(),
                List.of(),
                voting,
                Regions.of(nodes, voting, isolated, figures));
    }

    private static String region(String node) {
        return node.replaceAll("[^a-z]", "");
    }

    @ParameterizedTest
    @CsvSource({
        "1 2 3, 1 2 3, false, ''",
        "eu1 eu2 eu3, eu1 eu2 eu3, false, ''",
        "eu1 us1 ap1, eu1 us1 ap1, false, ''",
        "eu1 us1 ap2, eu1 us1 ap1, false, ''",
        "eu1 us1 ap1!, eu1 us1 ap1, false, ap cut off or lost",
        "eu1 us1, eu1 us1 ap1, false, ap cut off or lost",
        "eu1! us1! ap1, eu1 us1 ap1, true, ap cut off",
        "eu1 us1, eu1 us1, false, eu has 1 of 2 voters; us has 1 of 2 voters",
        "eu1 eu2 us1 ap1, eu1 eu2 us1, false, ap has no voter; eu has 2 of 3 voters"
    })
    void findsLossesAndWeakLayouts(String members, String voters, boolean isolated, String expected) {
        assertThat(RegionFindings.of(cluster(members, voters, isolated, Map.of())).stream()
                        .map(found -> found.name() + " " + found.text().replaceFirst(":.*", ""))
                        .collect(Collectors.joining("; ")))
                .isEqualTo(expected);
    }

    @Test
    void namesTheMembersWithoutARegion() {
        ClusterReport mixed = cluster("eu1 2 3", "eu1 2 3", false, Map.of());

        assertThat(mixed.regions()).isEmpty();
        assertThat(RegionFindings.of(mixed))
                .extracting(Finding::text)
                .containsExactly("not in effect: set weir.node.region on 2, 3");
    }

    @Test
    void sumsCreditAndWarnsOfALongRoundTrip() {
        RegionFigures figures = new RegionFigures(
                Map.of("us", 250L, "ap", 251L, "gone", 9L), List.of(new Credit("quota", "q", 0.02, 0.01)), "");
        ClusterReport cluster =
                cluster("eu1 eu2 us1 ap1", "eu1 us1 ap1", false, Map.of("eu1", figures, "eu2", figures));

        assertThat(cluster.regions())
                .contains(new RegionReport(
                        "eu",
                        "up",
                        2,
                        2,
                        List.of("eu1"),
                        Map.of("us", 250L, "ap", 251L),
                        List.of(new Credit("quota", "q", 0.04, 0.02))));
        assertThat(RegionFindings.of(cluster))
                .extracting(Finding::text)
                .containsExactly("far from eu: the round trip is 251 ms, expected at most 250 ms");
    }

    @Test
    void findsAMisspelledRegionOfAnEndpoint() {
        List<EndpointHealth> endpoints = Stream.of("eu", "ue", "ap", "")
                .map(region ->
                        new EndpointHealth("orders", "", 1, true, false, 0, List.of(), List.of(), false, region, false))
                .toList();

        assertThat(RegionFindings.ofEndpoints(
                        cluster("eu1 us1", "eu1 us1 ap1", false, Map.of()).regions(), endpoints))
                .extracting(Finding::name)
                .containsExactly("ue");
    }
}
