package io.weir.config.parse;

import com.google.re2j.Pattern;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Action;
import io.weir.config.model.Route.Match;
import io.weir.config.model.Route.Rewrite;
import io.weir.config.parse.ReadContext.NameRegistry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads one of {@code routes}. */
final class RouteReader {
    private static final int MAX_PRIORITY = 1_000_000;
    private static final int MAX_RANK = 1_000_000_000;
    /** A {@code not} within a {@code not} is a second condition for one field. */
    private static final int MAX_NEGATIONS = 2;

    private static final String EVERYTHING = "/**";
    private static final String FIELD_MATCH = "{ name: X, value: y }, or a name that only has to be present";

    private RouteReader() {}

    /** @param targets takes the policy that responds for the route, if it has one */
    static Route read(MappingReader fields, Consumer<Policy> targets) {
        String name = fields.reading().names().declare(NameRegistry.Kind.ROUTE, fields);
        Optional<MappingReader> matching = fields.child("match", "a mapping such as { path: /search }");
        int priority = fields.integer("priority", 0, -MAX_PRIORITY, MAX_PRIORITY);
        int rank = fields.integer("rank", 0, 0, MAX_RANK);
        Match match = matching.map(conditions -> match(conditions, priority, rank, 0))
                .orElseGet(() -> new Match(
                        List.of(),
                        EVERYTHING,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        priority,
                        new Match.Extras(
                                rank, false, List.of(), List.of(), Optional.empty(), Optional.empty(), List.of())));
        List<String> policies = policies(fields);
        for (PolicyKind<?> kind : PolicyKind.where(true)) {
            Optional<? extends Policy> target = kind.reader().apply("@" + kind.word() + "/" + name, fields);
            if (target.isPresent()) {
                targets.accept(target.get());
                policies = Stream.concat(
                                policies.stream(), Stream.of(target.get().name()))
                        .toList();
            }
        }
        SplitReader split = new SplitReader(match);
        Action written = ActionReader.read(fields, match, split);
        Optional<StaticFilesReader> folder =
                fields.child("files", StaticFilesReader.EXPECTED).map(StaticFilesReader::read);
        Action action = fields.reading()
                .names()
                .once(ForwardingReader.read(
                        folder.map(StaticFilesReader::fallback).orElse(written), fields));
        Optional<PathPattern> path = PathPattern.of(match.path());
        Optional<Rewrite> rewrite = ActionReader.rewrite(fields, path);
        if (rewrite.isPresent() && !(action instanceof Action.Forward) && folder.isEmpty()) {
            String field = fields.has("path-rewrite") ? "path-rewrite" : "redirects";
            fields.mistake(field, "has no effect on a route that does not forward", field + " only with to");
        }
        Route route = split.apply(
                fields,
                new Route(
                        name,
                        match,
                        policies,
                        action,
                        rewrite,
                        HeaderEditsReader.read(fields, "request-headers", HeaderEditTarget.REQUEST),
                        HeaderEditsReader.read(fields, "response-headers", HeaderEditTarget.RESPONSE),
                        folder.map(StaticFilesReader::files)));
        fields.reserved("metadata")
                .elsewhere("cache", "a policy with cache, named in policies")
                .elsewhere("cors", "a policy with cors, named in policies")
                .end();
        fields.reading().checks().route(route, fields.place("policies"), fields.place());
        return route;
    }

    /** Registers the references of a reused route for the cross-checks, as {@link #read} would. */
    static void registerReused(ReadContext reading, Route route) {
        NameRegistry names = reading.names();

        registerReused(names, route.match());
        route.policies().stream()
                .filter(name -> !Policy.isImplied(name))
                .forEach(name -> names.use(NameRegistry.Kind.POLICY, name, ConfigLocation.NOWHERE));
        for (Route branch : route.branches()) {
            if (branch.action() instanceof Action.Forward forward) {
                forward.upstreams()
                        .forEach(name -> names.use(NameRegistry.Kind.UPSTREAM, name, ConfigLocation.NOWHERE));
            }
        }
        reading.checks().registerReused(route);
    }

    private static void registerReused(NameRegistry names, Match match) {
        match.listeners().forEach(name -> names.use(NameRegistry.Kind.LISTENER, name, ConfigLocation.NOWHERE));
        match.extras().sites().forEach(name -> names.use(NameRegistry.Kind.SITE, name, ConfigLocation.NOWHERE));
        match.extras().not().forEach(negated -> registerReused(names, negated));
    }

    private static Match match(MappingReader fields, int priority, int rank, int negations) {
        List<String> hosts = hostsOrRegex(fields);
        Optional<MappingReader> form = fields.json("path") instanceof SyntaxNode.Mapping
                ? fields.child("path", PathPattern.EXPECTED)
                : Optional.empty();
        Optional<String> literal = form.flatMap(RouteReader::literalPath);
        Optional<Pattern> regex = literal.isPresent() ? Optional.empty() : form.flatMap(RouteReader::pathRegex);
        Match match = new Match(
                hosts,
                form.isPresent()
                        ? literal.or(() -> regex.map(RegexReader::enclosingPath))
                                .orElse(EVERYTHING)
                        : path(fields, "path", EVERYTHING),
                distinct(fields, "methods", ValueParsers.METHOD, ValueParsers::method),
                fieldMatches(fields, "headers", ValueParsers.FIELD, ValueParsers::headerName),
                fieldMatches(fields, "query", "a query parameter's name", ValueParsers::queryName),
                listeners(fields),
                fieldMatches(fields, "cookies", "a cookie's name", ValueParsers::headerName),
                regex,
                priority,
                fields.reading().names().once(extras(fields, rank, negations)));
        List<String> groups = match.groups();
        if (Set.copyOf(groups).size() < groups.size()) {
            fields.mistakes().add(fields.place(), "has two groups of the same name", "each name once");
        }
        fields.reserved("media-type").end();
        return match;
    }

    private static Match.Extras extras(MappingReader fields, int rank, int negations) {
        Match.Extras extras = new Match.Extras(
                rank,
                fields.flag("strict-methods", false),
                distinct(fields, "sites", "a site's name", ValueParsers::name),
                fields.oneOrMore("address", ValueParsers.NETWORK, ValueParsers::network),
                fields.value("scheme", RedirectReader::scheme, "http or https"),
                fields.child("uri", "a mapping such as { regex: '^/a[?]b' }").flatMap(RegexReader::only),
                negations == MAX_NEGATIONS ? List.of() : negations(fields, negations + 1));
        extras.sites()
                .forEach(name -> fields.reading().names().use(NameRegistry.Kind.SITE, name, fields.place("sites")));
        if (extras.strictMethods() && !fields.has("methods")) {
            fields.mistake("strict-methods", "has no effect without methods", "both");
        }
        if (fields.isEmptyList("address")) {
            fields.mistake("address", "is empty", "at least one network, or omit the field");
        }
        return extras;
    }

    /** One match, or a list of them. */
    private static List<Match> negations(MappingReader fields, int depth) {
        String expected = "a mapping of conditions, such as { methods: [GET] }";
        List<MappingReader> all = fields.json("not") instanceof SyntaxNode.Sequence
                ? fields.items("not", expected, (item, at) -> fields.item(item, at, expected))
                : fields.child("not", expected).stream().toList();
        all.stream().filter(MappingReader::isEmpty).forEach(one -> one.mistakes()
                .add(one.place(), "excludes every request", expected));
        return all.stream().map(one -> match(one, 0, 0, depth)).toList();
    }

    /** {@code { exact }} or {@code { prefix }} as a pattern; empty if it has neither. */
    private static Optional<String> literalPath(MappingReader fields) {
        Optional<String> exact = fields.value("exact", PathPattern::literal, PathPattern.LITERAL);
        Optional<String> prefix = fields.value("prefix", PathPattern::literal, PathPattern.LITERAL);
        if (!fields.has("exact") && !fields.has("prefix")) {
            return Optional.empty();
        }
        if (fields.has("exact") && fields.has("prefix") || fields.json("regex") != null) {
            fields.mistakes().add(fields.place(), "has more than one form", "one of exact, prefix and regex");
        }
        fields.end();
        return exact.or(() -> prefix.map(text -> text.replaceFirst("/$", "") + EVERYTHING))
                .or(() -> Optional.of(EVERYTHING));
    }

    private static Optional<Pattern> pathRegex(MappingReader fields) {
        Optional<Pattern> regex = RegexReader.only(fields);
        if (regex.isEmpty()) {
            return regex;
        }
        String reason = regex.get().pattern().chars().anyMatch(c -> c <= ' ' || c > '~')
                ? "has a character that must be percent-encoded (in capitals)"
                : PathPattern.reason(RegexReader.enclosingPath(regex.get()));
        if (reason.isEmpty()) {
            return regex;
        }
        fields.mistake("regex", reason, "an expression for paths in normal form");
        return Optional.empty();
    }

    /** A list of names and {@code { regex }}, or one {@code { regex }}. */
    private static List<String> hostsOrRegex(MappingReader fields) {
        SyntaxNode tree = fields.json("hosts");
        Set<String> hosts = new LinkedHashSet<>();
        List<Pattern> regexes = new ArrayList<>();
        if (tree instanceof SyntaxNode.Mapping) {
            fields.child("hosts", ValueParsers.HOST).flatMap(RegexReader::only).ifPresent(regexes::add);
        } else if (tree instanceof SyntaxNode.Sequence list
                && list.items().stream().anyMatch(SyntaxNode.Mapping.class::isInstance)) {
            fields.items("hosts", ValueParsers.HOST, (item, at) -> {
                Optional<String> host = item instanceof SyntaxNode.Scalar scalar
                        ? ValueParsers.hostPattern(scalar.text())
                        : Optional.empty();
                host.ifPresentOrElse(hosts::add, () -> RegexReader.only(fields.item(item, at, ValueParsers.HOST))
                        .ifPresent(regexes::add));
                return host;
            });
        } else {
            return hosts(fields);
        }
        if (regexes.size() > 1) {
            fields.mistake("hosts", "has more than one regex", "one, with alternatives separated by |");
        }
        regexes.forEach(regex -> hosts.add(Match.REGEX + regex.pattern()));
        return List.copyOf(hosts);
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
            fields.mistake(
                    field,
                    scalar.kind() + " " + reason
                            + PathPattern.translated(scalar.text())
                                    .map(own -> "; did you mean " + own + "?")
                                    .orElse(""),
                    PathPattern.EXPECTED);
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
        if (fields.tree(field) instanceof SyntaxNode.Mapping mapping) {
            mapping.entries().forEach((key, entry) -> {
                ConfigLocation place = new ConfigLocation(
                        entry.keyAt(), fields.place(field).path().field(key));
                if (name.apply(key).isEmpty()) {
                    fields.mistakes().add(place, "\"" + key + "\" is not a name", expected);
                }
                if (entry.value() instanceof SyntaxNode.Scalar scalar && !scalar.absent()) {
                    matches.add(new Match.FieldMatch(key, Optional.of(scalar.text())));
                } else {
                    MappingReader regex = fields.item(entry.value(), place.path(), "one value, or { regex: … }");
                    matches.add(new Match.FieldMatch(key, Optional.empty(), RegexReader.only(regex), false));
                }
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
                Optional<Pattern> regex = RegexReader.read(pair);
                if (value.isPresent() && regex.isPresent()) {
                    pair.mistake("regex", "cannot be combined with value", "one of the two");
                }
                boolean any = pair.flag("any", false);
                if (any && !pair.has("value") && !pair.has("regex")) {
                    pair.mistake("any", "has no effect without a value or a regex", "one of the two as well");
                }
                pair.reserved("pattern", "prefix")
                        .elsewhere("not", "not beside headers, query and cookies")
                        .end();
                return new Match.FieldMatch(of, value, regex, any);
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

        private static final String TARGET = "a mapping such as { upstream: orders, weight: 95 }";
        private static final String TO = "an upstream's name, or a list of { upstream, weight }";
        private static final Map<String, Boolean> REDIRECTS = Map.of("rewrite", true, "keep", false);
        private static final int MAX_TARGETS = 100;
        static final int MAX_WEIGHT = 1_000_000;
        private static final int MAX_BODY_LENGTH = 64 * 1024;

        private ActionReader() {}

        /** Exactly one of the three, unless the route has files. */
        static Action read(MappingReader fields, Match match, SplitReader split) {
            if (!fields.has("to")) {
                fields.tree("to"); // lists it among the known fields
            }
            Optional<Action> forward = fields.has("to")
                    ? Optional.of(forward(fields, () -> targets(fields, "to", split::item, 0)))
                    : Optional.empty();
            Optional<Action> redirect = RedirectReader.read(fields, match);
            Optional<Action> respond = respondOf(fields);
            boolean hasTarget = PolicyKind.where(true).stream().anyMatch(kind -> fields.has(kind.word()));
            List<String> actions = Stream.concat(
                            Stream.of("to", "redirect", "respond", "files"),
                            PolicyKind.where(true).stream().map(PolicyKind::word))
                    .toList();
            long count = actions.stream().filter(fields::has).count();
            if (count != 1) {
                String message = count == 0 ? "has no action" : "has more than one action";
                fields.mistakes().add(fields.place(), message, "exactly one of " + String.join(", ", actions));
            }
            return forward.or(() -> redirect)
                    .or(() -> respond)
                    .orElse(hasTarget ? new Action.Respond(200, "", TEXT) : new Action.Forward(List.of()));
        }

        /** {@code to}: one upstream, or several by weight. */
        static Action.Forward forward(MappingReader fields) {
            return forward(fields, () -> weighted(fields, "to"));
        }

        /** A list of {@code { upstream, weight }}, of which at least one gets traffic. */
        static List<Action.Target> weighted(MappingReader fields, String field) {
            Set<String> seen = new HashSet<>();
            return targets(fields, field, item -> target(item, seen), 1);
        }

        private static List<Action.Target> targets(
                MappingReader fields, String field, Function<MappingReader, Action.Target> read, int minWeight) {
            List<Action.Target> targets =
                    fields.items(field, TO, (item, path) -> read.apply(fields.item(item, path, TARGET)));
            if (fields.json(field) instanceof SyntaxNode.Sequence
                    && targets.stream().noneMatch(target -> target.weight() >= minWeight)) {
                fields.mistake(field, "has no target with a weight above 0", "at least one");
            }
            if (targets.size() > MAX_TARGETS) {
                fields.mistake(field, "has " + targets.size() + " targets", "at most " + MAX_TARGETS);
            }
            return targets;
        }

        private static Action.Forward forward(MappingReader fields, Supplier<List<Action.Target>> list) {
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
            return new Action.Forward(list.get());
        }

        private static Action.Target target(MappingReader fields, Set<String> seen) {
            String upstream = fields.required("upstream", ValueParsers::name, "an upstream's name", "");
            int weight = fields.integer("weight", 1, 0, MAX_WEIGHT);
            fields.end();
            if (!upstream.isEmpty()) {
                fields.reading().names().use(NameRegistry.Kind.UPSTREAM, upstream, fields.place("upstream"));
                if (!seen.add(upstream)) {
                    fields.mistake("upstream", "upstream \"" + upstream + "\" appears twice", "each upstream once");
                }
            }
            return new Action.Target(upstream, weight);
        }

        static Optional<Action> respondOf(MappingReader parent) {
            return parent.child("respond", "a mapping such as { status: 200, body: pong }")
                    .map(ActionReader::respond);
        }

        private static Action respond(MappingReader fields) {
            int status = fields.integer("status", 200, 200, 599);
            String body = fields.value("body", ValueParsers::any, "text").orElse("");
            String type = fields.value("content-type", ValueParsers::headerValue, "a media type, e.g. text/plain")
                    .orElse(TEXT);
            fields.elsewhere("file", "files of the route, in place of respond")
                    .elsewhere("headers", "response-headers of the route")
                    .end();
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
            Optional<Boolean> redirects =
                    parent.value("redirects", text -> Optional.ofNullable(REDIRECTS.get(text)), "rewrite or keep");
            return parent.renamed("rewrite", "path-rewrite")
                    .child("path-rewrite", "{ strip-prefix: /x } or { prefix: /x, replacement: /y }")
                    .map(fields -> rewriteOf(fields, path, redirects))
                    .or(() -> redirects.map(Rewrite::identity));
        }

        private static Rewrite rewriteOf(
                MappingReader fields, Optional<PathPattern> path, Optional<Boolean> redirects) {
            Optional<String> strip = prefix(fields, "strip-prefix", path);
            Optional<String> prefix = prefix(fields, "prefix", path);
            Optional<String> replacement = fields.value("replacement", PathPattern::literal, PathPattern.LITERAL);
            boolean maps = fields.value("map-location", ValueParsers::bool, ValueParsers.TRUTH)
                    .or(() -> redirects)
                    .orElse(true);
            if (redirects.isPresent() && redirects.get() != maps) {
                fields.mistake("map-location", "contradicts redirects", "only redirects");
            }
            fields.reserved("regex")
                    .elsewhere("path", "a policy with rewrite, named in policies")
                    .end();
            if (fields.has("strip-prefix") == fields.has("prefix")) {
                fields.mistakes().add(fields.place(), "needs one of strip-prefix and prefix", "exactly one");
            }
            if (fields.has("prefix") != fields.has("replacement")) {
                fields.mistakes().add(fields.place(), "prefix and replacement must be set together", "both");
            }
            return new Rewrite(strip.or(() -> prefix).orElse("/"), replacement.orElse(""), maps);
        }

        static Optional<String> prefix(MappingReader fields, String field, Optional<PathPattern> path) {
            Optional<String> prefix = fields.value(field, PathPattern::literal, PathPattern.LITERAL);
            if (prefix.isPresent() && path.isPresent() && !path.get().beginsWith(prefix.get())) {
                String message = "is not a prefix of the path " + path.get().text();
                fields.mistake(field, message, "a prefix of every matching path");
            }
            return prefix;
        }
    }
}
