package io.weir.node.state;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An endpoint's cluster-wide status. Written by the control plane, read by every loop. Held in {@link
 * EndpointStatuses}, so it survives configuration changes. Thread-safe.
 */
public final class EndpointStatus {
    private final String upstream;
    private final String endpoint;
    private final int slot;
    private volatile boolean usable = true;
    private volatile boolean hasPassed;
    private volatile boolean draining;
    private volatile boolean movesSessions;
    private volatile int remoteInFlight;
    private volatile boolean usesFallback;

    EndpointStatus(String upstream, String endpoint, int slot) {
        this.upstream = upstream;
        this.endpoint = endpoint;
        this.slot = slot;
    }

    public String upstream() {
        return upstream;
    }

    public String endpoint() {
        return endpoint;
    }

    /** Dense, node-local, never reused while the process lives: index into per-loop arrays. */
    public int slot() {
        return slot;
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

    /** In-flight exchanges from all other nodes, as last gossiped. */
    public int remoteInFlight() {
        return remoteInFlight;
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

    /** All endpoints this node has ever known, by upstream and endpoint. Thread-safe; never on the request path. */
    public static final class EndpointStatuses {
        private final ConcurrentHashMap<String, EndpointStatus> byName = new ConcurrentHashMap<>();
        private final AtomicInteger slots = new AtomicInteger();

        public EndpointStatus of(String upstream, String endpoint) {
            return byName.computeIfAbsent(
                    upstream + '/' + endpoint, key -> new EndpointStatus(upstream, endpoint, slots.getAndIncrement()));
        }
    }
}
