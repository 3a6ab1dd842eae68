package io.weir.protocol.cluster;

import org.apache.pekko.actor.typed.ActorRef;

/** A serialized message, which a core node passes on between two members that have no link. */
@SuppressWarnings("ArrayRecordComponent") // only transported
public record PassedMessage(ActorRef<Object> to, int serializer, String manifest, byte[] bytes)
        implements ClusterMessage {}
