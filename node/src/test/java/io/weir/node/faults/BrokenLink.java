package io.weir.node.faults;

import io.weir.node.faults.Event.Status;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A period in which one link of a recovered cluster was broken, in one direction or both, and all core nodes ran.
 *
 * @param witness a core node that is no end of the link
 * @param outside the end that may be removed: an edge node, or the core node that the cluster has chosen. Both ends, if the link was
 *     repaired before that
 * @param end exclusive
 */
record BrokenLink(Set<Host> ends, Host witness, Set<Host> outside, long begin, long end) {
    static BrokenLink of(History history, Set<Host> ends, List<Host> cores, long begin, long end) {
        Host witness =
                cores.stream().filter(core -> !ends.contains(core)).findFirst().orElseThrow();
        BrokenLink undecided = new BrokenLink(ends, witness, ends, begin, end);
        return ends.stream()
                .filter(host -> !cores.contains(host))
                .findFirst()
                .or(() -> undecided.missedEnd(history))
                .map(host -> new BrokenLink(ends, witness, Set.of(host), begin, end))
                .orElse(undecided);
    }

    private Optional<Host> missedEnd(History history) {
        return statuses(history)
                .map(status -> ends.stream().filter(host -> !status.has(host)).toList())
                .filter(missed -> missed.size() == 1)
                .map(missed -> missed.getFirst())
                .reduce((_, later) -> later);
    }

    /** Those of the witness. */
    Stream<Status> statuses(History history) {
        return history.all(Status.class).stream()
                .filter(status -> status.host() == witness && status.status() == 200)
                .filter(status -> covers(status.at(), status.end()));
    }

    boolean covers(long from, long to) {
        return begin <= from && to < end;
    }

    /** Whether the cluster has had its time to adapt, and the link is still broken. */
    boolean isSettled(long from, long to) {
        return covers(from - Timeline.RECOVERY_MILLIS, to);
    }
}
