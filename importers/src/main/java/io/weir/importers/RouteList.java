package io.weir.importers;

import static io.weir.importers.Draft.map;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Turns rules of which the first match wins into routes. Each further priority costs requests a lookup, so a route gets a
 * higher one only where Weir's own order would let a later rule win.
 */
final class RouteList {
    private final List<Leaf> leaves = new ArrayList<>();
    private final List<String> labels = new ArrayList<>();

    /** @param route without name and match */
    record Leaf(Requests requests, Map<String, Object> route, Statement origin) {
        static Leaf responding(Requests requests, Object status, Statement origin) {
            return new Leaf(requests, map("respond", map("status", status)), origin.taken());
        }

        static Leaf blocked(Requests requests, Statement origin, String why) {
            Map<String, Object> route = map();
            Draft.block(route);
            origin.impossible(why + "; " + Draft.BLOCKED);
            return new Leaf(requests, route, origin);
        }
    }

    /** Where Weir looks for a route. */
    private record Place(Optional<RequestTest> hosts, String path) {
        int hostOrder() {
            return hosts.map(test -> switch (test.kind()) {
                        case ONE_OF -> Integer.MAX_VALUE;
                        case WILDCARDS -> 1 + test.value().split("\\.", -1).length;
                        default -> 1;
                    })
                    .orElse(0);
        }

        int pathOrder() {
            return path.endsWith("/**") ? path.split("/", -1).length : Integer.MAX_VALUE;
        }

        /** Positive if Weir tries this one first, and 0 if the rank decides. */
        int order(Place other) {
            if (hostOrder() == 1 && other.hostOrder() == 1 && !hosts.equals(other.hosts)) {
                return -1;
            }
            return Comparator.comparingInt(Place::hostOrder)
                    .thenComparingInt(Place::pathOrder)
                    .compare(this, other);
        }
    }

    void add(String label, List<Leaf> more) {
        leaves.addAll(more);
        more.forEach(_ -> labels.add(label));
    }

    /** @param listeners all for HTTP; a route for all of them names none */
    void write(Draft draft, List<String> listeners) {
        List<Place> places = leaves.stream()
                .map(leaf -> new Place(leaf.requests.hosts(), leaf.requests.pathPattern()))
                .toList();
        int[] priorities = new int[leaves.size()];
        int[] ranks = new int[leaves.size()];
        for (int i = leaves.size() - 1; i >= 0; i--) {
            List<Integer> ties = new ArrayList<>();
            for (int later = i + 1; later < leaves.size(); later++) {
                int order = places.get(i).order(places.get(later));
                int needed = priorities[later] + (order < 0 ? 1 : 0);
                boolean tied = order == 0 && places.get(i).path.equals(places.get(later).path);
                if ((needed > priorities[i] || tied) && leaves.get(i).requests.overlaps(leaves.get(later).requests)) {
                    priorities[i] = Math.max(priorities[i], needed);
                    if (tied) {
                        ties.add(later);
                    }
                }
            }
            for (int later : ties) {
                ranks[i] = priorities[later] == priorities[i] ? Math.max(ranks[i], ranks[later] + 1) : ranks[i];
            }
        }
        for (int i = 0; i < leaves.size(); i++) {
            Leaf leaf = leaves.get(i);
            Map<String, Object> match = map();
            leaf.requests.write(match);
            if (leaf.requests.values(RequestTest.LISTENERS).containsAll(listeners)) {
                match.remove("listeners");
            }
            match.remove("path", "/**");
            Map<String, Object> route = map(
                    "match",
                    match,
                    "priority",
                    priorities[i] == 0 ? "" : priorities[i],
                    "rank",
                    ranks[i] == 0 ? "" : ranks[i]);
            route.putAll(leaf.route);
            if (!leaf.requests.exact()) {
                Draft.block(route);
                if (!Draft.isBlocked(leaf.route)) {
                    leaf.origin.impossible("routes cannot test its condition; " + Draft.BLOCKED);
                }
            }
            draft.add("routes", labels.get(i) + places.get(i).path, leaf.origin, route);
        }
    }
}
