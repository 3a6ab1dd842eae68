package io.weir.node.limits.decide;

import java.util.Set;
import java.util.stream.Collectors;

/**
 * The members as one node sees them.
 *
 * @param all in any status; shares are sized by them
 * @param joined those that are no longer joining and may hold leases
 * @param serving those that are up or leaving
 * @param edges those without a vote
 * @param neighbours those in this node's zone, if it has one
 * @param ended those that were downed because their process is gone
 * @param departing whether this node is leaving or down
 */
public record LimitMembers(
        Set<String> all,
        Set<String> joined,
        Set<String> serving,
        Set<String> edges,
        Set<String> neighbours,
        Set<String> ended,
        boolean departing) {

    static final LimitMembers NONE =
            new LimitMembers(Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), false);

    /** The core nodes that are no longer joining. */
    Set<String> cores() {
        return joined.stream().filter(member -> !edges.contains(member)).collect(Collectors.toSet());
    }
}
