package io.weir.node.sessions.former;

import io.weir.node.cluster.NodeScope;
import io.weir.node.sessions.former.PartitionTable.Result;
import io.weir.node.sessions.former.PartitionTable.SessionKey;
import io.weir.node.sessions.former.SessionAgent.OwnedSessions;
import io.weir.node.sessions.former.SessionPartition.SessionPartitionCommand.Own;
import io.weir.protocol.cluster.SessionDeskMessage;
import io.weir.protocol.cluster.SessionMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.StashBuffer;

/**
 * The owner of one session partition. It confirms an assignment once another node has a copy, so that it survives any single
 * crash.
 *
 * <p>A new owner first collects the nodes' cached sessions. That can miss some: a node may reply late or join later, and files
 * have only hashes of keys. So it looks for a copy of each unknown key.
 *
 * <p>While its node has no room for another copy, it returns the proposal for a new key without keeping it.
 */
public final class SessionPartition {
    private static final int MAX_WAITING = 10_000;
    private static final Duration RECALL_BOUND = Duration.ofMillis(500);
    private static final Duration REMEMBER_BOUND = Duration.ofMillis(200);

    private final int partition;
    private final OwnedSessions owned;
    private final SessionCopies copies;
    private final SessionArbiter arbiter;
    private final Supplier<SessionNodes> agents;
    private final ActorContext<SessionPartitionCommand> context;
    private final PartitionTable table = new PartitionTable();

    private final StashBuffer<SessionPartitionCommand> waiting;
    private final ActorRef<SessionMessage> self;
    /** By address, because a node replies with another actor than the one that edge nodes are reached by. */
    private final Set<Address> recalling = new HashSet<>();

    /** The proposals that wait for a copy or the arbiter. */
    private final Map<SessionKey, List<SessionMessage.Assign>> searching = new HashMap<>();

    private final Map<Long, PendingReply> pendingReplies = new HashMap<>();
    private long sequence;

    private SessionPartition(
            int partition,
            OwnedSessions owned,
            SessionCopies copies,
            SessionArbiter arbiter,
            Supplier<SessionNodes> agents,
            ActorContext<SessionPartitionCommand> context,
            StashBuffer<SessionPartitionCommand> waiting) {
        this.self = context.messageAdapter(SessionMessage.class, SessionPartitionCommand.Wire::new);
        this.partition = partition;
        this.owned = owned;
        this.copies = copies;
        this.arbiter = arbiter;
        this.context = context;
        this.agents = agents;

        this.waiting = waiting;
    }

    /** @param agents supplies the session agents of all nodes */
    static Behavior<SessionPartitionCommand> create(
            int partition,
            OwnedSessions owned,
            SessionCopies copies,
            SessionArbiter arbiter,
            Supplier<SessionNodes> agents) {
        return Behaviors.withStash(
                MAX_WAITING,
                stash -> Behaviors.setup(context ->
                        new SessionPartition(partition, owned, copies, arbiter, agents, context, stash).start()));
    }

    private Behavior<SessionPartitionCommand> start() {
        owned.add(partition, table);
        SessionNodes nodes = agents.get();
        Stream.concat(nodes.cores().stream(), nodes.edges().stream()).forEach(agent -> {
            recalling.add(agent.path().address());
            agent.tell(new SessionDeskMessage.Recall(partition, self));
        });
        onDeadline(RECALL_BOUND, Own.RECALL_OVER);
        return recalling();
    }

    /** Sends the message to this actor when the time and a round trip have passed. Returns what cancels that. */
    private Runnable onDeadline(Duration after, SessionPartitionCommand message) {
        ActorRef<SessionPartitionCommand> actor = context.getSelf();
        return NodeScope.clock(context.getSystem())
                .onDeadline(after.plus(copies.roundTrip()), () -> actor.tell(message));
    }

    private Behavior<SessionPartitionCommand> recalling() {
        return Behaviors.receive(SessionPartitionCommand.class)
                .onMessage(SessionPartitionCommand.Wire.class, this::whileRecalling)
                .onMessageEquals(Own.RECALL_OVER, this::serve)
                .onMessage(SessionPartitionCommand.NotRemembered.class, late -> reply(late.number()))
                .onMessageEquals(Own.STOP, Behaviors::stopped)
                .onSignal(PostStop.class, _ -> forget())
                .build();
    }

    private Behavior<SessionPartitionCommand> whileRecalling(SessionPartitionCommand.Wire wire) {
        if (wire.message() instanceof SessionMessage.Recalled recalled) {
            adopt(recalled);
            return recalling.isEmpty() ? serve() : Behaviors.same();
        }
        if (!waiting.isFull()) {
            waiting.stash(wire);
        }
        return Behaviors.same();
    }

    private Behavior<SessionPartitionCommand> serve() {
        return waiting.unstashAll(serving());
    }

    private Behavior<SessionPartitionCommand> serving() {
        return Behaviors.receive(SessionPartitionCommand.class)
                .onMessage(SessionPartitionCommand.Wire.class, this::whileServing)
                .onMessage(SessionPartitionCommand.Searched.class, this::searched)
                .onMessage(SessionPartitionCommand.NotRemembered.class, late -> reply(late.number()))
                .onMessageEquals(Own.RECALL_OVER, Behaviors::same)
                .onMessageEquals(Own.STOP, Behaviors::stopped)
                .onSignal(PostStop.class, _ -> forget())
                .build();
    }

    private Behavior<SessionPartitionCommand> whileServing(SessionPartitionCommand.Wire wire) {
        SessionMessage message = wire.message();
        switch (message) {
            case SessionMessage.Assign assign -> propose(assign);
            case SessionMessage.Refresh refresh ->
                refresh.sessions().forEach(session -> refresh(session, refresh.desk()));
            case SessionMessage.Recalled late -> adopt(late);
            case SessionMessage.Remembered remembered -> {
                PendingReply pending = pendingReplies.computeIfPresent(
                        remembered.number(),
                        (_, before) -> new PendingReply(before.send(), before.missing() - 1, before.cancelDeadline()));
                if (pending != null && pending.missing() == 0) {
                    return reply(remembered.number());
                }
            }
        }
        return Behaviors.same();
    }

    private void propose(SessionMessage.Assign assign) {
        SessionKey key = new SessionKey(assign.upstream(), assign.key());
        long now = System.nanoTime();
        List<SessionMessage.Assign> earlier = searching.get(key);
        if (earlier != null) {
            earlier.add(assign);
        } else if (table.has(key, now)) {
            assign(key, assign, assign.proposed());
        } else {
            searching.put(key, new ArrayList<>(List.of(assign)));
            context.pipeToSelf(
                    search(key, assign),
                    (endpoint, failure) -> new SessionPartitionCommand.Searched(
                            key, failure == null ? endpoint : Optional.empty(), failure != null));
        }
    }

    /** Empty if the key is new and there is no room for it. */
    private CompletionStage<Optional<String>> search(SessionKey key, SessionMessage.Assign assign) {
        var proposal = new SessionMessage.Session(key.upstream(), key.key(), assign.proposed(), assign.idleMillis());
        CompletionStage<Optional<String>> found = copies.find(key, endpoint -> arbiter.choose(proposal, endpoint));
        return found.thenCompose(copy -> copy.isPresent() || !copies.admit(key)
                ? CompletableFuture.completedFuture(copy)
                : arbiter.choose(proposal).thenApply(Optional::of));
    }

    /** After a failure, the proposers keep their guesses and ask again. */
    private Behavior<SessionPartitionCommand> searched(SessionPartitionCommand.Searched result) {
        SessionKey key = result.key();
        for (SessionMessage.Assign assign : Objects.requireNonNull(searching.remove(key))) {
            if (result.endpoint().isPresent() || table.has(key, System.nanoTime())) {
                assign(
                        key,
                        assign,
                        result.endpoint()
                                .filter(found -> !found.equals(assign.lost()))
                                .orElse(assign.proposed()));
            } else if (!result.failed()) {
                assign.replyTo().tell(new SessionMessage.Assigned(assign.proposed()));
            }
        }
        return Behaviors.same();
    }

    private void assign(SessionKey key, SessionMessage.Assign assign, String proposed) {
        long idleNanos = TimeUnit.MILLISECONDS.toNanos(assign.idleMillis());
        Result held = table.propose(
                key, proposed, assign.lost(), idleNanos, SessionNodes.bit(assign.replyTo()), System.nanoTime());
        owned.changed();
        Runnable reply = () -> assign.replyTo().tell(new SessionMessage.Assigned(held.endpoint()));
        int others =
                held.needsReplication() ? replicate(sessionOf(key, held, assign.idleMillis()), held.outdated()) : 0;
        if (others > 0) {
            // One copy survives a crash. A session that moves must change wherever it is cached.
            Runnable cancel = onDeadline(REMEMBER_BOUND, new SessionPartitionCommand.NotRemembered(sequence));
            pendingReplies.put(sequence, new PendingReply(reply, assign.lost() == null ? 1 : others, cancel));
        } else {
            reply.run();
        }
    }

    private static SessionMessage.Session sessionOf(SessionKey key, Result held, long idleMillis) {
        return new SessionMessage.Session(key.upstream(), key.key(), held.endpoint(), idleMillis);
    }

    /** Replicates the session under a new sequence number. Returns the number of other nodes. */
    private int replicate(SessionMessage.Session session, long outdated) {
        copies.keep(session);
        SessionDeskMessage remember = new SessionDeskMessage.Remember(session, ++sequence, self);
        List<ActorRef<SessionDeskMessage>> others = agents.get().recipients(partition, outdated);
        others.forEach(agent -> agent.tell(remember));
        return others.size();
    }

    private Behavior<SessionPartitionCommand> reply(long number) {
        PendingReply reply = pendingReplies.remove(number);
        if (reply != null) {
            reply.cancelDeadline().run();
            reply.send().run();
        }
        return Behaviors.same();
    }

    private void refresh(SessionMessage.Session session, ActorRef<SessionDeskMessage> sessionAgent) {
        SessionKey key = new SessionKey(session.upstream(), session.key());
        if (!table.has(key, System.nanoTime()) && !copies.admit(key)) {
            return;
        }
        long idleNanos = TimeUnit.MILLISECONDS.toNanos(session.idleMillis());
        Result held =
                table.refresh(key, session.endpoint(), idleNanos, SessionNodes.bit(sessionAgent), System.nanoTime());
        owned.changed();
        SessionMessage.Session holds = sessionOf(key, held, session.idleMillis());
        if (held.needsReplication()) {
            replicate(holds, 0);
        }
        if (!held.endpoint().equals(session.endpoint())) {
            sessionAgent.tell(new SessionDeskMessage.Remember(holds, 0, self));
        }
    }

    private void adopt(SessionMessage.Recalled recalled) {
        recalled.sessions().forEach(session -> refresh(session, recalled.desk()));
        if (recalled.last()) {
            recalling.remove(recalled.desk().path().address());
        }
    }

    private Behavior<SessionPartitionCommand> forget() {
        owned.remove(partition, table);
        return Behaviors.same();
    }

    /** @param missing the copies that are still to be confirmed */
    private record PendingReply(Runnable send, int missing, Runnable cancelDeadline) {}

    /** The protocol of a session partition. */
    public sealed interface SessionPartitionCommand {
        /** A message from a node. */
        record Wire(SessionMessage message) implements SessionPartitionCommand {}

        /**
         * @param endpoint of the newest copy, or the arbiter's choice
         * @param failed whether too few nodes have replied
         */
        record Searched(SessionKey key, Optional<String> endpoint, boolean failed) implements SessionPartitionCommand {}

        /** No other node confirmed its copy in time. */
        record NotRemembered(long number) implements SessionPartitionCommand {}

        /** Messages to self. */
        enum Own implements SessionPartitionCommand {
            RECALL_OVER,
            STOP
        }
    }
}
