package io.weir.node.state;

import io.weir.config.model.Upstream;
import io.weir.protocol.hash.Rendezvous;
import org.jspecify.annotations.Nullable;

/** Decides which endpoints may get a request: by health, priority, region and zone. */
public final class Eligibility {
    private Eligibility() {}

    /**
     * Whether so few endpoints are healthy that the health checks are probably at fault, and all are used. With several
     * priorities or {@code first}, that is only assumed when none is healthy: a standby is there for the failure of all others.
     * A healthy endpoint of another region is such a standby. An unhealthy one may only be out of reach, and counts only if this
     * region has none.
     */
    public static boolean panic(UpstreamPlan upstream) {
        EndpointPlan[] endpoints = upstream.endpoints();
        int serving = 0;
        int usable = 0;
        int farDown = 0;
        boolean skipsNew = skipsNew(endpoints);
        boolean tiered = upstream.model().balance().kind() == Upstream.Balance.Kind.FIRST;
        for (EndpointPlan endpoint : endpoints) {
            tiered |= endpoint.origin().priority() != endpoints[0].origin().priority();
            if (endpoint.isServing() && !(skipsNew && endpoint.isNew())) {
                serving++;
                if (endpoint.status().usable()) {
                    usable++;
                    tiered |= endpoint.origin().far();
                } else if (endpoint.origin().far()) {
                    farDown++;
                }
            }
        }
        serving -= farDown < serving ? farDown : 0;
        return (!tiered || usable == 0)
                && (long) usable * 100
                        < (long) serving * upstream.model().health().panicPercent();
    }

    /** Endpoints without a passed probe get no traffic, and do not count towards panic, while another is healthy. */
    private static boolean skipsNew(EndpointPlan[] endpoints) {
        for (EndpointPlan endpoint : endpoints) {
            if (!endpoint.isNew() && endpoint.isServing() && endpoint.status().usable()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isAvailable(
            EndpointPlan[] endpoints, int index, long excluded, boolean panic, boolean skipsNew) {
        return !isExcluded(excluded, index)
                && !(skipsNew && endpoints[index].isNew())
                && endpoints[index].isServing()
                && (panic || endpoints[index].status().usable());
    }

    private static boolean isExcluded(long mask, int index) {
        return (mask >>> index & 1) != 0; // Java shifts by index % 64, as BalancingPicker specifies
    }

    /** The first {@link EndpointPlan.Origin#tier} with an available endpoint. */
    private static int tier(EndpointPlan[] endpoints, long excluded, boolean panic, boolean skipsNew) {
        int first = Integer.MAX_VALUE;
        for (int i = 0; i < endpoints.length && first > 0; i++) {
            if (isAvailable(endpoints, i, excluded, panic, skipsNew)) {
                first = Math.min(first, endpoints[i].origin().tier());
            }
        }
        return first;
    }

    /**
     * Sets the weights of the endpoints that may be picked, and 0 for the others.
     *
     * @param zone preferred while at least half of its weight is available; empty: none
     */
    public static void weigh(EndpointPlan[] endpoints, long excluded, boolean panic, String zone, int[] weights) {
        boolean skipsNew = skipsNew(endpoints);
        int tier = tier(endpoints, excluded, panic, skipsNew);
        if (tier == Integer.MAX_VALUE) {
            weighLastResort(endpoints, excluded, weights);
            return;
        }
        long inZone = 0;
        long availableInZone = 0;
        for (int i = 0; i < endpoints.length; i++) {
            EndpointPlan.Origin origin = endpoints[i].origin();
            boolean due = origin.tier() == tier && !(skipsNew && endpoints[i].isNew());
            weights[i] = due && isAvailable(endpoints, i, excluded, panic, skipsNew) ? endpoints[i].weight() : 0;
            if (due && !zone.isEmpty() && !origin.far() && zone.equals(origin.zone())) {
                inZone += endpoints[i].weight();
                availableInZone += weights[i];
            }
        }
        if (!panic && availableInZone > 0 && availableInZone * 2 >= inZone) {
            for (int i = 0; i < endpoints.length; i++) {
                weights[i] = zone.equals(endpoints[i].origin().zone()) ? weights[i] : 0;
            }
        }
    }

    /** Without probes, only a request finds out that the other regions are out of reach. It then returns to the ejected endpoints. */
    private static void weighLastResort(EndpointPlan[] endpoints, long excluded, int[] weights) {
        boolean failedFar = false;
        for (int i = 0; i < endpoints.length; i++) {
            failedFar |= isExcluded(excluded, i) && endpoints[i].origin().far() && endpoints[i].probe() == null;
        }
        for (int i = 0; i < endpoints.length; i++) {
            boolean due = failedFar && !endpoints[i].origin().far() && isAvailable(endpoints, i, excluded, true, false);
            weights[i] = due ? endpoints[i].weight() : 0;
        }
    }

    /**
     * The endpoint of a session, if it is healthy and no endpoint of an earlier priority is. It may be new to this node: the node
     * that began the session can have seen a probe pass earlier.
     */
    public static @Nullable EndpointPlan ofSession(EndpointPlan[] endpoints, String id, long excluded, boolean panic) {
        for (int i = 0; i < endpoints.length; i++) {
            EndpointPlan endpoint = endpoints[i];
            if (endpoint.isCalled(id)) {
                boolean skipsNew = skipsNew(endpoints);
                int tier = tier(endpoints, excluded, panic, skipsNew);
                // A healthy endpoint keeps its session in whichever region the client arrives.
                boolean serves = !isExcluded(excluded, i)
                        && (endpoint.status().usable()
                                || panic
                                        && !(skipsNew && endpoint.isNew())
                                        && endpoint.origin().tier() <= tier)
                        && endpoint.origin().priority() <= tier / 2;
                return serves ? endpoint : null;
            }
        }
        return null;
    }

    /**
     * The endpoint for a session that no node can choose for all, as when it has lost its own. It is the same on all nodes that have the
     * same endpoints available. Null if there is none.
     */
    public static @Nullable EndpointPlan byHash(UpstreamPlan upstream, long session, long excluded) {
        EndpointPlan[] endpoints = upstream.endpoints();
        int[] weights = new int[endpoints.length];
        weigh(endpoints, excluded, panic(upstream), "", weights);
        boolean takesFirst = upstream.model().balance().kind() == Upstream.Balance.Kind.FIRST;
        EndpointPlan best = null;
        double bestScore = 0;
        for (int i = 0; i < endpoints.length; i++) {
            if (weights[i] > 0) {
                long rank = Rendezvous.rank(Rendezvous.hash(endpoints[i].id()), session);
                double score = takesFirst ? 0 : Rendezvous.weighted(rank, weights[i]);
                if (best == null || score > bestScore) {
                    best = endpoints[i];
                    bestScore = score;
                }
            }
        }
        return best;
    }

    /** Whether a session stays with its endpoint. */
    public static boolean keepsSession(UpstreamPlan upstream, String id) {
        boolean panic = panic(upstream);
        EndpointPlan endpoint = ofSession(upstream.endpoints(), id, 0, panic);
        return endpoint != null && (panic || !endpoint.status().movesSessions());
    }
}
