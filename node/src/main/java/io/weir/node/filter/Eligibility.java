package io.weir.node.filter;

import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.UpstreamPlan;

/** Decides which endpoints are eligible. */
final class Eligibility {
    private Eligibility() {}

    /** Whether usable endpoints are below the panic threshold, where the health checks are probably at fault. */
    static boolean panic(UpstreamPlan upstream) {
        int serving = 0;
        int usable = 0;
        for (EndpointPlan endpoint : upstream.endpoints()) {
            EndpointStatus status = endpoint.status();
            if (endpoint.weight() > 0 && !status.draining()) {
                serving++;
                if (status.usable()) {
                    usable++;
                }
            }
        }
        return (long) usable * 100 < (long) serving * upstream.model().health().panicPercent();
    }

    /** The index of the endpoint with this id, or -1. */
    static int indexOf(UpstreamPlan upstream, String id) {
        EndpointPlan[] endpoints = upstream.endpoints();
        for (int i = 0; i < endpoints.length; i++) {
            if (endpoints[i].id().equals(id)) {
                return i;
            }
        }
        return -1;
    }

    /** Whether the endpoint exists, is usable and is not being drained of its sessions. */
    static boolean keepsSession(UpstreamPlan upstream, String id) {
        int index = indexOf(upstream, id);
        if (index < 0) {
            return false;
        }
        EndpointStatus status = upstream.endpoints()[index].status();
        return status.usable() && !status.movesSessions() || panic(upstream);
    }
}
