package io.weir.node.budget;

import io.weir.node.state.Spending;
import io.weir.node.support.LogThrottle;
import io.weir.node.support.Metrics;
import java.time.InstantSource;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What all budgets of a node have charged. Thread-safe. */
public final class BudgetCounters {
    private static final Logger LOG = LoggerFactory.getLogger(BudgetCounters.class);

    final BudgetNotices notices;

    private final Spending spending;
    private final LongAdder cost = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private final LongAdder overruns = new LongAdder();
    private final LogThrottle warnings = new LogThrottle();

    public BudgetCounters(Spending spending, InstantSource clock) {
        notices = new BudgetNotices(clock);
        this.spending = spending;
    }

    void add(String consumer, String model, Spending.Spend spend) {
        spending.add(consumer, model, spend);
        cost.add(spend.cost());
        unknown.add(spend.unknown());
    }

    void onOverrun(String model) {
        overruns.increment();
        if (warnings.tryAcquire()) {
            LOG.warn(
                    "a request for the model {} has cost more than was reserved, so a budget can be exceeded: see allow-unbounded and output-field",
                    model);
        }
    }

    public void registerMetrics(Metrics metrics) {
        metrics.counter("weir.budget.cost.millionths", "Money that budgets have charged, in millionths", cost::sum);
        metrics.counter(
                "weir.budget.unknown",
                "Requests that have cost at least their reservation, because their usage was unknown",
                unknown::sum);
        metrics.counter("weir.budget.overruns", "Requests that have cost more than was reserved", overruns::sum);
    }
}
