package io.weir.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.controller.ControllerProblem;
import io.weir.node.admin.AdminClient;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.FakeNode;
import io.weir.node.cluster.Voters;
import io.weir.node.health.FakeHealth;
import io.weir.node.health.HealthService;
import io.weir.node.state.NodeResources;
import io.weir.node.support.CollectorPauses;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.admin.ClusterReport;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@Timeout(value = Await.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("wire")
class StatusResourceTest {
    private static final NodeFigures.Readiness READY = new NodeFigures.Readiness(true, NodeFigures.WarmUpPhase.NONE);

    private static final Instant NOW = Instant.parse("2026-12-01T14:02:00Z");
    private final FakeNode node = new FakeNode();
    private final AdminClient admin = AdminClient.of(node);

    @AfterEach
    void stop() {
        admin.close();
    }

    private static HealthService.Outage outage(String upstream, int endpoints) {
        return new HealthService.Outage(upstream, endpoints, Map.of("b:80", "connection refused"), NOW, false);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 8, critical a: the disk of /data is full: changes cannot be stored",
        "50, 1000, warning a: the disk of /data is nearly full: 50 MiB free",
        "7, 8, ''",
        "300, 100000, ''"
    })
    void namesANodeWhoseDiskIsFull(long freeMib, long totalMib, String expected) {
        NodeFigures figures = new NodeFigures(
                new NodeResources(0, 1L << 30, 0, 100, 0, 100, false),
                "/data",
                freeMib << 20,
                totalMib << 20,
                List.of(),
                "",
                Optional.empty(),
                READY);
        assertThat(Findings.ofResources(Map.of("a", figures)))
                .map(finding -> finding.severity() + " " + finding.name() + ": " + finding.text())
                .isEqualTo(expected.isEmpty() ? List.of() : List.of(expected));
    }

    @Test
    void namesTheNodesThatAreLowOnMemoryOrSockets() {
        long mib = 1 << 20;
        Map<String, NodeFigures> nodes = new TreeMap<>(Map.of(
                "calm",
                        new NodeFigures(
                                new NodeResources(96 * mib, 128 * mib, 10, 1000, 10, 1000, false),
                                "/data",
                                0,
                                0,
                                List.of(),
                                "",
                                Optional.empty(),
                                READY),
                "crowded",
                        new NodeFigures(
                                new NodeResources(0, 128 * mib, 800, 1000, 900, 1000, false),
                                "/data",
                                0,
                                0,
                                List.of(),
                                "",
                                Optional.empty(),
                                READY),
                "full",
                        new NodeFigures(
                                new NodeResources(120 * mib, 128 * mib, 10, 1000, 10, 1000, false),
                                "/data",
                                0,
                                0,
                                List.of(),
                                "",
                                Optional.empty(),
                                READY)));
        assertThat(Findings.ofResources(nodes))
                .map(finding -> finding.severity() + " " + finding.name() + ": " + finding.text())
                .containsExactly(
                        "critical crowded: low on memory: 900 of the 1000 requests that its heap holds are in progress",
                        "warning crowded: low on sockets: 800 of 1000 are open",
                        "critical full: low on memory: 120 of 128 MiB of network buffers in use");
    }

    @Test
    void reportsTheProblemOfTheControllerWithItsStart() {
        ControllerProblem problem = new ControllerProblem("unreachable", Instant.parse("2026-01-02T03:04:05.678Z"));
        NodeFigures figures = new NodeFigures(
                new NodeResources(0, 1L << 30, 0, 100, 0, 100, false),
                "/data",
                0,
                0,
                List.of(),
                "",
                Optional.of(problem),
                READY);
        assertThat(Findings.ofResources(Map.of("a", figures)))
                .map(finding -> finding.name() + ": " + finding.text() + " since " + finding.since())
                .containsExactly("a: unreachable since 2026-01-02T03:04:05Z");
    }

    @Test
    void pausesAreAFindingWhenTheyTakeAFifthOfTheTime() {
        assertThat(Findings.ofPauses(LongStream.of(3_000, 40).summaryStatistics()))
                .isEmpty();
        assertThat(Findings.ofPauses(LongStream.generate(() -> 900).limit(20).summaryStatistics()))
                .contains("low on memory: the garbage collector has stopped it for 18 s of the last minute");
    }

    @Test
    void namesAnotherNodeThatCannotApplyTheConfiguration() {
        NodeFigures figures = new NodeFigures(
                new NodeResources(0, 1L << 30, 0, 100, 0, 100, false),
                "/data",
                0,
                0,
                List.of(),
                "no plugin",
                Optional.empty(),
                READY);
        assertThat(Findings.ofResources(Map.of("b", figures)))
                .map(finding -> finding.severity() + " " + finding.name() + ": " + finding.text())
                .containsExactly("critical b: configuration not applied: no plugin");
    }

    @Test
    void aWarmUpIsAProblemOnlyBeforeReadiness() {
        Map<String, NodeFigures> nodes = Map.of(
                "a", withReadiness(new NodeFigures.Readiness(false, NodeFigures.WarmUpPhase.BEFORE_READINESS)),
                "b", withReadiness(new NodeFigures.Readiness(true, NodeFigures.WarmUpPhase.WHILE_IDLE)));

        assertThat(Findings.ofResources(nodes))
                .map(finding -> finding.name() + ": " + finding.text())
                .containsExactly("a: warming up: it is not ready for up to 20 s");
        assertThat(Findings.notesOfWarmUp(nodes)).containsExactly("b is ready, and warms up while it is idle.");
    }

    private static NodeFigures withReadiness(NodeFigures.Readiness readiness) {
        return new NodeFigures(
                new NodeResources(0, 1L << 30, 0, 100, 0, 100, false),
                "/data",
                0,
                0,
                List.of(),
                "",
                Optional.empty(),
                readiness);
    }

    @Test
    void notesACompilation() throws Exception {
        node.compiling = Optional.of("the compilation of revision 13: file:api.json");
        assertThat(AdminClient.json(admin.get("/v1/status")).path("notes"))
                .map(JsonNode::asString)
                .anyMatch(note -> note.contains(" works on the compilation of revision 13: file:api.json."));
    }

    @Test
    void listsCriticalProblemsFirst() throws Exception {
        node.get(FakeHealth.class).outages = List.of(outage("orders", 3), outage("search", 1));
        JsonNode status = AdminClient.json(admin.get("/v1/status"));
        assertThat(status.path("revision").asInt()).isEqualTo(12);
        assertThat(status.path("members")).hasSize(2);
        assertThat(status.at("/lastMinute/seconds").asInt()).isBetween(60, 119);
        assertThat(status.path("problems").findValuesAsString("text"))
                .containsSubsequence(
                        "not available: the server cannot be asked",
                        "1 of 1 endpoint down: connection refused (b:80)",
                        "1 of 3 endpoints down: connection refused (b:80)");
        assertThat(status.findValuesAsString("since")).contains(NOW.toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void streamsChangesUntilTheTokenIsRevokedOrExpires(boolean revoked) throws Exception {
        String secret = node.tokens.secretOf("ann", AdminRole.VIEWER);
        try (Stream<String> body =
                admin.lines(admin.anonymous("/v1/events").header("Authorization", "Bearer " + secret))) {
            Iterator<String> lines = body.iterator();
            assertThat(lines.next()).isEqualTo("event: status");
            assertThat(lines.next()).startsWith("data: {").doesNotContain("refused");
            node.get(FakeHealth.class).outages = List.of(outage("orders", 3));
            Await.until(() -> "an event with the outage", () -> lines.next().contains("refused"));
            if (revoked) {
                node.tokens.revoke("id-ann");
            } else {
                node.tokens.create("ann", AdminRole.VIEWER, Optional.of(Instant.EPOCH), "test", "");
            }
            lines.forEachRemaining(_ -> {});
        }
    }

    @Test
    void namesTheCallerOrWhereToFindAToken() throws Exception {
        assertThat(admin.get("/v1/whoami").body()).isEqualTo("{\"name\":\"admin\",\"role\":\"admin\"}");
        assertThat(admin.send(admin.anonymous("/v1/whoami")).body()).contains("admin-token", "weir.admin.token-file");
    }

    @Test
    void reportsTheLoadOfEachNode() throws Exception {
        JsonNode load = AdminClient.json(admin.get("/v1/cluster/load")).at("/nodes/0");
        assertThat(load.path("inFlight").asInt()).isEqualTo(2);
        assertThat(load.path("sockets").asInt()).isEqualTo(3);
        assertThat(load.path("cpuMillis").asLong()).isPositive();
    }

    @Test
    void reportsThePausesOfEachNode() throws Exception {
        CollectorPauses pauses = CollectorPauses.ofProcess();
        System.gc();
        Await.until(() -> "a pause", () -> pauses.lastMinute().getCount() > 0);
        JsonNode load = AdminClient.json(admin.get("/v1/cluster/load")).at("/nodes/0");
        assertThat(load.path("pauses").asLong()).isPositive();
        assertThat(pauses.countsByMillis())
                .containsKey(load.path("longestPauseMillis").asLong(-1));
    }

    @ParameterizedTest
    @CsvSource({
        "up, 0",
        "up up, 0",
        "up up up, 1",
        "up up away, 0",
        "up up full, 0",
        "up away away,",
        "up up up up up, 2"
    })
    void saysHowManyMoreFailuresTheClusterSurvives(String states, @Nullable Integer failures) {
        List<ClusterReport.Voter> voters = Stream.of(states.split(" "))
                .map(state -> new ClusterReport.Voter(
                        "n",
                        !state.equals("away"),
                        false,
                        state.equals("full") ? Voters.CANNOT_WRITE + "full" : "",
                        ""))
                .toList();
        ClusterReport cluster =
                new ClusterReport("", false, true, true, List.of(), List.of(), List.of(), voters, List.of());

        assertThat(Findings.survivedFailures(cluster)).isEqualTo(Optional.ofNullable(failures));
    }

    @ParameterizedTest
    @CsvSource({
        "core:a core:a edge:b, true",
        "core:a core:b edge:c, false",
        "core:a core:a edge:a, false",
        "core:a core:a edge:, false",
        "core: core: edge:b, false"
    })
    void warnsIfAllCoreNodesShareAZoneWhileOthersExist(String nodes, boolean warns) {
        List<ClusterReport.Member> members = Stream.of(nodes.split(" "))
                .map(node -> node.split(":"))
                .map(node -> new ClusterReport.Member(
                        "n", "", node[0], "up", true, false, false, 1L, null, node.length > 1 ? node[1] : null, null))
                .toList();
        ClusterReport cluster =
                new ClusterReport("", false, true, true, members, List.of(), List.of(), List.of(), List.of());

        assertThat(Findings.ofCluster(cluster, Map.of()))
                .map(finding -> finding.kind() + " " + finding.name())
                .isEqualTo(warns ? List.of("zone a") : List.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    1 | 1 |
                    2 | 0 |
                    2 | 1 | is the only voter: only its disk .* Add a third node
                    4 | 1 | is the only voter: .* Run three nodes with the role auto or core.*
                    2 | 2 | is one of only two voters: a crash of it or of n1 stops changes .* Add a third node
                    3 | 2 | is one of only two voters: .* Run three nodes with the role auto or core.*
                    3 | 3 |
                    """)
    void warnsIfSeveralMembersHaveFewerThanThreeVoters(int size, int voting, @Nullable String warning) {
        List<ClusterReport.Member> members = LongStream.range(0, size)
                .mapToObj(node -> new ClusterReport.Member(
                        "n" + node,
                        "",
                        node < voting ? "core" : "edge",
                        "up",
                        true,
                        false,
                        false,
                        1L,
                        null,
                        null,
                        null))
                .toList();
        List<ClusterReport.Voter> voters = members.stream()
                .limit(voting)
                .map(member -> new ClusterReport.Voter(member.name(), true, false, "", ""))
                .toList();
        ClusterReport cluster =
                new ClusterReport("", false, true, true, members, List.of(), List.of(), voters, List.of());

        assertThat(Findings.ofFewVoters(cluster).stream())
                .hasSize(warning == null ? 0 : 1)
                .allMatch(
                        finding -> finding.name().equals("n0") && finding.text().matches(String.valueOf(warning)));
    }

    @Test
    void reportsNodes() {
        ClusterReport cluster = new ClusterReport(
                "a",
                true,
                false,
                true,
                List.of(
                        new ClusterReport.Member("a", "", "core", "up", true, true, true, 2L, null, null, null),
                        new ClusterReport.Member("b", "", "core", "up", false, false, false, null, null, null, null),
                        new ClusterReport.Member("c", "", "core", "up", true, false, false, 1L, null, null, null),
                        new ClusterReport.Member("d", "", "core", "up", true, false, false, 2L, null, null, null),
                        new ClusterReport.Member("g", "", "core", "up", true, false, false, null, null, null, null)),
                List.of("e"),
                List.of(),
                List.of(
                        new ClusterReport.Voter("a", true, true, "", ""),
                        new ClusterReport.Voter("b", false, false, "", ""),
                        new ClusterReport.Voter("d", true, false, "cannot write the log: No space left on device", ""),
                        new ClusterReport.Voter("f", false, false, "", ""),
                        new ClusterReport.Voter("h", false, false, "", "")),
                List.of());
        assertThat(Findings.ofCluster(cluster, Map.of("e", NOW, "f", NOW)))
                .map(finding -> finding.name() + " " + finding.text().split(":", 2)[0])
                .containsExactly(
                        "a isolated",
                        "b unreachable",
                        "c runs revision 1 instead of 2",
                        "g no reply",
                        "e removed as unreachable",
                        "f lost",
                        "d cannot write the log",
                        "h away");
        assertThat(Findings.ofCluster(cluster, Map.of("f", NOW)))
                .as("an isolated node does not advise to delete the others")
                .noneMatch(finding -> finding.text().contains("weir delete node"));
        ClusterReport connected = new ClusterReport(
                "", false, true, true, cluster.members(), List.of(), List.of(), cluster.voters(), List.of());
        assertThat(Findings.ofCluster(connected, Map.of("f", NOW)))
                .anyMatch(finding -> finding.text().endsWith("weir delete node f"));
    }
}
