package io.weir.config.parse;

import io.weir.config.adapt.RulePlaces;
import io.weir.config.model.AdaptationRule;
import io.weir.config.model.AdaptationRule.Form;
import io.weir.config.model.AdaptationRule.ValuePlace;
import io.weir.config.model.AdaptationRule.Word;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads one adaptation rule: a mapping with one keyword. */
final class AdaptationRuleReader {
    static final String EXPECTED = "a mapping with one operation, e.g. { rename: { from: /a, to: /b } }";
    private static final ValueType<Form> FORM = ValueType.oneOf(new Form[] {Form.TEXT, Form.NUMBER, Form.BOOLEAN});
    private static final String WORDS =
            "one of rename, move, copy, default, set, compute, drop, convert, map, path (requests), status (responses)";
    private static final String WHEN = "a mapping such as { methods: [POST], path: \"/{id}\" }";
    private static final String PLACE = "a JSON Pointer, or header:NAME, query:NAME, path:PARAMETER";
    private static final String RESPONSE_PLACE = "a JSON Pointer, or header:NAME";
    private static final String STATUS = "a status from 200 to 599 that is not 206, 304";
    private static final ValuePlace NOWHERE = new ValuePlace(ValuePlace.Kind.BODY, "/");

    /** Headers that describe the message itself and are managed by the gateway. */
    private static final Set<String> MANAGED_HEADERS = Set.of(
            "content-type",
            "content-encoding",
            "content-range",
            "accept-encoding",
            "accept-ranges",
            "range",
            "if-range",
            "etag",
            "cookie",
            "set-cookie");

    enum Side {
        REQUEST,
        RESPONSE
    }

    private final MappingReader fields;
    private final Side side;

    private AdaptationRuleReader(MappingReader fields, Side side) {
        this.fields = fields;
        this.side = side;
    }

    /** Empty if it is not a valid rule. */
    static Optional<AdaptationRule> read(MappingReader rule, Side side) {
        AdaptationRuleReader reader = new AdaptationRuleReader(rule, side);
        Optional<AdaptationRule> read = reader.rule();
        AdaptationRule.When when = reader.when();
        rule.end();
        return when.equals(AdaptationRule.When.ALWAYS)
                ? read
                : read.map(action -> new AdaptationRule.Conditional(when, action));
    }

    private Optional<AdaptationRule> rule() {
        List<Optional<AdaptationRule>> all = List.of(
                in(
                                "rename",
                                "Renames a member, a header or a parameter. A rule has exactly one"
                                        + " operation, and does nothing if there is no value at its place.")
                        .map(move -> move(move, Word.RENAME)),
                in(
                                "move",
                                "Moves a value to another place, also between the body, the query, the"
                                        + " headers and the path. `{ from: \"\", to: /data }` wraps the body.")
                        .map(move -> move(move, Word.MOVE)),
                in("copy", "Copies a value to another place, and keeps the original.")
                        .map(move -> move(move, Word.COPY)),
                in("default", "Sets a value that is missing.")
                        .map(of -> new AdaptationRule.Default(
                                at(of),
                                value(
                                        of.about(
                                                "The value that is set if the place has none. A `null` counts as a value."),
                                        "value"))),
                in("set", "Sets a value.")
                        .map(of -> new AdaptationRule.SetValue(
                                at(of), value(of.about("The value that is set."), "value"))),
                in("compute", "Sets a text that is made of other values.").map(this::compute),
                drop(),
                in("convert", "Converts a value to a text, a number or a boolean.")
                        .map(this::convert),
                in("map", "Replaces values by a table.").map(this::map),
                in("path", "Changes the path of a request after its version. The first rule that matches is used.")
                        .map(this::path),
                status());
        List<AdaptationRule> found = all.stream().flatMap(Optional::stream).toList();
        long words = List.of(
                        "rename", "move", "copy", "default", "set", "compute", "drop", "convert", "map", "path",
                        "status")
                .stream()
                .filter(fields::has)
                .count();
        if (words > 1 || words == 0 && (fields.isEmpty() || fields.has("when"))) {
            fields.mistakes()
                    .add(fields.place(), words == 0 ? "has no operation" : "has more than one operation", WORDS);
        }
        return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }

    private AdaptationRule.When when() {
        return fields.about("Limits the rule beside it to some requests. In a rule"
                        + " for responses, it refers to the request.")
                .child("when", WHEN)
                .map(when -> {
                    List<String> methods = when.about(
                                    "The rule applies only to requests with one of"
                                            + " these methods. `GET` includes `HEAD`.",
                                    "every method")
                            .oneOrMore("methods", ValueTypes.METHOD);
                    Optional<String> path = when.about(
                                    "The rule applies only to requests with this path after the"
                                            + " version, such as `/{id}/lines` or `/lines/**`.",
                                    "every path")
                            .value(
                                    "path",
                                    ValueTypes.PATH.parsedBy(AdaptationRuleReader::pattern, PathPattern.EXPECTED));
                    if (when.isEmpty() || when.isEmptyList("methods")) {
                        fields.mistake("when", "has no condition", WHEN);
                    }
                    when.end();
                    return new AdaptationRule.When(methods, path);
                })
                .orElse(AdaptationRule.When.ALWAYS);
    }

    private Optional<MappingReader> in(String word, String meaning) {
        return fields.about(meaning).child(word, "a mapping");
    }

    private AdaptationRule move(MappingReader of, Word word) {
        ValuePlace from = place(
                of.about("Where the value is: a JSON Pointer, `header:NAME`, and"
                        + " in requests also `query:NAME` or `path:NAME`."),
                "from");
        ValuePlace to = place(of.about("Where the value goes, written like `from`."), "to");
        Form as = of.about("Converts the value on the way.", "the value keeps its type")
                .valueOr("as", FORM, Form.AS_IS);
        if (from.equals(to)) {
            of.mistake("to", "is the same as the source", "another location");
        } else if (from.inBody() && to.inBody()) {
            checkBody(of, word, from, to);
        } else if (word == Word.RENAME && from.kind() != to.kind()) {
            of.mistake("to", "is another part of the message", "the same part, or move in place of rename");
        } else if (from.inBody() && !RulePlaces.isSingle(from)) {
            of.mistake("from", "selects multiple values", "a pointer without *");
        } else if (to.inBody() && word != Word.COPY && !RulePlaces.isSingle(to)) {
            of.mistake("to", "selects multiple locations", "a pointer without *, or copy in place of move");
        }
        of.end();
        return new AdaptationRule.Move(word, from, to, as);
    }

    private static void checkBody(MappingReader of, Word word, ValuePlace from, ValuePlace to) {
        boolean spreads = word == Word.COPY && RulePlaces.isSingle(from);
        if (word == Word.RENAME && !parent(from).equals(parent(to))) {
            of.mistake("to", "is in another object", "the same object, or move in place of rename");
        } else if (!RulePlaces.areParallel(from, to) && !spreads) {
            of.mistake("to", "refers to different array elements", "a pointer that is the same up to its last *");
        }
    }

    private static String parent(ValuePlace place) {
        int slash = place.name().lastIndexOf('/');
        return slash < 0 ? "none" : place.name().substring(0, slash);
    }

    private AdaptationRule compute(MappingReader of) {
        ValuePlace at = at(of);
        String expected = "text with locations in braces, e.g. \"{/first} {/last}\"";
        String template = of.about("A text with other values in braces, such as `\"{/first} {/last}"
                        + " {header:X-Unit}\"`. Nothing is set if one of them is missing.")
                .required("value", ValueTypes.TEXT.expecting(expected), "");
        if (!RulePlaces.isTemplate(template)) {
            of.mistake("value", "is not a template", expected);
        }
        for (ValuePlace read : RulePlaces.read(template)) {
            check(of, "value", read);
            if (read.inBody() && !RulePlaces.isSingle(read) && !(at.inBody() && RulePlaces.areParallel(read, at))) {
                of.mistake(
                        "value",
                        "{" + read + "} selects multiple values",
                        "the elements of " + at + ", or one location");
            }
        }
        of.end();
        return new AdaptationRule.Compute(at, template);
    }

    private Optional<AdaptationRule> drop() {
        if (!fields.has("drop")) {
            return Optional.empty();
        }
        String expected = side == Side.REQUEST ? PLACE : RESPONSE_PLACE;
        List<ValuePlace> places = fields.about("Removes the values at these places.")
                .oneOrMore(
                        "drop",
                        ValueType.text(
                                "place",
                                text -> ValuePlace.of(text)
                                        .filter(place -> !place.name().isEmpty()),
                                expected));
        places.forEach(place -> check(fields, "drop", place));
        if (fields.isEmptyList("drop")) {
            fields.mistake("drop", "is empty", "at least one location");
        }
        return Optional.of(new AdaptationRule.Drop(places));
    }

    private AdaptationRule convert(MappingReader of) {
        ValuePlace at = at(of);
        Form to = of.about("The type that the value gets.").required("to", FORM, Form.TEXT);
        of.end();
        return new AdaptationRule.Convert(at, to);
    }

    private AdaptationRule map(MappingReader of) {
        ValuePlace at = at(of);
        Map<String, String> values = new LinkedHashMap<>();
        String expected = "a mapping such as { open: OPEN, closed: CLOSED }";
        SyntaxNode tree = of.about("The new values by the old ones, as in `{ open: OPEN, \"2\": two }`.")
                .tree("values");
        if (tree instanceof SyntaxNode.Mapping mapping && !mapping.entries().isEmpty()) {
            ConfigPath path = of.place("values").path();
            mapping.entries().forEach((text, entry) -> values.put(text, json(entry.value(), path.field(text))));
        } else if (!of.has("values")) {
            of.missing("values", expected);
        } else {
            of.mistake("values", "is not a table", expected);
        }
        Optional<String> otherwise = of.has("default")
                ? Optional.of(
                        value(of.about("The value for all others. Without it, they stay as they are."), "default"))
                : Optional.empty();
        of.end();
        return new AdaptationRule.MapValues(at, values, otherwise);
    }

    private AdaptationRule path(MappingReader of) {
        String from = of.about("The path after the version, such as `/{id}/lines`. With"
                        + " `/**` at the end of both paths, the rest is kept.")
                .required("from", ValueTypes.PATH.parsedBy(AdaptationRuleReader::pattern, PathPattern.EXPECTED), "/");
        String to = of.about("The path of the other version, such as `/{id}/items`.")
                .required("to", ValueTypes.PATH.parsedBy(AdaptationRuleReader::pattern, PathPattern.EXPECTED), "/");
        if (from.endsWith("/**") != to.endsWith("/**")) {
            of.mistake("to", "only one of from and to ends with /**", "both, or none");
        }
        if (side == Side.RESPONSE) {
            fields.mistake("path", "does not apply to responses", "a request rule");
        }
        of.end();
        return new AdaptationRule.Path(from, to);
    }

    private static Optional<String> pattern(String text) {
        return PathPattern.of(text).map(PathPattern::text).filter(path -> path.equals("/") || !path.endsWith("/"));
    }

    private Optional<AdaptationRule> status() {
        if (!fields.has("status")) {
            return Optional.empty();
        }
        Map<Integer, Integer> statuses = new TreeMap<>();
        fields.about("Replaces the status of a response, as in `{ 200: 201 }`.")
                .typedPairs(
                        "status", "a mapping such as { 200: 201 }", ValueType.integer(200, 599), (from, to, place) -> {
                            Optional<Integer> key = RewriteReader.status(from);
                            Optional<Integer> value = RewriteReader.status(to);
                            if (key.isPresent() && value.isPresent()) {
                                statuses.put(key.get(), value.get());
                            } else {
                                fields.mistakes().add(place, "is not a status that can be changed", STATUS);
                            }
                        });
        if (side == Side.REQUEST) {
            fields.mistake("status", "does not apply to requests", "a response rule");
        } else if (statuses.isEmpty()) {
            fields.mistake("status", "changes nothing", "at least one status");
        }
        return Optional.of(new AdaptationRule.Status(statuses));
    }

    private ValuePlace at(MappingReader of) {
        ValuePlace at = place(
                of.about("The place of the value: a JSON Pointer, `header:NAME`, and"
                        + " in requests also `query:NAME` or `path:NAME`."),
                "at");
        if (at.inBody() && at.name().isEmpty()) {
            of.mistake("at", "is the whole body", "a location inside the body");
        }
        return at;
    }

    private ValuePlace place(MappingReader of, String field) {
        ValuePlace place = of.required(
                field, ValueType.text("place", ValuePlace::of, side == Side.REQUEST ? PLACE : RESPONSE_PLACE), NOWHERE);
        check(of, field, place);
        return place;
    }

    private void check(MappingReader of, String field, ValuePlace place) {
        switch (place.kind()) {
            case BODY -> {}
            case HEADER -> {
                String name = place.name().toLowerCase(Locale.ROOT);
                if (!ValueParsers.mayEdit(name) || MANAGED_HEADERS.contains(name)) {
                    of.mistake(field, place + " cannot be used in rules", "another header");
                }
            }
            default -> {
                if (side == Side.RESPONSE) {
                    of.mistake(field, "a response has no " + place, RESPONSE_PLACE);
                }
            }
        }
    }

    /** A JSON value. */
    private String value(MappingReader of, String field) {
        if (!of.has(field)) {
            of.missing(field, "a JSON value");
        }
        @Nullable SyntaxNode tree = of.tree(field);
        String json = tree == null ? "{}" : json(tree, of.place(field).path());
        if (!field.equals("default")) {
            of.end();
        }
        return json;
    }

    private String json(SyntaxNode tree, ConfigPath path) {
        return JsonValues.text(tree, path, fields.mistakes());
    }
}
