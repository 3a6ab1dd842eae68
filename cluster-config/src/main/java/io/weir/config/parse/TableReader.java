package io.weir.config.parse;

import com.google.re2j.Pattern;
import io.weir.config.model.Template;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads {@code maps} of a policy or a redirect. */
final class TableReader {
    private static final String TABLE =
            "a mapping such as { name: tier, from: \"{request.header.X-Plan}\", values: { gold: \"1\" } }";
    private static final String REGEX = "a mapping such as { regex: '^a', value: b }";

    private TableReader() {}

    /** By name, in the order of the file. */
    static Map<String, Template.Table> read(MappingReader policy) {
        Map<String, Template.Table> tables = new LinkedHashMap<>();
        policy.about("[Tables](reference/policies/rewrite.md#maps) that turn a part of the"
                        + " request into a value, which templates use as `{map.NAME}`.")
                .items("maps", TABLE, (item, path) -> {
                    MappingReader fields = policy.item(item, path, TABLE);
                    String name = fields.about("The name of the map.").required("name", ValueTypes.NAME, "");
                    if (tables.putIfAbsent(name, table(fields)) != null && !name.isEmpty()) {
                        fields.mistake("name", "\"" + name + "\" appears twice", "each name once");
                    }
                    return name;
                });
        return tables;
    }

    private static Template.Table table(MappingReader fields) {
        String text = fields.about("The template whose text is looked up, such as `{request.host}`.")
                .required(
                        "from", ValueType.text("template", ValueParsers::any, "a template such as {request.host}"), "");
        Template from = TemplateReader.read(fields.mistakes(), fields.place("from"), text, false)
                .orElse(new Template(List.of()));
        Map<String, String> exact = new LinkedHashMap<>();
        fields.about("The results by the text. These are tried first.", "required without `regexes`")
                .pairs("values", "a mapping of keys to values", (key, value, place) -> {
                    exact.put(key, value);
                    if (value(value).isEmpty()) {
                        fields.mistakes().add(place, "has an invalid value", ValueParsers.VALUE);
                    }
                });
        List<Map.Entry<Pattern, String>> regexes = fields
                .about("Expressions that are tried in order if `values` does not have the text.")
                .items("regexes", REGEX, (item, path) -> regex(fields.item(item, path, REGEX)))
                .stream()
                .flatMap(Optional::stream)
                .toList();
        Optional<String> otherwise = fields.about("The result for all other texts. The maps of a redirect need it.")
                .value("default", ValueType.text("text", TableReader::value, ValueParsers.VALUE));
        fields.end();
        if (!fields.has("values") && !fields.has("regexes")) {
            fields.missing("values", "a mapping of keys to values, or regexes");
        }
        return new Template.Table(from, exact, regexes, otherwise);
    }

    private static Optional<Map.Entry<Pattern, String>> regex(MappingReader fields) {
        String value = fields.about("The result if the expression matches.")
                .required("value", ValueType.text("text", TableReader::value, ValueParsers.VALUE), "");
        return RegexReader.only(fields).map(regex -> Map.entry(regex, value));
    }

    private static Optional<String> value(String text) {
        return text.isEmpty() ? Optional.of(text) : ValueParsers.headerValue(text);
    }
}
