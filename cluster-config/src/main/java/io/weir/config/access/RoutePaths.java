package io.weir.config.access;

import io.weir.config.model.Route.Match;
import io.weir.config.model.RouteDescription;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the routes that can match the same requests. It compares hosts, paths, methods and listeners; in doubt, they overlap. */
final class RoutePaths {
    static final String REST = "**";
    static final String ANY_HOST = "";

    /** By the part of the path before any parameter, with a slash at its end. */
    private final NavigableMap<String, List<RouteDescription>> byPrefix = new TreeMap<>();

    RoutePaths(List<RouteDescription> routes) {
        routes.forEach(route -> byPrefix.computeIfAbsent(prefix(route.match()), _ -> new ArrayList<>(1))
                .add(route));
    }

    static String prefix(Match match) {
        return prefix(match.path());
    }

    static String prefix(String pattern) {
        String path = pattern + "/";
        int end = 0;
        while (end < path.length() && path.charAt(end) != '{' && !path.startsWith("**", end)) {
            end++;
        }
        return path.substring(0, path.lastIndexOf('/', end - 1) + 1).replace("//", "/");
    }

    /** Those whose paths begin with this prefix. */
    Stream<RouteDescription> below(String prefix) {
        return byPrefix.subMap(prefix, prefix + Character.MAX_VALUE).values().stream()
                .flatMap(List::stream);
    }

    /** Those whose paths have exactly this prefix. */
    List<RouteDescription> at(String prefix) {
        return byPrefix.getOrDefault(prefix, List.of());
    }

    /** The routes that can get the requests of one that is gone. */
    List<RouteDescription> successorsOf(RouteDescription gone) {
        Match own = gone.match();
        String prefix = prefix(own);
        List<RouteDescription> overlapping = Stream.concat(
                        below(prefix),
                        IntStream.range(1, prefix.length())
                                .filter(end -> prefix.charAt(end - 1) == '/')
                                .mapToObj(end -> byPrefix.getOrDefault(prefix.substring(0, end), List.of()))
                                .flatMap(List::stream))
                .filter(route -> mayOverlap(route.match(), own) && !alwaysWins(route.match(), own))
                .toList();
        List<Match> covering = overlapping.stream()
                .map(RouteDescription::match)
                .filter(match -> covers(match, own))
                .toList();
        return overlapping.stream()
                .filter(route -> covering.stream().noneMatch(cover -> alwaysWins(cover, route.match())))
                .toList();
    }

    static boolean dependsOnOrder(Match match) {
        return match.pathRegex().isPresent()
                || match.hosts().size() != match.possibleHosts().size()
                || match.extras().rank() > 0;
    }

    static boolean mayOverlap(Match one, Match other) {
        return one.isInternal() == other.isInternal()
                && mayOverlap(pattern(one), pattern(other))
                && overlap(one.methods(), other.methods())
                && overlap(one.listeners(), other.listeners())
                && haveCommonHosts(one.possibleHosts(), other.possibleHosts());
    }

    /** Of two patterns of paths. */
    static boolean mayOverlap(String one, String other) {
        List<String> first = List.of(one.split("/"));
        List<String> second = List.of(other.split("/"));
        for (int i = 0; i < Math.max(first.size(), second.size()); i++) {
            String own = i < first.size() ? first.get(i) : "";
            String theirs = i < second.size() ? second.get(i) : "";
            if (own.equals(REST) || theirs.equals(REST)) {
                break;
            } else if (!own.equals(theirs)
                    && (own.isEmpty() || theirs.isEmpty() || !own.contains("{") && !theirs.contains("{"))) {
                return false;
            }
        }
        return true;
    }

    /** Whether the first pattern has all paths of the second. */
    static boolean covers(String pattern, String other) {
        List<String> wide = List.of(pattern.split("/"));
        List<String> narrow = List.of(other.split("/"));
        for (int i = 0; i < wide.size(); i++) {
            if (wide.get(i).equals(REST)) {
                return true;
            }
            if (i == narrow.size()
                    || narrow.get(i).equals(REST)
                    || !wide.get(i).equals(narrow.get(i)) && !wide.get(i).startsWith("{")) {
                return false;
            }
        }
        return wide.size() == narrow.size();
    }

    /** With {@link #ANY_HOST} in place of an empty list. */
    static List<String> hostsOf(List<String> hosts) {
        return hosts.isEmpty() ? List.of(ANY_HOST) : hosts;
    }

    /** The host, then the wildcards that have it, then {@link #ANY_HOST}. */
    static Set<String> covering(String host) {
        Set<String> all = new LinkedHashSet<>(List.of(host));
        for (int dot = host.indexOf('.'); dot >= 0; dot = host.indexOf('.', dot + 1)) {
            all.add("*" + host.substring(dot));
        }
        all.add(ANY_HOST);
        return all;
    }

    /** A pattern that has all its paths. */
    static String pattern(Match match) {
        return match.pathRegex().isPresent() ? prefix(match) + REST : match.path();
    }

    static boolean overlap(List<String> one, List<String> other) {
        return one.isEmpty() || other.isEmpty() || !Collections.disjoint(one, other);
    }

    static boolean haveCommonHosts(List<String> one, List<String> other) {
        return one.isEmpty()
                || other.isEmpty()
                || one.stream()
                        .anyMatch(host ->
                                other.stream().anyMatch(theirs -> includes(host, theirs) || includes(theirs, host)));
    }

    private static boolean includes(String pattern, String host) {
        return pattern.equals(host) || pattern.startsWith("*.") && host.endsWith(pattern.substring(1));
    }

    /** Whether it matches all requests of the other. */
    private static boolean covers(Match match, Match other) {
        return match.fieldCount() == 0
                && !dependsOnOrder(match)
                && match.extras().sites().isEmpty()
                && isPrefixOf(match, other)
                && hasAll(match.hosts(), other.hosts())
                && hasAllMethods(match, other)
                && hasAll(match.listeners(), other.listeners());
    }

    /** An empty list has everything. */
    static boolean hasAll(List<String> own, List<String> other) {
        return own.isEmpty() || !other.isEmpty() && own.containsAll(other);
    }

    /** Whether the third one has all requests of the route that matter to the guarded one, if it has their paths. */
    static boolean hasAllBesidesPath(Match third, Match route, Match guarded) {
        return third.fieldCount() == 0
                && !third.isInternal()
                && hasAll(third.hosts(), route.hosts())
                && hasAll(third.listeners(), route.listeners())
                && hasAll(third.extras().sites(), route.extras().sites())
                && (hasAll(third.methods(), route.methods()) || hasAll(third.methods(), guarded.methods()));
    }

    private static boolean isPrefixOf(Match shorter, Match longer) {
        return shorter.path().equals(prefix(shorter) + REST) && prefix(longer).startsWith(prefix(shorter));
    }

    /** Whether it gets the requests that both match. */
    private static boolean alwaysWins(Match match, Match other) {
        if (match.priority() != other.priority()) {
            return match.priority() > other.priority();
        }
        boolean longer = isPrefixOf(other, match) && !match.path().equals(other.path());
        return !dependsOnOrder(match)
                && !dependsOnOrder(other)
                && !other.isLocal()
                && (other.hosts().isEmpty() && !match.hosts().isEmpty()
                        || match.hosts().equals(other.hosts()) && longer);
    }

    /** With strict methods, a route loses HEAD and the requests that it would answer with 405. */
    static boolean hasAllMethods(Match match, Match other) {
        return hasAll(match.methods(), other.methods())
                && (match.methods().isEmpty()
                        || !match.extras().strictMethods()
                        || other.extras().strictMethods());
    }
}
