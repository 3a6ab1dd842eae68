package io.weir.node.control.replay;

import io.weir.node.state.Replays;
import io.weir.protocol.cluster.ReplayMessage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.receptionist.Receptionist;

/** The protocol of the replay agent. */
sealed interface ReplayCommand {
    /** A request of this node. */
    record Show(Replays.Mark mark, Executor loop, Consumer<Replays.Seen> then) implements ReplayCommand {}

    /** A message from another node. */
    record Wire(ReplayMessage message) implements ReplayCommand {}

    /** The replay agents of all nodes. */
    record Desks(Receptionist.Listing listing) implements ReplayCommand {}

    /** Messages to self. */
    enum Own implements ReplayCommand {
        LOOK_AT_TIME,
        FORGET
    }
}
