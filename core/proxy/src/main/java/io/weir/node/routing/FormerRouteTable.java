package io.weir.node.routing;

import io.weir.config.change.ChangedRange;
import io.weir.config.model.Api;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Match;
import io.weir.node.routing.decide.RouteTable;
import io.weir.node.routing.decide.RouteTable.RouteSpec;
import io.weir.node.state.FormerRoutes;
import io.weir.node.state.Snapshot;
import io.weir.policy.api.RouteMatch;
import io.weir.protocol.http.RequestHead;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the conditions that routes had in the last hour, to tell requests that a change has cut off from those that never had a route. */
public final class FormerRouteTable implements FormerRoutes {
    private static final long KEPT_MILLIS = 3_600_000;
    private static final int MAX = 1_000;

    /** The latest first. */
    private final List<Map.Entry<Match, Former>> entries;

    private final RouteTable table;

    private FormerRouteTable(List<Map.Entry<Match, Former>> entries) {
        this.entries = entries;
        table = RouteTable.of(IntStream.range(0, entries.size())
                .mapToObj(i -> RouteSpec.of(entries.get(i).getKey(), i))
                .toList());
    }

    public static FormerRoutes after(FormerRoutes earlier, Snapshot before, Snapshot after, long nowMillis) {
        // Routes outside of the range are still there.
        List<Route> changed = ChangedRange.of(
                        before.document().routes(), after.document().routes())
                .before();
        Map<Match, Former> all = matches(changed, before.document().apis(), after.revision(), nowMillis);
        Set<String> paths = new HashSet<>();
        all.keySet().forEach(match -> paths.add(match.path()));
        if (earlier instanceof FormerRouteTable known) {
            known.entries.forEach(entry -> paths.add(entry.getKey().path()));
        }
        List<Route> rivals = after.document().routes().stream()
                .filter(route -> paths.contains(route.match().path()))
                .toList();
        Map<Match, Former> present = matches(rivals, after.document().apis(), 0, 0);
        Set<String> narrowed = narrowedApis(before.document(), after.document());
        all.entrySet()
                .removeIf(entry -> present.containsKey(entry.getKey())
                        && !narrowed.contains(entry.getValue().api()));
        if (earlier instanceof FormerRouteTable known) {
            known.entries.stream()
                    .filter(entry -> isRecent(entry.getValue(), nowMillis)
                            && !hasReturned(entry.getKey(), entry.getValue(), present))
                    .forEach(entry -> all.putIfAbsent(entry.getKey(), entry.getValue()));
        }
        return all.isEmpty()
                ? NONE
                : new FormerRouteTable(all.entrySet().stream()
                        .limit(MAX)
                        .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
                        .toList());
    }

    private static Map<Match, Former> matches(List<Route> routes, List<Api> apis, long revision, long nowMillis) {
        Map<Match, Former> all = new LinkedHashMap<>();
        routes.forEach(route -> all.put(
                route.match(), new Former(route.name(), "", route.match().path(), revision, nowMillis)));
        for (Api api : apis) {
            api.versions()
                    .forEach(version -> all.putIfAbsent(
                            api.matchOf(version),
                            new Former(
                                    api.name() + "/" + version.name(),
                                    api.name(),
                                    api.matchOf(version).path(),
                                    revision,
                                    nowMillis)));
        }
        return all;
    }

    /** Only a version that is named by its path has conditions of its own. */
    private static boolean hasReturned(Match match, Former former, Map<Match, Former> present) {
        return present.containsKey(match)
                && (former.api().isEmpty()
                        || match.path()
                                .contains(former.route().substring(former.api().length()) + "/"));
    }

    /** Those whose versions share their conditions, and that have lost a version or the default. */
    private static Set<String> narrowedApis(GatewayConfig before, GatewayConfig after) {
        Map<String, Api> earlier = before.apis().stream().collect(Collectors.toMap(Api::name, api -> api));
        return after.apis().stream()
                .filter(api -> api.versioning().by() != Api.By.PATH
                        && !choices(api).containsAll(choices(earlier.getOrDefault(api.name(), api))))
                .map(Api::name)
                .collect(Collectors.toSet());
    }

    /** What clients can ask for. An empty name stands for the default. */
    private static List<String> choices(Api api) {
        return api.versions().stream()
                .flatMap(version -> version.isDefault() ? Stream.of(version.name(), "") : Stream.of(version.name()))
                .toList();
    }

    private static boolean isRecent(Former former, long nowMillis) {
        return nowMillis - former.sinceMillis() < KEPT_MILLIS;
    }

    @Override
    public @Nullable Former match(RequestHead head, InstantSource clock) {
        long nowMillis = clock.millis();
        int found = isRecent(entries.getFirst().getValue(), nowMillis)
                ? table.match(head, new RouteMatch())
                : RouteTable.NONE;
        return found >= 0 && isRecent(entries.get(found).getValue(), nowMillis)
                ? entries.get(found).getValue()
                : null;
    }

    @Override
    public Optional<Former> named(String route) {
        return entries.stream()
                .map(Map.Entry::getValue)
                .filter(former -> former.route().equals(route))
                .findFirst();
    }
}
