package io.weir.config.model;

import com.google.re2j.Pattern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Match conditions and the handling of matching requests. */
public record Route(
        String name,
        Match match,
        List<String> policies,
        Action action,
        Optional<Rewrite> rewrite,
        FieldEdits request,
        FieldEdits response) {
    public Route {
        policies = List.copyOf(policies);
    }

    /** The action of a route for requests that passed its policies. */
    public sealed interface Action {
        /**
         * To one of the upstreams, by weight.
         *
         * @param splitBy requests with the same value of this key go to the same upstream
         */
        record Forward(
                List<Target> targets,
                Upstream.Overrides overrides,
                Optional<RequestKey> splitBy,
                List<Mirror> mirrors,
                Optional<Hedge> hedge)
                implements Action {
            public Forward(List<Target> targets) {
                this(targets, Upstream.Overrides.NONE, Optional.empty(), List.of(), Optional.empty());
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

        /** @param location absolute, or a path; {@code {path}} and {@code {query}} stand for the request's own */
        record Redirect(int status, String location) implements Action {
            /** A variable in the location; the group is its name. */
            public static final Pattern VARIABLE =
                    Pattern.compile("\\{(path|query|path\\.\\*\\*|(?:path|match)\\.[\\w-]+)}");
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
            int priority) {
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

        public Match(
                List<String> hosts,
                String path,
                List<String> methods,
                List<FieldMatch> headers,
                List<FieldMatch> query,
                List<String> listeners) {
            this(hosts, path, methods, headers, query, listeners, List.of(), Optional.empty(), 0);
        }

        /** The same conditions for other hosts and another path. */
        public Match at(List<String> otherHosts, String otherPath) {
            return new Match(otherHosts, otherPath, methods, headers, query, listeners, cookies, pathRegex, priority);
        }

        /** The number of conditions for headers, query and cookies. */
        public int fieldCount() {
            return headers.size() + query.size() + cookies.size();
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

        /** Without a value and a regular expression, it checks only for presence. */
        public record FieldMatch(String name, Optional<String> value, Optional<Pattern> regex) {
            public FieldMatch(String name, Optional<String> value) {
                this(name, value, Optional.empty());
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
            return rest.equals("/") && prefix.endsWith("/") && !replacement.isEmpty()
                    ? replacement
                    : bareReplacement() + rest;
        }
    }
}
