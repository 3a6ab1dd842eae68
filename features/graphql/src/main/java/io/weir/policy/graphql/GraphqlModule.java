package io.weir.policy.graphql;

import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import java.util.List;

/** Registers the policy {@code graphql}. */
public final class GraphqlModule implements PolicyModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "graphql",
                        GraphqlPolicy.class,
                        "a mapping such as { max-depth: 10 }, {} with the defaults",
                        GraphqlPolicyReader::read,
                        Rule.GUARDS,
                        Rule.ONLY_LIMITS,
                        Rule.ONCE_PER_ROUTE)
                .about("Limits the depth and the cost of GraphQL queries.")
                // It rejects what it cannot read, so no encoding hides a query from it.
                .usesNothing());
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        BoundedWork workers = gateway.bodyWorkers();
        filters.perPolicy(Stage.GRAPHQL, GraphqlPolicy.class, policy -> new GraphqlFilter(policy, gateway, workers));
    }
}
