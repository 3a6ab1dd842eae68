package io.weir.config.access;

import io.weir.config.model.PathTest;
import io.weir.config.model.Route.Match;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.Template;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tries sample paths on one of the {@link Aliases}, where regexes and parameters keep its prefixes from telling. Not thread-safe. */
final class AliasPaths {
    private final RoutePaths routes;
    private final IdentityHashMap<Match, PathSet> pathsByMatch = new IdentityHashMap<>();
    private final Map<List<PathTest>, Rule> rules = new HashMap<>();

    private record Rule(List<PathSet> tests, List<String> samples) {
        static Rule of(List<PathTest> written) {
            List<PathSet> tests =
                    written.stream().map(PathTest::regex).map(PathSet::new).toList();
            return new Rule(
                    tests,
                    tests.stream()
                            .flatMap(test -> test.samples().stream())
                            .distinct()
                            .toList());
        }

        long count(String path) {
            return tests.stream().filter(test -> test.has(path)).count();
        }
    }

    AliasPaths(List<RouteDescription> routes) {
        this.routes = new RoutePaths(routes);
    }

    /** Whether the backend gets paths of the other route through the alias, and not only through third ones. In doubt, it does. */
    boolean leadsTo(BackendPaths alias, BackendPaths other) {
        PathSet wanted = other.isMapped() ? PathSet.of(other.pattern()) : pathsOf(other.route());
        List<String> targets = wanted.samples();
        return targets.isEmpty()
                || alias.route().version().isPresent()
                || sent(alias, targets, wanted::has)
                        .map(paths -> paths.anyMatch(path -> gets(alias.route(), path, other.route())))
                        .orElse(true);
    }

    /** A path of the alias that meets fewer tests of a rule than the path of the other route for which it stands. */
    Optional<String> untested(BackendPaths alias, BackendPaths other, List<PathTest> tests) {
        Rule rule = rules.computeIfAbsent(tests, Rule::of);
        return rule.samples.stream()
                .filter(path -> (path + "/").startsWith(other.sent()))
                .filter(path -> pathsOf(other.route()).has(path) && gets(other.route(), path, other.route()))
                .flatMap(path -> received(other, path).stream()
                        .flatMap(target -> sent(alias, List.of(target), target::equals)
                                .orElseGet(() -> alias.sentFor(target).stream()))
                        .filter(own -> rule.count(own) < rule.count(path)))
                .filter(path -> gets(alias.route(), path, other.route()))
                .findFirst();
    }

    /** The routes for all or some of its paths. */
    Stream<RouteDescription> below(Match match) {
        return routes.below(RoutePaths.prefix(match)).filter(other -> RoutePaths.mayOverlap(match, other.match()));
    }

    /**
     * The paths of the alias that its backend gets as wanted ones. Empty if that is not known.
     *
     * @param targets some of the wanted ones
     */
    private Optional<Stream<String>> sent(BackendPaths alias, List<String> targets, Predicate<String> wanted) {
        return pathsOf(alias.route())
                .samples(pieces(targets, BackendPaths.template(alias.route())))
                .filter(paths ->
                        !paths.isEmpty() && received(alias, paths.getFirst()).isPresent())
                .map(paths -> paths.stream()
                        .filter(path -> received(alias, path).filter(wanted).isPresent()));
    }

    private Optional<String> received(BackendPaths own, String path) {
        Optional<Template> template = BackendPaths.template(own.route());
        return template.isPresent()
                ? pathsOf(own.route()).fill(template.get(), path)
                : own.receivedFor(path + "/").map(longer -> longer.substring(0, longer.length() - 1));
    }

    /** What a client may have to supply: the parts of the targets between slashes, dots and the texts of the template. */
    private static Set<String> pieces(List<String> targets, Optional<Template> template) {
        List<String> marks = Stream.concat(
                        Stream.of("/", "."),
                        template.stream()
                                .flatMap(own -> own.parts().stream())
                                .flatMap(part ->
                                        part instanceof Template.Text text ? Stream.of(text.text()) : Stream.empty()))
                .toList();
        Set<String> pieces = new LinkedHashSet<>();
        for (String target : targets) {
            SortedSet<Integer> cuts = new TreeSet<>(List.of(0, target.length()));
            marks.forEach(mark -> IntStream.range(0, target.length())
                    .filter(at -> target.startsWith(mark, at))
                    .forEach(at -> cuts.addAll(List.of(at, at + mark.length()))));
            cuts.forEach(start -> cuts.tailSet(start).forEach(end -> pieces.add(target.substring(start, end))));
        }
        return pieces;
    }

    /** Whether no third route takes this path of the route, with the methods of the guarded one. */
    private boolean gets(RouteDescription route, String path, RouteDescription guarded) {
        Match own = route.match();
        String slashed = path + "/";
        return IntStream.range(0, slashed.length())
                .filter(end -> slashed.charAt(end) == '/')
                .mapToObj(end -> routes.at(slashed.substring(0, end + 1)))
                .flatMap(List::stream)
                .noneMatch(third -> wins(third.match(), own)
                        && RoutePaths.hasAllBesidesPath(third.match(), own, guarded.match())
                        && pathsOf(third).has(path));
    }

    /** For a path that both have. */
    private static boolean wins(Match third, Match own) {
        if (third.priority() != own.priority()) {
            return third.priority() > own.priority();
        } else if (third.hosts().isEmpty() != own.hosts().isEmpty()) {
            return false;
        } else if (third.path().equals(own.path())
                && third.extras().rank() + own.extras().rank() > 0) {
            return third.extras().rank() > own.extras().rank();
        }
        boolean isNarrower =
                RoutePaths.covers(own.path(), third.path()) && !RoutePaths.covers(third.path(), own.path());
        return isNarrower
                || third.path().equals(own.path())
                        && third.pathRegex().isPresent()
                        && own.pathRegex().isEmpty();
    }

    private PathSet pathsOf(RouteDescription route) {
        return pathsByMatch.computeIfAbsent(route.match(), PathSet::of);
    }
}
