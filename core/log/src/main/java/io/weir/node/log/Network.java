package io.weir.node.log;

import java.time.Duration;

/** Carries frames between nodes. It may lose, repeat and reorder them. */
public interface Network {
    /** The silence after which connections are replaced. Shorter outages lose no message, and TCP recovers from them in time. */
    Duration STALLED_AFTER = Duration.ofSeconds(10);

    /** This node's address. */
    String self();

    /** Never blocks. The address may be {@link #self}. */
    void send(String address, Frame frame);

    /** Replaces the connections to a node that has long been silent. Never blocks. */
    default void reconnect(String address) {}
}
