package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import org.apache.pekko.actor.typed.ActorRef;

/** Messages for cluster-wide replay detection of signed requests. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
    @JsonSubTypes.Type(value = ReplayMessage.Show.class, name = "show"),
    @JsonSubTypes.Type(value = ReplayMessage.Voted.class, name = "voted")
})
public sealed interface ReplayMessage extends ClusterMessage {
    /**
     * Announces a request; the reply is {@link Voted}.
     *
     * @param high with {@code low}, its fingerprint
     * @param created its creation time in Unix seconds, by a clock that may be {@code latest} ahead
     * @param until the end of its retention, in Unix seconds
     * @param ballot the sender's correlation id
     */
    record Show(
            long high, long low, long created, long latest, long until, long ballot, ActorRef<ReplayMessage> replyTo)
            implements ReplayMessage {}

    /** @param vote the request is new, already seen or undeterminable, or the node's table is full */
    record Voted(long ballot, Vote vote) implements ReplayMessage {}

    enum Vote {
        FIRST,
        AGAIN,
        ABSTAINS,
        FULL
    }
}
