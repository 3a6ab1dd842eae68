package io.weir.config.parse;

import io.weir.config.adapt.AdaptationVerifier;
import io.weir.config.adapt.RulePlaces;
import io.weir.config.model.AdaptationRule;
import io.weir.config.model.AdaptationRule.ValuePlace;
import io.weir.config.model.Api.Adaptation;
import io.weir.config.parse.AdaptationRuleReader.Side;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads {@code apis[].versions[].adapt} and verifies its examples. */
final class AdaptationReader {
    static final String EXPECTED = "a mapping such as { from: v2, request: [ { rename: { from: /a, to: /b } } ] }";
    private static final int MIN_BODY = 1024;
    private static final int MAX_BODY = 16 * 1024 * 1024;
    private static final int MAX_RULES = 200;
    private static final int MAX_EXAMPLES = 100;

    private static final String EXAMPLES = "mappings such as { request: { a: 1 }, becomes: { b: 1 } }";

    /** The default methods of examples. */
    static final String POST = "POST";

    static final String GET = "GET";
    static final String ROOT = "/";

    private AdaptationReader() {}

    static Adaptation read(MappingReader fields) {
        Mistakes mistakes = fields.mistakes();
        int before = mistakes.count();
        String from = fields.about("The version to which requests are translated. That version"
                        + " may be an adaptation too, up to eight in a chain.")
                .required("from", ValueTypes.NAME.expecting("the name of another version of this api"), "");
        int max = (int) fields.about("The largest JSON body that is adapted. A larger request"
                        + " gets 413, and a larger response becomes a 502.")
                .size("max-body", Adaptation.BODY_BYTES, MIN_BODY, MAX_BODY);
        boolean file = fields.tree("examples") instanceof SyntaxNode.Scalar;
        List<AdaptationRule> request = rules(
                fields.about("The [rules](reference/api-versions.md#rules) that turn a request of"
                        + " this version into one of the other version. There may be 200."),
                "request",
                Side.REQUEST);
        List<MappingReader> places = new ArrayList<>();
        Adaptation adaptation = new Adaptation(
                from,
                max,
                request,
                rules(fields.about("The rules for responses with a status below 400."), "response", Side.RESPONSE),
                rules(fields.about("The rules for responses with a status of 400 or more."), "errors", Side.RESPONSE),
                file
                        ? List.of()
                        : fields.about(
                                        "Up to 100 [examples](reference/api-versions.md#examples) that the rules must pass, or"
                                                + " a file with such a list. A configuration whose examples fail is rejected.")
                                .items("examples", EXAMPLES, (item, at) -> example(fields.reading(), item, at, places)),
                file
                        ? fields.value("examples", ValueTypes.FILE.expecting("file:PATH, or a list of examples"))
                        : Optional.empty());
        if (places.size() > MAX_EXAMPLES) {
            fields.mistake("examples", "has " + places.size() + " examples", "at most " + MAX_EXAMPLES);
        }
        fields.end();
        if (mistakes.count() == before) {
            verify(adaptation, fields, places);
        }
        return adaptation;
    }

    private static List<AdaptationRule> rules(MappingReader fields, String field, Side side) {
        List<AdaptationRule> rules = new ArrayList<>();
        List<MappingReader> items = new ArrayList<>();
        fields.items(field, "rules", (item, at) -> {
            MappingReader rule = MappingReader.of(fields.reading(), item, at, AdaptationRuleReader.EXPECTED);
            items.add(rule);
            AdaptationRuleReader.read(rule, side).ifPresent(rules::add);
            return rule;
        });
        if (items.size() > MAX_RULES) {
            fields.mistake(field, "has " + items.size() + " rules", "at most " + MAX_RULES);
        }
        if (side == Side.REQUEST) {
            checkPathParameters(fields, field, rules);
        }
        return rules;
    }

    static Adaptation.Example example(ReadContext reading, SyntaxNode item, ConfigPath at, List<MappingReader> places) {
        MappingReader fields = MappingReader.of(reading, item, at, EXAMPLES);
        places.add(fields);
        boolean request = fields.has("request");
        if (request == fields.has("response")) {
            reading.mistakes().add(fields.place(), "needs one of request and response", "exactly one");
        }
        if (request && fields.has("status")) {
            fields.mistake("status", "does not apply to requests", "status only with response");
        }
        String method = fields.about("The method of the example's request.", "`POST` with `request`, otherwise `GET`")
                .valueOr("method", ValueTypes.METHOD, request ? POST : GET);
        String path = fields.about("The path of the example's request, after the version.")
                .valueOr("path", ValueTypes.PATH, ROOT);
        int status = fields.about("The status of the example's response.").integer("status", 200, 200, 599);
        String body = request
                ? json(
                        fields.about("A request body of this version. An example has either `request` or `response`."),
                        "request")
                : json(fields.about("A response body of the other version."), "response");
        Adaptation.Example example = new Adaptation.Example(
                method,
                path,
                request ? 0 : status,
                body,
                json(fields.about("The body that the rules must produce."), "becomes"));
        fields.end();
        return example;
    }

    private static String json(MappingReader fields, String field) {
        if (!fields.has(field)) {
            fields.missing(field, "a JSON value");
        }
        SyntaxNode tree = fields.tree(field);
        return tree == null ? "{}" : JsonValues.text(tree, fields.place(field).path(), fields.mistakes());
    }

    private static void verify(Adaptation adaptation, MappingReader fields, List<MappingReader> places) {
        AdaptationVerifier proof = new AdaptationVerifier(adaptation);
        verify(proof, adaptation.examples(), places);
        Optional<String> back = proof.checkRoundTrip();
        back.ifPresent(wrong -> fields.mistake(
                "response",
                "reverses the request rules but does not restore the body: after a round trip, " + wrong,
                "the opposite rules in the opposite order"));
    }

    static void verify(AdaptationVerifier proof, List<Adaptation.Example> examples, List<MappingReader> places) {
        for (int i = 0; i < places.size(); i++) {
            MappingReader at = places.get(i);
            proof.checkExample(examples.get(i))
                    .ifPresent(wrong -> at.mistake("becomes", "the example " + wrong, "the result of the rules"));
        }
    }

    /** Checks that every path parameter of an adaptation has a source and a destination. */
    private static void checkPathParameters(MappingReader fields, String field, List<AdaptationRule> rules) {
        Set<String> named = new HashSet<>();
        Set<String> moved = new LinkedHashSet<>();
        Set<String> used = new LinkedHashSet<>();
        List<AdaptationRule.Path> paths = new ArrayList<>();
        for (AdaptationRule conditional : rules) {
            AdaptationRule rule = conditional.action();
            if (rule instanceof AdaptationRule.Path path) {
                paths.add(path);
                named.addAll(parameters(path.from()));
                named.addAll(parameters(path.to()));
            }
            for (ValuePlace place : RulePlaces.of(rule)) {
                if (place.kind() == ValuePlace.Kind.PATH) {
                    used.add(place.name());
                }
            }
            if (rule instanceof AdaptationRule.Move move && move.to().kind() == ValuePlace.Kind.PATH) {
                moved.add(move.to().name());
            }
            if (rule instanceof AdaptationRule.SetValue set && set.at().kind() == ValuePlace.Kind.PATH) {
                moved.add(set.at().name());
            }
            if (rule instanceof AdaptationRule.Compute set && set.at().kind() == ValuePlace.Kind.PATH) {
                moved.add(set.at().name());
            }
            if (rule instanceof AdaptationRule.Default by && by.at().kind() == ValuePlace.Kind.PATH) {
                moved.add(by.at().name());
            }
        }
        for (String name : used) {
            if (!named.contains(name)) {
                fields.mistake(
                        field,
                        "path:" + name + " is not a parameter of a path rule",
                        "a path rule with {" + name + "}");
            }
        }
        for (AdaptationRule.Path path : paths) {
            Set<String> missing = new LinkedHashSet<>(parameters(path.to()));
            missing.removeAll(parameters(path.from()));
            missing.removeAll(moved);
            for (String name : missing) {
                String message = "no rule gives {" + name + "} of the path " + path.to() + " a value";
                fields.mistake(field, message, "a move to path:" + name);
            }
        }
    }

    private static Set<String> parameters(String path) {
        return PathPattern.of(path).map(PathPattern::parameters).orElse(Set.of());
    }
}
