package io.weir.node.limits;

import io.weir.node.limits.decide.HandoverState;
import io.weir.protocol.cluster.LimitMessage;
import java.util.Optional;
import java.util.function.Consumer;

/** What the limit agent gets from its own node. */
sealed interface LimitAgentCommand {

    /**
     * Sharding has placed a partition here.
     *
     * @param carry what an earlier owner has handed over
     * @param begunNanos the previous owner had stopped by then, if it stopped in order
     */
    record Acquire(int partition, long incarnation, Optional<HandoverState> carry, long begunNanos)
            implements LimitAgentCommand {}

    /** @param released receives what the next owner may continue with */
    record Release(int partition, long incarnation, Consumer<Optional<HandoverState>> released)
            implements LimitAgentCommand {}

    /** A message that has come through sharding. */
    record Routed(LimitMessage message) implements LimitAgentCommand {}

    enum Own implements LimitAgentCommand {
        /** Event loops have queued work. */
        ATTEND,
        TICK,
        MEMBERS,
        /** The node is leaving and stops sending through sharding. */
        LEAVE
    }
}
