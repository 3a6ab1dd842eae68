package io.weir.node.tunnel;

import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.node.state.CoreContext;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import java.util.List;

/** The policy {@code upgrade}. */
public final class ProtocolUpgradeModule implements PolicyModule {
    private static final int MAX_BODY_BYTES = 64 * 1024;

    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "upgrade",
                        UpgradePolicy.class,
                        "a mapping such as { protocols: [tcp] }",
                        UpgradePolicy::read,
                        Rule.ONCE_PER_ROUTE,
                        Rule.NEEDS_UPSTREAM,
                        Rule.NOT_WITH_GRPC)
                .about(
                        "Allows upgrades to other protocols than WebSocket, as `docker exec` and `kubectl exec` use them.")
                .usesNothing());
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        filters.perPolicy(Stage.PROTECT, UpgradePolicy.class, UpgradeFilter::new);
        filters.perPolicy(Stage.FAULT, UpgradePolicy.class, _ -> new UpgradeBodyFilter());
    }

    /** Runs early, because other policies treat an upgrade differently. */
    private record UpgradeFilter(UpgradePolicy policy) implements Filter {
        @Override
        public Outcome onRequest(FilterContext exchange) {
            CoreContext context = CoreContext.of(exchange);
            if (context.allowUpgrade(policy.protocols())) {
                context.limitTunnel(policy.idle(), policy.lifetime());
            }
            return Outcome.CONTINUE;
        }
    }

    /** Reads the body once the request is admitted. A backend may send its 101 at once, and no byte of the body may follow that. */
    private record UpgradeBodyFilter() implements Filter {
        @Override
        public Outcome onRequest(FilterContext exchange) {
            return exchange.isUpgrade()
                    ? exchange.body().collect(MAX_BODY_BYTES, () -> exchange.resume(Outcome.CONTINUE))
                    : Outcome.CONTINUE;
        }
    }
}
