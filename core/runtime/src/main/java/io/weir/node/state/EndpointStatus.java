package io.weir.node.state;

import io.weir.config.balance.FailurePenalty;
import io.weir.config.balance.PeakLatency;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint's cluster-wide status. Written by the control plane unless noted, read by every loop. Held in {@link
 * EndpointStatuses}, so it survives configuration changes. Thread-safe.
 */
public final class EndpointStatus {
    /** The share of its weight with which an endpoint begins a slow start, and that it has on trial. */
    public static final int MIN_SHARE_PERCENT = 10;

    private final String upstream;
    private final String endpoint;

    private volatile boolean usable = true;
    private volatile boolean hasPassed;
    private volatile boolean draining;
    private volatile boolean movesSessions;
    private volatile int remoteInFlight;
    private final AtomicInteger nodeInFlight = new AtomicInteger();
    private volatile boolean usesFallback;
    private final PeakLatency latency = new PeakLatency();
    private final FailurePenalty penalty = new FailurePenalty();
    private volatile int inFlight;
    private volatile long slowNanos = Long.MAX_VALUE;
    private volatile boolean onTrial;
    private volatile @Nullable SlowStart slowStart;
    private volatile List<String> reasons = List.of();

    private record SlowStart(long startNanos, long durationNanos) {}

    EndpointStatus(String upstream, String endpoint) {
        this.upstream = upstream;
        this.endpoint = endpoint;
    }

    public String upstream() {
        return upstream;
    }

    public String endpoint() {
        return endpoint;
    }

    /** Whether the cluster considers it healthy and not ejected. */
    public boolean usable() {
        return usable;
    }

    /** Whether a probe has passed since it was added, or it has served without active checks. */
    public boolean hasPassed() {
        return hasPassed;
    }

    public void setHasPassed(boolean value) {
        hasPassed = value;
    }

    /** Takes no new clients; those that are bound to it stay, unless it {@link #movesSessions}. */
    public boolean draining() {
        return draining;
    }

    /** Whether it is draining and bound clients move to another endpoint, if one is available. */
    public boolean movesSessions() {
        return movesSessions;
    }

    /** In-flight exchanges from all other nodes that have lasted for a gossip interval. */
    public int remoteInFlight() {
        return remoteInFlight;
    }

    /** In-flight exchanges of this node; written by the loops, and only if the upstream balances by load. */
    public int nodeInFlight() {
        return nodeInFlight.get();
    }

    public void addNodeInFlight(int change) {
        nodeInFlight.addAndGet(change);
    }

    /** Whether this node connects to {@link EndpointPlan.Origin#fallback}. */
    public boolean usesFallback() {
        return usesFallback;
    }

    public void setUsesFallback(boolean value) {
        usesFallback = value;
    }

    public void setUsable(boolean value) {
        usable = value;
    }

    public void setDraining(boolean value) {
        draining = value;
    }

    public void setMovesSessions(boolean value) {
        movesSessions = value;
    }

    public void setRemoteInFlight(int value) {
        remoteInFlight = value;
    }

    /** In-flight exchanges of all nodes, as last gossiped. */
    public int inFlight() {
        return inFlight;
    }

    public void setInFlight(int value) {
        inFlight = value;
    }

    /** From this node's requests; written by the loops. */
    public PeakLatency latency() {
        return latency;
    }

    /** From this node's requests; written by the loops. */
    public FailurePenalty penalty() {
        return penalty;
    }

    /** Above this latency a response counts as slow for outlier detection. */
    public long slowNanos() {
        return slowNanos;
    }

    public void setSlowNanos(long value) {
        slowNanos = value;
    }

    /** Whether it was ejected as an outlier, and gets a trickle of requests that show whether it has recovered. */
    public boolean isOnTrial() {
        return onTrial;
    }

    public void setOnTrial(boolean value) {
        onTrial = value;
    }

    /** A duration of zero ends a slow start. */
    public void startSlowly(long now, Duration duration) {
        slowStart = duration.isZero() ? null : new SlowStart(now, duration.toNanos());
    }

    /** Applies a changed duration to a slow start that is in progress. */
    public void changeSlowStart(long now, Duration duration) {
        SlowStart ramp = slowStart;
        if (ramp != null && now - ramp.startNanos < ramp.durationNanos) {
            startSlowly(ramp.startNanos, duration);
        }
    }

    /** How much of its weight applies, from {@link #MIN_SHARE_PERCENT} to 100. */
    public int sharePercent(long now) {
        if (onTrial) {
            return MIN_SHARE_PERCENT;
        }
        SlowStart ramp = slowStart;
        return ramp == null
                ? 100
                : (int) Math.clamp(100.0 * (now - ramp.startNanos) / ramp.durationNanos, MIN_SHARE_PERCENT, 100);
    }

    /** The reasons for its health status, as text. */
    public List<String> reasons() {
        return reasons;
    }

    public void setReasons(List<String> value) {
        reasons = value;
    }

    /** The endpoints that this node knows, by upstream and endpoint. Thread-safe; never on the request path. */
    public static final class EndpointStatuses {
        private static final int MIN_SWEEP = 1024;

        /** Weak, because the addresses of pods come and go without end. Plans hold the statuses that are in use. */
        private final Map<String, WeakReference<EndpointStatus>> byName = new HashMap<>();

        private int sweepAt = MIN_SWEEP;

        public synchronized EndpointStatus of(String upstream, String endpoint) {
            String name = upstream + '/' + endpoint;
            WeakReference<EndpointStatus> known = byName.get(name);
            EndpointStatus status = known == null ? null : known.get();
            if (status == null) {
                status = new EndpointStatus(upstream, endpoint);
                byName.put(name, new WeakReference<>(status));
            }
            if (byName.size() >= sweepAt) {
                byName.values().removeIf(reference -> reference.get() == null);
                sweepAt = MIN_SWEEP + 2 * byName.size();
            }
            return status;
        }
    }
}
