package io.weir.node.limits.decide.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.OwnerState;
import io.weir.node.limits.decide.sim.Setting.Planned;
import io.weir.node.limits.decide.sim.Setting.WireSetting;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slow limits across crashes: clients get what they had left, and no more. {@link World} checks each admission. */
final class SlowLimitSimulationTest {
    private static final long SECOND = Setting.SECOND;

    private static LimitSpec daily(long burst) {
        return new LimitSpec("sim", burst / 86_400.0, burst, Policy.WhenOwnerLost.SHARE);
    }

    private static final class Run {
        final World world;
        final List<BucketKey> keys;
        int admitted;
        int denied;
        int turn;

        Run(long seed, int nodes, LimitSpec limit, WireSetting wire, List<Planned> faults) {
            this(seed, nodes, Setting.keys(limit, 3), wire, faults);
        }

        Run(long seed, int nodes, List<BucketKey> keys, WireSetting wire, List<Planned> faults) {
            this.keys = keys;
            world = new World(
                    new Setting(seed, nodes, keys, 0, wire, Traffic.Demand.SCRIPTED, faults),
                    Slip.NONE,
                    new Tally(),
                    false);
            world.onAdmission(() -> admitted++);
            world.onDenial((_, _) -> denied++);
            world.begin();
            pass(SECOND);
        }

        void pass(long nanos) {
            world.scheduler().runUntil(world.scheduler().now() + nanos);
        }

        void send(int key, long requests, long interval) {
            for (long i = 0; i < requests; i++) {
                List<SimNode> able = world.cluster().able();
                if (!able.isEmpty()) {
                    able.get(turn++ % able.size()).request(keys.get(key));
                }
                pass(interval);
            }
        }

        SimNode owner() {
            return Objects.requireNonNull(world.placement().ownerOr(null));
        }

        List<SimNode> others() {
            return world.cluster().able().stream()
                    .filter(node -> node != owner())
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "OWNER_CRASH",
                "CRASH",
                "OWNER_LOST",
                "JOIN OWNER_CRASH",
                "JOIN CRASH OWNER_CRASH",
                "JOIN OWNER_CRASH HANDOVER OWNER_CRASH"
            })
    void clientsGetExactlyTheirBurstBeforeDuringAndAfterTheFaults(String faults) {
        Seeds.fixed(Scale.of(12, 120)).forEach(seed -> {
            int burst = seed % 2 == 0 ? 5 : 1;
            Run run = new Run(seed, 3 + (int) (seed % 3), daily(burst), WireSetting.QUIET, List.of());
            int before = (burst + 1) / 2;
            run.send(0, before, SECOND / 10);
            for (String fault : faults.split(" ", -1)) {
                run.pass(14 * SECOND);
                new Chaos(run.world, new SplittableRandom(seed))
                        .plan(List.of(new Planned(Fault.valueOf(fault), 0, 6 * SECOND)));
            }
            run.pass(SECOND / 10);
            run.send(1, burst, SECOND);
            run.pass(14 * SECOND);
            run.send(0, burst - before, SECOND / 10);
            run.send(2, burst, SECOND / 10);
            assertThat(List.of(run.admitted, run.denied)).containsExactly(3 * burst, 0);
            for (int key = 0; key < 3; key++) {
                run.send(key, 3, SECOND / 10);
            }
            assertThat(List.of(run.admitted, run.denied)).containsExactly(3 * burst, 9);
        });
    }

    @Test
    void aStaleWitnessIsNotUsedWhenTheOtherCrashesWithTheOwner() {
        Seeds.ofCommit(Scale.of(20, 60)).forEach(seed -> {
            Run run = new Run(seed, 5, daily(5), WireSetting.QUIET, List.of());
            List<SimNode> others = new ArrayList<>(run.others());
            Collections.shuffle(others, new Random(seed));
            run.world.wire().breakLink(run.owner(), others.get(0), 2 * SECOND);
            run.send(0, 5, SECOND / 20);
            assertThat(run.admitted).isEqualTo(4);
            others.get(1).end();
            run.owner().end();
            run.send(0, 25, SECOND);
            assertThat(run.admitted).isLessThanOrEqualTo(5);
        });
    }

    @Test
    void grantsThatNoWitnessConfirmsAreHeldBackAndCostNothing() {
        Run run = new Run(1, 3, daily(5), WireSetting.QUIET, List.of());
        run.others().forEach(other -> run.world.wire().breakLink(run.owner(), other, 2 * SECOND));
        run.owner().request(run.keys.getFirst());
        run.pass(3 * SECOND / 2);
        assertThat(run.admitted).isZero();
        run.pass(2 * SECOND);
        run.send(0, 6, SECOND / 10);
        assertThat(List.of(run.admitted, run.denied)).containsExactly(5, 2);
    }

    /** The pause begins before the grant, while it is under way, or after it. */
    @Test
    void aNodeThatStallsLosesNoToken() {
        int seeds = Scale.of(60, 2_000);
        AtomicInteger denied = new AtomicInteger();
        Seeds.fixed(seeds).forEach(seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Run run = new Run(seed, 2 + (int) (seed % 2), daily(3), WireSetting.QUIET, List.of());
            for (int i = 0; i < 3; i++) {
                SimNode asking = run.others().getFirst();
                SimNode stalling = random.nextBoolean() ? asking : run.owner();
                asking.request(run.keys.getFirst());
                run.pass(random.nextLong(3 * Setting.MS));
                stalling.pause(random.nextLong(2 * SECOND));
                run.pass(4 * SECOND);
            }
            denied.addAndGet(run.denied);
            run.send(0, 3, 2 * SECOND);
            assertThat(run.admitted).isEqualTo(3);
        });
        assertThat(denied.get()).as("denied while a token was on its way back").isLessThanOrEqualTo(seeds / 50);
    }

    @Test
    void aResetGivesTheWholeBurstAlthoughASpentLeaseIsNotReportedYet() {
        Run run = new Run(1, 2, daily(3), WireSetting.QUIET, List.of());
        SimNode other = run.others().getFirst();
        run.send(0, 2, SECOND / 10);
        run.world.onAdmission(() -> run.world.wire().breakLink(other, run.owner(), SECOND / 10));
        other.request(run.keys.getFirst());
        run.pass(SECOND / 20);
        List<OwnerState.View> views = new ArrayList<>();
        run.owner().step(now -> run.owner().limits().inspect(run.keys.getFirst(), true, views::add, now));
        assertThat(views).containsExactly(new OwnerState.View(3, 0, List.of()));
    }

    @Test
    void anOwnerWithoutRoomRefusesNewKeysAndKeepsCountingTheOthers() {
        Run run = new Run(1, 3, Setting.keys(daily(4), 31), WireSetting.QUIET, List.of());
        for (int key = 0; key < 30; key++) {
            run.send(key, 1, SECOND / 5);
        }
        assertThat(run.admitted).isEqualTo(30);

        run.send(30, 3, 2 * SECOND);
        assertThat(run.denied).as("the new key").isEqualTo(3);
        assertThat(run.owner().slowCapacity.refusals()).isEqualTo(3);
        run.send(0, 5, SECOND);
        assertThat(run.admitted).as("with the rest of a known key").isEqualTo(33);

        // A quarter of a day refills one token.
        run.pass(22_000 * SECOND);
        run.send(30, 1, SECOND);
        assertThat(run.admitted).isEqualTo(34);
    }

    @Test
    void hotKeysAreStillAdmittedFromLeases() {
        Run run = new Run(1, 3, daily(50_000), WireSetting.QUIET, List.of());
        run.send(0, 6_000, Setting.MS / 2);
        run.pass(SECOND);
        assertThat(run.admitted).isEqualTo(6_000);
        assertThat(run.world.cluster().able().stream()
                        .mapToLong(node -> node.leases().counts().asks())
                        .sum())
                .isLessThan(600);
    }

    @Test
    void noScheduleAroundACrashExceedsTheLimit() {
        Seeds.ofCommit(Scale.of(50, 10_000)).forEach(SlowLimitSimulationTest::admittedAfterACrash);
    }

    @Test
    void restoredBucketsAdmitRequests() {
        List<Integer> admitted = Seeds.fixed(50).map(SlowLimitSimulationTest::admittedAfterACrash);
        if (!Seeds.isReplay()) {
            assertThat(admitted.stream().mapToInt(count -> count).sum()).isGreaterThan(5 * 50);
        }
    }

    private static int admittedAfterACrash(long seed) {
        Setting drawn = Setting.draw(seed);
        SplittableRandom random = new SplittableRandom(~seed);
        List<Planned> faults = new ArrayList<>(drawn.faults());
        faults.add(new Planned(
                seed % 3 == 0 ? Fault.OWNER_LOST : Fault.OWNER_CRASH, random.nextLong(SECOND, 6 * SECOND), 6 * SECOND));
        LimitSpec limit = new LimitSpec(
                "sim",
                seed % 2 == 0 ? 1e-4 : random.nextDouble(0.01, 1),
                random.nextLong(1, 100),
                Policy.WhenOwnerLost.SHARE);
        Run run = new Run(seed, drawn.nodes(), limit, drawn.wire(), faults);
        run.send(0, 60, SECOND / 10);
        run.pass(10 * SECOND);
        int before = run.admitted;
        run.send(0, 120, SECOND / 50);
        return run.admitted - before;
    }
}
