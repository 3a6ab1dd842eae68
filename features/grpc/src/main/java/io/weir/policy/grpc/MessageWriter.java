package io.weir.policy.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.weir.policy.grpc.DescriptorFiles.TypeTable;
import io.weir.policy.grpc.WellKnownType.MaskText;
import io.weir.policy.grpc.WellKnownType.ProtoTimes;
import io.weir.protocol.json.JsonFactories;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;

/** Writes messages as JSON (Protobuf JSON mapping): lower camel case names, enums by name. Immutable. */
final class MessageWriter {
    private static final JsonFactory FACTORY = JsonFactories.builder()
            .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
            .build();

    /** The limits up to which double and float represent every integer. */
    private static final double EXACT = 1L << 53;

    private static final double EXACT_SINGLE = 1 << 24;

    private final WellKnownWriter wellKnown;
    private final boolean printsDefaults;

    MessageWriter(TypeTable types, boolean printsDefaults) {
        this.printsDefaults = printsDefaults;
        wellKnown = new WellKnownWriter(this, types);
    }

    /** A message has no JSON representation. Expected, so it carries no stack trace. */
    static final class UnrepresentableException extends IOException {
        private static final long serialVersionUID = 1L;

        UnrepresentableException(String message) {
            super(message);
        }

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }

    /** @throws UnrepresentableException when a value has no form in JSON */
    byte[] json(Message message) throws UnrepresentableException {
        return json(out -> write(out, message));
    }

    /**
     * Writes one field, or its default if unset.
     *
     * @throws UnrepresentableException if a value has no JSON representation
     */
    byte[] json(Message message, FieldDescriptor field) throws UnrepresentableException {
        return json(out -> {
            boolean missing = field.hasPresence() && !message.hasField(field);
            if (missing && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                out.writeNull();
            } else {
                field(out, field, message.getField(field));
            }
        });
    }

    interface Writing {
        void to(JsonGenerator out) throws UnrepresentableException;
    }

    static byte[] json(Writing writing) throws UnrepresentableException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {

            writing.to(out);
        } catch (JacksonException _) {
            throw new UnrepresentableException("cannot be written as JSON");
        }
        return bytes.toByteArray();
    }

    void write(JsonGenerator out, MessageOrBuilder message) throws UnrepresentableException {
        WellKnownType kind = WellKnownType.of(message.getDescriptorForType());
        if (kind == WellKnownType.NONE) {
            out.writeStartObject();
            members(out, message);
            out.writeEndObject();
        } else {
            wellKnown.write(kind, out, message);
        }
    }

    void members(JsonGenerator out, MessageOrBuilder message) throws UnrepresentableException {
        for (Map.Entry<FieldDescriptor, Object> field : printedFields(message).entrySet()) {
            // Extensions have no name that could be read again.
            if (!field.getKey().isExtension()) {
                out.writeName(field.getKey().getJsonName());
                field(out, field.getKey(), field.getValue());
            }
        }
    }

    /** Unset fields with presence are always omitted: a reader would take their default value as set. */
    private Map<FieldDescriptor, Object> printedFields(MessageOrBuilder message) {
        if (!printsDefaults) {
            return message.getAllFields();
        }
        Map<FieldDescriptor, Object> fields = new TreeMap<>(message.getAllFields());
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (!field.hasPresence()) {
                fields.putIfAbsent(field, message.getField(field));
            }
        }
        return fields;
    }

    void field(JsonGenerator out, FieldDescriptor field, Object value) throws UnrepresentableException {
        if (field.isMapField()) {
            out.writeStartObject();
            for (Object entry : (List<?>) value) {
                entry(out, (Message) entry);
            }
            out.writeEndObject();
        } else if (field.isRepeated()) {
            out.writeStartArray();
            for (Object item : (List<?>) value) {
                value(out, field, item);
            }
            out.writeEndArray();
        } else {
            value(out, field, value);
        }
    }

    private void entry(JsonGenerator out, Message entry) throws UnrepresentableException {
        FieldDescriptor key = entry.getDescriptorForType().findFieldByNumber(1);
        FieldDescriptor value = entry.getDescriptorForType().findFieldByNumber(2);
        out.writeName(name(key, entry.getField(key)));
        value(out, value, entry.getField(value));
    }

    private static String name(FieldDescriptor key, Object value) {
        return switch (key.getType()) {
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            default -> value.toString();
        };
    }

    void value(JsonGenerator out, FieldDescriptor field, Object value) throws UnrepresentableException {
        switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> out.writeNumber((Integer) value);
            case UINT32, FIXED32 -> out.writeNumber(Integer.toUnsignedLong((Integer) value));
            case INT64, SINT64, SFIXED64 -> out.writeString(value.toString());
            case UINT64, FIXED64 -> out.writeString(Long.toUnsignedString((Long) value));
            case BOOL -> out.writeBoolean((Boolean) value);
            case FLOAT, DOUBLE -> real(out, (Number) value);
            case STRING -> out.writeString((String) value);
            case BYTES -> out.writeString(Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
            case ENUM -> constant(out, (EnumValueDescriptor) value);
            case MESSAGE, GROUP -> write(out, (Message) value);
        }
    }

    /** Writes whole numbers without a fraction, as other implementations do. */
    private static void real(JsonGenerator out, Number number) throws UnrepresentableException {
        double value = number.doubleValue();
        double exact = number instanceof Float ? EXACT_SINGLE : EXACT;
        String special = Scalars.special(value);
        if (special != null) {
            out.writeString(special);
        } else if (value == Math.rint(value) && Math.abs(value) <= exact && !isMinusZero(value)) {
            out.writeNumber((long) value);
        } else if (number instanceof Float) {
            out.writeNumber(number.floatValue());
        } else {
            out.writeNumber(value);
        }
    }

    private static boolean isMinusZero(double value) {
        return value == 0 && 1 / value < 0;
    }

    private static void constant(JsonGenerator out, EnumValueDescriptor value) throws UnrepresentableException {
        if (value.getType().getFullName().equals(Scalars.NULL_VALUE)) {
            out.writeNull();
        } else if (value.getIndex() < 0) {
            out.writeNumber(value.getNumber()); // a value missing from the descriptor
        } else {
            out.writeString(value.getName());
        }
    }

    /** Writes the {@link WellKnownType} types. */
    private static final class WellKnownWriter {
        /** Protobuf's recursion limit restarts for each nested {@code Any}. */
        private static final int MAX_ANYS = 20;

        private final MessageWriter messages;
        private final TypeTable types;

        WellKnownWriter(MessageWriter messages, TypeTable types) {
            this.messages = messages;
            this.types = types;
        }

        void write(WellKnownType kind, JsonGenerator out, MessageOrBuilder message) throws UnrepresentableException {
            switch (kind) {
                case TIMESTAMP -> {
                    ProtoTimes.Moment moment = moment(message);
                    out.writeString(
                            good(moment.isTimestamp() ? ProtoTimes.timestamp(moment) : null, "a time out of range"));
                }
                case DURATION -> {
                    ProtoTimes.Moment moment = moment(message);
                    out.writeString(
                            good(moment.isDuration() ? ProtoTimes.duration(moment) : null, "a duration out of range"));
                }
                case FIELD_MASK ->
                    out.writeString(
                            good(MaskText.text(paths(message)), "a mask with a path that cannot be read again"));
                case WRAPPER -> messages.value(out, field(message, 1), value(message, 1));
                case STRUCT -> messages.field(out, field(message, 1), value(message, 1));
                case LIST_VALUE -> messages.field(out, field(message, 1), value(message, 1));
                case VALUE -> value(out, message);
                case ANY -> any(out, message);
                case NONE ->
                    throw new IllegalArgumentException(
                            "not well known: " + message.getDescriptorForType().getFullName());
            }
        }

        private static FieldDescriptor field(MessageOrBuilder message, int number) {
            return message.getDescriptorForType().findFieldByNumber(number);
        }

        private static Object value(MessageOrBuilder message, int number) {
            return message.getField(field(message, number));
        }

        private static String good(@Nullable String text, String otherwise) throws UnrepresentableException {
            if (text == null) {
                throw new UnrepresentableException("has " + otherwise);
            }
            return text;
        }

        private static ProtoTimes.Moment moment(MessageOrBuilder message) {
            return new ProtoTimes.Moment((Long) value(message, 1), (Integer) value(message, 2));
        }

        private static List<String> paths(MessageOrBuilder message) {
            return ((List<?>) value(message, 1))
                    .stream().map(String.class::cast).toList();
        }

        private void value(JsonGenerator out, MessageOrBuilder message) throws UnrepresentableException {
            Map<FieldDescriptor, Object> set = message.getAllFields();
            if (set.isEmpty()) {
                throw new UnrepresentableException("has an empty google.protobuf.Value");
            }
            Map.Entry<FieldDescriptor, Object> kind = set.entrySet().iterator().next();
            if (kind.getValue() instanceof Double number && !Double.isFinite(number)) {
                throw new UnrepresentableException("has a google.protobuf.Value that is not a JSON number");
            }
            messages.value(out, kind.getKey(), kind.getValue());
        }

        private void any(JsonGenerator out, MessageOrBuilder message) throws UnrepresentableException {
            String url = (String) value(message, 1);
            if (url.isEmpty()) {
                out.writeStartObject();
                out.writeEndObject();
                return;
            }
            Descriptor type = types.find(url);
            if (type == null) {
                throw new UnrepresentableException(
                        "has a google.protobuf.Any of a type that is not in the descriptors: " + url);
            }
            Message inner = parse(type, (ByteString) value(message, 2), url);
            int depth = depth(out);
            if (depth > MAX_ANYS) {
                throw new UnrepresentableException("has google.protobuf.Any nested too deeply");
            }
            out.writeStartObject(inner);
            out.writeStringProperty("@type", url);
            if (WellKnownType.of(type) == WellKnownType.NONE) {
                messages.members(out, inner);
            } else {
                out.writeName("value");
                messages.write(out, inner);
            }
            out.writeEndObject();
        }

        /** The number of enclosing {@code Any} objects. */
        private static int depth(JsonGenerator out) {
            int depth = 0;
            for (var at = out.streamWriteContext(); at != null; at = at.getParent()) {
                depth += at.currentValue() == null ? 0 : 1;
            }
            return depth;
        }

        private static Message parse(Descriptor type, ByteString bytes, String url) throws UnrepresentableException {
            try {
                return DynamicMessage.parseFrom(type, bytes);
            } catch (InvalidProtocolBufferException _) {
                throw new UnrepresentableException("has a google.protobuf.Any that is not a valid " + url);
            }
        }
    }
}
