package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/** Requests a node's usage statistics for API versions. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes(@JsonSubTypes.Type(value = TrafficMessage.Ask.class, name = "ask"))
public sealed interface TrafficMessage extends ClusterMessage {
    record Ask(ActorRef<Told> replyTo) implements TrafficMessage {}

    /**
     * @param sinceMillis the start of counting, in epoch milliseconds
     * @param callers a bounded list
     */
    record Told(long sinceMillis, List<Caller> callers) implements ClusterMessage {}

    /**
     * One caller of a version.
     *
     * @param version {@code api/version}
     * @param kind {@code consumer}, {@code network} or {@code other}
     * @param hour requests in the last hour
     * @param day requests in the last 24 hours
     * @param total requests since counting began
     * @param seenMillis the last request, in epoch milliseconds
     */
    record Caller(String version, String kind, String name, long hour, long day, long total, long seenMillis) {}
}
