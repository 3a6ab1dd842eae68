package io.weir.node.routing.decide;

import io.weir.config.model.Route.Match;
import io.weir.node.routing.decide.RouteTable.RouteSpec;
import io.weir.protocol.http.Captures;
import io.weir.protocol.http.RequestHead;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Prevents policy bypass through alternative path spellings. A backend may treat {@code /app/ADMIN/x} or {@code
 * /app/admin%2Fx} as {@code /app/admin/x}, while the route table matches {@code /app/**}. So the path is also looked up
 * under each backend interpretation ({@link PathInterpretation}). If that finds a route with additional guards, the stricter
 * route handles the request. If neither has all the other's guards, the path is ambiguous.
 *
 * <p>A route whose pattern spells out the path takes precedence over patterns that a backend would consider equivalent.
 * Immutable. A lower-case path without escapes, parameters or a trailing slash costs one scan, unless patterns contain
 * those.
 */
public final class PathGuards {
    /** It is unclear which route's policies apply. */
    public static final int AMBIGUOUS = -2;

    /** The lookup budget per request, in bytes. A path that exceeds it is treated as ambiguous. */
    private static final int MAX_WORK = 32 * 1024;

    private final RouteTable table;
    private final GuardedRoute[] routes;
    /** Routes for which another path interpretation can matter. */
    private final BitSet guarded = new BitSet();
    /** The subset for which it can matter even if the path has no cues. */
    private final BitSet always = new BitSet();
    /** {@link PathInterpretation#cues} of all patterns. */
    private final int patternCues;
    /** By route, of those that have any. */
    private final Map<Integer, PathExclusions> exclusions = new HashMap<>();

    private final BitSet excluding = new BitSet();
    /** Keyed by the interpretation bits that change patterns. */
    private final Map<Integer, Forms> forms = new HashMap<>();

    /**
     * A route table of normalized patterns.
     *
     * @param ties sets of routes whose patterns became equal; the table returns set {@code i} as the route count plus
     *     {@code i}
     * @param contenders by host, so that thousands of hosts do not slow each other; the key is empty for those with a pattern or no host
     */
    private record Forms(RouteTable table, List<BitSet> ties, Map<String, List<Contender>> contenders) {}

    /**
     * A route that is looked up by itself. An expression has no normal form, so in a common table it could hide a stricter
     * route under one spelling although it does not match the spelling that the stricter route was written for.
     *
     * @param written matches as configured
     * @param lenient matches normal forms
     */
    private record Contender(int[] routes, RouteTable written, RouteTable lenient) {}

    private PathGuards(RouteTable table, List<RouteSpec> specs, List<GuardedRoute> routes) {
        this.table = table;
        this.routes = routes.toArray(GuardedRoute[]::new);
        patternCues = specs.stream()
                .mapToInt(spec -> PathInterpretation.cues(spec.match()))
                .reduce(0, (a, b) -> a | b);
        findExclusions(specs);
        markGuarded(specs);
        if (guarded.isEmpty()) {
            return;
        }
        if (patternCues != 0) {
            markAlways(specs);
        }
        int bits = patternCues & (PathInterpretation.COUNT - 1);
        for (int reading = bits; ; reading = (reading - 1) & bits) {
            forms.put(reading, patternCues == 0 ? new Forms(table, List.of(), Map.of()) : forms(specs, reading));
            if (reading == 0) {
                return;
            }
        }
    }

    /**
     * @param table built from {@code specs}
     * @param routes indexed by route number
     */
    public static PathGuards of(RouteTable table, List<RouteSpec> specs, List<GuardedRoute> routes) {
        return new PathGuards(table, specs, routes);
    }

    private void findExclusions(List<RouteSpec> specs) {
        Map<List<?>, PathExclusions> shared = new HashMap<>();
        for (RouteSpec spec : specs) {
            if (PathExclusions.applyTo(spec.match()) && routes[spec.route()].hasBackend()) {
                // A route for /a/** without /a asks for the slash on purpose.
                List<Match> not = spec.match().extras().not().stream()
                        .filter(one -> !spec.match().path().equals(one.path() + "/**"))
                        .toList();
                int reading = routes[spec.route()].reading();
                exclusions.put(
                        spec.route(),
                        shared.computeIfAbsent(List.of(not, reading), _ -> new PathExclusions(not, reading)));
                excluding.set(spec.route());
            }
        }
    }

    private void markGuarded(List<RouteSpec> specs) {
        Set<String> guards = new HashSet<>();
        Set<String> opens = new HashSet<>(routes.length == 0 ? Set.of() : routes[0].opens());
        Set<GuardedRoute> distinct = Collections.newSetFromMap(new IdentityHashMap<>());
        Collections.addAll(distinct, routes);
        for (GuardedRoute route : distinct) {
            guards.addAll(route.guards());
            opens.retainAll(route.opens());
        }
        GuardedRoute strictest = GuardedRoute.local(guards, opens);
        boolean anyNeedsNaming = distinct.stream().anyMatch(GuardedRoute::needsNaming);
        distinct.removeIf(route -> !route.hasBackend()
                || strictest.isNoStricterThan(route)
                        && (!anyNeedsNaming || route.naming().isEmpty()));
        if (distinct.isEmpty()) {
            return;
        }
        boolean oneHost =
                specs.stream().map(spec -> spec.match().hosts()).distinct().count() == 1;
        int highest =
                specs.stream().mapToInt(spec -> spec.match().priority()).max().orElse(0);
        for (RouteSpec spec : specs) {
            if (spec.match().priority() < highest || !isAlone(spec.match(), oneHost)) {
                routesOf(spec).filter(route -> distinct.contains(routes[route])).forEach(guarded::set);
            }
        }
    }

    /**
     * Whether it matches a single path on hosts where no other pattern takes precedence, so that no interpretation
     * finds another route.
     */
    private static boolean isAlone(Match match, boolean oneHost) {
        boolean first = oneHost
                || !match.possibleHosts().isEmpty() && match.hosts().stream().noneMatch(host -> host.startsWith("*"));
        boolean one = !match.path().endsWith("/**") && match.path().indexOf('{') < 0;
        return first
                && one
                && (PathInterpretation.cues(match.path()) & PathInterpretation.ESCAPE) == 0
                && match.path().indexOf(';') < 0;
    }

    /** Marks routes whose paths a backend could equate with a pattern containing upper case, escapes or the like. */
    private void markAlways(List<RouteSpec> specs) {
        TreeMap<String, Set<GuardedRoute>> unusual = new TreeMap<>();
        for (RouteSpec spec : specs) {
            if (PathInterpretation.cues(spec.match()) != 0) {
                for (int route : routesOf(spec).toArray()) {
                    unusual.computeIfAbsent(beginning(spec), _ -> new HashSet<>())
                            .add(routes[route]);
                }
            }
        }
        for (RouteSpec spec : specs) {
            String beginning = beginning(spec);
            for (int route : routesOf(spec).toArray()) {
                if (guarded.get(route) && !always.get(route)) {
                    always.set(route, meets(routes[route], beginning, unusual));
                }
            }
        }
    }

    private static boolean meets(
            GuardedRoute route, String beginning, NavigableMap<String, Set<GuardedRoute>> unusual) {
        for (int i = 0; i < beginning.length(); i++) {
            if (isStricter(unusual.getOrDefault(beginning.substring(0, i), Set.of()), route)) {
                return true;
            }
        }
        return unusual.subMap(beginning, beginning + Character.MAX_VALUE).values().stream()
                .anyMatch(others -> isStricter(others, route));
    }

    private static boolean isStricter(Set<GuardedRoute> others, GuardedRoute route) {
        return others.stream().anyMatch(other -> other.isStricterThan(route));
    }

    /** The pattern's literal prefix under the most lenient interpretation. */
    static String beginning(RouteSpec spec) {
        String form = PathInterpretation.normalize(spec.match().path(), PathInterpretation.COUNT - 1);
        int end = form.endsWith("/**") ? form.length() - 3 : form.length();
        int parameter = form.indexOf("/{");
        return form.substring(0, parameter < 0 ? end : parameter);
    }

    private Forms forms(List<RouteSpec> specs, int reading) {
        Map<String, List<RouteSpec>> byPlace = new LinkedHashMap<>();
        Map<String, Set<String>> patterns = new HashMap<>();
        for (RouteSpec spec : specs) {
            Match match = spec.match();
            String form = PathInterpretation.normalize(match.path(), reading);
            for (String host : match.hosts().isEmpty() ? List.of("") : match.hosts()) {
                Match there = match.at(host.isEmpty() ? List.of() : List.of(host), form);
                String place =
                        host.toLowerCase(Locale.ROOT) + (match.pathRegex().isPresent() ? match.pathText() : form);
                byPlace.computeIfAbsent(place, _ -> new ArrayList<>())
                        .add(new RouteSpec(there, spec.route(), spec.versions()));
                patterns.computeIfAbsent(place, _ -> new HashSet<>()).add(PathInterpretation.unnamed(match.path()));
            }
        }
        List<RouteSpec> all = new ArrayList<>();
        List<BitSet> ties = new ArrayList<>();
        for (Map.Entry<String, List<RouteSpec>> place : byPlace.entrySet()) {
            List<RouteSpec> together = place.getValue();
            BitSet tied = new BitSet();
            together.forEach(spec -> routesOf(spec).forEach(tied::set));
            if (patterns.getOrDefault(place.getKey(), Set.of()).size() == 1 || haveSameGuards(tied)) {
                all.addAll(together);
                continue;
            }
            ties.add(tied);
            int tie = routes.length + ties.size() - 1;
            together.forEach(spec -> all.add(RouteSpec.of(spec.match(), tie)));
        }
        return new Forms(RouteTable.of(all), ties, contenders(specs, reading));
    }

    /** The routes with an expression, and those with an unusual spelling that an expression outranks. */
    private static Map<String, List<Contender>> contenders(List<RouteSpec> specs, int reading) {
        int highest = specs.stream()
                .map(RouteSpec::match)
                .filter(match -> match.pathRegex().isPresent())
                .mapToInt(Match::priority)
                .max()
                .orElse(Integer.MIN_VALUE);
        Map<String, List<Contender>> contenders = new HashMap<>();
        for (RouteSpec spec : specs) {
            Match match = spec.match();
            if (isAboutSpelling(match)) {
                continue;
            }
            if (match.pathRegex().isPresent() || match.priority() < highest && PathInterpretation.cues(match) != 0) {
                Match form = match.at(match.hosts(), PathInterpretation.normalize(match.path(), reading));
                Contender contender = new Contender(
                        routesOf(spec).toArray(),
                        RouteTable.of(List.of(spec)),
                        RouteTable.of(List.of(new RouteSpec(form, spec.route(), spec.versions())), reading));
                boolean exact = !match.possibleHosts().isEmpty()
                        && match.hosts().stream().noneMatch(host -> host.startsWith("*"));
                for (String host : exact ? match.hosts() : List.of("")) {
                    contenders
                            .computeIfAbsent(host.toLowerCase(Locale.ROOT), _ -> new ArrayList<>())
                            .add(contender);
                }
            }
        }
        return contenders;
    }

    /** Whether an expression selects upper case or trailing slashes as such. Its other spellings would be all paths. */
    static boolean isAboutSpelling(Match match) {
        return match.pathRegex()
                .filter(regex -> !regex.matcher("/qx/zj").find()
                        && (regex.matcher("/qx/zj/").find()
                                || regex.matcher("/QX/ZJ").find()))
                .isPresent();
    }

    /** The table of a stricter contender that matches the normal form but not the request as written, or null. */
    private @Nullable RouteTable contender(Forms read, int route, byte[] path, int end, RequestHead head) {
        if (read.contenders().isEmpty()) {
            return null;
        }
        String host = head.text(head.hostStart(), head.hostEnd()).toLowerCase(Locale.ROOT);
        RouteTable ofHost = contender(read.contenders().getOrDefault(host, List.of()), route, path, end, head);
        return ofHost != null
                ? ofHost
                : contender(read.contenders().getOrDefault("", List.of()), route, path, end, head);
    }

    private @Nullable RouteTable contender(List<Contender> all, int route, byte[] path, int end, RequestHead head) {
        for (int i = 0; i < all.size(); i++) {
            Contender one = all.get(i);
            if (one.routes.length == 1 && !isStricter(one.routes[0], route)) {
                continue;
            }
            int other = one.lenient.match(path, head.pathStart(), end, head, NoCaptures.NOTED);
            if (isStricter(other, route) && one.written.match(head, NoCaptures.NOTED) == RouteTable.NONE) {
                return one.lenient;
            }
        }
        return null;
    }

    private boolean isStricter(int other, int route) {
        return other != route && other >= 0 && other < routes.length && routes[other].isStricterThan(routes[route]);
    }

    private boolean haveSameGuards(BitSet some) {
        return some.stream()
                        .mapToObj(route -> GuardedRoute.local(routes[route].guards(), routes[route].opens()))
                        .distinct()
                        .count()
                == 1;
    }

    /**
     * Returns {@code written}, a stricter route, or {@link #AMBIGUOUS}.
     *
     * @param written the route that the table matched
     * @param captures from that match; updated if another route is returned
     */
    public int check(int written, RequestHead head, Captures captures) {
        int route = strictest(written, head, captures);
        return route >= 0
                        && excluding.get(route)
                        && Objects.requireNonNull(exclusions.get(route)).mayInclude(head)
                ? AMBIGUOUS
                : route;
    }

    /**
     * Tests the routes that the request would have with another path: as it is written, and as the backend of {@code route} may read it.
     *
     * @param path percent-encoded, and without dot segments
     */
    public boolean anyRouteOf(String path, int route, RequestHead head, IntPredicate wanted) {
        int start = head.pathStart();
        byte[] written = (" ".repeat(start) + path).getBytes(StandardCharsets.ISO_8859_1);
        int found = table.match(written, start, written.length, head, NoCaptures.NOTED);
        if (found >= 0 && wanted.test(found)) {
            return true;
        }
        int reading = routes[route].reading();
        Forms read = forms.get(reading & patternCues);
        if (read == null) {
            return false;
        }
        byte[] form = PathInterpretation.normalize(
                written, start, written.length, reading & ~PathInterpretation.TRAILING_SLASH);
        int other = read.table().match(form, start, form.length, head, NoCaptures.NOTED);
        return other >= routes.length
                ? read.ties().get(other - routes.length).stream().anyMatch(wanted)
                : other >= 0 && wanted.test(other);
    }

    static boolean isTooMuchWork(RequestHead head, int bits) {
        return (long) (head.pathEnd() - head.pathStart()) << Integer.bitCount(bits) > MAX_WORK;
    }

    private int strictest(int written, RequestHead head, Captures captures) {
        if (!guarded.get(written)) {
            return written;
        }
        int cues = PathInterpretation.cues(head.buffer(), head.pathStart(), head.pathEnd());
        if (cues == 0 && !always.get(written)) {
            return written;
        }
        int route = written;
        while (true) {
            int stricter = stricter(route, written, cues, head, captures);
            if (stricter == route || stricter == AMBIGUOUS || !routes[stricter].hasBackend()) {
                return stricter;
            }
            route = stricter; // terminates, since the guards strictly increase
        }
    }

    /** A strictly more guarded route, {@code route} if no interpretation requires one, or {@link #AMBIGUOUS}. */
    private int stricter(int route, int written, int cues, RequestHead head, Captures captures) {
        int start = head.pathStart();
        int end = head.pathEnd();
        int bits = (cues | patternCues) & routes[route].reading();
        if (isTooMuchWork(head, bits)) {
            return AMBIGUOUS;
        }
        boolean escapes = ((cues | patternCues) & PathInterpretation.ESCAPE) != 0;
        for (int reading = bits; reading > 0 || escapes; reading = (reading - 1) & bits) {
            boolean same = !escapes && (cues & reading) == 0;
            byte[] path = same ? head.buffer() : PathInterpretation.normalize(head.buffer(), start, end, reading);
            int pathEnd = same ? end : path.length;
            Forms read = Objects.requireNonNull(forms.get(reading & patternCues));
            int other = read.table().match(path, start, pathEnd, head, NoCaptures.NOTED);
            if (other >= routes.length
                    && !read.ties().get(other - routes.length).get(written)) {
                return AMBIGUOUS;
            }
            RouteTable table = other != written && isStricter(other, route)
                    ? read.table()
                    : contender(read, route, path, pathEnd, head);
            if (table != null) {
                other = table.match(path, start, pathEnd, head, captures);
                boolean inPlace = (cues & ~(PathInterpretation.CASE | PathInterpretation.TRAILING_SLASH)) == 0;
                if (!inPlace || !routes[route].isNoStricterThan(routes[other])) {
                    return AMBIGUOUS;
                }
                return other;
            }
            if (reading == 0) {
                break;
            }
        }
        return route;
    }

    static IntStream routesOf(RouteSpec spec) {
        return spec.versions() == null
                ? IntStream.of(spec.route())
                : spec.versions().routes();
    }

    /** Discards captures. */
    enum NoCaptures implements Captures {
        NOTED;

        @Override
        public void clear() {}

        @Override
        public int parameters() {
            return 0;
        }

        @Override
        public void truncate(int count) {}

        @Override
        public void addParameter(int start, int end) {}

        @Override
        public void rest(int start) {}

        @Override
        public void groups(Map<String, String> values) {}

        @Override
        public void allow(int methodBits) {}
    }
}
