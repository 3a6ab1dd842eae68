package io.weir.policy.validate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.config.json.JsonEncoding;
import io.weir.config.json.JsonLimits;
import io.weir.policy.validate.BodyCheckRunner.BodyCheck;
import io.weir.policy.validate.ContractErrors.SchemaException;
import io.weir.policy.validate.JsonValidationFilter.JsonCheck;
import io.weir.policy.validate.OpenApiParameter.TextValue;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.value.Charsets;
import io.weir.protocol.http.value.MediaType;
import io.weir.protocol.http.value.PercentEncoding;
import io.weir.protocol.http.value.QueryParameter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads an operation's request body description. */
final class ContentReader {
    private ContentReader() {}

    /**
     * A media type before its schema is compiled.
     *
     * @param schema its pointer; null if such bodies are not inspected
     */
    private record MediaKind(String type, Form form, @Nullable String schema) {}

    private enum Form {
        JSON,
        FORM,
        ANY
    }

    /** A request body description before its schemas are compiled. */
    record Draft(boolean required, List<MediaKind> kinds) {
        /** Accepts every body, and none. */
        static final Draft ANY = new Draft(false, List.of(new MediaKind("*/*", Form.ANY, null)));

        List<String> schemas() {
            List<String> schemas = new ArrayList<>();
            for (MediaKind kind : kinds) {
                if (kind.schema() != null) {
                    schemas.add(kind.schema());
                }
            }
            return schemas;
        }

        BodyContent compile(JsonNode document, SchemaCompiler compiler, JsonLimits limits, ContractErrors faults) {
            FormReader forms = new FormReader(document);
            List<BodyContent.Kind> compiled = new ArrayList<>();
            for (MediaKind kind : kinds) {
                String at = kind.schema();
                BodySchema schema = at == null ? null : compiler.at(at);
                BodyCheck check = null;
                if (kind.form() == Form.JSON) {
                    check = new JsonCheck(limits, schema);
                } else if (kind.form() == Form.FORM && at != null && schema != null) {
                    Map<String, FormCheck.Member> members = new HashMap<>();
                    if (faults.tolerate(() -> forms.collect(at, members))) {
                        check = new FormCheck(members, schema, limits, StandardCharsets.UTF_8);
                    } else {
                        faults.unchecked(at, "is a form with such a field");
                    }
                }
                compiled.add(new BodyContent.Kind(kind.type(), check));
            }
            return new BodyContent(required, compiled);
        }
    }

    static Draft read(ContractTree tree, ContractTree.Place operation, List<String> unchecked, ContractErrors faults) {
        if (!operation.node().has("requestBody")) {
            return new Draft(false, List.of());
        }
        try {
            ContractTree.Place body = tree.follow(Pointers.child(operation.pointer(), "requestBody"));
            String pointer = Pointers.child(body.pointer(), "content");
            if (!(body.node().get("content") instanceof ObjectNode content) || content.isEmpty()) {
                throw new SchemaException(pointer, "names no media type");
            }
            List<MediaKind> kinds = new ArrayList<>();
            for (Map.Entry<String, JsonNode> one : content.properties()) {
                kinds.add(kind(tree, one.getKey(), Pointers.child(pointer, one.getKey()), unchecked, faults));
            }
            return new Draft(body.node().path("required").asBoolean(), withJsonOfRanges(kinds));
        } catch (SchemaException e) {
            faults.unchecked(e);
            return Draft.ANY;
        }
    }

    /** The schema of a range such as <code>*&#47;*</code> applies to JSON. An earlier, explicit entry wins. */
    private static List<MediaKind> withJsonOfRanges(List<MediaKind> kinds) {
        List<MediaKind> all = new ArrayList<>(kinds);
        kinds.stream()
                .filter(kind -> kind.form() == Form.ANY && kind.schema() != null)
                .forEach(range -> all.add(new MediaKind("application/json", Form.JSON, range.schema())));
        return all;
    }

    private static MediaKind kind(
            ContractTree tree, String name, String pointer, List<String> unchecked, ContractErrors faults)
            throws SchemaException {
        MediaType type = MediaType.parse(name.toLowerCase(Locale.ROOT));
        if (type == null) {
            throw new SchemaException(pointer, "is not a media type");
        }
        ContractTree.Place place = tree.follow(pointer);
        JsonNode schema = place.node().get("schema");
        String at = Pointers.child(place.pointer(), "schema");
        MediaKind any = new MediaKind(type.essence(), Form.ANY, null);
        if (unchecked.contains(type.essence())) {
            return any;
        }
        if (type.isJson() && !type.essence().endsWith("/*")) {
            return new MediaKind(type.essence(), Form.JSON, schema == null ? null : at);
        }
        if (schema == null || !type.isForm() && acceptsAnyBytes(schema)) {
            return any;
        }
        if (type.isForm() && place.node().path("encoding").isEmpty()) {
            return new MediaKind(type.essence(), Form.FORM, at);
        }
        if (type.essence().matches("(\\*|application)/\\*")) {
            faults.warn(at, "is checked only for application/json");
            return new MediaKind(type.essence(), Form.ANY, at);
        }
        faults.unchecked(at, type.isForm() ? "is a form with an encoding" : "describes " + type.essence());
        return any;
    }

    /** Whether the schema accepts any bytes: OpenAPI describes raw content as an unconstrained {@code type: string}. */
    private static boolean acceptsAnyBytes(JsonNode schema) {
        if (schema.isBoolean()) {
            return schema.booleanValue();
        }
        for (var names = schema.fieldNames(); names.hasNext(); ) {
            String name = names.next();
            boolean annotation = List.of(
                            "format",
                            "description",
                            "title",
                            "example",
                            "examples",
                            "contentMediaType",
                            "contentEncoding",
                            "default")
                    .contains(name);
            if (!annotation
                    && !(name.equals("type") && schema.get("type").asText().equals("string"))) {
                return false;
            }
        }
        return true;
    }

    /** Determines the types of form fields. Runs after {@link SchemaChecker}. */
    private static final class FormReader {
        private static final Set<String> PLAIN = Set.of("string", "number", "integer", "boolean");

        private final JsonNode document;
        private final SchemaTypes types;

        FormReader(JsonNode document) {
            this.document = document;
            types = new SchemaTypes(document);
        }

        /** @throws SchemaException at a member that a form cannot have */
        void collect(String pointer, Map<String, FormCheck.Member> members) throws SchemaException {
            if (!(Pointers.find(document, pointer) instanceof ObjectNode schema)) {
                return;
            }
            if (schema.has("$ref")) {
                collect(schema.get("$ref").asText().substring(1), members);
            }
            if (SchemaTypes.isNullable(schema)) {
                collect(Pointers.child(pointer, "else"), members);
            }
            for (int i = 0; i < schema.path("allOf").size(); i++) {
                collect(Pointers.child(Pointers.child(pointer, "allOf"), i), members);
            }
            String properties = Pointers.child(pointer, "properties");
            for (Iterator<String> names = schema.path("properties").fieldNames(); names.hasNext(); ) {
                String name = names.next();
                members.put(name, member(Pointers.child(properties, name)));
            }
        }

        private FormCheck.Member member(String pointer) throws SchemaException {
            Set<String> own = types.of(pointer);
            boolean array = own.contains("array");
            Set<String> plain = new TreeSet<>(array ? types.of(types.items(pointer)) : own);
            plain.remove("null");
            if (array && own.size() > 1 || plain.size() != 1 || !PLAIN.containsAll(plain)) {
                throw new SchemaException(
                        pointer, "has the types " + own + ", which are not supported for form fields");
            }
            return new FormCheck.Member(array, plain);
        }
    }

    /**
     * Validates a form ({@code application/x-www-form-urlencoded}) as an object of typed members.
     *
     * @param members by name; undeclared fields are strings
     */
    private record FormCheck(Map<String, Member> members, BodySchema schema, JsonLimits limits, Charset charset)
            implements BodyCheck {
        private static final Member TEXT = new Member(false, Set.of("string"));
        private static final Problem BROKEN =
                ValidationProblems.BAD_BODY.withDetail("The form is not correctly encoded");
        private static final Problem JSON = ValidationProblems.BAD_BODY.withDetail(JsonEncoding.SENT_AS_FORM);
        private static final Problem TOO_LARGE = ValidationProblems.BAD_BODY.withDetail("The form exceeds the limits");

        /**
         * A form field.
         *
         * @param array whether it may repeat
         * @param types of its value or items
         */
        record Member(boolean array, Set<String> types) {}

        @Override
        public BodyCheck inCharsetOf(MediaType type) {
            return type.isUtf8()
                    ? this
                    : new FormCheck(members, schema, limits, Objects.requireNonNull(Charsets.ofForm(type.charset())));
        }

        @Override
        public @Nullable Problem check(byte[] body, long maxSteps) {
            ObjectNode form = JsonNodeFactory.instance.objectNode();
            String text = new String(body, StandardCharsets.ISO_8859_1);
            if (JsonEncoding.isSentAsForm(text)) {
                return JSON;
            }
            for (QueryParameter field : QueryParameter.in(text)) {
                Problem problem = field.isEmpty() ? null : add(form, field);
                if (problem != null) {
                    return problem;
                }
            }
            return JsonCheck.validate(form, schema, maxSteps);
        }

        private @Nullable Problem add(ObjectNode form, QueryParameter field) {
            String name = PercentEncoding.decodeField(field.name(), charset);
            String value = PercentEncoding.decodeField(field.value(), charset);
            if (name == null || value == null) {
                return BROKEN;
            }
            boolean large = name.length() > limits.name() || value.length() > limits.string();
            if (large || form.size() >= limits.members() && !form.has(name)) {
                return TOO_LARGE;
            }
            Member member = members.getOrDefault(name, TEXT);
            List<JsonNode> candidates = TextValue.candidates(value, member.types());
            return put(form, name, candidates.get(0), member.array());
        }

        /** A repeated scalar field becomes an array, which the schema then rejects. */
        private @Nullable Problem put(ObjectNode form, String name, JsonNode value, boolean array) {
            JsonNode known = form.get(name);
            if (known instanceof ArrayNode items) {
                items.add(value);
                return items.size() > limits.items() ? TOO_LARGE : null;
            }
            if (known != null) {
                form.putArray(name).add(known).add(value);
            } else if (array) {
                form.putArray(name).add(value);
            } else {
                form.set(name, value);
            }
            return null;
        }
    }

    /**
     * The request bodies that an operation accepts.
     *
     * @param required whether a body is mandatory
     * @param kinds empty if it takes no body
     */
    record BodyContent(boolean required, List<Kind> kinds) {
        /**
         * One accepted media type.
         *
         * @param type {@code type/subtype}, {@code type/*} or {@code *}{@code /*}
         * @param check null if such bodies are not inspected
         */
        record Kind(String type, @Nullable BodyCheck check) {
            /** The specificity of the match; 0 if it does not match. */
            private int fit(String essence) {
                if (type.equals(essence)) {
                    return 3;
                }
                if (type.equals("*/*")) {
                    return 1;
                }
                int star = type.indexOf('*');
                boolean within = star > 0
                        && essence.startsWith(type.substring(0, star))
                        && essence.endsWith(type.substring(star + 1));
                return within ? 2 : 0;
            }
        }

        /** Null if the type is not accepted. */
        @Nullable
        Kind kind(MediaType type) {
            Kind best = null;
            int fit = 0;
            for (Kind kind : kinds) {
                int one = kind.fit(type.essence());
                if (one > fit) {
                    best = kind;
                    fit = one;
                }
            }
            return best;
        }

        String accepted() {
            return String.join(", ", kinds.stream().map(Kind::type).toList());
        }
    }
}
