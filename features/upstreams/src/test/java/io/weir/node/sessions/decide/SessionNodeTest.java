package io.weir.node.sessions.decide;

import static io.weir.node.sessions.decide.SessionWorld.MS;
import static io.weir.node.sessions.decide.SessionWorld.UPSTREAM;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.sessions.decide.SessionItem.Basis;
import io.weir.node.sessions.decide.SessionItem.Outcome;
import io.weir.node.sessions.decide.SessionItem.Proposal;
import io.weir.node.sessions.decide.SessionWorld.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionNodeTest {
    private SessionWorld world = new SessionWorld(1, 3, 1);

    private record Reply(String endpoint, Outcome outcome, long millis) {}

    private Node node(int index) {
        return world.members.get(index);
    }

    private Reply await(Consumer<BiConsumer<String, Outcome>> call) {
        List<Reply> replies = new ArrayList<>();
        long began = world.now;
        call.accept((endpoint, outcome) -> replies.add(new Reply(endpoint, outcome, (world.now - began) / MS)));
        for (int i = 0; i < 10_000 && replies.isEmpty(); i++) {
            world.run(MS);
        }
        return replies.getFirst();
    }

    private Reply request(int node, String key, String proposed) {
        return await(then -> node(node).request(key, proposed, then));
    }

    private Reply propose(int node, String key, String proposed, String lost, Basis basis) {
        return await(then -> node(node).propose(key, proposed, lost, basis, then));
    }

    private void placeAll() {
        IntStream.range(0, Assignment.GROUPS).forEach(world::place);
        world.run(100 * MS);
    }

    @ParameterizedTest
    @CsvSource({"3, 0, 2", "3, 3, 4", "5, 0, 4"})
    void aNewSessionTakesOneRoundTripAmongThreeCoreNodesAndOtherwiseTwo(int cores, int asker, long millis) {
        world = new SessionWorld(1, cores, 1);
        placeAll();

        assertThat(IntStream.range(0, 50)
                        .mapToLong(i -> request(asker, "k" + i, "a").millis())
                        .max())
                .hasValue(millis);
    }

    @Test
    void aFloodSharesItsMessagesAndASlowOwnerGetsNoMore() {
        placeAll();
        world.messages = 0;
        node(1).pausedUntil = world.now + 150 * MS;
        for (int round = 0; round < 100; round++) {
            int first = round * 100;
            node(0).run(() -> IntStream.range(first, first + 100)
                    .forEach(i -> node(0).node
                            .propose(
                                    new Proposal(
                                            UPSTREAM,
                                            SessionWorld.id("k" + i),
                                            "k" + i,
                                            "a",
                                            Proposal.NONE,
                                            Basis.BALANCER),
                                    (_, _) -> {},
                                    world.now)));
            world.run(3 * MS);
        }
        world.run(200 * MS);

        assertThat(world.cores()).allMatch(core -> core.tables.size() == 10_000);
        assertThat(world.messages).isLessThan(1_000);
    }

    @Test
    void aMoveHasReachedEachCacheWhenItIsConfirmed() {
        IntStream.range(0, 4).forEach(node -> request(node, "k", "a"));

        assertThat(propose(0, "k", "b", "a", Basis.BALANCER).endpoint()).isEqualTo("b");
        assertThat(world.members).noneMatch(node -> "a".equals(node.cached("k")));
        assertThat(propose(3, "k", "c", "a", Basis.BALANCER).endpoint())
                .as("a second move for that loss")
                .isEqualTo("b");
    }

    @ParameterizedTest
    @CsvSource({"-1, b", "0, a", "1, a", "3, a"})
    void aFailedRequestMovesItsSessionOnlyIfItWasTheOnlyOne(int secondRequestAt, String expected) {
        request(0, "k", "a");
        world.run(50 * MS);
        if (secondRequestAt >= 0) {
            request(secondRequestAt, "k", "c");
            world.run(50 * MS);
        }

        assertThat(propose(0, "k", "b", "a", Basis.FIRST_REQUEST).endpoint()).isEqualTo(expected);
    }

    @Test
    void aUseOnAnyNodeKeepsASessionOnAllAndThenNoTimerRuns() {
        world.idleMillis = 8_000;
        request(3, "k", "a");
        for (int i = 0; i < 5; i++) {
            world.run(7_900 * MS);
            assertThat(request(i < 4 ? 3 : 1, "k", "b").endpoint()).isEqualTo("a");
        }
        world.run(15_000 * MS);

        assertThat(world.members).allMatch(node -> node.tables.size() == 0);
        assertThat(world.hasTimers()).isFalse();
        assertThat(request(3, "k", "b").endpoint()).isEqualTo("b");
    }

    @Test
    void aChangedIdleTimeAppliesToExistingSessions() {
        world.idleMillis = 10_000;
        request(0, "k", "a");
        world.idleMillis = 60_000;
        world.run(50_000 * MS);
        assertThat(request(1, "k", "b").endpoint()).isEqualTo("a");

        world.idleMillis = 10_000;
        world.run(20_000 * MS);
        assertThat(request(1, "k", "b").endpoint()).isEqualTo("b");
    }

    @Test
    void aShorterIdleTimeLeavesTimeToReportOpenRequests() {
        request(3, "open", "a");
        world.run(100_000 * MS);
        world.idleMillis = 2_000;
        world.run(1_000 * MS);
        assertThat(request(1, "open", "b").endpoint()).isEqualTo("a");

        for (int i = 0; i < 20; i++) {
            world.run(1_000 * MS);
            assertThat(request(i % 4, "open", "b").endpoint()).isEqualTo("a");
        }
    }

    @Test
    void anIsolatedNodeKeepsItsGuessesAndProposesThemWhenItReturns() {
        request(0, "old", "a");
        world.members.stream().skip(1).forEach(other -> world.cut(node(0), other));
        assertThat(request(0, "early", "a")).matches(reply -> reply.outcome == Outcome.UNABLE && reply.millis >= 2_000);
        world.announce(0);
        world.run(MS);
        assertThat(request(0, "both", "a")).isEqualTo(new Reply("a", Outcome.UNABLE, 0));
        assertThat(request(0, "early", "b").endpoint()).isEqualTo("a");
        assertThat(request(0, "old", "b").endpoint()).isEqualTo("a");
        request(1, "both", "c");
        propose(1, "old", "moved", "a", Basis.BALANCER);

        world.cuts.clear();
        world.announce(0);
        world.run(2_000 * MS);

        assertThat(List.of(request(2, "early", "x"), request(0, "both", "x"), request(0, "old", "x")))
                .map(Reply::endpoint)
                .containsExactly("a", "c", "moved");
    }

    @Test
    void aNodeThatExpectsToReturnServesWhatItKnowsAndGuessesNothing() {
        request(0, "old", "a");
        node(0).node.expectReturn(true);
        world.members.stream().skip(1).forEach(other -> world.cut(node(0), other));
        world.announce(0);
        world.run(MS);
        assertThat(request(0, "old", "b")).isEqualTo(new Reply("a", Outcome.FOUND, 0));
        List<String> replies = new ArrayList<>();
        request(1, "new", "c");
        node(0).request("new", "a", (endpoint, _) -> replies.add(endpoint));
        world.run(500 * MS);
        assertThat(replies).isEmpty();

        world.cuts.clear();
        world.announce(0);
        world.run(1_000 * MS);

        assertThat(replies).containsExactly("c");
    }

    @Test
    void aBatchForAnEarlierMemberAtTheSameAddressIsIgnored() {
        long ofEarlier = ((long) Integer.MAX_VALUE << Integer.SIZE) + 1;
        for (int sender : List.of(1, 2)) {
            node(0).node
                    .receive(new SessionBatch(node(sender).id, ofEarlier, 300, 300, 1, 57, 0, 0, List.of()), world.now);
        }

        IntStream.range(0, 40)
                .forEach(key -> assertThat(request(0, "k" + key, "a").outcome()).isEqualTo(Outcome.FOUND));
    }

    @Test
    void theNewestFileOfAnyCoreNodeCountsAfterARestartOfAll() {
        request(0, "k", "a");
        world.run(50 * MS);
        List<Assignment> old = node(0).file();
        propose(0, "k", "b", "a", Basis.BALANCER);
        List<Assignment> newest = node(0).file();
        List.copyOf(world.members).forEach(world::remove);
        List.of(old, List.<Assignment>of(), newest).forEach(file -> world.start(true, file));
        world.run(600 * MS);

        assertThat(IntStream.range(0, 3)
                        .mapToObj(node -> request(node, "k", "c").endpoint()))
                .containsOnly("b");
    }

    @Test
    void anEdgeNodeSuppliesTheOnlyCoreNodeAfterItsCrash() {
        world = new SessionWorld(1, 1, 1);
        request(0, "k", "a");
        world.remove(node(0));
        world.start(true, List.of());
        world.run(600 * MS);

        assertThat(request(1, "k", "b").endpoint()).isEqualTo("a");
    }

    @Test
    void aNodeThatHasMissedTooMuchGetsAllSessionsAgain() {
        placeAll();
        world.cut(node(2), node(0));
        world.cut(node(2), node(1));
        for (int i = 0; i < 300_000; i++) {
            node(i % 2).request("k" + i, "a", (_, _) -> {});
            world.run(i % 500 == 0 ? 20 * MS : 0);
        }
        world.cuts.clear();
        world.run(10_000 * MS);

        assertThat(world.cores()).allMatch(core -> core.tables.size() == 300_000);
    }

    @Test
    void beyondTheRoomNewKeysFollowTheHashAndIssuedOnesStillFit() {
        world.members.clear();
        world.capacity = 80;
        world.idleMillis = 16_000;
        world.start(true, List.of());
        world.run(600 * MS);
        IntStream.range(0, 70)
                .forEach(i -> assertThat(request(0, "k" + i, "a").outcome()).isEqualTo(Outcome.FOUND));
        world.run(10_000 * MS);

        assertThat(request(0, "late", "a").outcome()).isEqualTo(Outcome.REFUSED);
        assertThat(propose(0, "issued", "b", Proposal.ANY, Basis.BALANCER).outcome())
                .isEqualTo(Outcome.FOUND);
        assertThat(node(0).tables.nearlyFull()).containsOnlyKeys(UPSTREAM);

        world.run(13_000 * MS);
        assertThat(request(0, "late", "a").outcome())
                .as("it may be in use by its hash")
                .isEqualTo(Outcome.REFUSED);
        assertThat(propose(0, "late", "c", Proposal.NONE, Basis.HASH).outcome()).isEqualTo(Outcome.FOUND);
    }
}
