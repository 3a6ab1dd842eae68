package io.weir.node.policystate.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.support.NodeClock;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Nodes reserve and settle on one log, which delays, loses and fails writes. */
class SumSimulationTest {
    private static final SumKey KEY = new SumKey(1, 2, 3);
    private static final long MILLIS = 1_000_000;
    private static final long CEILING = 1_000_000;

    @SuppressWarnings("EnumOrdinal")
    private static final class Simulation {
        final SplittableRandom random;
        final boolean faults;
        final long[] counts = new long[3];
        final SumLedger[] nodes = {
            new SumLedger(NodeClock.SYSTEM::isMissed, _ -> SumCounter.Pair.inHeap()),
            new SumLedger(NodeClock.SYSTEM::isMissed, _ -> SumCounter.Pair.inHeap()),
            new SumLedger(NodeClock.SYSTEM::isMissed, _ -> SumCounter.Pair.inHeap())
        };
        final NavigableMap<Long, List<Runnable>> events = new TreeMap<>();
        long now = MILLIS;
        long spent;
        long requests;
        long waits;
        int clients;

        Simulation(long seed, boolean faults) {
            random = new SplittableRandom(seed);
            this.faults = faults;
        }

        void after(long millis, Runnable event) {
            events.computeIfAbsent(now + millis * MILLIS, _ -> new ArrayList<>())
                    .add(event);
        }

        /** Each client stops at its first denial. */
        void run(int clientCount, long largest) {
            clients = clientCount;
            IntStream.range(0, clients).forEach(_ -> after(random.nextInt(100), () -> request(largest)));
            tick();
            while (!events.isEmpty()) {
                Map.Entry<Long, List<Runnable>> next = events.pollFirstEntry();
                now = next.getKey();
                next.getValue().forEach(Runnable::run);
                assertThat(spent).isLessThanOrEqualTo(counts[0]).isLessThanOrEqualTo(CEILING + counts[2]);
            }
        }

        void tick() {
            if (faults && clients > 0 && random.nextInt(200) == 0) {
                nodes[random.nextInt(nodes.length)] =
                        new SumLedger(NodeClock.SYSTEM::isMissed, _ -> SumCounter.Pair.inHeap());
            }
            for (SumLedger node : nodes) {
                node.tick(now, 0, true);
                advance(node);
            }
            if (now < 1_000 * MILLIS
                    || clients > 0 && now < 600_000 * MILLIS
                    || !Stream.of(nodes).allMatch(SumLedger::isIdle)) {
                after(50, this::tick);
            }
        }

        void request(long largest) {
            SumLedger node = nodes[random.nextInt(nodes.length)];
            long amount = 1 + random.nextLong(largest);
            requests++;
            if (node.tryReserve(KEY, amount, CEILING, SumTerms.DEFAULT, now)) {
                serve(node, amount, largest);
            } else {
                waits++;
                node.reserve(
                        KEY,
                        amount,
                        CEILING,
                        SumTerms.DEFAULT,
                        now,
                        decision -> after(0, () -> {
                            switch (decision) {
                                case RESERVED -> serve(node, amount, largest);
                                case UNKNOWN -> request(largest);
                                case DENIED -> clients--;
                            }
                        }));
            }
            advance(node);
        }

        /** The backend charges at once, whatever becomes of the node. */
        void serve(SumLedger node, long reserved, long largest) {
            long cost = random.nextLong(reserved + 1);
            spent += cost;
            after(1 + random.nextInt(300), () -> {
                if (!node.trySettle(KEY, reserved, cost)) {
                    node.settle(KEY, reserved, cost, _ -> {});
                }
                advance(node);
                after(5, () -> request(largest));
            });
        }

        void advance(SumLedger node) {
            if (List.of(nodes).contains(node)) {
                node.next(nodes.length, now).ifPresent(write -> send(node, write));
            }
        }

        void send(SumLedger node, SumLedger.Write write) {
            int fate = faults ? random.nextInt(50) : -1;
            after(fate == 0 ? 5_000 : 2, () -> {
                Set<Integer> refused = new HashSet<>();
                for (int i = 0; i < write.claims().size() && fate != 1; i++) {
                    SumLedger.Claim claim = write.claims().get(i);
                    long count = Math.max(0, counts[claim.count().ordinal()] + claim.amount());
                    if (count > claim.ceiling()) {
                        refused.add(i);
                    } else {
                        counts[claim.count().ordinal()] = count;
                    }
                }
                List<Long> after = write.claims().stream()
                        .map(claim -> counts[claim.count().ordinal()])
                        .toList();
                after(1, () -> {
                    if (fate == 1 || fate == 2) {
                        node.onFailure();
                    } else {
                        node.onWritten(refused, after, now);
                    }
                    advance(node);
                });
            });
        }
    }

    @Test
    void theSumStaysWithinTheCeilingThroughCrashesAndLostWrites() {
        Seeds.ofCommit(Scale.of(10, 500)).forEach(seed -> {
            Simulation simulation = new Simulation(seed, true);
            simulation.after(3_000, () -> simulation.counts[2] += CEILING / 2);
            simulation.run(50, seed % 2 == 0 ? 600 : 20_000);

            assertThat(simulation.spent).isPositive();
        });
    }

    @Test
    void parallelClientsSpendNearlyAllAndTheCountsEndExact() {
        Seeds.ofCommit(Scale.of(10, 500)).forEach(seed -> {
            Simulation simulation = new Simulation(seed, false);
            simulation.run(200, seed % 2 == 0 ? 1_000 : 10_000);

            assertThat(simulation.spent).isGreaterThan(CEILING * 95 / 100);
            assertThat(simulation.counts).containsExactly(simulation.spent, simulation.spent, 0);
        });
    }

    @Test
    void smallReservationsRarelyWaitForTheLog() {
        Simulation simulation = new Simulation(Seeds.ofCommit(), false);
        simulation.run(20, 100);

        assertThat(simulation.waits).isLessThan(simulation.requests / 10);
    }

    @Test
    void largeReservationsLeaveNoCreditThatKeepsOutTheLastOne() {
        Simulation simulation = new Simulation(1, false);
        List<SumLedger.Decision> decisions = new ArrayList<>();
        IntStream.range(0, 5)
                .forEach(i -> simulation.after(
                        200L * i + 1,
                        () -> simulation.nodes[i % 3].reserve(
                                KEY, CEILING / 5, CEILING, SumTerms.DEFAULT, simulation.now, decisions::add)));
        simulation.run(0, 0);

        assertThat(decisions).hasSize(5).containsOnly(SumLedger.Decision.RESERVED);
    }

    @Test
    void aRefundIsNotUsedAboveALoweredCeiling() {
        Simulation simulation = new Simulation(1, false);
        SumLedger node = simulation.nodes[0];
        List<SumLedger.Decision> decisions = new ArrayList<>();
        simulation.counts[0] = 100;
        node.reserve(KEY, 5, 150, SumTerms.DEFAULT, simulation.now, decisions::add);
        simulation.after(100, () -> node.reserve(KEY, 1, 50, SumTerms.DEFAULT, simulation.now, decisions::add));
        simulation.after(500, () -> {
            node.settle(KEY, 5, 1, _ -> {});
            assertThat(node.tryReserve(KEY, 1, 50, SumTerms.DEFAULT, simulation.now))
                    .isFalse();
        });
        simulation.run(0, 0);

        assertThat(decisions).containsExactly(SumLedger.Decision.RESERVED, SumLedger.Decision.DENIED);
        assertThat(simulation.counts[0]).isEqualTo(101);
    }

    @Test
    void creditOfAHigherCeilingIsNotUsed() {
        Simulation simulation = new Simulation(1, false);
        SumLedger node = simulation.nodes[0];
        List<SumLedger.Decision> decisions = new ArrayList<>();
        node.reserve(KEY, 100, CEILING, SumTerms.DEFAULT, simulation.now, decisions::add);
        simulation.after(100, () -> {
            assertThat(node.tryReserve(KEY, 1, CEILING, SumTerms.DEFAULT, simulation.now))
                    .isTrue();
            assertThat(node.tryReserve(KEY, 1, 101, SumTerms.DEFAULT, simulation.now))
                    .isFalse();
            node.reserve(KEY, 1, 101, SumTerms.DEFAULT, simulation.now, decisions::add);
        });
        simulation.run(0, 0);

        assertThat(decisions).containsExactly(SumLedger.Decision.RESERVED, SumLedger.Decision.DENIED);
    }
}
