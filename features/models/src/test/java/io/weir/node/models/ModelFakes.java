package io.weir.node.models;

import io.weir.node.admin.FakeNode;
import io.weir.node.budget.BudgetCounters;
import io.weir.node.state.NodeServices;
import io.weir.node.state.Spending;
import io.weir.node.testkit.FakeServices;
import java.time.InstantSource;

/** Counters of budgets and pauses of providers, without a cluster. */
public final class ModelFakes implements FakeServices, FakeNode.Feature {
    @Override
    public void addTo(FakeNode node) {
        node.provide(BudgetCounters.class, new BudgetCounters(Spending.NONE, InstantSource.system()));
    }

    @Override
    public NodeServices addTo(NodeServices services) {
        return services.with(BudgetCounters.class, new BudgetCounters(Spending.NONE, InstantSource.system()))
                .with(ProviderPauses.class, new ProviderPauses(InstantSource.system()));
    }
}
