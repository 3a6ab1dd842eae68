package io.weir.node.concurrency;

import io.weir.config.model.Concurrency;
import io.weir.config.parse.ConcurrencyReader;
import io.weir.config.parse.PolicyKind;
import io.weir.node.state.CoreModule;
import io.weir.policy.api.Filter;
import io.weir.policy.api.Stage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The policy {@code concurrency}. It comes before rates, so that a request which finds no slot uses no token. */
public final class ConcurrencyModule implements CoreModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(ConcurrencyReader.KIND);
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        Map<String, Filter> shared = new HashMap<>();
        filters.withRoute(
                Stage.RATE_LIMIT,
                Concurrency.PerKey.class,
                (policy, route) -> route.keyed(
                        policy,
                        policy.keys(),
                        shared,
                        key -> ConcurrencyFilter.of(policy, key, gateway.service(ConcurrencyLimits.class))));
    }
}
