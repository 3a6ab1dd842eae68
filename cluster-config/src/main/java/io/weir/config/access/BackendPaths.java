package io.weir.config.access;

import io.weir.config.model.Api;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.ShapeMap;
import io.weir.config.model.Template;
import io.weir.config.model.Template.Variable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The paths that the backend of a route can get, after its adaptation, its {@code path-rewrite} and its {@code rewrite} policies.
 *
 * @param pattern as in {@code match.path}. It may have more paths than that
 * @param upstreams with the root of its files. Of a route that blocks its paths, those from which it keeps them
 * @param sent the prefix that clients send, with a slash at its end
 * @param received the same, as the backend gets it
 */
record BackendPaths(RouteDescription route, String pattern, Set<String> upstreams, String sent, String received) {
    /** A literal prefix, and a group for all that follows it. */
    private static final Pattern ONLY_REST = Pattern.compile("\\^?[\\w/-]*\\((\\?<\\w+>)?/?\\.[*+]\\)\\$?");

    BackendPaths(RouteDescription route, String pattern, Set<String> upstreams) {
        this(route, pattern, upstreams, RoutePaths.prefix(route.match()), RoutePaths.prefix(pattern));
    }

    /** Of those routes whose paths are known. Most keep their paths, and have one of a few shapes. */
    static List<BackendPaths> of(List<RouteDescription> routes) {
        ShapeMap<Set<String>> unchanged = new ShapeMap<>();
        List<BackendPaths> all = new ArrayList<>(routes.size());
        for (RouteDescription route : routes) {
            Route own = route.route().orElse(null);
            Set<String> upstreams = own == null ? null : unchanged.get(own);
            if (upstreams != null) {
                all.add(new BackendPaths(route, RoutePaths.pattern(route.match()), upstreams));
                continue;
            }
            of(route).ifPresent(all::add);
            if (own != null
                    && own.branches().stream()
                            .allMatch(branch -> branch.rewrite().isEmpty())
                    && !route.has(RewritePolicy.class)) {
                unchanged.put(own, backendsOf(route));
            }
        }
        return all;
    }

    /** Empty if the gateway or a table chooses a part of the path, so that nothing is known about it. */
    static Optional<BackendPaths> of(RouteDescription route) {
        Optional<Template> template = template(route);
        return (template.isPresent() ? filled(template.get(), route) : Optional.of(rewritten(route)))
                .map(pattern -> new BackendPaths(route, pattern, backendsOf(route)));
    }

    /** Compares paths before any rewrite: those of the match stand for those of the pattern. */
    static BackendPaths asSent(String name, Route.Match match, String pattern) {
        return new BackendPaths(
                new RouteDescription(name, match, List.of(), Optional.empty(), Optional.empty()), pattern, Set.of());
    }

    /** That of the last policy that rewrites the path. */
    static Optional<Template> template(RouteDescription route) {
        return route.allPolicies().stream()
                .flatMap(policy -> policy instanceof RewritePolicy rewrite
                        ? rewrite.request().path().stream()
                        : Optional.<Template>empty().stream())
                .reduce((_, later) -> later);
    }

    private static Set<String> backendsOf(RouteDescription route) {
        Set<String> all = route.upstreams();
        route.route().flatMap(Route::files).ifPresent(files -> all.add("files " + files.root()));
        return all;
    }

    private static String rewritten(RouteDescription route) {
        Route.Match match = route.version()
                .filter(version -> version.api().versioning().by() == Api.By.PATH)
                .map(version -> version.api().matchOf(version.backend()))
                .orElse(route.match());
        String path = RoutePaths.pattern(match);
        return route.version()
                .map(version -> version.backend().rewrite())
                .orElseGet(() -> route.branches().stream()
                        .flatMap(branch -> branch.route().flatMap(Route::rewrite).stream())
                        .findFirst())
                .filter(rewrite -> path.startsWith(rewrite.barePrefix() + "/"))
                .map(rewrite -> rewrite.bareReplacement()
                        + path.substring(rewrite.barePrefix().length()))
                .orElse(path);
    }

    private static Optional<String> filled(Template template, RouteDescription route) {
        StringBuilder pattern = new StringBuilder();
        for (Template.Part part : template.parts()) {
            if (part instanceof Template.Text text) {
                pattern.append(text.text());
                continue;
            }
            switch (((Template.Filled) part).variable().kind()) {
                case PATH, QUERY, REQUEST_HEADER -> pattern.append("{}");
                case PATH_REST, MATCH -> {
                    return Optional.of(pattern.substring(0, pattern.lastIndexOf("/") + 1) + RoutePaths.REST);
                }
                case REQUEST_PATH, REQUEST_URI -> {
                    return Optional.of((pattern + RoutePaths.pattern(route.match())).replace("//", "/"));
                }
                default -> {
                    return Optional.empty();
                }
            }
        }
        return Optional.of(pattern.toString());
    }

    /** The paths that clients send to this route to reach those of the other one. */
    String sentFor(BackendPaths other) {
        return sent()
                + (other.pattern.startsWith(received())
                        ? other.pattern.substring(received().length())
                        : RoutePaths.REST);
    }

    /** Empty if the backend cannot get this path through the route. */
    Optional<String> sentFor(String path) {
        return path.startsWith(received) ? Optional.of(sent + path.substring(received.length())) : Optional.empty();
    }

    /** The reverse of {@link #sentFor(String)}. */
    Optional<String> receivedFor(String path) {
        return path.startsWith(sent) ? Optional.of(received + path.substring(sent.length())) : Optional.empty();
    }

    /** Whether the two turn the same path of a client into the same path of the backend. */
    boolean mapsLike(BackendPaths other) {
        return other.sent().startsWith(sent())
                && other.received().equals(received() + other.sent().substring(sent().length()));
    }

    boolean isMapped() {
        return !pattern.equals(RoutePaths.pattern(route.match())) || isVague();
    }

    /** Whether a regex or a parameter consumes more of the path than its prefix, so that it is not known which paths clients send. */
    boolean isVague() {
        Route.Match match = route.match();
        if (match.pathRegex().isPresent()) {
            return count(Variable.Kind.MATCH) > 0
                    && !ONLY_REST.matcher(match.pathRegex().get().pattern()).matches();
        }
        return match.path().contains("{")
                && count(Variable.Kind.PATH_REST) > 0
                && count(Variable.Kind.PATH)
                        < match.path().chars().filter(c -> c == '{').count();
    }

    private long count(Variable.Kind kind) {
        return route.policies(RewritePolicy.class)
                .flatMap(rewrite -> rewrite.request().path().stream())
                .flatMap(Template::variables)
                .filter(variable -> variable.kind() == kind)
                .count();
    }
}
