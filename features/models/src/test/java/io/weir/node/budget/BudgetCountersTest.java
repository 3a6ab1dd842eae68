package io.weir.node.budget;

import io.weir.node.state.Spending;
import io.weir.node.testkit.DocumentedMetrics;
import java.io.IOException;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

class BudgetCountersTest {
    @Test
    void theManualListsTheMetricsOfBudgets() throws IOException {
        DocumentedMetrics.assertListed(
                "weir_budget_", new BudgetCounters(Spending.NONE, InstantSource.system())::registerMetrics);
    }
}
