package io.weir.node.limits;

import io.weir.protocol.cluster.LimitDeskMessage;

/** The protocol of a node's limit agent. */
sealed interface LimitAgentCommand {
    /** A message from an owner or another agent. */
    record Wire(LimitDeskMessage message) implements LimitAgentCommand {}

    enum Own implements LimitAgentCommand {
        /** Event loops have queued work. */
        ATTEND,
        /** Resends lease requests and re-evaluates waiting requests. */
        TICK,
        PING,
        /** A new owner has started. */
        PING_SOON,
        SWEEP,
        /** Places partitions before they are needed. */
        PLACE,
        /** The node is leaving and stops sending to owners. */
        REST
    }
}
