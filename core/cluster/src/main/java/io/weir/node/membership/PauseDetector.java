package io.weir.node.membership;

import io.weir.node.state.IsolationLimit;
import io.weir.node.state.StalenessGuard;
import io.weir.node.support.NodeClock;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only reason for which a node holds requests. It detects that the node was paused (frozen, suspended or starved of CPU), or is told
 * that its state is unusable, and holds back decisions until the node has caught up. One thread at a time; never blocks.
 */
public final class PauseDetector {
    private static final Logger LOG = LoggerFactory.getLogger(PauseDetector.class);

    /**
     * Longer than scheduling delays on a busy machine, and far shorter than the time to removal. Until removal, changes
     * are only acknowledged with this node listed as missing.
     */
    private static final long AWAY_NANOS = Duration.ofSeconds(2).toNanos();

    /** After a pause the others appear unreachable until their heartbeats, or news of this node's removal, arrive. */
    private static final long ALONE_NANOS = Duration.ofSeconds(4).toNanos();

    /** How long a request may be held. */
    private static final long MAX_HOLD_NANOS = Duration.ofMillis(4500).toNanos();

    /** After a lost connection, requests wait this long for a comparison that has shown no difference so far. */
    private static final long COMPARE_NANOS = Duration.ofSeconds(1).toNanos();

    private final StalenessGuard configuration;
    private final NodeClock clock;
    private final StalenessGuard credentials;
    private final StalenessGuard operators;
    private final boolean rejectsWhenIsolated;
    private final IsolationLimit limit;
    private final Resync cluster;
    private boolean begun;
    private long lastNanos;
    private long lastMillis;
    private long wokeNanos;
    private boolean configurationSynced = true;
    private boolean entriesSynced = true;
    /** The node catches up after a lost connection, and not after a pause. */
    private boolean reconnected;

    /** Credentials were being rejected, and revocations from that period are not yet synchronized. */
    private boolean wasCutOff;

    private boolean unusable;
    private boolean findsNoLeader;

    /** Resynchronization with the other nodes. Never blocks. */
    public interface Resync {
        /** Starts rereading all cluster state after a pause of this length. */
        void wasAway(Duration length);

        /** Whether the live revision was confirmed since then. */
        boolean isConfigurationSynced();

        /** Whether all revocations, purges and tokens have been read since then. */
        boolean areEntriesSynced();

        /** Whether this node is known to lack a change. */
        boolean isBehind();

        /** Whether no changes can arrive. A node that was removed gets them while it follows the leader of the log. */
        boolean isIsolated();

        /** Whether the node has been removed, and has not caught up as a member since. */
        boolean isReturning();

        /** Whether it may have to fetch its tables from far away. */
        boolean hasRegion();
    }

    /**
     * @param configuration gates every request
     * @param credentials gates requests authenticated by a credential
     * @param operators gates admin API requests
     * @param refusesAlone whether to reject credentials while the node is isolated
     */
    public PauseDetector(
            StalenessGuard configuration,
            StalenessGuard credentials,
            StalenessGuard operators,
            boolean refusesAlone,
            IsolationLimit limit,
            Resync cluster,
            NodeClock clock) {
        this.clock = clock;
        this.configuration = configuration;
        this.credentials = credentials;
        this.operators = operators;
        this.rejectsWhenIsolated = refusesAlone;
        this.limit = limit;
        this.cluster = cluster;
    }

    /**
     * Called twice a second, and more often while {@link #isCatchingUp}.
     *
     * @param nowNanos the monotonic clock used for requests
     * @param nowMillis the wall clock, which keeps running during system sleep
     */
    public void tick(long nowNanos, long nowMillis) {
        long passed = nowNanos - lastNanos;
        long slept = (nowMillis - lastMillis) * 1_000_000 - passed;
        if (begun && (passed > AWAY_NANOS && clock.showsPauses() || slept > AWAY_NANOS)) {
            wokeNanos = nowNanos;
            reconnected = false;
            configurationSynced = false;
            entriesSynced = false;
            logAbsence(passed, slept);
            cluster.wasAway(Duration.ofNanos(passed + Math.max(0, slept)));
        }
        Duration sinceTick = Duration.ofNanos(begun ? passed + (slept > AWAY_NANOS ? slept : 0) : 0);
        wokeNanos = begun ? wokeNanos : nowNanos;
        wasCutOff |= !begun && rejectsWhenIsolated && !cluster.areEntriesSynced(); // a region can start alone
        begun = true;
        lastNanos = nowNanos;
        lastMillis = nowMillis;
        if (unusable) {
            holdFrom(nowNanos);
        }
        // A node that joins again hears nobody for some seconds, which does not mean that it is cut off.
        boolean connects = cluster.isReturning() && !findsNoLeader;
        boolean isolated = cluster.isIsolated();
        boolean alone = isolated && !connects && nowNanos - wokeNanos > ALONE_NANOS;
        boolean knew = entriesSynced;
        if (!unusable) {
            catchUp(alone);
        }
        if (entriesSynced && !knew) {
            logReturn(alone, nowNanos);
        }
        // The core nodes may be busy with a failure of their own, which must not stop a node that has missed nothing.
        boolean presumed = reconnected
                && !entriesSynced
                && nowNanos - wokeNanos > COMPARE_NANOS
                && clock.isMissed(nowNanos - wokeNanos - COMPARE_NANOS)
                && !cluster.isBehind();
        apply(configuration, configurationSynced || presumed, nowNanos);
        apply(operators, entriesSynced || presumed, nowNanos);
        wasCutOff = (alone || isolated && connects) && rejectsWhenIsolated || wasCutOff && !cluster.areEntriesSynced();
        boolean wasEnforced = limit.isEnforced();
        limit.pass(sinceTick, !isolated && cluster.areEntriesSynced() && !cluster.isBehind(), !entriesSynced);
        if (limit.isEnforced() && !wasEnforced) {
            LOG.warn(
                    "this node has had no revocations for {} s, so it rejects credentials",
                    limit.cutOff().toSeconds());
        }
        if (alone && rejectsWhenIsolated) {
            credentials.timeOut(nowNanos); // requests would wait too long
        } else if (limit.isEnforced()) {
            credentials.expire(nowNanos);
            credentials.timeOut(nowNanos);
        } else {
            apply(credentials, (entriesSynced || presumed) && !wasCutOff && !limit.hasPassed(), nowNanos);
        }
    }

    private void holdFrom(long nowNanos) {
        wokeNanos = entriesSynced ? nowNanos : wokeNanos;
        reconnected = false;
        configurationSynced = false;
        entriesSynced = false;
    }

    /** While this is set, requests wait even if no other node can be reached. Afterwards they wait until the node has caught up. */
    void setUnusable(boolean next) {
        unusable = next;
    }

    /** Sets whether a node that joins again has given up waiting for a leader. */
    void setFindsNoLeader(boolean next) {
        findsNoLeader = next;
    }

    /** An edge node has a home again, after so long that changes may have gone on without it. */
    void reconnected(long nowNanos) {
        // The wait after a pause is not shortened.
        reconnected = reconnected || entriesSynced;
        wokeNanos = nowNanos;
        configurationSynced = false;
        entriesSynced = false;
        configuration.expire(nowNanos);
        credentials.expire(nowNanos);
        operators.expire(nowNanos);
        cluster.wasAway(Duration.ZERO);
    }

    boolean isCatchingUp() {
        return !entriesSynced;
    }

    private static void logAbsence(long passedNanos, long sleptNanos) {
        String consequence = "requests wait until it has caught up with the cluster";
        if (passedNanos > AWAY_NANOS) {
            LOG.warn("this node was paused for {} ms: {}", passedNanos / 1_000_000, consequence);
        }
        if (sleptNanos > AWAY_NANOS) {
            LOG.warn(
                    "the clock of this node has jumped forward by {} ms, as after a system sleep: {}",
                    sleptNanos / 1_000_000,
                    consequence);
        }
    }

    private void logReturn(boolean alone, long nowNanos) {
        LOG.info(
                "{} ms after {}, this node {}",
                (nowNanos - wokeNanos) / 1_000_000,
                reconnected ? "reconnecting" : "the pause",
                alone
                        ? "continues with its previous state, since it cannot reach a majority"
                        : "has caught up with the cluster");
    }

    /** @param alone no other node can supply updates, so local state counts as current */
    private void catchUp(boolean alone) {
        configurationSynced = configurationSynced || alone || cluster.isConfigurationSynced();
        entriesSynced = entriesSynced || alone || configurationSynced && cluster.areEntriesSynced();
    }

    private void apply(StalenessGuard freshness, boolean known, long nowNanos) {
        if (known) {
            freshness.extend(nowNanos + AWAY_NANOS);
        } else {
            freshness.expire(nowNanos);
            freshness.timeOut(nowNanos - maxHoldNanos(), clock);
        }
    }

    private long maxHoldNanos() {
        if (!unusable && !cluster.isReturning()) {
            return MAX_HOLD_NANOS;
        }
        return cluster.hasRegion() ? StalenessGuard.MAX_HELD_IN_REGION_NANOS : StalenessGuard.MAX_HELD_NANOS;
    }
}
