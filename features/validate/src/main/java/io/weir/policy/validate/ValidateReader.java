package io.weir.policy.validate;

import io.weir.config.json.JsonLimits;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.Mistakes;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.ValueType;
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
        int max = (int) fields.about("The largest body, which is held in memory. A larger one gets 413.")
                .size("max-body", Validation.BODY_BYTES, MIN_BODY, MAX_BODY);
        JsonLimits json = fields.about("Limits for JSON bodies. It may be `{}`. The limits also apply with `schema`"
                        + " and `openapi`, and the policy needs at least one of the three.")
                .child("json", "a mapping such as { max-depth: 20 }, or {}")
                .map(ValidateReader::limits)
                .orElse(JsonLimits.DEFAULT);
        Optional<Validation.Contract> schema = Optional.ofNullable(
                        fields.about("The JSON Schema (2020-12) of the body, or a file with it in JSON or YAML.")
                                .tree("schema"))
                .map(tree ->
                        new Validation.Schema(fields.jsonSource("schema", tree), required(fields), formats(fields)));
        Optional<Validation.Contract> openapi = Optional.ofNullable(
                        fields.about("A description in [OpenAPI](reference/policies/validate.md#openapi) 3.0 to 3.2 or"
                                        + " Swagger 2.0, or a file with it. It cannot be combined with `schema`.")
                                .tree("openapi"))
                .map(tree -> openApi(fields, tree));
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
                fields.about("How deeply objects and arrays may be nested.")
                        .integer("max-depth", usual.depth(), 1, 200),
                fields.about("The most members of one object.").integer("max-members", usual.members(), 1, 1_000_000),
                fields.about("The most items of one array.").integer("max-items", usual.items(), 1, 10_000_000),
                fields.about("The most characters of one text.").integer("max-string", usual.string(), 1, MAX_BODY),
                fields.about("The most characters of a member's name.").integer("max-name", usual.name(), 1, 10_000),
                fields.about("Whether an object may have a name twice. Parsers"
                                + " differ in which of the values they take.")
                        .valueOr(
                                "duplicate-keys",
                                ValueType.either("allow", "refuse").expecting("allow or refuse"),
                                false));
        fields.end();
        return limits;
    }

    private static boolean required(MappingReader fields) {
        return fields.about("`POST`, `PUT` and `PATCH` need a body. This field needs `schema`.")
                .flag("required", true);
    }

    private static boolean formats(MappingReader fields) {
        return fields.about("Checks the keyword [`format`](reference/policies/validate.md#formats) too. This"
                        + " field needs `schema` or `openapi`.")
                .flag("formats", false);
    }

    private static Validation.OpenApi openApi(MappingReader fields, SyntaxNode tree) {
        return new Validation.OpenApi(
                fields.jsonSource("openapi", tree),
                fields.about(
                                "The part of request paths that precedes the paths of the"
                                        + " description, or `/`. This field needs `openapi`.",
                                "from the first of `servers`, or `basePath`")
                        .value(
                                "base-path",
                                ValueType.text(
                                        "path",
                                        ValidateReader::basePath,
                                        "a path such as /v1, without a slash at its end")),
                fields.about("Bodies of these types are not checked. A place such as `#/paths/~1files` accepts"
                                + " what cannot be checked there and below. This field needs `openapi`.")
                        .words(
                                "unchecked",
                                ValueType.text(
                                        "media type or place",
                                        ValidateReader::unchecked,
                                        "a media type such as multipart/form-data, or a place such as \"#/paths/~1files\"")),
                formats(fields));
    }

    private static Optional<String> basePath(String text) {
        return text.equals("/")
                ? Optional.of("")
                : Optional.of(text).filter(path -> PATH.matcher(path).matches());
    }

    private static Optional<String> unchecked(String text) {
        return Optional.of(text)
                .filter(one -> one.startsWith("#/") || MEDIA_TYPE.matcher(one).matches());
    }
}
