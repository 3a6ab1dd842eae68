package io.weir.node.limits;

import io.weir.config.model.Policy;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.PartitionExtractor;
import io.weir.node.cluster.Placement;
import io.weir.node.cluster.SystemActors;
import io.weir.node.limits.LimitAgentCommand.Own;
import io.weir.node.limits.LimitNodeContext.OwnedPartitions;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.LimitCell;
import io.weir.node.limits.decide.LimitCellTable;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.LimitTimes;
import io.weir.node.limits.decide.MemberHeartbeats;
import io.weir.node.limits.decide.NodeCounts;
import io.weir.node.limits.decide.NodeLeases;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.Snapshots;
import io.weir.node.support.Metrics;
import io.weir.node.support.PeriodicWork;
import io.weir.protocol.admin.LimitView;
import io.weir.protocol.cluster.LimitDeskMessage;
import io.weir.protocol.cluster.LimitEnvelope;
import io.weir.protocol.cluster.LimitMessage;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.jspecify.annotations.Nullable;

/**
 * Exact cluster-wide limits ({@code docs/limits.md}): leases on this node, buckets at sharded owners. The decision
 * logic is in {@code decide.limit}. Thread-safe.
 */
public final class ClusterLimits implements Limiters, LimitQuery {
    private static final Duration OWNER_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration PLACEMENT_TIMEOUT = Duration.ofSeconds(30);
    private static final LimitMessage.Bucket NO_BUCKET = new LimitMessage.Bucket(0, 0, "", List.of());
    private static final EntityTypeKey<LimitPartitionCommand> TYPE =
            EntityTypeKey.create(LimitPartitionCommand.class, "weir-limit");

    private final ActorSystem<?> system;
    private final NodeLeases nodeLeases;
    private final LimitNodeContext node;
    private final LeaseWaitQueue room;
    private final ClusterQuotas quotas;
    private final Map<String, LongAdder> shadowDenials = new ConcurrentHashMap<>();
    private final ActorRef<LimitEnvelope> region;
    private final AtomicBoolean called = new AtomicBoolean();
    private final AtomicBoolean pingWanted = new AtomicBoolean();
    private final AtomicBoolean configured = new AtomicBoolean();
    private final AtomicBoolean placing = new AtomicBoolean();
    private volatile long placeUntilNanos;
    private volatile boolean placed = true;
    private volatile @Nullable ActorRef<LimitAgentCommand> agent;

    private ClusterLimits(ActorSystem<?> system, LimitTimes times, InstantSource clock) {
        this.system = system;
        this.quotas = new ClusterQuotas(system, clock);
        String self = Members.id(Members.of(system).self());
        this.nodeLeases = new NodeLeases(self, times, this::wakeAgent);
        this.room = new LeaseWaitQueue(nodeLeases);
        this.node = new LimitNodeContext(
                self,
                times,
                new MemberHeartbeats(self, times, System.nanoTime()),
                new OwnedPartitions(),
                new ConcurrentHashMap<>(),
                this::pingSoon);
        this.region = Placement.sharded(
                system,
                Entity.of(TYPE, context -> LimitPartition.create(Integer.parseInt(context.getEntityId()), node))
                        .withStopMessage(LimitPartitionCommand.Own.STOP)
                        .withMessageExtractor(new PartitionExtractor<>(
                                LimitEnvelope::partition,
                                envelope -> new LimitPartitionCommand.Wire(envelope.message()))));
    }

    /** Usable at once. Until the node is a member, waiting requests are decided as if the owner were unavailable. */
    public static ClusterLimits start(ActorSystem<?> system) {
        return start(system, InstantSource.system());
    }

    /** @param clock determines the periods of quotas */
    static ClusterLimits start(ActorSystem<?> system, InstantSource clock) {
        ClusterLimits limits = new ClusterLimits(system, LimitTimes.DEFAULT, clock);
        ActorRef<LimitAgentCommand> limitAgent = system.systemActorOf(limits.agent(), "weir-limit-desk", Props.empty());
        limits.agent = limitAgent;
        CoordinatedShutdown.get(system.classicSystem())
                .addTask(CoordinatedShutdown.PhaseBeforeClusterShutdown(), "weir-limit-rest", () -> {
                    limitAgent.tell(Own.REST);
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
        return limits;
    }

    public void registerMetrics(Metrics metrics) {
        NodeCounts counts = counts();
        metrics.counter("weir.limit.asks", "Lease requests sent to owners", counts::asks);
        metrics.counter("weir.limit.grants", "Leases received", counts::grants);
        metrics.counter("weir.limit.tokens.granted", "Requests allowed by the leases received", counts::tokens);
        metrics.counter("weir.limit.refusals", "Replies from owners that a limit is exhausted", counts::refusals);
        metrics.counter(
                "weir.limit.grants.ignored", "Leases that came too late or from an outdated owner", counts::ignored);
        metrics.counter("weir.limit.denials", "Requests denied", counts::denied);
        metrics.counters(
                "weir.limit.shadow.denials",
                "Requests that a limit in shadow mode would have denied",
                "policy",
                this::shadowDenials);
        metrics.counter("weir.limit.share.admissions", "Requests admitted from fallback shares", counts::byShare);
        metrics.gauge(
                "weir.limit.shares.awake",
                "Partitions without an owner, in which fallback shares apply",
                this::sharesAwake);
        metrics.gauge("weir.limit.partitions.owned", "Partitions of limits that this node owns", this::partitionsOwned);
    }

    /** Call before the first configuration goes live. */
    public void follow(Snapshots snapshots) {
        snapshots.onActivate(snapshot -> {
            if (snapshot.revision() > 0) {
                live(snapshot.document().policies().stream().anyMatch(Policy.RateLimit.class::isInstance));
            }
        });
    }

    private Behavior<LimitAgentCommand> agent() {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            ActorRef<LimitAgentCommand> self = context.getSelf();
            // A well-known path, so that other nodes need no lookup.
            ActorRef<LimitDeskMessage> wire = system.systemActorOf(
                    SystemActors.forwarding(self, LimitAgentCommand.Wire::new), LimitPinger.WIRE, Props.empty());
            timers.startTimerAtFixedRate(Own.TICK, PeriodicWork.register("limit-leases", LimitAgent.TICK));
            timers.startTimerAtFixedRate(
                    Own.PING,
                    PeriodicWork.register(
                            "limit-pings", Duration.ofNanos(node.times().ping())));
            timers.startTimerAtFixedRate(Own.SWEEP, PeriodicWork.register("limit-keys", LimitAgent.SWEEP));
            self.tell(Own.PING);
            return new LimitAgent(
                    context,
                    nodeLeases,
                    room,
                    new LimitPinger(system, nodeLeases, node, pingWanted),
                    called,
                    region,
                    wire,
                    node);
        }));
    }

    private void wakeAgent() {
        ActorRef<LimitAgentCommand> known = agent;
        if (known != null && !called.getAndSet(true)) {
            known.tell(Own.ATTEND);
        }
    }

    private void pingSoon() {
        ActorRef<LimitAgentCommand> known = agent;
        if (known != null && !pingWanted.getAndSet(true)) {
            known.tell(Own.PING_SOON);
        }
    }

    /**
     * Called when a configuration goes live. The first one with rate limits places all partitions, in small batches, so
     * that first requests need not wait for placement. Any thread.
     */
    public void live(boolean hasLimits) {
        ActorRef<LimitAgentCommand> known = agent;
        boolean first = !configured.getAndSet(true);
        if (hasLimits && known != null && !placing.getAndSet(true)) {
            if (first) {
                // Later the node is taking traffic, and a change must not make it unready.
                placeUntilNanos = System.nanoTime() + PLACEMENT_TIMEOUT.toNanos();
                placed = false;
            }
            known.tell(Own.PLACE);
        }
    }

    /** Whether the limits have owners. Becomes true after {@link #PLACEMENT_TIMEOUT} at the latest, and stays true. */
    public boolean isPlaced() {
        if (!placed) {
            placed = System.nanoTime() - placeUntilNanos >= 0
                    || nodeLeases
                            .unheard(PartitionExtractor.PARTITIONS_PER_SHARD, 1)
                            .isEmpty();
        }
        return placed;
    }

    @Override
    public Limiter of(Policy.RateLimit policy) {
        return new ClusterLimiter(nodeLeases, nodeLeases.table(LimitSpec.of(policy)), room, this::wakeAgent);
    }

    @Override
    public Limiter quota(Policy.RateLimit policy) {
        return quotas.limiter(policy);
    }

    @Override
    public void shadowDenied(String policy) {
        LongAdder known = shadowDenials.get(policy);
        (known != null ? known : shadowDenials.computeIfAbsent(policy, name -> new LongAdder())).increment();
    }

    Map<String, Long> shadowDenials() {
        Map<String, Long> totals = new HashMap<>();
        shadowDenials.forEach((policy, count) -> totals.put(policy, count.sum()));
        return totals;
    }

    @Override
    public CompletionStage<LimitView> limit(Policy.RateLimit policy, byte[] key, String keyText) {
        CompletionStage<LimitMessage.Bucket> bucket = policy.allowance().hasRate()
                ? bucket(LimitSpec.of(policy), key, false).exceptionally(failure -> NO_BUCKET)
                : CompletableFuture.completedFuture(NO_BUCKET);
        return policy.allowance().quota().isEmpty()
                ? bucket.thenApply(found -> view(policy, keyText, found, null))
                : bucket.thenCombine(quotas.view(policy, key), (found, quota) -> view(policy, keyText, found, quota));
    }

    @Override
    public CompletionStage<?> reset(Policy.RateLimit policy, byte[] key) {
        CompletionStage<?> bucket = policy.allowance().hasRate()
                ? bucket(LimitSpec.of(policy), key, true)
                : CompletableFuture.completedFuture(NO_BUCKET);
        return policy.allowance().quota().isEmpty() ? bucket : bucket.thenCompose(filled -> quotas.reset(policy, key));
    }

    private CompletionStage<LimitMessage.Bucket> bucket(LimitSpec limit, byte[] key, boolean reset) {
        return AskPattern.ask(
                region,
                (ActorRef<LimitMessage.Bucket> replyTo) -> new LimitEnvelope(
                        BucketKey.of(limit, key).partition(),
                        new LimitMessage.Inspect(LimitWire.terms(limit), key, reset, replyTo)),
                OWNER_TIMEOUT,
                system.scheduler());
    }

    private static LimitView view(
            Policy.RateLimit limit, String keyText, LimitMessage.Bucket bucket, LimitView.@Nullable Quota quota) {
        int cost = limit.cost().tokens();
        return new LimitView(
                limit.name(),
                keyText,
                limit.ratePerSecond(),
                limit.burst(),
                bucket.tokens() * cost,
                bucket.leased() * cost,
                LimitWire.hostPort(bucket.owner()),
                bucket.leases().stream()
                        .map(lease -> new LimitView.Lease(
                                LimitWire.hostPort(lease.node()), lease.tokens() * cost, lease.endsInMillis()))
                        .toList(),
                quota);
    }

    public NodeCounts counts() {
        return nodeLeases.counts();
    }

    long sharesAwake() {
        return nodeLeases.lost(node.times().wake(), System.nanoTime()).size();
    }

    public long partitionsOwned() {
        return node.owned().size();
    }

    /** One limit on this node. Admission is a lookup and a compare-and-set; only {@link #await} involves the limit agent. */
    static final class ClusterLimiter implements Limiter {
        private final NodeLeases nodeLeases;
        private final LimitCellTable table;
        private final LeaseWaitQueue room;
        private final Runnable wakeAgent;

        ClusterLimiter(NodeLeases nodeLeases, LimitCellTable table, LeaseWaitQueue room, Runnable callDesk) {
            this.nodeLeases = nodeLeases;
            this.table = table;
            this.room = room;
            this.wakeAgent = callDesk;
        }

        @Override
        public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus reply) {
            LimitCell cell = table.find(key, start, end);
            if (cell == null) {
                return Admission.WAIT;
            }
            // Read the clock afresh: a paused process must find its leases expired.
            long admission = cell.admit(System.nanoTime());
            if (admission >= 0) {
                reply.set(admission, fillNanos(table.limit(), admission));
                return Admission.ADMITTED;
            }
            if (admission == LimitCell.WAIT) {
                return Admission.WAIT;
            }
            reply.set(0, LimitCell.resetNanos(admission));
            return Admission.DENIED;
        }

        @Override
        public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
            room.enter(table, Arrays.copyOfRange(key, start, end), loop, waiter, System.nanoTime());
            wakeAgent.run();
        }

        @Override
        public long extraWaitNanos() {
            return table.limit().isSlow() ? LimitCell.MAX_SLOW_WAIT_NANOS : 0;
        }

        @Override
        public void charge(byte[] key, long tokens) {
            nodeLeases.charge(table, key, tokens, System.nanoTime());
        }

        /** Time to refill a bucket that has at least {@code left} tokens. */
        static long fillNanos(LimitSpec limit, long left) {
            return (long) ((limit.burst() - left) * 1e9 / limit.ratePerSecond());
        }
    }
}
