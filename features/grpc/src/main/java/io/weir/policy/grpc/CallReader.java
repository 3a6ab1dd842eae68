package io.weir.policy.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.weir.policy.grpc.BindingReader.MethodBinding;
import io.weir.policy.grpc.InvalidFieldException.InputLocation;
import io.weir.policy.grpc.decide.BindingTable.Found;
import io.weir.policy.grpc.decide.HttpRuleTemplate;
import io.weir.protocol.http.value.PercentEncoding;
import io.weir.protocol.http.value.QueryParameter;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** Builds a method's input message from an HTTP request: body, then path, then query. Immutable. */
final class CallReader {
    private final MessageReader messages;

    CallReader(MessageReader messages) {
        this.messages = messages;
    }

    sealed interface Body {}

    enum NoBody implements Body {
        NONE
    }

    record Json(JsonNode tree) implements Body {}

    /** For {@code google.api.HttpBody}. */
    record Raw(String contentType, byte[] bytes) implements Body {}

    /**
     * @param query the raw query
     * @throws InvalidFieldException with the location of the invalid value
     */
    Message read(Found<MethodBinding> found, String query, Body body) throws InvalidFieldException {
        MethodBinding binding = found.value();
        DynamicMessage.Builder message =
                DynamicMessage.newBuilder(binding.method().getInputType());
        body(message, binding, body);
        for (int i = 0; i < binding.variables().size(); i++) {
            variable(message, found, i);
        }
        query(message, binding, query);
        if (!message.isInitialized()) {
            throw new InvalidFieldException(
                    InputLocation.BODY, "lacks " + String.join(", ", message.findInitializationErrors()));
        }
        return message.build();
    }

    private void body(DynamicMessage.Builder message, MethodBinding binding, Body body) throws InvalidFieldException {
        Optional<FieldDescriptor> field = binding.body();
        Descriptor type = message.getDescriptorForType();
        switch (body) {
            case Json json
            when binding.bodyIsAll() -> message.mergeFrom(messages.read(type, json.tree(), InputLocation.BODY));
            case Json json
            when field.isPresent() -> messages.set(message, field.get(), json.tree(), InputLocation.BODY);
            case Raw raw when binding.bodyIsAll() -> message.mergeFrom(httpBody(type, raw));
            case Raw raw
            when field.isPresent() ->
                message.setField(field.get(), httpBody(field.get().getMessageType(), raw));
            case NoBody _, Json _, Raw _ -> {}
        }
    }

    /** {@code content_type} is 1, {@code data} 2. */
    private static Message httpBody(Descriptor type, Raw raw) {
        return DynamicMessage.newBuilder(type)
                .setField(type.findFieldByNumber(1), raw.contentType())
                .setField(type.findFieldByNumber(2), ByteString.copyFrom(raw.bytes()))
                .build();
    }

    /** Path variables override the body. */
    private static void variable(DynamicMessage.Builder message, Found<MethodBinding> found, int index)
            throws InvalidFieldException {
        HttpRuleTemplate.Variable variable = found.template().variables().get(index);
        InputLocation at = InputLocation.parameter("path", variable.field());
        String sent = found.variable(index);
        // Encoded slashes must stay distinguishable from segment separators.
        String kept = variable.spansSegments() ? sent.replace("%2F", "%252F").replace("%2f", "%252f") : sent;
        String text = decoded(kept, at, false);
        ProtoFieldPath path = found.value().variables().get(index);
        path.put(message, Scalars.ofText(path.last(), text, at), at);
    }

    private static String decoded(String text, InputLocation at, boolean plus) throws InvalidFieldException {
        String decoded = PercentEncoding.decode(text, plus);
        if (decoded == null) {
            throw new InvalidFieldException(at, "is not correctly encoded");
        }
        return decoded;
    }

    private void query(DynamicMessage.Builder message, MethodBinding binding, String query)
            throws InvalidFieldException {
        Set<ProtoFieldPath> seen = new HashSet<>();
        for (QueryParameter pair : QueryParameter.in(query)) {
            if (!pair.isEmpty()) {
                String name = decoded(pair.name(), InputLocation.parameter("query", ""), true);
                parameter(message, binding, name, pair.value(), seen);
            }
        }
    }

    private void parameter(
            DynamicMessage.Builder message, MethodBinding binding, String name, String sent, Set<ProtoFieldPath> seen)
            throws InvalidFieldException {
        InputLocation at = InputLocation.parameter("query", name);
        ProtoFieldPath path = binding.bodyIsAll()
                ? null
                : ProtoFieldPath.find(messages.names(), message.getDescriptorForType(), name);
        if (path == null) {
            if (!messages.ignoresUnknown()) {
                throw new InvalidFieldException(
                        at, binding.bodyIsAll() ? "belongs in the body" : "is not a field of the method");
            }
            return;
        }
        for (ProtoFieldPath variable : binding.variables()) {
            if (path.isWithin(variable)) {
                throw new InvalidFieldException(at, "is already set by the path");
            }
        }
        if (binding.body().isPresent()
                && path.fields().getFirst().equals(binding.body().get())) {
            throw new InvalidFieldException(at, "is already set by the body");
        }
        if (!seen.add(path) && !path.last().isRepeated()) {
            throw new InvalidFieldException(at, "appears twice");
        }
        path.put(message, value(path.last(), decoded(sent, at, true), at), at);
    }

    private Object value(FieldDescriptor field, String text, InputLocation at) throws InvalidFieldException {
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            return Scalars.ofText(field, text, at);
        }
        WellKnownType kind = field.isMapField() ? WellKnownType.NONE : WellKnownType.of(field.getMessageType());
        if (kind == WellKnownType.WRAPPER) {
            FieldDescriptor inner = field.getMessageType().findFieldByNumber(1);
            return DynamicMessage.newBuilder(field.getMessageType())
                    .setField(inner, Scalars.ofText(inner, text, at))
                    .build();
        }
        if (kind == WellKnownType.FIELD_MASK && text.indexOf('_') >= 0) {
            // Like the name of a parameter, a mask may use the names of the .proto file.
            String camelCase = WellKnownType.MaskText.text(List.of(text));
            return messages.read(field.getMessageType(), StringNode.valueOf(camelCase == null ? text : camelCase), at);
        }
        if (!kind.isText()) {
            throw new InvalidFieldException(at, "is not a single value");
        }
        return messages.read(field.getMessageType(), StringNode.valueOf(text), at);
    }
}
