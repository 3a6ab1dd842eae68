package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.importers.RouteList.Leaf;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Converts the rules with which HAProxy edits the headers of responses. */
final class HaproxyResponses {
    private static final List<String> STATUSES =
            IntStream.range(200, 600).mapToObj(String::valueOf).toList();

    private static final int MAX_BRANCHES = 256;

    /**
     * A rule, for responses with some statuses.
     *
     * @param condition what it requires of the request
     * @param template the header's value; empty if it is removed
     */
    record Edit(Statement rule, List<String> statuses, Condition condition, String template) {
        String header() {
            return rule.value().replaceFirst(":.*", "");
        }

        boolean adds() {
            return rule.name.contains("add");
        }

        boolean hasVariable() {
            return template.replace("{{", "").contains("{");
        }

        boolean isFixed() {
            return statuses.equals(STATUSES) && !hasVariable();
        }
    }

    private HaproxyResponses() {}

    /**
     * Divides the requests by the rules that apply to their responses.
     *
     * @param sections gives the section whose ACLs a rule names
     * @param status that of HAProxy's own response; empty for one of a server
     */
    static List<Leaf> divide(
            HaproxyState state,
            List<Statement> rules,
            Function<Statement, Statement> sections,
            Optional<String> status,
            BiFunction<HaproxyState, List<Edit>, Leaf> route) {
        List<Edit> edits = new ArrayList<>();
        for (Statement rule : rules) {
            edits.addAll(edits(rule.taken(), sections.apply(rule), state, status, edits));
        }
        return divide(state, edits, List.of(), route);
    }

    private static List<Edit> edits(
            Statement rule, Statement section, HaproxyState state, Optional<String> status, List<Edit> earlier) {
        Condition condition = HaproxyCondition.ofResponse(rule, section, state, status.isEmpty());
        Optional<String> template = state.responseTemplate(
                rule.name.equals("rspadd")
                        ? rule.value().replaceFirst("[^:]*: *", "").replace("%", "%%")
                        : rule.name.contains("del-") ? "" : rule.argument(1),
                name -> earlier.stream().anyMatch(edit -> edit.header().equalsIgnoreCase(name)));
        if (!condition.isExact() || HaproxyCondition.action(rule).contains("-m")) {
            rule.impossible("routes cannot test its condition; of a response, they can test only the status");
            return List.of();
        }
        if (template.isEmpty()
                || status.isPresent() && template.get().replace("{{", "").contains("{")) {
            rule.impossible("it has a value without an equivalent"
                    + (template.isEmpty() ? "" : " in responses that have no backend"));
            return List.of();
        }
        if (rule.value().matches("(?i)(Connection|Keep-Alive|Date|Alt-Svc|X-Request-Id)(:.*)?")) {
            rule.notNeeded("Weir sets this header itself");
            return List.of();
        }
        Map<Condition, List<String>> alike = new LinkedHashMap<>();
        if (status.isPresent() || !condition.tests(RequestTest.STATUS)) {
            alike.put(condition.given(RequestTest.STATUS, status.orElse("")), STATUSES);
        } else {
            STATUSES.forEach(
                    one -> alike.computeIfAbsent(condition.given(RequestTest.STATUS, one), _ -> new ArrayList<>())
                            .add(one));
        }
        return alike.entrySet().stream()
                .map(group -> new Edit(rule, group.getValue(), group.getKey(), template.get()))
                .toList();
    }

    private static List<Leaf> divide(
            HaproxyState before,
            List<Edit> edits,
            List<Edit> applied,
            BiFunction<HaproxyState, List<Edit>, Leaf> route) {
        if (edits.isEmpty()) {
            return List.of(route.apply(before, applied));
        }
        Edit edit = edits.getFirst();
        List<Edit> later = edits.subList(1, edits.size());
        Requests.Split split = before.requests.split(edit.condition);
        HaproxyState state = before.copy(before.requests);
        state.branches *= split.matched().size() + (split.rest().isPresent() ? 1 : 0);
        if (state.branches > MAX_BRANCHES) {
            edit.rule.impossible("the rules before it have too many combinations");
            return divide(before, later, applied, route);
        }
        return split.map(
                matched -> divide(
                        state.copy(matched),
                        later,
                        Stream.concat(applied.stream(), Stream.of(edit)).toList(),
                        route),
                others -> divide(state.copy(others), later, applied, route));
    }

    /** Headers that depend on the response go into the policy, with all their edits in order. */
    static void write(List<Edit> edits, Map<String, Object> route, Map<String, Object> rewrite) {
        Map<String, String> set = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Map<String, String> added = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        List<Object> entries = new ArrayList<>();
        for (Edit edit : edits) {
            String text = edit.template.replace("{{", "{").replace("}}", "}");
            if (edits.stream().anyMatch(other -> other.header().equalsIgnoreCase(edit.header()) && !other.isFixed())) {
                entries.add(entry(edit));
            } else if (edit.adds()) {
                added.merge(edit.header(), text, (first, second) -> first + ", " + second);
            } else {
                added.remove(edit.header());
                set.put(edit.header(), text);
            }
        }
        HaproxyRoute.write(set, added, route, "response-headers", rewrite);
        rewrite.putAll(map("response", entries));
    }

    private static Map<String, Object> entry(Edit edit) {
        if (edit.rule.name.contains("after")) {
            edit.rule.differs("it applies to the responses of backends, not to Weir's own errors");
        }
        if (edit.hasVariable()) {
            edit.rule.differs("where its value is missing, the header is left out instead of being empty");
        }
        return map(
                "when",
                map("status", edit.statuses.equals(STATUSES) ? List.of() : byClass(edit.statuses)),
                "headers",
                edit.template.isEmpty()
                        ? map("remove", edit.adds() ? List.of() : List.of(edit.header()))
                        : map(edit.adds() ? "add" : "set", map(edit.header(), edit.template)));
    }

    /** Writes a whole class as {@code 4xx}. */
    private static List<Object> byClass(List<String> statuses) {
        List<Object> all = new ArrayList<>();
        for (String digit : List.of("2", "3", "4", "5")) {
            List<Object> some = statuses.stream()
                    .filter(status -> status.startsWith(digit))
                    .map(Draft::number)
                    .toList();
            all.addAll(some.size() == 100 ? List.of(digit + "xx") : some);
        }
        return all;
    }
}
