package io.weir.node.limits;

import io.weir.node.cluster.AgentMailbox;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.PeerConnections;
import io.weir.node.cluster.Wire;
import io.weir.node.limits.decide.LimitCellTable;
import io.weir.node.limits.decide.LimitTimes;
import io.weir.node.limits.decide.NodeCounts;
import io.weir.node.limits.decide.NodeLeases;
import io.weir.node.limits.decide.OwnerLoadMeter;
import io.weir.node.state.Limiter;
import io.weir.node.state.decide.KeyCapacity;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** This node's part in the buckets of one scope: those of the whole gateway, or those of its region. Thread-safe. */
final class LimitCircle implements ClusterLimits.LeaseSource {
    /** The names of the wires are the same on all nodes, so that they need no lookup. */
    private static final String GATEWAY_WIRE = "weir-limit-wire";

    private static final String REGION_WIRE = "weir-limit-region";

    final NodeLeases leases;
    final LeaseWaitQueue waiting;
    final Wire<Object> wire;
    final PeerConnections connections;
    final PeerConnections.Channel channel;
    final AgentMailbox agent;

    final OwnerLoadMeter load = new OwnerLoadMeter(this::loopCpuNanos, System.nanoTime());

    /** Set by the sender of {@code ATTEND}. */
    final AtomicBoolean called = new AtomicBoolean();

    /** The number of partitions on this node. */
    final AtomicInteger owned = new AtomicInteger();

    /** Leaves room for the buckets of a node that fails, and for their copies while they move. */
    final KeyCapacity slowCapacity = KeyCapacity.ofHeap(5);

    /** The id with which the leases begin. */
    final String firstMember;

    /** @param shards null for the region */
    LimitCircle(ActorSystem<?> system, @Nullable LimitShards shards, NodeCounts counts) {
        String name = shards == null ? REGION_WIRE : GATEWAY_WIRE;
        firstMember = Members.id(Members.of(system).self());
        leases = new NodeLeases(firstMember, LimitTimes.DEFAULT, counts, this::wakeAgent);
        waiting = new LeaseWaitQueue(leases, Members.of(system).hasOwnRegion(), NodeScope.clock(system));
        connections = PeerConnections.of(system);
        channel = shards == null ? PeerConnections.Channel.REGION_LIMITS : PeerConnections.Channel.LIMITS;
        agent = new AgentMailbox(connections);
        wire = Wire.open(system, name, agent::tell);
        connections.listen(channel, agent::tell);
        agent.start(new LimitAgent(system, this, shards)::step);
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
        leases.charge(table, key, tokens, System.nanoTime());
    }

    /** Without peer connections, the agent runs on threads that have other work too. */
    private long loopCpuNanos() {
        return connections.inLoop()
                ? ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime()
                : OwnerLoadMeter.UNKNOWN;
    }

    private void wakeAgent() {
        if (!called.get() && !called.getAndSet(true)) {
            agent.tell(LimitAgentCommand.Own.ATTEND);
        }
    }
}
