package io.weir.importers;

import io.weir.importers.RequestTest.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The requests that reach a point of the source's rules, and become the {@code match} of a route. The rules are tried in
 * order, so what earlier ones have taken need not be excluded again.
 *
 * @param taken tests whose requests an earlier route has
 * @param captured the regex of the path whose groups templates use
 * @param exact false if a test has no equivalent, so that this covers more requests than the source
 */
record Requests(
        List<RequestTest> required,
        List<RequestTest> excluded,
        List<RequestTest> taken,
        Optional<RequestTest> captured,
        boolean exact) {
    static final Requests ALL = new Requests(List.of(), List.of(), List.of(), Optional.empty(), true);

    /** Keeps the tests for each rule cheap in long tables. Forgetting one only costs a needless route. */
    private static final int MAX_TAKEN = 200;

    /** @param rest empty if the condition holds for all; it is tried after {@code matched} */
    record Split(List<Requests> matched, Optional<Requests> rest) {
        boolean isExact() {
            return matched.stream().allMatch(Requests::exact);
        }

        <T> List<T> map(Function<Requests, List<T>> yes, Function<Requests, List<T>> no) {
            List<T> all = new ArrayList<>();
            matched.forEach(one -> all.addAll(yes.apply(one)));
            rest.ifPresent(one -> all.addAll(no.apply(one)));
            return all;
        }
    }

    Split split(Condition condition) {
        List<Requests> matched = new ArrayList<>();
        Optional<Requests> rest = Optional.of(this);
        for (Condition.Alternative alternative : condition.alternatives()) {
            if (rest.isEmpty()) {
                break;
            }
            Requests before = rest.get();
            Optional<Requests> one = rest;
            for (Condition.Term term : alternative.terms()) {
                one = one.flatMap(some -> term.holds() ? some.with(term.test()) : some.without(term.test(), false));
            }
            if (one.isEmpty()) {
                continue;
            }
            Requests found = one.get();
            matched.add(
                    new Requests(found.required, found.excluded, found.taken, captured, exact && alternative.exact()));
            List<Condition.Term> open = alternative.terms().stream()
                    .filter(term ->
                            (term.holds() ? before.without(term.test(), false) : before.with(term.test())).isPresent())
                    .toList();
            if (open.isEmpty()) {
                rest = Optional.empty();
            } else if (open.size() == 1 && alternative.exact()) {
                RequestTest test = open.getFirst().test();
                rest = open.getFirst().holds()
                        ? before.without(test, true)
                        : before.values(test.subject()).isEmpty() ? rest : before.with(test);
            }
        }
        return new Split(matched, rest);
    }

    /** Divides them among choices, of which the first that holds wins. */
    <C, T> List<T> first(
            List<C> choices,
            Function<C, Condition> condition,
            BiFunction<C, Requests, List<T>> chosen,
            Function<Requests, List<T>> otherwise) {
        List<T> all = new ArrayList<>();
        Optional<Requests> rest = Optional.of(this);
        for (int i = 0; i < choices.size() && rest.isPresent(); i++) {
            C choice = choices.get(i);
            Split split = rest.get().split(condition.apply(choice));
            split.matched().forEach(matched -> all.addAll(chosen.apply(choice, matched)));
            rest = split.rest();
        }
        rest.ifPresent(others -> all.addAll(otherwise.apply(others)));
        return all;
    }

    /** The values that a part of the request can have; empty if they are not known. */
    List<String> values(String subject) {
        return required.stream()
                .filter(test -> test.subject().equals(subject) && test.kind() == Kind.ONE_OF)
                .findFirst()
                .map(RequestTest::values)
                .orElse(List.of());
    }

    /** Empty if no request is left. */
    Optional<Requests> with(RequestTest test) {
        if (required.stream().anyMatch(own -> own.implies(test))) {
            return Optional.of(this);
        }
        List<RequestTest> absent = plus(excluded, taken);
        if (required.stream().anyMatch(test::excludes) || absent.stream().anyMatch(test::implies)) {
            return Optional.empty();
        }
        RequestTest added = test;
        for (RequestTest own : required.stream().filter(test::isComparable).toList()) {
            added = added.kind() == Kind.ONE_OF
                    ? added.filtered(own, true)
                    : own.kind() == Kind.ONE_OF ? own.filtered(added, true) : added;
        }
        for (RequestTest gone : absent) {
            added = added.kind() == Kind.ONE_OF && added.isComparable(gone) ? added.filtered(gone, false) : added;
        }
        RequestTest narrow = added;
        return narrow.values().isEmpty()
                ? Optional.empty()
                : Optional.of(new Requests(
                        plus(
                                required.stream()
                                        .filter(own -> !narrow.implies(own))
                                        .toList(),
                                List.of(narrow)),
                        excluded.stream().filter(gone -> !narrow.excludes(gone)).toList(),
                        taken,
                        captured,
                        exact));
    }

    private Optional<Requests> without(RequestTest test, boolean byEarlierRoute) {
        if (required.stream().anyMatch(own -> own.implies(test))) {
            return Optional.empty();
        }
        if (required.stream().anyMatch(test::excludes)
                || plus(excluded, taken).stream().anyMatch(test::implies)) {
            return Optional.of(this);
        }
        for (RequestTest own : required) {
            if (own.kind() == Kind.ONE_OF && own.isComparable(test)) {
                return with(own.filtered(test, false));
            }
        }
        return Optional.of(
                byEarlierRoute
                        ? new Requests(
                                required,
                                excluded,
                                plus(taken.subList(taken.size() / MAX_TAKEN, taken.size()), List.of(test)),
                                captured,
                                exact)
                        : new Requests(required, plus(excluded, List.of(test)), taken, captured, exact));
    }

    private static List<RequestTest> plus(List<RequestTest> first, List<RequestTest> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** @param regex of the path; it must hold for these requests */
    Requests capturing(RequestTest regex) {
        return new Requests(required, excluded, taken, Optional.of(regex), exact);
    }

    /** With the whole path as the first group, around a regex that the path has to match anyway. */
    Requests capturingPath() {
        Optional<RequestTest> own = required.stream()
                .filter(test -> test.subject().equals(RequestTest.PATH) && test.kind() == Kind.REGEX)
                .findFirst();
        RequestTest whole = RequestTest.of(
                RequestTest.PATH,
                Kind.REGEX,
                own.map(test -> "^(.*?(?:" + test.value() + ").*)").orElse("^(.*)"));
        return new Requests(
                required.stream()
                        .map(test -> own.equals(Optional.of(test)) ? whole : test)
                        .toList(),
                excluded,
                taken,
                Optional.of(whole),
                exact);
    }

    boolean overlaps(Requests other) {
        return required.stream()
                .noneMatch(
                        own -> other.required.stream().map(Requests::asPattern).anyMatch(asPattern(own)::excludes));
    }

    /** The pattern for the prefix /a/ also covers /a. */
    private static RequestTest asPattern(RequestTest test) {
        return test.kind() == Kind.PREFIX
                        && test.value().length() > 1
                        && test.value().endsWith("/")
                ? RequestTest.of(
                        test.subject(),
                        Kind.SEGMENTS,
                        test.value().substring(0, test.value().length() - 1))
                : test;
    }

    /** The first is the one for {@code match.path}. */
    private List<RequestTest> paths() {
        return Stream.concat(
                        captured.stream(),
                        required.stream()
                                .filter(test -> test.subject().equals(RequestTest.PATH)
                                        && captured.filter(regex -> regex.implies(test))
                                                .isEmpty())
                                .sorted(Comparator.comparingInt(
                                        test -> -test.pattern().length())))
                .toList();
    }

    String pathPattern() {
        return paths().stream().findFirst().map(RequestTest::pattern).orElse("/**");
    }

    /** The test that becomes {@code match.hosts}. */
    Optional<RequestTest> hosts() {
        List<String> authorities = values(RequestTest.AUTHORITY);
        return authorities.isEmpty()
                ? required.stream()
                        .filter(test -> test.subject().equals(RequestTest.HOSTS))
                        .reduce((first, later) -> later.value().contains("(?P<") ? later : first) // for its groups
                : Optional.of(RequestTest.oneOf(
                        RequestTest.HOSTS,
                        authorities.stream()
                                .map(host -> host.replaceFirst(":\\d+$", ""))
                                .toList()));
    }

    /** A second test for one field is written as a double negation. */
    void write(Map<String, Object> match) {
        List<Object> not = new ArrayList<>();
        hosts().ifPresent(test -> write(test, match));
        for (RequestTest test : required) {
            if (!test.subject().equals(RequestTest.PATH) && !hosts().equals(Optional.of(test)) && !write(test, match)) {
                not.add(Draft.map("not", alone(test)));
            }
        }
        for (RequestTest test : paths()) {
            if (match.containsKey("path")) {
                not.add(Draft.map("not", alone(test)));
            } else if (test.kind() == Kind.PREFIX && test.value().endsWith("/")) {
                match.put("path", path(test.pattern()));
                String bare = test.value().substring(0, test.value().length() - 1);
                if (!bare.isEmpty() && !taken.contains(RequestTest.of(RequestTest.PATH, Kind.ONE_OF, bare))) {
                    not.add(Draft.map("path", path(bare)));
                }
            } else {
                write(test, match);
            }
        }
        excluded.forEach(test -> not.add(alone(test)));
        match.putAll(Draft.map("not", not));
    }

    private static Map<String, Object> alone(RequestTest test) {
        Map<String, Object> match = new LinkedHashMap<>();
        write(test, match);
        return match;
    }

    /** Returns false if the field is in use. */
    private static boolean write(RequestTest test, Map<String, Object> match) {
        String[] subject = test.subject().split(":", 2);
        boolean listed = test.kind() == Kind.ONE_OF && !test.subject().matches("path|uri")
                || test.kind() == Kind.WILDCARDS
                || test.kind() == Kind.NETWORKS;
        if (subject.length == 2) {
            List<Object> fields = new ArrayList<>(match.get(subject[0]) instanceof List<?> others ? others : List.of());
            if (fields.stream().anyMatch(other -> subject[1].equals(((Map<?, ?>) other).get("name")))) {
                return false;
            }
            fields.add(Draft.map(
                    "name", subject[1], "regex", test.regex(), "any", test.kind() == Kind.ANY ? (Object) true : ""));
            match.put(subject[0], fields);
            return true;
        }
        boolean plain = test.subject().equals(RequestTest.PATH)
                && (test.kind() == Kind.SEGMENTS
                        || test.kind() == Kind.ONE_OF && test.values().size() == 1);
        if (test.subject().equals(RequestTest.METHODS)) {
            match.put("strict-methods", true);
        }
        return match.putIfAbsent(
                        subject[0],
                        plain ? path(test.pattern()) : listed ? test.values() : Draft.map("regex", test.regex()))
                == null;
    }

    private static Object path(String pattern) {
        String bare = pattern.replaceFirst("/\\*\\*$", "");
        return bare.contains("*") ? Draft.map(bare.equals(pattern) ? "exact" : "prefix", bare) : pattern;
    }
}
