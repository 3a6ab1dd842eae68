package io.weir.config.parse;

import io.weir.config.model.Api;
import io.weir.config.model.Consumer;
import io.weir.config.model.Credential;
import io.weir.config.model.Credential.ClaimMapping;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.PathHandling;
import io.weir.config.model.PathHandling.Aspect;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Action;
import io.weir.config.model.Template;
import io.weir.config.model.TokenIssuer;
import io.weir.config.model.Upstream;
import io.weir.protocol.http.value.IpAddress;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds valid settings that are probably unintended. */
public final class Warnings {
    private static final int MAX = 20;
    private static final Pattern NGINX_VARIABLE =
            Pattern.compile("\\$(?:[1-9]\\b|(?:host|scheme|uri|args|(?:request|remote|server|http|proxy|is)_\\w+)\\b)");
    private static final Pattern TEMPLATE_VARIABLE =
            Pattern.compile("\\{(?:client|request|consumer|path|match|header|query)\\.[\\w.-]+}");
    private static final Pattern SECRET_REFERENCE = Pattern.compile("(?:\\w+ )?(?:env|file):");
    private static final String DENIED =
            " has no authorize policy; with `defaults: { authorize: deny }` it returns 403 for every request";

    private Warnings() {}

    /** @param policy the affected policy; empty if none */
    record Warning(String policy, String text) {}

    /** One line per warning, in configuration order. The last of each kind counts those omitted. */
    public static List<String> of(GatewayConfig document) {
        return of(document, _ -> false);
    }

    /** @param isStored whether there is a consumer of that name outside of the configuration */
    public static List<String> of(GatewayConfig document, Predicate<String> isStored) {
        return all(document, isStored).stream().map(Warning::text).toList();
    }

    static List<Warning> all(GatewayConfig document) {
        return all(document, _ -> false);
    }

    private static List<Warning> all(GatewayConfig document, Predicate<String> isStored) {
        List<String> denied = new ArrayList<>();
        if (document.defaults().deniesWithoutRule()) {
            addDenied(document, denied);
        }
        List<Warning> all = new ArrayList<>(
                bounded(denied.stream().map(line -> new Warning("", line)).toList()));
        RouteWarnings.of(document)
                .forEach(lines -> all.addAll(bounded(
                        lines.stream().map(line -> new Warning("", line)).toList())));
        all.addAll(bounded(ofUnusedPolicies(document)));
        all.addAll(bounded(hosts(document)));
        all.addAll(bounded(LoginWarnings.of(document)));
        all.addAll(bounded(AmbiguityWarnings.of(document)));
        all.addAll(bounded(ofPatterns(document)));
        all.addAll(bounded(ofVariables(document)));
        all.addAll(bounded(ofCredentials(document)));
        all.addAll(bounded(ofStickyCookies(document)));
        all.addAll(bounded(AcmeWarnings.of(document)));
        all.addAll(bounded(UnknownNames.warnings(document, isStored)));
        return all;
    }

    /** In Kong, a plugin without a route applies to all. One that a scope offers to a team is meant to wait. */
    private static List<Warning> ofUnusedPolicies(GatewayConfig document) {
        Set<String> used = new HashSet<>();
        document.listeners().forEach(listener -> used.addAll(listener.policies()));
        List<String> last = List.of();
        for (Route route : document.routes()) {
            if (!route.policies().equals(last)) {
                last = route.policies();
                used.addAll(last);
            }
        }
        for (Api api : document.apis()) {
            used.addAll(api.policies());
            api.versions().forEach(version -> used.addAll(version.policies()));
        }
        document.defaults().parts().values().forEach(scope -> used.addAll(scope.policies()));
        return document.policies().stream()
                .map(Policy::name)
                .filter(name -> !used.contains(name) && !Policy.isImplied(name))
                .map(name -> new Warning(
                        name,
                        "policy \"" + name + "\" has no effect; add it to `policies` of a route, an API or a listener"))
                .toList();
    }

    /** Finds patterns that mean something else in other proxies, and expressions whose order is left to the file. */
    private static List<Warning> ofPatterns(GatewayConfig document) {
        List<String> lines = new ArrayList<>();
        Map<Route.Match, Map<String, Route>> rivals = new HashMap<>();
        Optional<Route> firstPrefix = document.routes().stream()
                .filter(route -> route.match().path().endsWith("/**")
                        && !route.match().path().equals("/**"))
                .findFirst();
        Set<List<String>> withCatchAll = new HashSet<>();
        document.routes().stream()
                .map(Route::match)
                .filter(match -> match.pathText().equals("/**"))
                .forEach(match -> withCatchAll.add(match.hosts()));
        for (Route route : document.routes()) {
            Route.Match match = route.match();
            int before = lines.size();
            String path = match.path();
            if (match.pathRegex().isPresent()) {
                if (match.pathRegex().get().pattern().startsWith("/")) {
                    lines.add("the regex matches anywhere in the path; begin it with ^ to match from the start");
                }
                if (firstPrefix.isPresent()
                        && match.priority() == 0
                        && path.equals("/**")
                        && RegexReader.literalPrefix(match.pathRegex().get()).length() <= 1
                        && route.files().isEmpty()
                        && route.action() instanceof Action.Respond fixed
                        && fixed.status() >= 400) {
                    lines.add("routes with a path prefix, such as \""
                            + firstPrefix.get().name()
                            + "\", win over this regex; to reject their paths too, set `priority: 1`");
                }
                rival(route, rivals)
                        .filter(_ -> match.extras().rank() == 0)
                        .ifPresent(other -> lines.add("if a path also matches the regex of route \"" + other.name()
                                + "\", the earlier route is used; set `priority` to choose"));
            } else if (path.equals("/") && !withCatchAll.contains(match.hosts())) {
                lines.add("`path: /` matches only / itself; for every path, write /**");
            } else if (path.length() > 1
                    && path.endsWith("/")
                    && !path.contains("{")
                    && !path.contains("/:")
                    && (route.action() instanceof Action.Forward
                            || route.files().isPresent())) {
                lines.add("the path " + path + " matches only itself; for everything below it, write " + path + "**");
            } else if (path.contains("/:") || path.contains(".+") || path.endsWith("$")) {
                PathPattern.translated(path)
                        .ifPresent(own ->
                                lines.add("the path " + path + " is matched literally; did you mean " + own + "?"));
            }
            if (!match.hosts().isEmpty()
                    && match.hosts().stream()
                            .anyMatch(host ->
                                    host.startsWith(Route.Match.REGEX) && !host.contains("^") && !host.contains("$"))) {
                lines.add("the regex matches anywhere in the host; enclose it in ^ and $ to match all of it");
            }
            for (int i = before; i < lines.size(); i++) {
                lines.set(i, "route \"" + route.name() + "\": " + lines.get(i));
            }
        }
        return lines.stream().map(line -> new Warning("", line)).toList();
    }

    private static List<Route> branches(GatewayConfig document) {
        List<Route> all = new ArrayList<>(document.routes().size());
        for (Route route : document.routes()) {
            if (route.action() instanceof Action.Split) {
                all.addAll(route.branches());
            } else {
                all.add(route);
            }
        }
        return all;
    }

    private static List<Warning> ofVariables(GatewayConfig document) {
        List<Warning> found = new ArrayList<>();
        for (Route route : branches(document)) {
            if (route.action() instanceof Action.Redirect redirect) {
                addLiteral(
                        route,
                        NGINX_VARIABLE.matcher(redirect.location()),
                        "a location has {path}, {query} and {match.1}",
                        found);
            }
            if (route.request().isEmpty() && route.response().isEmpty()) {
                continue;
            }
            for (Map<String, String> headers : List.of(
                    route.request().set(),
                    route.request().add(),
                    route.response().set(),
                    route.response().add())) {
                for (String value : headers.values()) {
                    for (Pattern variable : List.of(NGINX_VARIABLE, TEMPLATE_VARIABLE)) {
                        addLiteral(
                                route,
                                variable.matcher(value),
                                "for variables such as {client.address}, use a `rewrite` policy",
                                found);
                    }
                }
            }
        }
        return found;
    }

    private static List<Warning> ofCredentials(GatewayConfig document) {
        List<Warning> found = new ArrayList<>();
        for (Route route : branches(document)) {
            if (!route.request().isEmpty()) {
                addCredentials("route \"" + route.name() + "\"", route.request(), found);
            }
        }
        for (Policy policy : document.policies()) {
            if (policy instanceof Policy.Headers headers) {
                addCredentials("policy \"" + policy.name() + "\"", headers.request(), found);
            } else if (policy instanceof RewritePolicy rewrite) {
                RewritePolicy.TemplateEdits edits = rewrite.request().headers();
                addCredentials(
                        "policy \"" + policy.name() + "\"",
                        new FieldEdits(texts(edits.set()), texts(edits.add()), List.of()),
                        found);
            }
        }
        for (Api api : document.apis()) {
            api.versions()
                    .forEach(version -> addCredentials(
                            "API \"" + api.name() + "/" + version.name() + "\"", version.request(), found));
        }
        for (Upstream upstream : document.upstreams()) {
            upstream.health()
                    .active()
                    .ifPresent(active -> addCredentials(
                            "probes of upstream \"" + upstream.name() + "\"",
                            active.probe().headers(),
                            found));
        }
        return found;
    }

    private static Map<String, String> texts(Map<String, Template> templates) {
        Map<String, String> texts = new LinkedHashMap<>();
        templates.forEach((name, template) -> texts.put(name, template.toString()));
        return texts;
    }

    private static void addCredentials(String owner, FieldEdits edits, List<Warning> found) {
        for (Map<String, String> headers : List.of(edits.set(), edits.add())) {
            headers.forEach((name, value) -> {
                if (SECRET_REFERENCE.matcher(value).lookingAt()) {
                    found.add(
                            new Warning(
                                    "",
                                    owner + ": the value of " + name
                                            + " is sent literally; for a secret, write { from: \"env:NAME\", prefix: \"Bearer \" } under set"));
                } else if (value.equals(ConfigText.HIDDEN)) {
                    found.add(new Warning(
                            "", owner + ": " + name + " is \"hidden\", as in a viewer's copy of the configuration"));
                }
            });
        }
    }

    private static void addLiteral(Route route, Matcher variable, String advice, List<Warning> found) {
        if (variable.find()) {
            found.add(new Warning(
                    "", "route \"" + route.name() + "\": " + variable.group() + " is sent literally; " + advice));
        }
    }

    private static List<String> upstreams(Route route) {
        return route.branches().stream()
                .flatMap(branch -> branch.action() instanceof Route.Action.Forward forward
                        ? forward.targets().stream()
                        : Stream.empty())
                .map(Route.Action.Target::upstream)
                .toList();
    }

    private static List<Warning> ofStickyCookies(GatewayConfig document) {
        List<Warning> found = new ArrayList<>();
        if (document.upstreams().stream().allMatch(upstream -> upstream.sticky().isEmpty())) {
            return found;
        }
        Map<List<String>, List<String>> users = new HashMap<>();
        // Within one split, one cookie is right: it names the side too.
        List<List<String>> splits = document.routes().stream()
                .map(Warnings::upstreams)
                .filter(names -> names.size() > 1)
                .distinct()
                .toList();
        for (Upstream upstream : document.upstreams()) {
            if (upstream.sticky().orElse(null) instanceof Upstream.Sticky.Cookie cookie) {
                List<String> earlier = users.computeIfAbsent(identity(cookie), _ -> new ArrayList<>());
                Set<String> partners = splits.stream()
                        .filter(split -> split.contains(upstream.name()))
                        .flatMap(List::stream)
                        .collect(Collectors.toSet());
                earlier.stream()
                        .filter(other -> !partners.contains(other))
                        .findFirst()
                        .ifPresent(
                                other -> found.add(
                                        new Warning(
                                                "",
                                                "upstreams \"" + other + "\" and \"" + upstream.name()
                                                        + "\" overwrite each other's sticky cookie if they serve the same host; give each its own name")));
                earlier.add(upstream.name());
            }
        }
        return found;
    }

    /** A cookie replaces the one with the same name, domain and path, whatever its other attributes are (RFC 6265 §5.3). */
    private static List<String> identity(Upstream.Sticky.Cookie cookie) {
        return Stream.concat(
                        Stream.of(cookie.name()),
                        Stream.of(cookie.attributes().split("; "))
                                .filter(attribute -> attribute.startsWith("Path=") || attribute.startsWith("Domain=")))
                .toList();
    }

    /** An earlier route that differs only in a path expression whose literal prefix does not rule out an overlap. */
    private static Optional<Route> rival(Route route, Map<Route.Match, Map<String, Route>> earlier) {
        Route.Match match = route.match();
        Route.Match others = match.withPlainPath(match.path());
        Map<String, Route> byPrefix = earlier.computeIfAbsent(others, _ -> new TreeMap<>());
        String prefix = RegexReader.literalPrefix(match.pathRegex().orElseThrow());
        Optional<Route> rival = byPrefix.entrySet().stream()
                .filter(other -> other.getKey().startsWith(prefix) || prefix.startsWith(other.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
        byPrefix.putIfAbsent(prefix, route);
        return rival;
    }

    /** A server that is addressed by name usually rejects the client's {@code Host}. */
    private static List<Warning> hosts(GatewayConfig document) {
        Set<String> forTcp = new HashSet<>();
        document.listeners().stream()
                .flatMap(listener -> listener.relay().stream())
                .forEach(tcp -> forTcp.addAll(tcp.upstreams()));
        return document.upstreams().stream()
                .filter(upstream ->
                        upstream.tls().isPresent() && upstream.host().isEmpty() && !forTcp.contains(upstream.name()))
                .flatMap(upstream -> upstream.endpoints().stream()
                        .map(upstream::serverName)
                        .filter(name -> !name.equals("localhost") && IpAddress.parse(name) == null)
                        .limit(1)
                        .map(name -> new Warning(
                                "",
                                "upstream \"" + upstream.name() + "\" uses TLS for " + name
                                        + " but sends the client's Host header; set `host: " + name
                                        + "`, or `host: client` to keep it")))
                .toList();
    }

    private static List<Warning> bounded(List<Warning> warnings) {
        if (warnings.size() <= MAX) {
            return warnings;
        }
        List<Warning> first = new ArrayList<>(warnings.subList(0, MAX));
        first.add(new Warning("", "and " + (warnings.size() - MAX) + " more of the kind"));
        return first;
    }

    private static void addDenied(GatewayConfig document, List<String> lines) {
        Set<String> rules = new HashSet<>();
        for (Policy policy : document.policies()) {
            if (policy instanceof Policy.Authorize) {
                rules.add(policy.name());
            }
        }
        for (Api api : document.apis()) {
            for (Api.Version version : api.versions()) {
                if (lacks(rules, api.policies()) && lacks(rules, version.policies())) {
                    lines.add("api " + api.name() + ", version " + version.name() + DENIED);
                }
            }
        }
        for (Route route : document.routes()) {
            if (lacks(rules, route.policies())) {
                lines.add("route " + route.name() + DENIED);
            }
        }
    }

    private static boolean lacks(Set<String> rules, List<String> policies) {
        return policies.stream().noneMatch(rules::contains);
    }

    /** Warns about names and paths that may be confused with others that have different permissions. */
    static final class AmbiguityWarnings {
        private static final Pattern PARAMETER = Pattern.compile("\\{[^/}]*}");

        private AmbiguityWarnings() {}

        static List<Warnings.Warning> of(GatewayConfig document) {
            List<Warnings.Warning> found = new ArrayList<>();
            addNames(document, found);
            addPaths(document, found);
            return found;
        }

        /** Finds consumers with their own credentials that anyone with a token for their name could impersonate. */
        private static void addNames(GatewayConfig document, List<Warnings.Warning> found) {
            List<String> names = document.consumers().stream()
                    .filter(consumer -> consumer.tokens().isEmpty() && hasCredentials(consumer))
                    .map(Consumer::name)
                    .toList();
            if (names.isEmpty()) {
                return;
            }
            List<String> ownIssuers = document.policies().stream()
                    .filter(TokenIssuer.class::isInstance)
                    .map(policy -> ((TokenIssuer) policy).issuer())
                    .toList();
            for (Policy policy : document.policies()) {
                if (policy instanceof Policy.Authenticate authenticate) {
                    authenticate.requirement().credentials().stream()
                            .filter(credential -> !(credential instanceof Credential.Jwt jwt
                                    && ownIssuers.containsAll(jwt.issuers())))
                            .flatMap(credential -> credential.claimMapping().stream())
                            .filter(ClaimMapping::byName)
                            .findFirst()
                            .ifPresent(
                                    mapping -> found.add(
                                            new Warnings.Warning(
                                                    policy.name(),
                                                    "policy \"" + policy.name() + "\": a token whose "
                                                            + mapping.consumer() + " is \""
                                                            + names.getFirst() + "\" is treated as that consumer"
                                                            + (names.size() > 1
                                                                    ? " (likewise for " + (names.size() - 1) + " more)"
                                                                    : "")
                                                            + "; if users can choose their names, set `consumer: { by-name: false }`")));
                }
            }
        }

        private static boolean hasCredentials(Consumer consumer) {
            return !consumer.apiKeys().isEmpty()
                    || consumer.basic().isPresent()
                    || !consumer.certificates().isEmpty()
                    || !consumer.signatureKeys().isEmpty();
        }

        /** Finds routes with different policies whose paths some backends treat as equal. */
        private static void addPaths(GatewayConfig document, List<Warnings.Warning> found) {
            Map<String, PathHandling> upstreams = new HashMap<>();
            for (Upstream upstream : document.upstreams()) {
                upstreams.put(upstream.name(), upstream.paths());
            }
            Map<Action, Set<Aspect>> ignored = new HashMap<>();
            // Of two spellings, at least one is not canonical. Most configurations have few such paths.
            Set<String> contested = new HashSet<>();
            for (Route route : document.routes()) {
                String path = shape(route.match().path());
                String lenient = lenient(path);
                if (!lenient.equals(path)) {
                    contested.add(lenient);
                }
            }
            if (contested.isEmpty()) {
                return;
            }
            Map<String, Route> first = new HashMap<>();
            for (Route route : document.routes()) {
                if (route.match().pathRegex().isPresent()) {
                    continue;
                }
                String path = shape(route.match().path());
                if (!contested.contains(lenient(path))) {
                    continue;
                }
                String same = path;
                Set<Aspect> aspects =
                        ignored.computeIfAbsent(route.action(), action -> mayIgnore(action, upstreams, document));
                if (aspects.contains(Aspect.CASE)) {
                    same = same.toLowerCase(Locale.ROOT);
                }
                if (aspects.contains(Aspect.TRAILING_SLASH) && same.length() > 1) {
                    same = same.endsWith("/") ? same.substring(0, same.length() - 1) : same;
                }
                Route other = first.putIfAbsent(route.match().hosts() + same, route);
                boolean differs = other != null
                        && !shape(other.match().path()).equals(path)
                        && !new HashSet<>(other.policies()).equals(new HashSet<>(route.policies()));
                if (differs) {
                    found.add(new Warnings.Warning(
                            "",
                            "routes \"" + other.name() + "\" and \"" + route.name()
                                    + "\" have different policies, but many backends treat their paths as equal; if yours do not, set "
                                    + "`paths` of the upstream"));
                }
            }
        }

        /** In lower case and without trailing slashes. */
        private static String lenient(String path) {
            int end = path.length();
            while (end > 1 && path.charAt(end - 1) == '/') {
                end--;
            }
            return path.substring(0, end).toLowerCase(Locale.ROOT);
        }

        /** The pattern without the names of its parameters. */
        static String shape(String path) {
            return path.indexOf('{') < 0 ? path : PARAMETER.matcher(path).replaceAll("{}");
        }

        private static Set<Aspect> mayIgnore(
                Action action, Map<String, PathHandling> upstreams, GatewayConfig document) {
            Set<Aspect> ignored = EnumSet.noneOf(Aspect.class);
            for (Action.Target target :
                    action instanceof Action.Forward forward ? forward.targets() : List.<Action.Target>of()) {
                PathHandling paths = upstreams.getOrDefault(target.upstream(), PathHandling.NONE);
                for (Aspect aspect : Aspect.values()) {
                    if (paths.mayIgnore(aspect, document.defaults().paths())) {
                        ignored.add(aspect);
                    }
                }
            }
            return ignored;
        }
    }
}
