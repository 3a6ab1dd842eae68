package io.weir.node.routing.decide;

import io.weir.config.model.Route.Match;
import io.weir.protocol.http.Captures;
import io.weir.protocol.http.RequestHead;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the most specific route of a request: by priority, by host ({@link HostTable}), then by path ({@link PathTree}), then by the
 * other conditions ({@link RouteCandidate}). Where those fail the next less specific path is tried, then the next less
 * specific host. Immutable; without regular expressions a match allocates nothing and takes well under a microsecond with 10,000 routes.
 */
public final class RouteTable {
    /** No route matches. */
    public static final int NONE = -1;

    /** One for each priority, the highest first. */
    private final HostTable[] levels;

    private RouteTable(HostTable[] levels) {
        this.levels = levels;
    }

    /** Of two equally specific routes the earlier wins; configuration validation rejects such pairs. */
    public static RouteTable of(List<RouteSpec> specs) {
        return of(specs, RouteRegexes.AS_WRITTEN);
    }

    /** @param reading under which path expressions also match other spellings, or {@link RouteRegexes#AS_WRITTEN} */
    static RouteTable of(List<RouteSpec> specs, int reading) {
        Map<Integer, List<RouteSpec>> byPriority = new TreeMap<>(Comparator.reverseOrder());
        specs.forEach(spec -> byPriority
                .computeIfAbsent(spec.match().priority(), any -> new ArrayList<>())
                .add(spec));
        return new RouteTable(
                byPriority.values().stream().map(level -> hosts(level, reading)).toArray(HostTable[]::new));
    }

    private static HostTable hosts(List<RouteSpec> specs, int reading) {
        Map<String, PathTree> byHost = new LinkedHashMap<>();
        for (RouteSpec spec : specs) {
            Match match = spec.match();
            RouteCandidate candidate = new RouteCandidate(spec, reading);
            for (String host : match.hosts().isEmpty() ? List.of(HostTable.ANY) : match.hosts()) {
                byHost.computeIfAbsent(
                                host.startsWith(Match.REGEX) ? host : host.toLowerCase(Locale.ROOT),
                                any -> new PathTree())
                        .add(match.path(), candidate);
            }
        }
        byHost.values().forEach(PathTree::seal);
        return HostTable.of(byHost);
    }

    /** The route, or {@link #NONE}. {@code captures} then holds the path parameters or the allowed methods. */
    public int match(RequestHead head, Captures captures) {
        return match(head.buffer(), head.pathStart(), head.pathEnd(), head, captures);
    }

    /** Matches as if {@code path[start, end)} were the request path. */
    int match(byte[] path, int start, int end, RequestHead head, Captures captures) {
        captures.clear();
        for (HostTable hosts : levels) {
            HostTable.Entry host = hosts.first(head.buffer(), head.hostStart(), head.hostEnd());
            while (host != null) {
                int route = host.accepts(head) ? host.paths().match(path, start, end, head, captures) : NONE;
                if (route != NONE) {
                    return route;
                }
                host = host.next();
            }
        }
        return NONE;
    }

    /** Names of the parameters of a path pattern, in order. */
    public static List<String> parameterNames(String path) {
        if (path.indexOf("/{") < 0) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        for (int open = path.indexOf("/{"); open >= 0; open = path.indexOf("/{", open + 1)) {
            names.add(path.substring(open + 2, path.indexOf('}', open)));
        }
        return List.copyOf(names);
    }

    /**
     * One input of a {@link RouteTable}.
     *
     * @param route the non-negative match result; ignored if there are versions
     * @param versions selects the route by requested version; null to always use {@code route}
     */
    public record RouteSpec(Match match, int route, @Nullable VersionSelector versions) {
        public static RouteSpec of(Match match, int route) {
            return new RouteSpec(match, route, null);
        }
    }

    /** Selects among the routes that share a path. */
    interface RouteSelector {
        /** The route for the path from {@code head.pathStart()} to {@code end}, or {@link RouteTable#NONE}. Allowed methods are recorded in {@code captures}. */
        int choose(byte[] path, int end, RequestHead head, Captures captures);
    }
}
