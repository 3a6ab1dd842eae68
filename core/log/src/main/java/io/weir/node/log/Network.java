package io.weir.node.log;

/** Carries frames between nodes. It may lose, repeat and reorder them. */
public interface Network {
    /** This node's address. */
    String self();

    /** Never blocks. The address may be {@link #self}. */
    void send(String address, Frame frame);

    /** Replaces the connections to a node that has long been silent. Never blocks. */
    default void reconnect(String address) {}
}
