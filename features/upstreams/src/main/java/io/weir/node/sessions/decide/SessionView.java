package io.weir.node.sessions.decide;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The nodes that share sessions, by their ids as members.
 *
 * @param keepers hold all sessions and vote; in the same order on all nodes. The first one that replies takes a group without an owner
 * @param others have a cache
 * @param isolated whether this node must not count on a majority
 */
public record SessionView(
        String self, List<String> keepers, List<String> others, Set<String> unreachable, boolean isolated) {
    /** Other nodes make up for missing keepers, without a vote. */
    private static final int MIN_COPIES = 3;

    public static SessionView alone(String self) {
        return new SessionView(self, List.of(), List.of(), Set.of(), true);
    }

    int majority() {
        return keepers.size() / 2 + 1;
    }

    /** The nodes that get all sessions. */
    List<String> holders() {
        return Stream.concat(keepers.stream(), others.stream().limit(Math.max(0, MIN_COPIES - keepers.size())))
                .toList();
    }
}
