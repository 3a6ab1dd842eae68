package io.weir.config.parse;

import io.weir.config.model.Route;
import io.weir.config.model.Route.Action;
import io.weir.config.model.Route.Match;
import io.weir.config.model.Route.Rewrite;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.MappingReader.NumberFields;
import io.weir.config.parse.ReadContext.NameRegistry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Reads one of {@code routes}. */
final class RouteReader {
    private static final String EVERYTHING = "/**";
    private static final String FIELD_MATCH = "{ name: X, value: y }, or a name that only has to be present";

    private RouteReader() {}

    static Route read(MappingReader fields) {
        String name = fields.reading().names().declare(NameRegistry.Kind.ROUTE, fields);
        Optional<MappingReader> matching = fields.child("match", "a mapping such as { path: /search }");
        if (!fields.has("match")) {
            fields.missing("match", "a mapping such as { path: /search }");
        }
        Match match = matching.map(RouteReader::match)
                .orElse(new Match(List.of(), EVERYTHING, List.of(), List.of(), List.of(), List.of()));
        List<String> policies = policies(fields);
        Action action = fields.reading().names().once(ActionReader.read(fields));
        Optional<PathPattern> path = PathPattern.of(match.path());
        Optional<Rewrite> rewrite = ActionReader.rewrite(fields, path);
        if (rewrite.isPresent() && !(action instanceof Action.Forward)) {
            fields.mistake(
                    "path-rewrite", "has no effect on a route that does not forward", "path-rewrite only with to");
        }
        Route route = new Route(
                name,
                match,
                policies,
                action,
                rewrite,
                HeaderEditsReader.read(fields, "request-headers", HeaderEditTarget.REQUEST),
                HeaderEditsReader.read(fields, "response-headers", HeaderEditTarget.RESPONSE));
        fields.reserved("timeouts", "retry", "cache", "mirror", "priority", "cors", "hedge", "metadata")
                .end();
        fields.reading().checks().route(route, fields.place("policies"), fields.place());
        return route;
    }

    /** Registers a reused route for the cross-checks, as {@link #read} would. */
    static void registerReused(ReadContext reading, Route route) {
        NameRegistry names = reading.names();
        names.declare(NameRegistry.Kind.ROUTE, route.name(), ConfigLocation.NOWHERE);
        route.match().listeners().forEach(name -> names.use(NameRegistry.Kind.LISTENER, name, ConfigLocation.NOWHERE));
        route.policies().forEach(name -> names.use(NameRegistry.Kind.POLICY, name, ConfigLocation.NOWHERE));
        if (route.action() instanceof Action.Forward forward) {
            forward.targets()
                    .forEach(
                            target -> names.use(NameRegistry.Kind.UPSTREAM, target.upstream(), ConfigLocation.NOWHERE));
        }
        reading.checks().registerReused(route);
    }

    private static Match match(MappingReader fields) {
        Match match = new Match(
                hosts(fields),
                path(fields, "path", EVERYTHING),
                distinct(fields, "methods", ValueParsers.METHOD, ValueParsers::method),
                fieldMatches(fields, "headers", ValueParsers.FIELD, ValueParsers::headerName),
                fieldMatches(fields, "query", "a query parameter's name", ValueParsers::queryName),
                listeners(fields));
        fields.reserved("cookies", "media-type", "address", "priority", "scheme")
                .end();
        return match;
    }

    static List<String> hosts(MappingReader fields) {
        return distinct(fields, "hosts", ValueParsers.HOST, ValueParsers::hostPattern);
    }

    /** Reads a path pattern, with a specific error message. */
    static String path(MappingReader fields, String field, String normal) {
        SyntaxNode tree = fields.tree(field);
        if (!(tree instanceof SyntaxNode.Scalar scalar)) {
            if (tree != null) {
                fields.mistake(field, "is " + tree.kind(), PathPattern.EXPECTED);
            }
            return normal;
        }
        String reason = PathPattern.reason(scalar.text());
        if (!reason.isEmpty()) {
            fields.mistake(field, scalar.kind() + " " + reason, PathPattern.EXPECTED);
            return normal;
        }
        return scalar.text();
    }

    private static List<String> listeners(MappingReader fields) {
        List<String> names = distinct(fields, "listeners", "a listener's name", ValueParsers::name);
        names.forEach(
                name -> fields.reading().names().use(NameRegistry.Kind.LISTENER, name, fields.place("listeners")));
        return names;
    }

    /** The names of policies, each once. */
    static List<String> policies(MappingReader fields) {
        List<String> names = distinct(fields, "policies", "a policy's name", ValueParsers::name);
        names.forEach(name -> fields.reading().names().use(NameRegistry.Kind.POLICY, name, fields.place("policies")));
        return names;
    }

    static List<String> distinct(
            MappingReader fields, String field, String expected, Function<String, Optional<String>> parse) {
        List<String> words = fields.words(field, expected, parse);
        Set<String> once = new LinkedHashSet<>(words);
        if (once.size() < words.size()) {
            Set<String> seen = new HashSet<>();
            words.stream()
                    .filter(word -> !seen.add(word))
                    .distinct()
                    .forEach(word -> fields.mistake(field, "\"" + word + "\" appears twice", "each once"));
        }
        return fields.reading().names().once(List.copyOf(once));
    }

    private static List<Match.FieldMatch> fieldMatches(
            MappingReader fields, String field, String expected, Function<String, Optional<String>> name) {
        List<Match.FieldMatch> matches = new ArrayList<>();
        if (fields.tree(field) instanceof SyntaxNode.Mapping) {
            fields.pairs(field, FIELD_MATCH, (key, value, place) -> {
                if (name.apply(key).isEmpty()) {
                    fields.mistakes().add(place, "\"" + key + "\" is not a name", expected);
                }
                matches.add(new Match.FieldMatch(key, Optional.of(value)));
            });
        } else {
            matches.addAll(fields.items(field, FIELD_MATCH, (item, path) -> {
                if (item instanceof SyntaxNode.Scalar scalar) {
                    if (name.apply(scalar.text()).isEmpty()) {
                        fields.mistakes().add(new ConfigLocation(item.at(), path), "is " + item.kind(), expected);
                    }
                    return new Match.FieldMatch(scalar.text(), Optional.empty());
                }
                MappingReader pair = MappingReader.of(fields.reading(), item, path, FIELD_MATCH);
                String of = pair.required("name", name, expected, "");
                Optional<String> value = pair.value("value", ValueParsers::any, "text");
                pair.reserved("pattern", "regex", "prefix", "not").end();
                return new Match.FieldMatch(of, value);
            }));
        }
        Set<String> seen = new HashSet<>();
        for (Match.FieldMatch match : matches) {
            if (!match.name().isEmpty() && !seen.add(match.name().toLowerCase(Locale.ROOT))) {
                fields.mistake(field, "\"" + match.name() + "\" appears twice", "each name once");
            }
        }
        return matches;
    }

    /** Reads a route's action ({@code to}, {@code redirect} or {@code respond}) and its path rewrite. */
    static final class ActionReader {
        static final String TEXT = "text/plain; charset=utf-8";

        private static final String TO = "an upstream's name, or a list of { upstream, weight }";
        private static final int MAX_TARGETS = 100;
        private static final int MAX_WEIGHT = 1_000_000;
        private static final int MAX_BODY_LENGTH = 64 * 1024;

        private ActionReader() {}

        /** Exactly one of the three. */
        static Action read(MappingReader fields) {
            Optional<Action> forward = fields.has("to") ? Optional.of(forward(fields)) : Optional.empty();
            Optional<Action> redirect = fields.child("redirect", "a mapping such as { location: /new }")
                    .map(ActionReader::redirect);
            Optional<Action> respond = fields.child("respond", "a mapping such as { status: 200, body: pong }")
                    .map(ActionReader::respond);
            long count = List.of("to", "redirect", "respond").stream()
                    .filter(fields::has)
                    .count();
            if (count != 1) {
                String message = count == 0 ? "has no action" : "has more than one action";
                fields.mistakes().add(fields.place(), message, "exactly one of to, redirect, respond");
            }
            return forward.or(() -> redirect).or(() -> respond).orElse(new Action.Forward(List.of()));
        }

        /** {@code to}: one upstream, or several by weight. */
        static Action.Forward forward(MappingReader fields) {
            ReadContext reading = fields.reading();
            SyntaxNode tree = fields.tree("to");
            if (tree instanceof SyntaxNode.Scalar scalar) {
                reading.names().use(NameRegistry.Kind.UPSTREAM, scalar.text(), fields.place("to"));
                return new Action.Forward(List.of(new Action.Target(scalar.text(), 1)));
            }
            if (tree == null && !fields.has("to")) {
                fields.missing("to", TO);
                return new Action.Forward(List.of());
            }
            Set<String> seen = new HashSet<>();
            List<Action.Target> targets = fields.items("to", TO, (item, path) -> target(reading, item, path, seen));
            if (tree instanceof SyntaxNode.Sequence
                    && targets.stream().mapToInt(Action.Target::weight).sum() == 0) {
                fields.mistake("to", "has no target with a weight above 0", "at least one");
            }
            if (targets.size() > MAX_TARGETS) {
                fields.mistake("to", "has " + targets.size() + " targets", "at most " + MAX_TARGETS);
            }
            return new Action.Forward(targets);
        }

        private static Action.Target target(ReadContext reading, SyntaxNode item, ConfigPath path, Set<String> seen) {
            MappingReader fields =
                    MappingReader.of(reading, item, path, "a mapping such as { upstream: orders, weight: 95 }");
            String upstream = fields.required("upstream", ValueParsers::name, "an upstream's name", "");
            int weight = NumberFields.integer(fields, "weight", 1, 0, MAX_WEIGHT);
            fields.end();
            if (!upstream.isEmpty()) {
                reading.names().use(NameRegistry.Kind.UPSTREAM, upstream, fields.place("upstream"));
                if (!seen.add(upstream)) {
                    fields.mistake("upstream", "upstream \"" + upstream + "\" appears twice", "each upstream once");
                }
            }
            return new Action.Target(upstream, weight);
        }

        private static Action redirect(MappingReader fields) {
            int status = fields.value("status", ActionReader::redirectStatus, "301, 302, 303, 307 or 308")
                    .orElse(302);
            String location = fields.required(
                    "location",
                    ActionReader::location,
                    "a path or an http(s) URL, which may contain {path} and {query}",
                    "/");
            fields.end();
            return new Action.Redirect(status, location);
        }

        private static Optional<Integer> redirectStatus(String text) {
            return ValueParsers.integer(text, 301, 308)
                    .filter(status -> status != 304 && status != 305 && status != 306);
        }

        private static Optional<String> location(String text) {
            String plain = text.replace("{path}", "").replace("{query}", "");
            boolean starts = text.startsWith("/")
                    || text.startsWith("{path}")
                    || text.startsWith("http://")
                    || text.startsWith("https://");
            boolean visible = plain.chars().allMatch(c -> c > 0x20 && c < 0x7f && "\"<>\\^`{|}".indexOf(c) < 0);
            return starts && visible ? Optional.of(text) : Optional.empty();
        }

        private static Action respond(MappingReader fields) {
            int status = NumberFields.integer(fields, "status", 200, 200, 599);
            String body = fields.value("body", ValueParsers::any, "text").orElse("");
            String type = fields.value("content-type", ValueParsers::headerValue, "a media type, e.g. text/plain")
                    .orElse(TEXT);
            fields.reserved("file", "headers").end();
            if (body.length() > MAX_BODY_LENGTH) {
                fields.mistake("body", "has " + body.length() + " characters", "at most " + MAX_BODY_LENGTH);
            }
            if (!body.isEmpty() && (status == 204 || status == 205 || status == 304)) {
                fields.mistake("body", "a response with status " + status + " has no body", "no body");
            }
            return new Action.Respond(status, body, type);
        }

        /** {@code { strip-prefix: /x }} or {@code { prefix: /x, replacement: /y }}; {@code path} is what the route matches. */
        static Optional<Rewrite> rewrite(MappingReader parent, Optional<PathPattern> path) {
            return parent.renamed("rewrite", "path-rewrite")
                    .child("path-rewrite", "{ strip-prefix: /x } or { prefix: /x, replacement: /y }")
                    .map(fields -> rewriteOf(fields, path));
        }

        private static Rewrite rewriteOf(MappingReader fields, Optional<PathPattern> path) {
            Optional<String> strip = prefix(fields, "strip-prefix", path);
            Optional<String> prefix = prefix(fields, "prefix", path);
            Optional<String> replacement = fields.value("replacement", PathPattern::literal, PathPattern.LITERAL);
            boolean maps = fields.value("map-location", ValueParsers::bool, ValueParsers.TRUTH)
                    .orElse(true);
            fields.reserved("regex", "path").end();
            if (fields.has("strip-prefix") == fields.has("prefix")) {
                fields.mistakes().add(fields.place(), "needs one of strip-prefix and prefix", "exactly one");
            }
            if (fields.has("prefix") != fields.has("replacement")) {
                fields.mistakes().add(fields.place(), "prefix and replacement must be set together", "both");
            }
            return new Rewrite(strip.or(() -> prefix).orElse("/"), replacement.orElse(""), maps);
        }

        private static Optional<String> prefix(MappingReader fields, String field, Optional<PathPattern> path) {
            Optional<String> prefix = fields.value(field, PathPattern::literal, PathPattern.LITERAL);
            if (prefix.isPresent() && path.isPresent() && !path.get().beginsWith(prefix.get())) {
                String message = "is not a prefix of the path " + path.get().text();
                fields.mistake(field, message, "a prefix of every matching path");
            }
            return prefix;
        }
    }
}
