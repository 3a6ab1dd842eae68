package io.weir.policy.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.weir.policy.grpc.DescriptorFiles.TypeTable;
import io.weir.policy.grpc.InvalidFieldException.InputLocation;
import io.weir.policy.grpc.ProtoFieldPath.FieldNames;
import io.weir.policy.grpc.WellKnownType.MaskText;
import io.weir.policy.grpc.WellKnownType.ProtoTimes;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Strictly parses JSON into messages (Protobuf JSON mapping). Recurses to the depth of the JSON. Immutable. */
final class MessageReader {

    private final WellKnownReader wellKnown;
    private final FieldNames names = new FieldNames();
    private final boolean ignoresUnknown;

    /** @param ignoresUnknown skips unknown members instead of rejecting them */
    MessageReader(TypeTable types, boolean ignoresUnknown) {
        this.wellKnown = new WellKnownReader(this, types);
        this.ignoresUnknown = ignoresUnknown;
    }

    boolean ignoresUnknown() {
        return ignoresUnknown;
    }

    FieldNames names() {
        return names;
    }

    Message read(Descriptor type, JsonNode json, InputLocation at) throws InvalidFieldException {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        WellKnownType kind = WellKnownType.of(type);
        if (kind == WellKnownType.NONE) {
            members(message, json, at, "");
        } else {
            wellKnown.read(kind, message, json, at);
        }
        return message.buildPartial();
    }

    /** @param except a member to skip; empty for none */
    void members(Message.Builder message, JsonNode json, InputLocation at, String except) throws InvalidFieldException {
        if (!json.isObject()) {
            throw new InvalidFieldException(at, "is not an object");
        }
        for (Map.Entry<String, JsonNode> member : json.properties()) {
            if (!except.isEmpty() && member.getKey().equals(except)) {
                continue;
            }
            InputLocation place = at.member(member.getKey());
            FieldDescriptor field = names.find(message.getDescriptorForType(), member.getKey());
            if (field != null) {
                once(field, member.getKey(), json, place);
                set(message, field, member.getValue(), place);
            } else if (!ignoresUnknown) {
                throw new InvalidFieldException(
                        place,
                        "is not a field of " + message.getDescriptorForType().getFullName());
            }
        }
    }

    /** Rejects a field given under both its names, which parsers resolve differently. */
    private static void once(FieldDescriptor field, String name, JsonNode json, InputLocation at)
            throws InvalidFieldException {
        if (!name.equals(field.getJsonName()) && json.has(field.getJsonName())) {
            throw new InvalidFieldException(at, "appears twice, also as " + field.getJsonName());
        }
    }

    /** Allows only one field of a oneof. */
    void set(Message.Builder message, FieldDescriptor field, JsonNode json, InputLocation at)
            throws InvalidFieldException {
        if (json.isNull() && !takesNull(field)) {
            return;
        }
        var oneOf = field.getRealContainingOneof();
        if (oneOf != null && message.hasOneof(oneOf)) {
            throw new InvalidFieldException(at, "excludes another field of " + oneOf.getName());
        }
        if (field.isMapField()) {
            entries(message, field, json, at);
        } else if (field.isRepeated()) {
            items(message, field, json, at);
        } else {
            message.setField(field, value(field, json, at));
        }
    }

    private static boolean takesNull(FieldDescriptor field) {
        if (field.isRepeated()) {
            return false;
        }
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                ? WellKnownType.of(field.getMessageType()) == WellKnownType.VALUE
                : isNullValue(field);
    }

    private static boolean isNullValue(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.ENUM
                && field.getEnumType().getFullName().equals(Scalars.NULL_VALUE);
    }

    private void items(Message.Builder message, FieldDescriptor field, JsonNode json, InputLocation at)
            throws InvalidFieldException {
        if (!json.isArray()) {
            throw new InvalidFieldException(at, "is not an array");
        }
        int index = 0;
        for (JsonNode item : json) {
            message.addRepeatedField(field, value(field, item, at.item(index++)));
        }
    }

    private void entries(Message.Builder message, FieldDescriptor field, JsonNode json, InputLocation at)
            throws InvalidFieldException {
        if (!json.isObject()) {
            throw new InvalidFieldException(at, "is not an object");
        }
        Descriptor entry = field.getMessageType();
        FieldDescriptor key = entry.findFieldByNumber(1);
        FieldDescriptor value = entry.findFieldByNumber(2);
        for (Map.Entry<String, JsonNode> member : json.properties()) {
            InputLocation place = at.member(member.getKey());
            message.addRepeatedField(
                    field,
                    DynamicMessage.newBuilder(entry)
                            .setField(key, Scalars.ofText(key, member.getKey(), place))
                            .setField(value, value(value, member.getValue(), place))
                            .buildPartial());
        }
    }

    /** Parses a single value or one element of a repeated field. */
    Object value(FieldDescriptor field, JsonNode json, InputLocation at) throws InvalidFieldException {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            if (json.isNull() && WellKnownType.of(field.getMessageType()) != WellKnownType.VALUE) {
                throw new InvalidFieldException(at, "is null");
            }
            return read(field.getMessageType(), json, at);
        }
        if (json.isNull() && isNullValue(field)) {
            EnumDescriptor type = field.getEnumType();
            return type.findValueByNumberCreatingIfUnknown(0);
        }
        return Scalars.ofJson(field, json, at);
    }

    /** Parses the {@link WellKnownType} types. Field numbers are from google/protobuf. */
    private static final class WellKnownReader {
        private static final String TYPE = "@type";
        private static final String VALUE = "value";

        private final MessageReader messages;
        private final TypeTable types;

        WellKnownReader(MessageReader messages, TypeTable types) {
            this.messages = messages;
            this.types = types;
        }

        void read(WellKnownType kind, DynamicMessage.Builder message, JsonNode json, InputLocation at)
                throws InvalidFieldException {
            switch (kind) {
                case TIMESTAMP ->
                    moment(message, ProtoTimes.timestamp(Scalars.text(json, at)), at, "is not an RFC 3339 timestamp");
                case DURATION ->
                    moment(message, ProtoTimes.duration(Scalars.text(json, at)), at, "is not a duration such as 1.5s");
                case FIELD_MASK -> mask(message, json, at);
                case WRAPPER -> {
                    FieldDescriptor value = field(message, 1);
                    message.setField(value, messages.value(value, json, at));
                }
                case STRUCT -> {
                    if (!json.isObject()) {
                        throw new InvalidFieldException(at, "is not an object");
                    }
                    messages.set(message, field(message, 1), json, at);
                }
                case LIST_VALUE -> {
                    if (!json.isArray()) {
                        throw new InvalidFieldException(at, "is not an array");
                    }
                    messages.set(message, field(message, 1), json, at);
                }
                case VALUE -> value(message, json, at);
                case ANY -> any(message, json, at);
                case NONE ->
                    throw new IllegalArgumentException(
                            "not well known: " + message.getDescriptorForType().getFullName());
            }
        }

        private static FieldDescriptor field(Message.Builder message, int number) {
            return message.getDescriptorForType().findFieldByNumber(number);
        }

        private static void moment(
                Message.Builder message, ProtoTimes.@Nullable Moment moment, InputLocation at, String otherwise)
                throws InvalidFieldException {
            if (moment == null) {
                throw new InvalidFieldException(at, otherwise);
            }
            message.setField(field(message, 1), moment.seconds());
            message.setField(field(message, 2), moment.nanos());
        }

        private static void mask(Message.Builder message, JsonNode json, InputLocation at)
                throws InvalidFieldException {
            List<String> paths = MaskText.paths(Scalars.text(json, at));
            if (paths == null) {
                throw new InvalidFieldException(at, "is not a list of fields such as a,b.cD");
            }
            for (String path : paths) {
                message.addRepeatedField(field(message, 1), path);
            }
        }

        /** Field numbers of {@code kind}: null 1, number 2, string 3, bool 4, struct 5, list 6. */
        private void value(Message.Builder message, JsonNode json, InputLocation at) throws InvalidFieldException {
            int number = switch (json.getNodeType()) {
                case NULL -> 1;
                case NUMBER -> 2;
                case STRING -> 3;
                case BOOLEAN -> 4;
                case OBJECT -> 5;
                default -> 6;
            };
            FieldDescriptor kind = field(message, number);
            message.setField(kind, messages.value(kind, json, at));
        }

        private void any(Message.Builder message, JsonNode json, InputLocation at) throws InvalidFieldException {
            if (json.isObject() && json.isEmpty()) {
                return;
            }
            JsonNode url = json.path(TYPE);
            Descriptor type = url.isString() ? types.find(url.stringValue()) : null;
            if (type == null) {
                throw new InvalidFieldException(at.member(TYPE), "does not name a known type");
            }
            Message value =
                    WellKnownType.of(type) == WellKnownType.NONE ? fields(type, json, at) : inner(type, json, at);
            message.setField(field(message, 1), url.stringValue());
            message.setField(field(message, 2), value.toByteString());
        }

        private Message fields(Descriptor type, JsonNode json, InputLocation at) throws InvalidFieldException {
            DynamicMessage.Builder value = DynamicMessage.newBuilder(type);
            messages.members(value, json, at, TYPE);
            return value.buildPartial();
        }

        private Message inner(Descriptor type, JsonNode json, InputLocation at) throws InvalidFieldException {
            JsonNode value = json.get(VALUE);
            if (value == null || json.size() != 2 && !messages.ignoresUnknown()) {
                throw new InvalidFieldException(at, "is not @type and value");
            }
            return messages.read(type, value, at.member(VALUE));
        }
    }
}
