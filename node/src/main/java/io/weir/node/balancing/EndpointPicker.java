package io.weir.node.balancing;

import io.weir.node.state.CookieSigner;
import io.weir.node.state.CoreContext;
import io.weir.node.state.EndpointObservations.LoopLoad;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.UpstreamPlan;
import org.jspecify.annotations.Nullable;

/** Chooses the endpoint of an attempt. Confined to one event loop (see {@link EndpointPickers}); never blocks. */
public interface EndpointPicker {
    /**
     * The endpoint of the exchange's session while it can be used, else the balancer's choice; null when no endpoint can
     * be used. Calls {@link CoreContext#setSessionCookie} when a cookie session begins or moves.
     *
     * @param excludedMask bit {@code i % 64} is set when endpoint {@code i} failed in this exchange. In an upstream of
     *     more than 64 endpoints each failure excludes all that share its bit
     * @param random uniformly drawn from all ints
     */
    @Nullable
    EndpointPlan pick(UpstreamPlan upstream, CoreContext exchange, LoopLoad load, long excludedMask, int random);

    /**
     * Picks the endpoint of a TCP connection, using only the balancer.
     *
     * @param client its address, 4 or 16 bytes
     */
    @Nullable
    EndpointPlan pickFor(UpstreamPlan upstream, byte[] client, LoopLoad load, long excludedMask, int random);

    /** Creates one picker per event loop, so that balancing state is not shared. Thread-safe. */
    final class EndpointPickers {
        private final CookieSigner signer;
        private final String zone;

        /** @param zone of this node; empty: none */
        public EndpointPickers(CookieSigner signer, String zone) {
            this.zone = zone;
            this.signer = signer;
        }

        /** @param seed differs from loop to loop, so that they do not all begin with the first endpoint */
        public EndpointPicker forLoop(long seed) {
            return new BalancingPicker(signer, zone, seed);
        }
    }
}
