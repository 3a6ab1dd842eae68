package io.weir.node.cache;

import java.util.Arrays;
import java.util.Collection;

/**
 * Below which version no node may give a resource any more: what the answers to purges have promised. A purge that a node has
 * missed holds there as well once the node has started anew. Thread-safe.
 */
final class PurgePromises {
    private final int[] promised;
    private final int[][] floors;
    private final State[] states;

    /** Of a node. */
    enum State {
        /** Nothing that is asked of it may fail. */
        WELL,
        ENDING,
        GONE,
        STARTING
    }

    PurgePromises(int nodes, int resources) {
        promised = new int[resources];
        floors = new int[nodes][resources];
        states = new State[nodes];
        Arrays.fill(states, State.WELL);
    }

    synchronized State state(int node) {
        return states[node];
    }

    synchronized void is(int node, State now) {
        states[node] = now;
        if (now == State.STARTING) {
            floors[node] = promised.clone();
        }
    }

    synchronized boolean allAreWell() {
        return Arrays.stream(states).allMatch(state -> state == State.WELL);
    }

    /** @param missing nodes of which the answer says that they have not heard of it */
    synchronized void purged(Collection<Integer> resources, int version, Collection<Integer> missing) {
        for (int resource : resources) {
            promised[resource] = version;
            for (int node = 0; node < floors.length; node++) {
                if (!missing.contains(node) || states[node] == State.GONE) {
                    floors[node][resource] = version;
                }
            }
        }
    }

    synchronized int floor(int node, int resource) {
        return floors[node][resource];
    }
}
