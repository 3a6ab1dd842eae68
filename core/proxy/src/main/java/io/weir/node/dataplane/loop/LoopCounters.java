package io.weir.node.dataplane.loop;

import io.weir.config.model.Upstream.Balance;
import io.weir.node.balancing.Attribution;
import io.weir.node.balancing.RequestSource;
import io.weir.node.state.EndpointObservations.EndpointObservation;
import io.weir.node.state.EndpointObservations.LoopLoad;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.InUse;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.cluster.HealthMessage.Sample;
import io.weir.protocol.grpc.GrpcCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Counts the attempts at each endpoint, and passes their outcomes to balancing and health checks. Confined to one loop. */
public final class LoopCounters implements LoopLoad {
    /** In place of a latency that was not measured. */
    public static final long NO_LATENCY = -1;

    /** After a failure, {@link Attribution} gets this many successes; otherwise one in {@link #SAMPLING}. */
    private static final int WATCHED_SUCCESSES = 4096;

    private static final int SAMPLING = 64;

    /** How an attempt has ended. */
    public enum Outcome {
        SUCCESS,
        /** An error of the application, such as 500. It does not count for {@code health.passive}. */
        ERROR,
        /** 502, 503, 504, a timeout, a reset or an invalid response. */
        FAILURE,
        /** No connection was made. */
        UNREACHABLE,
        /** The gateway or the client stopped waiting for the response. */
        CANCELLED;

        /** Of a complete response. */
        public static Outcome of(int status, @Nullable GrpcCode code) {
            if (status >= 502 && status <= 504 || code == GrpcCode.UNAVAILABLE) {
                return FAILURE;
            }
            return status >= 500 || code == GrpcCode.UNKNOWN || code == GrpcCode.INTERNAL || code == GrpcCode.DATA_LOSS
                    ? ERROR
                    : SUCCESS;
        }
    }

    private static final class Tally {
        final EndpointStatus endpoint;
        int inFlight;
        /** The part of {@link #inFlight} that is in {@link EndpointStatus#nodeInFlight}. */
        int shared;

        int minInFlight;
        long successes;
        long failures;
        int consecutiveFailures;
        int untilSample;

        // The parts of a Sample.
        int requests;
        int errors;
        int timed;
        int slow;
        double logLatency;

        Tally(EndpointStatus endpoint) {
            this.endpoint = endpoint;
        }
    }

    private final Consumer<EndpointStatus> ejected;
    private final Attribution attribution = new Attribution();
    private final Map<EndpointStatus, Tally> tallies = new LinkedHashMap<>();
    private Runnable listener = () -> {};
    private boolean changed;

    private int watchedSuccesses;

    /** @param ejected called when a run of failures should eject an endpoint */
    public LoopCounters(Consumer<EndpointStatus> ejected) {
        this.ejected = ejected;
    }

    /** The listener is called now, and at the first change of the counts after each {@link #collect}. */
    public void onChange(Runnable next) {
        listener = next;
        next.run();
    }

    private Tally changing(EndpointStatus endpoint) {
        if (!changed) {
            changed = true;
            listener.run();
        }
        Tally tally = tallies.get(endpoint);
        if (tally == null) {
            tally = new Tally(endpoint);
            tallies.put(endpoint, tally);
        }
        return tally;
    }

    @Override
    public int inFlight(EndpointStatus endpoint) {
        Tally tally = tallies.get(endpoint);
        return endpoint.nodeInFlight() + (tally == null ? 0 : tally.inFlight - tally.shared);
    }

    public void begun(UpstreamPlan upstream, EndpointStatus endpoint) {
        Tally tally = changing(endpoint);
        tally.inFlight++;
        if (upstream.model().balance().looksAtLoad()) {
            share(tally);
        }
    }

    /** The attempt is no longer in flight. */
    public void ended(EndpointStatus endpoint) {
        Tally tally = changing(endpoint);
        tally.minInFlight = Math.min(tally.minInFlight, --tally.inFlight);
        if (tally.shared > tally.inFlight) { // whatever the strategy is by now
            share(tally);
        }
    }

    private static void share(Tally tally) {
        tally.endpoint.addNodeInFlight(tally.inFlight - tally.shared);
        tally.shared = tally.inFlight;
    }

    /**
     * Records the outcome of an attempt that has {@link #begun}. A tunnel or a TCP connection stays in flight after it.
     *
     * @param request null for a TCP connection
     * @param latencyNanos from the end of the request to the response head or the failure
     */
    public void record(
            UpstreamPlan upstream,
            EndpointPlan endpoint,
            @Nullable RequestSource request,
            Outcome outcome,
            long latencyNanos,
            long now) {
        EndpointStatus status = endpoint.status();
        Tally tally = changing(status);
        if (outcome == Outcome.SUCCESS || outcome == Outcome.ERROR) {
            tally.successes++;
            tally.consecutiveFailures = 0;
            attribution.responded(status, now);
        }
        if (latencyNanos >= 0 && upstream.model().balance().kind() == Balance.Kind.PEAK_EWMA) {
            if (outcome == Outcome.SUCCESS) {
                status.latency().add(latencyNanos, now);
            } else {
                status.latency().addLowerBound(latencyNanos, now);
            }
        }
        boolean slow = upstream.findsOutliers() && latencyNanos > status.slowNanos();
        if (outcome == Outcome.SUCCESS && !slow) {
            served(upstream, tally, request, latencyNanos, now);
        } else if (outcome == Outcome.SUCCESS || outcome == Outcome.CANCELLED) {
            if (outcome == Outcome.SUCCESS) {
                status.penalty().succeeded();
            }
            if (slow && blames(status, request, now)) {
                tally.slow++;
                sample(tally, latencyNanos);
            }
        } else {
            failed(upstream, endpoint, tally, outcome == Outcome.UNREACHABLE ? null : request, outcome, now);
        }
    }

    private void served(
            UpstreamPlan upstream, Tally tally, @Nullable RequestSource request, long latencyNanos, long now) {
        tally.endpoint.penalty().succeeded();
        if (upstream.findsOutliers()) {
            sample(tally, latencyNanos);
        }
        if (request != null && (upstream.findsOutliers() || watchedSuccesses > 0 || tally.untilSample-- == 0)) {
            watchedSuccesses = Math.max(0, watchedSuccesses - 1);
            tally.untilSample = SAMPLING;
            attribution.served(tally.endpoint, request.pathHash(), request.clientHash(), now);
        }
    }

    private static void sample(Tally tally, long latencyNanos) {
        tally.requests++;
        if (latencyNanos >= 0) {
            tally.timed++;
            tally.logLatency += Math.log1p((double) latencyNanos);
        }
    }

    /** @param request null if it cannot be the cause */
    private void failed(
            UpstreamPlan upstream,
            EndpointPlan endpoint,
            Tally tally,
            @Nullable RequestSource request,
            Outcome outcome,
            long now) {
        boolean looksAtLoad = upstream.model().balance().looksAtLoad();
        if (looksAtLoad || outcome != Outcome.ERROR) {
            watchedSuccesses = WATCHED_SUCCESSES;
        }
        if ((looksAtLoad || upstream.findsOutliers()) && blames(tally.endpoint, request, now)) {
            if (looksAtLoad) {
                tally.endpoint.penalty().failed(failureRateOfOthers(upstream, endpoint), now);
            }
            if (upstream.findsOutliers()) {
                tally.requests++;
                tally.errors++;
            }
        }
        if (outcome != Outcome.ERROR) {
            tally.failures++;
            tally.consecutiveFailures++;
            long path = request == null ? 0 : request.pathHash();
            long client = request == null ? 0 : request.clientHash();
            if (attribution.ejects(upstream, endpoint, request == null, path, client, now)) {
                ejected.accept(tally.endpoint);
            }
        }
    }

    private boolean blames(EndpointStatus status, @Nullable RequestSource request, long now) {
        return request == null || attribution.blames(status, request.pathHash(), request.clientHash(), now);
    }

    /** 1 if no other endpoint could take the requests. */
    private static double failureRateOfOthers(UpstreamPlan upstream, EndpointPlan endpoint) {
        double sum = 0;
        int count = 0;
        for (EndpointPlan other : upstream.endpoints()) {
            if (!other.status().equals(endpoint.status())
                    && other.isServing()
                    && other.status().usable()
                    && other.origin().tier() == endpoint.origin().tier()) {
                sum += other.status().penalty().failureRate();
                count++;
            }
        }
        return count == 0 ? 1 : sum / count;
    }

    /** Adds each endpoint's counts to {@code sink}, and resets those of ended attempts. */
    public void collect(List<EndpointObservation> sink) {
        changed = false;
        for (Tally tally : tallies.values()) {
            sink.add(new EndpointObservation(
                    tally.endpoint,
                    tally.inFlight,
                    tally.minInFlight,
                    tally.successes,
                    tally.failures,
                    tally.consecutiveFailures,
                    tally.requests == 0
                            ? Sample.NONE
                            : new Sample(tally.requests, tally.errors, tally.timed, tally.slow, tally.logLatency)));
            tally.minInFlight = tally.inFlight;
            tally.successes = 0;
            tally.failures = 0;
            tally.requests = 0;
            tally.errors = 0;
            tally.timed = 0;
            tally.slow = 0;
            tally.logLatency = 0;
        }
    }

    /** Drops the endpoints that are gone, unless they still have a request. */
    public void retain(InUse inUse) {
        tallies.values().removeIf(tally -> tally.inFlight == 0 && !inUse.has(tally.endpoint));
        attribution.retain(inUse);
    }
}
