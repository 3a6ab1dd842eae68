package io.weir.node.limits;

import io.weir.node.limits.decide.CopyMessage;
import io.weir.node.limits.decide.LeaseMessage;
import io.weir.protocol.cluster.LimitCarry;
import io.weir.protocol.cluster.LimitMessage;
import org.apache.pekko.cluster.ddata.GCounter;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;

/** The protocol of a limit partition. */
sealed interface LimitPartitionCommand {
    /** A message from a node. */
    record Wire(LimitMessage message) implements LimitPartitionCommand {}

    /** A member's reply to a new owner's ping. */
    record PongReceived(LeaseMessage.Pong pong) implements LimitPartitionCommand {}

    /** A reply from a witness of slow buckets. */
    record CopyReply(String member, CopyMessage reply) implements LimitPartitionCommand {}

    record Counted(Replicator.UpdateResponse<GCounter> response) implements LimitPartitionCommand {}

    record Numbered(Replicator.GetResponse<GCounter> response) implements LimitPartitionCommand {}

    record Inherited(Replicator.GetResponse<LWWRegister<LimitCarry>> response) implements LimitPartitionCommand {}

    record HandedOver(Replicator.UpdateResponse<LWWRegister<LimitCarry>> response) implements LimitPartitionCommand {}

    /** Messages to self, except STOP, which comes from sharding. */
    enum Own implements LimitPartitionCommand {
        TICK,
        SWEEP,
        RETRY,
        STOP
    }
}
