package io.weir.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.log.History;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import io.weir.node.storage.StorageProblem.Kind;
import io.weir.protocol.admin.VerificationReport;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StorageProblemTest {
    private static final Path DATA = Path.of("/data");
    private static final List<String> ALL = List.of("a", "b", "c");

    private static LogStatus.Comparison comparison(String request, List<String> equal, List<String> different) {
        return new LogStatus.Comparison(request.isEmpty() ? 0 : 7, request, equal, different, false, !equal.isEmpty());
    }

    private static LogStatus status(
            Peer.Role role, List<String> voters, String damage, String repairing, LogStatus.Comparison comparison) {
        Peer self = new Peer(
                "address",
                "id",
                "a",
                new History("cluster", 0),
                new Peer.Presence(1, true, true, true),
                Peer.Phase.RUNNING,
                role,
                7,
                7);
        return new LogStatus(
                self,
                voters.stream().map(name -> new LogStatus.Voting(name, 1, true)).toList(),
                List.of(),
                Set.of(),
                "",
                damage,
                repairing,
                comparison,
                LogStatus.Mesh.NONE,
                Map.of());
    }

    private static LogStatus compared(String request, List<String> equal, List<String> different) {
        return status(Peer.Role.LEADER, ALL, "", "", comparison(request, equal, different));
    }

    @Test
    void namesEachStateOfTheLog() {
        LogStatus.Comparison none = comparison("", List.of(), List.of());
        assertThat(StorageProblem.ofLog(compared("x", List.of("b"), List.of("c")), DATA))
                .as("c is the one that is wrong")
                .isEmpty();
        assertThat(Stream.of(
                                status(Peer.Role.FOLLOWER, List.of(), "", "x is damaged", none),
                                status(Peer.Role.APART, List.of(), "", "x is damaged", none),
                                status(Peer.Role.LEADER, ALL, "x is damaged", "", none),
                                compared("x", List.of(), List.of("b")))
                        .flatMap(status -> StorageProblem.ofLog(status, DATA).stream()))
                .extracting(StorageProblem::kind)
                .containsExactly(Kind.REPAIRING, Kind.WAITING, Kind.DAMAGED, Kind.DIFFERENT);
        assertThat(StorageProblem.ofLog(status(Peer.Role.LEADER, List.of("a"), "x is damaged", "", none), DATA)
                        .getFirst()
                        .text())
                .contains("x is damaged", "weir recover /data");
    }

    @Test
    void aVerificationRemembersADifferenceThatIsRepairedMeanwhile() {
        VoterComparison comparison = new VoterComparison(compared("all earlier", List.of("b", "c"), List.of()));
        comparison.add(compared("all earlier", List.of("b", "c"), List.of()));
        assertThat(comparison.isOver(ALL)).isFalse();

        comparison.add(compared("all now", List.of(), List.of("c")));
        assertThat(comparison.isOver(ALL)).isFalse();
        assertThat(comparison.isOver(List.of("a", "c"))).isTrue();
        comparison.add(compared("all now", List.of("b"), List.of()));

        assertThat(comparison.isOver(ALL)).isTrue();
        assertThat(comparison.result().status()).isEqualTo(VerificationReport.DIFFERENT);
        assertThat(comparison.result().detail())
                .isEqualTo("its state at entry 7 differs from that of c, and equals that of b");
    }

    @Test
    void aVerificationWaitsForALeaderOnlyWhileAMajorityRuns() {
        LogStatus.Comparison none = compared("", List.of(), List.of()).comparison();
        VoterComparison comparison = new VoterComparison(status(Peer.Role.APART, ALL, "", "", none));

        assertThat(comparison.isOver(List.of("a", "c"))).isFalse();
        assertThat(comparison.isOver(List.of("a"))).isTrue();
    }

    @Test
    void aVerificationWaitsForANewVoterButNotForOneThatHasGivenUpItsLog() {
        assertThat(List.of(isOverBesideAnEmptyNode(true), isOverBesideAnEmptyNode(false)))
                .containsExactly(false, true);
    }

    /** @param votes whether the empty node {@code c} is the voter of that name */
    private static boolean isOverBesideAnEmptyNode(boolean votes) {
        LogStatus now = compared("all now", List.of("b"), List.of());
        Peer self = now.self();
        Peer empty =
                new Peer("there", "new", "c", self.history(), self.presence(), self.phase(), Peer.Role.FOLLOWER, 0, 0);
        List<LogStatus.Voting> voters = ALL.stream()
                .map(name -> new LogStatus.Voting(name, 1, votes || !name.equals("c")))
                .toList();
        VoterComparison comparison = new VoterComparison(compared("", List.of(), List.of()));
        comparison.add(new LogStatus(
                self, voters, List.of(empty), Set.of(), "", "", "", now.comparison(), LogStatus.Mesh.NONE, Map.of()));
        return comparison.isOver(ALL);
    }
}
