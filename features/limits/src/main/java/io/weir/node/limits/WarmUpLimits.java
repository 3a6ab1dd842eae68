package io.weir.node.limits;

import io.weir.config.model.Policy;
import io.weir.node.limits.decide.GenerousOwner;
import io.weir.node.limits.decide.LimitCellTable;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.LimitTimes;
import io.weir.node.limits.decide.NodeLeases;
import io.weir.node.state.Limiter;
import io.weir.node.support.NodeClock;
import java.util.concurrent.Executor;

/** Rate limits for the warm-up: the real limiter, leases and queue, with an owner in the same object. Thread-safe. */
final class WarmUpLimits implements Limiter.Limiters, ClusterLimits.LeaseSource {
    private final NodeLeases leases = new NodeLeases("warm-up", LimitTimes.DEFAULT, this::wake);
    private final GenerousOwner owner = new GenerousOwner(leases);
    private final LeaseWaitQueue waiting;
    private final Executor agent;

    /** @param agent one thread */
    WarmUpLimits(Executor agent, NodeClock clock) {
        this.agent = agent;
        waiting = new LeaseWaitQueue(leases, false, clock);
    }

    @Override
    public Limiter of(Policy.RateLimit policy) {
        return new ClusterLimits.ClusterLimiter(this, leases.table(LimitSpec.of(policy)), true);
    }

    @Override
    public void await(LimitCellTable table, byte[] key, Executor loop, Limiter.Waiter waiter) {
        waiting.enter(table, key, loop, waiter, System.nanoTime());
        wake();
    }

    @Override
    public void charge(LimitCellTable table, byte[] key, long tokens) {
        leases.charge(table, key, tokens, System.nanoTime());
    }

    @Override
    public long failoverNanos() {
        return waiting.failoverNanos;
    }

    private void wake() {
        agent.execute(this::attend);
    }

    private void attend() {
        long now = System.nanoTime();
        waiting.admitNewcomers(now);
        owner.reply(now, cell -> waiting.decide(cell, now));
        waiting.deliver();
        if (!waiting.isEmpty()) {
            wake();
        }
    }
}
