package io.weir.node.state;

/** One loop's in-flight counts. Confined to that loop. */
public interface LoopLoad {
    /** This loop's in-flight exchanges at the endpoint. */
    int inFlight(EndpointStatus endpoint);
}
