package io.weir.node.limits.decide;

import static io.weir.node.limits.decide.Fixture.ms;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy.WhenOwnerLost;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class SilenceTimelineTest {
    private static final List<String> MEMBERS = List.of("a", "b", "c", "d");

    @Test
    void aSuccessorGetsAShortTimelineThatLeavesUnusedBucketsNoMoreTokens() {
        for (int seed = 0; seed < 2_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            SilenceTimeline timeline = new SilenceTimeline(random.nextBoolean() ? 0 : -ms(3_600_000));
            long now = 0;
            for (int i = random.nextInt(40); i > 0; i--) {
                long from = now;
                timeline.change(
                        from,
                        MEMBERS.stream()
                                .filter(_ -> random.nextInt(4) == 0)
                                .map(member ->
                                        new SilenceTimeline.Silent(member, MEMBERS, from - random.nextLong(ms(900))))
                                .toList());
                now += random.nextLong(ms(500), ms(2_000));
            }
            List<HandoverState.Aged> carried = timeline.aged(now);
            assertThat(carried).hasSizeLessThanOrEqualTo(4);
            BucketKey key = key(random.nextDouble(1, 100), random.nextLong(1, 1_000));
            assertThat(unused(key, SilenceTimeline.of(carried, now), now))
                    .as("seed %d", seed)
                    .isLessThanOrEqualTo(unused(key, timeline, now) + 1e-6);
        }
    }

    @Test
    void aShortSilenceLongAgoCostsALargeBucketNothing() {
        SilenceTimeline timeline = new SilenceTimeline(-ms(7_200_000));
        timeline.change(0, List.of(new SilenceTimeline.Silent("b", MEMBERS, 0)));
        timeline.change(ms(2_000), List.of());
        SilenceTimeline carried = SilenceTimeline.of(timeline.aged(ms(5_000)), ms(5_000));
        assertThat(unused(key(1, 3_600), carried, ms(5_000))).isEqualTo(3_600);
    }

    private static BucketKey key(double rate, long burst) {
        return BucketKey.of(new LimitSpec("l", rate, burst, WhenOwnerLost.SHARE), "k");
    }

    private static double unused(BucketKey key, SilenceTimeline timeline, long now) {
        OwnerBucket bucket = new OwnerBucket(key, timeline);
        bucket.settle(timeline, now);
        return bucket.tokens();
    }
}
