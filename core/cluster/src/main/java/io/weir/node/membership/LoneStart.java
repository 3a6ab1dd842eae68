package io.weir.node.membership;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a voter whose region is cut off. It becomes the only member of a cluster that has no majority, and that the other voters do not
 * join. Its state may have entries that never become final, so it starts over when there is a leader again. Confined to the thread of the
 * {@link CoreLog}.
 */
final class LoneStart {
    private static final Logger LOG = LoggerFactory.getLogger(LoneStart.class);

    /** For a node that has lost its link again while it joined. It holds its requests meanwhile. */
    private static final Duration WHILE_HOLDING = Duration.ofSeconds(8);

    private final ActorSystem<?> system;
    private final Consumer<LogStatus> joining;
    private final Duration after;
    private long ledNanos = System.nanoTime();
    private State state = State.SEARCHING;

    private enum State {
        SEARCHING,
        READING,
        ALONE,
        ENDING,
        /** It has joined the others, and is catching up. */
        JOINED,
        /** It has caught up with them, or has no state to start with. */
        NEVER
    }

    /** @param joining gets each status, unless the node starts alone */
    LoneStart(ActorSystem<?> system, Consumer<LogStatus> joining) {
        this.system = system;
        this.joining = joining;
        after = NodeScope.of(system).hasRejoined()
                ? WHILE_HOLDING
                : system.settings().config().getDuration("pekko.cluster.weir.start-alone-after");
    }

    void onStatus(LogStatus status) {
        if (state == State.SEARCHING) {
            search(status);
        } else if (state == State.JOINED) {
            awaitCatchUp(status);
        }
        if (state == State.SEARCHING || state == State.JOINED || state == State.NEVER) {
            joining.accept(status);
        } else if (state == State.ALONE
                && (LogJoin.isLed(status) || !status.votes())
                && Members.of(system).isUp()) {
            state = State.ENDING;
            LOG.info("this node reaches a majority of the voters, and joins them");
            Membership.startOver(system);
        }
    }

    private void search(LogStatus status) {
        long now = System.nanoTime();
        if (!Members.of(system).all().isEmpty()) {
            state = State.JOINED;
            ledNanos = now;
        } else if (LogJoin.isLed(status)) {
            ledNanos = now;
        } else if (now - ledNanos > after.toNanos() && mayStart(status)) {
            state = State.READING;
            CoreLog.get(system).startAlone().thenAccept(this::onRead);
        }
    }

    /** A member that is cut off before it has caught up could serve nothing until the link returns. */
    private void awaitCatchUp(LogStatus status) {
        long now = System.nanoTime();
        if (ClusterLog.get(system).whenCaughtUp().toCompletableFuture().isDone()) {
            state = State.NEVER;
        } else if (LogJoin.isLed(status)) {
            ledNanos = now;
        } else if (now - ledNanos > after.toNanos()
                && mayStart(status)
                && Members.of(system).isCutOffRegion()) {
            state = State.ENDING;
            LOG.warn("this node was cut off before it had caught up, and starts over");
            Membership.startOver(system);
        }
    }

    /** A majority that is there is about to elect a leader. */
    private static boolean mayStart(LogStatus status) {
        return status.votes()
                && status.self().phase() == Peer.Phase.RUNNING
                && LogJoin.obstacle(status).isEmpty()
                && status.voters().stream().filter(LogStatus.Voting::alive).count() * 2
                        <= status.voters().size();
    }

    private void onRead(boolean intact) {
        state = intact ? State.ALONE : State.NEVER;
        if (intact) {
            LOG.warn(
                    "no majority of the voters has replied for {} s. This node starts with the state on its disk, which may lack changes and revocations, and gets no new credit for quotas and budgets",
                    after.toSeconds());
            Cluster.get(system).manager().tell(Join.create(system.address()));
        }
    }
}
