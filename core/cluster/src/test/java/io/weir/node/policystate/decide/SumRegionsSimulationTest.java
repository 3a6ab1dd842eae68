package io.weir.node.policystate.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.support.NodeClock;
import io.weir.policy.api.testkit.RegionLinks;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Scheduler;
import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Standing credit of one sum on five regions of ten nodes. Each charge is checked against the ceiling. */
class SumRegionsSimulationTest {
    private static final SumKey KEY = new SumKey(1, 2, 3);
    private static final long MS = 1_000_000;
    private static final int NODES = 50;
    private static final int SCHEDULES = Scale.of(2, 40);

    /** Each node has served the key once, and holds 600. */
    private static World warm(long seed) {
        World world = new World(seed);
        world.load(_ -> true, 1, 1, 10);
        world.pass(20);
        assertThat(world.held()).isEqualTo(30_000);
        return world;
    }

    @Test
    void aQuietRegionSpendsItsCreditAfterHoursAndCountsOnce() {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            World world = warm(seed);
            long calls = world.links.calls();
            world.pass(3_000);
            assertThat(world.links.calls()).isEqualTo(calls);

            world.cut(0);
            world.load(node -> node.region == 0, 1, 1, 5_000); // more than the credit, which must stay
            world.pass(4 * 3_600);
            world.unknown = 0;
            world.load(_ -> true, 2, 30, 10);
            assertThat(world.unknown + world.denied).isZero();
            world.load(node -> node.region == 0, 1, 1, 10);
            assertThat(world.unknown).isEqualTo(10);

            world.heal();
            world.pass(3_700);
            assertThat(world.held()).isZero();
            assertThat(world.counts.get(SumLedger.Count.SETTLED)).isEqualTo(world.spent);
        });
    }

    @Test
    void aKeyGetsTheCreditOfIdleNodesBeforeItsFirstDenial() {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            World world = warm(seed);
            world.cut(0);
            int rounds = (1_000_000 - 500 - 6_000) / 5_000;
            world.load(node -> node.region == 1, 1, rounds, 500);

            assertThat(world.unknown + world.denied).isZero();
            assertThat(world.held()).isEqualTo(6_000);
        });
    }

    @Test
    void idleNodesMakeRoomForNodesThatJoin() {
        World world = warm(Seeds.ofCommit());
        IntStream.range(0, NODES).forEach(_ -> world.join());
        world.pass(70);

        assertThat(world.held()).isEqualTo(15_000);
    }

    @Test
    void neverExceedsTheCeilingThroughCutsCrashesJoinsRefundsAndChanges() {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            World world = warm(seed);
            SplittableRandom random = world.random;
            world.refunds = true;
            for (int i = 0; i < 6; i++) {
                world.scheduler.after(random.nextLong(40_000 * MS), () -> {
                    world.terms = new SumTerms("budget", random.nextInt(3) * 0.05);
                    world.ceiling += random.nextInt(10_000);
                });
                world.scheduler.after(random.nextLong(40_000 * MS), () -> world.crash(random.nextInt(NODES)));
                world.scheduler.after(random.nextLong(40_000 * MS), world::join);
            }
            world.scheduler.after(random.nextLong(20_000 * MS), () -> world.cut(random.nextInt(RegionLinks.REGIONS)));
            world.scheduler.after(random.nextLong(30_000 * MS, 50_000 * MS), world::heal);
            world.load(_ -> true, 4, 60, 300);

            assertThat(world.denied).isPositive();
            assertThat(world.spent).isGreaterThan(world.ceiling * 9 / 10);
        });
    }

    private static final class World {
        final Scheduler scheduler = new Scheduler();
        final SplittableRandom random;
        final RegionLinks links;
        final List<Node> nodes = new ArrayList<>();
        final Map<SumLedger.Count, Long> counts = new EnumMap<>(SumLedger.Count.class);
        SumTerms terms = new SumTerms("budget", 0.03);
        long ceiling = 1_000_000;
        boolean refunds;
        int isolated = -1;
        long spent;
        long unknown;
        long denied;

        World(long seed) {
            random = new SplittableRandom(seed);
            links = new RegionLinks(scheduler, random);
            IntStream.range(0, NODES).forEach(_ -> join());
        }

        long held() {
            return counts.getOrDefault(SumLedger.Count.TAKEN, 0L) - spent;
        }

        void pass(long seconds) {
            scheduler.runUntil(scheduler.now() + seconds * 1_000 * MS);
        }

        void load(Predicate<Node> where, int perSecondAndNode, int seconds, long amount) {
            for (int second = 0; second < seconds; second++) {
                nodes.stream()
                        .filter(where)
                        .forEach(node -> random.longs(perSecondAndNode, 0, 1_000 * MS)
                                .forEach(nanos -> node.after(nanos, () -> node.request(amount))));
                pass(1);
            }
            pass(13);
        }

        void join() {
            nodes.add(new Node(nodes.size()));
            nodes.forEach(Node::advance);
        }

        void crash(int number) {
            nodes.set(number, new Node(number)).crashed = true;
        }

        void cut(int region) {
            links.cut(region);
            scheduler.after(6_000 * MS, () -> isolated = region);
        }

        void heal() {
            links.heal();
            isolated = -1;
        }

        Runnable apply(Node from, SumLedger.Write write) {
            Set<Integer> refused = new HashSet<>();
            for (int i = 0; i < write.claims().size(); i++) {
                SumLedger.Claim claim = write.claims().get(i);
                long count = counts.getOrDefault(claim.count(), 0L) + claim.amount();
                if (count > claim.ceiling()) {
                    refused.add(i);
                } else {
                    counts.put(claim.count(), count);
                }
            }
            write.recalls()
                    .forEach(key -> nodes.forEach(node ->
                            links.send(node.region, () -> node.after(0, () -> node.ledger.onRecall(key)))));
            List<Long> after = write.claims().stream()
                    .map(claim -> counts.getOrDefault(claim.count(), 0L))
                    .toList();
            return () -> from.after(0, () -> from.ledger.onWritten(refused, after, scheduler.now()));
        }

        private final class Node {
            final SumLedger ledger = new SumLedger(NodeClock.SYSTEM::isMissed, _ -> SumCounter.Pair.inHeap());
            final int region;
            long tickNanos = Long.MAX_VALUE;
            boolean crashed;

            Node(int number) {
                region = number % RegionLinks.REGIONS;
                ledger.setRegions(true);
            }

            void after(long nanos, Runnable action) {
                scheduler.after(nanos, () -> {
                    if (!crashed) {
                        action.run();
                        advance();
                    }
                });
            }

            void request(long amount) {
                if (ledger.tryReserve(KEY, amount, ceiling, terms, scheduler.now())) {
                    serve(amount);
                    return;
                }
                ledger.reserve(KEY, amount, ceiling, terms, scheduler.now(), decision -> {
                    switch (decision) {
                        case RESERVED -> serve(amount);
                        case UNKNOWN -> unknown++;
                        case DENIED -> denied++;
                    }
                });
            }

            void serve(long reserved) {
                long cost = refunds ? random.nextLong(reserved + 1) : reserved;
                spent += cost;
                assertThat(spent).isLessThanOrEqualTo(ceiling);
                assertThat(held()).isNotNegative();
                after(random.nextLong(300 * MS), () -> {
                    if (!ledger.trySettle(KEY, reserved, cost)) {
                        ledger.settle(KEY, reserved, cost, _ -> {});
                    }
                });
            }

            void advance() {
                if (region != isolated) {
                    int members = isolated < 0 ? nodes.size() : nodes.size() - NODES / RegionLinks.REGIONS;
                    ledger.next(members, scheduler.now())
                            .ifPresent(write -> links.call(region, () -> apply(this, write)));
                }
                long pause = (ledger.isResting() ? 60_000 : region == isolated ? 4_000 : 200) * MS;
                if (!ledger.isIdle() && scheduler.now() + pause < tickNanos) {
                    tickNanos = scheduler.now() + pause;
                    after(pause, () -> {
                        tickNanos = tickNanos <= scheduler.now() ? Long.MAX_VALUE : tickNanos;
                        ledger.tick(scheduler.now(), 0, region != isolated);
                    });
                }
            }
        }
    }
}
