package io.weir.importers;

import io.weir.importers.RequestTest.Kind;
import io.weir.importers.RouteList.Leaf;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Selects locations as nginx does (ngx_http_core_find_location), for sets of requests. */
final class NginxLocations {
    private final Function<NginxState, List<Leaf>> then;
    private final Function<NginxState, List<Leaf>> addSlash;

    /**
     * @param then gets the state in the location, or in the server if there is none
     * @param addSlash gets the state in a location whose path lacks only its last slash
     */
    NginxLocations(Function<NginxState, List<Leaf>> then, Function<NginxState, List<Leaf>> addSlash) {
        this.then = then;
        this.addSlash = addSlash;
    }

    List<Leaf> select(NginxState state) {
        return within(state.in(state.scope.server()), List.of());
    }

    /** The location of a path that nginx requests itself. */
    static NginxScope of(String path, NginxState state) {
        NginxState probe = state.copy(Requests.ALL);
        probe.path = new PathTemplate(path);
        List<NginxScope> found = new ArrayList<>();
        Function<NginxState, List<Leaf>> note = selected -> {
            found.add(selected.scope);
            return List.of();
        };
        new NginxLocations(note, note).select(probe);
        return found.isEmpty() ? state.scope.server() : found.getFirst();
    }

    static Optional<NginxScope> named(String name, NginxScope scope) {
        return scope.server().own().all("location").stream()
                .filter(one -> one.value().equals(name))
                .findFirst()
                .map(one -> scope.server().inner(one.taken()));
    }

    private record Choice(Statement origin, NginxConditions.Test test, Function<NginxState, List<Leaf>> then) {}

    /** @param outer the regex locations of outer levels, which are tried after those of this one */
    private List<Leaf> within(NginxState state, List<NginxScope> outer) {
        List<NginxScope> all = state.scope.own().all("location").stream()
                .filter(one -> !one.value().startsWith("@"))
                .map(state.scope::inner)
                .toList();
        List<NginxScope> regexes = Stream.concat(
                        all.stream().filter(one -> NginxScope.isRegex(one.own())), outer.stream())
                .toList();
        List<NginxScope> prefixes = all.stream()
                .filter(one -> !one.own().value().matches("[=~].*"))
                .sorted(Comparator.comparingInt(one -> -one.path().length()))
                .toList();
        List<Choice> choices = new ArrayList<>();
        all.stream()
                .filter(one -> one.own().value().startsWith("="))
                .forEach(one -> choices.add(
                        new Choice(one.own(), test(state, Kind.ONE_OF, one.path()), next -> then.apply(next.in(one)))));
        all.stream()
                .filter(one -> addsSlash(one, all))
                .forEach(one -> choices.add(new Choice(
                        one.own(),
                        test(state, Kind.ONE_OF, one.path().replaceFirst("/$", "")),
                        next -> addSlash.apply(next.in(exactOr(one, all))))));
        // A prefix without rules of its own for regexes can stand after them, which saves a copy of each regex.
        List<NginxScope> early = prefixes.stream()
                .filter(one -> prefixes.stream()
                        .anyMatch(other -> one.path().startsWith(other.path())
                                && (other.own().value().startsWith("^~")
                                        || !other.own().all("location").isEmpty())))
                .toList();
        early.forEach(one -> choices.add(new Choice(
                one.own(),
                prefix(state, one.path()),
                next -> within(next.in(one), one.own().value().startsWith("^~") ? outer : regexes))));
        regexes.forEach(one -> choices.add(new Choice(
                one.own(),
                NginxConditions.compare(
                        state.path.text(), one.own().value().startsWith("~*") ? "~*" : "~", one.path(), state),
                next -> within(next.in(one), List.of()))));
        prefixes.stream()
                .filter(one -> !early.contains(one))
                .forEach(one -> choices.add(
                        new Choice(one.own(), prefix(state, one.path()), next -> then.apply(next.in(one)))));
        return state.requests.first(
                choices,
                choice -> choice.test.condition(),
                (choice, matched) -> enter(choice, matched, state),
                others -> then.apply(state.copy(others)));
    }

    private static List<Leaf> enter(Choice choice, Requests matched, NginxState state) {
        choice.origin.taken();
        return matched.exact()
                ? choice.then.apply(choice.test.enter(state, matched))
                : List.of(Leaf.blocked(
                        matched,
                        choice.origin,
                        state.path.isUnchanged()
                                ? "RE2 has no look-around and no back-references"
                                : "routes cannot test whether a rewritten path belongs to it"));
    }

    /** Of an exact and a prefix location with the same path, the exact one applies to the redirect. */
    private static NginxScope exactOr(NginxScope location, List<NginxScope> all) {
        return all.stream()
                .filter(one -> one.own().value().startsWith("=") && one.path().equals(location.path()))
                .findFirst()
                .orElse(location);
    }

    /** nginx redirects /app to a location /app/ that passes requests on. */
    private static boolean addsSlash(NginxScope location, List<NginxScope> all) {
        return !NginxScope.isRegex(location.own())
                && location.path().matches(".+/")
                && location.handler()
                        .filter(handler -> handler.name.endsWith("_pass"))
                        .isPresent()
                && all.stream()
                        .noneMatch(other -> !NginxScope.isRegex(other.own())
                                && location.path().equals(other.path() + "/"));
    }

    private static NginxConditions.Test test(NginxState state, Kind kind, String path) {
        return new NginxConditions.Test(
                path.startsWith("/")
                        ? state.path.passes(RequestTest.of(RequestTest.PATH, kind, path), state.requests)
                        : Condition.NEVER);
    }

    /** /app also matches /apple, which needs a regex; the usual paths get a route without one. */
    private static NginxConditions.Test prefix(NginxState state, String path) {
        if (path.equals("/")) {
            return new NginxConditions.Test(Condition.ALWAYS);
        }
        return path.endsWith("/") || !state.path.isUnchanged()
                ? test(state, Kind.PREFIX, path)
                : new NginxConditions.Test(test(state, Kind.SEGMENTS, path)
                        .condition()
                        .or(test(state, Kind.LONGER, path).condition()));
    }
}
