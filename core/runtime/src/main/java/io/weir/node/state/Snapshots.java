package io.weir.node.state;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The current snapshot: written by the control plane on activation, read once per exchange. Thread-safe. */
public final class Snapshots {
    private final List<Consumer<Snapshot>> listeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<Snapshot>> endpointListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<InUse>> removalListeners = new CopyOnWriteArrayList<>();
    private final StalenessGuard freshness = new StalenessGuard();
    private final IsolationLimit isolation = new IsolationLimit();
    private final MaintenanceService.Switches maintenance;
    private volatile Snapshot current = Snapshot.EMPTY;

    /** Set after each activation. */
    public volatile FormerRoutes formerRoutes = FormerRoutes.NONE;

    public Snapshots() {
        this(new MaintenanceService.Switches());
    }

    public Snapshots(MaintenanceService.Switches maintenance) {
        this.maintenance = maintenance;
    }

    public Snapshot current() {
        return current;
    }

    public IsolationLimit isolation() {
        return isolation;
    }

    /** Whether the current snapshot may be out of date. */
    public StalenessGuard freshness() {
        return freshness;
    }

    /** {@code listener} is called with the current snapshot now and with each later one, on the activating thread. */
    public void onActivate(Consumer<Snapshot> listener) {
        listeners.add(listener);
        listener.accept(current);
    }

    /**
     * {@code listener} drops what it keeps for names that are no longer in use. It is called soon after revisions and endpoints have
     * changed, once for several changes, on a thread that may block. It gets what is left, and not what was removed, since a request of
     * an old revision may have added a name again.
     */
    public void onRemoval(Consumer<InUse> listener) {
        removalListeners.add(listener);
    }

    /**
     * Calls the listeners of {@link #onRemoval}.
     *
     * @param stored whether a consumer of this name is stored
     * @param again see {@link InUse#callAgain}
     */
    public void forgetRemoved(Predicate<String> stored, Runnable again) {
        InUse inUse = new InUse(current, stored, again);
        removalListeners.forEach(listener -> listener.accept(inUse));
    }

    /** They override the configuration and outlast its revisions. */
    public MaintenanceService.Switches maintenance() {
        return maintenance;
    }

    public void activate(Snapshot next) {
        Map<String, UpstreamPlan> before = current.upstreams();
        current = next;
        listeners.forEach(listener -> listener.accept(next));
        // Those that were live have followed their endpoints.
        refreshEndpoints(upstream -> !upstream.equals(before.get(upstream.name())));
    }

    /** Replaces the current snapshot by another compilation of the same revision. */
    public void replace(Snapshot recompiled) {
        current = recompiled;
        refreshEndpoints();
    }

    /** As {@link #onActivate}, and also when the addresses of endpoints have changed. */
    public synchronized void onEndpoints(Consumer<Snapshot> listener) {
        endpointListeners.add(listener);
        listener.accept(current);
    }

    /** Takes up the addresses that names have now. */
    public void refreshEndpoints() {
        refreshEndpoints(_ -> true);
    }

    /** The same, if only some upstreams can have changed. */
    public synchronized void refreshEndpoints(Predicate<UpstreamPlan> affected) {
        Snapshot now = current;
        now.upstreams().values().stream().filter(affected).forEach(UpstreamPlan::refresh);
        endpointListeners.forEach(listener -> listener.accept(now));
    }
}
