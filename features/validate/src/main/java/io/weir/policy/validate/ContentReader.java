package io.weir.policy.validate;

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
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads an operation's request body description. */
final class ContentReader {
    private ContentReader() {}

    /**
     * A media type before its schema is compiled.
     *
     * @param schema its pointer; null if such bodies are not inspected
     */
    private record MediaKind(
            String type,
            Map<String, String> parameters,
            Form form,
            @Nullable String schema) {}

    private enum Form {
        JSON,
        FORM,
        ANY
    }

    /** A request body description before its schemas are compiled. */
    record Draft(boolean required, List<MediaKind> kinds) {
        /** Accepts every body, and none. */
        static final Draft ANY = new Draft(false, List.of(new MediaKind("*/*", Map.of(), Form.ANY, null)));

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

            List<BodyContent.Kind> compiled = new ArrayList<>();
            for (MediaKind kind : kinds) {
                String at = kind.schema();
                BodySchema schema = at == null ? null : compiler.at(at);
                BodyCheck check = null;
                if (kind.form() == Form.JSON) {
                    check = new JsonCheck(limits, schema);
                } else if (kind.form() == Form.FORM && at != null && schema != null) {
                    FormReader form = new FormReader(document);
                    if (faults.tolerate(() -> form.read(at))) {
                        check = new FormCheck(form.members, form.undeclared, schema, limits, StandardCharsets.UTF_8);
                    } else {
                        faults.unchecked(at, "is a form with such a field");
                    }
                }
                compiled.add(new BodyContent.Kind(kind.type(), kind.parameters(), check));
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
            return new Draft(body.node().path("required").asBoolean(false), withJsonOfRanges(kinds));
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
                .forEach(range -> all.add(new MediaKind("application/json", Map.of(), Form.JSON, range.schema())));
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
        Map<String, String> parameters = Objects.requireNonNullElse(parameters(name), Map.of());
        MediaKind any = new MediaKind(type.essence(), parameters, Form.ANY, null);
        if (unchecked.contains(type.essence())) {
            return any;
        }
        if (place.node().has("itemSchema")) {
            faults.unchecked(Pointers.child(place.pointer(), "itemSchema"), "describes the items of a stream");
        }
        if (type.isJson() && !type.essence().endsWith("/*")) {
            return new MediaKind(type.essence(), parameters, Form.JSON, schema == null ? null : at);
        }
        if (schema == null || !type.isForm() && acceptsAnyBytes(schema)) {
            return any;
        }
        if (type.isForm() && place.node().path("encoding").isEmpty()) {
            return new MediaKind(type.essence(), parameters, Form.FORM, at);
        }
        if (type.essence().matches("(\\*|application)/\\*")) {
            faults.unchecked(at, "is checked only for application/json, and describes other types too");
            return new MediaKind(type.essence(), parameters, Form.ANY, at);
        }
        faults.unchecked(at, type.isForm() ? "is a form with an encoding" : "describes " + type.essence());
        return any;
    }

    /** The parameters of a media type in lower case, without the charset, which chooses no schema. Null if one has two values. */
    private static @Nullable Map<String, String> parameters(String type) {
        Map<String, String> parameters = new HashMap<>();
        for (String part : type.toLowerCase(Locale.ROOT).split(";", -1)) {
            int equals = part.indexOf('=');
            if (equals > 0) {
                String value = part.substring(equals + 1).strip().replace("\"", "");
                String other = parameters.put(part.substring(0, equals).strip(), value);
                if (other != null && !other.equals(value)) {
                    return null;
                }
            }
        }
        parameters.remove("charset");
        return parameters;
    }

    /** Whether the schema accepts any bytes: OpenAPI describes raw content as an unconstrained {@code type: string}. */
    private static boolean acceptsAnyBytes(JsonNode schema) {
        if (schema.isBoolean()) {
            return schema.booleanValue();
        }
        for (var names = schema.propertyNames().iterator(); names.hasNext(); ) {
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
                    && !(name.equals("type") && schema.get("type").asString("").equals("string"))) {
                return false;
            }
        }
        return true;
    }

    /** Determines the types of form fields. Runs after {@link SchemaChecker}. Single use. */
    private static final class FormReader {
        private static final Set<String> PLAIN = Set.of("string", "number", "integer", "boolean");

        private final JsonNode document;
        private final SchemaTypes types;
        private final Map<String, FormCheck.Member> members = new HashMap<>();
        /** The members that only branches of {@code anyOf} and {@code oneOf} declare. */
        private final Map<String, FormCheck.Member> ofBranches = new HashMap<>();

        private FormCheck.Member undeclared = FormCheck.TEXT;

        FormReader(JsonNode document) {
            this.document = document;
            types = new SchemaTypes(document);
        }

        /** @throws SchemaException at a member that a form cannot have */
        void read(String pointer) throws SchemaException {
            List<String> branches = new ArrayList<>();
            collect(pointer, false, branches);
            for (int i = 0; i < branches.size(); i++) {
                collect(branches.get(i), true, branches);
            }
            members.putAll(ofBranches);
        }

        /** @param branches receives the schemas that apply to only some forms */
        private void collect(String pointer, boolean inBranch, List<String> branches) throws SchemaException {
            if (!(Pointers.find(document, pointer) instanceof ObjectNode schema)) {
                return;
            }
            if (schema.has("$ref")) {
                collect(schema.get("$ref").asString("").substring(1), inBranch, branches);
            }
            if (SchemaTypes.isNullable(schema)) {
                collect(Pointers.child(pointer, "else"), inBranch, branches);
            } else {
                Stream.of("then", "else")
                        .filter(schema::has)
                        .forEach(keyword -> branches.add(Pointers.child(pointer, keyword)));
            }
            for (String keyword : List.of("anyOf", "oneOf")) {
                for (int i = 0; i < schema.path(keyword).size(); i++) {
                    branches.add(Pointers.child(Pointers.child(pointer, keyword), i));
                }
            }
            String additional = Pointers.child(pointer, "additionalProperties");
            Set<String> others = inBranch || schema.has("patternProperties") ? null : types.find(additional);
            if (others != null && others.size() == 1 && PLAIN.containsAll(others)) {
                undeclared = member(additional);
            }
            for (int i = 0; i < schema.path("allOf").size(); i++) {
                collect(Pointers.child(Pointers.child(pointer, "allOf"), i), inBranch, branches);
            }
            String properties = Pointers.child(pointer, "properties");
            for (Iterator<String> names =
                            schema.path("properties").propertyNames().iterator();
                    names.hasNext(); ) {
                String name = names.next();
                String at = Pointers.child(properties, name);
                if (!inBranch) {
                    members.put(name, member(at));
                } else if (!members.containsKey(name) && types.find(at) != null) {
                    ofBranches.merge(
                            name, memberOrText(at), (first, next) -> first.isReadLike(next) ? first : FormCheck.TEXT);
                }
            }
        }

        /** A field of one branch must not turn off the checks of the whole form. */
        private FormCheck.Member memberOrText(String pointer) {
            try {
                return member(pointer);
            } catch (SchemaException nested) {
                return FormCheck.TEXT;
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
     * @param members by name
     * @param undeclared the type of all other fields
     */
    private record FormCheck(
            Map<String, Member> members, Member undeclared, BodySchema schema, JsonLimits limits, Charset charset)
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
        record Member(boolean array, Set<String> types) {
            private static final Set<String> NUMBERS = Set.of("number", "integer");

            boolean isReadLike(Member other) {
                return array == other.array
                        && (types.equals(other.types)
                                || NUMBERS.containsAll(types) && NUMBERS.containsAll(other.types));
            }
        }

        @Override
        public BodyCheck inCharsetOf(MediaType type) {
            return type.isUtf8()
                    ? this
                    : new FormCheck(
                            members,
                            undeclared,
                            schema,
                            limits,
                            Objects.requireNonNull(Charsets.ofForm(type.charset())));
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
            Member member = members.getOrDefault(name, undeclared);
            List<JsonNode> candidates = TextValue.candidates(value, member.types());
            return put(form, name, candidates.getFirst(), member.array());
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
        record Kind(
                String type,
                Map<String, String> parameters,
                @Nullable BodyCheck check) {
            /** Grows with the number of its parameters; 0 if one of them was not sent. */
            private int fit(Map<String, String> sent) {
                return sent.entrySet().containsAll(parameters.entrySet()) ? 1 + parameters.size() : 0;
            }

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

        /**
         * The most specific kind, where parameters decide among those of the same type. Null if the type is not accepted.
         *
         * @param header the {@code Content-Type} that {@code type} was read from
         */
        @Nullable
        Kind kind(MediaType type, Supplier<String> header) {
            Kind best = null;
            int fit = 0;
            for (Kind kind : kinds) {
                int one = kind.fit(type.essence());
                if (one > fit) {
                    best = kind;
                    fit = one;
                } else if (best != null && one == fit && !kind.parameters().equals(best.parameters())) {
                    Map<String, String> sent = parameters(header.get());
                    if (sent == null) {
                        return null;
                    }
                    best = kind.fit(sent) > best.fit(sent) ? kind : best;
                }
            }
            return best;
        }

        String accepted() {
            return String.join(", ", kinds.stream().map(Kind::type).toList());
        }
    }
}
