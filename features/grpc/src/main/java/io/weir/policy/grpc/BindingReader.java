package io.weir.policy.grpc;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.weir.policy.grpc.DescriptorFiles.InvalidDescriptorsException;
import io.weir.policy.grpc.ProtoFieldPath.FieldNames;
import io.weir.policy.grpc.decide.BindingTable;
import io.weir.policy.grpc.decide.HttpRuleTemplate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compiles the google.api.http rules of service methods and rejects invalid ones. Single use. */
final class BindingReader {
    private static final String ALL = "*";

    private final BindingTable.Builder<MethodBinding> table = new BindingTable.Builder<>();
    private boolean any;

    private BindingReader() {}

    /** @param services fully qualified names; methods without a rule are skipped */
    static BindingTable<MethodBinding> read(DescriptorFiles files, List<String> services)
            throws InvalidDescriptorsException {
        BindingReader reader = new BindingReader();
        for (String name : services) {
            ServiceDescriptor service = files.service(name);
            if (service == null) {
                throw new InvalidDescriptorsException(
                        "has no service " + name + "; it has " + String.join(", ", files.services()));
            }
            reader.any = false;
            for (MethodDescriptor method : service.getMethods()) {
                reader.method(method);
            }
            if (!reader.any) {
                throw new InvalidDescriptorsException("has no method with google.api.http in " + name);
            }
        }
        return reader.table.build();
    }

    private void method(MethodDescriptor method) throws InvalidDescriptorsException {
        if (!method.getOptions().hasExtension(AnnotationsProto.http)) {
            return;
        }
        any = true;
        HttpRule rule = method.getOptions().getExtension(AnnotationsProto.http);
        rule(method, rule);
        for (HttpRule additional : rule.getAdditionalBindingsList()) {
            if (additional.getAdditionalBindingsCount() > 0) {
                throw bad(method, "has additional_bindings within additional_bindings");
            }
            rule(method, additional);
        }
    }

    private void rule(MethodDescriptor method, HttpRule rule) throws InvalidDescriptorsException {
        String verb = switch (rule.getPatternCase()) {
            case GET, PUT, POST, DELETE, PATCH -> rule.getPatternCase().name();
            case CUSTOM -> rule.getCustom().getKind();
            case PATTERN_NOT_SET -> throw bad(method, "has a rule without a path");
        };
        String path = switch (rule.getPatternCase()) {
            case GET -> rule.getGet();
            case PUT -> rule.getPut();
            case POST -> rule.getPost();
            case DELETE -> rule.getDelete();
            case PATCH -> rule.getPatch();
            default -> rule.getCustom().getPath();
        };
        if (verb.isEmpty()) {
            throw bad(method, "has a custom rule without a kind");
        }
        HttpRuleTemplate template = template(method, path);
        MethodBinding other = table.add(verb, template, binding(method, rule, template));
        if (other != null) {
            throw bad(
                    method,
                    "has " + verb + ' ' + path + ", which is also "
                            + other.method().getFullName());
        }
    }

    private static HttpRuleTemplate template(MethodDescriptor method, String path) throws InvalidDescriptorsException {
        try {
            return HttpRuleTemplate.parse(path);
        } catch (HttpRuleTemplate.Malformed e) {
            throw bad(method, "has an invalid path: " + e.getMessage());
        }
    }

    private static MethodBinding binding(MethodDescriptor method, HttpRule rule, HttpRuleTemplate template)
            throws InvalidDescriptorsException {
        List<ProtoFieldPath> variables = new ArrayList<>();
        for (HttpRuleTemplate.Variable variable : template.variables()) {
            variables.add(variable(method, variable.field()));
        }
        boolean all = rule.getBody().equals(ALL);
        Optional<FieldDescriptor> body = all || rule.getBody().isEmpty()
                ? Optional.empty()
                : Optional.of(body(method, rule.getBody(), variables));
        Optional<FieldDescriptor> response = rule.getResponseBody().isEmpty()
                ? Optional.empty()
                : Optional.of(field(method, method.getOutputType(), rule.getResponseBody(), "response_body"));
        return new MethodBinding(method, variables, all, body, response);
    }

    private static ProtoFieldPath variable(MethodDescriptor method, String names) throws InvalidDescriptorsException {
        ProtoFieldPath path = ProtoFieldPath.find(new FieldNames(), method.getInputType(), names);
        if (path == null) {
            throw bad(
                    method,
                    "has {" + names + "}, which is not a field of "
                            + method.getInputType().getFullName());
        }
        FieldDescriptor field = path.last();
        if (field.isRepeated() || field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            throw bad(method, "has {" + names + "}, which is not a single value");
        }
        return path;
    }

    private static FieldDescriptor body(MethodDescriptor method, String name, List<ProtoFieldPath> variables)
            throws InvalidDescriptorsException {
        FieldDescriptor body = field(method, method.getInputType(), name, "body");
        ProtoFieldPath path = new ProtoFieldPath(List.of(body));
        if (variables.contains(path)) {
            throw bad(method, "has " + name + " in its path and as its body");
        }
        return body;
    }

    private static FieldDescriptor field(MethodDescriptor method, Descriptor type, String name, String what)
            throws InvalidDescriptorsException {
        FieldDescriptor field = type.findFieldByName(name);
        if (field == null) {
            throw bad(method, "has the " + what + " \"" + name + "\", which is not a field of " + type.getFullName());
        }
        return field;
    }

    private static InvalidDescriptorsException bad(MethodDescriptor method, String why) {
        return new InvalidDescriptorsException("method " + method.getFullName() + ' ' + why);
    }

    /**
     * A compiled google.api.http rule. Immutable.
     *
     * @param variables the fields bound by the path, in template order
     * @param bodyIsAll the body is the whole message, and the query is ignored
     * @param body the field bound to the body
     * @param response the response field to return; empty for the whole message
     */
    record MethodBinding(
            MethodDescriptor method,
            List<ProtoFieldPath> variables,
            boolean bodyIsAll,
            Optional<FieldDescriptor> body,
            Optional<FieldDescriptor> response) {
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
            return bodyIsAll && method.getInputType().getFullName().equals(RAW)
                    || body.isPresent() && isRaw(body.get());
        }

        /** Whether the response is a {@code google.api.HttpBody} rather than JSON. */
        boolean returnsRaw() {
            return response.isPresent()
                    ? isRaw(response.get())
                    : method.getOutputType().getFullName().equals(RAW);
        }

        private static boolean isRaw(FieldDescriptor field) {
            return !field.isRepeated()
                    && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && field.getMessageType().getFullName().equals(RAW);
        }
    }
}
