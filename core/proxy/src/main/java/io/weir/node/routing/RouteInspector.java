package io.weir.node.routing;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Match;
import io.weir.config.parse.ConfigText;
import io.weir.node.routing.decide.RouteTable;
import io.weir.node.routing.decide.RouteTable.RouteSpec;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.Snapshot;
import io.weir.policy.api.Filter;
import io.weir.policy.api.RouteMatch;
import io.weir.protocol.admin.ExplainReport;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Tells why routes do not match a request, and which policy a filter belongs to. Immutable; too slow for the request path. */
public final class RouteInspector {
    private static final int MAX_CANDIDATES = 20;
    private static final int MAX_EXAMINED = 2_000;
    private static final int MAX_HEADERS = 8;

    private static final Match ANY = new Match(List.of(), "/**", List.of(), List.of(), List.of(), List.of());

    private final List<RouteSpec> specs;
    private final List<RoutePlan> plans;
    private final IdentityHashMap<Filter, Policy> owners;
    final Function<String, Optional<Consumer>> consumers;

    RouteInspector(
            List<RouteSpec> specs,
            List<RoutePlan> plans,
            IdentityHashMap<Filter, Policy> owners,
            Function<String, Optional<Consumer>> consumers) {
        this.specs = specs;
        this.plans = plans;
        this.owners = owners;
        this.consumers = consumers;
    }

    public static RouteInspector of(Snapshot snapshot) {
        return ((RouteCompiler.CompiledRouting) snapshot.routing()).inspector;
    }

    /** The branches of the plan's route; empty if it has none. */
    public static List<String> branches(Snapshot snapshot, RoutePlan plan) {
        SplitPlan split = ((RouteCompiler.CompiledRouting) snapshot.routing()).split(plan.id());
        return split == null ? List.of() : split.model.describe();
    }

    /** The same branch of the plan's route each time, so that replays can be compared. */
    public static RoutePlan firstBranch(Snapshot snapshot, RoutePlan plan) {
        SplitPlan split = ((RouteCompiler.CompiledRouting) snapshot.routing()).split(plan.id());
        return split == null ? plan : of(snapshot).plans.get(split.first);
    }

    Optional<Policy> policyOf(Filter filter) {
        return Optional.ofNullable(owners.get(filter));
    }

    /** The lower-case names of the headers that routes or versions are selected by. */
    public static Set<String> matchedHeaders(GatewayConfig document) {
        Set<String> names = new TreeSet<>();
        for (Route route : document.routes()) {
            addHeaders(route.match(), names);
        }
        document.apis().forEach(api -> DeprecationHeaders.varies(api)
                .ifPresent(name -> names.add(name.toLowerCase(Locale.ROOT))));
        return names;
    }

    private static void addHeaders(Match match, Set<String> names) {
        match.headers().forEach(header -> names.add(header.name().toLowerCase(Locale.ROOT)));
        match.extras().not().forEach(negated -> addHeaders(negated, names));
    }

    static List<HeaderName> routingHeaders(GatewayConfig document) {
        return matchedHeaders(document).stream()
                .filter(name -> !ConfigText.suggestsCredential(name))
                .limit(MAX_HEADERS)
                .map(HeaderName::of)
                .toList();
    }

    /** The chosen route, then the routes that miss the fewest conditions. */
    public List<ExplainReport.Candidate> candidates(RequestHead head, @Nullable RoutePlan chosen) {
        record Examined(RouteSpec spec, int distance, List<String> failures) {}
        String path = head.text(head.pathStart(), head.pathEnd());
        Map<List<String>, Boolean> hosts = new HashMap<>();
        List<Examined> nearest = specs.stream()
                .map(spec -> {
                    boolean host = hosts.computeIfAbsent(
                            spec.match().hosts(), names -> matches(ANY.at(names, ANY.path()), head));
                    return new Examined(spec, distance(spec.match().path(), path) + (host ? 0 : 1), List.of());
                })
                .sorted(Comparator.comparingInt(Examined::distance))
                .limit(MAX_EXAMINED)
                .map(one -> new Examined(one.spec, one.distance, failures(one.spec.match(), head)))
                .sorted(Comparator.comparingInt(one -> one.failures.size()))
                .toList();
        int priority = nearest.stream()
                .filter(one -> one.failures.isEmpty())
                .mapToInt(one -> one.spec.match().priority())
                .max()
                .orElse(0);
        int rank = nearest.stream()
                .filter(one -> one.failures.isEmpty())
                .mapToInt(one -> one.spec.match().extras().rank())
                .max()
                .orElse(0);
        Map<String, ExplainReport.Candidate> found = new LinkedHashMap<>();
        if (chosen != null) {
            boolean written = nearest.stream()
                    .anyMatch(one -> one.failures.isEmpty()
                            && (one.spec.route() == chosen.id()
                                    || routesOf(one.spec).contains(chosen.name())));
            found.put(
                    chosen.name(),
                    new ExplainReport.Candidate(
                            chosen.name(),
                            true,
                            written
                                    ? "matches"
                                    : "chosen for a CORS preflight, or because a backend could read the path as one with stricter policies"));
        }
        for (Examined one : nearest) {
            List<String> names = routesOf(one.spec);
            String reason = !one.failures.isEmpty()
                    ? String.join("; ", one.failures)
                    : chosen != null && (names.contains(chosen.name()) || one.spec.route() == chosen.id())
                            ? "the request does not ask for this version"
                            : one.spec.match().priority() < priority
                                    ? "matches, but has a lower priority"
                                    : "matches, but is less specific"
                                            + (one.spec.match().extras().rank() < rank ? " or has a lower rank" : "");
            names.forEach(name -> found.putIfAbsent(name, new ExplainReport.Candidate(name, false, reason)));
        }
        return found.values().stream().limit(MAX_CANDIDATES).toList();
    }

    private List<String> routesOf(RouteSpec spec) {
        return (spec.versions() == null
                        ? IntStream.of(spec.route())
                        : spec.versions().routes().filter(id -> id != spec.route()))
                .mapToObj(id -> plans.get(id).name())
                .toList();
    }

    /** 0 if the path starts like the pattern; otherwise the larger, the earlier they differ. */
    private static int distance(String pattern, String path) {
        int same = 0;
        while (same < Math.min(pattern.length(), path.length()) && pattern.regionMatches(true, same, path, same, 1)) {
            same++;
        }
        boolean open = same == pattern.length()
                || pattern.startsWith("{", same)
                || pattern.startsWith("**", same)
                || pattern.startsWith("/**", same);
        return open ? 0 : 2 + path.length() - same;
    }

    /** Each condition is put to the router by itself, so that this cannot disagree with it. */
    private static List<String> failures(Match match, RequestHead head) {
        Map<String, Match> conditions = new LinkedHashMap<>();
        List<String> any = List.of();
        List<Match.FieldMatch> none = List.of();
        conditions.put("the host is not " + String.join(" or ", match.hosts()), ANY.at(match.hosts(), ANY.path()));
        conditions.put(
                "the path does not match " + match.pathText(),
                new Match(any, match.path(), any, none, none, any, none, match.pathRegex(), 0, Match.Extras.NONE));
        conditions.put(
                "the method is not " + String.join(" or ", match.methods()),
                with(
                        match.methods(),
                        new Match.Extras(
                                0,
                                match.extras().strictMethods(),
                                any,
                                any,
                                Optional.empty(),
                                Optional.empty(),
                                List.of())));
        conditions.put(
                "the listener is not " + String.join(" or ", match.listeners()),
                new Match(any, ANY.path(), any, none, none, match.listeners()));
        match.headers()
                .forEach(field -> conditions.put(
                        needs("header", field), new Match(any, ANY.path(), any, List.of(field), none, any)));
        match.query()
                .forEach(field -> conditions.put(
                        needs("query parameter", field), new Match(any, ANY.path(), any, none, List.of(field), any)));
        match.cookies()
                .forEach(field -> conditions.put(
                        needs("cookie", field),
                        new Match(
                                any,
                                ANY.path(),
                                any,
                                none,
                                none,
                                any,
                                List.of(field),
                                Optional.empty(),
                                0,
                                Match.Extras.NONE)));
        addExtras(match, conditions);
        conditions.values().removeIf(condition -> matches(condition, head));
        return List.copyOf(conditions.keySet());
    }

    private static void addExtras(Match match, Map<String, Match> conditions) {
        Match.Extras all = match.extras();
        List<String> any = List.of();
        conditions.put(
                "the site is not " + String.join(" or ", all.sites()),
                with(any, new Match.Extras(0, false, all.sites(), any, Optional.empty(), Optional.empty(), List.of())));
        conditions.put(
                "the client is not in " + String.join(" or ", all.addresses()),
                with(
                        any,
                        new Match.Extras(
                                0, false, any, all.addresses(), Optional.empty(), Optional.empty(), List.of())));
        conditions.put(
                "the scheme is not " + all.scheme().orElse(""),
                with(any, new Match.Extras(0, false, any, any, all.scheme(), Optional.empty(), List.of())));
        conditions.put(
                "the URI does not match " + all.uri().map(Object::toString).orElse(""),
                with(any, new Match.Extras(0, false, any, any, Optional.empty(), all.uri(), List.of())));
        conditions.put(
                "the request is excluded by not",
                with(any, new Match.Extras(0, false, any, any, Optional.empty(), Optional.empty(), all.not())));
    }

    private static Match with(List<String> methods, Match.Extras extras) {
        return new Match(
                List.of(),
                ANY.path(),
                methods,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                0,
                extras);
    }

    private static String needs(String kind, Match.FieldMatch field) {
        return "needs the " + kind + " " + ConfigText.describe(field, ConfigText.Secrets.HIDDEN);
    }

    private static boolean matches(Match match, RequestHead head) {
        return match.equals(ANY)
                || RouteTable.of(List.of(RouteSpec.of(match, 0))).match(head, new RouteMatch()) == 0;
    }
}
