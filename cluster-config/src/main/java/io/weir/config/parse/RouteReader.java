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
        String name = fields.reading()
                .names()
                .declare(
                        NameRegistry.Kind.ROUTE,
                        fields.about("The name of the route, which logs, metrics and commands use."));
        Optional<MappingReader> matching = fields.about("The conditions that a request must all meet.", "every request")
                .child("match", "a mapping such as { path: /search }");
        int priority = fields.about("Of the routes that match a request, [the one with the highest"
                        + " priority](reference/routes.md#which-route-is-used) is used.")
                .integer("priority", 0, -MAX_PRIORITY, MAX_PRIORITY);
        int rank = fields.about("Orders the routes that have [the same host and"
                        + " path](reference/routes.md#which-route-is-used). Unlike each"
                        + " further value of `priority`, it adds no lookup to requests.")
                .integer("rank", 0, 0, MAX_RANK);
        boolean internal = fields.about("The route matches no request of a client, only the [redirects of"
                        + " backends](reference/policies/accel-redirect.md).")
                .flag("internal", false);
        Match match = matching.map(conditions -> match(conditions, priority, rank, internal, 0))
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
                                rank,
                                false,
                                List.of(),
                                List.of(),
                                Optional.empty(),
                                Optional.empty(),
                                List.of(),
                                internal)));
        List<String> policies = policies(
                fields.about("The names of the route's [policies](reference/policies/README.md), in any order."));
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
        Optional<StaticFilesReader> folder = fields.about("Serves the files of a folder.")
                .child("files", StaticFilesReader.EXPECTED)
                .map(StaticFilesReader::read);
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
                        HeaderEditsReader.ofRequests(fields, "request-headers"),
                        HeaderEditsReader.ofResponses(fields, "response-headers"),
                        folder.map(StaticFilesReader::files),
                        fields.about(
                                        "Labels by which [plans](reference/plans.md#which-routes-a-plan-opens) can select the"
                                                + " route. `weir import openapi` writes those of the operation.")
                                .oneOrMore("tags", ValueTypes.TAG)));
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

    private static Match match(MappingReader fields, int priority, int rank, boolean internal, int negations) {
        List<String> hosts = hostsOrRegex(fields);
        Optional<MappingReader> form = fields.about(
                                        "The path: `/exact`, `/prefix/**` (which includes `/prefix`), or"
                                                + " `/orders/{id}` with a parameter for one segment. `/` matches only `/`.",
                                        "`/**`")
                                .takes("path", ValueTypes.PATH)
                                .json("path")
                        instanceof SyntaxNode.Mapping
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
                distinct(
                        fields.about(
                                "The methods, in capitals. `GET` includes `HEAD`."
                                        + " Requests with other methods get 405.",
                                "every method"),
                        "methods",
                        ValueTypes.METHOD),
                fieldMatches(
                        fields.about("The headers that a request must have, as `{ NAME: value }` or as"
                                + " a list. A name without a value only has to be present."),
                        "headers",
                        ValueTypes.HEADER),
                fieldMatches(
                        fields.about("The query parameters that a request must have, written like"
                                + " `headers`. Of repeated parameters, the first counts."),
                        "query",
                        ValueTypes.QUERY_NAME),
                listeners(fields),
                fieldMatches(
                        fields.about("The cookies that a request must have, written like"
                                + " `headers`. Of repeated cookies, the first counts."),
                        "cookies",
                        ValueTypes.COOKIE),
                regex,
                priority,
                fields.reading().names().once(extras(fields, rank, internal, negations)));
        List<String> groups = match.groups();
        if (Set.copyOf(groups).size() < groups.size()) {
            fields.mistakes().add(fields.place(), "has two groups of the same name", "each name once");
        }
        fields.reserved("media-type").end();
        return match;
    }

    private static Match.Extras extras(MappingReader fields, int rank, boolean internal, int negations) {
        Match.Extras extras = new Match.Extras(
                rank,
                fields.about("`GET` does not include `HEAD`, and requests with other methods get 404.")
                        .flag("strict-methods", false),
                distinct(
                        fields.about(
                                "The [sites](reference/listeners.md#sites) of"
                                        + " listeners on which the route matches.",
                                "every site"),
                        "sites",
                        ValueTypes.NAME.expecting("a site's name")),
                fields.about(
                                "The networks, [lists](reference/policies/address.md#lists) or [countries](reference/geo.md) in which the [client's"
                                        + " address](reference/listeners.md#client-address) must be.",
                                "every client")
                        .oneOrMore("address", AddressPolicyReader.CLIENTS),
                fields.about(
                                "The scheme of the request. Behind a `trusted`"
                                        + " proxy, `X-Forwarded-Proto` counts too.",
                                "both")
                        .value("scheme", ValueTypes.SCHEME),
                fields.about("An expression for the path in normal form, followed by `?` and the"
                                + " query as it was sent. Its groups are not available to templates.")
                        .child("uri", "a mapping such as { regex: '^/a[?]b' }")
                        .flatMap(RegexReader::only),
                negations == MAX_NEGATIONS ? List.of() : negations(fields, internal, negations + 1),
                internal);
        extras.sites()
                .forEach(name -> fields.reading().names().use(NameRegistry.Kind.SITE, name, fields.place("sites")));
        if (extras.strictMethods() && !fields.has("methods")) {
            fields.mistake("strict-methods", "has no effect without methods", "both");
        }
        GeoReader.checkEntries(fields, "address", extras.addresses());
        if (fields.isEmptyList("address")) {
            fields.mistake("address", "is empty", "at least one network, or omit the field");
        }
        return extras;
    }

    /** One match, or a list of them. */
    private static List<Match> negations(MappingReader fields, boolean internal, int depth) {
        String expected = "a mapping of conditions, such as { methods: [GET] }";
        List<MappingReader> all = fields.about("Excludes the requests that match these conditions, or one of several."
                                        + " It may contain one more `not`, for a second condition on the same"
                                        + " field. Other [spellings](reference/paths.md) of an excluded path get 400.")
                                .json("not")
                        instanceof SyntaxNode.Sequence
                ? fields.items("not", expected, (item, at) -> fields.item(item, at, expected))
                : fields.child("not", expected).stream().toList();
        all.stream()
                .filter(MappingReader::isEmpty)
                .forEach(one -> one.mistakes().add(one.place(), "excludes every request", expected));
        return all.stream().map(one -> match(one, 0, 0, internal, depth)).toList();
    }

    /** {@code { exact }} or {@code { prefix }} as a pattern; empty if it has neither. */
    private static Optional<String> literalPath(MappingReader fields) {
        Optional<String> exact = fields.about(
                        "The whole path. A `*` in it is ordinary text. Use one of `exact`, `prefix` and `regex`.")
                .value("exact", ValueTypes.PATH);
        Optional<String> prefix = fields.about("This path and everything below it. A `*` in it is ordinary text.")
                .value("prefix", ValueTypes.PATH);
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
        SyntaxNode tree = fields.about(
                        "The hosts, such as `api.example.com`. `*.example.com` stands for"
                                + " one or more labels. One item may be a regular expression.",
                        "every host")
                .json("hosts");
        Set<String> hosts = new LinkedHashSet<>();
        List<Pattern> regexes = new ArrayList<>();
        switch (tree) {
            case SyntaxNode.Mapping _ ->
                fields.child("hosts", ValueParsers.HOST)
                        .flatMap(RegexReader::only)
                        .ifPresent(regexes::add);
            case SyntaxNode.Sequence list
            when list.items().stream().anyMatch(SyntaxNode.Mapping.class::isInstance) ->
                fields.items("hosts", ValueParsers.HOST, (item, at) -> {
                    Optional<String> host = item instanceof SyntaxNode.Scalar scalar
                            ? ValueParsers.hostPattern(scalar.text())
                            : Optional.empty();
                    host.ifPresentOrElse(
                            hosts::add,
                            () -> RegexReader.only(fields.item(item, at, ValueParsers.HOST))
                                    .ifPresent(regexes::add));
                    return host;
                });
            case null, default -> {
                return hosts(fields);
            }
        }
        if (regexes.size() > 1) {
            fields.mistake("hosts", "has more than one regex", "one, with alternatives separated by |");
        }
        regexes.forEach(regex -> hosts.add(Match.REGEX + regex.pattern()));
        return List.copyOf(hosts);
    }

    /** The caller says what they mean. */
    static List<String> hosts(MappingReader fields) {
        return distinct(fields, "hosts", ValueTypes.HOST);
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
        List<String> names = distinct(
                fields.about("The listeners on which the route matches.", "every listener"),
                "listeners",
                ValueTypes.NAME.expecting("a listener's name"));
        names.forEach(
                name -> fields.reading().names().use(NameRegistry.Kind.LISTENER, name, fields.place("listeners")));
        return names;
    }

    /** The names of policies, each once. The caller says what they apply to. */
    static List<String> policies(MappingReader fields) {
        List<String> names = distinct(fields, "policies", ValueTypes.NAME.expecting("a policy's name"));
        names.forEach(name -> fields.reading().names().use(NameRegistry.Kind.POLICY, name, fields.place("policies")));
        return names;
    }

    static List<String> distinct(MappingReader fields, String field, ValueType<String> type) {
        return distinct(fields, field, fields.words(field, type));
    }

    /** Reports the words that the field has twice. */
    static List<String> distinct(MappingReader fields, String field, List<String> words) {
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

    private static List<Match.FieldMatch> fieldMatches(MappingReader fields, String field, ValueType<String> name) {
        List<Match.FieldMatch> matches = new ArrayList<>();
        if (fields.tree(field) instanceof SyntaxNode.Mapping mapping) {
            mapping.entries().forEach((key, entry) -> {
                ConfigLocation place = new ConfigLocation(
                        entry.keyAt(), fields.place(field).path().field(key));
                if (name.apply(key).isEmpty()) {
                    fields.mistakes().add(place, "\"" + key + "\" is not a name", name.expected());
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
                    fields.takesItems(field, name);
                    if (name.apply(scalar.text()).isEmpty()) {
                        fields.mistakes()
                                .add(new ConfigLocation(item.at(), path), "is " + item.kind(), name.expected());
                    }
                    return new Match.FieldMatch(scalar.text(), Optional.empty());
                }
                MappingReader pair = MappingReader.of(fields.reading(), item, path, FIELD_MATCH);
                String of = pair.about("The name of the header, parameter or cookie.")
                        .required("name", name, "");
                Optional<String> value = pair.about("The value that it must have. Without `value` and"
                                + " `regex`, it only has to be present.")
                        .value("value", ValueTypes.TEXT);
                Optional<Pattern> regex = RegexReader.read(pair);
                if (value.isPresent() && regex.isPresent()) {
                    pair.mistake("regex", "cannot be combined with value", "one of the two");
                }
                boolean any = pair.about("Each occurrence counts, and not only the first. So do the items of a"
                                + " header that are separated by commas, and the parameters after `;`.")
                        .flag("any", false);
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
        private static final ValueType<Boolean> REDIRECTS =
                ValueType.either("rewrite", "keep").expecting("rewrite or keep");
        private static final int MAX_TARGETS = 100;
        static final int MAX_WEIGHT = 1_000_000;
        private static final int MAX_BODY_LENGTH = 64 * 1024;

        private ActionReader() {}

        /** Exactly one of the three, unless the route has files. */
        static Action read(MappingReader fields, Match match, SplitReader split) {
            if (!fields.about("The upstream that gets the requests, or several by weight. Items can"
                            + " have [their own action and"
                            + " changes](reference/routes.md#splits-with-different-handling). A"
                            + " route has exactly one of `to`, `redirect`, `respond`, `files`,"
                            + " `portal` and `token-endpoint`.")
                    .has("to")) {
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
            SyntaxNode tree = fields.takes("to", ValueTypes.UPSTREAM).tree("to");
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
            String upstream = fields.about("The upstream.").required("upstream", ValueTypes.UPSTREAM, "");
            int weight = fields.about("The upstream's share of the traffic, relative to the other weights.")
                    .integer("weight", 1, 0, MAX_WEIGHT);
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
            return parent.about("Responds with a fixed text.")
                    .child("respond", "a mapping such as { status: 200, body: pong }")
                    .map(ActionReader::respond);
        }

        private static Action respond(MappingReader fields) {
            int status = fields.about("The status of the response.").integer("status", 200, 200, 599);
            String body =
                    fields.about("The body, of at most 65,536 characters.").valueOr("body", ValueTypes.TEXT, "");
            String type = fields.about("The media type of the body.")
                    .valueOr(
                            "content-type",
                            ValueType.text("media type", ValueParsers::headerValue, "a media type, e.g. text/plain"),
                            TEXT);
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
            Optional<Boolean> redirects = parent.about(
                            "With `rewrite`, the [URLs and cookies in"
                                    + " responses](reference/routes.md#location-of-rewritten-paths) are mapped"
                                    + " back to the public address.",
                            "`rewrite` if the path or the host is changed")
                    .value("redirects", REDIRECTS);
            return parent.renamed("rewrite", "path-rewrite")
                    .about("Replaces whole segments at the start of the path before the request is forwarded."
                            + " For other changes, use the policy [rewrite](reference/policies/rewrite.md).")
                    .child("path-rewrite", "{ strip-prefix: /x } or { prefix: /x, replacement: /y }")
                    .map(fields -> rewriteOf(fields, path, redirects))
                    .or(() -> redirects.map(Rewrite::identity));
        }

        private static Rewrite rewriteOf(
                MappingReader fields, Optional<PathPattern> path, Optional<Boolean> redirects) {
            Optional<String> strip = prefix(
                    fields.about("This prefix is removed. Use either `strip-prefix` or `prefix`."),
                    "strip-prefix",
                    path);
            Optional<String> prefix = prefix(fields.about("This prefix is replaced by `replacement`."), "prefix", path);
            Optional<String> replacement = fields.about(
                            "The path that takes the place of `prefix`. With the prefix `/`,"
                                    + " the replacement `/base` turns `/x` into `/base/x` and `/` into `/base/`.",
                            "required with `prefix`")
                    .value("replacement", ValueTypes.PATH);
            boolean maps = fields.about(
                            "The same as `redirects`: `true` is `rewrite`, and `false` is `keep`.", "`true`")
                    .value("map-location", ValueTypes.BOOLEAN)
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
            Optional<String> prefix = fields.value(field, ValueTypes.PATH);
            if (prefix.isPresent() && path.isPresent() && !path.get().beginsWith(prefix.get())) {
                String message = "is not a prefix of the path " + path.get().text();
                fields.mistake(field, message, "a prefix of every matching path");
            }
            return prefix;
        }
    }
}
