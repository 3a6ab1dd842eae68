package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.decide.NodeLife.Standing;
import io.weir.node.log.Frame;
import io.weir.node.log.History;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import io.weir.node.log.Peer.Phase;
import io.weir.node.log.Peer.Presence;
import io.weir.node.log.Peer.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Two of three nodes have crashed and start again, while the third one serves alone. */
class LogJoinTest {
    private static final long LONG_NANOS = Duration.ofMinutes(1).toNanos();
    private static final Presence STARTING = new Presence(1, false, false, false);
    private static final Presence ALONE = new Presence(2, true, false, true);
    private static final Presence JOINED = new Presence(3, true, true, false);
    private static final Presence SERVING = new Presence(4, true, true, true);

    @Test
    void aNewLeaderWaitsForTheSurvivorToFollowAndJoinsIt() {
        LogStatus elected = leaderWith(peer(ALONE, Role.APART, Phase.RUNNING));
        assertThat(LogJoin.memberToJoin(elected)).isEmpty();
        assertThat(LogJoin.mayForm(elected, 0)).isFalse();

        Peer follower = peer(ALONE, Role.FOLLOWER, Phase.RUNNING);
        assertThat(LogJoin.memberToJoin(leaderWith(follower))).contains(follower);
    }

    @Test
    void aNewLeaderFormsAClusterIfNoMemberFollows() {
        assertThat(LogJoin.mayForm(leaderWith(peer(ALONE, Role.APART, Phase.RUNNING)), LONG_NANOS))
                .isTrue();
        assertThat(LogJoin.mayForm(leaderWith(peer(ALONE, Role.APART, Phase.STOPPING)), 0))
                .isTrue();
        assertThat(LogJoin.mayForm(leaderWith(peer(STARTING, Role.FOLLOWER, Phase.RUNNING)), 0))
                .isTrue();
    }

    @Test
    void aVoterThatMayHaveBeenReplacedJoinsAfterItHasHeardTheLeader() {
        Peer follower = peer(SERVING, Role.FOLLOWER, Phase.RUNNING);

        assertThat(LogJoin.mayJoin(returned(Role.APART, follower), 0)).isFalse();
        assertThat(LogJoin.mayJoin(returned(Role.FOLLOWER, follower), 0)).isTrue();
    }

    @Test
    void aVoterDoesNotWaitForALeaderThatIsMissingOrOutOfReach() {
        assertThat(LogJoin.mayJoin(returned(Role.APART, peer(SERVING, Role.APART, Phase.RUNNING)), 0))
                .isTrue();
        assertThat(LogJoin.mayJoin(returned(Role.APART, peer(SERVING, Role.FOLLOWER, Phase.RUNNING)), LONG_NANOS))
                .isTrue();
    }

    @Test
    void aFormerMemberWaitsUntilAllMembersReplyToItAndANewProcessDoesNot() {
        List<String> members = List.of("far", "node-4", "self");

        assertThat(awaitedLinks(true, members, List.of("node-4"))).containsExactly("far");
        assertThat(awaitedLinks(true, members, List.of("far", "node-4"))).isEmpty();
        assertThat(awaitedLinks(false, members, List.of("node-4"))).isEmpty();
    }

    @Test
    void aFormerMemberDoesNotRelyOnAListFromBeforeTheOtherHadJoined() {
        assertThat(awaitedLinks(true, List.of(), List.of("node-4"))).containsExactly("node-4");
    }

    @Test
    void aFormerMemberWaitsForARecentListOfTheMembers() {
        assertThat(awaitedLinks(new LogStatus.Mesh(true, List.of("node-4"), Map.of(), Map.of())))
                .containsExactly("node-4");
    }

    private static List<String> awaitedLinks(boolean wasMember, List<String> members, List<String> links) {
        return awaitedLinks(
                new LogStatus.Mesh(wasMember, links, Map.of("node-4", new Frame.Reach(members, List.of())), Map.of()));
    }

    private static List<String> awaitedLinks(LogStatus.Mesh mesh) {
        Peer member = peer(SERVING, Role.LEADER, Phase.RUNNING);
        LogStatus own = returned(Role.FOLLOWER, member);
        return LogJoin.awaitedLinks(
                new LogStatus(
                        own.self(), List.of(), own.alive(), Set.of(), "", "", "", own.comparison(), mesh, Map.of()),
                member);
    }

    @Test
    void twoReplacedVotersDoNotTakeEachOtherForProofOfTheirSeats() {
        LogStatus both = returned(Role.APART, peer(STARTING, Role.APART, Phase.RUNNING));
        assertThat(LogJoin.mayKeepSeat(withThirdVoter(both, false))).isFalse();
        assertThat(LogJoin.mayKeepSeat(withThirdVoter(both, true))).isTrue();
    }

    @Test
    void theSurvivorKeepsItsListenersUntilTheOtherClusterHasOpenedItsOwn() {
        Peer survivor = peer(ALONE, Role.FOLLOWER, Phase.RUNNING);
        Peer leader = peer(JOINED, Role.LEADER, Phase.RUNNING);
        Peer serving = peer(SERVING, Role.FOLLOWER, Phase.RUNNING);

        assertThat(LogJoin.givesWay(survivor, List.of(leader), 0)).isFalse();
        assertThat(LogJoin.givesWay(survivor, List.of(leader, serving), 0)).isTrue();
        assertThat(LogJoin.givesWay(survivor, List.of(leader), LONG_NANOS)).isTrue();
    }

    @Test
    void aPromotedNodeDoesNotFollowTheRemovedMemberThatItReplaces() {
        Peer removed = peer(new Presence(6, true, true, true), Role.FOLLOWER, Phase.RUNNING);
        Peer own = peer(SERVING, Role.LEADER, Phase.RUNNING);

        assertThat(joinsAgain(false, own, removed)).isFalse();
        assertThat(joinsAgain(true, own, removed))
                .as("cut off from its cluster")
                .isTrue();
        assertThat(joinsAgain(false, peer(ALONE, Role.APART, Phase.RUNNING), removed))
                .as("in a cluster without the voters")
                .isTrue();
    }

    /** Whether a member that does not vote ends its actor system, when it hears a node of its cluster and one that it does not know. */
    private static boolean joinsAgain(boolean isolated, Peer own, Peer unknown) {
        AtomicBoolean again = new AtomicBoolean();
        LogJoin.Effects effects = new LogJoin.Effects() {
            @Override
            public void join(String address) {}

            @Override
            public void formAlone() {}

            @Override
            public void joinAgain() {
                again.set(true);
            }

            @Override
            public void waitFor(String reason) {}

            @Override
            public void warn(String message) {}
        };
        Peer self = peer(new Presence(7, true, true, true), Role.APART, Phase.RUNNING);
        new LogJoin(Optional.empty(), Duration.ofSeconds(10), false, effects, 0)
                .onStatus(
                        new LogStatus(self, List.of(), List.of(own, unknown), Set.of(), ""),
                        new LogJoin.View(
                                Standing.MEMBER,
                                isolated,
                                List.of(7L, own.presence().uid())),
                        0);
        return again.get();
    }

    @Test
    void aNodeWithoutListenersGivesWayAtOnce() {
        Peer silent = peer(new Presence(5, true, false, false), Role.APART, Phase.RUNNING);
        assertThat(LogJoin.givesWay(silent, List.of(peer(JOINED, Role.LEADER, Phase.RUNNING)), 0))
                .isTrue();
    }

    @Test
    void aNodeWithTheDataOfAnotherClusterSaysWhatOnlyItHasAndHowToSaveIt() {
        Peer other = new Peer("new", "new", "new", new History("second", 1), SERVING, Phase.RUNNING, Role.LEADER, 0, 0);

        assertThat(LogJoin.obstacle(leaderWith(other)).orElseThrow())
                .contains("another cluster than new", "consumers, keys, revocations and counts", "weir backup FILE")
                .doesNotContain("empty");
    }

    @Test
    void aNodeWithTheDataOfAnotherClusterComparesBothSides() {
        History second = new History("second", 1);
        Peer behind = new Peer("b", "b", "b", second, SERVING, Phase.RUNNING, Role.FOLLOWER, 3, 3);
        Peer leader = new Peer("c", "c", "c", second, SERVING, Phase.RUNNING, Role.LEADER, 4, 4);
        Peer old = new Peer("d", "d", "d", new History("third", 1), SERVING, Phase.RUNNING, Role.LEADER, 1, 1);
        Peer self = new Peer("a", "a", "a", new History("first", 1), STARTING, Phase.RUNNING, Role.LEADER, 900, 900);
        LogStatus status = new LogStatus(
                self,
                List.of(),
                List.of(behind, leader, old),
                Set.of(),
                "",
                "",
                "",
                leaderWith(leader).comparison(),
                LogStatus.Mesh.NONE,
                Map.of("a", "revision 14", "b", "no configuration", "c", "revision 1"));

        assertThat(LogJoin.obstacle(status).orElseThrow())
                .contains("than b, c, d. a has revision 14 and 900 log entries; c has revision 1 and 4 log entries;"
                        + " d has 1 log entry. Only this directory");
    }

    private static LogStatus withThirdVoter(LogStatus status, boolean alive) {
        List<LogStatus.Voting> voters = List.of(
                new LogStatus.Voting("self", status.self().presence().uid(), true),
                new LogStatus.Voting("other", 8, true),
                new LogStatus.Voting("third", 9, alive));
        return new LogStatus(status.self(), voters, status.alive(), Set.of(), "");
    }

    private static LogStatus leaderWith(Peer other) {
        return new LogStatus(peer(STARTING, Role.LEADER, Phase.RUNNING), List.of(), List.of(other), Set.of(), "");
    }

    /** A voter that has started with entries on its disk. */
    private static LogStatus returned(Role role, Peer other) {
        Peer self = new Peer("self", "self", "self", other.history(), STARTING, Phase.RUNNING, role, 7, 7);
        return new LogStatus(self, List.of(), List.of(other), Set.of(), "");
    }

    private static Peer peer(Presence presence, Role role, Phase phase) {
        String name = "node-" + presence.uid();
        return new Peer(name, name, name, new History("cluster", 1), presence, phase, role, 0, 0);
    }
}
