package io.weir.node.balancing;

import io.weir.node.state.CookieSigner;

/** Creates one picker per event loop, so that balancing state is not shared. Thread-safe. */
public final class EndpointPickers {
    private final CookieSigner signer;
    private final String zone;

    /** @param zone of this node; empty: none */
    public EndpointPickers(CookieSigner signer, String zone) {
        this.zone = zone;
        this.signer = signer;
    }

    /** @param seed differs from loop to loop, so that they do not all begin with the first endpoint */
    public BalancingPicker forLoop(long seed) {
        return new BalancingPicker(signer, zone, seed, System::nanoTime);
    }
}
