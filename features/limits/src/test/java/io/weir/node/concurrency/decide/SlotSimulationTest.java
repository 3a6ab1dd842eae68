package io.weir.node.concurrency.decide;

import static io.weir.config.model.Importance.CRITICAL;
import static io.weir.config.model.Importance.LOW;
import static io.weir.config.model.Importance.NORMAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Concurrency;
import io.weir.node.concurrency.decide.SlotRequest.Verdict;
import io.weir.node.concurrency.decide.SlotWorld.Node;
import io.weir.node.concurrency.decide.SlotWorld.Request;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class SlotSimulationTest {
    private static Concurrency limit(int max, int queue) {
        return new Concurrency(max, queue, Duration.ofSeconds(5));
    }

    @ParameterizedTest
    @CsvSource({"0, 100", "2, 100", "2, 20"})
    void aNodeWithMostOfTheTrafficGetsMostOfTheSlots(int busiest, int service) {
        SlotWorld world = new SlotWorld(1, 3, 0, limit(12, 30));
        world.serviceMillis = () -> service;
        world.load(
                0,
                10_000,
                18_000.0 / service,
                () -> world.random.nextInt(10) < 9 ? busiest : (busiest + 1 + world.random.nextInt(2)) % 3,
                () -> 0);
        world.runUntil(12_000);

        assertThat(world.peak).isEqualTo(12);
        assertThat(world.inUse(1000, 10_000)).isGreaterThan(0.95 * 12);
        for (Node node : world.nodes) {
            assertThat(world.arrived(1000, 10_000))
                    .filteredOn(one -> one.node.equals(node) && !one.isRejected())
                    .hasSizeGreaterThan(40)
                    .allMatch(one -> one.started - one.arrived < 8 * service + 100);
        }
    }

    @Test
    void trafficBelowTheLimitWaitsForNoNodeAndEndsInSilence() {
        SlotWorld world = new SlotWorld(2, 3, 5, limit(400, 0));
        world.load(0, 10_000, 500);
        world.runUntil(2000);
        int before = world.messages;
        world.runUntil(10_000);

        assertThat(world.arrived(2000, 10_000).stream().filter(one -> one.started != one.arrived))
                .hasSizeLessThan(20);
        assertThat(world.requests).noneMatch(Request::isRejected);
        assertThat((world.messages - before) / 8).as("messages a second").isLessThan(100);
        world.runUntil(25_000);
        assertThat(world.isQuiet()).isTrue();

        Request first = world.send(7, 0, NORMAL, 0);
        world.runUntil(26_000);
        assertThat(first.started - first.arrived).isBetween(0.0, 20.0);
    }

    @Test
    void aClientThatStaysAtItsLimitIsNeverRejected() {
        SlotWorld world = new SlotWorld(3, 3, 2, limit(4, 0));
        for (int round = 0; round < 200; round++) {
            List<Request> four = IntStream.range(0, 4)
                    .mapToObj(_ -> world.send(world.random.nextInt(5), 7, NORMAL, 0))
                    .toList();
            while (four.stream().anyMatch(one -> one.ended < 0)) {
                world.runUntil(world.now() + 1);
            }
        }
        assertThat(world.requests).noneMatch(Request::isRejected);

        world.serviceMillis = () -> 3000;
        IntStream.range(0, 4).forEach(node -> world.send(node, 7, NORMAL, 0));
        world.runUntil(world.now() + 1500);
        Request fifth = world.send(4, 7, NORMAL, 0);
        Request ofOtherKey = world.send(4, 8, NORMAL, 0);
        world.runUntil(world.now() + 100);
        assertThat(fifth.verdict).isEqualTo(Verdict.QUEUE_FULL);
        assertThat(ofOtherKey.verdict).isEqualTo(Verdict.ADMITTED);
        assertThat(world.peak).isEqualTo(4);
    }

    /** After a rejection, a node no longer gives a request time to get a slot. */
    @ParameterizedTest
    @CsvSource({"2, 2", "3, 1", "4, 0", "6, 4"})
    void whatFitsIntoSlotsAndQueueIsNotRejectedSoonAfterARejection(int max, int queue) {
        Seeds.fixed(Scale.of(40, 7_500)).forEach(seed -> {
            SlotWorld world = new SlotWorld(seed, 3, 0, limit(max, queue));
            IntStream.range(0, 3 * (max + queue + 1)).forEach(index -> world.send(index % 3, 0, NORMAL, index));
            world.runUntil(600);
            assertThat(world.requests).anyMatch(Request::isRejected).allMatch(one -> one.ended >= 0);

            world.serviceMillis = () -> 1000;
            for (int index = 0; index < max + queue; index++) {
                world.send(world.random.nextInt(3), 0, NORMAL, index);
                world.runUntil(world.now() + 30 * world.random.nextDouble());
            }
            world.runUntil(1500);
            assertThat(world.arrived(600, 1500)).noneMatch(Request::isRejected);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void theSlotsOfAKilledNodeReturnWithinThreeSeconds(int victim) {
        SlotWorld world = new SlotWorld(victim, 3, 1, limit(12, 30));
        world.load(0, 10_000, 400);
        world.after(4000, world.nodes.get(victim)::kill);
        world.runUntil(11_000);

        assertThat(world.peak).isEqualTo(12);
        assertThat(world.inUse(4000, 7000)).as("the others keep theirs").isGreaterThan(8);
        assertThat(world.inUse(7000, 7500)).isGreaterThan(11.5);
    }

    @Test
    void aCoordinatorThatStopsHandsOver() {
        SlotWorld world = new SlotWorld(10, 3, 1, limit(12, 30));
        world.load(0, 8000, 200, () -> 1 + world.random.nextInt(3), () -> 0);
        world.load(0, 8000, 30, () -> 1, () -> 1 + world.random.nextInt(100_000));
        world.after(4000, () -> leave(world.nodes.getFirst(), 1));
        world.after(4500, world.nodes.getFirst()::kill);
        world.runUntil(9000);

        assertThat(world.peak).isEqualTo(12);
        assertThat(world.requests)
                .filteredOn(one -> one.key != 0)
                .allMatch(one -> !one.isRejected() && one.started - one.arrived < 400);
    }

    private static void leave(Node node, int successor) {
        node.run(0, () -> {
            node.logic.leave(String.valueOf(successor), node.nanos());
            node.step();
        });
    }

    /** A cut lasts less than the time after which a node uses its fallback share. */
    @Test
    void theLimitHoldsThroughDelaysLossesPausesCutsAndCrashes() {
        Seeds.ofCommit(Scale.of(36, 1_500)).forEach(seed -> {
            int cores = seed % 4 == 0 ? 5 : 3;
            int max = 1 + (int) (seed % 13);
            SlotWorld world = new SlotWorld(seed, cores, (int) (seed % 3), limit(max, (int) (seed % 2) * 10));
            world.serviceMillis = () -> 5 + 40 * world.random.nextDouble();
            world.maxDelayMillis = seed % 5 == 0 ? 150 : 5;
            world.loss = seed % 3 * 0.03;
            int size = world.nodes.size();
            world.load(0, 24_000, 60.0 * max, () -> world.random.nextInt(size), () -> world.random.nextInt(2));
            for (int at = 1000; at < 16_000; at += 5000) {
                int node = world.random.nextInt(3) == 0 ? world.random.nextInt(size) : world.random.nextInt(2);
                boolean oneWay = world.random.nextBoolean();
                switch (world.random.nextInt(at < 11_000 ? 2 : 4)) {
                    case 0 ->
                        world.after(
                                at,
                                () -> world.nodes.get(node).frozenUntil =
                                        world.now() + 4000 * world.random.nextDouble());
                    case 1 -> {
                        world.after(at, () -> world.isCut = (from, to) -> to == node || !oneWay && from == node);
                        world.after(at + 2400 * world.random.nextDouble(), () -> world.isCut = (_, _) -> false);
                    }
                    case 2 -> world.after(at, () -> leave(world.nodes.get(node), (node + 1) % cores));
                    default -> world.after(at, world.nodes.get(node)::kill);
                }
            }
            world.runUntil(60_000);

            assertThat(world.peak).isBetween(max / 2, max);
            assertThat(world.inUse(19_000, 24_000)).isGreaterThan(0.05 * max);
            assertThat(world.requests).allMatch(one -> one.ended >= 0 || one.node.dead);
            assertThat(world.isQuiet()).isTrue();
        });
    }

    /** The requests outlast the margin of a lease, so only the claims of their nodes keep them counted. */
    @ParameterizedTest
    @ValueSource(strings = {"freeze", "crash", "replacement"})
    void longRequestsOfHealthyNodesCountThroughFaultsOfTheCoreNodes(String fault) {
        Seeds.ofCommit(Scale.of(20, 600)).forEach(seed -> {
            SlotWorld world = new SlotWorld(seed, 3, 5, limit(4, 10));
            world.nodes.forEach(node -> node.logic.majority(true, node.nanos()));
            world.serviceMillis = () -> 700;
            world.maxDelayMillis = seed % 2 == 0 ? 150 : 5;
            world.load(0, 24_000, 10, () -> 5 + world.random.nextInt(3), () -> 0);
            for (int core = 0; core < 2; core++) {
                Node node = world.nodes.get(core);
                double at = 2000 + 8000 * core + 1000 * world.random.nextDouble();
                switch (fault) {
                    case "freeze" ->
                        world.after(at, () -> node.frozenUntil = world.now() + 4000 * world.random.nextDouble());
                    case "crash" -> {
                        world.after(at, node::kill);
                        world.changeCores(at + 2000, core + 1, core + 2);
                        world.changeCores(at + 3000, core + 1, core + 2, core + 3);
                    }
                    default -> {
                        world.changeCores(at, core, core + 1, core + 2, core + 3);
                        world.after(at + 1000, () -> leave(node, node.index + 1));
                        world.changeCores(at + 1000, core + 1, core + 2, core + 3);
                        world.after(at + 2000, node::kill);
                    }
                }
            }
            world.runUntil(30_000);

            assertThat(world.peak).isEqualTo(4);
            assertThat(world.inUse(20_000, 24_000)).isGreaterThan(2);
        });
    }

    /** Its replies come late, which must not make the next term wait for nodes that are not silent. */
    @ParameterizedTest
    @CsvSource({"2, 1200", "2, 1900", "3, 1200", "3, 1900"})
    void aShortPauseOfTheCoordinatorRejectsNoRequest(int cores, int pauseMillis) {
        Seeds.fixed(Scale.of(20, 500)).forEach(seed -> {
            SlotWorld world = new SlotWorld(seed, cores, 0, limit(200, 100));
            world.nodes.forEach(node -> node.logic.majority(true, node.nanos()));
            world.load(0, 15_000, 10);
            double at = 4000 + 1000 * world.random.nextDouble();
            world.after(at, () -> world.nodes.getFirst().frozenUntil = at + pauseMillis);
            world.runUntil(22_000);

            assertThat(world.requests)
                    .allMatch(one -> !one.isRejected() && one.started - one.arrived < pauseMillis + 2500);
        });
    }

    /** As after a start of all nodes on few processors: each node stalls again and again, and ever longer. */
    @Test
    void requestsInFlightCountWhileNodesAreTooSlowToRenewTheirSlots() {
        Seeds.fixed(Scale.of(30, 1_000)).forEach(seed -> {
            SlotWorld world = new SlotWorld(seed, 3, 2, limit(4, 10));
            world.nodes.forEach(node -> node.logic.majority(true, node.nanos()));
            world.serviceMillis = () -> 3000;
            world.load(0, 50_000, 10);
            for (Node node : world.nodes) {
                for (double at = 1000; at < 20_000; ) {
                    double until = at + Math.min(at / 4, 2500) * world.random.nextDouble();
                    world.after(at, () -> node.frozenUntil = until);
                    at = until + 1000 * world.random.nextDouble();
                }
            }
            world.runUntil(60_000);

            assertThat(world.peak).isEqualTo(4);
            assertThat(world.inUse(30_000, 44_000)).isGreaterThan(3.5);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void theRunningRequestsOfANodeThatJoinsAgainCountAgain(int removed) {
        SlotWorld world = new SlotWorld(12, 3, 0, limit(3, 5));
        Node node = world.nodes.get(removed);
        world.serviceMillis = () -> 30_000;
        world.send(removed, 0, NORMAL, 0);
        world.send(removed, 0, NORMAL, 1);
        world.runUntil(1000);
        world.isCut = (from, to) -> (from == removed) != (to == removed);
        world.runUntil(8000);
        leave(node, 1);
        world.runUntil(9000);

        node.run(0, () -> {
            node.logic.continueAs(String.valueOf(removed), node.nanos());
            node.step();
        });
        world.isCut = (_, _) -> false;
        world.serviceMillis = () -> 50;
        world.load(12_000, 16_000, 40);
        world.runUntil(17_000);

        assertThat(world.peak).isEqualTo(3);
        assertThat(world.arrived(12_000, 16_000)).anyMatch(one -> one.node.equals(node) && !one.isRejected());
    }

    /** As in a region of a core node and an edge node, of which the second joins again some seconds later. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRemovedNodeUsesItsShareUntilItHasAMajorityAgain(int removed) {
        SlotWorld world = new SlotWorld(13, 2, 0, limit(200, 100));
        Node node = world.nodes.get(removed);
        world.load(0, 12_000, 20, () -> removed, () -> 0);
        world.runUntil(3000);

        world.isCut = (_, _) -> true;
        node.run(5, () -> {
            node.logic.majority(false, node.nanos());
            node.logic.assumeIsolated(node.nanos());
            node.step();
        });
        node.run(2500, () -> {
            node.logic.continueAs(String.valueOf(removed), node.nanos());
            node.logic.members(List.of("0", "1"), List.of(String.valueOf(removed)), 2);
            node.step();
        });
        world.runUntil(13_000);

        assertThat(world.arrived(3010, 12_000))
                .isNotEmpty()
                .allMatch(one -> one.started >= 0 && one.started - one.arrived < 100);
    }

    @Test
    void aNodeThatWakesHasLostItsSlots() {
        SlotWorld world = new SlotWorld(11, 3, 0, limit(2, 5));
        world.send(2, 0, NORMAL, 0);
        world.runUntil(500);
        world.nodes.get(2).frozenUntil = 4000;
        world.nodes.get(0).kill();
        world.serviceMillis = () -> 9000;
        world.load(3500, 3900, 50, () -> 1, () -> 0);
        world.load(4000, 7000, 50, () -> 1 + world.random.nextInt(2), () -> 0);
        world.runUntil(12_000);

        assertThat(world.peak).isEqualTo(2);
    }

    @Test
    void aNodeWithAMajorityUsesNoShareWhileItsCoordinatorIsSilent() {
        SlotWorld world = new SlotWorld(4, 3, 0, limit(12, 30));
        world.nodes.forEach(node -> node.logic.majority(true, node.nanos()));
        world.load(0, 20_000, 400);
        world.after(2000, () -> world.isCut = (from, to) -> from == 0 || to == 0);
        world.runUntil(10_000);
        assertThat(world.peak).isEqualTo(12);
    }

    @Test
    void aNodeThatIsCutOffUsesItsShareUntilItIsBack() {
        SlotWorld world = new SlotWorld(4, 3, 0, limit(12, 30));
        world.load(0, 20_000, 400);
        world.after(2000, () -> world.isCut = (from, to) -> from == 0 || to == 0);
        world.runUntil(10_000);
        assertThat(world.nodes).map(node -> node.logic.isIsolated()).containsExactly(true, false, false);
        assertThat(world.peak).isEqualTo(16);

        world.isCut = (_, _) -> false;
        world.runUntil(12_000);
        world.peak = 0;
        world.runUntil(20_000);
        assertThat(world.peak).isEqualTo(12);
    }

    @Test
    void aBrokenLinkEndsNoLease() {
        Seeds.ofCommit(Scale.of(12, 400)).forEach(seed -> {
            SlotWorld world = new SlotWorld(seed, 3, 1, limit(4, 30));
            world.nodes.forEach(node -> node.logic.majority(true, node.nanos()));
            world.serviceMillis = () -> 3000;
            world.load(0, 70_000, 4);
            Set<Integer> ends = Set.of(0, 1 + Math.floorMod(seed, 3));
            world.after(2000, () -> world.isCut = (from, to) -> ends.contains(from) && ends.contains(to));
            world.runUntil(70_000);

            assertThat(world.peak).isEqualTo(4);
            assertThat(world.arrived(10_000, 70_000))
                    .filteredOn(one -> one.started >= 0)
                    .map(one -> one.node.index)
                    .containsAll(ends);
        });
    }

    @Test
    void theSlotsOfAMemberThatReturnsAsAnotherCountMeanwhile() {
        SlotWorld world = new SlotWorld(4, 3, 0, limit(1, 0));
        world.serviceMillis = () -> 20_000;
        world.send(0, 0, NORMAL, 0);
        world.runUntil(1000);
        Node fenced = world.nodes.getFirst();
        world.nodes.forEach(node -> node.logic.keepSlotsOf("0", node.nanos() + 12_000_000_000L));
        fenced.logic.leave("1", fenced.nanos());
        world.after(4000, () -> world.isCut = (from, to) -> from == 0 || to == 0);
        world.load(1000, 15_000, 5, () -> 2, () -> 0);

        world.runUntil(12_500);
        assertThat(world.peak).isOne();
        world.runUntil(15_000);
        assertThat(world.peak).as("if it does not return").isEqualTo(2);
    }

    @Test
    void thousandsOfKeysWithLongRequestsOutliveTheCoordinator() {
        SlotWorld world = new SlotWorld(5, 3, 0, limit(1, 0));
        world.serviceMillis = () -> 20_000;
        IntStream.range(0, 3000).forEach(key -> world.send(1, key, NORMAL, key));
        world.runUntil(1000);
        world.nodes.getFirst().kill();
        IntStream.range(0, 3001).forEach(key -> world.send(2, key, NORMAL, key));
        world.runUntil(5000);

        assertThat(world.peak).isEqualTo(1);
        assertThat(world.arrived(1000, 5000))
                .filteredOn(one -> !one.isRejected())
                .map(one -> one.key)
                .containsExactly(3000L);
    }

    @Test
    void clientsTakeTurnsAndTheLeastImportantIsRejected() {
        SlotWorld world = new SlotWorld(6, 1, 0, limit(1, 5));
        world.send(0, 0, NORMAL, 9);
        world.runUntil(10);
        Request low = world.send(0, 0, LOW, 1);
        List<Request> greedy =
                IntStream.range(0, 5).mapToObj(_ -> world.send(0, 0, NORMAL, 2)).toList();
        Request modest = world.send(0, 0, NORMAL, 3);
        Request critical = world.send(0, 0, CRITICAL, 4);
        Request gone = world.send(0, 0, CRITICAL, 5);
        world.runUntil(20);
        gone.release(0, -1);
        world.runUntil(2000);

        assertThat(List.of(low, greedy.get(3), greedy.get(4))).allMatch(one -> one.verdict == Verdict.QUEUE_FULL);
        assertThat(List.of(critical, greedy.get(0), modest, greedy.get(1), greedy.get(2)))
                .map(one -> Math.round(one.started / 100))
                .containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(gone.verdict).isNull();
    }

    @Test
    void importanceCountsAcrossNodes() {
        SlotWorld world = new SlotWorld(9, 3, 0, limit(6, 30));
        world.load(0, 10_000, 150, () -> world.random.nextInt(2), () -> 0);
        for (int at = 0; at < 10_000; at += 22) {
            world.after(at, () -> world.send(2, 0, CRITICAL, 0));
        }
        world.runUntil(16_000);

        assertThat(world.arrived(500, 10_000))
                .filteredOn(one -> one.importance == CRITICAL)
                .allMatch(one -> !one.isRejected() && one.started - one.arrived < 200);
        assertThat(world.inUse(500, 10_000)).isGreaterThan(0.9 * 6);
    }

    @Test
    void aRequestWaitsNoLongerThanConfigured() {
        SlotWorld world = new SlotWorld(7, 3, 0, limit(1, 5));
        world.serviceMillis = () -> 9000;
        world.send(0, 0, NORMAL, 0);
        world.runUntil(100);
        Request second = world.send(1, 0, NORMAL, 0);
        world.runUntil(8000);

        assertThat(second.verdict).isEqualTo(Verdict.TIMED_OUT);
        assertThat(second.ended - second.arrived).isBetween(4900.0, 5100.0);
    }

    @Test
    void heldRequestsGoOnAtTheRateAndWithinTheLimit() {
        SlotWorld world = new SlotWorld(8, 3, 0, limit(12, 3));
        for (Node node : world.nodes) {
            node.logic.hold(node.table, new SlotNode.Hold(node.nanos() + 20_000_000_000L, 300, 50), node.nanos());
            node.step();
        }
        world.load(0, 19_000, 25);
        world.runUntil(40_000);

        List<Request> served =
                world.requests.stream().filter(one -> !one.isRejected()).toList();
        assertThat(served).hasSize(300).allMatch(one -> one.started > 19_700 && one.started < 26_500);
        assertThat(served.stream().filter(one -> one.started > 22_000 && one.started < 24_000))
                .hasSizeBetween(95, 105);
        assertThat(world.isQuiet()).isTrue();
    }

    private static SlotWorld adaptive(int workers, double service, boolean varies) {
        SlotWorld world = new SlotWorld(workers, 3, 0, limit(Concurrency.ADAPTIVE, Concurrency.AUTOMATIC_QUEUE));
        world.workers = workers;
        world.serviceMillis = () -> varies ? service / 2 + world.exponential(service / 2) : service;
        return world;
    }

    private static void assertServesNearCapacity(SlotWorld world, double from, double until, double service) {
        double[] latencies = world.arrived(from, until).stream()
                .filter(one -> !one.isRejected())
                .mapToDouble(one -> one.ended - one.arrived)
                .sorted()
                .toArray();
        assertThat(world.inUse(from, until) / world.workers).isGreaterThan(0.85);
        assertThat(latencies[latencies.length * 99 / 100] / service)
                .as("p99 in service times")
                .isLessThan(8);
    }

    @ParameterizedTest
    @CsvSource({"4, 50, false", "10, 50, true", "20, 100, false", "100, 200, true", "8, 1000, true"})
    void anAdaptiveLimitFindsTheCapacityUnderTwiceTheLoad(int workers, double service, boolean varies) {
        SlotWorld world = adaptive(workers, service, varies);
        world.load(0, 400 * service, 2000 * workers / service);
        world.runUntil(450 * service);

        assertServesNearCapacity(world, 100 * service, 400 * service, service);
    }

    @Test
    void anAdaptiveLimitFollowsTheServersAndOutlivesTheCoordinator() {
        SlotWorld world = adaptive(40, 50, true);
        world.load(0, 60_000, 400, () -> 1 + world.random.nextInt(2), () -> 0);
        world.runUntil(10_000);
        assertThat(world.requests).noneMatch(Request::isRejected);

        world.workers = 10;
        world.runUntil(21_000);
        assertServesNearCapacity(world, 17_000, 20_000, 50);
        world.nodes.getFirst().kill();
        world.runUntil(31_000);
        assertServesNearCapacity(world, 26_000, 30_000, 50);

        world.workers = 1000;
        world.runUntil(40_000);
        assertThat(world.arrived(34_000, 40_000)).noneMatch(Request::isRejected);

        world.serviceMillis = () -> 250; // slower, but not because of load
        world.runUntil(61_000);
        assertThat(world.arrived(45_000, 60_000)).noneMatch(Request::isRejected);
    }

    @Test
    void aBurstWaitsForAnAdaptiveLimit() {
        SlotWorld world = adaptive(8, 50, false);
        for (int at = 0; at < 30_000; at += 3000) {
            world.load(at, at + 20, 5000);
        }
        world.runUntil(35_000);

        assertThat(world.requests).noneMatch(Request::isRejected);
    }

    @Test
    void aMixOfQuickAndSlowRequestsIsNotTakenForOverload() {
        SlotWorld world = adaptive(1000, 0, false);
        world.serviceMillis = () -> world.random.nextInt(10) == 0 ? world.exponential(1500) : world.exponential(15);
        world.load(0, 60_000, 150);
        world.runUntil(61_000);

        assertThat(world.requests.stream().filter(Request::isRejected)).hasSizeLessThan(world.requests.size() / 200);
    }
}
