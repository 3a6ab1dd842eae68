package io.weir.node.configuration;

import io.weir.protocol.cluster.ConfigAgentMessage;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.cluster.ConfigWriterMessage.Decided;
import io.weir.protocol.cluster.ConfigWriterMessage.Propose;
import io.weir.protocol.cluster.ConfigWriterMessage.Verdict;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Queued, running and recently completed proposals. Completed ones are kept to detect duplicates, since proposers
 * resend in case the writer died. Confined to one writer.
 */
final class ProposalQueue {
    static final int MAX_QUEUED = 16;

    /** Used as the previous revision when it is unknown whether the change was applied. */
    static final long UNKNOWN = -1;

    private static final int MAX_REMEMBERED = 64;
    private static final long TURN_NANOS = 2_000_000_000L;

    private final Queue<Waiting> queue = new ArrayDeque<>();
    private final Set<Proposer> completed = new LinkedHashSet<>();
    private Optional<Propose> underWay = Optional.empty();

    /** The node that is redoing a stale change. The others wait for it, or a faster node could overtake it forever. */
    private Optional<ActorRef<ConfigAgentMessage>> turn = Optional.empty();

    private long turnEndsNanos;

    /** @param sinceNanos when this writer first received it */
    record Waiting(Propose propose, long sinceNanos) {
        /** When the proposer stops waiting. */
        long endNanos() {
            return sinceNanos + propose.patienceMillis() * 1_000_000;
        }
    }

    /**
     * Identifies a proposer. A restarted node reuses its reply addresses, so the source actor's identity is needed to
     * distinguish them.
     */
    private record Proposer(ActorRef<Decided> replyTo, ActorRef<ConfigAgentMessage> source) {
        static Proposer of(Propose propose) {
            return new Proposer(propose.replyTo(), propose.source());
        }
    }

    /** Queues the proposal, or rejects it if the queue is full. Ignores duplicates. */
    void add(Propose propose, long nowNanos, ConfigMark live) {
        if (isKnown(propose)) {
            return;
        }
        if (queue.size() >= MAX_QUEUED) {
            reply(propose, unavailable(live, "", "too many changes are waiting"));
        } else {
            queue.add(new Waiting(propose, nowNanos));
        }
    }

    private boolean isKnown(Propose propose) {
        Proposer asker = Proposer.of(propose);
        return completed.contains(asker)
                || underWay.filter(it -> Proposer.of(it).equals(asker)).isPresent()
                || queue.stream().anyMatch(it -> Proposer.of(it.propose()).equals(asker));
    }

    /** The proposal that is next. */
    Optional<Waiting> first() {
        return queue.stream()
                .filter(waiting ->
                        turn.isEmpty() || turn.get().equals(waiting.propose().source()))
                .findFirst();
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    private Propose takeFirst() {
        Waiting first = first().orElseThrow();
        queue.remove(first);
        turn = Optional.empty();
        return first.propose();
    }

    void reserveTurn(ActorRef<ConfigAgentMessage> source, long nowNanos) {
        turn = Optional.of(source);
        turnEndsNanos = nowNanos + TURN_NANOS;
    }

    void expireTurn(long nowNanos) {
        if (nowNanos - turnEndsNanos >= 0) {
            turn = Optional.empty();
        }
    }

    /** Dequeues the first proposal and marks it as running. */
    Propose begin() {
        Propose first = takeFirst();
        underWay = Optional.of(first);
        return first;
    }

    Propose underWay() {
        return underWay.orElseThrow();
    }

    void replyToFirst(Decided decided) {
        reply(takeFirst(), decided);
    }

    void replyToRunning(Decided decided) {
        reply(underWay(), decided);
        underWay = Optional.empty();
    }

    private void reply(Propose propose, Decided decided) {
        completed.add(Proposer.of(propose));
        if (completed.size() > MAX_REMEMBERED) {
            completed.remove(completed.iterator().next());
        }
        propose.replyTo().tell(decided);
    }

    /** The reply, if the live revision alone determines it; empty if a round is needed. */
    static Optional<Decided> withoutRound(Propose propose, ConfigMark live) {
        boolean matches = propose.ifMatch() == live.number();
        boolean same = propose.hash().equals(live.hash());
        if (same && (matches || propose.ifMatch() == live.base())) {
            // Based on the previous revision and already live: a writer died just after deciding it.
            long base = matches ? live.number() : live.base();
            return Optional.of(new Decided(Verdict.ACCEPTED, live.number(), base, "", ""));
        } else if (matches) {
            return Optional.empty();
        } else if (propose.repeated()) {
            // A stale reply would imply that it was never live, but a dead writer may have decided it.
            String reason = "the node that writes the configuration was lost with this change";
            return Optional.of(unknown(live, reason));
        }
        return Optional.of(new Decided(Verdict.STALE, live.number(), live.number(), "", ""));
    }

    static Decided unavailable(ConfigMark live, String node, String reason) {
        String why = node.isEmpty() ? reason : "node " + node + ": " + reason;
        return new Decided(Verdict.UNAVAILABLE, live.number(), live.number(), node, why);
    }

    static Decided unknown(ConfigMark live, String reason) {
        return new Decided(Verdict.UNAVAILABLE, live.number(), UNKNOWN, "", reason);
    }
}
