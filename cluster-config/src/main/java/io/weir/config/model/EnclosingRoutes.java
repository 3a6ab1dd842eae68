package io.weir.config.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the route that would get the requests of another one, if that did not match them. It compares hosts and path patterns only. */
public final class EnclosingRoutes {
    private static final String ANY_HOST = "";
    private static final Pattern PARAMETER = Pattern.compile("\\{[^/}]*}");

    private final Map<List<String>, List<RouteDescription>> byHostAndPath = new HashMap<>();

    public EnclosingRoutes(List<RouteDescription> routes) {
        for (RouteDescription route : routes) {
            Route.Match match = route.match();
            if (match.pathRegex().isEmpty() && match.fieldCount() == 0) {
                for (String host : hosts(match)) {
                    byHostAndPath
                            .computeIfAbsent(List.of(host, shape(match.path())), any -> new ArrayList<>(1))
                            .add(route);
                }
            }
        }
    }

    /** The nearest ones that have no conditions on headers, query or cookies, and one of its methods and listeners; one for each host. */
    public List<RouteDescription> of(RouteDescription route) {
        Route.Match match = route.match();
        return hosts(match).stream()
                .flatMap(host -> Stream.of(host, host.replaceFirst("^[^.]*\\.", "*."), ANY_HOST)
                        .flatMap(wider -> paths(shape(match.path())).stream().map(path -> List.of(wider, path)))
                        .flatMap(key -> byHostAndPath.getOrDefault(key, List.of()).stream())
                        .filter(other -> !other.name().equals(route.name())
                                && overlap(match.methods(), other.match().methods())
                                && overlap(match.listeners(), other.match().listeners()))
                        .limit(1))
                .distinct()
                .toList();
    }

    private static List<String> hosts(Route.Match match) {
        return match.hosts().isEmpty() ? List.of(ANY_HOST) : match.hosts();
    }

    private static boolean overlap(List<String> one, List<String> other) {
        return one.isEmpty() || other.isEmpty() || !Collections.disjoint(one, other);
    }

    private static String shape(String path) {
        return path.indexOf('{') < 0 ? path : PARAMETER.matcher(path).replaceAll("{}");
    }

    /** The pattern, then the prefixes that have it, the longest first. */
    private static List<String> paths(String pattern) {
        List<String> paths = new ArrayList<>(List.of(pattern));
        String rest = pattern.endsWith("/**") ? pattern.substring(0, pattern.length() - 3) : pattern;
        for (int end = rest.length(); end >= 0; end = rest.lastIndexOf('/', end - 1)) {
            paths.add(rest.substring(0, end) + "/**");
        }
        return paths;
    }
}
