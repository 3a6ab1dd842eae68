package io.weir.node.cluster.decide;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes that may have counted requests, but cannot be called for a report: they were removed while their process ran, and have not
 * returned. A closed port does not end an absence, because a core node closes it to join again, and a stopped one has the counts on its
 * disk. Not thread-safe.
 */
public final class Absences {
    public static final long FOR_GOOD = Long.MAX_VALUE;

    /** A node remembers a removal until the log has it. */
    static final long NOTED_MILLIS = 60_000;

    private final Map<String, Absence> noted = new HashMap<>();
    private final Map<String, Absence> logged = new HashMap<>();
    private Map<String, Watched> watched = Map.of();

    public enum State {
        JOINING,
        PRESENT,
        UNREACHABLE,
        DOWN,
        /** It has handed over its counts. */
        EXITING
    }

    /** @param ended its port refuses connections */
    public record Node(String id, String name, boolean core, State state, boolean ended) {}

    /** @param crashed its process had ended before it was declared down. A node that is down ends its actor system itself */
    public record Lost(Node node, boolean crashed) {}

    public record Absence(String name, long untilMillis) {}

    private record Watched(Node node, boolean served, boolean crashed) {}

    /**
     * Returns the members that are gone since the last call, and had not left in order.
     *
     * @param witnessed false if this node cannot tell, because it was cut off itself
     */
    public List<Lost> onMembers(List<Node> members, boolean witnessed, long nowMillis) {
        Map<String, Watched> next = new HashMap<>();
        for (Node node : members) {
            Watched before = watched.getOrDefault(node.id, new Watched(node, node.state != State.JOINING, false));
            boolean served = before.served || node.state == State.PRESENT;
            boolean crashed = node.state == State.DOWN ? before.crashed : node.ended;
            next.put(node.id, new Watched(node, served, crashed));
        }
        List<Lost> lost = new ArrayList<>();
        watched.forEach((id, last) -> {
            boolean silent = last.crashed && last.node.state != State.EXITING
                    || last.node.state == State.UNREACHABLE
                    || last.node.state == State.DOWN;
            if (witnessed && !next.containsKey(id) && last.served && silent) {
                lost.add(new Lost(last.node, last.crashed));
                if (!last.crashed) {
                    noted.put(id, new Absence(last.node.name, nowMillis + NOTED_MILLIS));
                }
            }
        });
        watched = next;
        noted.keySet().removeAll(over(noted, nowMillis));
        return lost;
    }

    public void onLogged(String id, Absence absence) {
        logged.put(id, absence);
    }

    public void onDeleted(String id) {
        Absence gone = logged.remove(id);
        if (gone != null) {
            noted.remove(id);
        }
    }

    /** Sorted. Members that are down are included, since they are no longer called. */
    public List<String> names(long nowMillis) {
        Stream<String> down = watched.values().stream()
                .filter(member -> member.served && member.node.state == State.DOWN)
                .map(member -> member.node.name);
        Stream<String> removed = Stream.concat(noted.values().stream(), logged.values().stream())
                .filter(absence -> nowMillis < absence.untilMillis)
                .map(Absence::name);
        return Stream.concat(down, removed).distinct().sorted().toList();
    }

    /** The ids of the entries of the log whose node has returned, or whose time is over. */
    public List<String> obsolete(long nowMillis) {
        return over(logged, nowMillis);
    }

    private List<String> over(Map<String, Absence> absences, long nowMillis) {
        Set<String> present = watched.values().stream()
                .filter(member -> member.node.state == State.PRESENT)
                .map(member -> member.node.name)
                .collect(Collectors.toSet());
        return absences.entrySet().stream()
                .filter(entry -> nowMillis >= entry.getValue().untilMillis || present.contains(entry.getValue().name))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Forgets what this node has noted of a name. Returns the ids of its entries in the log. */
    public List<String> forget(String name) {
        noted.values().removeIf(absence -> absence.name.equals(name));
        return logged.entrySet().stream()
                .filter(entry -> entry.getValue().name.equals(name))
                .map(Map.Entry::getKey)
                .toList();
    }
}
