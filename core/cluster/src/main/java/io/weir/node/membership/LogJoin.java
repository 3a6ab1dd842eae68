package io.weir.node.membership;

import io.weir.config.formation.NodeSettings;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import io.weir.node.support.NodeClock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the log decide which cluster a core node belongs to. A node that has a log forms a cluster only as the leader of the voters, and
 * starts over if it finds itself in another cluster than they are. Confined to the thread of the {@link CoreLog}.
 */
final class LogJoin {
    private static final Logger LOG = LoggerFactory.getLogger(LogJoin.class);
    /** Time for seeds that run to say so. */
    private static final long LISTEN_NANOS = Duration.ofMillis(1500).toNanos();
    /** With {@code --form-cluster}: time for a majority that runs to say so. */
    private static final long FORCE_NANOS = Duration.ofSeconds(3).toNanos();

    /** Time for a voter that is still a member to follow a new leader. The others then join it, and it need not start over. */
    private static final long FOLLOW_NANOS = Duration.ofSeconds(3).toNanos();
    /** Time for the leader to reach a voter that has started. A broken link between the two must not keep it out for longer. */
    private static final long LEADER_NANOS = Duration.ofSeconds(5).toNanos();

    /** Time for another cluster to open its listeners, before this node holds its requests to join it. */
    private static final long RELIEF_NANOS = Duration.ofSeconds(20).toNanos();

    private final ActorSystem<?> system;
    private final NodeSettings.Cluster settings;
    private final Consumer<String> waiting;
    private final long begunNanos;
    private final NodeClock clock;
    /** The incarnations of the core nodes that are or were in this node's cluster. */
    private final Set<Long> fellowMembers = new HashSet<>();

    private long lastWithoutLeadNanos;
    private OptionalLong rivalsSince = OptionalLong.empty();
    private OptionalLong memberSince = OptionalLong.empty();
    private boolean forced;
    private String joining = "";
    /** A node that has been removed is about to start over, and waits for nobody. */
    private boolean wasMember;

    private boolean warned;
    private boolean ending;

    /** @param waiting gets what the node waits for, until it has joined */
    LogJoin(ActorSystem<?> system, NodeSettings.Cluster settings, boolean forced, Consumer<String> waiting) {
        this.system = system;
        clock = NodeScope.clock(system);
        begunNanos = clock.nanos();
        lastWithoutLeadNanos = begunNanos;
        this.settings = settings;
        this.forced = forced;
        this.waiting = waiting;
    }

    void onStatus(LogStatus status) {
        Members members = Members.of(system);
        members.cores().forEach(core -> fellowMembers.add(core.uniqueAddress().longUid()));
        wasMember = wasMember || members.isServing();
        long now = clock.nanos();
        if (status.self().role() != Peer.Role.LEADER) {
            lastWithoutLeadNanos = now;
        }
        List<Peer> rivals = members.isUp() ? rivals(status, members) : List.of();
        rivalsSince = rivals.isEmpty() ? OptionalLong.empty() : OptionalLong.of(rivalsSince.orElse(now));
        if (!rivals.isEmpty()) {
            if (givesWay(status.self(), rivals, now - rivalsSince.getAsLong())) {
                startOver(rivals.get(0));
            }
        } else if (status.hasLog()
                && !wasMember
                && members.self().status().equals(MemberStatus.removed())
                && status.self().phase() == Peer.Phase.RUNNING) {
            search(status);
        }
    }

    private void search(LogStatus status) {
        long waited = clock.nanos() - begunNanos;
        Optional<Peer> member = memberToJoin(status);
        boolean led = isLed(status);
        if (forced && led && !status.fellows().isEmpty()) {
            forced = false;
            LOG.warn("--form-cluster is ignored, because a majority of the voters runs");
        }
        Optional<String> obstacle = obstacle(status);
        if (obstacle.isPresent() && !forced) {
            report(obstacle.get(), true);
        } else if (status.self().stored() == 0
                && !status.self().presence().candidacy().stands()) {
            boolean lasts = !status.repairing().isEmpty()
                    && waited > settings.formAfter().toNanos();
            report(
                    status.repairing().isEmpty() ? "its role: this node is no voter any more" : awaited(status, lasts),
                    lasts);
        } else if (member.isPresent()) {
            long now = clock.nanos();
            memberSince = OptionalLong.of(memberSince.orElse(now));
            if (mayJoin(status, now - memberSince.getAsLong())) {
                join(member.get().address());
            }
        } else if (mayForm(status, clock.nanos() - lastWithoutLeadNanos)
                && (waited > LISTEN_NANOS || hasHeardAllSeeds(status))) {
            join(status.self().address());
        } else if (forced && !led && waited > FORCE_NANOS) {
            forced = false;
            CoreLog.get(system).formAlone();
        } else if (!led) {
            boolean lasts = waited > settings.formAfter().toNanos();
            report(awaited(status, lasts), lasts);
        }
    }

    /** Whether this node hears a leader, or a node that does. */
    static boolean isLed(LogStatus status) {
        return status.hasLeader() || status.fellows().stream().anyMatch(peer -> peer.role() != Peer.Role.APART);
    }

    /** A member without a majority is only joined by voters that make one together with it. */
    static Optional<Peer> memberToJoin(LogStatus status) {
        return status.fellows().stream()
                .filter(LogJoin::isRunningMember)
                .filter(peer -> peer.presence().majority() || peer.role() != Peer.Role.APART)
                .max(Comparator.comparing((Peer peer) -> peer.presence().majority())
                        .thenComparing(Peer::role));
    }

    /**
     * Only the leader can tell a voter that it was replaced while it was down. If such a node joined first, it would have to leave in the
     * middle of its join, and the shutdown of its actor system would then wait for timeouts.
     *
     * @param knownNanos how long this node has known of a member that it can join
     */
    static boolean mayJoin(LogStatus status, long knownNanos) {
        return status.hasLeader()
                || status.self().stored() == 0
                || status.fellows().stream().allMatch(peer -> peer.role() == Peer.Role.APART)
                || knownNanos > LEADER_NANOS;
    }

    /** @param ledNanos how long this node has been the leader */
    static boolean mayForm(LogStatus status, long ledNanos) {
        return status.self().role() == Peer.Role.LEADER
                && (ledNanos > FOLLOW_NANOS || status.fellows().stream().noneMatch(LogJoin::isRunningMember));
    }

    private static boolean isRunningMember(Peer peer) {
        return peer.presence().member() && peer.phase() == Peer.Phase.RUNNING;
    }

    /** The only node that takes traffic does not hold its requests before another one has opened its listeners. */
    static boolean givesWay(Peer self, List<Peer> rivals, long knownNanos) {
        return !self.presence().listens()
                || rivals.stream().anyMatch(rival -> rival.presence().listens())
                || knownNanos > RELIEF_NANOS;
    }

    /** Of two clusters among the seeds, the larger or running one goes on. */
    static Optional<String> obstacle(LogStatus status) {
        List<String> others = status.strangers().stream()
                .filter(peer -> peer.presence().member())
                .map(Peer::name)
                .sorted()
                .toList();
        return others.size() <= status.fellows().size()
                ? Optional.empty()
                : Optional.of("data of this cluster: the data directory belongs to another cluster than "
                        + String.join(", ", others) + "; empty it to join them, or correct weir.cluster.seeds");
    }

    /** @param lasts running voters have had time to reply */
    static String awaited(LogStatus status, boolean lasts) {
        List<String> away = status.voters().stream()
                .filter(voter -> !voter.alive())
                .map(LogStatus.Voting::name)
                .sorted()
                .toList();
        if (!status.failure().isEmpty()) {
            return "the disk: the log cannot be written (" + status.failure() + ")";
        }
        if (!status.repairing().isEmpty()) {
            return "a majority of the voters to admit it again, because " + status.repairing()
                    + (lasts
                            ? ". If no majority with intact logs is left, start an intact node with --form-cluster; without one, see `weir recover --help`"
                            : "");
        }
        return "a majority of the voters" + (away.isEmpty() ? "" : ": no reply from " + String.join(", ", away))
                + (lasts
                        ? ". If they are lost for good, start the one that ran last with --form-cluster; what only they have is then lost"
                        : "");
    }

    private void report(String reason, boolean logs) {
        waiting.accept(reason);
        if (logs && !warned) {
            warned = true;
            LOG.warn("this node waits for {}", reason);
        }
    }

    private boolean hasHeardAllSeeds(LogStatus status) {
        return settings.discoveryService().isEmpty()
                && settings.seeds().stream()
                        .map(seed -> Membership.addressOf(seed).toString())
                        .allMatch(seed -> seed.equals(status.self().address())
                                || status.alive().stream()
                                        .anyMatch(peer -> peer.address().equals(seed)));
    }

    private void join(String address) {
        if (!address.equals(joining)) {
            joining = address;
            Address there = AddressFromURIString.parse(address);
            Cluster.get(system)
                    .manager()
                    .tell(there.equals(system.address()) ? Join.create(there) : new JoinSeedNodes(List.of(there)));
        }
    }

    /** The members of another cluster that has the voters on its side, while this node has not. */
    private List<Peer> rivals(LogStatus status, Members members) {
        boolean weak = members.isIsolated() || !status.votes();
        if (!weak) {
            return List.of();
        }
        return (status.hasLog() ? status.fellows() : status.alive())
                .stream()
                        .filter(peer -> peer.history().exists() && isRunningMember(peer))
                        .filter(peer -> peer.presence().majority() || peer.role() == Peer.Role.LEADER)
                        .filter(peer -> !fellowMembers.contains(peer.presence().incarnation()))
                        .toList();
    }

    private void startOver(Peer rival) {
        if (!ending) {
            ending = true;
            LOG.warn("the voters have formed a cluster around {} while they could not reach this node", rival.name());
            Membership.startOver(system);
        }
    }
}
