package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import org.apache.pekko.actor.typed.ActorRef;

/** Calls between nodes whose replies can exceed a frame. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = CallMessage.Call.class, name = "call"),
    @JsonSubTypes.Type(value = CallMessage.Next.class, name = "next")
})
@SuppressWarnings("ArrayRecordComponent") // only transported
public sealed interface CallMessage extends ClusterMessage {

    /** @param body CBOR */
    record Call(String topic, byte[] body, ActorRef<Part> replyTo) implements CallMessage {}

    /** Requests the part of a reply that starts at {@code offset}. */
    record Next(long reply, int offset, ActorRef<Part> replyTo) implements CallMessage {}

    /** @param length of the whole reply; negative if the call has failed */
    record Part(long reply, int length, byte[] bytes) implements ClusterMessage {}
}
