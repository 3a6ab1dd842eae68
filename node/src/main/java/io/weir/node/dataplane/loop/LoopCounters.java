package io.weir.node.dataplane.loop;

import io.weir.node.state.EndpointObservations.EndpointObservation;
import io.weir.node.state.EndpointObservations.LoopLoad;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** In-flight, success and failure counts per endpoint. Confined to one loop. */
public final class LoopCounters implements LoopLoad {
    private @Nullable EndpointStatus[] endpoints = new EndpointStatus[0];
    private int[] inFlight = new int[0];
    private long[] successes = new long[0];
    private long[] failures = new long[0];
    private int[] consecutiveFailures = new int[0];
    private Runnable listener = () -> {};
    private boolean changed;

    /** The listener is called now, and at the first change of the requests in flight after each {@link #collect}. */
    public void onChange(Runnable next) {
        listener = next;
        next.run();
    }

    private void addInFlight(int slot, int delta) {
        inFlight[slot] += delta;
        if (!changed) {
            changed = true;
            listener.run();
        }
    }

    @Override
    public int inFlight(EndpointStatus endpoint) {
        int slot = endpoint.slot();
        return slot < inFlight.length ? inFlight[slot] : 0;
    }

    public void begun(EndpointStatus endpoint) {
        int slot = endpoint.slot();
        if (slot >= inFlight.length) {
            grow(slot);
        }
        endpoints[slot] = endpoint;
        addInFlight(slot, 1);
    }

    /** Ends an exchange without an outcome, as when the client disconnects. */
    public void ended(EndpointStatus endpoint) {
        addInFlight(endpoint.slot(), -1);
    }

    /** Records a success for a tunnel, which stays in flight. */
    public void tunnelOpened(EndpointStatus endpoint) {
        int slot = endpoint.slot();
        successes[slot]++;
        consecutiveFailures[slot] = 0;
    }

    public void succeeded(EndpointStatus endpoint) {
        ended(endpoint);
        countSuccess(endpoint);
    }

    /** Records a success while the connection stays in flight. */
    public void countSuccess(EndpointStatus endpoint) {
        int slot = endpoint.slot();
        successes[slot]++;
        consecutiveFailures[slot] = 0;
    }

    /** Calls {@code ejected} each time the consecutive failures reach the upstream's threshold. */
    public void failed(EndpointPlan endpoint, int maxInARow, Consumer<EndpointStatus> ejected) {
        int slot = endpoint.status().slot();
        addInFlight(slot, -1);
        failures[slot]++;
        consecutiveFailures[slot]++;
        if (maxInARow > 0 && consecutiveFailures[slot] % maxInARow == 0) {
            ejected.accept(endpoint.status());
        }
    }

    private void grow(int slot) {
        int size = Math.max(16, Integer.highestOneBit(slot + 1) * 2);
        endpoints = Arrays.copyOf(endpoints, size);
        inFlight = Arrays.copyOf(inFlight, size);
        successes = Arrays.copyOf(successes, size);
        failures = Arrays.copyOf(failures, size);
        consecutiveFailures = Arrays.copyOf(consecutiveFailures, size);
    }

    /** Adds each endpoint's counts to {@code sink} and resets successes and failures. */
    public void collect(List<EndpointObservation> sink) {
        changed = false;
        for (int slot = 0; slot < endpoints.length; slot++) {
            EndpointStatus endpoint = endpoints[slot];
            if (endpoint != null) {
                sink.add(new EndpointObservation(
                        endpoint, inFlight[slot], successes[slot], failures[slot], consecutiveFailures[slot]));
                successes[slot] = 0;
                failures[slot] = 0;
            }
        }
    }
}
