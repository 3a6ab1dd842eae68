package io.weir.node.websocket;

import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import java.util.List;
import java.util.Set;

/** The policy {@code websocket}. */
public final class WebSocketModule implements PolicyModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(new PolicyKind<>(
                        "websocket",
                        WebSocketPolicy.class,
                        WebSocketPolicyReader::read,
                        _ -> false,
                        (_, _) -> {},
                        Set.of(Rule.GUARDS, Rule.ONLY_LIMITS, Rule.ONCE_PER_ROUTE))
                .about("Limits WebSockets. With `false`, requests to open one get 403.")
                .usesNothing());
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        filters.perPolicy(Stage.PROTECT, WebSocketPolicy.class, WebSocketFilter::new);
    }
}
