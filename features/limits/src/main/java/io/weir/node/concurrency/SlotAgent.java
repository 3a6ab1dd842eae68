package io.weir.node.concurrency;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.OtherRegions;
import io.weir.node.cluster.RegionMembers;
import io.weir.node.cluster.Release;
import io.weir.node.cluster.Removals;
import io.weir.node.cluster.RoundTrips;
import io.weir.node.cluster.Wire;
import io.weir.node.concurrency.decide.GateTable;
import io.weir.node.concurrency.decide.SlotNode;
import io.weir.node.support.Mailbox;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.cluster.SlotMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link SlotNode} of one scope: among all members, or among those of this node's region. Thread-safe. */
final class SlotAgent {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterConcurrency.class);

    /** A region usually has one core node, so its first edge nodes vote too. */
    private static final int MAX_REGION_VOTERS = 5;

    final ConcurrencyLimits limits;

    /** A node that has returned claims its slots well within this time. */
    private static final Duration UNTIL_CLAIMED = Duration.ofSeconds(2);

    private final ActorSystem<?> system;
    private final Removals removals;
    private final OtherRegions otherRegions = new OtherRegions();
    private final boolean regional;
    private final Wire<SlotMessage> wire;
    private final AtomicBoolean woken = new AtomicBoolean();
    private final Mailbox mailbox;
    private final OnDemandTask timer;

    // Confined to the mailbox.
    private final SlotNode node;
    private final Map<String, ActorRef<SlotMessage>> peers = new HashMap<>();

    /** The other members that are fenced, until their nodes have returned. */
    private final Set<Member> awaited = new HashSet<>();

    private @Nullable RegionMembers near;
    private boolean relays;
    private boolean isolated;
    private boolean removed;

    SlotAgent(ActorSystem<?> system, Mailbox mailbox, boolean regional) {
        this.system = system;
        this.removals = ClusterLog.get(system).removals();
        this.mailbox = mailbox;
        this.regional = regional;
        limits = new ConcurrencyLimits(this::wake, NodeScope.clock(system));
        node = new SlotNode(Members.id(Members.of(system).self()), limits.inbox, this::send, System.nanoTime());
        timer = new OnDemandTask("concurrency", Duration.ofMillis(10), mailbox.scheduler(), () -> {
            wake();
            return false;
        });
        wire = Wire.openUrgent(
                system,
                regional ? "weir-slots-region" : "weir-slots",
                message -> mailbox.execute(() -> receive(message)));
        Members.onChange(system, () -> mailbox.execute(this::setMembers));
        removals.onFence(() -> mailbox.execute(this::setMembers));
    }

    private void receive(SlotMessage message) {
        if (removed) {
            setMembers(); // the message may be for the next member
        }
        if (removed) {
            return; // a late grant would end its isolation
        }
        if (!regional && limits.hasRegions) {
            node.roundTrip(RoundTrips.get(system).longest().toNanos());
        }
        node.receive(message, System.nanoTime());
        step();
    }

    void hold(String upstream, SlotNode.Hold hold, long nowNanos) {
        GateTable table = limits.table(ConcurrencyLimits.UPSTREAM + upstream);
        if (hold.endNanos() - nowNanos > 0) {
            table.beginHold();
        }
        mailbox.execute(() -> {
            node.hold(table, hold, nowNanos);
            step();
        });
    }

    private void wake() {
        if (!woken.get() && !woken.getAndSet(true)) {
            mailbox.execute(() -> {
                woken.set(false);
                step();
            });
        }
    }

    private void step() {
        long delay = Duration.ofSeconds(1).toNanos();
        try {
            delay = node.step(System.nanoTime());
        } catch (RuntimeException e) {
            LOG.error("concurrency limits could not be decided", e);
        }
        if (delay == 0) {
            wake();
        } else if (delay != SlotNode.NEVER) {
            timer.wakeAfter(Duration.ofNanos(delay));
        }
        if (isolated != node.isIsolated()) {
            isolated = !isolated;
            if (isolated) {
                LOG.warn(
                        "no majority of the {} replies: this node uses its share of each concurrency limit",
                        regional ? "region's nodes" : "core nodes");
            } else {
                LOG.info("concurrency limits apply over all nodes{} again", regional ? " of the region" : "");
            }
        }
    }

    private void send(String id, SlotMessage message) {
        if (removed || !relays && message instanceof SlotMessage.Relayed) {
            return;
        }
        ActorRef<SlotMessage> peer = peers.computeIfAbsent(
                id,
                _ -> Members.of(system).all().stream()
                        .filter(member -> Members.id(member).equals(id))
                        .findFirst()
                        .map(member -> wire.on(member.address()))
                        .orElse(null));
        if (peer != null) {
            peer.tell(message);
        }
    }

    private void setMembers() {
        Members members = Members.of(system);
        String id = Members.id(members.self());
        removed = members.isRemoved();
        if (removed) {
            node.majority(removals.expectsReturn(), System.nanoTime());
            if (!members.isDeparting() && !removals.expectsReturn()) {
                node.assumeIsolated(System.nanoTime());
            }
            return;
        }
        if (!node.is(id)) {
            peers.clear();
            node.continueAs(id, System.nanoTime());
            wake();
        }
        limits.hasRegions = members.hasRegions();
        relays = members.allAtLeast(Release.V0_8_0);
        keepSlotsOfFenced(members);
        peers.keySet().retainAll(Members.ids(members.all()));
        int absent = otherRegions.absentNodes(members);
        if (regional) {
            setRegion(members);
        } else if (absent > 0) {
            node.members(List.of(), List.of(), members.serving().size() + absent);
            node.majority(false, System.nanoTime());
            node.assumeIsolated(System.nanoTime());
        } else {
            setCores(members);
        }
    }

    private void keepSlotsOfFenced(Members members) {
        long now = System.nanoTime();
        for (Member member : members.others()) {
            if (removals.isFenced(Members.id(member)) && awaited.add(member)) {
                node.keepSlotsOf(Members.id(member), now + Removals.MAX_RETURN.toNanos());
            }
        }
        for (Member former : List.copyOf(awaited)) {
            boolean isBack = members.serving().stream()
                    .anyMatch(member -> member.address().equals(former.address()) && !member.equals(former));
            if (isBack && !members.all().contains(former) || !removals.isFenced(Members.id(former))) {
                awaited.remove(former);
                node.keepSlotsOf(Members.id(former), now + UNTIL_CLAIMED.toNanos());
            }
        }
    }

    private void setRegion(Members members) {
        RegionMembers region =
                Objects.requireNonNullElse(near, RegionMembers.NONE).next(members);
        near = region;
        List<Member> all = Stream.concat(region.ranked().stream(), region.missing().stream())
                .toList();
        List<Member> voters = all.stream().limit(MAX_REGION_VOTERS).toList();
        List<String> reachable = voters.stream()
                .filter(member ->
                        region.all().contains(member) && (members.isSelf(member) || members.isReachable(member)))
                .map(Members::id)
                .toList();
        node.members(voters.stream().map(Members::id).toList(), reachable, all.size());
        node.shareHoldsAmong(members.serving().size());
        node.majority(reachable.size() * 2 > voters.size(), System.nanoTime());
        leaveIfDeparting(members, reachable.stream().filter(id -> !node.is(id)).toList());
    }

    private void setCores(Members members) {
        List<Member> cores = members.joined().stream().filter(Members::isCore).toList();
        List<String> candidates = members.up().stream()
                .filter(member -> Members.isCore(member) && members.isReachable(member))
                .map(Members::id)
                .toList();
        List<String> all = cores.stream().map(Members::id).toList();
        node.members(
                all, candidates.isEmpty() ? all : candidates, members.serving().size());
        node.majority(!members.isIsolated(), System.nanoTime());
        leaveIfDeparting(members, candidates);
    }

    private void leaveIfDeparting(Members members, List<String> candidates) {
        if (members.isDeparting() || removals.isFenced(Members.id(members.self()))) {
            candidates.stream().filter(id -> !node.is(id)).findFirst().ifPresent(successor -> {
                node.leave(successor, System.nanoTime());
                step();
            });
        }
    }
}
