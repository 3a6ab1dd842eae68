package io.weir.node.rollouts.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.Rollout;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Seeded rollouts with the default plan, judged every 2 s like real ones in the long run of the tests. */
class RolloutSimulationTest {
    private static final Rollout START = new Rollout(
            "shop",
            "old",
            "new",
            new Rollout.Plan(List.of(100, 1000, 5000), 600_000, 50, 5000),
            "test",
            Rollout.State.RUNNING,
            0,
            0,
            0,
            "");
    private static final int ROLLOUTS = Scale.of(100, 1000);
    private static final int LOOK_SECONDS = Scale.of(20, 2);
    private static final int DRAWS = 4096;

    /** @param latencies buckets of a log-normal distribution, to draw from */
    private record Version(double errors, double clientErrors, int[] latencies) {
        static Version of(double errors) {
            return of(errors, 0.02, 20, 0);
        }

        /** @param stalls the share of the requests that take 2 s */
        static Version of(double errors, double clientErrors, double medianMillis, double stalls) {
            SplittableRandom random = new SplittableRandom(1);
            return new Version(
                    errors,
                    clientErrors,
                    IntStream.range(0, DRAWS)
                            .map(i -> Sample.bucket(
                                    i < stalls * DRAWS ? 2000 : medianMillis * Math.exp(0.7 * random.nextGaussian())))
                            .toArray());
        }
    }

    private static final class Side {
        final long[] latencies = new long[Sample.BUCKETS];
        long errors;
        long clientErrors;

        void serve(Version version, SplittableRandom random) {
            double draw = random.nextDouble();
            if (draw < version.errors) {
                errors++;
            } else {
                clientErrors += draw < version.errors + version.clientErrors ? 1 : 0;
                latencies[version.latencies[random.nextInt(DRAWS)]]++;
            }
        }

        Sample sample() {
            return new Sample(
                    errors, clientErrors, Arrays.stream(latencies).boxed().toList(), 0);
        }
    }

    private static Rollout run(Version old, Version next, int perSecond, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Rollout rollout = START;
        long now = 0;
        while (rollout.runs()) {
            Side baseline = new Side();
            Side canary = new Side();
            Verdict verdict;
            do {
                now += 1000L * LOOK_SECONDS;
                for (int i = 0; i < LOOK_SECONDS * perSecond; i++) {
                    boolean isNew = random.nextInt(Rollout.WHOLE) < rollout.share();
                    (isNew ? canary : baseline).serve(isNew ? next : old, random);
                }
                verdict = Verdict.of(rollout, baseline.sample(), canary.sample(), now);
            } while (verdict.action() == Verdict.Action.WAIT);
            rollout = verdict.action() == Verdict.Action.ADVANCE
                    ? rollout.advanced(now, verdict.reason())
                    : rollout.ended(Rollout.State.ROLLED_BACK, now, verdict.reason());
        }
        return rollout;
    }

    private static List<Rollout> runAll(Version old, Version next, int perSecond, int count) {
        return Seeds.fixed(count).map(seed -> run(old, next, perSecond, 1000L * seed + perSecond));
    }

    @ParameterizedTest
    @CsvSource({"0.001, 10", "0.02, 50", "0.2, 20"})
    void equalVersionsAreRolledBackInLessThanOneOfAHundred(double errors, int perSecond) {
        List<Rollout> all = runAll(Version.of(errors), Version.of(errors), perSecond, ROLLOUTS);
        long back = all.stream()
                .filter(one -> one.state() != Rollout.State.COMPLETED)
                .count();
        assertThat(100 * back).isLessThan(ROLLOUTS);
    }

    /** At 5 requests a second, 1% for 10 minutes are only 30 requests, so the step has to wait. */
    @ParameterizedTest
    @CsvSource({"0, 5", "0.001, 50", "0.02, 100", "0.2, 200"})
    void fivePointsMoreErrorsAreStoppedAtTheFirstStep(double errors, int perSecond) {
        List<Rollout> all = runAll(Version.of(errors), Version.of(errors + 0.05), perSecond, ROLLOUTS);
        assertThat(all)
                .allMatch(one ->
                        one.state() == Rollout.State.ROLLED_BACK && one.reason().contains("failed"));
        assertThat(100 * all.stream().filter(one -> one.step() > 0).count()).isLessThan(ROLLOUTS);
    }

    @Test
    void slowerVersionsAndThoseThatRejectClientsAreStopped() {
        Version old = Version.of(0.001);
        assertStopped(old, Version.of(0.001, 0.02, 60, 0), " ms at new");
        assertStopped(old, Version.of(0.001, 0.02, 20, 0.15), "p95 is");
        assertStopped(old, Version.of(0.001, 0.3, 20, 0), "got 4xx");
    }

    private static void assertStopped(Version old, Version next, String reason) {
        assertThat(runAll(old, next, 100, 20)).allSatisfy(one -> {
            assertThat(one.step()).isZero();
            assertThat(one.reason()).contains(reason);
        });
    }

    @Test
    void differencesWithinTheMarginsPassEvenWithMuchTraffic() {
        assertThat(runAll(Version.of(0.001), Version.of(0.002, 0.04, 26, 0), 1000, 1))
                .allMatch(one -> one.state() == Rollout.State.COMPLETED);
    }

    @ParameterizedTest
    @CsvSource({"0, 20, ADVANCE", "0, 300, WAIT", "300, 300, ADVANCE"})
    void aStepWaitsWhileRequestsHang(int atOld, int atNew, Verdict.Action expected) {
        List<Long> latencies = IntStream.range(0, Sample.BUCKETS)
                .mapToObj(bucket -> bucket == 30 ? 10_000L : 0L)
                .toList();

        assertThat(Verdict.of(START, new Sample(0, 0, latencies, atOld), new Sample(0, 0, latencies, atNew), 600_000)
                        .action())
                .isEqualTo(expected);
    }

    @Test
    void aStepWithoutRequestsNeverEnds() {
        assertThat(Verdict.of(START, Sample.EMPTY, Sample.EMPTY, Long.MAX_VALUE).action())
                .isEqualTo(Verdict.Action.WAIT);
    }
}
