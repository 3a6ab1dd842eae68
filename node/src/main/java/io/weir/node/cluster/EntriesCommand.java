package io.weir.node.cluster;

import io.weir.protocol.cluster.EntryMessage;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;

/** The protocol of {@link EntriesSubscriber}. */
sealed interface EntriesCommand {
    record Wire(EntryMessage message) implements EntriesCommand {}

    record Changed(Replicator.SubscribeResponse<LWWMap<String, String>> response) implements EntriesCommand {}

    /** @param look the number of the full read that this result belongs to */
    record Found(int look, int shard, Replicator.GetResponse<LWWMap<String, String>> response)
            implements EntriesCommand {}

    /** Another node's reply to a digest comparison. */
    record Compared(EntryMessage.Compared reply) implements EntriesCommand {}

    enum Own implements EntriesCommand {
        MEMBERS_CHANGED,
        READ_ON,
        /** The digest comparison timed out. */
        COMPARED_LATE,
        /** Rereads everything after an absence. */
        READ_AGAIN
    }
}
