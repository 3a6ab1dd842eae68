package io.weir.node.control.limit;

import io.weir.node.decide.limit.LimitTimes;
import io.weir.node.decide.limit.Pulse;
import io.weir.protocol.cluster.LimitDeskMessage;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * State shared by a node's partitions and its limit agent. Thread-safe.
 *
 * @param self the member's unique address
 * @param desks the agents of all members, by name
 * @param pingSoon triggers an immediate ping
 */
record LimitNode(
        String self,
        LimitTimes times,
        Pulse pulse,
        OwnedPartitions owned,
        Map<String, ActorRef<LimitDeskMessage>> desks,
        Runnable pingSoon) {}
