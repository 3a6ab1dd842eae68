package io.weir.node.configuration;

import io.weir.protocol.cluster.ConfigWriterMessage;

/** The protocol of {@link ConfigWriter}. */
sealed interface WriterCommand {
    /** From an agent or a proposer. */
    record Wire(ConfigWriterMessage message) implements WriterCommand {}

    /** From this node. */
    enum Own implements WriterCommand {
        MEMBERS_CHANGED,
        /** Triggers a deadline check. */
        TICK
    }
}
