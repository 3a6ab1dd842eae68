package io.weir.node.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.weir.config.formation.NodeSettings.IsolationMode;
import io.weir.node.internals.pekko.IsolatedSideStays;
import java.time.Duration;
import java.util.Map;
import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * Removes unreachable members using {@link IsolatedSideStays}. Pekko rejects joining nodes whose provider or strategy
 * name differs. For compatibility with release 0.1.0, that release's provider stays configured with an infinite
 * timeout, and this one runs alongside it.
 */
final class Downing {
    private static final String PROVIDER = "pekko.cluster.downing-provider-class";
    private static final String RESOLVER = "pekko.cluster.split-brain-resolver.";
    private static final String STABLE_AFTER = RESOLVER + "stable-after";
    private static final Duration NEVER = Duration.ofDays(3650);

    /** If membership is unstable for this long, there is no meaningful majority. */
    private static final Duration UNSTABLE = Duration.ofSeconds(20);

    private final Config plain;
    private final boolean ends;

    /** @param plain the unmodified Pekko settings */
    Downing(Config plain, IsolationMode isolated) {
        this.plain = plain;
        this.ends = isolated == IsolationMode.STOP;
    }

    /** The adjusted settings for the actor system. */
    Config config() {
        return ConfigFactory.parseMap(
                ends ? Map.of(RESOLVER + "down-all-when-unstable", UNSTABLE) : Map.of(STABLE_AFTER, NEVER),
                "weir membership");
    }

    /** Call before the node joins. */
    void start(ExtendedActorSystem system, Overload overload) {
        if (ends || plain.getString(PROVIDER).isEmpty()) {
            return;
        }
        IsolatedSideStays.start(system, plain.getDuration(STABLE_AFTER), overload);
    }

    /**
     * Signs of overload: this node's own tasks run late, or an unreachable member turns out to be alive.
     * Missing heartbeats then say little about the others (local health
     * awareness, as in "Lifeguard" by Dadgar et al., 2018).
     */
    static final class Overload implements IsolatedSideStays.LocalHealth {
        private static final long LATE_NANOS =
                PauseTimer.INTERVAL.plusMillis(400).toNanos();
        private static final long RECENT_NANOS = Duration.ofSeconds(10).toNanos();

        private volatile long tickNanos;
        private volatile long untilNanos;

        Overload(long nowNanos) {
            tickNanos = nowNanos;
            untilNanos = nowNanos;
        }

        void tick(long nowNanos) {
            if (nowNanos - tickNanos > LATE_NANOS) {
                notice(nowNanos);
            }
            tickNanos = nowNanos;
        }

        @Override
        public void notice(long nowNanos) {
            untilNanos = nowNanos + RECENT_NANOS;
        }

        @Override
        public boolean isRecent(long nowNanos) {
            return untilNanos - nowNanos > 0;
        }
    }
}
