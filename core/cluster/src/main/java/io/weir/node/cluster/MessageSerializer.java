package io.weir.node.cluster;

import io.weir.node.support.CborFormat;
import io.weir.protocol.cluster.ClusterMessage;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.io.NotSerializableException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.module.SimpleModule;

/**
 * Serializes each {@link ClusterMessage}. Its identifier, manifests and bytes are those of Pekko's serializer {@code jackson-cbor},
 * which would bring a second version of Jackson into each node. Thread-safe.
 */
public final class MessageSerializer extends SerializerWithStringManifest {
    private static final int IDENTIFIER = 33;
    private static final DataFormat FORMAT = new DataFormat(CborFormat.builder()
            .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS, DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .addModule(new SimpleModule()
                    .addSerializer(ActorRef.class, new RefWriter())
                    .addDeserializer(ActorRef.class, new RefReader())));

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public String manifest(Object message) {
        return message.getClass().getName();
    }

    @Override
    public byte[] toBinary(Object message) {
        return FORMAT.bytes(message);
    }

    /** After this exception, Pekko drops the message and keeps the connection. */
    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
        try {
            Class<?> type = Class.forName(manifest, false, ClusterMessage.class.getClassLoader());
            return FORMAT.read(bytes, type.asSubclass(ClusterMessage.class));
        } catch (ClassNotFoundException | ClassCastException | IOException _) {
            throw new NotSerializableException(manifest); // the cause may quote a secret
        }
    }

    /** That of the actor system which sends or receives the message. */
    private static ActorRefResolver resolver() {
        return ActorRefResolver.get(
                Adapter.toTyped(Serialization.getCurrentTransportInformation().system()));
    }

    private static final class RefWriter extends ValueSerializer<Object> {
        @Override
        public void serialize(Object actor, JsonGenerator out, SerializationContext others) {
            out.writeString(resolver().toSerializationFormat((ActorRef<?>) actor));
        }
    }

    private static final class RefReader extends ValueDeserializer<ActorRef<?>> {
        @Override
        public ActorRef<?> deserialize(JsonParser in, DeserializationContext others) {
            return resolver().resolveActorRef(in.getString());
        }
    }
}
