package io.weir.node.routing.decide;

import io.weir.config.model.Credential;
import io.weir.config.model.Policy;
import io.weir.config.model.Route.Match;
import io.weir.config.parse.PolicyKind;
import io.weir.node.routing.decide.PathGuards.NoCaptures;
import io.weir.node.routing.decide.RouteTable.RouteSpec;
import io.weir.protocol.http.RequestHead;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a path may be forwarded as the client sent it. The route was chosen by the normal form, but the backend
 * may read the path as any other below the segments on which all readings agree ({@link SentPath}). So these must be within
 * the route's pattern, and no stricter route may be able to match below them. Immutable.
 */
public final class SentPathGuards {
    /** The kinds of guards that treat all paths of a route alike. */
    private static final Set<String> IGNORE_PATH = Set.of(
            "rate-limit",
            "concurrency",
            "mcp",
            "address",
            "ban",
            "maintenance",
            "request-limits",
            "csrf",
            "https-redirect",
            "websocket");

    private final List<GuardedRoute> routes;
    private final Map<Integer, Boolean> asSent;
    /** Of the routes in {@link #asSent}. */
    private final Map<Integer, List<Match>> matches = new HashMap<>();
    /** By {@link PathGuards#beginning}. */
    private final NavigableMap<String, List<Rival>> rivals = new TreeMap<>();

    /**
     * A route that is stricter than one that forwards as sent.
     *
     * @param anyPath has its conditions except the path
     */
    private record Rival(Match match, RouteTable anyPath) {
        /** Whether it selects paths by more than their leading text. */
        boolean hasWildcards() {
            return match.pathRegex().isPresent() || match.path().indexOf('{') >= 0;
        }

        /** Whether it loses to {@code own} wherever both match. */
        boolean losesTo(Match own) {
            return match.priority() < own.priority()
                    || match.priority() == own.priority()
                            && match.hosts().isEmpty()
                            && !own.hosts().isEmpty();
        }
    }

    /**
     * @param routes indexed by route number
     * @param asSent the routes that forward as sent, each with the result of {@link #decidesByPath}
     */
    public SentPathGuards(List<RouteSpec> specs, List<GuardedRoute> routes, Map<Integer, Boolean> asSent) {
        this.routes = routes;
        this.asSent = Map.copyOf(asSent);
        List<GuardedRoute> own =
                asSent.keySet().stream().map(routes::get).distinct().toList();
        for (RouteSpec spec : own.isEmpty() ? List.<RouteSpec>of() : specs) {
            Match match = spec.match();
            PathGuards.routesOf(spec)
                    .filter(asSent::containsKey)
                    .forEach(route -> matches.computeIfAbsent(route, _ -> new ArrayList<>())
                            .add(match));
            if (PathGuards.routesOf(spec)
                    .anyMatch(route -> !own.stream().allMatch(routes.get(route)::isNoStricterThan))) {
                RouteSpec anyPath = new RouteSpec(match.withPlainPath("/**"), spec.route(), spec.versions());
                rivals.computeIfAbsent(PathGuards.beginning(spec), _ -> new ArrayList<>())
                        .add(new Rival(match, RouteTable.of(List.of(anyPath))));
            }
        }
    }

    /** Whether one of a route's policies may admit some of its paths and deny others. It sees only the normal form. */
    public static boolean decidesByPath(Collection<Policy> policies) {
        return policies.stream().anyMatch(policy -> {
            if (policy instanceof Policy.Authorize authorize) {
                return authorize.rule().pathTests().isPresent();
            }
            if (policy instanceof Policy.Authenticate authenticate) {
                return authenticate.requirement().credentials().stream()
                        .anyMatch(Credential.ForwardAuth.class::isInstance);
            }
            PolicyKind<?> kind = PolicyKind.of(policy);
            return kind.has(PolicyKind.Rule.GUARDS) && !IGNORE_PATH.contains(kind.word());
        });
    }

    /** As given to the constructor; null if the route does not forward as sent. */
    public @Nullable Boolean asSent(int route) {
        return asSent.isEmpty() ? null : asSent.get(route);
    }

    /** Whether the route forwards as sent, and that makes a difference for this request. */
    public boolean appliesTo(int route, RequestHead head) {
        return !head.isPathPlain()
                && !asSent.isEmpty()
                && asSent.containsKey(route)
                && (head.hidesParent() || !head.sentPath().equals(head.forwardedPath()));
    }

    /** Whether no reading of the path escapes the policies that apply to it. Requires {@link #appliesTo}. */
    public boolean isSafe(int route, RequestHead head) {
        SentPath path = SentPath.of(head.sentPath(), routes.get(route).reading());
        if (path.agreed() == SentPath.ALL) {
            return true;
        }
        return !Objects.requireNonNull(asSent.get(route))
                && Objects.requireNonNull(matches.get(route)).stream()
                        .allMatch(own -> !PathExclusions.applyTo(own) && isSafe(route, own, path, head));
    }

    private boolean isSafe(int route, Match own, SentPath path, RequestHead head) {
        boolean regex = own.pathRegex().isPresent();
        boolean prefix = !regex && own.path().endsWith("/**");
        String[] pattern = own.path().substring(1).split("/", -1);
        int depth = prefix ? pattern.length - 1 : pattern.length;
        if (path.fixed() < (prefix ? depth : SentPath.ALL)) {
            return false;
        }
        // A router that does not decode would not find this route.
        boolean leaves = regex || path.escaped().stream().anyMatch(at -> at < depth && !pattern[at].startsWith("{"));
        // URL parsers read //a/b as host and path, also after the prefix was stripped.
        boolean moves = leaves || path.climbs() || path.firstEmpty() == depth;
        String base = base(head, path.agreed());
        for (int end = 0; end <= base.length(); end++) {
            if (end < base.length() && base.charAt(end) != '/') {
                continue;
            }
            for (Rival rival : rivals.getOrDefault(base.substring(0, end), List.of())) {
                boolean exact = end == base.length() && !rival.match.path().endsWith("/**");
                if ((leaves || rival.hasWildcards() || exact && (moves || path.fixed() != SentPath.ALL))
                        && threatens(rival, route, own, leaves, head)) {
                    return false;
                }
            }
        }
        return rivals.subMap(base + '/', base + (char) ('/' + 1)).values().stream()
                .flatMap(List::stream)
                .noneMatch(rival -> (moves || rival.hasWildcards()) && threatens(rival, route, own, leaves, head));
    }

    private boolean threatens(Rival rival, int route, Match own, boolean leaves, RequestHead head) {
        if (!leaves && rival.losesTo(own)) {
            return false;
        }
        int other = rival.anyPath.match(head, NoCaptures.NOTED);
        return other >= 0 && !routes.get(other).isNoStricterThan(routes.get(route));
    }

    /** At most so many leading segments, in the form of {@link PathGuards#beginning}. Ends before any that this would change. */
    private static String base(RequestHead head, int segments) {
        String path = head.text(head.pathStart(), head.pathEnd());
        int end = 0;
        for (int i = 0; i < segments && end < path.length() - 1; i++) {
            int slash = path.indexOf('/', end + 1);
            int next = slash < 0 ? path.length() : slash;
            if (path.substring(end, next).chars().anyMatch(character -> "%;{}*".indexOf(character) >= 0)) {
                break;
            }
            end = next;
        }
        return path.substring(0, end).toLowerCase(Locale.ROOT);
    }
}
