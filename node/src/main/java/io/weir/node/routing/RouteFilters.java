package io.weir.node.routing;

import io.weir.node.state.CoreModule;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.versions.AdaptedVersion;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.Stage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The inputs for building the filters of a route or API version.
 *
 * @param policies names, in any order
 * @param hosts empty for any
 * @param adapted present if the version is adapted from another
 * @param behind that other version's policies; only those that transform messages apply
 */
record RouteFilters(
        FilterChain chain,
        List<String> policies,
        String name,
        List<String> hosts,
        UpstreamPlan[] targets,
        RouteRules rules,
        Optional<AdaptedVersion> adapted,
        List<String> behind)
        implements CoreModule.CoreRoute {

    @Override
    public List<String> policiesAt(Stage stage) {
        if (stage == Stage.BACKEND_TRANSFORM) {
            return behind;
        }
        return behind.isEmpty() || stage.compareTo(Stage.REWRITE) < 0
                ? policies
                : Stream.concat(policies.stream(), behind.stream()).toList();
    }

    @Override
    public byte[] key() {
        return name.getBytes(StandardCharsets.UTF_8);
    }
}
