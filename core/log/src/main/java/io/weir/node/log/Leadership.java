package io.weir.node.log;

import static io.weir.node.log.LocalPeer.TICK_MILLIS;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the leader does to the voters: it takes the steps of the {@link VoterPlan}, one at a time. Confined to the loop. */
final class Leadership {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    private final LocalPeer me;
    private final Loop loop;
    private final Peers peers;
    private final LogStore store;
    private final ServedState served;
    private final Runnable onChange;

    /** A repeated request gets the same reply. */
    private Frame.@Nullable Remove lastRemoval;

    private boolean stepping;

    Leadership(LocalPeer me, ServedState served, Runnable onChange) {
        this.me = me;
        loop = me.loop;
        peers = me.peers;
        store = me.store;
        this.served = served;
        this.onChange = onChange;
    }

    /** The voter has ended, so its step never completes. */
    void forgetStep() {
        stepping = false;
    }

    /** Does nothing unless this node leads. */
    void takeNextStep() {
        store.voter()
                .filter(voter -> voter.leads() && !stepping)
                .ifPresent(voter -> voter.finalGroup()
                        .ifPresent(
                                group -> me.plan(group).next().ifPresent(step -> take(voter, step, group, () -> {}))));
        moveLeadIfLinkFails();
    }

    /** During another step, the client has to repeat its request. */
    void remove(Voter voter, Frame.Remove remove, Consumer<Frame> reply) {
        if (!stepping) {
            voter.finalGroup().ifPresent(group -> remove(voter, group, remove, reply));
        }
    }

    /** A voter without a link to the leader gets no entries, and the others elect no new leader while they hear the present one. */
    private void moveLeadIfLinkFails() {
        Optional<Voter> leader = store.voter().filter(Voter::leads);
        Map<String, VoterId> others = new HashMap<>();
        Group group = leader.flatMap(Voter::finalGroup).orElse(Group.NONE);
        for (VoterId voter : group.voters()) {
            peers.get(voter.id())
                    .filter(peer -> peer.phase() == Peer.Phase.RUNNING)
                    .ifPresent(peer -> others.put(peer.address(), voter));
        }
        me.links
                .betterLeader(others.keySet())
                .map(others::get)
                .filter(next -> !stepping
                        && peers.get(next.id())
                                .filter(peer -> peer.role() == Peer.Role.FOLLOWER)
                                .isPresent())
                .ifPresent(next -> {
                    me.links.handingOver();
                    take(leader.orElseThrow(), new VoterPlan.Step(VoterPlan.Action.HAND_OVER, next), group, () -> {
                        me.links.handedOver();
                        LOG.info(
                                "{} leads the log now, because it reaches a voter that this node cannot reach",
                                me.plan(group).name(next));
                    });
                });
    }

    private void remove(Voter voter, Group group, Frame.Remove remove, Consumer<Frame> reply) {
        VoterPlan plan = me.plan(group);
        Consumer<Removal> answer = result -> reply.accept(
                new Frame.Found(remove.id(), served.delivered(), Map.of(LogServer.REMOVAL, result.name())));
        Optional<VoterId> away = plan.away(remove.name());
        if (remove.equals(lastRemoval)) {
            answer.accept(Removal.REMOVED);
        } else if (away.isPresent()) {
            take(voter, new VoterPlan.Step(VoterPlan.Action.REMOVE, away.get()), group, () -> {
                lastRemoval = remove;
                answer.accept(Removal.REMOVED);
            });
        } else {
            boolean runs =
                    group.voters().stream().anyMatch(one -> plan.name(one).equals(remove.name()));
            answer.accept(runs ? Removal.RUNNING : Removal.UNKNOWN);
        }
    }

    private void take(Voter voter, VoterPlan.Step step, Group from, Runnable then) {
        stepping = true;
        // An answer of the stopped voter itself, which has returned, changes the plan.
        CompletableFuture<Boolean> wanted = step.action() == VoterPlan.Action.RETIRE
                ? voter.callRoll()
                        .thenApply(answered -> answered && me.plan(from).next().equals(Optional.of(step)))
                : CompletableFuture.completedFuture(true);
        wanted.thenCompose(still -> still ? voter.take(step, from) : wanted).thenAccept(done -> {
            if (done) {
                log(step);
                then.run();
            }
            // One that has failed is tried again later.
            loop.schedule(
                    () -> {
                        stepping = false;
                        onChange.run();
                    },
                    done ? 0 : TICK_MILLIS / 5);
        });
    }

    private static void log(VoterPlan.Step step) {
        if (step.action() == VoterPlan.Action.PROMOTE) {
            LOG.info("{} is a voter now", step.node().name());
        } else if (step.action() == VoterPlan.Action.REMOVE || step.action() == VoterPlan.Action.RETIRE) {
            LOG.info("{} is no voter any more", step.node().name());
        }
    }
}
