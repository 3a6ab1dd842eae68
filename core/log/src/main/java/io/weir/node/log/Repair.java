package io.weir.node.log;

import static io.weir.node.log.LocalPeer.RETRY_MILLIS;

import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares this voter's tables with those of the others, and replaces them if they are wrong. Confined to the loop. */
final class Repair {
    private static final Logger LOG = LoggerFactory.getLogger(Repair.class);

    private final LocalPeer me;
    private final Loop loop;
    private final Peers peers;
    private final LogStore store;
    private final Digests digests;
    private final ServedState served;
    private final ClientRequests requests;
    private final Housekeeping housekeeping = new Housekeeping();

    private long repairedMillis = Long.MIN_VALUE / 2;
    private OptionalLong suspectedSince = OptionalLong.empty();
    private String loggedProblem = "";

    Repair(LocalPeer me, Digests digests, ServedState served, ClientRequests requests) {
        this.me = me;
        loop = me.loop;
        peers = me.peers;
        store = me.store;
        this.digests = digests;
        this.served = served;
        this.requests = requests;
    }

    /** The log asks all voters for a digest of this state. */
    void compare(LogState state, String request) {
        if (store.group().votes(store.id()) && store.group().voters().size() > 1) {
            housekeeping.compares(store.id(), loop.millis());
            digests.compute(store.id(), store.history(), request, state.fix());
        }
    }

    LogStatus.Comparison comparison() {
        return digests.compare(store.group(), me.plan(store.group())::name);
    }

    /** The log itself is intact, so this node goes on voting for as long as the others need it. Returns whether it has given up its log. */
    boolean repairIfPossible() {
        LogStatus.Comparison comparison = comparison();
        String problem = comparison.outvoted() || store.damage().isEmpty() ? comparison.problem() : store.damage();
        Group group = store.group();
        if (problem.isEmpty()) {
            suspectedSince = OptionalLong.empty();
        } else if (suspectedSince.isEmpty()) {
            suspectedSince = OptionalLong.of(loop.millis());
        }
        boolean wrong = comparison.outvoted() || !store.damage().isEmpty();
        if (wrong
                && me.isRunning()
                && loop.millis() - repairedMillis >= RETRY_MILLIS
                && (!group.votes(store.id())
                        || group.isMajority(group.voters().stream()
                                .filter(voter -> peers.get(voter.id())
                                        .filter(peer -> peers.isAlive(peer.id()) && peer.phase() == Peer.Phase.RUNNING)
                                        .isPresent())
                                .count()))) {
            repairedMillis = loop.millis();
            served.dropTables();
            me.host.distrust();
            return store.repair(problem);
        }
        if (!problem.isEmpty()
                && !problem.equals(loggedProblem)
                && (group.voters().size() == 1 || loop.millis() - suspectedSince.getAsLong() > RETRY_MILLIS)) {
            loggedProblem = problem;
            LOG.error("{}. This node cannot repair that without a majority of other voters that agree", problem);
        }
        return false;
    }

    void keepHouse() {
        Voter voter = store.voter()
                .filter(own -> isLevelWithLeader(own) && served.tables().isPresent() && me.isRunning())
                .orElse(null);
        if (voter != null) {
            housekeeping
                    .next(store.group(), store.id(), voter.leads(), loop.millis())
                    .ifPresent(command -> {
                        loop.execute(() -> requests.propose(command));
                        loop.schedule(this::keepHouse, RETRY_MILLIS);
                    });
        }
    }

    /** A voter that is behind would not see its own command, and would have the others compare their tables again and again. */
    private boolean isLevelWithLeader(Voter voter) {
        return voter.leader()
                .filter(leader -> peers.seen(leader.id()).committed() <= store.stored())
                .isPresent();
    }
}
