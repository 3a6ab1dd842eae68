package io.weir.node.limits.decide.sim;

import io.weir.node.limits.decide.LeaseMessage;
import io.weir.node.limits.decide.LeaseMessage.Ask;
import io.weir.node.limits.decide.LeaseMessage.Grant;
import io.weir.node.limits.decide.LimitTimes;
import io.weir.node.limits.decide.MemberHeartbeats;
import io.weir.node.limits.decide.OwnerState;
import java.util.Collection;
import java.util.List;

/**
 * A mistake in the protocol, made from outside: what passes between messages and books is altered. Every hook is honest
 * unless a slip overrides it.
 */
interface Slip {
    Slip NONE = new Slip() {};

    /** The owner that follows one that crashed. */
    default OwnerState recovered(
            int partition, long incarnation, String self, Collection<String> members, LimitTimes times, long now) {
        return OwnerState.recover(partition, incarnation, self, members, times, now);
    }

    /** As an answer arrives at its node. */
    default Grant arriving(Grant grant, long now) {
        return grant;
    }

    /** As an answer to a ping arrives at the node of the owner. */
    default MemberHeartbeats.Reply arriving(MemberHeartbeats.Reply reply) {
        return reply;
    }

    /** What a node says instead of this, in this order. */
    default List<LeaseMessage> saying(LeaseMessage message) {
        return List.of(message);
    }

    /** The owner has granted this. */
    default void granted(OwnerSeat seat, Ask ask, Grant grant) {}

    /** The owner has been told what the pings have brought. */
    default void fed(OwnerState owner, Collection<String> members, long now) {}

    /** Nobody minds incarnations, and nobody learns that it has been removed. */
    default boolean ignoresRemoval() {
        return false;
    }
}
