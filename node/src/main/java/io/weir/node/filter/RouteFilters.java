package io.weir.node.filter;

import io.weir.node.filter.adapt.AdaptedVersion;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.Stage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the filters of a route, or of a version of an API, are made from.
 *
 * @param policies names, in any order
 * @param hosts empty: any
 * @param adapted present when the version is an adaptation of another one
 * @param behind policies of that other version, of which those count that shape messages
 */
record RouteFilters(
        FilterChain chain,
        List<String> policies,
        String name,
        List<String> hosts,
        UpstreamPlan[] targets,
        RouteRules rules,
        Optional<AdaptedVersion> adapted,
        List<String> behind) {

    List<String> policiesAt(Stage stage) {
        if (stage == Stage.BACKEND_TRANSFORM) {
            return behind;
        }
        return behind.isEmpty() || stage.compareTo(Stage.REWRITE) < 0
                ? policies
                : Stream.concat(policies.stream(), behind.stream()).toList();
    }

    byte[] key() {
        return name.getBytes(StandardCharsets.UTF_8);
    }
}
