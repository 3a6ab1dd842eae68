package io.weir.config.parse;

import io.weir.config.model.Api;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Match;
import io.weir.config.parse.Warnings.AmbiguityWarnings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds ambiguous routes: same host, same path shape, equal specificity, and some request that matches both.
 * Specificity is the number of header and query conditions, then having methods, then having listeners.
 *
 * <p>Routes are grouped by these properties and then by required header and query values, so that ten thousand routes
 * on one path need no pairwise comparison.
 */
final class AmbiguousRoutes {
    private record Claim(String name, Match match, ConfigLocation place) {}

    private record Group(String host, String path, int fields, boolean methods, boolean listeners, int priority) {}

    private final Mistakes mistakes;
    private final Map<Group, List<Claim>> claims = new LinkedHashMap<>();
    private final List<Route> untied = new ArrayList<>();
    private final Set<String> reported = new HashSet<>();

    AmbiguousRoutes(Mistakes mistakes) {
        this.mistakes = mistakes;
    }

    void route(Route route, ConfigLocation place) {
        claim(new Claim("route \"" + route.name() + "\"", route.match(), place));
    }

    /** Registers reused routes, which can only tie with new ones. */
    void registerReused(List<Route> routes) {
        untied.addAll(routes);
    }

    /** An API claims everything under its path and, with path versioning, under each version's path. */
    void api(Api api, ConfigLocation place) {
        String name = "api \"" + api.name() + "\"";
        String begin = api.path().endsWith("/") ? api.path() : api.path() + "/";
        claim(new Claim(name, under(api, begin), place));
        if (api.versioning().by() == Api.By.PATH) {
            api.versions().forEach(version -> claim(new Claim(name, under(api, begin + version.name() + "/"), place)));
        }
    }

    private static Match under(Api api, String begin) {
        return new Match(api.hosts(), begin + "**", List.of(), List.of(), List.of(), List.of());
    }

    private static String shape(Match match) {
        return match.pathRegex().isPresent() ? match.pathText() : AmbiguityWarnings.shape(match.path());
    }

    private void claim(Claim claim) {
        Match match = claim.match;
        if (match.extras().rank() > 0) {
            return; // the order in the file decides
        }
        List<String> hosts = match.hosts().isEmpty() ? List.of("") : match.hosts();
        String shape = shape(match);
        int fields = match.fieldCount();
        for (String host : hosts) {
            Group group = new Group(host, shape, fields, !match.methods().isEmpty(), match.isLocal(), match.priority());
            claims.computeIfAbsent(group, _ -> new ArrayList<>()).add(claim);
        }
    }

    /** Reports each route or api that ties with an earlier one, once. */
    void check() {
        if (!untied.isEmpty()) {
            Set<String> paths = new HashSet<>();
            claims.keySet().forEach(group -> paths.add(group.path));
            for (Route route : untied) {
                if (paths.contains(shape(route.match()))) {
                    route(route, ConfigLocation.NOWHERE);
                }
            }
        }
        claims.values().forEach(group -> check(group, new HashSet<>()));
    }

    private void check(List<Claim> group, Set<String> seen) {
        if (group.size() < 2 || mistakes.full()) {
            return;
        }
        String common = commonField(group, seen);
        if (common == null) {
            compare(group);
            return;
        }
        seen.add(common);
        Map<String, List<Claim>> byValue = new LinkedHashMap<>();
        for (Claim claim : group) {
            byValue.computeIfAbsent(values(claim.match).getOrDefault(common, ""), _ -> new ArrayList<>())
                    .add(claim);
        }
        byValue.values().forEach(part -> check(part, new HashSet<>(seen)));
    }

    /** A header or parameter, not yet seen, for which every route of the group requires a value. */
    private static @Nullable String commonField(List<Claim> group, Set<String> seen) {
        for (String field : values(group.getFirst().match).keySet()) {
            if (!seen.contains(field)
                    && group.stream().allMatch(claim -> values(claim.match).containsKey(field))) {
                return field;
            }
        }
        return null;
    }

    /** The required values and expressions, keyed by kind and name, such as {@code header:name}. */
    private static Map<String, String> values(Match match) {
        Map<String, String> values = new HashMap<>();
        match.headers()
                .forEach(field -> put(values, "header:" + field.name().toLowerCase(Locale.ROOT), field.condition()));
        match.query().forEach(field -> put(values, "query:" + field.name(), field.condition()));
        match.cookies().forEach(field -> put(values, "cookie:" + field.name(), field.condition()));
        Match.Extras extras = match.extras();
        if (!extras.equals(Match.Extras.NONE)) {
            put(values, "scheme", extras.scheme());
            put(values, "uri", extras.uri().map(Object::toString));
            put(
                    values,
                    "address",
                    Optional.of(extras.addresses())
                            .filter(list -> !list.isEmpty())
                            .map(Object::toString));
            put(
                    values,
                    "not",
                    Optional.of(extras.not()).filter(list -> !list.isEmpty()).map(Object::toString));
        }
        return values;
    }

    private static void put(Map<String, String> values, String name, Optional<String> value) {
        value.ifPresent(text -> values.put(name, text));
    }

    private void compare(List<Claim> group) {
        for (int i = 1; i < group.size() && !mistakes.full(); i++) {
            for (int j = 0; j < i; j++) {
                if (meet(group.get(i).match, group.get(j).match)) {
                    report(group.get(i), group.get(j));
                    break;
                }
            }
        }
    }

    private void report(Claim claim, Claim other) {
        if (reported.add(claim.name)) {
            String where = claim.name + " matches the same requests as " + other.name + " in line "
                    + other.place.at().lineAndPart();
            mistakes.add(
                    claim.place,
                    where,
                    "routes that differ in host, path, method, header, query, cookie, listener or priority");
        }
    }

    /** Whether some request satisfies both. */
    private static boolean meet(Match a, Match b) {
        if (a.isInternal() != b.isInternal()
                || !overlap(methods(a), methods(b))
                || !overlap(a.listeners(), b.listeners())
                || !overlap(a.extras().sites(), b.extras().sites())) {
            return false;
        }
        Map<String, String> of = values(b);
        return values(a).entrySet().stream()
                .allMatch(field ->
                        of.getOrDefault(field.getKey(), field.getValue()).equals(field.getValue()));
    }

    /** GET implies HEAD (RFC 9110 §9.3.2). */
    private static Collection<String> methods(Match match) {
        Set<String> methods = new HashSet<>(match.methods());
        if (methods.contains("GET") && !match.extras().strictMethods()) {
            methods.add("HEAD");
        }
        return methods;
    }

    private static boolean overlap(Collection<String> a, Collection<String> b) {
        return a.isEmpty() || b.isEmpty() || a.stream().anyMatch(b::contains);
    }
}
