package io.weir.node.limits.decide.sim;

import io.weir.node.limits.decide.HandoverState;
import io.weir.node.limits.decide.LeaseMessage.Return;
import io.weir.node.limits.decide.OwnerState;
import java.util.Optional;

/** One incarnation of the partition's owner, at the node where it lives. */
record OwnerSeat(World world, SimNode node, OwnerState state) {

    void start() {
        node.own(this);
        node.step(now -> node.limits().own(state, now));
    }

    void returned(Return back) {
        node.step(now -> node.limits().receive(back.node(), back, now));
    }

    /** In so many nanoseconds of this node's clock. */
    void later(long nanos, Runnable action) {
        world.scheduler().after(node.trueNanos(nanos), node, action);
    }

    /** Returns what it hands over. */
    Optional<HandoverState> stop() {
        node.own(null);
        Optional<HandoverState> carry = node.limits().release(state.partition(), state.incarnation(), node.now());
        node.attendSoon();
        return carry;
    }
}
