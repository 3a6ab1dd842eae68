package io.weir.node.balancing;

import io.weir.config.model.Upstream.Balance;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.InUse;
import io.weir.node.state.UpstreamPlan;
import java.util.Arrays;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an endpoint is the cause of its failures. If they all have one path, or all come from one client, that is the
 * likelier cause, unless another endpoint serves the same path or client well. Paths and clients are hashes from {@link
 * RequestSource}. Confined to one event loop.
 */
public final class Attribution {
    private static final long MEMORY_NANOS = 60_000_000_000L;
    /** A run of failures must be less likely than this at the failure rate of the best other endpoint. */
    private static final double MAX_CHANCE = 1e-8;

    private static final double SAMPLE_WEIGHT = 1 / 32.0;
    private static final int SUCCESSES = 1024;

    /** The latest successes by path and by client. A key replaces another with the same index. */
    private final @Nullable Success[] successes = new Success[SUCCESSES];

    private final IdentityHashMap<EndpointStatus, History> histories = new IdentityHashMap<>();

    private static final class Success {
        long key;

        /** The identity hash of its status, which is not kept in memory for this. */
        int endpoint;

        long at;
        /** The last time at an endpoint other than {@link #endpoint}. */
        long elsewhereAt;
    }

    /** The most frequent of the recent keys, if one has a majority (Boyer and Moore, 1981). */
    private static final class Majority {
        private static final int MAX_VOTES = 8;
        long key;
        int votes;

        boolean is(long other) {
            return votes > 0 && key == other;
        }

        void add(long next) {
            key = votes == 0 ? next : key;
            votes = key == next ? Math.min(MAX_VOTES, votes + 1) : votes - 1;
        }
    }

    private static final class History {
        final Majority servedPath = new Majority();
        final Majority servedClient = new Majority();
        final Majority badPath = new Majority();
        final Majority badClient = new Majority();
        long badAt;
        long endedAt;
        double failureRate;
        // The current run of failures.
        int run;
        long runStart;
        long runPath;
        long runClient;
        boolean pathsDiffer;
        boolean clientsDiffer;
    }

    public void retain(InUse inUse) {
        histories.keySet().removeIf(status -> !inUse.has(status));
    }

    private History history(EndpointStatus status, long now) {
        History known = histories.get(status);
        if (known == null) {
            known = new History();
            known.badAt = now - MEMORY_NANOS;
            known.endedAt = now - MEMORY_NANOS;
            histories.put(status, known);
        }
        return known;
    }

    /** Ends the endpoint's run of failures. */
    public void responded(EndpointStatus status, long now) {
        History history = history(status, now);
        history.run = 0;
        history.endedAt = now;
        // Subnormal numbers are slow.
        history.failureRate = history.failureRate < 1e-6 ? 0 : history.failureRate * (1 - SAMPLE_WEIGHT);
    }

    /** Records a good response. While nothing fails, a sample of them is enough. */
    public void served(EndpointStatus status, long path, long client, long now) {
        History history = history(status, now);
        history.servedPath.add(path);
        history.servedClient.add(client);
        remember(path, status, now);
        remember(client, status, now);
    }

    private void remember(long key, EndpointStatus status, long now) {
        int index = (int) key & (SUCCESSES - 1);
        Success last = successes[index];
        if (last == null) {
            last = new Success();
            last.key = ~key;
            successes[index] = last;
        }
        if (last.key != key) {
            last.elsewhereAt = now - 2 * MEMORY_NANOS;
        } else if (last.endpoint != status.hashCode()) {
            last.elsewhereAt = last.at;
        }
        last.key = key;
        last.endpoint = status.hashCode();
        last.at = now;
    }

    private boolean servedElsewhere(long key, EndpointStatus status, long since) {
        Success last = successes[(int) key & (SUCCESSES - 1)];
        return last != null
                && last.key == key
                && (last.endpoint == status.hashCode() ? last.elsewhereAt : last.at) - since >= 0;
    }

    /** Whether one error or slow response counts against the endpoint. */
    public boolean blames(EndpointStatus status, long path, long client, long now) {
        History history = history(status, now);
        long since = now - MEMORY_NANOS;
        boolean first = history.badAt - since <= 0;
        if (first) {
            history.badPath.votes = 0;
            history.badClient.votes = 0;
        }
        boolean byPath = (first || history.badPath.is(path)) && !servedElsewhere(path, status, since);
        boolean byClient = (first || history.badClient.is(client)) && !servedElsewhere(client, status, since);
        history.badAt = now;
        history.badPath.add(path);
        history.badClient.add(client);
        return !byPath && !byClient;
    }

    /**
     * Adds a failure to the endpoint's run, and returns whether it is to be ejected. A new run begins then.
     *
     * @param unreachable no connection was made, so the request cannot be the cause
     */
    public boolean ejects(
            UpstreamPlan upstream, EndpointPlan endpoint, boolean unreachable, long path, long client, long now) {
        EndpointStatus status = endpoint.status();
        History history = history(status, now);
        history.endedAt = now;
        history.failureRate += (1 - history.failureRate) * SAMPLE_WEIGHT;
        if (history.run++ == 0) {
            history.runStart = now;
            history.runPath = path;
            history.runClient = client;
            history.pathsDiffer = false;
            history.clientsDiffer = false;
        }
        history.pathsDiffer |= unreachable || path != history.runPath;
        history.clientsDiffer |= unreachable || client != history.runClient;
        int max = upstream.model().health().passive().consecutiveFailures();
        // Many APIs have one path only. It works in general if most good responses were for it.
        boolean ejects = max > 0
                && history.run >= max
                && (history.pathsDiffer
                        || history.servedPath.is(path)
                        || servedElsewhere(path, status, history.runStart))
                && (history.clientsDiffer
                        || servedElsewhere(client, status, history.runStart)
                        || failsOver(upstream, endpoint, history, client))
                && Math.pow(bestOtherRate(upstream, endpoint, history.runStart, now), history.run) < MAX_CHANCE;
        if (ejects) {
            history.run = 0;
        }
        return ejects;
    }

    /** A standby gets no requests that could clear the client. So the main client of a primary, such as a proxy, is trusted. */
    private static boolean failsOver(UpstreamPlan upstream, EndpointPlan endpoint, History history, long client) {
        return upstream.model().sticky().isEmpty()
                && (history.servedClient.votes == 0 || history.servedClient.is(client))
                && Arrays.stream(upstream.endpoints()).anyMatch(other -> isStandby(upstream, endpoint, other));
    }

    private static boolean isStandby(UpstreamPlan upstream, EndpointPlan endpoint, EndpointPlan other) {
        return !other.status().equals(endpoint.status())
                && (upstream.model().balance().kind() == Balance.Kind.FIRST
                        || other.origin().tier() > endpoint.origin().tier());
    }

    /** The lowest failure rate among the standbys and the endpoints that had requests since then; 0 if there are none. */
    private double bestOtherRate(UpstreamPlan upstream, EndpointPlan endpoint, long since, long now) {

        double best = Double.MAX_VALUE;
        for (EndpointPlan other : upstream.endpoints()) {
            History history = history(other.status(), now);
            boolean standby = isStandby(upstream, endpoint, other);
            if (!other.status().equals(endpoint.status()) && (standby || history.endedAt - since >= 0)) {
                // The average lags behind an outage that has just begun.
                best = Math.min(best, history.run > 0 ? Math.max(0.5, history.failureRate) : history.failureRate);
            }
        }
        return best == Double.MAX_VALUE ? 0 : best;
    }
}
