package io.weir.node.cluster.decide;

import static io.weir.node.cluster.decide.MissingNode.EDGE_LISTED;
import static io.weir.node.cluster.decide.MissingNode.FOR_GOOD;

import io.weir.config.model.HostPort;
import io.weir.node.cluster.decide.MissingNode.Gap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@link MissingNode}s that one node knows of, from its own view of the members and from the log. Not thread-safe. */
public final class MissingList {
    /** The log has brought the entry of a removed node by then. */
    private static final Duration CHANGES_NOTED = Duration.ofSeconds(10);

    private static final Duration COUNTS_NOTED = Duration.ofMinutes(1);

    /** An edge node is not expected back, and its replacement has another name. */
    private static final Duration EDGE_SHOWN = Duration.ofHours(1);

    private final Map<Key, Entry> entries = new HashMap<>();
    private Map<String, Watched> watched = Map.of();

    public enum State {
        JOINING,
        UP,
        DOWN,
        /** It has handed over its counts. */
        EXITING
    }

    /** @param ended its port refuses connections */
    public record Member(
            String id, String name, HostPort address, boolean core, State state, boolean reachable, boolean ended) {
        boolean isPresent() {
            return state == State.UP && reachable;
        }
    }

    /** @param crashed its process had ended before it was declared down. A node that is down ends its actor system itself */
    public record Lost(Member member, boolean crashed) {}

    private record Watched(Member member, boolean served, boolean crashed) {}

    private record Key(Gap gap, String key) {
        static Key of(MissingNode node) {
            return new Key(node.gap(), node.key());
        }
    }

    /** @param logged false for what this node has only seen itself */
    private record Entry(MissingNode node, boolean logged, long sinceNanos) {}

    /** A new member system has no members yet, which says nothing about them. */
    public void onNewMemberSystem() {
        watched = Map.of();
    }

    /**
     * Returns the members that are gone since the last call, and had not left in order.
     *
     * @param isCore whether this node is one
     * @param witnessed false if this node cannot tell how a member has gone, because it was cut off itself
     */
    public List<Lost> onMembers(List<Member> others, boolean isCore, boolean witnessed, long nowMillis) {
        Map<String, Watched> before = watched;
        watched = new HashMap<>();
        for (Member member : others) {
            Watched last = before.getOrDefault(member.id, new Watched(member, false, false));
            boolean served = last.served
                    || member.isPresent()
                    || !before.containsKey(member.id) && member.state != State.JOINING;
            watched.put(
                    member.id, new Watched(member, served, member.state == State.DOWN ? last.crashed : member.ended));
        }
        List<Lost> lost = new ArrayList<>();
        before.forEach((id, last) -> {
            if (!watched.containsKey(id)) {
                noteCutOff(last.member, isCore, nowMillis);
                if (witnessed && isLost(last)) {
                    lost.add(new Lost(last.member, last.crashed));
                    noteLost(last, nowMillis);
                }
            }
        });
        for (Member member : others) {
            Watched last = before.get(member.id);
            if (member.state != State.JOINING) {
                onServing(member, last == null || last.member.state == State.JOINING || !last.member.core);
            }
        }
        Set<String> present = presentNames();
        entries.values()
                .removeIf(entry -> !entry.logged
                        && entry.node.gap() != Gap.CHANGES
                        && (nowMillis >= entry.node.untilMillis() || present.contains(entry.node.name())));
        return lost;
    }

    private static boolean isLost(Watched last) {
        State state = last.member.state;
        return last.served
                && (state == State.DOWN
                        || state != State.EXITING && last.crashed
                        || state == State.UP && !last.member.reachable);
    }

    /** A member can be gone from the list before its entry or the event of its removal arrives. */
    private void noteCutOff(Member gone, boolean isCore, long nowMillis) {
        boolean amongCores = isCore && gone.core;
        if (!gone.reachable && (!amongCores || gone.state == State.DOWN)) {
            long until = amongCores ? FOR_GOOD : nowMillis + CHANGES_NOTED.toMillis();
            note(MissingNode.cutOff(gone.id, gone.name, gone.address, amongCores, nowMillis, until));
        }
    }

    private void noteLost(Watched last, long now) {
        Member gone = last.member;
        long shown = gone.core ? FOR_GOOD : now + EDGE_SHOWN.toMillis();
        note(new MissingNode(Gap.CAPACITY, gone.name, gone.name, Optional.empty(), gone.core, now, shown));
        if (!last.crashed) {
            note(absence(gone, now).until(now + COUNTS_NOTED.toMillis()));
        }
    }

    /** As the log has it. */
    public static MissingNode absence(Member gone, long nowMillis) {
        long until = gone.core ? FOR_GOOD : nowMillis + EDGE_LISTED.toMillis();
        return new MissingNode(Gap.COUNTS, gone.id, gone.name, Optional.empty(), gone.core, nowMillis, until);
    }

    /** A replacement may have another name. The lost node then is listed as a voter that is away. */
    private void onServing(Member member, boolean mayBeNewCore) {
        Entry own = entries.remove(new Key(Gap.CAPACITY, member.name));
        if (mayBeNewCore && member.core && (own == null || !own.node.core())) {
            all(Gap.CAPACITY).stream()
                    .filter(MissingNode::core)
                    .min(Comparator.comparingLong(MissingNode::sinceMillis))
                    .ifPresent(this::remove);
        }
    }

    /** What only this node has seen. */
    public void note(MissingNode node) {
        entries.putIfAbsent(Key.of(node), new Entry(node, false, 0));
    }

    public void onLogged(MissingNode node, long nowNanos) {
        entries.merge(
                Key.of(node),
                new Entry(node, true, nowNanos),
                (old, next) -> old.logged ? new Entry(node, true, old.sinceNanos) : next);
    }

    /** Returns what the entry had. */
    public Optional<MissingNode> onDeleted(Gap gap, String key) {
        return Optional.ofNullable(entries.remove(new Key(gap, key)))
                .filter(Entry::logged)
                .map(Entry::node);
    }

    public void remove(MissingNode node) {
        entries.remove(Key.of(node));
    }

    public boolean has(MissingNode node) {
        return entries.containsKey(Key.of(node));
    }

    /** Also those that have expired. */
    public List<MissingNode> all(Gap gap) {
        return entries.values().stream()
                .map(Entry::node)
                .filter(node -> node.gap() == gap)
                .toList();
    }

    /** The clock of the node that wrote the time may be behind. No change may count as complete for that, so it must also pass here. */
    public boolean isExpired(MissingNode node, long nowMillis, long nowNanos) {
        Entry entry = entries.get(Key.of(node));
        return nowMillis >= node.untilMillis()
                && (node.gap() != Gap.CHANGES
                        || entry == null
                        || !entry.logged
                        || nowNanos - entry.sinceNanos > EDGE_LISTED.toNanos());
    }

    /** The sorted names with {@link Gap#COUNTS}. Members that are down are included, since they are no longer called. */
    public List<String> absent(long nowMillis) {
        Stream<String> down = watched.values().stream()
                .filter(one -> one.served && one.member.state == State.DOWN)
                .map(one -> one.member.name);
        Stream<String> removed = all(Gap.COUNTS).stream()
                .filter(node -> nowMillis < node.untilMillis())
                .map(MissingNode::name);
        return Stream.concat(down, removed).distinct().sorted().toList();
    }

    /** Those with {@link Gap#COUNTS} that have returned, or whose time is over. */
    public List<MissingNode> noLongerAbsent(long nowMillis) {
        Set<String> present = presentNames();
        return all(Gap.COUNTS).stream()
                .filter(node -> nowMillis >= node.untilMillis() || present.contains(node.name()))
                .toList();
    }

    private Set<String> presentNames() {
        return watched.values().stream()
                .map(Watched::member)
                .filter(Member::isPresent)
                .map(Member::name)
                .collect(Collectors.toSet());
    }
}
