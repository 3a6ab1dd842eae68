package io.weir.node.membership;

import io.weir.node.cluster.decide.NodeLife.Contact;
import io.weir.node.cluster.decide.NodeLife.Standing;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Lets the log decide which cluster a core node belongs to. A node that has a log forms a cluster only as the leader of the voters, and
 * starts over if it finds itself in another cluster than they are. There is one for each actor system. Not thread-safe.
 */
public final class LogJoin {
    /** Time for seeds that run to say so. */
    private static final long LISTEN_NANOS = Duration.ofMillis(1500).toNanos();
    /** With {@code --form-cluster}: time for a majority that runs to say so. */
    private static final long FORCE_NANOS = Duration.ofSeconds(3).toNanos();

    /** Time for a voter that is still a member to follow a new leader. The others then join it, and it need not start over. */
    private static final long FOLLOW_NANOS = Duration.ofSeconds(3).toNanos();
    /** Time for the leader to reach a voter that has started. A broken link between the two must not keep a new process out for longer. */
    private static final long LEADER_NANOS = Duration.ofSeconds(5).toNanos();

    /** Time for another cluster to open its listeners, before this node joins it, and may have to hold its requests. */
    private static final long RELIEF_NANOS = Duration.ofSeconds(20).toNanos();

    /** Nodes are named by their addresses. */
    public interface Effects {
        /** Joins the cluster of that node, or forms one if it is this node. */
        void join(String address);

        /**
         * This node cannot join, but reaches a member that has a majority.
         *
         * @param lasts false while the replies of the others may be on their way
         */
        default void stayOut(boolean lasts) {}

        /** Makes this node the only voter. */
        void formAlone();

        /** Ends this actor system. */
        void joinAgain();

        /** What the node waits for, until it has joined. */
        void waitFor(String reason);

        void warn(String message);

        /** The message has advice for the case that the other nodes are down. */
        default void warnOfWait(String message) {
            warn(message);
        }
    }

    /** @param cores the uids of the core nodes in this node's cluster */
    public record View(Standing standing, boolean isolated, List<Long> cores) {}

    private final Optional<List<String>> seeds;
    private final long formAfterNanos;
    private final Effects effects;
    private final long begunNanos;
    /** The uids of the core nodes that are or were in this node's cluster. */
    private final Set<Long> knownMembers = new HashSet<>();

    private long lastWithoutLeadNanos;
    private OptionalLong otherClusterSince = OptionalLong.empty();
    private OptionalLong memberSince = OptionalLong.empty();
    private boolean forced;
    private String joining = "";

    private boolean warned;
    private boolean warnedOfLinks;

    /**
     * @param seeds empty if nodes are discovered
     * @param forced {@code --form-cluster}
     */
    public LogJoin(Optional<List<String>> seeds, Duration formAfter, boolean forced, Effects effects, long now) {
        this.seeds = seeds;
        this.forced = forced;
        this.effects = effects;
        formAfterNanos = formAfter.toNanos();
        begunNanos = now;
        lastWithoutLeadNanos = now;
    }

    public void onStatus(LogStatus status, View view, long now) {
        knownMembers.addAll(view.cores);
        if (status.self().role() != Peer.Role.LEADER) {
            lastWithoutLeadNanos = now;
        }
        List<Peer> others = view.standing == Standing.MEMBER && status.self().phase() == Peer.Phase.RUNNING
                ? otherCluster(status, view)
                : List.of();
        otherClusterSince = others.isEmpty() ? OptionalLong.empty() : OptionalLong.of(otherClusterSince.orElse(now));
        if (!others.isEmpty() && givesWay(status.self(), others, now - otherClusterSince.getAsLong())) {
            effects.warn("the voters have formed a cluster around "
                    + others.getFirst().name() + " while they could not reach this node");
            effects.joinAgain();
        } else if (status.hasLog()
                && view.standing == Standing.OUTSIDE
                && status.self().phase() == Peer.Phase.RUNNING) {
            search(status, now);
        }
    }

    /** What the voter hears, for the life of its node. */
    public static Contact contact(LogStatus status) {
        if (isLed(status)) {
            return Contact.LEADER;
        }
        if (!status.votes()) {
            return Contact.NO_SEAT;
        }
        long alive = status.voters().stream().filter(LogStatus.Voting::alive).count();
        return status.self().phase() == Peer.Phase.RUNNING
                        && obstacle(status).isEmpty()
                        && alive * 2 <= status.voters().size()
                ? Contact.CUT_OFF
                : Contact.UNDECIDED;
    }

    /** Whether a voter that has started is known to have its seat, or hears all voters and none of them can tell. */
    public static boolean mayKeepSeat(LogStatus status) {
        return status.votes()
                && (status.hasLeader() || status.voters().stream().allMatch(LogStatus.Voting::alive) && !isLed(status));
    }

    /** Whether the node has given up its log, and needs a role. */
    public static boolean hasLostSeat(LogStatus status) {
        return status.hasLog()
                && status.self().stored() == 0
                && !status.votes()
                && status.self().phase() == Peer.Phase.RUNNING;
    }

    private void search(LogStatus status, long now) {
        long waited = now - begunNanos;
        Optional<Peer> member = memberToJoin(status);
        boolean led = isLed(status);
        if (forced && led && !status.withSameLog().isEmpty()) {
            forced = false;
            effects.warn("--form-cluster is ignored, because a majority of the voters runs");
        }
        Optional<String> obstacle = obstacle(status);
        if (obstacle.isPresent() && !forced) {
            report(obstacle.get(), true);
        } else if (status.self().stored() == 0
                && !status.self().presence().candidacy().stands()) {
            boolean lasts = !status.repairing().isEmpty() && waited > formAfterNanos;
            report(
                    status.repairing().isEmpty() ? "its role: this node is no voter any more" : awaited(status, lasts),
                    lasts);
        } else if (member.isPresent()) {
            memberSince = OptionalLong.of(memberSince.orElse(now));
            long known = now - memberSince.getAsLong();
            List<String> unreached = awaitedLinks(status, member.get());
            if (!unreached.isEmpty()) {
                effects.waitFor(linksTo(unreached));
                warnOfLinks(unreached, known);
                if (member.get().presence().majority()) {
                    effects.stayOut(known > LEADER_NANOS);
                }
            } else if (mayJoin(status, known)) {
                join(member.get().address());
            }
        } else if (mayForm(status, now - lastWithoutLeadNanos) && (waited > LISTEN_NANOS || hasHeardAllSeeds(status))) {
            join(status.self().address());
        } else if (forced && !led && waited > FORCE_NANOS) {
            forced = false;
            effects.formAlone();
        } else if (!led) {
            boolean lasts = waited > formAfterNanos;
            report(awaited(status, lasts), lasts);
        }
    }

    /**
     * The members that have to reply first. A node that was removed for a broken link would be removed again. A new process does not wait,
     * because it does not serve before it has joined.
     */
    static List<String> awaitedLinks(LogStatus status, Peer member) {
        return status.mesh().wasMember() ? status.unreachedBeside(member) : List.of();
    }

    private static String linksTo(List<String> members) {
        return "a link to " + String.join(", ", members)
                + ": it joins again when all core nodes of the cluster reply to it";
    }

    private void warnOfLinks(List<String> members, long knownNanos) {
        if (knownNanos > LEADER_NANOS && !warnedOfLinks) {
            warnedOfLinks = true;
            effects.warn("this node waits for " + linksTo(members));
        }
    }

    /** Whether this node hears a leader, or a node that does. */
    static boolean isLed(LogStatus status) {
        return status.hasLeader() || status.withSameLog().stream().anyMatch(peer -> peer.role() != Peer.Role.APART);
    }

    /** A member without a majority is only joined by voters that make one together with it. */
    static Optional<Peer> memberToJoin(LogStatus status) {
        return status.withSameLog().stream()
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
                || status.withSameLog().stream().allMatch(peer -> peer.role() == Peer.Role.APART)
                || knownNanos > LEADER_NANOS;
    }

    /** @param ledNanos how long this node has been the leader */
    static boolean mayForm(LogStatus status, long ledNanos) {
        return status.self().role() == Peer.Role.LEADER
                && (ledNanos > FOLLOW_NANOS || status.withSameLog().stream().noneMatch(LogJoin::isRunningMember));
    }

    private static boolean isRunningMember(Peer peer) {
        return peer.presence().member() && peer.phase() == Peer.Phase.RUNNING;
    }

    /** The only node that takes traffic does not hold its requests before another one has opened its listeners. */
    static boolean givesWay(Peer self, List<Peer> others, long knownNanos) {
        return !self.presence().listens()
                || others.stream().anyMatch(other -> other.presence().listens())
                || knownNanos > RELIEF_NANOS;
    }

    /** Of two clusters among the seeds, the larger or running one goes on. */
    static Optional<String> obstacle(LogStatus status) {
        List<String> others = status.withOtherLog().stream()
                .filter(peer -> peer.presence().member())
                .map(Peer::name)
                .sorted()
                .toList();
        return others.size() <= status.withSameLog().size()
                ? Optional.empty()
                : Optional.of(
                        "data of this cluster: the data directory belongs to another cluster than "
                                + String.join(", ", others)
                                + ". " + status.compareWithOtherLogs()
                                + ". Only this directory may have the configuration, consumers, keys, revocations and counts of its cluster,"
                                + " so do not delete it. If they are the ones to keep, stop the other nodes, move their data directories"
                                + " aside, and start this node before them. Otherwise start this node with its former weir.cluster.seeds,"
                                + " save them with `weir backup FILE`, and then move its data directory aside to join the others");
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
        effects.waitFor(reason);
        if (logs && !warned) {
            warned = true;
            effects.warnOfWait("this node waits for " + reason);
        }
    }

    private boolean hasHeardAllSeeds(LogStatus status) {
        return seeds.isPresent()
                && seeds.get().stream()
                        .allMatch(seed -> seed.equals(status.self().address())
                                || status.alive().stream()
                                        .anyMatch(peer -> peer.address().equals(seed)));
    }

    private void join(String address) {
        if (!address.equals(joining)) {
            joining = address;
            effects.join(address);
        }
    }

    /**
     * The members of another cluster that has the voters on its side, while this node's cluster has not. A node that has just been promoted
     * does not vote yet, and may hear a removed member that it has never known and that still reports a majority.
     */
    private List<Peer> otherCluster(LogStatus status, View view) {
        List<Peer> members = (status.hasLog() ? status.withSameLog() : status.alive())
                .stream()
                        .filter(peer -> peer.history().exists() && isRunningMember(peer))
                        .toList();
        boolean hasVoters = status.votes()
                || members.stream()
                        .anyMatch(peer -> peer.presence().majority()
                                && view.cores.contains(peer.presence().uid()));
        if (!view.isolated && hasVoters) {
            return List.of();
        }
        return members.stream()
                .filter(peer -> peer.presence().majority() || peer.role() == Peer.Role.LEADER)
                .filter(peer -> !knownMembers.contains(peer.presence().uid()))
                .toList();
    }
}
