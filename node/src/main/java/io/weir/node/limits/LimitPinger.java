package io.weir.node.limits;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.PartitionExtractor;
import io.weir.node.cluster.SystemActors;
import io.weir.node.limits.LimitNodeContext.OwnedPartitions.Owned;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.LeaseMessage;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.MemberHeartbeats;
import io.weir.node.limits.decide.NodeLeases;
import io.weir.protocol.cluster.LimitDeskMessage;
import io.weir.protocol.cluster.LimitDeskMessage.Held;
import io.weir.protocol.cluster.LimitDeskMessage.Pings;
import io.weir.protocol.cluster.LimitDeskMessage.Pongs;
import io.weir.protocol.cluster.LimitDeskMessage.Report;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends pings for local partitions and replies to other nodes' pings. Confined to the limit agent. */
final class LimitPinger {
    private static final Logger LOG = LoggerFactory.getLogger(LimitPinger.class);

    static final String WIRE = "weir-limit-wire";

    private static final long MISSING_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final int ROUSE_EVERY = 3;

    /** A change of the majority is logged when it has lasted this many pings, so that late replies do not fill the log. */
    private static final int REPORT_AFTER_ROUNDS = 15;

    /** The coordinator places shards sequentially, so this bounds the queue ahead of a request's own shard. */
    private static final int PLACED_AT_ONCE = 16;

    private static final int PLACE_AGAIN_ROUNDS = 20;

    private final ActorSystem<?> system;
    private final NodeLeases nodeLeases;
    private final LimitNodeContext node;
    private final Map<String, ActorRef<LimitDeskMessage>> peers;
    /** The last pings of each member that were not fenced. */
    private final Map<String, Pings> lastPings = new HashMap<>();

    private final Map<Integer, Integer> placedInRound = new HashMap<>();
    private final Map<String, Long> pingedNanos = new HashMap<>();
    private Set<String> serving = Set.of();
    private final AtomicBoolean wanted;
    private int rounds;
    private boolean wasPausing;
    private int unreportedRounds;
    private boolean placing;
    private boolean sawOwner;

    /** @param wanted set when an extra ping is requested, to coalesce partitions that start or stop together */
    LimitPinger(ActorSystem<?> system, NodeLeases nodeLeases, LimitNodeContext node, AtomicBoolean wanted) {
        this.wanted = wanted;
        this.system = system;
        this.nodeLeases = nodeLeases;
        this.node = node;
        this.peers = node.agents();
    }

    /** Refreshes membership. Joining members own and hold nothing, but are counted when sizing shares. */
    void refreshMembers() {
        Members view = Members.of(system);
        List<Member> joined = view.joined();
        Set<String> members = Members.ids(joined);
        joined.forEach(member ->
                peers.computeIfAbsent(Members.id(member), unknown -> SystemActors.on(system, member.address(), WIRE)));
        serving = Members.ids(view.serving());
        peers.keySet().retainAll(members);
        lastPings.keySet().retainAll(members);
        pingedNanos.keySet().retainAll(members);
        nodeLeases.members(Members.ids(view.all()));
        node.heartbeats().members(members, System.nanoTime());
        if (view.isDeparting()) {
            nodeLeases.retire();
        }
    }

    /** Pings every member, including this node. */
    void ping(ActorRef<LimitDeskMessage> wire) {
        // Reset before reading the partitions, so that later ones request another ping.
        wanted.set(false);
        MemberHeartbeats pulse = node.heartbeats();
        // Read before the partitions, so that the ping covers every owner added before this time.
        long now = System.nanoTime();
        boolean fenced = pulse.isFenced(now);
        report(fenced && node.owned().size() > 0);
        List<Owned> owned = fenced
                ? List.of()
                : node.owned().all().stream().filter(one -> !one.outdated).toList();
        int[] partitions = owned.stream().mapToInt(one -> one.partition).toArray();
        long[] incarnations = owned.stream().mapToLong(one -> one.incarnation).toArray();
        int[] reporting = owned.stream()
                .filter(one -> one.reporting)
                .mapToInt(one -> one.partition)
                .toArray();
        List<String> members = List.copyOf(pulse.members());
        boolean unused = !placing && node.owned().size() == 0 && !sawOwner;
        peers.forEach((name, peer) -> {
            if (isDue(name, unused, now)) {
                pingedNanos.put(name, now);
                peer.tell(new Pings(
                        node.self(),
                        wire,
                        fenced,
                        now,
                        pulse.echo(name),
                        pulse.lag(name, now),
                        members,
                        partitions,
                        incarnations,
                        reporting));
            }
        });
    }

    /** A member whose replies are late gets fewer pings, so that its queues can drain. So do all while no limit is in use. */
    private boolean isDue(String member, boolean unused, long now) {
        Long last = pingedNanos.get(member);
        return last == null
                || now - last >= MISSING_NANOS
                || !unused && !node.heartbeats().isLate(member, now);
    }

    private void report(boolean pausing) {
        unreportedRounds = pausing == wasPausing ? 0 : unreportedRounds + 1;
        if (unreportedRounds < REPORT_AFTER_ROUNDS) {
            return;
        }
        unreportedRounds = 0;
        if (pausing) {
            LOG.warn(
                    "No majority of the nodes is reachable: the rate limits owned by this node pause, and nodes use their shares");
        } else {
            LOG.info("A majority of the nodes is reachable again: the rate limits owned by this node resume");
        }
        wasPausing = pausing;
    }

    /** Handles pings from another node's owners. Local shares of their partitions are inactive on return. */
    Pongs reply(Pings pings) {
        long now = System.nanoTime();
        LimitWire.Terms terms = new LimitWire.Terms();
        List<Report> reports = new ArrayList<>();
        List<Integer> refused = new ArrayList<>();
        noticeStopped(pings, now);
        sawOwner |= pings.partitions().length > 0;
        int[] reporting = pings.reporting().clone();
        Arrays.sort(reporting);
        for (int i = 0; i < pings.partitions().length; i++) {
            int partition = pings.partitions()[i];
            boolean report = Arrays.binarySearch(reporting, partition) >= 0;
            Optional<LeaseMessage.Pong> pong = nodeLeases.ping(ping(pings, i, report), now);
            if (pong.isEmpty()) {
                refused.add(partition);
            } else if (report) {
                reports.add(report(pong.get(), terms));
            }
        }
        return new Pongs(
                node.self(),
                pings.fenced(),
                serving.contains(pings.node()),
                nodeLeases.isRetired(),
                pings.pingSent(),
                now,
                refused.stream().mapToInt(Integer::intValue).toArray(),
                terms.list(),
                reports);
    }

    /** A partition missing from a node's latest pings has stopped there. */
    private void noticeStopped(Pings pings, long now) {
        if (pings.fenced()) {
            return;
        }
        Pings before = lastPings.get(pings.node());
        if (before != null && pings.pingSent() - before.pingSent() <= 0) {
            return;
        }
        lastPings.put(pings.node(), pings);
        if (before == null || Arrays.equals(before.partitions(), pings.partitions())) {
            return;
        }
        int[] still = pings.partitions().clone();
        Arrays.sort(still);
        for (int i = 0; i < before.partitions().length; i++) {
            if (Arrays.binarySearch(still, before.partitions()[i]) < 0) {
                node.owned().stopped(before.partitions()[i], before.incarnations()[i], now);
            }
        }
    }

    private static LeaseMessage.Ping ping(Pings pings, int index, boolean report) {
        return new LeaseMessage.Ping(
                pings.partitions()[index],
                pings.incarnations()[index],
                pings.fenced(),
                report,
                pings.pingSent(),
                pings.echo(),
                pings.lagNanos(),
                pings.members());
    }

    private static Report report(LeaseMessage.Pong pong, LimitWire.Terms terms) {
        return new Report(
                pong.partition(),
                pong.incarnation(),
                pong.awake(),
                pong.awakeNanos(),
                pong.held().stream()
                        .map(held -> new Held(
                                terms.index(held.key().limit()),
                                held.key().bytes(),
                                held.leaseId(),
                                held.left(),
                                held.lifeNanos()))
                        .toList());
    }

    /** Handles a member's reply. */
    void onPongs(Pongs pongs) {
        long now = System.nanoTime();
        // Handle rejections first, so that the updated heartbeats cannot confirm those partitions.
        for (int partition : pongs.refused()) {
            Owned owned = node.owned().get(partition);
            if (owned != null) {
                owned.outdated = true;
            }
        }
        node.heartbeats()
                .onReply(
                        new MemberHeartbeats.Reply(
                                pongs.node(),
                                pongs.pingSent(),
                                pongs.pongSent(),
                                pongs.fenced(),
                                pongs.member(),
                                pongs.retired()),
                        now);
        List<LimitSpec> limits = LimitWire.limits(pongs.terms());
        pongs.reports().forEach(report -> tellOwner(pongs, report, limits));
        long age = node.heartbeats().confirmedAge(now);
        if (age < node.times().confirmed()) {
            nodeLeases.confirmed(now - age);
        }
    }

    private void tellOwner(Pongs pongs, Report report, List<LimitSpec> limits) {
        Owned owned = node.owned().get(report.partition());
        if (owned == null || owned.incarnation != report.incarnation()) {
            return;
        }
        List<LeaseMessage.Held> held = report.held().stream()
                .map(one -> new LeaseMessage.Held(
                        BucketKey.of(limits.get(one.terms()), one.key()), one.lease(), one.left(), one.lifeNanos()))
                .toList();
        owned.owner.tell(new LimitPartitionCommand.PongReceived(new LeaseMessage.Pong(
                report.partition(),
                report.incarnation(),
                pongs.node(),
                pongs.fenced(),
                report.awake(),
                report.awakeNanos(),
                pongs.retired(),
                pongs.pingSent(),
                pongs.pongSent(),
                held)));
    }

    /** From now on partitions get their first owner before a request needs it. */
    void place() {
        placing = true;
    }

    /** The next partitions that need a first owner. */
    List<Integer> unplaced() {
        if (!placing || !canPlace()) {
            return List.of();
        }
        List<Integer> next = nodeLeases.unheard(PartitionExtractor.PARTITIONS_PER_SHARD, PLACED_AT_ONCE);
        placing = !next.isEmpty();
        // Each wake-up causes pings, and each ping calls this: repeating at once would swamp a slow cluster.
        placedInRound.values().removeIf(round -> rounds - round >= PLACE_AGAIN_ROUNDS);
        List<Integer> due = next.stream()
                .filter(partition -> !placedInRound.containsKey(partition))
                .toList();
        due.forEach(partition -> placedInRound.put(partition, rounds));
        return due;
    }

    /** Every few rounds, returns the partitions whose owner has been silent for a while. */
    List<Integer> missing() {
        rounds++;
        if (!canPlace() || rounds % ROUSE_EVERY != 0) {
            return List.of();
        }
        // A partition that a member still claims cannot start elsewhere; waking it would only add to that member's
        // load.
        BitSet claimed = new BitSet();
        lastPings.forEach((member, pings) -> {
            if (serving.contains(member)) {
                Arrays.stream(pings.partitions()).forEach(claimed::set);
            }
        });
        return nodeLeases.lost(MISSING_NANOS, System.nanoTime()).stream()
                .filter(partition -> !claimed.get(partition))
                .toList();
    }

    /** Without a majority no partition can get an owner, and sharding would only buffer the messages. */
    private boolean canPlace() {
        return node.heartbeats().confirmedAge(System.nanoTime()) < node.times().shareEnd();
    }
}
