package io.weir.node.state;

import io.weir.config.model.Upstream;
import java.util.function.Supplier;

/** A compiled upstream. Its endpoints change without a new revision when names get other addresses. Thread-safe. */
public final class UpstreamPlan {
    private final int id;
    private final String name;
    private final Upstream model;
    private final Supplier<EndpointPlan[]> source;

    private volatile EndpointPlan[] endpoints;

    public UpstreamPlan(int id, String name, Upstream model, EndpointPlan[] endpoints) {
        this(id, name, model, () -> endpoints);
    }

    /** @param source returns the same array until the endpoints change */
    public UpstreamPlan(int id, String name, Upstream model, Supplier<EndpointPlan[]> source) {
        this.id = id;
        this.name = name;
        this.model = model;
        this.source = source;
        this.endpoints = source.get();
    }

    /** Dense, from 0. */
    public int id() {
        return id;
    }

    public String name() {
        return name;
    }

    public Upstream model() {
        return model;
    }

    /** Never empty. A decision reads it once. */
    public EndpointPlan[] endpoints() {
        return endpoints;
    }

    /** The endpoint's bit in a mask of excluded endpoints; 0 if it is gone. */
    public long bit(EndpointPlan endpoint) {
        EndpointPlan[] all = endpoints;
        for (int i = 0; i < all.length; i++) {
            if (all[i].status().slot() == endpoint.status().slot()) {
                return 1L << i;
            }
        }
        return 0;
    }

    synchronized void refresh() {
        endpoints = source.get();
    }
}
