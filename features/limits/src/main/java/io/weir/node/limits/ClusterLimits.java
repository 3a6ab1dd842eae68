package io.weir.node.limits;

import io.weir.config.model.Policy;
import io.weir.node.cluster.AgentMailbox;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.RegionMembers;
import io.weir.node.cluster.Wire;
import io.weir.node.limits.LimitAgentCommand.Own;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.CreditTerms;
import io.weir.node.limits.decide.LimitCell;
import io.weir.node.limits.decide.LimitCellTable;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.NodeCounts;
import io.weir.node.quotas.ClusterQuotas;
import io.weir.node.quotas.FormerQuotas;
import io.weir.node.quotas.decide.QuotaTerms;
import io.weir.node.state.InUse;
import io.weir.node.state.LimitQuery;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.support.Metrics;
import io.weir.protocol.admin.LimitView;
import io.weir.protocol.cluster.LimitMessage;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.jspecify.annotations.Nullable;

/**
 * Exact cluster-wide limits ({@code docs/dev/limits.md}): leases on this node, buckets at sharded owners. The decision
 * logic is in {@code decide}. Thread-safe.
 */
public final class ClusterLimits implements Limiters, LimitQuery {
    private static final Duration OWNER_TIMEOUT = Duration.ofSeconds(3);

    private static final LimitMessage.Bucket NO_BUCKET = new LimitMessage.Bucket(0, 0, "", List.of());

    private final ActorSystem<?> system;
    private final NodeCounts counts = new NodeCounts();
    private final Supplier<ClusterQuotas> startQuotas;

    /** Null until a quota is used. */
    private volatile @Nullable ClusterQuotas quotas;

    private final Map<String, LongAdder> shadowDenials = new ConcurrentHashMap<>();
    private final LimitShards shards;
    private final AtomicBoolean warmedUp = new AtomicBoolean();
    private final LimitCircle gateway;

    /** The same as {@link #gateway} on a node without a region. */
    private final LimitCircle region;

    private volatile boolean hasRegions;

    private ClusterLimits(ActorSystem<?> system, InstantSource clock, FormerQuotas former) {
        this.system = system;
        this.startQuotas = () -> new ClusterQuotas(system, clock, former);
        // The agent and the entities refer to each other.
        CompletableFuture<AgentMailbox> started = new CompletableFuture<>();
        this.shards = new LimitShards(system, started::join);
        this.gateway = new LimitCircle(system, shards, counts);
        started.complete(gateway.agent);
        this.region = Members.of(system).hasOwnRegion() ? new LimitCircle(system, null, counts) : gateway;
    }

    private Stream<LimitCircle> circles() {
        return Stream.of(gateway, region).distinct();
    }

    /** Usable at once. Until the node is a member, waiting requests are decided as if the owner were unavailable. */
    public static ClusterLimits start(ActorSystem<?> system) {
        return start(system, NodeScope.clock(system), FormerQuotas.NONE);
    }

    /** @param clock determines the periods of quotas */
    public static ClusterLimits start(ActorSystem<?> system, InstantSource clock, FormerQuotas former) {
        ClusterLimits limits = new ClusterLimits(system, clock, former);
        Members.onChange(system, () -> limits.hasRegions = Members.of(system).hasRegions());
        if (!limits.region.equals(limits.gateway)) {
            NodeScope.of(system).onStop("weir-limit-region", () -> {
                limits.region.agent.tell(Own.LEAVE);
                return CompletableFuture.completedStage(Done.getInstance());
            });
        }
        return limits;
    }

    public void registerMetrics(Metrics metrics) {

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
        metrics.counter(
                "weir.limit.credit.admissions",
                "Requests admitted on credit, without asking the owner",
                counts::onCredit);
        metrics.counter("weir.limit.share.admissions", "Requests admitted from fallback shares", counts::byShare);
        metrics.gauge(
                "weir.limit.shares.awake",
                "Partitions without an owner, in which fallback shares apply",
                this::sharesAwake);
        metrics.gauge("weir.limit.partitions.owned", "Partitions of limits that this node owns", this::partitionsOwned);
        metrics.gauge(
                "weir.limit.busy.percent",
                "How busy the thread of the rate limits has been in 10 s",
                () -> circles()
                        .mapToLong(
                                circle -> circle.load.recent(System.nanoTime()).busyPercent())
                        .max()
                        .orElse(0));
        metrics.gauges(
                "weir.limit.owner.requests.per.second",
                "Requests that this node has decided or counted as their owner, over 10 s",
                "policy",
                this::ownerRequests);
        metrics.counter(
                "weir.limit.keys.refused",
                "Lease requests for new keys that had no room",
                () -> circles()
                        .mapToLong(circle -> circle.slowCapacity.refusals())
                        .sum());
    }

    Map<String, Double> ownerRequests() {
        Map<String, Double> all = new HashMap<>();
        circles()
                .forEach(circle -> circle.load
                        .recent(System.nanoTime())
                        .perSecond()
                        .forEach((policy, rate) -> all.merge(policy, rate, Double::sum)));
        return all;
    }

    /** Both scopes share one thread, so one warning is enough. */
    Optional<String> capacityWarning() {
        return circles()
                .flatMap(circle -> circle.load.recent(System.nanoTime()).warning(!circle.equals(gateway)).stream())
                .findFirst();
    }

    Optional<String> warning() {
        return circles()
                .flatMap(circle -> circle.slowCapacity.warning("the buckets of slow limits").stream())
                .findFirst();
    }

    @Override
    public Limiter of(Policy.RateLimit policy) {
        // A cost from a response must reach the owner before the key's next request is decided.
        boolean credit = policy.cost().isFixed();
        LimitSpec limit = LimitSpec.of(policy);
        Limiter wide = new ClusterLimiter(gateway, gateway.leases.table(limit), credit);
        if (policy.allowance().scope().isRegional() && !region.equals(gateway)) {
            region.agent.tell(Own.WANT);
            return new RegionalLimiter(new ClusterLimiter(region, region.leases.table(limit), credit), wide);
        }
        if (!warmedUp.getAndSet(true) && Members.of(system).isCore()) {
            // The first placement loads many classes and can take a second. No request should wait for
            // that.
            var _ = bucket(limit, new byte[0], false, "");
        }
        return wide;
    }

    private synchronized ClusterQuotas quotas() {
        ClusterQuotas started = Objects.requireNonNullElseGet(quotas, startQuotas);
        quotas = started;
        return started;
    }

    /** Holds credit for the quotas among these policies that have {@code credit}, and for no others. */
    public void keepCredit(List<Policy> policies) {
        List<Policy.RateLimit> limits = new ArrayList<>();
        for (Policy policy : policies) {
            if (policy instanceof Policy.RateLimit limit) {
                limit.withPlanLimits()
                        .filter(own -> own.allowance()
                                .quota()
                                .filter(quota -> quota.credit() > 0)
                                .isPresent())
                        .forEach(limits::add);
            }
        }
        if (!limits.isEmpty() || quotas != null) {
            quotas().keep(limits);
        }
    }

    @Override
    public Limiter quota(Policy.RateLimit policy) {
        return quotas().limiter(policy);
    }

    @Override
    public void shadowDenied(String policy) {
        LongAdder known = shadowDenials.get(policy);
        (known != null ? known : shadowDenials.computeIfAbsent(policy, _ -> new LongAdder())).increment();
    }

    public void retain(InUse inUse) {
        shadowDenials.keySet().removeIf(policy -> !inUse.hasPolicy(policy));
    }

    Map<String, Long> shadowDenials() {
        Map<String, Long> totals = new HashMap<>();
        shadowDenials.forEach((policy, count) -> totals.put(policy, count.sum()));
        return totals;
    }

    @Override
    public CompletionStage<LimitView> limit(Policy.RateLimit policy, byte[] key, String keyText) {
        return limit(
                policy, key, keyText, isRegional(policy) ? Members.of(system).region() : "");
    }

    @Override
    public String whereDecided(Policy.RateLimit policy, byte[] key, LimitView view) {
        List<String> sentences = new ArrayList<>();
        if (policy.allowance().hasRate()) {
            LimitCircle circle = hasRegions && isRegional(policy) ? region : gateway;
            double tokens = view.owner().isEmpty() ? (double) policy.burst() : view.tokens() + (double) view.leased();
            sentences.add(CreditTerms.explain(policy, circle.load.members(), key.length, tokens));
        }
        LimitView.Quota quota = view.quota();
        if (quota != null) {
            sentences.add(QuotaTerms.explain(
                    policy, gateway.load.members(), !Members.of(system).isCore(), quota.used()));
        }
        return String.join(" ", sentences);
    }

    private static boolean isRegional(Policy.RateLimit policy) {
        return policy.allowance().hasRate() && policy.allowance().scope().isRegional();
    }

    @Override
    public List<String> regions(Policy.RateLimit policy) {
        Members members = Members.of(system);
        return isRegional(policy) && members.hasRegions()
                ? members.serving().stream()
                        .map(members::region)
                        .distinct()
                        .sorted()
                        .toList()
                : List.of();
    }

    @Override
    public CompletionStage<LimitView> limit(Policy.RateLimit policy, byte[] key, String keyText, String inRegion) {
        CompletionStage<LimitMessage.Bucket> bucket = policy.allowance().hasRate()
                ? bucket(LimitSpec.of(policy), key, false, inRegion).exceptionally(_ -> NO_BUCKET)
                : CompletableFuture.completedFuture(NO_BUCKET);
        return policy.allowance().quota().isEmpty()
                ? bucket.thenApply(found -> view(policy, keyText, inRegion, found, null))
                : bucket.thenCombine(
                        quotas().view(policy, key), (found, quota) -> view(policy, keyText, inRegion, found, quota));
    }

    @Override
    public CompletionStage<?> reset(Policy.RateLimit policy, byte[] key) {
        List<String> regions = regions(policy);
        CompletionStage<?> bucket = policy.allowance().hasRate()
                ? OwnerRecords.all((regions.isEmpty() ? Stream.of("") : regions.stream())
                        .map(one -> bucket(LimitSpec.of(policy), key, true, one)))
                : CompletableFuture.completedFuture(NO_BUCKET);
        return policy.allowance().quota().isEmpty() ? bucket : bucket.thenCompose(_ -> quotas().reset(policy, key));
    }

    /** @param inRegion empty for the bucket of the whole gateway */
    private CompletionStage<LimitMessage.Bucket> bucket(LimitSpec limit, byte[] key, boolean reset, String inRegion) {
        Function<ActorRef<LimitMessage.Bucket>, LimitMessage> inspect =
                replyTo -> new LimitMessage.Inspect(LimitWire.terms(limit), key, reset, replyTo);
        if (inRegion.isEmpty()) {
            return shards.ask(BucketKey.of(limit, key).partition(), inspect, OWNER_TIMEOUT);
        }
        List<Member> ranked = RegionMembers.ranked(Members.of(system), inRegion);
        if (ranked.isEmpty()) {
            return CompletableFuture.failedStage(new IllegalStateException("the region " + inRegion + " has no node"));
        }
        return Wire.ask(
                system, region.wire.on(ranked.getFirst().address()).<LimitMessage>narrow(), inspect, OWNER_TIMEOUT);
    }

    private static LimitView view(
            Policy.RateLimit limit,
            String keyText,
            String inRegion,
            LimitMessage.Bucket bucket,
            LimitView.@Nullable Quota quota) {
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
                quota,
                inRegion.isEmpty() ? null : inRegion);
    }

    public NodeCounts counts() {
        return counts;
    }

    long sharesAwake() {
        return circles()
                .mapToLong(circle -> circle.leases.lost(System.nanoTime()))
                .sum();
    }

    public long partitionsOwned() {
        return circles().mapToLong(circle -> circle.owned.get()).sum();
    }

    /** Handles what a limiter cannot do from its table. Thread-safe. */
    interface LeaseSource {
        /** Takes ownership of {@code key}. */
        void await(LimitCellTable table, byte[] key, Executor loop, Limiter.Waiter waiter);

        void charge(LimitCellTable table, byte[] key, long tokens);

        /** How long a request may wait for the next owner. */
        long failoverNanos();
    }

    /** One limit on this node. Admission is a lookup and a compare-and-set; only {@link #await} involves the limit agent. */
    static final class ClusterLimiter implements Limiter {
        private final LeaseSource circle;
        private final LimitCellTable table;
        private final boolean credit;

        ClusterLimiter(LeaseSource circle, LimitCellTable table, boolean credit) {
            this.circle = circle;
            this.table = table;
            this.credit = credit;
        }

        @Override
        public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus reply) {
            LimitCell cell = table.find(key, start, end);
            // Read the clock afresh: a paused process must find its leases expired.
            long now = System.nanoTime();
            long admission = cell == null ? LimitCell.WAIT : cell.admit(now);
            if (admission == LimitCell.WAIT && credit) {
                admission = table.admitOnCredit(key, start, end, now);
            }
            if (admission >= 0) {
                reply.set(admission, fillNanos(table.limit(), admission));
                return Admission.ADMITTED;
            }
            if (admission == LimitCell.WAIT) {
                return Admission.WAIT;
            }
            reply.set(0, LimitCell.resetNanos(admission));
            reply.setPrecaution(cell == null || cell.isOwnerMissing(now));
            return Admission.DENIED;
        }

        @Override
        public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
            circle.await(table, Arrays.copyOfRange(key, start, end), loop, waiter);
        }

        @Override
        public long extraWaitNanos() {
            return circle.failoverNanos();
        }

        @Override
        public void charge(byte[] key, long tokens) {
            circle.charge(table, key, tokens);
        }

        /** Time to refill a bucket that has at least {@code left} tokens. */
        static long fillNanos(LimitSpec limit, long left) {
            return (long) ((limit.burst() - left) * 1e9 / limit.ratePerSecond());
        }
    }

    /** A limit with {@code scope: region}. Until regions are in effect, the whole gateway is one region. */
    private final class RegionalLimiter implements Limiter {
        private final Limiter near;
        private final Limiter wide;

        RegionalLimiter(Limiter near, Limiter wide) {
            this.near = near;
            this.wide = wide;
        }

        private Limiter current() {
            return hasRegions ? near : wide;
        }

        @Override
        public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus reply) {
            return current().admit(key, start, end, nowNanos, reply);
        }

        @Override
        public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
            current().await(key, start, end, loop, waiter);
        }

        @Override
        public long extraWaitNanos() {
            return near.extraWaitNanos();
        }

        @Override
        public void charge(byte[] key, long tokens) {
            current().charge(key, tokens);
        }
    }
}
