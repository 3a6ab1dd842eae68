package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Messages to each node's session service. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = SessionDeskMessage.Recall.class, name = "recall"),
    @JsonSubTypes.Type(value = SessionDeskMessage.Remember.class, name = "remember"),
    @JsonSubTypes.Type(value = SessionDeskMessage.Lookup.class, name = "lookup"),
    @JsonSubTypes.Type(value = SessionDeskMessage.Used.class, name = "used"),
    @JsonSubTypes.Type(value = SessionDeskMessage.Hosts.class, name = "hosts")
})
public sealed interface SessionDeskMessage extends ClusterMessage {
    /** A new owner requests the node's cached assignments for the partition. */
    record Recall(int partition, ActorRef<SessionMessage> owner) implements SessionDeskMessage {}

    /**
     * Announces the current assignment.
     *
     * @param owner receives {@link SessionMessage.Remembered} with {@code number}
     */
    record Remember(SessionMessage.Session session, long number, ActorRef<SessionMessage> owner)
            implements SessionDeskMessage {}

    /**
     * Requests the copy of a core node, because the owner is late.
     *
     * @param proposed the node keeps this if it has no copy; without it, there is no reply then
     */
    record Lookup(
            String upstream,
            String key,
            SessionMessage.@Nullable Session proposed,
            ActorRef<SessionMessage.Assigned> replyTo)
            implements SessionDeskMessage {}

    /**
     * The assignments that a node has used recently, of all partitions that it expects on this core node.
     *
     * @param desk gets {@link Hosts}, and is notified of outdated assignments
     */
    record Used(List<SessionMessage.Session> sessions, ActorRef<SessionDeskMessage> desk)
            implements SessionDeskMessage {}

    /** The partitions whose owners run on the node of {@code desk}. */
    record Hosts(List<Integer> partitions, ActorRef<SessionDeskMessage> desk) implements SessionDeskMessage {}

    record Owned(long count, List<SessionMessage.Session> sessions) implements ClusterMessage {}
}
