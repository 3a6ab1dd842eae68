package io.weir.node.portal;

import io.weir.config.model.Consumer;
import io.weir.config.model.Policy;
import io.weir.node.billing.BillReports;
import io.weir.node.budget.BudgetPolicy;
import io.weir.node.budget.Budgets;
import io.weir.node.limits.ClusterLimits;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeServices;
import io.weir.node.state.PolicyStates;
import io.weir.node.support.NodeClock;
import io.weir.node.telemetry.LogReader;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.DailyUsage;
import io.weir.node.usage.SpendReports;
import io.weir.protocol.admin.LimitView;
import io.weir.protocol.admin.SpendReport;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Reads the same counts that the limits and the admin API use. */
public final class ClusterReports implements PortalServices.Reports {
    /** A flush makes every node write to the log, so all customers of a node share one in this time. */
    private static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final NodeServices node;
    private final NodeClock clock;
    private final AtomicLong flushed;

    public ClusterReports(NodeServices node, NodeClock clock) {
        this.clock = clock;
        this.node = node;
        flushed = new AtomicLong(clock.nanos() - FLUSH_NANOS);
    }

    @Override
    public CompletionStage<LimitView> limit(Policy.RateLimit limit, String consumer) {
        return node.get(ClusterLimits.class).limit(limit, consumer.getBytes(StandardCharsets.UTF_8), consumer);
    }

    @Override
    public CompletionStage<SpendReport.Budget> budget(BudgetPolicy budget, String consumer, String plan) {
        return new Budgets(node.get(PolicyStates.class), clock)
                .view(budget, consumer.getBytes(StandardCharsets.UTF_8), consumer, plan);
    }

    @Override
    public CompletionStage<DailyUsage.History> history(String consumer, LocalDate from) {
        long now = clock.nanos();
        long last = flushed.get();
        boolean flush = now - last >= FLUSH_NANOS && flushed.compareAndSet(last, now);
        return node.get(ClusterUsage.class).history(consumer, from, flush);
    }

    @Override
    public CompletionStage<List<BillReports.Statement>> bills(Consumer consumer) {
        return node.get(BillReports.class).statements(consumer);
    }

    @Override
    public CompletionStage<LogReader.Failures> errors(String consumer, int limit) {
        return LogReader.failures(node.get(NodeCalls.class), consumer, limit);
    }

    @Override
    public CompletionStage<List<SpendReport.Day>> spending(String consumer, LocalDate from, LocalDate to) {
        return node.get(SpendReports.class)
                .report(new SpendReports.Query(from, to, false, false, Optional.of(consumer), Optional.empty(), "", 1))
                .thenApply(SpendReport::days);
    }
}
