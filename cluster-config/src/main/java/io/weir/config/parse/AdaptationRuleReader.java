package io.weir.config.parse;

import io.weir.config.adapt.RulePlaces;
import io.weir.config.model.AdaptationRule;
import io.weir.config.model.AdaptationRule.Form;
import io.weir.config.model.AdaptationRule.ValuePlace;
import io.weir.config.model.AdaptationRule.Word;
import io.weir.config.model.EnumNames;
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
    static final String FORM = "text, number or boolean";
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
                in("rename").map(move -> move(move, Word.RENAME)),
                in("move").map(move -> move(move, Word.MOVE)),
                in("copy").map(move -> move(move, Word.COPY)),
                in("default").map(of -> new AdaptationRule.Default(at(of), value(of, "value"))),
                in("set").map(of -> new AdaptationRule.SetValue(at(of), value(of, "value"))),
                in("compute").map(this::compute),
                drop(),
                in("convert").map(this::convert),
                in("map").map(this::map),
                in("path").map(this::path),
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
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    private AdaptationRule.When when() {
        return fields.child("when", WHEN)
                .map(when -> {
                    List<String> methods = when.oneOrMore("methods", ValueParsers.METHOD, ValueParsers::method);
                    Optional<String> path = when.value("path", AdaptationRuleReader::pattern, PathPattern.EXPECTED);
                    if (when.isEmpty() || when.isEmptyList("methods")) {
                        fields.mistake("when", "has no condition", WHEN);
                    }
                    when.end();
                    return new AdaptationRule.When(methods, path);
                })
                .orElse(AdaptationRule.When.ALWAYS);
    }

    private Optional<MappingReader> in(String word) {
        return fields.child(word, "a mapping");
    }

    private AdaptationRule move(MappingReader of, Word word) {
        ValuePlace from = place(of, "from");
        ValuePlace to = place(of, "to");
        Form as = of.value("as", AdaptationRuleReader::form, FORM).orElse(Form.AS_IS);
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
        String template = of.required("value", ValueParsers::any, expected, "");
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
        List<ValuePlace> places = fields.oneOrMore("drop", expected, text -> ValuePlace.of(text)
                .filter(place -> !place.name().isEmpty()));
        places.forEach(place -> check(fields, "drop", place));
        if (fields.isEmptyList("drop")) {
            fields.mistake("drop", "is empty", "at least one location");
        }
        return Optional.of(new AdaptationRule.Drop(places));
    }

    private AdaptationRule convert(MappingReader of) {
        ValuePlace at = at(of);
        Form to = of.required("to", AdaptationRuleReader::form, FORM, Form.TEXT);
        of.end();
        return new AdaptationRule.Convert(at, to);
    }

    private AdaptationRule map(MappingReader of) {
        ValuePlace at = at(of);
        Map<String, String> values = new LinkedHashMap<>();
        String expected = "a mapping such as { open: OPEN, closed: CLOSED }";
        SyntaxNode tree = of.tree("values");
        if (tree instanceof SyntaxNode.Mapping mapping && !mapping.entries().isEmpty()) {
            ConfigPath path = of.place("values").path();
            mapping.entries().forEach((text, entry) -> values.put(text, json(entry.value(), path.field(text))));
        } else if (!of.has("values")) {
            of.missing("values", expected);
        } else {
            of.mistake("values", "is not a table", expected);
        }
        Optional<String> otherwise = of.has("default") ? Optional.of(value(of, "default")) : Optional.empty();
        of.end();
        return new AdaptationRule.MapValues(at, values, otherwise);
    }

    private AdaptationRule path(MappingReader of) {
        String from = of.required("from", AdaptationRuleReader::pattern, PathPattern.EXPECTED, "/");
        String to = of.required("to", AdaptationRuleReader::pattern, PathPattern.EXPECTED, "/");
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
        fields.pairs("status", "a mapping such as { 200: 201 }", (from, to, place) -> {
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
        ValuePlace at = place(of, "at");
        if (at.inBody() && at.name().isEmpty()) {
            of.mistake("at", "is the whole body", "a location inside the body");
        }
        return at;
    }

    private ValuePlace place(MappingReader of, String field) {
        ValuePlace place = of.required(field, ValuePlace::of, side == Side.REQUEST ? PLACE : RESPONSE_PLACE, NOWHERE);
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

    private static Optional<Form> form(String text) {
        return ValueParsers.oneOf(Form.values(), EnumNames::of, text).filter(form -> form != Form.AS_IS);
    }
}
