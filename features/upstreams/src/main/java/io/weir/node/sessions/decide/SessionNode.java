package io.weir.node.sessions.decide;

import io.weir.node.sessions.decide.SessionItem.Answer;
import io.weir.node.sessions.decide.SessionItem.Ask;
import io.weir.node.sessions.decide.SessionItem.Basis;
import io.weir.node.sessions.decide.SessionItem.Deposed;
import io.weir.node.sessions.decide.SessionItem.Held;
import io.weir.node.sessions.decide.SessionItem.Known;
import io.weir.node.sessions.decide.SessionItem.Outcome;
import io.weir.node.sessions.decide.SessionItem.Prepare;
import io.weir.node.sessions.decide.SessionItem.Promised;
import io.weir.node.sessions.decide.SessionItem.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One member's part in sticky sessions. <b>A request uses an assignment only after a majority of the keepers holds it.</b> Majorities
 * overlap, so that needs no clock and no lease.
 *
 * <p>Each group of sessions has an owner, which orders the proposals. Sharding places it. If it is silent, proposals go to another keeper,
 * which passes them on, or takes the group over if it does not reach the owner either. Without any answer, requests get a guess. Its
 * proposal stays open, and becomes the assignment unless there is another.
 *
 * <p>Call {@link #step} after the other methods, and after the time that it has returned. Not thread-safe, except where noted.
 */
public final class SessionNode {
    static final long TICK_NANOS = 50_000_000;

    private static final long MAX_WAIT_NANOS = 2_000_000_000L;
    private static final long RETRY_NANOS = 250_000_000;

    /** After this time, the placed owner takes its group back from a keeper that has stood in. */
    private static final long TAKE_BACK_NANOS = 10_000_000_000L;

    /** Beyond this, a guess is not remembered. */
    private static final int MAX_OPEN_REQUESTS = 20_000;

    private static final int MAX_HOPS = 2;

    /** An epoch has the seconds since 2020, and the position of the keeper, so that two candidates differ. */
    private static final long EPOCH_ORIGIN_SECONDS = 1_577_836_800;

    private static final int POSITION_BITS = 4;

    private final Effects effects;
    private final SessionTables tables;
    private final SessionPeers peers;
    private final Group[] groups = new Group[Assignment.GROUPS];

    /** By their numbers, in the order in which they were sent. */
    private final Map<Long, SessionRequest> sent = new LinkedHashMap<>();

    /** No member can take them now. */
    private List<SessionRequest> parked = new ArrayList<>();

    /** For each session, this node's last request without an answer. */
    private final Map<SessionId, SessionRequest> latest = new HashMap<>();

    /** This node's requests, oldest first. */
    private final Queue<SessionRequest> timed = new ArrayDeque<>();

    private boolean expectsReturn;
    private int openRequests;
    private long lastNumber;
    private long tickedNanos;
    private long retriedNanos;
    private long sweptNanos;
    private long sweepPauseNanos = SessionTables.SWEEP_NANOS;

    /** Must not block, or call the node. */
    public interface Effects {
        /** May lose or reorder messages. */
        void send(String member, SessionBatch batch);

        /** Makes sharding start the owner of the group, which then calls {@link #place} on its node. */
        void wake(int group);

        /** The endpoint that the session had in release 0.7.0 or in the other scope; null if there is none. */
        @Nullable
        String former(SessionItem.Proposal proposal);

        /** Whether a deadline counts as missed, this long after it. */
        boolean isMissed(long overdueNanos);

        long wallSeconds();

        /** The longest between the members. */
        long roundTripNanos();

        /** This node has got older sessions, which its file lacks. */
        default void supplied() {}
    }

    public interface Reply {
        /** For {@link Outcome#REFUSED} and {@link Outcome#UNABLE}, the endpoint is only a guess. */
        void accept(String endpoint, Outcome outcome);
    }

    private static final class Group {
        /** The latest that this node knows of. As a keeper, it accepts no write of an earlier one. */
        long epoch;

        String owner = "";

        /** The last write that this node has accepted. */
        long voted;

        boolean placed;
        long changedNanos;

        /** Whether sharding has been asked for an owner since the members last changed. */
        boolean woken;

        volatile @Nullable SessionOwner term;
    }

    public SessionNode(String self, SessionTables tables, Effects effects, long now) {
        this.effects = effects;
        this.tables = tables;
        peers = new SessionPeers(self, effects);
        tickedNanos = now;
        retriedNanos = now;
        sweptNanos = now;
        Arrays.setAll(groups, _ -> new Group());
        for (SessionTable table : tables.all()) {
            table.segmentsFrom(0, now).flatMap(List::stream).forEach(entry -> {
                Group group = groups[entry.group()];
                group.epoch = Math.max(group.epoch, entry.epoch());
            });
        }
    }

    /** Any thread. */
    public boolean owns(int group) {
        return groups[group].term != null;
    }

    public boolean awaitsAnswers() {
        return !sent.isEmpty();
    }

    /** While this is set, an isolated node uses the sessions that it knows, and lets other requests wait for their deadline. */
    public void expectReturn(boolean expected) {
        expectsReturn = expected;
    }

    public void setView(SessionView next, long now) {
        SessionView before = peers.view;
        if (next.equals(before)) {
            return;
        }
        boolean isNewSelf = !next.self().equals(before.self());
        List<String> holders = peers.holders;
        boolean wasHolder = peers.isHolder;
        peers.setView(next);
        // A move may not have reached this node. A new owner sends all entries to the holders.
        if (isNewSelf
                || before.isolated() && !next.isolated()
                || !peers.isHolder && (wasHolder || !next.keepers().containsAll(before.keepers()))) {
            tables.doubtAll();
        }
        boolean haveKeepersChanged =
                isNewSelf || !next.keepers().equals(before.keepers()) || before.isolated() != next.isolated();
        if (isNewSelf) {
            parked.addAll(sent.values());
            sent.clear();
        }
        for (int number = 0; number < groups.length; number++) {
            Group group = groups[number];
            group.woken &= !haveKeepersChanged;
            SessionOwner term = group.term;
            if (isNewSelf || next.isolated() || !peers.isKeeper) {
                endTerm(group, now);
            } else if (term != null) {
                peers.holders.stream()
                        .filter(member -> !holders.contains(member)
                                || next.keepers().contains(member)
                                        != before.keepers().contains(member))
                        .forEach(member -> term.meet(member, now));
            } else if (group.placed && haveKeepersChanged) {
                lead(number, now);
            }
            if (tables.sizeOf(number) > 0 && peers.isKeeper) {
                wake(number);
            }
        }
        if (next.isolated() && !expectsReturn) {
            timed.forEach(this::guess);
            timed.clear();
        }
        retry(now);
    }

    /** Sharding has started or stopped the owner of the group on this node. One that has stopped goes on until another asks for it. */
    public void place(int number, boolean isHere, long now) {
        groups[number].placed = isHere;
        groups[number].woken &= isHere;
        if (!isHere) {
            wake(number);
        } else if (groups[number].term == null && peers.isKeeper && !peers.view.isolated()) {
            lead(number, now);
        }
    }

    private void wake(int number) {
        if (!groups[number].woken && !peers.view.isolated()) {
            groups[number].woken = true;
            effects.wake(number);
        }
    }

    /** For a request of this node. The reply comes once, in this call or a later one. */
    public void propose(SessionItem.Proposal proposal, Reply reply, long now) {
        SessionId session = proposal.session();
        SessionRequest last = latest.get(session);
        if (last != null
                && !proposal.replaces(last.guess)
                && (last.guessed || last.proposal.lost().equals(proposal.lost()))) {
            if (last.guessed) {
                last.sinceNanos = now;
                reply.accept(last.guess, Outcome.UNABLE);
            } else {
                last.waiters.add(reply);
            }
            return;
        }
        Assignment known = tables.live(session.upstream(), session.id(), now);
        String before = last != null ? last.guess : known != null ? known.lastEndpoint() : effects.former(proposal);
        boolean stays = before != null && !proposal.replaces(before);
        if (known != null && known.chosen() && last == null && stays && peers.view.isolated()) {
            reply.accept(use(known, false, now).endpoint(), Outcome.FOUND);
            return;
        }
        String guess = stays ? Objects.requireNonNull(before) : proposal.proposed();
        if (openRequests >= MAX_OPEN_REQUESTS) {
            reply.accept(guess, Outcome.UNABLE);
            return;
        }
        if (known != null && !stays) {
            tables.of(session.upstream(), now).doubt(session.id());
        }
        // What this node remembers is the better proposal, in case the keepers have lost it.
        boolean remembers = stays && proposal.lost().equals(SessionItem.Proposal.NONE);
        SessionRequest request = new SessionRequest(
                remembers
                        ? new SessionItem.Proposal(
                                session.upstream(), session.id(), proposal.key(), guess, proposal.lost(), Basis.MEMORY)
                        : proposal,
                "",
                0,
                0);
        request.guess = guess;
        request.sinceNanos = now;
        request.waiters.add(reply);
        latest.put(session, request);
        openRequests++;
        if (peers.view.isolated() && !expectsReturn) {
            guess(request);
        } else {
            timed.add(request);
        }
        dispatch(request, now);
    }

    private void guess(SessionRequest request) {
        request.guessed = true;
        request.waiters.forEach(waiter -> waiter.accept(request.guess, Outcome.UNABLE));
        request.waiters.clear();
    }

    /** A loop has used the session, and the other nodes must learn of that. */
    public void used(SessionId session, long now) {
        SessionTable table = tables.find(session.upstream());
        Assignment entry = table == null ? null : table.get(session.id(), now);
        if (entry != null) {
            report(entry.usedNow(), false, now);
        }
    }

    /** Returns the entry with the use that the nodes know of now. */
    Assignment use(Assignment entry, boolean current, long now) {
        SessionTable table = tables.of(entry.upstream(), now);
        if (entry.reused() && entry.ageMillis() <= table.idleMillis() / 8) {
            return entry;
        }
        Assignment fresh = entry.usedNow();
        report(fresh, current, now);
        return fresh;
    }

    private void report(Assignment entry, boolean current, long now) {
        tables.store(entry, current, false, now);
        if (!peers.view.isolated()) {
            Known item = new Known(entry, current);
            peers.holders.forEach(member -> peers.send(member, item, false, now));
        }
    }

    @Nullable
    String former(SessionItem.Proposal proposal) {
        return effects.former(proposal);
    }

    private void dispatch(SessionRequest request, long now) {
        int number = request.group();
        String next = peers.view.isolated() ? "" : route(number, request, now);
        if (next.equals(peers.self())) {
            SessionOwner term = groups[number].term;
            (term == null ? lead(number, now) : term).take(request, now);
        } else if (!next.isEmpty()) {
            request.sentTo = next;
            sent.put(++lastNumber, request);
            peers.send(next, new Ask(lastNumber, request.proposal, request.hops), true, now);
        } else if (request.origin.isEmpty()) {
            parked.add(request);
        } else {
            answer(request, Outcome.UNABLE, null, now);
        }
    }

    /** The member that gets a request, which may be this node; empty if there is none. */
    private String route(int number, SessionRequest request, long now) {
        Group group = groups[number];
        if (group.term != null) {
            return peers.self();
        }
        List<String> keepers = peers.view.keepers();
        boolean hasOwner = keepers.contains(group.owner) && !group.owner.equals(peers.self());
        // Each node passes it on to an owner of a later epoch, so there is no circle.
        if (hasOwner && peers.serves(group.owner, now)) {
            boolean takesBack = group.placed && peers.isKeeper && now - group.changedNanos > TAKE_BACK_NANOS;
            return takesBack ? peers.self() : group.owner;
        }
        if (peers.isKeeper
                && (request.hops > 1
                        || request.hops > 0 && hasOwner && keepers.contains(request.origin)
                        || group.placed && !hasOwner)) {
            return peers.self();
        }
        for (String keeper : keepers) {
            // If only the link to the owner is broken, another keeper still reaches it.
            if (keeper.equals(peers.self()) ? !hasOwner : peers.serves(keeper, now)) {
                return keeper;
            }
        }
        return peers.isKeeper && peers.view.majority() == 1 ? peers.self() : "";
    }

    private SessionOwner lead(int number, long now) {
        Group group = groups[number];
        long seconds = Math.max((group.epoch >>> POSITION_BITS) + 1, effects.wallSeconds() - EPOCH_ORIGIN_SECONDS);
        long epoch = seconds << POSITION_BITS | peers.view.keepers().indexOf(peers.self()) & (1 << POSITION_BITS) - 1;
        follow(number, epoch, peers.self(), now);
        SessionOwner term = new SessionOwner(number, epoch, this, peers, tables);
        group.term = term;
        peers.holders.forEach(member -> term.meet(member, now));
        if (!group.placed) {
            wake(number);
        }
        return term;
    }

    /** Notes an owner, unless a later one is known. */
    private void follow(int number, long epoch, String owner, long now) {
        Group group = groups[number];
        if (epoch > group.epoch) {
            group.epoch = epoch;
            group.owner = owner;
            group.changedNanos = now;
            endTerm(group, now);
        } else if (epoch == group.epoch && group.owner.isEmpty()) {
            group.owner = owner;
        }
    }

    private void endTerm(Group group, long now) {
        SessionOwner term = group.term;
        if (term != null) {
            group.term = null;
            parked.addAll(term.end(now));
            retriedNanos = now - RETRY_NANOS;
        }
    }

    /** @param entry null unless there is a session */
    void answer(SessionRequest request, Outcome outcome, @Nullable Assignment entry, long now) {
        if (!request.origin.isEmpty()) {
            Group group = groups[request.group()];
            peers.send(
                    request.origin,
                    new Answer(request.originsNumber, outcome, entry, group.epoch, group.owner),
                    true,
                    now);
            return;
        }
        if (entry != null) {
            // A cache learns of moves only from an owner that knows and reaches it.
            boolean isCurrent = peers.isHolder || request.sentTo.equals(groups[request.group()].owner);
            tables.store(entry, isCurrent, !peers.isHolder, now);
            reportIfLater(entry, now);
        } else if (request.proposal.basis() == Basis.BALANCER) {
            tables.followHash(request.proposal.upstream(), now);
        }
        close(request);
        String endpoint = entry == null ? request.guess : entry.endpoint();
        if (entry != null && request.waiters.size() > 1) {
            use(entry, false, now);
        }
        request.waiters.forEach(waiter -> waiter.accept(endpoint, outcome));
        request.waiters.clear();
    }

    /** This node may have a write of an earlier owner that the present one lacks. It would ask again and again. */
    private void reportIfLater(Assignment answered, long now) {
        Assignment own = answered.epoch() < groups[answered.group()].epoch
                ? tables.live(answered.upstream(), answered.id(), now)
                : null;
        if (own != null && own.stamp() > answered.stamp()) {
            report(own, false, now);
        }
    }

    private void close(SessionRequest request) {
        latest.remove(request.proposal.session(), request);
        openRequests--;
    }

    public void receive(SessionBatch batch, long now) {
        String from = batch.from();
        if (!peers.has(from) || peers.isForAnother(batch)) {
            return;
        }
        SessionLink link = peers.link(from, now);
        peers.onAcknowledged(from, link.onAcknowledgement(batch, now), now);
        if (link.showsLoss(batch)) {
            if (!peers.isHolder) {
                tables.doubtAll();
            }
            onLoss(from, now);
        }
        if (!link.isNext(batch, now)) {
            return;
        }
        long[] accepted = new long[groups.length];
        boolean awaited = false;
        for (SessionItem item : batch.items()) {
            switch (item) {
                case Ask ask ->
                    dispatch(
                            new SessionRequest(ask.proposal(), from, ask.number(), Math.min(MAX_HOPS, ask.hops() + 1)),
                            now);
                case Answer answer -> onAnswer(link, answer, now);
                case Write write -> {
                    if (onWrite(from, write, now)) {
                        accepted[write.entry().group()] = write.entry().stamp();
                        awaited |= write.awaited();
                    }
                }
                case Known known -> onKnown(from, known, now);
                case Prepare prepare -> onPrepare(link, prepare, now);
                case Deposed deposed -> onDeposed(deposed, now);
                case Held held -> term(held.group()).ifPresent(term -> term.onHeld(from, held.stamp()));
                case Promised promised ->
                    term(promised.group())
                            .filter(term -> term.epoch == promised.epoch())
                            .ifPresent(term -> term.onPromised(from, now));
            }
        }
        for (int number = 0; number < accepted.length; number++) {
            if (accepted[number] != 0) {
                link.add(new Held(number, accepted[number]), awaited, now);
            }
        }
    }

    private Optional<SessionOwner> term(int number) {
        return Optional.ofNullable(groups[number].term);
    }

    private void onAnswer(SessionLink link, Answer answer, long now) {
        SessionRequest request = sent.remove(answer.number());
        if (request == null) {
            return;
        }
        follow(request.group(), answer.epoch(), answer.owner(), now);
        Assignment entry = answer.entry();
        long voted = groups[request.group()].voted;
        if (answer.outcome() == Outcome.UNABLE) {
            link.unableUntilNanos = now + 2 * RETRY_NANOS;
            dispatch(request, now);
        } else if (entry == null || entry.chosen()) {
            answer(request, answer.outcome(), entry, now);
        } else if (voted >= entry.stamp() && voted >>> Assignment.NUMBER_BITS == entry.epoch()) {
            answer(request, answer.outcome(), entry.asChosen(), now);
        } else {
            parked.add(request);
            retriedNanos = now - RETRY_NANOS;
        }
    }

    /** Returns whether it is accepted. */
    private boolean onWrite(String from, Write write, long now) {
        Assignment entry = write.entry();
        Group group = groups[entry.group()];
        follow(entry.group(), entry.epoch(), from, now);
        if (entry.epoch() < group.epoch) {
            peers.send(from, new Deposed(entry.group(), group.epoch, group.owner), true, now);
            // Other keepers may have chosen it, and a cache gets no copy from the next owner.
            if (!peers.isHolder && wants(entry, now)) {
                tables.store(entry, false, true, now);
            }
            return false;
        }
        group.voted = entry.stamp();
        if (wants(entry, now)) {
            tables.store(write.decisive() && peers.isKeeper ? entry.asChosen() : entry, true, !peers.isHolder, now);
        }
        return true;
    }

    /** A cache takes only news of its own sessions. An answer that is on its way may be older. */
    private boolean wants(Assignment entry, long now) {
        SessionTable table = tables.find(entry.upstream());
        return peers.isHolder
                || table != null && table.get(entry.id(), now) != null
                || latest.containsKey(new SessionId(entry.upstream(), entry.id()));
    }

    private void onKnown(String from, Known known, long now) {
        Assignment entry = known.entry();
        follow(entry.group(), entry.epoch(), "", now);
        Assignment own = tables.live(entry.upstream(), entry.id(), now);
        SessionOwner term = groups[entry.group()].term;
        if (term != null
                && term.decides()
                && own != null
                && own.stamp() < entry.stamp()
                && !own.endpoint().equals(entry.endpoint())) {
            // A move that no promise has had was not chosen, unless a keeper has forgotten its vote. Some nodes have
            // each of them.
            term.rewrite(entry.chosen() ? entry : own, now);
            return;
        }
        if (wants(entry, now)) {
            tables.store(entry, known.current(), !peers.isHolder, now);
        }
        // The report of a use can overtake its write, and brings nothing old.
        if (own == null && peers.isHolder && (known.current() || term != null && !term.decides())) {
            effects.supplied();
        } else if (own != null && own.stamp() > entry.stamp()) {
            peers.send(from, new Known(own, false), false, now);
        }
    }

    private void onPrepare(SessionLink link, Prepare prepare, long now) {
        int number = prepare.group();
        Group group = groups[number];
        follow(number, prepare.epoch(), link.member, now);
        if (prepare.epoch() == group.epoch && group.owner.equals(link.member)) {
            link.transfer(number, tables.ids(number), Optional.of(new Promised(number, group.epoch)), now);
        } else {
            link.add(new Deposed(number, group.epoch, group.owner), true, now);
        }
    }

    private void onDeposed(Deposed deposed, long now) {
        Group group = groups[deposed.group()];
        // Two candidates with different views of the keepers can have the same epoch.
        if (deposed.epoch() == group.epoch
                && group.term != null
                && !deposed.owner().equals(peers.self())) {
            endTerm(group, now);
        }
        follow(deposed.group(), deposed.epoch(), deposed.owner(), now);
    }

    /** Repeats all that the member may have missed. */
    private void onLoss(String member, long now) {
        for (int number = 0; number < groups.length; number++) {
            term(number).ifPresent(term -> term.meet(member, now));
        }
        recall(request -> request.sentTo.equals(member));
        retriedNanos = now - RETRY_NANOS;
    }

    private void recall(Predicate<SessionRequest> which) {
        sent.values().removeIf(request -> which.test(request) && parked.add(request));
    }

    /** Also sends the requests elsewhere whose member has become silent. */
    private void retry(long now) {
        retriedNanos = now;
        recall(request -> !peers.replies(request.sentTo));
        List<SessionRequest> all = parked;
        parked = new ArrayList<>();
        for (SessionRequest request : all) {
            boolean isOwn = request.origin.isEmpty();
            if (isOwn && request.guessed && now - request.sinceNanos > idleNanos(request, now)) {
                close(request);
            } else {
                dispatch(request, now);
            }
        }
    }

    private long idleNanos(SessionRequest request, long now) {
        return tables.of(request.proposal.upstream(), now).idleMillis() * 1_000_000;
    }

    /** Sends what is due. Returns the nanoseconds until the next step; 0 if only another call can bring work. */
    public long step(long now) {
        if (now - tickedNanos >= TICK_NANOS) {
            tick(now);
        }
        if (now - retriedNanos >= RETRY_NANOS && !parked.isEmpty() && !peers.view.isolated()) {
            retry(now);
        }
        boolean isBusy = false;
        for (Group group : groups) {
            SessionOwner term = group.term;
            if (term != null) {
                term.advance(now);
                isBusy |= !term.isIdle();
            }
        }
        while (!timed.isEmpty() && timed.element().waiters.isEmpty()) {
            timed.remove();
        }
        if (now - sweptNanos >= Math.max(sweepPauseNanos, SessionTables.SWEEP_NANOS)) {
            if (peers.view.isolated()) {
                retry(now); // forgets the guesses that are no longer used
            }
            sweepPauseNanos = tables.sweep(now - sweptNanos, now);
            sweptNanos = now;
        }
        long next = peers.flush(tables, now);
        if (isBusy || !sent.isEmpty() || !timed.isEmpty() || !parked.isEmpty() && !peers.view.isolated()) {
            next = earlier(next, TICK_NANOS);
        }
        long untilSweep = Math.max(sweepPauseNanos, SessionTables.SWEEP_NANOS) - (now - sweptNanos);
        return tables.all().isEmpty() && parked.isEmpty() ? next : earlier(next, untilSweep);
    }

    private void tick(long now) {
        tickedNanos = now;
        peers.findSilent(now);
        peers.dropFullQueues().forEach(member -> onLoss(member, now));
        for (Group group : groups) {
            SessionOwner term = group.term;
            if (term != null && term.isWornOut()) {
                endTerm(group, now);
            } else if (term != null) {
                term.ping(now);
            }
        }
        Set<String> awaited = new HashSet<>();
        sent.values().forEach(request -> awaited.add(request.sentTo));
        if (awaited.stream().allMatch(peers::replies)) {
            awaited.forEach(member -> peers.link(member, now).ping(now));
        } else {
            retry(now);
        }
        while (!timed.isEmpty()
                && (timed.element().waiters.isEmpty()
                        || peers.isOver(now - timed.element().sinceNanos, MAX_WAIT_NANOS, 4))) {
            SessionRequest request = timed.remove();
            if (!request.waiters.isEmpty()) {
                guess(request);
            }
        }
    }

    /** Of two pauses, where 0 is none. */
    public static long earlier(long one, long other) {
        return one == 0 || other == 0 ? Math.max(one, other) : Math.min(one, other);
    }
}
