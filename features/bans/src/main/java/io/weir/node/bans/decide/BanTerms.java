package io.weir.node.bans.decide;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** When a policy bans, and for how long. They are sent with the strikes, so that the counting node needs no configuration. */
public record BanTerms(
        int after, long withinMillis, long forMillis, long maxMillis, long forgetMillis, boolean shadow) {
    /** Whether a strike at this time counts. One that was before the end of the last ban has had its effect. */
    public boolean counts(long time, @Nullable Ban last) {
        return last == null || !last.holdsAt(time) || isTrial(last);
    }

    /** Each repetition doubles the duration. */
    public Ban next(BanKey key, @Nullable Ban last, String reason, List<String> routes, long now) {
        int times = last == null || now >= last.forgetAt() || isTrial(last) ? 1 : last.times() + 1;
        long until = now + (long) Math.min((double) maxMillis, Math.scalb((double) forMillis, times - 1));
        return new Ban(key, now, until, until + forgetMillis, times, reason, "", shadow, routes);
    }

    /** What was only reported has no consequences once the policy is enforced. */
    private boolean isTrial(Ban ban) {
        return ban.shadow() && !shadow;
    }
}
