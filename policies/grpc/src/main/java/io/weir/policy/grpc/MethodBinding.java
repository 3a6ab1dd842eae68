package io.weir.policy.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import java.util.List;
import java.util.Optional;

/**
 * A compiled google.api.http rule. Immutable.
 *
 * @param variables the fields bound by the path, in template order
 * @param bodyIsAll the body is the whole message, and the query is ignored
 * @param body the field bound to the body
 * @param answer the response field to return; empty for the whole message
 */
record MethodBinding(
        MethodDescriptor method,
        List<FieldPath> variables,
        boolean bodyIsAll,
        Optional<FieldDescriptor> body,
        Optional<FieldDescriptor> answer) {
    private static final String RAW = "google.api.HttpBody";

    MethodBinding {
        variables = List.copyOf(variables);
    }

    /** The method's gRPC path. */
    String target() {
        return '/' + method.getService().getFullName() + '/' + method.getName();
    }

    boolean takesBody() {
        return bodyIsAll || body.isPresent();
    }

    /** Whether the request body is a {@code google.api.HttpBody} rather than JSON. */
    boolean takesRaw() {
        return bodyIsAll && method.getInputType().getFullName().equals(RAW) || body.isPresent() && isRaw(body.get());
    }

    /** Whether the response is a {@code google.api.HttpBody} rather than JSON. */
    boolean answersRaw() {
        return answer.isPresent()
                ? isRaw(answer.get())
                : method.getOutputType().getFullName().equals(RAW);
    }

    private static boolean isRaw(FieldDescriptor field) {
        return !field.isRepeated()
                && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                && field.getMessageType().getFullName().equals(RAW);
    }
}
