package io.weir.node.sessions.decide;

import io.weir.node.sessions.decide.SessionItem.Basis;
import io.weir.node.sessions.decide.SessionItem.Known;
import io.weir.node.sessions.decide.SessionItem.Outcome;
import io.weir.node.sessions.decide.SessionItem.Prepare;
import io.weir.node.sessions.decide.SessionItem.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One term of this node as the owner of a group, as in Multi-Paxos. It first gets a promise and all entries from a majority of the keepers,
 * and from all other holders that reply, since a keeper that has restarted has forgotten its votes. Then it decides the proposals in
 * order, and sends each write to all holders.
 */
final class SessionOwner {
    /** Further requests wait, so that a lost majority fills no queue. */
    private static final int MAX_OPEN_WRITES = 2_000;

    /** How long an answer waits for nodes without a vote, and for all that may have the former endpoint. */
    private static final long SPREAD_NANOS = 200_000_000;

    final long epoch;
    private final int group;
    private final SessionNode node;
    private final SessionPeers peers;
    private final SessionTables tables;
    private final Set<String> promised = new HashSet<>();

    /** By member, the last stamp that it has accepted. */
    private final Map<String, Long> held = new HashMap<>();

    private final Queue<SessionRequest> waiting = new ArrayDeque<>();

    /** Not chosen yet, in their order. */
    private final Queue<OpenWrite> open = new ArrayDeque<>();

    private final Map<SessionId, OpenWrite> openBySession = new HashMap<>();
    private final Queue<OpenWrite> spreading = new ArrayDeque<>();
    private boolean decides;
    private long lastStamp;

    private record OpenWrite(Assignment entry, long sinceNanos, List<SessionRequest> waiters) {}

    SessionOwner(int group, long epoch, SessionNode node, SessionPeers peers, SessionTables tables) {
        this.group = group;
        this.epoch = epoch;
        this.node = node;
        this.peers = peers;
        this.tables = tables;
        lastStamp = epoch << Assignment.NUMBER_BITS;
    }

    boolean decides() {
        return decides;
    }

    boolean isIdle() {
        return decides && open.isEmpty() && spreading.isEmpty();
    }

    /** Half of its numbers are used. */
    boolean isWornOut() {
        return (lastStamp >>> Assignment.NUMBER_BITS - 1 & 1) != 0;
    }

    /** For a holder that is new to this term, or may have lost items. */
    void meet(String member, long now) {
        held.remove(member);
        if (peers.holders.contains(member)) {
            promised.remove(member);
            peers.send(member, new Prepare(group, epoch), true, now);
            open.forEach(write -> peers.send(member, new Write(write.entry, isDecisive(), true), true, now));
        }
    }

    void onPromised(String member, long now) {
        if (promised.add(member) && decides) {
            // It may have brought entries that the others lack, as from its file.
            copyTo(member, now);
        }
    }

    private void copyTo(String member, long now) {
        if (peers.holders.contains(member)) {
            peers.link(member, now).transfer(group, tables.ids(group), Optional.empty(), now);
        }
    }

    void onHeld(String member, long stamp) {
        if (stamp >>> Assignment.NUMBER_BITS == epoch) {
            held.merge(member, stamp, Math::max);
        }
    }

    /** Makes the members show that they are there, while it waits for them. */
    void ping(long now) {
        if (!isIdle()) {
            peers.holders.forEach(member -> peers.link(member, now).ping(now));
        }
    }

    void take(SessionRequest request, long now) {
        if (decides && waiting.isEmpty() && open.size() < MAX_OPEN_WRITES) {
            decide(request, now);
        } else {
            waiting.add(request);
        }
    }

    /** Call after each event. */
    void advance(long now) {
        if (!decides && hasMajority(promised::contains) && allThatReply(peers.holders, promised::contains)) {
            decides = true;
            promised.forEach(member -> copyTo(member, now));
        }
        do {
            while (decides && !waiting.isEmpty() && open.size() < MAX_OPEN_WRITES) {
                decide(waiting.remove(), now);
            }
            while (!open.isEmpty() && hasMajority(holding(open.element()))) {
                choose(open.remove(), now);
            }
        } while (decides && !waiting.isEmpty() && open.size() < MAX_OPEN_WRITES);
        while (!spreading.isEmpty() && hasSpread(spreading.element(), now)) {
            answer(spreading.remove(), now);
        }
    }

    /** Returns the requests that have no answer. */
    List<SessionRequest> end(long now) {
        spreading.forEach(write -> answer(write, now));
        peers.cancelCopies(group);
        return Stream.concat(open.stream().flatMap(write -> write.waiters.stream()), waiting.stream())
                .toList();
    }

    private void decide(SessionRequest request, long now) {
        SessionItem.Proposal proposal = request.proposal;
        SessionTable table = tables.of(proposal.upstream(), now);
        Assignment known = table.get(proposal.id(), now);
        OpenWrite write = openBySession.isEmpty() ? null : openBySession.get(proposal.session());
        if (known == null || !table.isLive(known)) {
            begin(request, known != null, now);
        } else if (proposal.replaces(known)) {
            write(request, proposal.proposed(), true, isInUse(proposal), now);
        } else if (Assignment.isReleased(known.endpoint()) && !Assignment.isReleased(proposal.proposed())) {
            write(request, known.lastEndpoint(), true, true, now);
        } else if (known.chosen()) {
            node.answer(request, Outcome.FOUND, node.use(known, true, now), now);
        } else if (write != null) {
            node.use(known, true, now);
            await(write, request, now);
        } else {
            // An earlier owner may have had a majority for it.
            write(request, known.endpoint(), known.replaces(), true, now);
        }
    }

    private void begin(SessionRequest request, boolean hasExpired, long now) {
        SessionItem.Proposal proposal = request.proposal;
        String former = node.former(proposal);
        boolean issued = proposal.lost().equals(SessionItem.Proposal.ANY);
        boolean isFixed =
                proposal.basis() != Basis.BALANCER || proposal.proposed().equals(Assignment.NOWHERE);
        if (former != null && !proposal.replaces(former)) {
            write(request, former, hasExpired, true, now);
        } else if (tables.admit(proposal.upstream(), issued, isFixed, now)) {
            write(request, proposal.proposed(), hasExpired, isInUse(proposal), now);
        } else {
            node.answer(request, Outcome.REFUSED, null, now);
        }
    }

    /** Whether the proposed endpoint has served the session already. */
    private static boolean isInUse(SessionItem.Proposal proposal) {
        return proposal.lost().equals(SessionItem.Proposal.ANY)
                || proposal.basis() == Basis.MEMORY
                || proposal.basis() == Basis.FIRST_REQUEST;
    }

    private void write(SessionRequest request, String endpoint, boolean replaces, boolean reused, long now) {
        SessionItem.Proposal proposal = request.proposal;
        String text = tables.shownText(proposal.upstream(), proposal.key());
        Assignment entry =
                new Assignment(proposal.upstream(), proposal.id(), 0, endpoint, 0, false, replaces, reused, text);
        await(write(entry, !completesMajority(request, entry), now), request, now);
    }

    /** Makes all nodes agree on this endpoint. */
    void rewrite(Assignment entry, long now) {
        write(
                new Assignment(entry.upstream(), entry.id(), 0, entry.endpoint(), 0, false, true, true, entry.text()),
                true,
                now);
    }

    /** @param awaited whether a request waits for the votes */
    private OpenWrite write(Assignment unstamped, boolean awaited, long now) {
        Assignment entry = unstamped.stamped(++lastStamp, peers.view.majority() == 1);
        tables.store(entry, true, false, now);
        OpenWrite write = new OpenWrite(entry, now, new ArrayList<>(1));
        open.add(write);
        openBySession.put(new SessionId(entry.upstream(), entry.id()), write);
        Write item = new Write(entry, isDecisive(), awaited);
        for (String member : entry.replaces() ? peers.all : peers.holders) {
            peers.send(member, item, awaited, now);
        }
        return write;
    }

    private void await(OpenWrite write, SessionRequest request, long now) {
        if (completesMajority(request, write.entry)) {
            node.answer(request, Outcome.FOUND, write.entry, now);
        } else {
            write.waiters.add(request);
        }
    }

    /** A keeper gets the write before the answer. So one round trip is enough if those two are a majority. */
    private boolean completesMajority(SessionRequest request, Assignment entry) {
        return isDecisive() && !entry.replaces() && peers.view.keepers().contains(request.origin);
    }

    private boolean isDecisive() {
        return peers.view.majority() <= 2;
    }

    private void choose(OpenWrite write, long now) {
        Assignment entry = write.entry;
        openBySession.remove(new SessionId(entry.upstream(), entry.id()), write);
        tables.store(entry.asChosen().olderBy((now - write.sinceNanos) / 1_000_000), true, false, now);
        if (!isDecisive()) {
            peers.holders.forEach(member -> peers.send(member, new Known(entry.asChosen(), true), false, now));
        }
        if (entry.replaces() || peers.view.majority() == 1) {
            spreading.add(write);
        } else {
            answer(write, now);
        }
    }

    private boolean hasSpread(OpenWrite write, long now) {
        return allThatReply(write.entry.replaces() ? peers.all : peers.holders, holding(write))
                || peers.isOver(now - write.sinceNanos, SPREAD_NANOS, 1);
    }

    private void answer(OpenWrite write, long now) {
        for (SessionRequest waiter : write.waiters) {
            node.answer(waiter, Outcome.FOUND, write.entry.asChosen(), now);
        }
    }

    private Predicate<String> holding(OpenWrite write) {
        return member -> held.getOrDefault(member, 0L) >= write.entry.stamp();
    }

    private boolean hasMajority(Predicate<String> agrees) {
        int votes = 0;
        for (String keeper : peers.view.keepers()) {
            votes += keeper.equals(peers.self()) || agrees.test(keeper) ? 1 : 0;
        }
        return votes >= peers.view.majority();
    }

    private boolean allThatReply(List<String> members, Predicate<String> agrees) {
        for (String member : members) {
            if (peers.replies(member) && !agrees.test(member)) {
                return false;
            }
        }
        return true;
    }
}
