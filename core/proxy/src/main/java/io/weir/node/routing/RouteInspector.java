package io.weir.node.routing;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Match;
import io.weir.config.parse.ConfigText;
import io.weir.node.routing.decide.RouteTable.RouteSpec;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.Snapshot;
import io.weir.policy.api.Filter;
import io.weir.protocol.admin.ExplainReport;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import java.util.Comparator;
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
            if (route.match().fieldCount() > 0) {
                addHeaders(route.match(), names);
            }
        }
        document.apis()
                .forEach(api ->
                        DeprecationHeaders.varies(api).ifPresent(name -> names.add(name.toLowerCase(Locale.ROOT))));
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
        ConditionCheck check = new ConditionCheck(head);
        List<Examined> nearest = specs.stream()
                .map(spec -> new Examined(
                        spec,
                        distance(spec.match().path(), path) + (check.missesHost(spec.match()) ? 1 : 0),
                        List.of()))
                .sorted(Comparator.comparingInt(Examined::distance))
                .limit(MAX_EXAMINED)
                .map(one -> new Examined(one.spec, one.distance, check.failures(one.spec.match())))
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
}
