package io.weir.node.limits.decide.sim;

import static io.weir.node.limits.decide.sim.Setting.MS;
import static io.weir.node.limits.decide.sim.Setting.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy.WhenOwnerLost;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.HandoverState;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.MemberMessage;
import io.weir.node.limits.decide.MemberMessage.Pongs;
import io.weir.node.limits.decide.MemberMessage.Spent;
import io.weir.node.limits.decide.sim.Setting.Planned;
import io.weir.node.limits.decide.sim.Setting.WireSetting;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests of keys far below their limit are admitted on credit, and the limit still holds from above and from below. */
final class CreditSimulationTest {
    private static final BucketKey KEY = BucketKey.of(new LimitSpec("sim", 100, 100, WhenOwnerLost.SHARE), "k");

    enum Mistake implements Slip {
        REPORTS_ARE_NOT_COUNTED {
            @Override
            public MemberMessage arriving(MemberMessage message, long now) {
                if (!(message instanceof Pongs pongs)) {
                    return message;
                }
                long end = pongs.spent().first() + pongs.spent().keys().size();
                return Slips.reporting(pongs, new Spent(end, List.of(), true));
            }
        },
        A_SUCCESSOR_FORGETS_THE_CREDIT {
            @Override
            public HandoverState handedOver(HandoverState state) {
                return new HandoverState(
                        state.partition(),
                        state.incarnation(),
                        state.timeline(),
                        state.slowTimeline(),
                        state.buckets(),
                        0);
            }
        }
    }

    @Test
    void theLimitHoldsWhenFloodsAndFaultsMeetCredit() {
        Tally tally = new Tally();
        Seeds.ofCommit(Scale.of(100, 30_000))
                .forEach(seed -> drawn(seed, Slip.NONE, new Tally()).run());
        Seeds.fixed(100).forEach(seed -> drawn(seed, Slip.NONE, tally).run());
        if (!Seeds.isReplay()) {
            assertThat(tally.onCredit.sum()).isGreaterThan(10L * 100);
        }
    }

    @ParameterizedTest
    @EnumSource(Mistake.class)
    void eachKnownMistakeIsSeen(Mistake mistake) {
        // The rarest mistake shows in one of several hundred schedules, such as number 579.
        assertThat(Seeds.anyFixed(
                        579, 4_421, seed -> drawn(seed, mistake, new Tally()).breaks()))
                .isTrue();
    }

    @Test
    void aSlowClientCausesNoRequestToTheOwner() {
        Seeds.fixed(Scale.of(5, 100)).forEach(seed -> {
            World world = withCredit(seed);
            List<SimNode> nodes = world.cluster().able();
            long before = asks(nodes);
            for (int i = 0; i < 300; i++) {
                nodes.get(i % nodes.size()).request(KEY);
                pass(world, 100 * MS);
            }
            assertThat(asks(nodes)).isEqualTo(before);
            assertThat(nodes.stream()
                            .mapToLong(node -> node.leases().counts().onCredit())
                            .sum())
                    .isGreaterThanOrEqualTo(300);
        });
    }

    @Test
    void oneNodeCanUseTheWholeBurst() {
        Seeds.fixed(Scale.of(20, 500)).forEach(seed -> {
            World world = withCredit(seed);
            List<Long> admitted = new ArrayList<>();
            world.onAdmission(() -> admitted.add(world.scheduler().now()));
            world.onDenial((_, _) -> {
                throw new AssertionError("denied after " + admitted.size());
            });
            for (int i = 0; i < 100; i++) {
                world.cluster().able().getFirst().request(KEY);
            }
            pass(world, 100 * MS + 20 * MS);
            assertThat(admitted).hasSize(100);
        });
    }

    @Test
    void aSlowClientIsNotDeniedForCreditThatAHandoverWritesOff() {
        Seeds.fixed(Scale.of(100, 2_000)).forEach(seed -> {
            World world = withCredit(seed);
            world.onDenial((_, _) -> {
                throw new AssertionError("denied");
            });
            world.placement().handOver();
            for (int i = 0; i < 40; i++) {
                world.cluster().able().get(i % 3).request(KEY);
                pass(world, 100 * MS);
            }
        });
    }

    private static World withCredit(long seed) {
        Setting setting = new Setting(seed, 3, List.of(KEY), 0, WireSetting.QUIET, Traffic.Demand.SCRIPTED, List.of());
        World world = new World(setting, Slip.NONE, new Tally(), false);
        world.begin();
        pass(world, 3 * SECOND);
        world.cluster().able().forEach(node -> node.request(KEY));
        pass(world, 2 * SECOND);
        return world;
    }

    private static long asks(List<SimNode> nodes) {
        return nodes.stream().mapToLong(node -> node.leases().counts().asks()).sum();
    }

    private static void pass(World world, long nanos) {
        world.scheduler().runUntil(world.scheduler().now() + nanos);
    }

    /** A trickle of requests. Around a fault, each node gets a few more, and then some get a flood. */
    private static World drawn(long seed, Slip slip, Tally tally) {
        SplittableRandom random = new SplittableRandom(seed);
        long burst = random.nextLong(25, 200);
        LimitSpec limit = new LimitSpec("sim", (double) burst / random.nextDouble(0.1, 2), burst, WhenOwnerLost.SHARE);
        List<BucketKey> keys = Setting.keys(limit, 2);
        long at = random.nextLong(4 * SECOND, 8 * SECOND);
        List<Planned> faults = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            Fault fault =
                    random.nextInt(3) == 0 ? Fault.HANDOVER : Fault.PLANNED.get(random.nextInt(Fault.PLANNED.size()));
            faults.add(
                    new Planned(fault, at + random.nextLong(-SECOND / 5, SECOND / 5), random.nextLong(MS, 3 * SECOND)));
        }
        Setting setting = new Setting(
                seed,
                3 + random.nextInt(3),
                keys,
                at + 6 * SECOND,
                Setting.wire(random),
                Traffic.Demand.SCRIPTED,
                faults);
        World world = new World(setting, slip, tally, false);
        world.edges(random.nextInt(3));
        for (long time = SECOND / 2; time < setting.duration(); time += random.nextLong(200 * MS)) {
            request(world, random, time, keys.getFirst(), 1);
        }
        BucketKey flooded = keys.get(random.nextInt(2));
        for (int i = 0; i < 10; i++) {
            request(world, random, at + random.nextLong(-SECOND / 10, SECOND / 2), flooded, 2);
            request(world, random, at + random.nextLong(SECOND), flooded, random.nextLong(burst));
        }
        return world;
    }

    private static void request(World world, SplittableRandom random, long time, BucketKey key, long count) {
        world.scheduler().after(time, () -> {
            List<SimNode> nodes = world.nodes();
            SimNode node = nodes.get(random.nextInt(nodes.size()));
            world.scheduler().after(0, node, () -> LongStream.range(0, count).forEach(_ -> node.request(key)));
        });
    }
}
