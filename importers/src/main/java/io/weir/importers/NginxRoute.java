package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.importers.RequestTest.Kind;
import io.weir.importers.RouteList.Leaf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The route that is being built for some requests to nginx. */
final class NginxRoute {
    final Draft draft;
    final NginxState state;
    final Map<String, Object> fields = map();

    /** The fields of its policy {@code rewrite}. */
    final Map<String, Object> rewrite = map();

    final List<String> policies = new ArrayList<>();

    NginxRoute(Draft draft, NginxState state) {
        this.draft = draft;
        this.state = state.copy(state.requests);
    }

    /** With the policies so far. */
    NginxRoute copy(NginxState other) {
        NginxRoute copy = new NginxRoute(draft, other);
        copy.policies.addAll(policies);
        return copy;
    }

    void policy(String kind, Statement origin, Map<String, Object> settings) {
        policies.add(draft.policy(kind, origin, settings));
    }

    /** Returns false if the route cannot have that path. */
    boolean usePath(PathTemplate path) {
        Optional<Requests> requests = path.apply(state.requests, fields, rewrite);
        requests.ifPresent(some -> state.requests = some);
        return requests.isPresent();
    }

    /** Replaces the beginning of the path that the location has matched. Returns false if that is not possible. */
    boolean replacePrefix(String replacement, Statement origin) {
        String prefix = state.scope.path();
        String path = state.path.constant(state.requests).orElse(state.path.text());
        if (prefix.equals(replacement)) {
            return usePath(state.path);
        }
        if (path.startsWith(prefix)) {
            return usePath(new PathTemplate(replacement + path.substring(prefix.length())));
        }
        if (!state.path.isUnchanged()) {
            return false;
        }
        boolean segments = prefix.endsWith("/")
                ? replacement.endsWith("/")
                : state.requests.required().stream()
                        .anyMatch(test -> test.implies(RequestTest.of(RequestTest.PATH, Kind.SEGMENTS, prefix)));
        if (segments && state.requests.pathPattern().startsWith(prefix)) {
            if (!prefix.endsWith("/") && replacement.endsWith("/") && origin.name.endsWith("_pass")) {
                origin.differs("the two paths are joined with one slash instead of two");
            }
            fields.put("path-rewrite", map("prefix", prefix, "replacement", replacement));
            return true;
        }
        state.capture(RequestTest.of(RequestTest.PATH, Kind.REGEX, "^" + Draft.quoted(prefix) + "(.*)"));
        return usePath(new PathTemplate(replacement + "{match.1}"));
    }

    Leaf blocked(Statement origin, String why) {
        return Leaf.blocked(state.requests, origin, why);
    }

    Leaf leaf(Statement origin) {
        if (!rewrite.isEmpty()) {
            policy("rewrite", state.scope.own(), rewrite);
        }
        Map<String, Object> route = map("policies", policies.stream().distinct().toList());
        route.putAll(fields);
        return new Leaf(state.requests, route, origin);
    }
}
