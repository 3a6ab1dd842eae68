package io.weir.node.rollouts.decide;

import io.weir.config.parse.Rollout;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * What a rollout does next, from the requests of both sides in its current step. Both sides get requests at the same time, so a failure of
 * something that they share affects both and decides nothing.
 *
 * <p>It goes back when the new side is worse by more than a margin, and a likelihood-ratio test (G-test) rules out chance. Unlike a normal
 * approximation, that test also holds for a handful of errors. It goes on when the time is over and the confidence interval of the
 * difference of the error rates (Newcombe 1998, from Wilson's intervals) rules out a large rise. More requests always lead to one of the
 * two, because the large rise is above the margin. The thresholds are high because the tests are repeated every few seconds;
 * {@code RolloutSimulationTest} measures how often they err.
 */
public record Verdict(Action action, String reason) {
    private static final double MIN_LOG_LIKELIHOOD_RATIO = 10;
    private static final int MIN_EVENTS = 5;
    /** Standard deviations. */
    private static final double Z = 3.5;
    /** Above the error margin. */
    private static final double LARGE_RISE = 0.04;

    private static final int MIN_REQUESTS = 100;
    private static final double CLIENT_ERROR_MARGIN = 0.05;
    private static final double MIN_SLOWDOWN_MILLIS = 5;

    public enum Action {
        WAIT,
        ADVANCE,
        ROLL_BACK
    }

    public static Verdict of(Rollout rollout, Sample baseline, Sample canary, long nowMillis) {
        double margin = (double) rollout.plan().errorMargin() / Rollout.WHOLE;
        Rate before = new Rate(baseline.errors(), baseline.requests());
        Rate after = new Rate(canary.errors(), canary.requests());
        String errors = compare(rollout, before, after, "failed");
        if (after.exceeds(before, margin)) {
            return new Verdict(Action.ROLL_BACK, errors);
        }
        Optional<String> worse = clientErrors(rollout, baseline, canary)
                .or(() -> slower(rollout, baseline, canary, 50))
                .or(() -> slower(rollout, baseline, canary, 95));
        if (worse.isPresent()) {
            return new Verdict(Action.ROLL_BACK, worse.get());
        }
        long end = rollout.sinceMillis() + rollout.plan().eachMillis();
        if (nowMillis < end) {
            return new Verdict(
                    Action.WAIT,
                    "the step lasts until " + Instant.ofEpochMilli(end).truncatedTo(ChronoUnit.SECONDS));
        }
        if (hangs(baseline, canary, margin)) {
            return new Verdict(
                    Action.WAIT,
                    "waiting for the responses to " + canary.unanswered() + " requests at " + rollout.to());
        }
        return Math.min(before.of, after.of) >= MIN_REQUESTS && after.maxRiseOver(before) < margin + LARGE_RISE
                ? new Verdict(Action.ADVANCE, errors)
                : new Verdict(Action.WAIT, "waiting for enough requests to compare");
    }

    /** Requests that hang are no errors until their timeout. The share of those that only take a while shrinks as the step goes on. */
    private static boolean hangs(Sample baseline, Sample canary, double margin) {
        Rate before = new Rate(baseline.unanswered(), Math.max(1, baseline.requests() + baseline.unanswered()));
        Rate after = new Rate(canary.unanswered(), canary.requests() + canary.unanswered());
        return after.count >= MIN_EVENTS && after.value() > before.value() + margin;
    }

    /** A version that returns 404 or 401 to everybody has no errors, and is fast. */
    private static Optional<String> clientErrors(Rollout rollout, Sample baseline, Sample canary) {
        Rate before = new Rate(baseline.clientErrors(), baseline.requests());
        Rate after = new Rate(canary.clientErrors(), canary.requests());
        double margin = Math.max(CLIENT_ERROR_MARGIN, (double) rollout.plan().errorMargin() / Rollout.WHOLE);
        return after.exceeds(before, margin)
                ? Optional.of(compare(rollout, before, after, "got 4xx"))
                : Optional.empty();
    }

    /** Compares the share of the canary above the tolerated latency with that of the baseline above its own percentile. */
    private static Optional<String> slower(Rollout rollout, Sample baseline, Sample canary, int percent) {
        int usual = baseline.percentile(percent);
        double millis = Sample.millis(usual);
        int tolerated = Sample.bucket(
                millis + Math.max(MIN_SLOWDOWN_MILLIS, millis * rollout.plan().latencyMargin() / Rollout.WHOLE));
        Rate before = new Rate(baseline.slowerThan(usual), baseline.timed());
        Rate after = new Rate(canary.slowerThan(tolerated), canary.timed());
        // A percentile is in a bucket, so fewer requests than its share may be above. That must not make the test
        // stricter.
        Rate expected = new Rate(Math.max(before.count, before.of * (100 - percent) / 100), before.of);
        return after.exceeds(expected, 0)
                ? Optional.of("p" + percent + " is " + canary.percentileMillis(percent) + " ms at " + rollout.to()
                        + ", and " + baseline.percentileMillis(percent) + " ms at " + rollout.from())
                : Optional.empty();
    }

    private static String compare(Rollout rollout, Rate before, Rate after, String verb) {
        return after.count + " of " + after.of + " requests " + verb + " at " + rollout.to() + ", and " + before.count
                + " of " + before.of + " at " + rollout.from();
    }

    private record Rate(long count, long of) {
        double value() {
            return (double) count / of;
        }

        boolean exceeds(Rate other, double margin) {
            if (count < MIN_EVENTS || other.of == 0 || value() <= other.value() + margin) {
                return false;
            }
            Rate pooled = new Rate(count + other.count, of + other.of);
            return logLikelihood() + other.logLikelihood() - pooled.logLikelihood() >= MIN_LOG_LIKELIHOOD_RATIO;
        }

        private double logLikelihood() {
            return count == 0 || count == of ? 0 : count * Math.log(value()) + (of - count) * Math.log1p(-value());
        }

        /** The upper end of the confidence interval of the difference. */
        double maxRiseOver(Rate other) {
            return value() - other.value() + Math.hypot(bound(Z) - value(), other.value() - other.bound(-Z));
        }

        private double bound(double z) {
            return (count + z * z / 2 + z * Math.sqrt(value() * (of - count) + z * z / 4)) / (of + z * z);
        }
    }
}
