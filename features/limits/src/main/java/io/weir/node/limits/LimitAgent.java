package io.weir.node.limits;

import io.weir.node.cluster.AgentMailbox;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.MemberBatches;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.OtherRegions;
import io.weir.node.cluster.RegionMembers;
import io.weir.node.cluster.Removals;
import io.weir.node.cluster.RoundTrips;
import io.weir.node.limits.LimitAgentCommand.Own;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.HandoverState;
import io.weir.node.limits.decide.LeaseMessage;
import io.weir.node.limits.decide.LimitMembers;
import io.weir.node.limits.decide.LimitNode;
import io.weir.node.limits.decide.MemberMessage;
import io.weir.node.limits.decide.OwnerState;
import io.weir.node.limits.decide.RegionOwner;
import io.weir.node.state.decide.KeyCapacity;
import io.weir.node.support.LogThrottle;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.cluster.LimitMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's {@link LimitNode} and decides the waiting requests. Its {@link AgentMailbox} brings batches as arrays of bytes,
 * and {@link LimitAgentCommand}s.
 *
 * <p>Owners, leases and shares belong to a member. While the node is removed, the agent decides as that member, with the last members that
 * it has seen and without messages, as on any isolated node. While it {@linkplain Removals#expectsReturn expects to return}, requests
 * wait instead. It begins anew when the next member is up.
 */
final class LimitAgent {
    private static final Logger LOG = LoggerFactory.getLogger(LimitAgent.class);

    /** A missing majority is logged when it has lasted this long, so that late replies do not fill the log. */
    private static final long REPORT_AFTER_NANOS = 1_500_000_000;

    private final ActorSystem<?> system;
    private final LeaseWaitQueue waiting;
    private final LimitCircle circle;

    /** Null for the buckets of the region. */
    private final @Nullable LimitShards shards;

    private final Removals removals;
    private final KeyCapacity slowCapacity;
    private final LogThrottle fullLog = new LogThrottle();
    private final OnDemandTask.Scheduler scheduler;
    private final OnDemandTask timer;
    private final Runnable nextRound;
    private final OtherRegions otherRegions = new OtherRegions();

    /** From the entities of the next member, which can start before this node sees that it is up. */
    private final List<LimitAgentCommand.Placed> early = new ArrayList<>();

    private String self;
    private LimitOutbox outbox;
    private LimitNode node;

    /** Null for the buckets of the whole gateway, which sharding places. */
    private @Nullable RegionOwner region;

    private @Nullable RegionMembers near;

    /** Whether the member {@link #self} has ended. */
    private boolean removed;

    /** Since when the next member is up, and the agent waits for the edge nodes of its region. */
    private OptionalLong reunionSince = OptionalLong.empty();

    /** The time of the current step. */
    private long now = System.nanoTime();

    /** Whether {@link Own#ROUND} is under way. */
    private boolean awaitsRound;

    private boolean ticking;
    private long tickNanos;
    private boolean paused;
    private long seenRefusals;

    /** @param shards null for the buckets of the region */
    LimitAgent(ActorSystem<?> system, LimitCircle circle, @Nullable LimitShards shards) {
        this.circle = circle;
        AgentMailbox agent = circle.agent;
        this.system = system;

        this.shards = shards;
        this.waiting = circle.waiting;
        this.removals = ClusterLog.get(system).removals();
        this.slowCapacity = circle.slowCapacity;
        this.scheduler = circle.connections.scheduler();
        this.timer = new OnDemandTask("limits", Duration.ofNanos(LimitNode.BUSY_NANOS), scheduler, () -> {
            agent.tell(Own.TICK);
            return false;
        });
        this.nextRound = () -> agent.tell(Own.ROUND);
        begin(circle.firstMember);
        setMembers();
        Members.onChange(system, () -> agent.tell(Own.MEMBERS));
        removals.onFence(() -> agent.tell(Own.MEMBERS));
    }

    private void begin(String member) {
        self = member;
        outbox = new LimitOutbox(member, circle, shards, this::head, now);
        node = new LimitNode(circle.leases, outbox, slowCapacity, cell -> waiting.decide(cell, now), now);
        region = shards != null
                ? null
                : new RegionOwner(
                        member, node, IntStream.range(0, BucketKey.PARTITIONS).toArray(), outbox::send, now);
    }

    void step(Object message) {
        long begun = System.nanoTime();
        try {
            now = begun;
            if (removed) {
                setMembers(); // the message may be for the next member
            }
            handle(message);
            send(message == Own.TICK);
        } catch (RuntimeException e) {
            // Like a lost message. A new agent would have forgotten the leases and owners of this node.
            LOG.error("a message of the rate limits could not be handled", e);
        }
        schedule();
        circle.load.onStep(begun, System.nanoTime());
    }

    private String head() {
        return region == null ? "" : region.head();
    }

    private void noteRemoval() {
        removed = true;
        outbox.close();
        if (region == null) {
            node.assumeIsolated(now);
        }
    }

    private boolean awaitsNeighbours(Members view) {
        if (region == null || near == null) {
            return false;
        }
        reunionSince = OptionalLong.of(reunionSince.orElse(now));
        Set<String> cores =
                Members.ids(near.all().stream().filter(Members::isCore).toList());
        return region.awaitsNeighbours(cores, Members.ids(view.serving()), now - reunionSince.getAsLong());
    }

    private void continueAs(String member) {
        RegionOwner former = region;
        List<RegionOwner.Stopped> buckets = former == null ? List.of() : former.resign(now);
        circle.leases.continueAs(member, now);
        waiting.enterAgain();
        begin(member);
        if (region != null && former != null) {
            buckets.forEach(region::inherit);
            if (former.isWanted()) {
                region.want();
            }
        }
        removed = false;
        paused = false;
        near = null;
        reunionSince = OptionalLong.empty();
    }

    private void onPlaced(LimitAgentCommand.Placed placed) {
        setMembers();
        if (placed.member().equals(self)) {
            handle(placed.command());
        } else {
            early.add(placed);
        }
    }

    private void handle(Object message) {
        switch (message) {
            case byte[] batch -> {
                if (!removed) {
                    onBatch(batch);
                }
            }
            case LimitAgentCommand.Placed placed -> onPlaced(placed);
            case Own own -> onOwn(own);
            case LimitAgentCommand.Routed routed -> onRouted(routed.message());
            case LimitMessage.Inspect inspect -> onRouted(inspect);
            case LimitAgentCommand.Begin one ->
                own(one.partitions(), partition -> node.first(partition, one.incarnation(), now));
            case LimitAgentCommand.Succeed one -> own(one.last().partitions(), partition -> successor(partition, one));
            case LimitAgentCommand.Release one -> release(one);
            default -> {}
        }
    }

    private void own(List<Integer> partitions, IntFunction<OwnerState> state) {
        partitions.forEach(partition -> node.own(state.apply(partition), now));
    }

    private OwnerState successor(int partition, LimitAgentCommand.Succeed placed) {
        Optional<HandoverState> carry = placed.last().carries().stream()
                .filter(one -> one.partition() == partition)
                .findAny();
        return node.successor(partition, placed.last().number() + 1, carry, placed.begunNanos(), now);
    }

    private void release(LimitAgentCommand.Release stopped) {
        long incarnation = stopped.incarnation();
        List<HandoverState> carries = Stream.concat(
                        stopped.partitions().stream().map(partition -> node.release(partition, incarnation, now)),
                        stopped.unused().stream()
                                .map(partition ->
                                        node.first(partition, incarnation, now).carry(now)))
                .flatMap(Optional::stream)
                .filter(HandoverState::fitsInMessage)
                .toList();

        stopped.released().accept(carries);
    }

    private void onOwn(Own command) {
        switch (command) {
            // Before the queues are drained, so that later arrivals signal again.
            case ATTEND -> circle.called.set(awaitsRound);
            case ROUND -> {
                awaitsRound = false;
                circle.called.set(false);
            }
            case TICK -> tick();
            case MEMBERS -> setMembers();
            case WANT -> Objects.requireNonNull(region).want();
            case LEAVE -> Objects.requireNonNull(region).resign(now);
        }
    }

    private void onRouted(LimitMessage message) {
        switch (message) {
            case LimitMessage.Asks asks ->
                RoutedMessages.read(asks, (member, routed) -> node.receiveRouted(member, routed, now));
            case LimitMessage.Inspect inspect -> {
                BucketKey key = BucketKey.of(LimitWire.limit(inspect.terms()), inspect.key());
                node.inspect(key, inspect.reset(), view -> inspect.replyTo().tell(bucket(view)), now);
            }
            case LimitMessage.Rouse _ -> {}
        }
    }

    private void onBatch(byte[] bytes) {
        MemberBatches.Arrival arrival = outbox.open(bytes);
        if (arrival == null) {
            return;
        }
        BatchReader batch = new BatchReader(arrival.batch());
        // A member that is about to be removed may still reach a majority. For the limits it must be cut off.
        if (region == null && (removals.isFenced(batch.sender()) || removals.isFenced(self))) {
            return;
        }
        boolean hadAsks = false;
        while (batch.hasNext()) {
            MemberMessage message = batch.next();
            hadAsks |= message instanceof LeaseMessage.Ask;
            receive(batch.sender(), message);
        }
        outbox.received(batch.sender(), arrival, hadAsks, now);
    }

    private void receive(String member, MemberMessage message) {
        circle.load.onMessage(message);
        if (region != null) {
            region.receive(member, message, now);
        } else {
            node.receive(member, message, now);
        }
    }

    private void tick() {
        ticking = false;
        node.tick(now);
        waiting.recheck(now);
        long refusals = slowCapacity.refusals();
        if (refusals > seenRefusals && fullLog.tryAcquire()) {
            LOG.warn("Low on memory: the buckets of slow limits fill their part of the heap, so new keys get 429");
        }
        seenRefusals = refusals;
        long pausedFor = node.pausedFor(now);
        if (!paused && pausedFor >= REPORT_AFTER_NANOS) {
            paused = true;
            LOG.warn(
                    "No majority of the nodes is reachable: the rate limits owned by this node pause, and nodes use their shares");
        } else if (paused && pausedFor == 0 && !removed) {
            paused = false;
            LOG.info("A majority of the nodes is reachable again: the rate limits owned by this node resume");
        }
    }

    /** Keys with a local owner are decided within the step. */
    private void send(boolean all) {
        Queue<MemberMessage> local = outbox.local();
        now = System.nanoTime();
        if (region != null) {
            region.proceed(now);
        }
        circle.owned.set(node.owned());
        waiting.admitNewcomers(now);
        node.send(now);
        while (!local.isEmpty()) {
            now = System.nanoTime();
            for (int left = local.size(); left > 0; left--) {
                receive(self, local.remove());
            }
            node.send(now);
        }
        awaitRound(outbox.flush(all, now));
        waiting.deliver();
    }

    /** Until then, event loops need not wake the agent for requests, which could not be sent anyway. */
    private void awaitRound(long nanos) {
        if (nanos > 0 && !awaitsRound) {
            awaitsRound = true;
            circle.called.set(true);
            var _ = scheduler.schedule(nextRound, Duration.ofNanos(nanos));
        }
    }

    private void schedule() {
        boolean idle = outbox.isEmpty()
                && waiting.isEmpty()
                && reunionSince.isEmpty()
                && (region == null || !region.isTakingOver());
        long delay = idle ? node.nextTick(now) : LimitNode.BUSY_NANOS;
        if (delay != LimitNode.NEVER && (!ticking || tickNanos - (now + delay) > 0)) {
            ticking = true;
            tickNanos = now + delay;
            timer.wakeAfter(Duration.ofNanos(delay));
        }
    }

    private void setMembers() {
        Members view = Members.of(system);
        String id = Members.id(view.self());
        node.expectReturn(region == null && removals.expectsReturn());
        if (!removed && (view.isRemoved() || !id.equals(self))) {
            noteRemoval();
        }
        if (!removed) {
            setMembers(view);
        } else if (view.isRemoved()) {
            reunionSince = OptionalLong.empty();
        } else if (!awaitsNeighbours(view)) {
            continueAs(id);
            setMembers(view);
            List<LimitAgentCommand.Placed> due =
                    early.stream().filter(one -> one.member().equals(id)).toList();
            early.clear();
            due.forEach(one -> handle(one.command()));
        }
    }

    private void setMembers(Members view) {
        outbox.members(view, now);
        String zone = Members.zone(view.self());
        // Only the side with the majority downs a member. Elsewhere, a firewall may be the cause.
        Set<String> serving = Members.ids(view.serving());
        Set<String> ended = view.ended().stream()
                .filter(member -> !serving.contains(member))
                .collect(Collectors.toSet());
        if (region != null) {
            RegionOwner.View ofRegion = regionView(view, ended);
            circle.load.setMembers(ofRegion.joined().size());
            region.members(ofRegion, now);
            return;
        }
        circle.load.setMembers(view.joined().size());
        LimitMembers members = new LimitMembers(
                Members.ids(view.all()),
                Members.ids(view.joined()),
                serving,
                Members.ids(view.edges()),
                Members.ids(view.joined().stream()
                        .filter(member -> !zone.isEmpty() && zone.equals(Members.zone(member)))
                        .toList()),
                ended,
                view.isDeparting(),
                false);
        int absent = otherRegions.absentNodes(view);
        node.members(absent > 0 ? members.withAbsentCores(absent) : members, now);
        if (view.hasRegions()) {
            Map<String, String> regions = view.all().stream().collect(Collectors.toMap(Members::id, view::region));
            RoundTrips trips = RoundTrips.get(system);
            node.roundTrips(member -> trips.to(regions.getOrDefault(member, "")).toNanos());
            if (view.isRegionAlone()) {
                node.assumeIsolated(now);
            }
        }
    }

    private RegionOwner.View regionView(Members view, Set<String> ended) {
        RegionMembers next =
                Objects.requireNonNullElse(near, RegionMembers.NONE).next(view);
        near = next;
        Set<String> all = Members.ids(next.all());
        Set<String> joined = Members.ids(view.joined());
        joined.retainAll(all);
        all.addAll(Members.ids(next.missing()));
        joined.addAll(Members.ids(next.missing()));
        return new RegionOwner.View(
                next.ranked().stream().map(Members::id).toList(), all, joined, Members.ids(next.unreachable()), ended);
    }

    private LimitMessage.Bucket bucket(OwnerState.View view) {
        List<LimitMessage.BucketLease> leases = view.leases().stream()
                .map(lease -> new LimitMessage.BucketLease(
                        lease.node(), lease.tokens(), TimeUnit.NANOSECONDS.toMillis(lease.endsInNanos())))
                .toList();
        return new LimitMessage.Bucket(view.tokens(), view.leased(), self, leases);
    }
}
