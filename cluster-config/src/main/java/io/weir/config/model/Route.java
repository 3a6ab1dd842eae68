package io.weir.config.model;

import com.google.re2j.Pattern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Match conditions and the handling of matching requests.
 *
 * @param files with them, {@code action} is for requests that find no file
 * @param tags by which plans can select it
 */
public record Route(
        String name,
        Match match,
        List<String> policies,
        Action action,
        Optional<Rewrite> rewrite,
        FieldEdits request,
        FieldEdits response,
        Optional<StaticFiles> files,
        List<String> tags) {
    public Route {
        policies = List.copyOf(policies);
        tags = List.copyOf(tags);
    }

    public Route(
            String name,
            Match match,
            List<String> policies,
            Action action,
            Optional<Rewrite> rewrite,
            FieldEdits request,
            FieldEdits response) {
        this(name, match, policies, action, rewrite, request, response, Optional.empty(), List.of());
    }

    /** Also for its branches. */
    public Route withPolicies(List<String> others) {
        Action own = action instanceof Action.Split split
                ? new Action.Split(split.branches().stream()
                        .map(branch -> new Action.Branch(
                                branch.weight(), branch.route().withPolicies(others)))
                        .toList())
                : action;
        return new Route(name, match, others, own, rewrite, request, response, files, tags);
    }

    /** The name of the policy that responds for it, such as {@code @portal/NAME}. */
    public Optional<String> target() {
        for (int i = 0; i < policies.size(); i++) {
            if (Policy.isImplied(policies.get(i)) && policies.get(i).endsWith("/" + name)) {
                return Optional.of(policies.get(i));
            }
        }
        return Optional.empty();
    }

    /** Where its requests go, for people. */
    public List<String> describe() {
        return files.map(folder -> List.of("files " + folder.root() + ", then "
                        + folder.fallbackFile()
                                .orElseGet(() -> action.describe().getFirst())))
                .or(() -> target().map(policy -> List.of(policy.substring(1, policy.indexOf('/')))))
                .orElseGet(action::describe);
    }

    /** The routes that handle its requests: those of its {@link Action.Split}, or else itself. */
    public List<Route> branches() {
        return action instanceof Action.Split split
                ? split.branches().stream().map(Action.Branch::route).toList()
                : List.of(this);
    }

    /** The action of a route for requests that passed its policies. */
    public sealed interface Action {
        /**
         * To one of the upstreams, by weight.
         *
         * @param splitBy requests with the same value of this key go to the same upstream
         * @param host the {@code Host} that backends get, in place of the upstream's
         */
        record Forward(
                List<Target> targets,
                Upstream.Overrides overrides,
                Optional<RequestKey> splitBy,
                List<Mirror> mirrors,
                Optional<Hedge> hedge,
                Optional<String> host)
                implements Action {
            public Forward(List<Target> targets) {
                this(targets, Upstream.Overrides.NONE, Optional.empty(), List.of(), Optional.empty(), Optional.empty());
            }

            public Forward {
                targets = List.copyOf(targets);
                mirrors = List.copyOf(mirrors);
            }

            /** The names of all upstreams that get requests, mirrors included. */
            public List<String> upstreams() {
                return Stream.concat(
                                targets.stream().map(Target::upstream),
                                mirrors.stream().map(Mirror::upstream))
                        .toList();
            }
        }

        /** Draws one of several ways of handling a request by weight. */
        record Split(List<Branch> branches) implements Action {
            public Split {
                branches = List.copyOf(branches);
            }
        }

        /** @param route the splitting route with the action, rewrite and edits of one item of {@code to} */
        record Branch(int weight, Route route) {}

        /** Where requests go, for people: one line for each upstream or branch. */
        default List<String> describe() {
            return switch (this) {
                case Forward forward ->
                    forward.targets.stream()
                            .map(target -> target.upstream
                                    + (forward.targets.size() == 1 ? "" : " (weight " + target.weight + ")"))
                            .toList();
                case Split split ->
                    split.branches.stream()
                            .map(branch ->
                                    branch.route.action.describe().getFirst() + " (weight " + branch.weight + ")")
                            .toList();
                case Redirect redirect -> List.of("redirect " + redirect.status + " " + redirect.location);
                case Respond respond -> List.of("respond " + respond.status);
            };
        }

        /**
         * An upstream that gets copies of requests.
         *
         * @param share of the requests, 0 to 1
         * @param maxBodyBytes requests with a larger body are not copied
         * @param maxInFlight copies that a node has at the upstream at once
         */
        record Mirror(String upstream, double share, int maxBodyBytes, int maxInFlight) {}

        /**
         * Sends a slow request to a second endpoint too.
         *
         * @param after the delay; zero if {@code percentile} decides
         * @param percentile of recent response times, 50 to 99.9; 0 if {@code after} decides
         * @param budget the share of requests that may be sent twice, 0 to 1
         * @param idempotent declares that requests of any method may be sent twice
         */
        record Hedge(Duration after, double percentile, double budget, boolean idempotent) {}

        /** @param weight 0 to 1,000,000, relative to the others */
        record Target(String upstream, int weight) {}

        /**
         * @param location absolute, or a path; {@code {path}} and {@code {query}} stand for the request's own. With {@code parts}, only
         *     their description
         * @param maps their values are parts of URLs, and each has a default
         */
        record Redirect(int status, String location, Optional<UrlParts> parts, Map<String, Template.Table> maps)
                implements Action {
            /** A variable in the location; the group is its name. */
            public static final Pattern VARIABLE =
                    Pattern.compile("\\{(path|query|path\\.\\*\\*|(?:path|match|request|map)\\.[\\w-]+)}");
        }

        /** What a redirect changes in the URL of the request. At most one of {@code path} and {@code prefix} is present. */
        record UrlParts(
                Optional<String> scheme,
                Optional<String> host,
                Optional<Integer> port,
                Optional<String> path,
                Optional<Rewrite> prefix) {
            public String describe() {
                return scheme.orElse("{request.scheme}") + "://" + host.orElse("{request.host}")
                        + port.map(number -> ":" + number).orElse("")
                        + path.or(() -> prefix.map(rewrite -> rewrite.bareReplacement() + "/…"))
                                .orElse("{path}");
            }
        }

        /** A fixed response. */
        record Respond(int status, String body, String contentType) implements Action {}
    }

    /**
     * A route's conditions, all of which must match. An empty list matches everything.
     *
     * @param hosts exact ({@code api.example.com}), wildcard ({@code *.example.com}, one or more labels), or {@link #REGEX} and a
     *     regular expression
     * @param path {@code /exact}, {@code /prefix/**} (any suffix, even empty) or {@code /orders/{id}} (one segment each); with a
     *     {@code pathRegex}, the prefix that all its matches have
     * @param listeners listener names
     * @param priority a higher one wins, however specific the other route is
     */
    public record Match(
            List<String> hosts,
            String path,
            List<String> methods,
            List<FieldMatch> headers,
            List<FieldMatch> query,
            List<String> listeners,
            List<FieldMatch> cookies,
            Optional<Pattern> pathRegex,
            int priority,
            Extras extras) {
        /** Marks a regular expression where other text is possible too. */
        public static final String REGEX = "~";

        public Match {
            hosts = List.copyOf(hosts);
            methods = List.copyOf(methods);
            headers = List.copyOf(headers);
            query = List.copyOf(query);
            listeners = List.copyOf(listeners);
            cookies = List.copyOf(cookies);
        }

        /**
         * Requests for another path from where this route can be reached, whatever headers and methods it requires. They come from
         * clients also if this route is internal, because its responses name public documents there.
         */
        public Match beside(String otherPath) {
            return new Match(
                    hosts,
                    otherPath,
                    List.of(),
                    List.of(),
                    List.of(),
                    listeners,
                    List.of(),
                    Optional.empty(),
                    priority,
                    new Extras(
                            0,
                            false,
                            extras.sites(),
                            extras.addresses(),
                            extras.scheme(),
                            Optional.empty(),
                            List.of()));
        }

        public Match(
                List<String> hosts,
                String path,
                List<String> methods,
                List<FieldMatch> headers,
                List<FieldMatch> query,
                List<String> listeners) {
            this(hosts, path, methods, headers, query, listeners, List.of(), Optional.empty(), 0, Extras.NONE);
        }

        /**
         * What few routes use.
         *
         * @param rank among routes of the same priority, host and path, a higher one wins, and of equal ones above 0 the earlier
         * @param strictMethods GET does not include HEAD, and other methods get no 405
         * @param addresses networks of the client
         * @param uri for path and query
         * @param not none of them may match
         * @param internal it matches the redirects of backends, in place of the requests of clients
         */
        public record Extras(
                int rank,
                boolean strictMethods,
                List<String> sites,
                List<String> addresses,
                Optional<String> scheme,
                Optional<Pattern> uri,
                List<Match> not,
                boolean internal) {
            public static final Extras NONE =
                    new Extras(0, false, List.of(), List.of(), Optional.empty(), Optional.empty(), List.of());

            /** For the requests of clients. */
            public Extras(
                    int rank,
                    boolean strictMethods,
                    List<String> sites,
                    List<String> addresses,
                    Optional<String> scheme,
                    Optional<Pattern> uri,
                    List<Match> not) {
                this(rank, strictMethods, sites, addresses, scheme, uri, not, false);
            }

            int conditionCount() {
                return (addresses.isEmpty() ? 0 : 1)
                        + (scheme.isEmpty() ? 0 : 1)
                        + (uri.isEmpty() ? 0 : 1)
                        + not.size();
            }
        }

        /** The same conditions for another path, without a regular expression for it. */
        public Match withPlainPath(String otherPath) {
            return new Match(
                    hosts, otherPath, methods, headers, query, listeners, cookies, Optional.empty(), priority, extras);
        }

        /** Whether {@link #withPlainPath} would make the two equal. */
        boolean differsOnlyInPath(Match other) {
            return hosts.equals(other.hosts)
                    && methods.equals(other.methods)
                    && headers.equals(other.headers)
                    && query.equals(other.query)
                    && listeners.equals(other.listeners)
                    && cookies.equals(other.cookies)
                    && priority == other.priority
                    && extras.equals(other.extras);
        }

        /** A quick test before {@link #addressLists}. */
        public boolean mayHaveAddressLists() {
            return !extras.addresses().isEmpty() || !extras.not().isEmpty();
        }

        /** See {@link Extras}. */
        public boolean isInternal() {
            return extras.internal;
        }

        /** Whether it names listeners or sites. */
        public boolean isLocal() {
            return !listeners.isEmpty() || !extras.sites.isEmpty();
        }

        /** The same conditions for other hosts and another path. */
        public Match at(List<String> otherHosts, String otherPath) {
            return new Match(
                    otherHosts, otherPath, methods, headers, query, listeners, cookies, pathRegex, priority, extras);
        }

        /** The files and URLs among its addresses, also among the negated ones. */
        public Stream<String> addressLists() {
            return Stream.concat(
                    extras.addresses().stream().filter(AddressPolicy::isList),
                    extras.not().stream().flatMap(Match::addressLists));
        }

        /** The number of conditions other than those for host, path, method, listener and site. */
        public int fieldCount() {
            return headers.size() + query.size() + cookies.size() + extras.conditionCount();
        }

        /** Names and wildcards that cover all matching hosts; empty if any host may match. */
        public List<String> possibleHosts() {
            for (String host : hosts) {
                if (host.startsWith(REGEX)) {
                    return List.of();
                }
            }
            return hosts;
        }

        /** The path, or {@link #REGEX} and its regular expression. */
        public String pathText() {
            return pathRegex.map(regex -> REGEX + regex.pattern()).orElse(path);
        }

        /** Compiles the regular expression among the hosts, of which there is one at most. */
        public Optional<Pattern> hostRegex() {
            return hosts.stream()
                    .filter(host -> host.startsWith(REGEX))
                    .findFirst()
                    .map(Match::compileHost);
        }

        /** @param host begins with {@link #REGEX} */
        public static Pattern compileHost(String host) {
            return Pattern.compile(host.substring(REGEX.length()), Pattern.CASE_INSENSITIVE);
        }

        /** The numbers and names of all groups. They are numbered in the order path, host, headers, query, cookies. */
        public List<String> groups() {
            List<Pattern> all = new ArrayList<>();
            pathRegex.ifPresent(all::add);
            hostRegex().ifPresent(all::add);
            for (List<FieldMatch> fields : List.of(headers, query, cookies)) {
                fields.forEach(field -> field.regex.ifPresent(all::add));
            }
            List<String> groups = new ArrayList<>();
            int number = 0;
            for (Pattern regex : all) {
                for (int i = 0; i < regex.groupCount(); i++) {
                    groups.add(String.valueOf(++number));
                }
                groups.addAll(regex.namedGroups().keySet());
            }
            return groups;
        }

        /** Without a value and a regular expression, it checks only for presence. With {@code any}, each repetition and list item counts. */
        public record FieldMatch(String name, Optional<String> value, Optional<Pattern> regex, boolean any) {
            public FieldMatch(String name, Optional<String> value) {
                this(name, value, Optional.empty(), false);
            }

            /** {@code =VALUE}, {@code ~REGEX}, or empty for presence. */
            public Optional<String> condition() {
                return value.map(text -> "=" + text).or(() -> regex.map(pattern -> REGEX + pattern.pattern()));
            }
        }
    }

    /**
     * Replaces a path prefix before forwarding.
     *
     * @param mapsLocation whether URLs in responses are mapped back
     */
    public record Rewrite(String prefix, String replacement, boolean mapsLocation) {
        /** Changes no path, for a route that only sets whether URLs in responses are mapped back. */
        public static Rewrite identity(boolean mapsLocation) {
            return new Rewrite("/", "/", mapsLocation);
        }

        public Rewrite(String prefix, String replacement) {
            this(prefix, replacement, true);
        }

        /** Without a trailing slash. */
        public String barePrefix() {
            return bare(prefix);
        }

        /** Without a trailing slash. */
        public String bareReplacement() {
            return bare(replacement);
        }

        /** {@link #apply} for a path whose first segments may spell the prefix with other escapes. */
        public String applyToSpelling(String path) {
            String bare = barePrefix();
            int rest = 0;
            for (int slash = bare.indexOf('/'); slash >= 0 && rest >= 0; slash = bare.indexOf('/', slash + 1)) {
                rest = path.indexOf('/', rest + 1);
            }
            return apply(rest < 0 ? bare : bare + path.substring(rest));
        }

        private static String bare(String path) {
            return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        }

        /** Replaces whole segments, however prefix and replacement end. The path must have the prefix. */
        public String apply(String path) {
            String rest = path.substring(Math.min(barePrefix().length(), path.length()));
            if (rest.isEmpty()) {
                return replacement.isEmpty() ? "/" : replacement;
            }
            return bareReplacement() + rest;
        }
    }
}
