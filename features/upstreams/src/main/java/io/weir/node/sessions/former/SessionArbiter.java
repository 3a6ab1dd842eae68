package io.weir.node.sessions.former;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Wire;
import io.weir.protocol.cluster.SessionDeskMessage;
import io.weir.protocol.cluster.SessionMessage.Assigned;
import io.weir.protocol.cluster.SessionMessage.Session;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;

/**
 * Decides between simultaneous proposals for a new session: the oldest core node that replies keeps the first one. The owner asks
 * it, and so do the nodes for which the owner is late. If the owner decided alone, they could choose differently. Thread-safe, never
 * blocks.
 */
final class SessionArbiter {
    private static final Duration NEXT_CORE_AFTER = Duration.ofMillis(400);
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private final ActorSystem<?> system;
    private final Supplier<SessionNodes> agents;
    private final ReplyDeadlines deadlines;

    SessionArbiter(ActorSystem<?> system, Supplier<SessionNodes> agents, ReplyDeadlines deadlines) {
        this.deadlines = deadlines;
        this.system = system;
        this.agents = agents;
    }

    /** The chosen endpoint. Fails if no core node replies. */
    CompletionStage<String> choose(Session proposal) {
        List<ActorRef<SessionDeskMessage>> cores = agents.get()
                .coresInOrder(
                        Members.of(system).self().address(),
                        Members.of(system).oldestActiveCore().map(Member::address));
        if (cores.isEmpty()) {
            return CompletableFuture.completedFuture(proposal.endpoint());
        }
        CompletableFuture<String> chosen = new CompletableFuture<>();
        askInOrder(cores, proposal, chosen);
        return NodeScope.clock(system).orTimeout(chosen, TIMEOUT);
    }

    /** The same, with another endpoint than the proposal's. */
    CompletionStage<String> choose(Session proposal, String endpoint) {
        return choose(new Session(proposal.upstream(), proposal.key(), endpoint, proposal.idleMillis()));
    }

    /** Gives each core node a copy of a choice, in place of the owner. */
    void announce(Session chosen) {
        agents.get().cores().forEach(core -> propose(core, chosen));
    }

    private void askInOrder(
            List<ActorRef<SessionDeskMessage>> cores, Session proposal, CompletableFuture<String> chosen) {
        if (cores.isEmpty() || chosen.isDone()) {
            return;
        }
        deadlines
                .timed(propose(cores.getFirst(), proposal))
                .thenAccept(assigned -> chosen.complete(assigned.endpoint()));
        deadlines.unlessDone(
                chosen,
                NEXT_CORE_AFTER.plus(deadlines.roundTrip()),
                () -> askInOrder(cores.subList(1, cores.size()), proposal, chosen));
    }

    private CompletionStage<Assigned> propose(ActorRef<SessionDeskMessage> core, Session session) {
        return Wire.ask(
                system,
                core,
                replyTo -> new SessionDeskMessage.Lookup(session.upstream(), session.key(), session, replyTo),
                TIMEOUT);
    }
}
