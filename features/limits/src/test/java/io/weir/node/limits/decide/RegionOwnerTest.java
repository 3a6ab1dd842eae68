package io.weir.node.limits.decide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.weir.config.model.Policy;
import io.weir.node.state.decide.KeyCapacity;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Views that differ, which the simulation's cluster does not have for long. Messages arrive at once. */
class RegionOwnerTest {
    private static final BucketKey KEY = BucketKey.of(new LimitSpec("p", 1, 1000, Policy.WhenOwnerLost.SHARE), "k");

    private final Map<String, Node> nodes = new TreeMap<>();
    private final Queue<Runnable> wire = new ArrayDeque<>();
    private long now;

    private final class Node implements LimitNode.Network {
        final String name;
        final NodeLeases leases;
        final LimitNode limits;
        final RegionOwner region;

        Node(String name) {
            this.name = name;
            leases = new NodeLeases(name, LimitTimes.DEFAULT, () -> {});
            limits = new LimitNode(leases, this, new KeyCapacity(1 << 20), _ -> {}, now);
            region = new RegionOwner(name, limits, new int[] {KEY.partition()}, this::send, now);
            region.want();
            nodes.put(name, this);
        }

        Node sees(String... ranked) {
            region.members(
                    new RegionOwner.View(List.of(ranked), Set.of(ranked), Set.of(ranked), Set.of(), Set.of()), now);
            return this;
        }

        /** The number of admitted ones. */
        int request(int count) {
            LimitCell cell = Objects.requireNonNull(leases.cell(leases.table(KEY.limit()), KEY.bytes(), now));
            leases.await(cell, count);
            pass(100);
            leases.decided(cell, count);
            return (int)
                    IntStream.range(0, count).filter(_ -> cell.admit(now) >= 0).count();
        }

        @Override
        public void send(String member, MemberMessage message) {
            Optional.ofNullable(nodes.get(member))
                    .ifPresent(to -> wire.add(() -> to.region.receive(name, message, now)));
        }

        @Override
        public void route(int partition, LeaseMessage message) {
            send(region.head(), message);
        }

        @Override
        public void start(int partition) {}
    }

    private void pass(int millis) {
        for (int i = 0; i < millis; i += 10) {
            now += Fixture.ms(10);
            for (Node node : nodes.values()) {
                node.limits.tick(now);
                node.region.proceed(now);
                node.limits.send(now);
            }
            while (!wire.isEmpty()) {
                wire.remove().run();
            }
        }
    }

    @Test
    void aSoleNodeKeepsItsBucketsWhenItJoinsAgain() {
        Node before = new Node("before").sees("before");
        assertThat(before.request(600)).isEqualTo(600);
        Node after = new Node("after").sees("after");
        before.region.resign(now).forEach(after.region::inherit);
        pass(1000);
        assertThat(after.request(600)).isBetween(400, 402);
    }

    @Test
    void aNodeThatJoinsAgainGetsTheBucketsFromTheNeighbourThatHasOwnedThemSince() {
        Node before = new Node("before").sees("before", "edge");
        Node edge = new Node("edge").sees("before", "edge");
        pass(1000);
        assertThat(before.request(600)).isEqualTo(600);
        before.region.resign(now);
        pass(2000);
        assertThat(edge.request(300)).isEqualTo(300);
        nodes.remove("before");
        Node after = new Node("after").sees("after", "edge");
        edge.sees("after", "edge");
        pass(2000);

        assertThat(after.request(300)).isCloseTo(100, within(6));
    }

    @ParameterizedTest
    @CsvSource({"after, 4999, true", "after, 5000, false", "edge, 0, false"})
    void aRemovedMemberGoesOnUntilItsEdgeNodesHaveJoinedTheNextOne(String serving, int upMillis, boolean waits) {
        Node before = new Node("before").sees("before", "core", "edge");

        assertThat(before.region.awaitsNeighbours(Set.of("before", "core"), Set.of(serving), Fixture.ms(upMillis)))
                .isEqualTo(waits);
    }

    @Test
    void twoHeadsBecomeOneWhenTheySeeEachOther() {
        Node core = new Node("core").sees("core");
        Node edge = new Node("edge").sees("edge");
        assertThat(List.of(core.request(100), edge.request(100))).containsOnly(100);
        core.sees("core", "edge");
        pass(300);
        edge.sees("core", "edge");
        pass(2000);
        assertThat(edge.limits.owned()).isZero();
        assertThat(edge.request(500)).isEqualTo(500);
        pass(1000);
        assertThat(core.request(500)).isBetween(390, 404);
    }

    @Test
    void aHeadThatWasReplacedWithoutNoticingTakesOverAgain() {
        Node core = new Node("core").sees("core", "edge");
        Node edge = new Node("edge").sees("core", "edge");
        pass(1000);
        edge.sees("edge");
        pass(4000);
        assertThat(edge.limits.owned()).isOne();
        edge.sees("core", "edge");
        pass(4000);
        assertThat(edge.limits.owned()).isZero();
        assertThat(List.of(core.request(1), edge.request(1))).containsOnly(1);
    }

    @ParameterizedTest
    @CsvSource({"2, 1, 3", "4, 0, 2"})
    void aNodeThatStartsCutOffHasAShareOfTheGatewaysLimitsAtOnce(int absent, int first, int later) {
        Node alone = new Node("core");
        Set<String> self = Set.of("core");
        alone.limits.members(
                new LimitMembers(self, self, self, Set.of(), Set.of(), Set.of(), false, false).withAbsentCores(absent),
                now);
        alone.limits.assumeIsolated(now);
        pass(1000);
        assertThat(alone.request(5)).isEqualTo(first);
        pass(9000);
        assertThat(alone.request(5)).isEqualTo(later);
    }

    @Test
    void theNextMemberOfTheProcessDoesNotGetTheTokensOfTheShareAgain() {
        Node alone = new Node("core");
        Set<String> self = Set.of("core");
        alone.limits.members(
                new LimitMembers(self, self, self, Set.of(), Set.of(), Set.of(), false, false).withAbsentCores(1), now);
        alone.limits.assumeIsolated(now);
        assertThat(alone.request(5)).isOne();

        alone.leases.continueAs("core", now);
        alone.limits.assumeIsolated(now);

        assertThat(alone.request(5)).isZero();
        pass(2000);
        assertThat(alone.request(5)).isOne();
    }
}
