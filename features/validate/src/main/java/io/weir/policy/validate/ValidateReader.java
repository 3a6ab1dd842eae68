package io.weir.policy.validate;

import io.weir.config.json.JsonLimits;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.Mistakes;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.ValueParsers;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the policy {@code validate}. */
final class ValidateReader {
    private static final List<String> RULES = List.of("json", "schema", "openapi");
    private static final Pattern MEDIA_TYPE = Pattern.compile("[a-z0-9!#$&^_.+-]+/[a-z0-9!#$&^_.+-]+");
    private static final Pattern PATH = Pattern.compile("(?:/[A-Za-z0-9._~!$&'()*+,;=:@-]+)*");
    private static final int MIN_BODY = 1024;
    private static final int MAX_BODY = 16 * 1024 * 1024;

    private ValidateReader() {}

    static Validation read(String name, MappingReader fields) {
        int max = (int) fields.size("max-body", Validation.BODY_BYTES, MIN_BODY, MAX_BODY);
        JsonLimits json = fields.child("json", "a mapping such as { max-depth: 20 }, or {}")
                .map(ValidateReader::limits)
                .orElse(JsonLimits.DEFAULT);
        Optional<Validation.Contract> schema = Optional.ofNullable(fields.tree("schema"))
                .map(tree ->
                        new Validation.Schema(fields.jsonSource("schema", tree), required(fields), formats(fields)));
        Optional<Validation.Contract> openapi =
                Optional.ofNullable(fields.tree("openapi")).map(tree -> openApi(fields, tree));
        belongs(fields, "required", "schema");
        belongs(fields, "base-path", "openapi");
        belongs(fields, "unchecked", "openapi");
        if (schema.isEmpty() && openapi.isEmpty() && fields.has("formats")) {
            fields.tree("formats");
            fields.mistake("formats", "requires a schema", "schema or openapi as well");
        }
        fields.reserved("responses").end();
        oneContract(fields);
        return new Validation(name, max, json, schema.or(() -> openapi));
    }

    private static void oneContract(MappingReader fields) {
        Mistakes mistakes = fields.mistakes();
        if (fields.has("schema") && fields.has("openapi")) {
            mistakes.add(fields.place(), "has a schema and openapi", "one of them");
        } else if (RULES.stream().noneMatch(fields::has)) {
            mistakes.add(fields.place(), "validates nothing", "one of " + String.join(", ", RULES));
        }
    }

    private static void belongs(MappingReader fields, String field, String to) {
        if (fields.has(field) && !fields.has(to)) {
            fields.tree(field);
            fields.mistake(field, "requires " + to, to + " as well");
        }
    }

    private static JsonLimits limits(MappingReader fields) {
        JsonLimits usual = JsonLimits.DEFAULT;
        JsonLimits limits = new JsonLimits(
                fields.integer("max-depth", usual.depth(), 1, 200),
                fields.integer("max-members", usual.members(), 1, 1_000_000),
                fields.integer("max-items", usual.items(), 1, 10_000_000),
                fields.integer("max-string", usual.string(), 1, MAX_BODY),
                fields.integer("max-name", usual.name(), 1, 10_000),
                fields.value("duplicate-keys", ValueParsers.either("allow", "refuse"), "allow or refuse")
                        .orElse(false));
        fields.end();
        return limits;
    }

    private static boolean required(MappingReader fields) {
        return fields.flag("required", true);
    }

    private static boolean formats(MappingReader fields) {
        return fields.flag("formats", false);
    }

    private static Validation.OpenApi openApi(MappingReader fields, SyntaxNode tree) {
        return new Validation.OpenApi(
                fields.jsonSource("openapi", tree),
                fields.value("base-path", ValidateReader::basePath, "a path such as /v1, without a slash at its end"),
                fields.words("unchecked", "a media type such as multipart/form-data", ValidateReader::mediaType),
                formats(fields));
    }

    private static Optional<String> basePath(String text) {
        return text.equals("/")
                ? Optional.of("")
                : Optional.of(text).filter(path -> PATH.matcher(path).matches());
    }

    private static Optional<String> mediaType(String text) {
        return Optional.of(text).filter(type -> MEDIA_TYPE.matcher(type).matches());
    }
}
