package io.weir.config.access;

import io.weir.config.model.Route.Match;
import io.weir.config.model.RouteDescription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the routes that would get the requests of another one, if that did not match them. */
final class EnclosingRoutes {
    private static final Pattern PARAMETER = Pattern.compile("\\{[^/}]*}");

    private final Map<Key, List<RouteDescription>> routes = new HashMap<>();

    /** @param field the first condition on a header, a parameter or a cookie, if there is one */
    private record Key(String host, String path, List<Match.FieldMatch> field) {}

    EnclosingRoutes(List<RouteDescription> all) {
        for (RouteDescription route : all) {
            Match match = route.match();
            if (match.extras().addresses().isEmpty() && !match.isInternal()) {
                List<Match.FieldMatch> first = match.fieldCount() == 0
                        ? List.of()
                        : fields(match).limit(1).toList();
                for (String host : RoutePaths.hostsOf(match.hosts())) {
                    routes.computeIfAbsent(new Key(host, shape(match), first), _ -> new ArrayList<>(1))
                            .add(route);
                }
            }
        }
    }

    /** For each of its hosts and methods, the nearest one without conditions, and those before it that have fewer conditions. */
    Set<RouteDescription> of(RouteDescription route) {
        Set<RouteDescription> found = new LinkedHashSet<>();
        RoutePaths.hostsOf(route.match().hosts()).forEach(host -> addNearest(route, host, found));
        return found;
    }

    private void addNearest(RouteDescription route, String host, Set<RouteDescription> found) {
        Match match = route.match();
        Set<String> served = new HashSet<>();
        for (RouteDescription other : candidates(match, host)) {
            Match wider = other.match();
            List<String> methods = wider.methods().isEmpty() ? match.methods() : wider.methods();
            if (other.name().equals(route.name())
                    || !givesWay(wider, match)
                    || !methods.isEmpty() && served.containsAll(methods)) {
                continue;
            }
            found.add(other);
            if (wider.fieldCount() == 0
                    && RoutePaths.hasAll(wider.listeners(), match.listeners())
                    && RoutePaths.hasAll(wider.extras().sites(), match.extras().sites())) {
                served.addAll(methods);
                if (wider.methods().isEmpty() || !match.methods().isEmpty() && served.containsAll(match.methods())) {
                    return;
                }
            }
        }
    }

    /** In the order in which they win. */
    private List<RouteDescription> candidates(Match match, String host) {
        List<List<Match.FieldMatch>> conditions = Stream.concat(
                        fields(match).map(List::of), Stream.of(List.<Match.FieldMatch>of()))
                .toList();
        List<RouteDescription> all = new ArrayList<>();
        for (String wider : RoutePaths.covering(host)) {
            for (String path : paths(match)) {
                for (List<Match.FieldMatch> field : conditions) {
                    routes.getOrDefault(new Key(wider, path, field), List.of()).stream()
                            .sorted(Comparator.comparing(
                                    other -> other.match().methods().isEmpty()))
                            .forEach(all::add);
                }
            }
        }
        return all;
    }

    /** Whether the wider one would get some requests of the other. */
    private static boolean givesWay(Match wider, Match match) {
        boolean samePath = shape(wider).equals(shape(match));
        return (wider.priority() < match.priority()
                        || wider.priority() == match.priority()
                                && (!samePath
                                        || wider.extras().rank()
                                                <= match.extras().rank()))
                && (samePath
                        || wider.extras().not().isEmpty()
                                && wider.extras().uri().isEmpty())
                && (fields(wider).count() < fields(match).count()
                        || fields(wider).findAny().isEmpty())
                && match.headers().containsAll(wider.headers())
                && match.query().containsAll(wider.query())
                && match.cookies().containsAll(wider.cookies())
                && RoutePaths.overlap(wider.methods(), match.methods())
                && RoutePaths.overlap(wider.listeners(), match.listeners())
                && RoutePaths.overlap(wider.extras().sites(), match.extras().sites())
                && RoutePaths.overlap(
                        wider.extras().scheme().stream().toList(),
                        match.extras().scheme().stream().toList());
    }

    private static Stream<Match.FieldMatch> fields(Match match) {
        return Stream.of(match.headers(), match.query(), match.cookies()).flatMap(List::stream);
    }

    private static String shape(Match match) {
        return match.pathRegex().isPresent() ? match.pathText() : shape(match.path());
    }

    private static String shape(String path) {
        return path.indexOf('{') < 0 ? path : PARAMETER.matcher(path).replaceAll("{}");
    }

    /** Its pattern, then the prefixes that have it, the longest first. */
    private static Set<String> paths(Match match) {
        Set<String> paths = new LinkedHashSet<>(List.of(shape(match)));
        String pattern = shape(match.path());
        String rest = pattern.endsWith("/**") ? pattern.substring(0, pattern.length() - 3) : pattern;
        for (int end = rest.length(); end >= 0; end = rest.lastIndexOf('/', end - 1)) {
            paths.add(rest.substring(0, end) + "/**");
        }
        return paths;
    }
}
