package io.weir.node.control.session;

import io.weir.protocol.cluster.SessionMessage;
import org.apache.pekko.actor.typed.receptionist.Receptionist;

/** The protocol of a session partition. */
sealed interface SessionPartitionCommand {
    /** A message from a node. */
    record Wire(SessionMessage message) implements SessionPartitionCommand {}

    /** The session agents of all nodes. */
    record Desks(Receptionist.Listing listing) implements SessionPartitionCommand {}

    /** No other node confirmed its copy in time. */
    record NotRemembered(long number) implements SessionPartitionCommand {}

    /** Messages to self. */
    enum Own implements SessionPartitionCommand {
        RECALL_OVER,
        SWEEP,
        STOP
    }
}
