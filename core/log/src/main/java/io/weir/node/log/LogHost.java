package io.weir.node.log;

import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The node around a {@link LogServer}. Called on the loop; must not block. */
public interface LogHost {
    String name();

    Peer.Presence presence();

    /** The addresses of the seeds or discovered nodes. */
    List<String> contacts();

    /** The core nodes in this node's cluster of actor systems: their addresses, by uid. */
    Map<Long, String> members();

    /** Whether one of the {@link #contacts} is an edge node, which names the voters to a node that asks. */
    default boolean hasEdgeContact() {
        return false;
    }

    /** The id of the cluster in which this node remembers other core nodes, apart from its log; empty if there is none. */
    default String rememberedCluster() {
        return "";
    }

    /** Of a member or a voter; empty without regions. */
    default String regionOf(String node) {
        return "";
    }

    /** To the farthest region; 0 without regions. */
    default long roundTripMillis() {
        return 0;
    }

    /** Whether edge nodes get this node's state although it hears no leader. */
    default boolean servesRegionAlone() {
        return false;
    }

    /** A short text on what a log has, by which an operator can tell it from that of another cluster. May read some rows. */
    default String summarize(Function<String, Map<String, String>> sets, Function<String, Table> tables) {
        return "";
    }

    /** This voter gives up its state. What the node has taken from it may be wrong, and gets no changes until the repair has ended. */
    void distrust();

    /** The state of this voter is about to change. */
    default void before(Upcoming change) {}

    void changed(LogStatus status);
}
