package io.weir.node.log;

import io.microraft.RaftEndpoint;

/**
 * One admission of a node to the log. A node that was removed, or has lost its disk, gets a new id.
 *
 * @param name of the node at that time
 */
record VoterId(String id, String name) implements RaftEndpoint {
    @Override
    @com.fasterxml.jackson.annotation.JsonProperty("id")
    public Object getId() {
        return id;
    }
}
