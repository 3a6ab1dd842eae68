package io.weir.node.dataplane.exchange;

import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.UpstreamAdmission.Admission;
import io.weir.node.state.UpstreamAdmission.EndpointSlots;
import io.weir.node.state.decide.Slot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A request that waits for a slot of any of several endpoints. It is in the queue of each, and leaves the others when one admits it.
 * Confined to its loop.
 */
final class EndpointWait {
    /** The time for which only the balancer's choice is awaited, if a slot of it is probably on its way to this node. */
    private static final long HEAD_START_MILLIS = 25;

    /** Endpoints may be added or become healthy, and the limit may change. */
    private static final long LOOK_AGAIN_MILLIS = 1000;

    private static final int MAX_QUEUES = 64;

    private final Exchange exchange;
    private final Forwarder forwarder;
    private final long sinceNanos = System.nanoTime();
    private final Map<EndpointStatus, Slot> queues = new HashMap<>();
    private final Set<EndpointStatus> tried = new HashSet<>();
    private EndpointSlots slots;
    private EndpointPlan picked;
    private @Nullable Future<?> timer;

    EndpointWait(Exchange exchange, Forwarder forwarder, EndpointSlots slots, EndpointPlan picked) {
        this.exchange = exchange;
        this.forwarder = forwarder;
        this.slots = slots;
        this.picked = picked;
    }

    void begin() {
        if (slots.isFull(picked)) {
            look();
        } else {
            join(picked);
            lookAfter(HEAD_START_MILLIS);
        }
    }

    /** Takes a free slot, or waits at the endpoints that may take the request now. */
    private void look() {
        List<EndpointPlan> candidates = new ArrayList<>(forwarder.attempts.candidates(picked));
        EndpointSlots current = forwarder.slots();
        if (candidates.isEmpty()) {
            cancel();
            forwarder.onNoSlot(DataPlaneProblems.NO_ENDPOINT);
            return;
        }
        if (candidates.size() > MAX_QUEUES || !candidates.contains(picked)) {
            Collections.shuffle(candidates, ThreadLocalRandom.current());
        }
        picked = candidates.getFirst();
        if (current == null) {
            proceed(picked, Slot.NONE);
            return;
        }
        // The requests in a queue bring the limit to it.
        leaveAllBut(
                current.equals(slots)
                        ? candidates.stream().map(EndpointPlan::status).collect(Collectors.toSet())
                        : Set.of());
        slots = current;
        for (EndpointPlan candidate : candidates) {
            Slot free = slots.tryAcquire(candidate);
            if (free != null) {
                proceed(candidate, free);
                return;
            }
        }
        if (System.nanoTime() - sinceNanos >= slots.maxWait().toNanos()) {
            reject(Admission.TIMED_OUT);
            return;
        }
        candidates.forEach(this::join);
        if (queues.isEmpty()) {
            reject(Admission.QUEUE_FULL);
        } else {
            lookAfter(LOOK_AGAIN_MILLIS);
        }
    }

    private void lookAfter(long millis) {
        if (timer != null) {
            timer.cancel(false);
        }
        timer = exchange.loop.events().schedule(this::look, millis, TimeUnit.MILLISECONDS);
    }

    private void join(EndpointPlan endpoint) {
        EndpointStatus status = endpoint.status();
        if (queues.size() < MAX_QUEUES && tried.add(status)) {
            queues.put(
                    status,
                    slots.await(
                            endpoint,
                            exchange.context,
                            exchange.loop.events(),
                            admission -> onAdmission(status, admission)));
        }
    }

    private void onAdmission(EndpointStatus endpoint, Admission admission) {
        Slot slot = Objects.requireNonNull(queues.remove(endpoint));
        if (admission == Admission.ADMITTED) {
            for (EndpointPlan candidate : forwarder.attempts.candidates(picked)) {
                if (candidate.status().equals(endpoint)) {

                    proceed(candidate, slot);
                    return;
                }
            }
            tried.remove(endpoint);
        }
        slot.release(0, Slot.NO_LATENCY);
        if (admission == Admission.TIMED_OUT) {
            reject(admission);
        } else if (admission == Admission.ADMITTED || queues.isEmpty()) {
            look();
        }
    }

    private void proceed(EndpointPlan endpoint, Slot slot) {
        cancel();
        forwarder.onSlot(endpoint, slot);
    }

    private void leaveAllBut(Set<EndpointStatus> kept) {
        for (EndpointStatus endpoint : List.copyOf(queues.keySet())) {
            if (!kept.contains(endpoint)) {
                tried.remove(endpoint);
                Objects.requireNonNull(queues.remove(endpoint)).release(0, Slot.NO_LATENCY);
            }
        }
    }

    private void reject(Admission reason) {
        cancel();
        forwarder.onNoSlot(slots.reject(reason));
    }

    void cancel() {
        leaveAllBut(Set.of());
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
