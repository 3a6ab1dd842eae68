package io.weir.node.limits.decide.sim;

import io.weir.node.limits.decide.HandoverState;
import io.weir.node.limits.decide.LeaseMessage.Grant;
import io.weir.node.limits.decide.MemberMessage;
import io.weir.node.limits.decide.OwnerState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A mistake in the protocol, made from outside: what passes between the nodes is altered. Every hook is honest
 * unless a slip overrides it.
 */
interface Slip {
    Slip NONE = new Slip() {};

    /** What is found in place of the state of an owner that crashed. */
    default Optional<HandoverState> afterCrash(int partition, long incarnation) {
        return Optional.empty();
    }

    /** What a successor gets of the state that was handed over. */
    default HandoverState handedOver(HandoverState state) {
        return state;
    }

    /** As a message arrives at its node. */
    default MemberMessage arriving(MemberMessage message, long now) {
        return message;
    }

    /** What a node says instead of this, in this order. */
    default List<MemberMessage> saying(MemberMessage message) {
        return List.of(message);
    }

    /** The owner has granted this. */
    default void granted(OwnerSeat seat, String node, Grant grant) {}

    /** The owner has been told what the pings have brought. */
    default void fed(OwnerState owner, Collection<String> members, long now) {}

    /** Nobody minds incarnations, and nobody learns that it has been removed. */
    default boolean ignoresRemoval() {
        return false;
    }
}
