package io.weir.node.models;

import io.weir.config.model.FieldEdits;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.node.admin.NodeModule;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Command;
import io.weir.node.state.NodeServices;
import io.weir.node.support.Metrics;
import io.weir.policy.api.Stage;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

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
                .checkRoutes(ModelsModule::check));
    }

    private static void check(ModelsPolicy policy, PolicyKind.RouteCheck route) {
        Stream<FieldEdits> ofPolicies = route.policies().stream()
                .flatMap(other -> other instanceof Policy.Headers headers
                        ? Stream.of(headers.request())
                        : other instanceof RewritePolicy rewrite
                                ? Stream.of(rewrite.request().secrets())
                                : Stream.empty());
        if (Stream.concat(route.headerEdits().stream(), ofPolicies)
                .anyMatch(edits -> !edits.secrets().isEmpty())) {
            route.mistake(
                    "\"" + policy.name() + "\" would send the route's secret headers to all its providers",
                    "credentials on each upstream");
        }
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.optional(
                Stage.ERROR_PAGES,
                route -> gateway.policies(route.policiesAt(Stage.MODELS), ModelsPolicy.class).stream()
                        .findAny()
                        .map(any -> ModelErrors.INSTANCE));
        filters.perPolicy(
                Stage.MODELS,
                ModelsPolicy.class,
                policy -> new ModelsFilter(
                        policy, new ModelBodies(policy.maxBody(), gateway), gateway.service(ProviderPauses.class)));
    }

    @Override
    public NodeServices start(ActorSystem<?> system, NodeServices node, Metrics metrics) {
        ClusterLog log = ClusterLog.get(system);
        ProviderPauses pauses = new ProviderPauses(InstantSource.system());
        log.subscribe(ProviderPauses.SET, pauses::onShared);
        pauses.shareThrough(changes -> log.publish(Command.of(ProviderPauses.SET, changes)));
        return node.with(ProviderPauses.class, pauses);
    }
}
