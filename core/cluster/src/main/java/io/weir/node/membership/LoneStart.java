package io.weir.node.membership;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import io.weir.node.membership.LoneStartPlan.Contact;
import io.weir.node.membership.LoneStartPlan.Progress;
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

    private final ActorSystem<?> system;
    private final Consumer<LogStatus> joining;
    private final LoneStartPlan plan;

    /** @param joining gets each status, unless the node starts alone */
    LoneStart(ActorSystem<?> system, Consumer<LogStatus> joining) {
        this.system = system;
        this.joining = joining;
        NodeScope scope = NodeScope.of(system);
        plan = scope.keep(LoneStartPlan.class, LoneStartPlan::new);
        plan.begin(
                scope.hasRejoined(),
                system.settings().config().getDuration("pekko.cluster.weir.start-alone-after"),
                NodeScope.clock(system).nanos());
    }

    void onStatus(LogStatus status) {
        switch (plan.next(
                contact(status), progress(status), NodeScope.clock(system).nanos())) {
            case JOIN -> joining.accept(status);
            case START_ALONE -> CoreLog.get(system).startAlone().thenAccept(this::onRead);
            case RETURN -> {
                LOG.info("this node reaches a majority of the voters, and joins them");
                Membership.startOver(system);
            }
            case RETREAT -> {
                LOG.warn("this node was cut off before it had caught up, and starts over");
                Membership.startOver(system);
            }
            case WAIT -> {}
        }
    }

    private static Contact contact(LogStatus status) {
        if (LogJoin.isLed(status)) {
            return Contact.LED;
        }
        if (!status.votes()) {
            return Contact.NO_SEAT;
        }
        long alive = status.voters().stream().filter(LogStatus.Voting::alive).count();
        return status.self().phase() == Peer.Phase.RUNNING
                        && LogJoin.obstacle(status).isEmpty()
                        && alive * 2 <= status.voters().size()
                ? Contact.CUT_OFF
                : Contact.UNDECIDED;
    }

    private Progress progress(LogStatus status) {
        if (ClusterLog.get(system).whenCaughtUp().toCompletableFuture().isDone()) {
            return status.self().presence().listens() ? Progress.SERVING : Progress.CAUGHT_UP;
        }
        Members members = Members.of(system);
        return members.isUp() ? Progress.UP : members.all().isEmpty() ? Progress.SEARCHING : Progress.JOINED;
    }

    private void onRead(boolean intact) {
        plan.onRead(intact, NodeScope.clock(system).nanos());
        if (intact) {
            LOG.warn(
                    "no majority of the voters replies. This node starts with the state on its disk, which may lack changes and revocations, and gets no new credit for quotas and budgets");
            Cluster.get(system).manager().tell(Join.create(system.address()));
        }
    }
}
