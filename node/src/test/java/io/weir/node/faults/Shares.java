package io.weir.node.faults;

import io.weir.node.faults.Event.Status;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Which nodes may admit a fallback share on top of a limit, which may admit nothing else, and how large a share is. */
final class Shares {
    /** By then, all that a node has leased before a cut has ended. */
    private static final long LEASES_END_MILLIS = 5_000;

    private final Timeline timeline;
    private final List<Status> statuses;

    Shares(History history, Timeline timeline) {
        this.timeline = timeline;
        statuses = history.all(Status.class);
    }

    boolean mayAddShare(Host host, long from, long to) {
        return !timeline.onMajoritySide(host, from, to) && !hasJoined(host, from, to);
    }

    /**
     * Whether the node is known to be a member again after the last repair. It had all members before the period and afterwards, and
     * another core node had it as a member.
     */
    boolean hasJoined(Host host, long from, long to) {
        long repaired = timeline.last(to, _ -> true);
        List<Host> cores = timeline.cores(from);
        return timeline.allConnected(repaired, to)
                && last(repaired, from, status -> status.host() == host)
                        .filter(Status::isReadyWithAllMembers)
                        .isPresent()
                && last(repaired, from, status -> status.host() != host && cores.contains(status.host()))
                        .filter(status -> status.has(host))
                        .isPresent()
                && statuses.stream()
                        .filter(status -> status.host() == host && status.end() > from)
                        .limit(1)
                        .allMatch(Status::isReadyWithAllMembers);
    }

    private Optional<Status> last(long from, long to, Predicate<Status> which) {
        return statuses.stream()
                .filter(status -> status.at() > from && status.end() <= to && which.test(status))
                .reduce((_, later) -> later);
    }

    /** Whether a cut has isolated the node for so long that it has only its share. Earlier faults could have changed the voters. */
    boolean hasOnlyItsShare(Host host, long from, long to) {
        boolean isolated = !timeline.sometime(from - LEASES_END_MILLIS, to, state -> !state.cutsOff(host));
        return isolated && members(host, to) == Host.ALL.size();
    }

    /** The least that {@code N} can be on this node. It lacks those that may have been removed before it lost the majority. */
    int members(Host host, long at) {
        long whole = timeline.lastRecovered(at);
        long cut = timeline.last(at, fault -> fault.kind().isCut());
        long known = Host.ALL.stream()
                .filter(other -> other == host
                        || !timeline.sometime(whole, at, state -> !state.runs(other))
                                && (cut <= whole || timeline.connected(other, whole, cut - 1)))
                .count();
        // A node that starts alone counts only the core nodes.
        return (int) (timeline.started(host, at) > whole ? Math.min(known, Host.CORES.size()) : known);
    }
}
