package io.weir.node.models;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.Use;
import io.weir.config.model.Uses;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.log.Command;
import io.weir.policy.api.Stage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The policy {@code models}. */
public final class ModelsModule implements NodeModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "models",
                        ModelsPolicy.class,
                        "a mapping such as { routes: [{ model: gpt-*, to: openai }] }",
                        ModelsPolicy::read,
                        Rule.ONCE_PER_ROUTE,
                        Rule.NEEDS_UPSTREAM,
                        Rule.NOT_WITH_GRPC)
                .about("Chooses the providers of a model, and tries the next one after a failure.")
                .uses((_, uses) -> uses.at(Stage.MODELS).writes(Use.Part.UPSTREAM)));
    }

    @Override
    public List<String> warnings(GatewayConfig config, List<RouteDescription> routes) {
        return routes.stream()
                .filter(route -> route.action() instanceof Route.Action.Forward forward
                        && forward.targets().size() > 1
                        && !route.chosenUpstreams().isEmpty())
                .map(
                        route -> route.label()
                                + ": the weights of `to` do not apply to requests for a model, because `models` chooses their upstream")
                .toList();
    }

    /** Whether the requests that go to the route's own upstreams get a credential from the gateway. */
    private static boolean lendsCredentials(CoreRoute route) {
        RouteDescription described = route.description();
        Uses own = new Uses("");
        described.requestEdits().forEach(own::writes);
        return Stream.of(route.targets())
                        .anyMatch(target -> target.model().credentials().isPresent())
                || Stream.concat(
                                own.list().stream(),
                                described.allPolicies().stream()
                                        .flatMap(policy -> PolicyKind.of(policy).usesOf(policy).stream()))
                        .anyMatch(use -> use.part() == Use.Part.UPSTREAM && use.role() != Use.Role.WRITES);
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.optional(
                Stage.ERROR_PAGES,
                route -> gateway.policies(route.policiesAt(Stage.MODELS), ModelsPolicy.class).stream()
                        .findAny()
                        .map(_ -> ModelErrors.INSTANCE));
        Map<String, ModelBodies> bodies = new HashMap<>();
        filters.withRoute(
                Stage.MODELS,
                ModelsPolicy.class,
                (policy, route) -> new ModelsFilter(
                        policy,
                        bodies.computeIfAbsent(policy.name(), _ -> new ModelBodies(policy.maxBody(), gateway)),
                        gateway.service(ProviderPauses.class),
                        route.description(),
                        lendsCredentials(route)));
        filters.optional(Stage.MODELS, route -> {
            Optional<ModelsPolicy> policy = gateway.firstPolicy(route.policiesAt(Stage.MODELS), ModelsPolicy.class);
            List<Priced> budgets =
                    policy.isPresent() || route.allPolicies().stream().anyMatch(Priced.class::isInstance)
                            ? Priced.of(route.description())
                            : List.of();
            return policy.isEmpty() && budgets.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new ModelListFilter(policy.orElse(null), budgets, gateway.workers(100)));
        });
    }

    @Override
    public void start(NodeContext node) {
        ClusterLog log = ClusterLog.get(node.system());
        ProviderPauses pauses = node.provide(ProviderPauses.class, new ProviderPauses(node.clock()));
        log.subscribe(ProviderPauses.SET, pauses::onShared);
        pauses.shareThrough(changes -> log.publish(Command.of(ProviderPauses.SET, changes)));
    }
}
