package io.weir.policy.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.weir.policy.grpc.InvalidFieldException.InputLocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A path to a possibly nested field.
 *
 * @param fields at least one; all but the last are singular messages
 */
record ProtoFieldPath(List<FieldDescriptor> fields) {
    ProtoFieldPath {
        fields = List.copyOf(fields);
    }

    /** Resolves a dotted path of JSON or proto names; null if there is no such field. */
    static @Nullable ProtoFieldPath find(FieldNames known, Descriptor type, String path) {
        List<FieldDescriptor> fields = new ArrayList<>();
        Descriptor at = type;
        for (String name : path.split("\\.", -1)) {
            FieldDescriptor field = at == null ? null : known.find(at, name);
            if (field == null) {
                return null;
            }
            fields.add(field);
            boolean inner = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isRepeated();
            at = inner ? field.getMessageType() : null;
        }
        return new ProtoFieldPath(fields);
    }

    FieldDescriptor last() {
        return fields.getLast();
    }

    /** Whether this is {@code other}, or lies within it. */
    boolean isWithin(ProtoFieldPath other) {
        int length = other.fields.size();
        return fields.size() >= length && fields.subList(0, length).equals(other.fields);
    }

    /** Sets the field, or appends to it if it is repeated. */
    void put(Message.Builder message, Object value, InputLocation at) throws InvalidFieldException {
        Message.Builder inner = message;
        for (FieldDescriptor field : fields.subList(0, fields.size() - 1)) {
            excludes(inner, field, at);
            inner = inner.getFieldBuilder(field);
        }
        FieldDescriptor field = last();
        if (field.isRepeated()) {
            inner.addRepeatedField(field, value);
        } else {
            excludes(inner, field, at);
            inner.setField(field, value);
        }
    }

    /** Throws if another field of the same oneof is set. */
    private static void excludes(Message.Builder message, FieldDescriptor field, InputLocation at)
            throws InvalidFieldException {
        OneofDescriptor oneOf = field.getRealContainingOneof();
        if (oneOf != null && message.hasOneof(oneOf) && !message.hasField(field)) {
            throw new InvalidFieldException(at, "excludes another field of " + oneOf.getName());
        }
    }

    /** Indexes fields by JSON name and proto name; Protobuf would need a linear scan for the former. Thread-safe. */
    static final class FieldNames {
        private final Map<Descriptor, Map<String, FieldDescriptor>> types = new ConcurrentHashMap<>();

        /** Null when the type has no such field. */
        @Nullable
        FieldDescriptor find(Descriptor type, String name) {
            return types.computeIfAbsent(type, FieldNames::names).get(name);
        }

        /** A proto name takes precedence over another field's JSON name. */
        private static Map<String, FieldDescriptor> names(Descriptor type) {
            Map<String, FieldDescriptor> names = new HashMap<>();
            type.getFields().forEach(field -> names.put(field.getJsonName(), field));
            type.getFields().forEach(field -> names.put(field.getName(), field));
            return names;
        }
    }
}
