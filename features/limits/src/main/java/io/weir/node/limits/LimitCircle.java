package io.weir.node.limits;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.limits.decide.LimitCellTable;
import io.weir.node.limits.decide.LimitTimes;
import io.weir.node.limits.decide.NodeCounts;
import io.weir.node.limits.decide.NodeLeases;
import io.weir.node.state.Limiter;
import io.weir.node.state.decide.KeyCapacity;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/** This node's part in the buckets of one scope: those of the whole gateway, or those of its region. Thread-safe. */
final class LimitCircle implements ClusterLimits.LeaseSource {
    final NodeLeases leases;
    final LeaseWaitQueue waiting;
    final LimitSuccessor successor;
    final ActorRef<Object> agent;

    /** Set by the sender of {@code ATTEND}. */
    final AtomicBoolean called = new AtomicBoolean();

    /** The number of partitions on this node. */
    final AtomicInteger owned = new AtomicInteger();

    /** Leaves room for the buckets of a node that fails, and for their copies while they move. */
    final KeyCapacity slowCapacity = KeyCapacity.ofHeap(5);

    private final ActorSystem<?> system;
    private final NodeScope scope;
    private final boolean regional;

    /** Whether requests have come to this actor system. */
    volatile boolean used;

    private volatile @Nullable Consumer<Object> standIn;
    private volatile boolean ended;

    /** @param shards null for the region */
    LimitCircle(ActorSystem<?> system, @Nullable LimitShards shards, NodeCounts counts, LimitSuccessor successor) {
        this.system = system;
        this.scope = NodeScope.of(system);
        this.successor = successor;
        this.regional = shards == null;
        this.leases =
                new NodeLeases(Members.id(Members.of(system).self()), LimitTimes.DEFAULT, counts, this::wakeAgent);
        this.waiting = new LeaseWaitQueue(leases, Members.of(system).hasOwnRegion(), NodeScope.clock(system));
        this.agent = system.systemActorOf(
                Behaviors.setup(context -> new LimitAgent(context, this, shards).behavior()),
                regional ? LimitAgent.REGION_NAME : LimitAgent.NAME,
                Props.empty());
    }

    boolean isObsolete() {
        return scope.isObsolete(system);
    }

    boolean needsStandIn() {
        return used && isObsolete() && scope.goesOn();
    }

    /** On the agent, which gets its messages in this way from now on. */
    void standIn(Consumer<Object> inbox, Runnable end) {
        standIn = inbox;
        successor.addStandIn(end);
        inbox.accept(LimitAgentCommand.Own.ATTEND); // the actor may not get the last one
    }

    /** On the stand-in. */
    void end() {
        ended = true;
    }

    boolean hasEnded() {
        return ended;
    }

    /** On the agent. A removed member would deny the requests that wait, because it has neither an owner nor a share. */
    void handOverWaiting() {
        waiting.handOver(one -> successor.pass(next -> {
            LimitCircle circle = next.circle(regional);
            circle.await(circle.leases.table(one.table().limit()), one.key(), one.loop(), one.waiter());
        }));
    }

    @Override
    public long failoverNanos() {
        return waiting.failoverNanos;
    }

    @Override
    public void await(LimitCellTable table, byte[] key, Executor loop, Limiter.Waiter waiter) {
        waiting.enter(table, key, loop, waiter, System.nanoTime());
        wakeAgent();
    }

    @Override
    public void charge(LimitCellTable table, byte[] key, long tokens) {
        if (standIn == null ? isObsolete() && !needsStandIn() : ended) {
            successor.pass(next -> {
                LimitCircle circle = next.circle(regional);
                circle.charge(circle.leases.table(table.limit()), key, tokens);
            });
        } else {
            leases.charge(table, key, tokens, System.nanoTime());
        }
    }

    private void wakeAgent() {
        if (!called.get() && !called.getAndSet(true)) {
            Consumer<Object> inbox = standIn;
            if (inbox == null) {
                agent.tell(LimitAgentCommand.Own.ATTEND);
            } else {
                inbox.accept(LimitAgentCommand.Own.ATTEND);
            }
        }
    }
}
