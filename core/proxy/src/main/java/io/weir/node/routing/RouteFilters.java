package io.weir.node.routing;

import io.weir.config.model.PathHandling;
import io.weir.config.model.PathTest;
import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.Upstream;
import io.weir.node.routing.decide.PathReadings;
import io.weir.node.state.CoreModule;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.Stage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The inputs for building the filters of a route or API version. It notes what the factories read. Not thread-safe. */
final class RouteFilters implements CoreModule.CoreRoute {
    final FilterChain chain;

    /** The names of the policies of the backend's version. */
    final List<String> behind;

    private final RouteDescription description;
    private final List<String> policies;
    private final UpstreamPlan[] targets;
    private @Nullable RouteRules rules;
    private boolean readMoreThanPolicies;
    private boolean readMoreThanShape;

    RouteFilters(FilterChain chain, RouteDescription description, UpstreamPlan[] targets) {
        this.chain = chain;
        this.description = description;
        this.targets = targets;
        policies = description.policyNames();
        behind = description.version().isEmpty()
                ? List.of()
                : description.backendPolicies().stream().map(Policy::name).toList();
    }

    /** Call before each factory. */
    void beginFactory() {
        readMoreThanPolicies = description.version().isPresent();
    }

    /** Whether the result of the last factory holds for all routes with the same policies. */
    boolean dependsOnlyOnPolicies() {
        return !readMoreThanPolicies;
    }

    /** Whether the results of all factories hold for all routes of the same shape. */
    boolean dependsOnlyOnShape() {
        return !readMoreThanShape;
    }

    @Override
    public RouteDescription description() {
        readMoreThanPolicies = true;
        readMoreThanShape = true;
        return description;
    }

    @Override
    public RouteRules rules() {
        RouteDescription read = description();
        if (rules == null) {
            rules = RouteRules.of(read);
        }
        return rules;
    }

    @Override
    public Optional<RouteDescription.Version> version() {
        return description.version();
    }

    @Override
    public List<String> policies() {
        return policies;
    }

    @Override
    public List<Policy> allPolicies() {
        return description.allPolicies();
    }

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
        return description().name().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public PathReadings pathReadings(List<PathTest> tests) {
        readMoreThanPolicies = true;
        List<String> chosen = description.chosenUpstreams();
        Stream<PathHandling> backends = Stream.concat(
                Stream.of(targets).map(target -> target.model().paths()),
                chosen.isEmpty()
                        ? Stream.empty()
                        : chain.configuration().upstreams().stream()
                                .filter(upstream -> chosen.contains(upstream.name()))
                                .map(Upstream::paths));
        return PathReadings.of(
                PathHandling.ignored(
                        targets.length == 0 ? Stream.of(PathHandling.NONE) : backends,
                        chain.configuration().defaults().paths()),
                tests);
    }

    @Override
    public String claimSuffix(Policy policy) {
        return chain.sharedCounts().claimSuffix(description, policy);
    }

    @Override
    public List<String> hosts() {
        readMoreThanPolicies = true;
        return description.match().possibleHosts();
    }

    @Override
    public UpstreamPlan[] targets() {
        readMoreThanPolicies = true;
        return targets;
    }
}
