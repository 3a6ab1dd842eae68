package io.weir.node.auth.replay;

import io.weir.node.auth.ReplayDetector;
import io.weir.node.auth.signature.decide.ReplayCache;
import io.weir.node.auth.signature.decide.ReplayCache.ReplayVote;
import io.weir.node.cluster.GuestRelay;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.RoundTrips;
import io.weir.node.cluster.Services;
import io.weir.node.cluster.Wire;
import io.weir.node.support.NodeClock;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.cluster.ReplayMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.apache.pekko.cluster.Member;

/**
 * The per-node actor that stores replay marks and checks new ones with the core nodes. There is no owner to lose:
 * anything a dead node had is also known to a majority.
 */
final class ReplayAgent {
    static final ServiceKey<ReplayMessage> KEY = ServiceKey.create(ReplayMessage.class, "weir-replay-desk");

    private static final int MAX_MARKS = 500_000;
    private static final Duration LOOK_AT_TIME = Duration.ofMillis(50);
    private static final Duration FORGET = Duration.ofSeconds(5);

    private final ReplayCache marks;
    private final NodeClock clock;
    private final Map<Long, Open> ballots = new HashMap<>();
    private final Deque<Open> byAge = new ArrayDeque<>();
    private final Wire<ReplayMessage> wire;
    private final ActorSystem<?> system;
    private final AtomicInteger remembered;
    private final Duration longestWait;
    private Map<Address, ActorRef<ReplayMessage>> agents = Map.of();
    private long numbers;

    /** The id under which this node has voted since it came up as a core node; empty if it has not. */
    private String member = "";

    private final OnDemandTask voteTimer;
    private final OnDemandTask markTimer;

    /** A vote in progress. */
    private record Open(long number, ReplayVote ballot, long begunNanos, ReplayCommand.Show asked) {}

    private ReplayAgent(ActorContext<ReplayCommand> context, Duration longestWait, AtomicInteger remembered) {
        this.longestWait = longestWait;
        this.remembered = remembered;
        system = context.getSystem();
        ActorRef<ReplayCommand> own = context.getSelf();
        wire = Services.register(system, KEY, message -> own.tell(new ReplayCommand.Wire(message)));
        Services.subscribe(system, KEY, found -> own.tell(new ReplayCommand.Agents(found)));
        Members.onNewSelf(system, () -> own.tell(ReplayCommand.Own.LOOK_AT_TIME));
        clock = NodeScope.clock(system);
        marks = new ReplayCache(seconds(), MAX_MARKS);
        voteTimer = Periodic.onDemand(context, "replay-votes", LOOK_AT_TIME, ReplayCommand.Own.LOOK_AT_TIME);
        markTimer = Periodic.onDemand(context, "replay-marks", FORGET, ReplayCommand.Own.FORGET);
        voteTimer.wake();
    }

    /**
     * @param longestWait timeout for a silent member
     * @param remembered updated with the number of marks
     */
    static Behavior<ReplayCommand> create(Duration longestWait, AtomicInteger remembered) {
        return Behaviors.setup(context -> new ReplayAgent(context, longestWait, remembered).serving());
    }

    private Behavior<ReplayCommand> serving() {
        return Behaviors.receive(ReplayCommand.class)
                .onMessage(ReplayCommand.Show.class, this::ask)
                .onMessage(ReplayCommand.Wire.class, this::onMessage)
                .onMessage(ReplayCommand.Agents.class, found -> {
                    agents = byAddress(found.agents());
                    return Behaviors.same();
                })
                .onMessageEquals(ReplayCommand.Own.LOOK_AT_TIME, this::endLate)
                .onMessageEquals(ReplayCommand.Own.FORGET, () -> {
                    marks.forget(seconds());
                    marksChanged();
                    return Behaviors.same();
                })
                .build();
    }

    /** Remote agents only; a local reference has no host. */
    private static Map<Address, ActorRef<ReplayMessage>> byAddress(Set<ActorRef<ReplayMessage>> found) {
        Map<Address, ActorRef<ReplayMessage>> byAddress = new HashMap<>();
        for (ActorRef<ReplayMessage> replayAgent : found) {
            if (replayAgent.path().address().hasGlobalScope()) {
                byAddress.put(replayAgent.path().address(), replayAgent);
            }
        }
        return byAddress;
    }

    private void marksChanged() {
        remembered.set(marks.size());
        if (marks.size() > 0) {
            markTimer.wake();
        }
    }

    private long seconds() {
        return clock.millis() / 1000;
    }

    private Behavior<ReplayCommand> ask(ReplayCommand.Show show) {
        long number = ++numbers;
        ReplayDetector.Mark mark = show.mark();
        ReplayMessage.Show question = new ReplayMessage.Show(
                mark.high(),
                mark.low(),
                mark.createdSeconds(),
                mark.latestSeconds(),
                mark.untilSeconds(),
                number,
                wire.ref());
        Members members = Members.of(system);
        // The members of a region that has started alone are no majority of the cluster.
        int cores = members.cores().size() * (members.isCutOffRegion() ? 2 : 1);
        ReplayVote ballot = new ReplayVote(cores, askOthers(members, question) + (members.isCore() ? 1 : 0));
        Open open = new Open(number, ballot, clock.nanos(), show);
        ballots.put(number, open);
        byAge.add(open);
        voteTimer.wake();
        if (members.isCore()) {
            take(open, vote(question));
        } else if (ballot.result() != ReplayVote.Result.OPEN) {
            end(open, ballot.result());
        }
        return Behaviors.same();
    }

    /** Queries all other reachable members and returns their number. */
    private int askOthers(Members members, ReplayMessage.Show question) {
        int asked = 0;
        for (Member member : members.voters()) {
            ActorRef<ReplayMessage> replayAgent = agents.get(member.address());
            if (replayAgent != null) {
                GuestRelay.tell(system, replayAgent, question);
                asked++;
            }
        }
        return asked;
    }

    /**
     * Requests from before this node was up as a core node may have been admitted by a majority that excluded it. Later ones count it,
     * because a member comes up only after all others have seen it join. The same holds each time that it joins again.
     */
    private boolean mayVote() {
        Members members = Members.of(system);
        String id = Members.id(members.self());
        if (members.isRemoved() || !id.equals(member)) {
            marks.begin(seconds());
            member = members.isCore() && members.isUp() && !members.isRemoved() ? id : "";
        }
        return !member.isEmpty();
    }

    private ReplayMessage.Vote vote(ReplayMessage.Show shown) {
        if (!mayVote()) {
            return ReplayMessage.Vote.ABSTAINS;
        }
        ReplayCache.Vote vote = marks.vote(shown.high(), shown.low(), shown.created(), shown.latest(), shown.until());
        marksChanged();
        return ReplayMessage.Vote.valueOf(vote.name());
    }

    private Behavior<ReplayCommand> onMessage(ReplayCommand.Wire wire) {
        if (wire.message() instanceof ReplayMessage.Show shown) {
            GuestRelay.tell(system, shown.replyTo(), new ReplayMessage.Voted(shown.ballot(), vote(shown)));
        } else if (wire.message() instanceof ReplayMessage.Voted voted) {
            Open open = ballots.get(voted.ballot());
            if (open != null) {
                take(open, voted.vote());
            }
        }
        return Behaviors.same();
    }

    private void take(Open open, ReplayMessage.Vote vote) {
        open.ballot().take(ReplayCache.Vote.valueOf(vote.name()));
        ReplayVote.Result result = open.ballot().result();
        if (result != ReplayVote.Result.OPEN) {
            end(open, result);
        }
    }

    private void end(Open open, ReplayVote.Result result) {
        if (ballots.remove(open.number()) != null) {
            ReplayDetector.Seen seen = seen(result);
            open.asked().loop().execute(() -> open.asked().then().accept(seen));
        }
    }

    private static ReplayDetector.Seen seen(ReplayVote.Result result) {
        return switch (result) {
            case NEW -> ReplayDetector.Seen.FIRST;
            case SEEN -> ReplayDetector.Seen.AGAIN;
            case OPEN, UNDECIDED -> ReplayDetector.Seen.UNKNOWN;
        };
    }

    private Behavior<ReplayCommand> endLate() {
        // TCP sends a lost packet again after about two round trips.
        long longestWaitNanos = RoundTrips.get(system).extend(longestWait, 4).toNanos();
        boolean awaitsMembership = !mayVote() && !Members.of(system).isRemoved();
        long now = clock.nanos();
        for (Open oldest = byAge.peek(); oldest != null; oldest = byAge.peek()) {
            boolean ended = !ballots.containsKey(oldest.number());
            if (!ended && !clock.isMissed(now - oldest.begunNanos() - longestWaitNanos)) {
                break;
            }
            byAge.remove();
            end(oldest, oldest.ballot().finalResult());
        }
        if (awaitsMembership || !byAge.isEmpty()) {
            voteTimer.wake();
        }
        return Behaviors.same();
    }

    /** The protocol of the replay agent. */
    sealed interface ReplayCommand {
        /** A request of this node. */
        record Show(ReplayDetector.Mark mark, Executor loop, Consumer<ReplayDetector.Seen> then)
                implements ReplayCommand {}

        /** A message from another node. */
        record Wire(ReplayMessage message) implements ReplayCommand {}

        /** The replay agents of all nodes. */
        record Agents(Set<ActorRef<ReplayMessage>> agents) implements ReplayCommand {}

        /** Messages to self. */
        enum Own implements ReplayCommand {
            LOOK_AT_TIME,
            FORGET
        }
    }
}
