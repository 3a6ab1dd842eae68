package io.weir.node.routing;

import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import io.weir.node.state.CoreModule;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.Stage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * The inputs for building the filters of a route or API version.
 *
 * @param policies the names of its own
 * @param behind the names of those of the backend's version
 */
record RouteFilters(
        FilterChain chain,
        RouteDescription description,
        List<String> policies,
        List<String> behind,
        UpstreamPlan[] targets,
        RouteRules rules)
        implements CoreModule.CoreRoute {

    @Override
    public List<String> policiesAt(Stage stage) {
        if (stage == Stage.BACKEND_TRANSFORM) {
            return behind;
        }
        return behind.isEmpty() || !stage.followsAdaptation()
                ? policies
                : Stream.concat(policies.stream(), behind.stream()).toList();
    }

    @Override
    public byte[] key() {
        return description.name().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String claimSuffix(Policy policy) {
        return chain.sharedCounts().claimSuffix(description, policy);
    }

    @Override
    public List<String> hosts() {
        return description.match().possibleHosts();
    }
}
