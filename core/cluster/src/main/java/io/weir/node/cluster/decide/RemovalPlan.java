package io.weir.node.cluster.decide;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes core nodes that may still reach a majority, by an entry in the log. Each end of a broken link could otherwise remove the other.
 * An entry is written only while no member has one, so all nodes remove the same end. The member is first <em>fenced</em>, which ends its
 * part in the limits as a complete cut would, and then downed.
 *
 * <p>There is one for each actor system. Members are named by their ids, and times are nanoseconds. Not thread-safe.
 */
public final class RemovalPlan {
    /** Has an entry for each such member. Its text is the member that has written it. */
    public static final String SET = "removed";

    /** The longest time between two calls of {@link #observe} while it {@link #isBusy}. */
    public static final Duration TICK = Duration.ofMillis(250);

    /** The limits assume that a member is not removed sooner after its last contact with a majority. */
    public static final Duration FENCE = Duration.ofSeconds(4);

    /** Long after the last write that was proposed for the former members. */
    public static final Duration EXPIRY = Duration.ofMinutes(10);

    /** Also the pause before it is repeated. A write that is no longer wanted must not take effect much later. */
    public static final Duration WRITE_TIMEOUT = Duration.ofSeconds(2);

    /** As for a crash. A request that waits for an owner at the other end must get the next one in time. */
    private static final long STABLE_NANOS = Duration.ofSeconds(2).toNanos();

    /** Under overload, or if only one end reports the link, a node is more likely to be slow. */
    private static final long PATIENT_NANOS = Duration.ofSeconds(30).toNanos();

    /**
     * @param upNumber higher for a younger member
     * @param up false while it joins
     * @param misses the members that it reports as unreachable
     */
    public record Node(String id, int upNumber, boolean up, Set<String> misses) {}

    /** @param mutual whether both ends report it */
    public record Link(Node one, Node other, boolean mutual) {
        private Stream<Node> ends() {
            return Stream.of(one, other);
        }
    }

    /**
     * @param members the core nodes that are not down
     * @param leader of the log; empty while this node hears none, or must not write entries yet
     * @param overloaded whether missing heartbeats may be caused by overload
     */
    public record View(String self, List<Node> members, Optional<String> leader, boolean overloaded) {
        /** Those between members that run. The reports of a member outlast its crash. */
        public List<Link> brokenLinks() {
            List<Node> running = members.stream().filter(node -> !isLost(node)).toList();
            List<Link> links = new ArrayList<>();
            for (int i = 0; i < running.size(); i++) {
                Node one = running.get(i);
                for (Node other : running.subList(i + 1, running.size())) {
                    boolean there = one.misses.contains(other.id);
                    boolean back = other.misses.contains(one.id);
                    if (there || back) {
                        links.add(new Link(one, other, there && back));
                    }
                }
            }
            return links;
        }

        /** Whether this node reports it, and so do all that are up and that this node reaches. */
        private boolean isLost(Node node) {
            Set<String> missed = find(self).map(Node::misses).orElse(Set.of());
            return missed.contains(node.id)
                    && members.stream()
                            .filter(witness -> witness.up && !missed.contains(witness.id))
                            .allMatch(witness -> witness.misses.contains(node.id));
        }

        private Optional<Node> find(String id) {
            return members.stream().filter(node -> node.id.equals(id)).findFirst();
        }
    }

    public interface Effects {
        /**
         * Tries for {@link #WRITE_TIMEOUT}. An empty text stands for no entry.
         *
         * @param expected the texts that the entries must have before
         */
        void write(Map<String, String> expected, Map<String, String> texts);

        /** Sets the members that are fenced. */
        void fence(Set<String> ids);

        void down(String id);
    }

    private final Effects effects;

    /** When this node first had each entry. */
    private final Map<String, Long> knownSince = new HashMap<>();

    private final Map<String, Long> fencedSince = new HashMap<>();
    private Map<String, String> entries = Map.of();
    private View view = new View("", List.of(), Optional.empty(), false);
    private List<Link> broken = List.of();
    private long brokenSince;
    private long nextWrite;

    public RemovalPlan(Effects effects, long now) {
        this.effects = effects;
        nextWrite = now;
    }

    /** The end to remove: never the leader, then the one with most broken links, then the younger. */
    public static Optional<String> endToRemove(List<Link> links, String leader) {
        Map<Node, Long> counts =
                links.stream().flatMap(Link::ends).collect(Collectors.groupingBy(end -> end, Collectors.counting()));
        return counts.keySet().stream()
                .filter(end -> !end.id.equals(leader))
                .max(Comparator.comparing((Node end) -> counts.getOrDefault(end, 0L))
                        .thenComparingInt(Node::upNumber)
                        .thenComparing(Node::id))
                .map(Node::id);
    }

    /**
     * Call after each change of the arguments, and {@link #EXPIRY} after a change of the entries.
     *
     * @param stored the entries of the {@link #SET}
     */
    public void observe(View current, Map<String, String> stored, long now) {
        view = current;
        entries = stored;
        follow(now);
        List<Link> links = view.brokenLinks();
        List<Link> mutual = links.stream().filter(Link::mutual).toList();
        List<Link> next = mutual.isEmpty() ? links : mutual;
        brokenSince = next.equals(broken) ? brokenSince : now;
        broken = next;
        if (now - brokenSince >= (mutual.isEmpty() || view.overloaded ? PATIENT_NANOS : STABLE_NANOS)) {
            view.leader.flatMap(leader -> endToRemove(broken, leader)).ifPresent(end -> propose(List.of(end), now));
        }
        expire(now);
    }

    /** A node that was removed without knowing it can still write. Its entries count only where it is a member. */
    private void follow(long now) {
        Set<String> before = Set.copyOf(fencedSince.keySet());
        entries.forEach((id, writer) -> {
            if (view.find(id).isPresent() && view.find(writer).isPresent()) {
                fencedSince.putIfAbsent(id, now);
            }
        });
        fencedSince.keySet().retainAll(entries.keySet());
        if (!before.equals(fencedSince.keySet())) {
            effects.fence(Set.copyOf(fencedSince.keySet()));
        }
        pending()
                .filter(id -> now - fencedSince.getOrDefault(id, now) >= FENCE.toNanos())
                .forEach(effects::down);
    }

    /** The members that are fenced, and not down yet. */
    private Stream<String> pending() {
        return view.members.stream().map(Node::id).filter(fencedSince::containsKey);
    }

    /** Asks the log to remove these members, unless another removal comes first. Call again for as long as they are to be removed. */
    public void propose(Collection<String> ids, long now) {
        if (now - nextWrite >= 0
                && view.find(view.self).filter(Node::up).isPresent()
                && pending().findAny().isEmpty()) {
            nextWrite = now + WRITE_TIMEOUT.toNanos();
            effects.write(
                    view.members.stream()
                            .collect(Collectors.toMap(Node::id, node -> entries.getOrDefault(node.id, ""))),
                    ids.stream().collect(Collectors.toMap(id -> id, _ -> view.self)));
        }
    }

    /** An entry whose deletion fails is deleted by another node, or with the next one that expires. */
    private void expire(long now) {
        knownSince.keySet().retainAll(entries.keySet());
        entries.keySet().forEach(id -> knownSince.putIfAbsent(id, now));
        List<String> expired = entries.keySet().stream()
                .filter(id -> now - knownSince.getOrDefault(id, now) >= EXPIRY.toNanos())
                .toList();
        if (!expired.isEmpty() && now - nextWrite >= 0) {
            nextWrite = now + WRITE_TIMEOUT.toNanos();
            effects.write(Map.of(), expired.stream().collect(Collectors.toMap(id -> id, _ -> "")));
        }
    }

    /** Whether it waits for a link to recover, or for the end of a fence. */
    public boolean isBusy() {
        return !broken.isEmpty() || pending().findAny().isPresent();
    }
}
