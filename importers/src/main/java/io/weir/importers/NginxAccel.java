package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.importers.RouteList.Leaf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Converts what {@code X-Accel-Redirect} needs in one server: the policy of its backends, and its internal routes. Single use. */
final class NginxAccel {
    private final Statement server;
    private final boolean hasTarget;
    private final Set<Leaf> notFollowed = Collections.newSetFromMap(new IdentityHashMap<>());
    private boolean followed;

    NginxAccel(NginxScope server) {
        this.server = server.own();
        hasTarget = hasTarget(server);
    }

    private boolean hasTarget(NginxScope scope) {
        return isTarget(scope)
                || scope.own().all("location").stream().map(scope::inner).anyMatch(this::hasTarget);
    }

    /** Whether only the redirect of a backend can lead to this location. */
    boolean isTarget(NginxScope location) {
        return !location.all("internal").isEmpty() && !isNamedIn(server, location.path());
    }

    /** Whether a directive can redirect internally to the path. */
    private static boolean isNamedIn(Statement block, String path) {
        return block.children.stream()
                .filter(line ->
                        !line.name.equals("location") || line.all("internal").isEmpty())
                .anyMatch(line -> isNamedIn(line, path)
                        || line.name.matches("auth_request|error_page|rewrite|try_files|mirror|index")
                                && line.arguments.stream().anyMatch(word -> word.startsWith(path)));
    }

    /** Lets the backend of this route redirect, if nginx does and the server has a target. */
    void allow(NginxRoute route, Statement pass) {
        List<Statement> ignoring = route.state.scope.all("proxy_ignore_headers").stream()
                .filter(line -> line.arguments.stream().anyMatch("X-Accel-Redirect"::equalsIgnoreCase))
                .toList();
        if (hasTarget && pass.name.equals("proxy_pass")) {
            ignoring.forEach(line -> line.differs("the header reaches the client"));
            if (ignoring.isEmpty()) {
                route.policy("accel-redirect", pass, map());
                followed = true;
            }
        }
    }

    /** Whether a backend may redirect. */
    boolean isFollowed() {
        return followed;
    }

    /** nginx keeps the client's URI in {@code $request_uri}, which an internal route does not know. */
    static NginxState afterRedirect(NginxState client) {
        NginxState state = client.copy(client.requests);
        state.isHandedOver = true;
        state.redirects = 1;
        state.variables.put("request_uri", "{?request_uri}");
        return state;
    }

    /** Whether a step of the server can end a request. The client's request has passed it already. */
    static boolean responds(Statement step) {
        return step.name.equals("return")
                || step.name.equals("rewrite") && NginxPhases.redirectsClient(step)
                || step.children.stream().anyMatch(NginxAccel::responds);
    }

    /** For the redirects to another location than a target. */
    Leaf notFollowed(NginxState state) {
        Leaf leaf = Leaf.responding(state.requests, 502, state.scope.own());
        notFollowed.add(leaf);
        return leaf;
    }

    /**
     * Leaves out the locations that are not followed, unless they take requests from a target.
     *
     * @param all the requests of the server
     */
    List<Leaf> internalRoutes(List<Leaf> leaves, Requests all) {
        List<Leaf> routes = new ArrayList<>();
        for (int i = 0; i < leaves.size(); i++) {
            Leaf leaf = leaves.get(i);
            if (!notFollowed.contains(leaf)
                    || leaves.subList(i, leaves.size()).stream()
                            .anyMatch(later -> !notFollowed.contains(later)
                                    && later.requests().overlaps(leaf.requests()))) {
                routes.add(internal(leaf));
            }
        }
        // Otherwise its backends could reach the targets of the default server.
        if (all.hosts().isPresent()) {
            routes.add(internal(Leaf.responding(all, 502, server)));
        }
        return routes;
    }

    private static Leaf internal(Leaf leaf) {
        Map<String, Object> route = map("internal", true);
        route.putAll(leaf.route());
        return new Leaf(leaf.requests(), route, leaf.origin());
    }
}
