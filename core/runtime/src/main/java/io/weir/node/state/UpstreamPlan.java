package io.weir.node.state;

import io.weir.config.model.RequestKey;
import io.weir.config.model.Upstream;
import io.weir.policy.api.Filter;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A compiled upstream. Its endpoints change without a new revision when names get other addresses. Thread-safe. */
public final class UpstreamPlan {
    /** All cookies, because the session cookie only names the endpoint. */
    private static final RequestKey COOKIES = new RequestKey(RequestKey.Kind.HEADER, "Cookie");

    private final int id;
    private final String name;
    private final Upstream model;
    private final Supplier<EndpointPlan[]> source;

    private final @Nullable KeyReader affinity;
    private final boolean findsOutliers;
    private final boolean reducesShares;
    private final UpstreamAdmission admission;
    private final @Nullable UpstreamCredentials credentials;
    private final LongAdder unanswered = new LongAdder();
    private volatile EndpointPlan[] endpoints;

    public UpstreamPlan(int id, String name, Upstream model, EndpointPlan[] endpoints) {
        this(id, name, model, () -> endpoints, _ -> Filter.Outcome.CONTINUE, null);
    }

    /** @param source returns the same array until the endpoints change */
    public UpstreamPlan(
            int id,
            String name,
            Upstream model,
            Supplier<EndpointPlan[]> source,
            UpstreamAdmission admission,
            @Nullable UpstreamCredentials credentials) {
        this.credentials = credentials;
        this.admission = admission;
        this.id = id;
        this.name = name;
        this.model = model;
        this.source = source;
        this.endpoints = source.get();
        affinity = model.sticky()
                .map(sticky -> sticky instanceof Upstream.Sticky.Learned learned ? learned.key() : COOKIES)
                .or(model.balance()::key)
                .map(key -> KeyReader.of(key, new byte[0]))
                .orElse(null);
        findsOutliers = model.health().outliers().isPresent();
        reducesShares = findsOutliers
                || model.balance().looksAtLoad()
                || !model.balance().slowStart().isZero();
    }

    /** Reads what binds a client's requests to one endpoint; null if nothing does. */
    public @Nullable KeyReader affinity() {
        return affinity;
    }

    public boolean findsOutliers() {
        return findsOutliers;
    }

    /** Whether a healthy endpoint may get less than its weight. */
    public boolean reducesShares() {
        return reducesShares;
    }

    /** Small, and different from those of the other upstreams of its revision. */
    public int id() {
        return id;
    }

    public String name() {
        return name;
    }

    public Upstream model() {
        return model;
    }

    /** Counts the requests of split routes that are waiting for a response head. */
    public LongAdder unanswered() {
        return unanswered;
    }

    public UpstreamAdmission admission() {
        return admission;
    }

    public @Nullable UpstreamCredentials credentials() {
        return credentials;
    }

    /** Never empty. A decision reads it once. */
    public EndpointPlan[] endpoints() {
        return endpoints;
    }

    /** The endpoints that this node's region relies on: those of no other region, or all if there are none. Not for requests. */
    public List<EndpointPlan> nearest() {
        EndpointPlan[] all = endpoints;
        List<EndpointPlan> near =
                Arrays.stream(all).filter(plan -> !plan.origin().far()).toList();
        return near.isEmpty() ? List.of(all) : near;
    }

    /** The endpoint's bit in a mask of excluded endpoints; 0 if it is gone. */
    public long bit(EndpointPlan endpoint) {
        EndpointPlan[] all = endpoints;
        for (int i = 0; i < all.length; i++) {
            if (all[i].status().equals(endpoint.status())) {
                return 1L << i;
            }
        }
        return 0;
    }

    /** Whether {@code failed} is in another region, or there is a later priority or region to fail over to. */
    public boolean failsOverFrom(EndpointPlan failed) {
        for (EndpointPlan other : endpoints()) {
            if (other.origin().tier() > failed.origin().tier()) {
                return true;
            }
        }
        return failed.origin().far();
    }

    synchronized void refresh() {
        endpoints = source.get();
    }
}
