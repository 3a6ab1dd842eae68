package io.weir.node.sessions.decide;

import io.weir.node.state.decide.Patience;
import io.weir.protocol.hash.Rendezvous;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** This node's links, and which members reply on them. */
final class SessionPeers {
    /** A member that acknowledges nothing for so long is passed over. */
    private static final long SILENT_NANOS = 400_000_000;

    /** A longer wait is an outage, and says nothing about the load. */
    private static final long MAX_LATE_NANOS = 3_000_000_000L;

    private final SessionNode.Effects effects;
    private final Map<String, SessionLink> links = new LinkedHashMap<>();
    private final Patience patience = new Patience(Duration.ofSeconds(5));

    /** By member, also after its link has been dropped. */
    private final Map<String, Long> generations = new HashMap<>();

    private Set<String> members = Set.of();
    private Set<String> silent = Set.of();
    private long ownTag;
    private long extraNanos;
    private long roundTripNanos;

    SessionView view;
    boolean isKeeper;
    boolean isHolder;

    /** Without this node. */
    List<String> holders = List.of();

    List<String> all = List.of();

    SessionPeers(String self, SessionNode.Effects effects) {
        this.effects = effects;
        view = SessionView.alone(self);
        ownTag = tagOf(self);
    }

    String self() {
        return view.self();
    }

    void setView(SessionView next) {
        if (!next.self().equals(view.self())) {
            links.clear();
            generations.clear();
        }
        view = next;
        ownTag = tagOf(next.self());
        isKeeper = next.keepers().contains(next.self());
        isHolder = next.holders().contains(next.self());
        holders = next.holders().stream()
                .filter(member -> !member.equals(next.self()))
                .toList();
        all = Stream.concat(next.keepers().stream(), next.others().stream())
                .filter(member -> !member.equals(next.self()))
                .toList();
        members = Set.copyOf(all);
        links.keySet().retainAll(members);
        if (generations.size() > 2 * members.size() + 1_000) {
            generations.keySet().retainAll(members);
        }
    }

    boolean has(String member) {
        return members.contains(member);
    }

    /** Links are made at their first use. */
    SessionLink link(String member, long nowNanos) {
        SessionLink link = links.get(member);
        if (link == null) {
            link = new SessionLink(member, nextGeneration(member), nowNanos);
            links.put(member, link);
        }
        return link;
    }

    private long nextGeneration(String member) {
        return generations.merge(member, tagOf(member) + 1, (last, _) -> last + 1);
    }

    /** The upper half of the generations of the links to that member. */
    private static long tagOf(String member) {
        return (Rendezvous.hash(member) >>> (Integer.SIZE + 1)) << Integer.SIZE;
    }

    /** A member that has not learned of a restart sends to the same address. Its numbers and answers mean nothing to the successor. */
    boolean isForAnother(SessionBatch batch) {
        long tag = (batch.generation() >>> Integer.SIZE) << Integer.SIZE;
        return tag != 0 && tag != ownTag;
    }

    void send(String member, SessionItem item, boolean awaited, long nowNanos) {
        if (has(member)) {
            link(member, nowNanos).add(item, awaited, nowNanos);
        }
    }

    void cancelCopies(int group) {
        links.values().forEach(link -> link.cancelCopy(group));
    }

    boolean replies(String member) {
        return has(member) && !silent.contains(member) && !view.unreachable().contains(member);
    }

    /** Whether it replies, and has not said that it lacks an owner. */
    boolean serves(String member, long nowNanos) {
        SessionLink link = links.get(member);
        return replies(member) && (link == null || nowNanos - link.unableUntilNanos >= 0);
    }

    void onAcknowledged(String member, long waitedNanos, long nowNanos) {
        if (waitedNanos > 0 && waitedNanos < MAX_LATE_NANOS) {
            patience.late(waitedNanos - roundTripNanos, nowNanos);
        }
        if (waitedNanos > 0 && silent.contains(member)) {
            findSilent(nowNanos);
        }
    }

    /** Whether a time is over that usually suffices. It grows with the distance, and while replies are slow. */
    boolean isOver(long waitedNanos, long usualNanos, int roundTrips) {
        long overdue = waitedNanos - usualNanos - roundTrips * roundTripNanos - extraNanos;
        return overdue >= 0 && effects.isMissed(overdue);
    }

    void findSilent(long nowNanos) {
        extraNanos = patience.extraNanos(nowNanos);
        roundTripNanos = effects.roundTripNanos();
        Set<String> found = new HashSet<>();
        links.forEach((member, link) -> {
            long waited = link.waitedNanos(nowNanos);
            if (silent.contains(member) ? waited > SILENT_NANOS + roundTripNanos : isOver(waited, SILENT_NANOS, 1)) {
                found.add(member);
            }
        });
        silent = found;
    }

    /** Returns the members whose items it has dropped. */
    List<String> dropFullQueues() {
        return links.values().stream()
                .filter(SessionLink::isFull)
                .map(link -> {
                    link.drop(nextGeneration(link.member));
                    return link.member;
                })
                .toList();
    }

    /** See {@link SessionLink#flush}. */
    long flush(SessionTables tables, long nowNanos) {
        long repeat = SILENT_NANOS / 2 + roundTripNanos + extraNanos / 4;
        long next = 0;
        for (SessionLink link : links.values()) {
            next = SessionNode.earlier(next, link.flush(self(), tables, effects::send, repeat, nowNanos));
        }
        return next;
    }
}
