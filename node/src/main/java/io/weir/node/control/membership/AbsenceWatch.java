package io.weir.node.control.membership;

import io.weir.node.state.Freshness;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that this node was away (frozen, its machine paused, without a turn), and lets nothing be decided by what it knew before until
 * the others have told what has changed. One thread at a time; nothing blocks.
 */
public final class AbsenceWatch {
    private static final Logger LOG = LoggerFactory.getLogger(AbsenceWatch.class);

    /**
     * Longer than a busy machine keeps a node waiting, and by far too short for the others to remove it: until they do, changes are not
     * acknowledged without naming it as missing.
     */
    private static final long AWAY_NANOS = Duration.ofSeconds(2).toNanos();

    /** A node that wakes takes the others for silent until their heartbeats have come, or until it hears that it was removed. */
    private static final long ALONE_NANOS = Duration.ofSeconds(4).toNanos();

    /** So long a request is held. */
    private static final long PATIENCE_NANOS = Duration.ofMillis(4500).toNanos();

    private final Freshness configuration;
    private final Freshness credentials;
    private final Freshness operators;
    private final boolean refusesAlone;
    private final Cluster cluster;
    private boolean begun;
    private long lastNanos;
    private long lastMillis;
    private long wokeNanos;
    private long awayMillis;
    private boolean knowsConfiguration = true;
    private boolean knowsEntries = true;
    /** Credentials were refused, and what was revoked meanwhile is not known yet. */
    private boolean wasCutOff;

    /** What the others are asked. Never blocks. */
    public interface Cluster {
        /** The node was away: whatever it knows of the others' changes is to be read again. */
        void wasAway();

        /** Whether the live revision was confirmed since then. */
        boolean knowsConfiguration();

        /** Whether all revocations, purges and tokens have been read since then. */
        boolean knowsEntries();

        /** Whether no majority can be reached. */
        boolean isIsolated();
    }

    /**
     * @param configuration for every request
     * @param credentials for requests that are let in by a credential
     * @param operators for those of the admin API
     * @param refusesAlone credentials are not good while the node is isolated
     */
    public AbsenceWatch(
            Freshness configuration,
            Freshness credentials,
            Freshness operators,
            boolean refusesAlone,
            Cluster cluster) {
        this.configuration = configuration;
        this.credentials = credentials;
        this.operators = operators;
        this.refusesAlone = refusesAlone;
        this.cluster = cluster;
    }

    /**
     * Called many times a second.
     *
     * @param nowNanos of the clock that requests are measured by
     * @param nowMillis of the wall clock, which goes on while a machine sleeps
     */
    public void tick(long nowNanos, long nowMillis) {
        long passed = nowNanos - lastNanos;
        long slept = (nowMillis - lastMillis) * 1_000_000 - passed;
        if (begun && (passed > AWAY_NANOS || slept > AWAY_NANOS)) {
            wokeNanos = nowNanos;
            awayMillis = Math.max(passed, passed + slept) / 1_000_000;
            knowsConfiguration = false;
            knowsEntries = false;
            cluster.wasAway();
        }
        wokeNanos = begun ? wokeNanos : nowNanos;
        begun = true;
        lastNanos = nowNanos;
        lastMillis = nowMillis;
        boolean isolated = cluster.isIsolated();
        boolean alone = isolated && nowNanos - wokeNanos > ALONE_NANOS;
        boolean knew = knowsEntries;
        catchUp(alone);
        if (knowsEntries && !knew) {
            logReturn(alone, nowNanos);
        }
        apply(configuration, knowsConfiguration, nowNanos);
        apply(operators, knowsEntries, nowNanos);
        wasCutOff = alone && refusesAlone || wasCutOff && !cluster.knowsEntries();
        if (alone && refusesAlone) {
            credentials.giveUp(nowNanos); // they would wait for long
        } else {
            apply(credentials, knowsEntries && !wasCutOff, nowNanos);
        }
    }

    private void logReturn(boolean alone, long nowNanos) {
        LOG.info(
                "this node was paused for {} ms; after {} ms more {}",
                awayMillis,
                (nowNanos - wokeNanos) / 1_000_000,
                alone
                        ? "it continues with its previous state, since it cannot reach a majority"
                        : "it has caught up with the cluster");
    }

    /** @param alone there is nobody who could tell: what the node knows is all there is */
    private void catchUp(boolean alone) {
        knowsConfiguration = knowsConfiguration || alone || cluster.knowsConfiguration();
        knowsEntries = knowsEntries || alone || knowsConfiguration && cluster.knowsEntries();
    }

    private static void apply(Freshness freshness, boolean known, long nowNanos) {
        if (known) {
            freshness.extend(nowNanos + AWAY_NANOS);
        } else {
            freshness.giveUp(nowNanos - PATIENCE_NANOS);
        }
    }
}
