package io.weir.node.routing.decide;

import io.weir.config.change.Survivors;
import io.weir.config.model.Route.Match;
import io.weir.protocol.http.Captures;
import io.weir.protocol.http.RequestHead;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the most specific route of a request: by priority, by host ({@link HostTable}), then by path ({@link PathTree}), then by the
 * other conditions ({@link RouteCandidate}). Where those fail the next less specific path is tried, then the next less
 * specific host. Immutable; without regular expressions a match allocates nothing and takes well under a microsecond with 10,000 routes.
 */
public final class RouteTable {
    /** No route matches. */
    public static final int NONE = -1;

    private static final List<String> ANY_HOST = List.of(HostTable.ANY);

    /** So many routes may change before a table is made anew, however small it is. */
    private static final int MIN_CHANGES = 8;

    /** The highest first. */
    private final int[] priorities;

    /** One for each priority. */
    private final HostTable[] levels;

    /** By the index of the spec. The trees have slots in place of routes, so that they stay valid when routes get other numbers. */
    private final int[] slots;

    /** By slot. */
    private final int[] routes;

    private RouteTable(int[] priorities, HostTable[] levels, List<RouteSpec> specs, int[] slots, int slotCount) {
        this.priorities = priorities;
        this.levels = levels;
        this.slots = slots;
        routes = new int[slotCount];
        for (int i = 0; i < slots.length; i++) {
            routes[slots[i]] = specs.get(i).route();
        }
    }

    /** Of two equally specific routes the earlier wins; configuration validation rejects such pairs. */
    public static RouteTable of(List<RouteSpec> specs) {
        return of(specs, RouteRegexes.AS_WRITTEN);
    }

    /** @param reading under which path expressions also match other spellings, or {@link RouteRegexes#AS_WRITTEN} */
    static RouteTable of(List<RouteSpec> specs, int reading) {
        Map<Integer, Map<String, PathTree>> byPriority = new TreeMap<>(Comparator.reverseOrder());
        int[] slots = new int[specs.size()];
        for (int slot = 0; slot < slots.length; slot++) {
            slots[slot] = slot;
            Match match = specs.get(slot).match();
            RouteCandidate candidate = new RouteCandidate(specs.get(slot), slot, reading);
            Map<String, PathTree> byHost = byPriority.computeIfAbsent(match.priority(), _ -> new LinkedHashMap<>());
            for (String host : hosts(match)) {
                byHost.computeIfAbsent(key(host), _ -> new PathTree())
                        .leaf(match.path())
                        .add(candidate);
            }
        }
        byPriority.values().forEach(byHost -> byHost.values().forEach(tree -> tree.seal(IntUnaryOperator.identity())));
        return new RouteTable(
                byPriority.keySet().stream().mapToInt(Integer::intValue).toArray(),
                byPriority.values().stream().map(HostTable::of).toArray(HostTable[]::new),
                specs,
                slots,
                slots.length);
    }

    private static List<String> hosts(Match match) {
        return match.hosts().isEmpty() ? ANY_HOST : match.hosts();
    }

    private static String key(String host) {
        return host.startsWith(Match.REGEX) ? host : host.toLowerCase(Locale.ROOT);
    }

    /**
     * A table that finds what {@code of(specs)} finds, and shares with this one all that has not changed.
     *
     * @param before those of this table
     */
    public RouteTable after(List<RouteSpec> before, List<RouteSpec> specs) {
        // A selector of versions has the numbers of routes.
        int[] earlier = Survivors.indexes(before, specs, spec -> spec.versions() == null ? spec.match() : spec);
        int[] nextSlots = new int[specs.size()];
        List<Integer> added = new ArrayList<>();
        for (int i = 0; i < earlier.length; i++) {
            nextSlots[i] = earlier[i] == Survivors.NEW ? routes.length + added.size() : slots[earlier[i]];
            if (earlier[i] == Survivors.NEW) {
                added.add(i);
            }
        }
        int slotCount = routes.length + added.size();
        // A removed route leaves its slot and the nodes of its path behind.
        int unused = slotCount - specs.size();
        if (added.size() + unused > specs.size() / 4 + MIN_CHANGES) {
            return of(specs);
        }
        int[] positions = new int[slotCount];
        Arrays.fill(positions, NONE);
        for (int i = 0; i < nextSlots.length; i++) {
            positions[nextSlots[i]] = i;
        }
        Draft draft = new Draft();
        for (int i = 0; i < slots.length; i++) {
            if (positions[slots[i]] == NONE) {
                draft.open(before.get(i).match());
            }
        }
        for (int i : added) {
            RouteCandidate candidate = new RouteCandidate(specs.get(i), nextSlots[i], RouteRegexes.AS_WRITTEN);
            draft.open(specs.get(i).match()).forEach(leaf -> leaf.add(candidate));
        }
        return draft.isPossible
                ? new RouteTable(priorities, draft.seal(slot -> positions[slot]), specs, nextSlots, slotCount)
                : of(specs);
    }

    /** The copies of the trees that a change touches. */
    private final class Draft {
        private final Map<Integer, Map<String, PathTree>> byLevel = new HashMap<>();

        /** Not for a new priority, nor for an expression for hosts, whose order is that of their first routes. */
        boolean isPossible = true;

        /** Returns the leaves of a route. */
        List<PathTree.Leaf> open(Match match) {
            int level = IntStream.range(0, priorities.length)
                    .filter(i -> priorities[i] == match.priority())
                    .findFirst()
                    .orElse(NONE);
            isPossible &= level != NONE && match.hosts().stream().noneMatch(host -> host.startsWith(Match.REGEX));
            if (!isPossible) {
                return List.of();
            }
            Map<String, PathTree> byHost = byLevel.computeIfAbsent(level, _ -> new HashMap<>());
            return hosts(match).stream()
                    .map(host -> byHost.computeIfAbsent(key(host), levels[level]::copyOfPaths)
                            .leaf(match.path()))
                    .toList();
        }

        HostTable[] seal(IntUnaryOperator positions) {
            HostTable[] next = levels.clone();
            byLevel.forEach((level, byHost) -> {
                byHost.values().forEach(tree -> tree.seal(positions));
                next[level] = levels[level].with(byHost);
            });
            return next;
        }
    }

    /** The route, or {@link #NONE}. {@code captures} then holds the path parameters or the allowed methods. */
    public int match(RequestHead head, Captures captures) {
        return match(head.buffer(), head.pathStart(), head.pathEnd(), head, captures);
    }

    /** Matches as if {@code path[start, end)} were the request path. */
    int match(byte[] path, int start, int end, RequestHead head, Captures captures) {
        captures.clear();
        for (HostTable hosts : levels) {
            HostTable.Entry host = hosts.first(head.buffer(), head.hostStart(), head.hostEnd());
            while (host != null) {
                int found = host.accepts(head) ? host.paths().match(path, start, end, head, captures) : NONE;
                if (found != NONE) {
                    return found >= 0 ? routes[found] : mirror(found);
                }
                host = host.next();
            }
        }
        return NONE;
    }

    /** Turns the route of a version into a negative number, which no slot has, and back. {@link #NONE} stays. */
    static int mirror(int route) {
        return -2 - route;
    }

    /** Names of the parameters of a path pattern, in order. */
    public static List<String> parameterNames(String path) {
        if (path.indexOf("/{") < 0) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        for (int open = path.indexOf("/{"); open >= 0; open = path.indexOf("/{", open + 1)) {
            names.add(path.substring(open + 2, path.indexOf('}', open)));
        }
        return List.copyOf(names);
    }

    /**
     * One input of a {@link RouteTable}.
     *
     * @param route the non-negative match result; ignored if there are versions
     * @param versions selects the route by requested version; null to always use {@code route}
     */
    public record RouteSpec(
            Match match, int route, @Nullable VersionSelector versions) {
        public static RouteSpec of(Match match, int route) {
            return new RouteSpec(match, route, null);
        }
    }

    /** Selects among the routes that share a path. */
    interface RouteSelector {
        /** For the path from {@code head.pathStart()} to {@code end}: a slot, the {@link #mirror} of a route, or {@link RouteTable#NONE}. Allowed methods are recorded in {@code captures}. */
        int choose(byte[] path, int end, RequestHead head, Captures captures);
    }
}
