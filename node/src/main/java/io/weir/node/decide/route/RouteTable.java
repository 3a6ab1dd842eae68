package io.weir.node.decide.route;

import io.weir.config.model.Route.Match;
import io.weir.protocol.http.Captures;
import io.weir.protocol.http.RequestHead;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the most specific route of a request: by host ({@link HostTable}), then by path ({@link PathTree}), then by the
 * other conditions ({@link RouteCandidate}). Where those fail the next less specific path is tried, then the next less
 * specific host. Immutable; a match allocates nothing and takes well under a microsecond with 10,000 routes.
 */
public final class RouteTable {
    /** No route matches. */
    public static final int NONE = -1;

    private final HostTable hosts;

    private RouteTable(HostTable hosts) {
        this.hosts = hosts;
    }

    /** Of two equally specific routes the earlier wins; configuration validation rejects such pairs. */
    public static RouteTable of(List<RouteSpec> specs) {
        Map<String, PathTree> byHost = new LinkedHashMap<>();
        for (RouteSpec spec : specs) {
            Match match = spec.match();
            RouteCandidate candidate = new RouteCandidate(spec);
            for (String host : match.hosts().isEmpty() ? List.of(HostTable.ANY) : match.hosts()) {
                byHost.computeIfAbsent(host.toLowerCase(Locale.ROOT), any -> new PathTree())
                        .add(match.path(), candidate);
            }
        }
        byHost.values().forEach(PathTree::seal);
        return new RouteTable(HostTable.of(byHost));
    }

    /** The route, or {@link #NONE}. {@code captures} then holds the path parameters or the allowed methods. */
    public int match(RequestHead head, Captures captures) {
        return match(head.buffer(), head.pathStart(), head.pathEnd(), head, captures);
    }

    /** Matches as if {@code path[start, end)} were the request path. */
    int match(byte[] path, int start, int end, RequestHead head, Captures captures) {
        captures.clear();
        HostTable.Entry host = hosts.first(head.buffer(), head.hostStart(), head.hostEnd());
        while (host != null) {
            int route = host.paths().match(path, start, end, head, captures);
            if (route != NONE) {
                return route;
            }
            host = host.next();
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
        /** The route, or {@link RouteTable#NONE}. Allowed methods are recorded in {@code captures}. */
        int choose(RequestHead head, Captures captures);
    }
}
