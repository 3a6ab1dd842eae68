package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import org.apache.pekko.actor.typed.ActorRef;

/** Messages between seeds before a cluster exists.  */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes(@JsonSubTypes.Type(value = SeedMessage.Ask.class, name = "ask"))
public sealed interface SeedMessage extends ClusterMessage {
    /** @param candidate {@code host:port} of the node that proposes to form the cluster; empty for a status query */
    record Ask(String candidate, ActorRef<Reply> replyTo) implements SeedMessage {}

    /**
     * @param seed the sender's {@code host:port}
     * @param member whether it is in a cluster
     * @param candidate its vote; empty if none was requested or it voted for another
     */
    record Reply(String seed, boolean member, String candidate) implements ClusterMessage {}
}
