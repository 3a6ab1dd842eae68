package io.weir.importers;

import io.weir.importers.RequestTest.Kind;
import io.weir.importers.RouteList.Leaf;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts the tests of {@code if}, {@code map} and {@code geo}. */
final class NginxConditions {
    /** Each branch becomes at least one route. */
    static final int MAX_BRANCHES = 2000;

    private static final Pattern FIELD =
            Pattern.compile("\\{(request\\.header\\.|query\\.|\\?cookie_|\\?http_(?=cookie))([\\w-]+)}");

    /** A regex that tests only the end of a file's name, which is also that of the path. */
    private static final Pattern EXTENSION = Pattern.compile("(\\^?\\.\\*\\??)?\\\\\\.(\\w+|\\((\\?:)?[\\w|?]+\\))\\$");

    /** A regex whose only group is all that follows a fixed beginning of the path. */
    private static final Pattern REST_OF_URI = Pattern.compile("(\\^?)(/[\\w/-]*)?\\((/?)\\.\\*\\)\\$?");

    private static final Pattern NEVER_EMPTY =
            Pattern.compile("\\{(client\\.address|request\\.(scheme|port|method|host|authority|uri))}");

    private static final List<String> METHODS = List.of(
            "GET",
            "HEAD",
            "POST",
            "PUT",
            "PATCH",
            "DELETE",
            "OPTIONS",
            "TRACE",
            "PROPFIND",
            "PROPPATCH",
            "MKCOL",
            "COPY",
            "MOVE",
            "LOCK",
            "UNLOCK",
            "REPORT",
            "SEARCH",
            "PURGE");

    private NginxConditions() {}

    /**
     * @param regex of the path or the host, if its groups become variables
     * @param withQuery whether the query follows the first group
     */
    record Test(Condition condition, Optional<RequestTest> regex, boolean withQuery) {
        Test(Condition condition, Optional<RequestTest> regex) {
            this(condition, regex, false);
        }

        Test(Condition condition) {
            this(condition, Optional.empty());
        }

        /** The state of requests that have passed. */
        NginxState enter(NginxState before, Requests matched) {
            NginxState state = before.copy(matched);
            regex.ifPresent(test -> {
                if (test.subject().equals(RequestTest.PATH)) {
                    state.capture(test);
                } else {
                    captureFrom(test, state);
                }
            });
            if (withQuery) {
                state.variables.computeIfPresent("1", (_, group) -> group + "?{request.query}");
            }
            return state;
        }
    }

    /** Makes variables of the named groups of a regex for another part than the path. */
    static void captureFrom(RequestTest test, NginxState state) {
        com.google.re2j.Pattern pattern = Regexes.compile(test.value());
        List<String> values = state.requests.values(test.subject());
        com.google.re2j.Matcher fixed = pattern.matcher(values.size() == 1 ? values.getFirst() : "");
        boolean constant = values.size() == 1 && fixed.find();
        pattern.namedGroups().forEach((name, number) -> {
            String value = constant
                    ? Objects.requireNonNullElse(fixed.group(number), "")
                    : state.requests.required().contains(test)
                                    && !test.subject().equals("uri")
                            ? "{match." + name + "}"
                            : "{?" + name + "}";
            state.variables.put(name, value);
            state.variables.put(String.valueOf(number), value);
        });
    }

    static Test ofIf(Statement test, NginxState state) {
        List<String> words = new ArrayList<>(test.arguments);
        if (words.isEmpty()) {
            return new Test(Condition.UNKNOWN);
        }
        words.set(0, words.get(0).replaceFirst("^\\(", ""));
        words.set(words.size() - 1, words.getLast().replaceFirst("\\)$", ""));
        if (words.get(0).isEmpty()) {
            words.remove(0);
        }
        if (words.size() % 2 == 0 && !words.isEmpty() && words.getLast().isEmpty()) {
            words.removeLast();
        }
        if (words.size() == 1) {
            return new Test(compare(state.expand(words.get(0)), "~", "^0?$", state)
                    .condition
                    .not());
        }
        if (words.size() != 3) {
            return new Test(Condition.UNKNOWN);
        }
        String operator = words.get(1).replaceFirst("^!", "");
        Optional<Test> rest = restOfUri(test, words, state);
        if (rest.isPresent()) {
            return rest.get();
        }
        Test found = compare(
                state.expand(words.get(0)),
                operator,
                operator.equals("=") ? state.expand(words.get(2)) : words.get(2),
                state);
        return operator.equals(words.get(1)) ? found : new Test(found.condition.not());
    }

    /** Routes have no groups of {@code $request_uri}. Where {@code $1} ends a URL, it is a group of the path and the query. */
    private static Optional<Test> restOfUri(Statement test, List<String> words, NginxState state) {
        Matcher regex = REST_OF_URI.matcher(words.get(2));
        if (!words.get(0).equals("$request_uri")
                || !words.get(1).matches("~\\*?")
                || !regex.matches()
                || !state.path.isUnchanged()) {
            return Optional.empty();
        }
        String start = Objects.requireNonNullElse(regex.group(2), "") + regex.group(3);
        RequestTest prefix = RequestTest.of(RequestTest.PATH, Kind.PREFIX, start);
        boolean anchored =
                !regex.group(1).isEmpty() || state.requests.required().stream().anyMatch(own -> own.implies(prefix));
        boolean endsUrl = test.children.stream()
                        .anyMatch(line -> line.name.matches("return|proxy_pass")
                                && String.join(" ", line.arguments).matches("[^?]*\\$1"))
                && test.children.stream()
                                .flatMap(line -> NginxState.names(String.join(" ", line.arguments)).stream())
                                .filter("1"::equals)
                                .count()
                        == 1;
        if (start.isEmpty() || !anchored || !endsUrl) {
            return Optional.empty();
        }
        Test path = compare(
                state.path.text(),
                words.get(1),
                "^" + words.get(2).substring(regex.group(1).length()),
                state);
        return Optional.of(new Test(path.condition, path.regex, true));
    }

    /** @param operator {@code =}, {@code ~} or {@code ~*} */
    static Test compare(String template, String operator, String operand, NginxState state) {
        boolean equal = operator.equals("=");
        boolean ofPath = template.equals(state.path.text());
        Optional<String> regex = equal
                ? Optional.of("^" + Draft.quoted(operand) + "$").filter(_ -> !operand.contains("{"))
                : Regexes.of(ofPath ? Regexes.forEncodedPaths(operand) : operand, operator.equals("~*"));
        if (regex.isEmpty()) {
            String start = operand.replaceFirst("\\(\\?[!=<].*", "");
            boolean narrows = ofPath && !equal && !start.equals(operand) && !operand.contains("|");
            return new Test(
                    narrows
                            ? Condition.UNKNOWN.and(compare(template, operator, start, state).condition)
                            : Condition.UNKNOWN);
        }
        if (ofPath && !equal && operand.matches("\\^/?|(\\^/?)?\\.\\*\\$?")) {
            return new Test(Condition.ALWAYS);
        }
        Predicate<String> holds =
                text -> Regexes.compile(regex.get()).matcher(text).find();
        if (ofPath) {
            RequestTest test = equal
                    ? RequestTest.of(RequestTest.PATH, Kind.ONE_OF, Regexes.encoded(operand))
                    : RequestTest.of(RequestTest.PATH, Kind.REGEX, regex.get());
            return new Test(
                    state.path.passes(test, state.requests), Optional.of(test).filter(_ -> !equal));
        }
        if (!template.contains("{")) {
            return new Test(Condition.of(holds.test(template)));
        }
        if (NginxCountries.isTemplate(template)) {
            return new Test(NginxCountries.condition(template, holds));
        }
        return switch (template) {
            case "{request.scheme}" -> listeners(state, socket -> holds.test(socket.tls ? "https" : "http"));
            case "{?https}" -> listeners(state, socket -> holds.test(socket.tls ? "on" : ""));
            case "{?ssl_protocol}" ->
                equal && operand.isEmpty() || operand.equals("^0?$")
                        ? listeners(state, socket -> !socket.tls)
                        : new Test(Condition.UNKNOWN);
            case "{?is_args}" -> {
                Condition some = matching("uri", "\\?.").condition;
                yield new Test(
                        some.and(Condition.of(holds.test("?"))).or(some.not().and(Condition.of(holds.test("")))));
            }
            case "{?request_filename}" ->
                !equal
                                && EXTENSION.matcher(operand).matches()
                                && state.scope.all("alias").isEmpty()
                        ? compare(state.path.text(), operator, operand, state)
                        : new Test(Condition.UNKNOWN);
            case "{request.port}" -> listeners(state, socket -> holds.test(socket.port()));
            case "{request.method}" -> new Test(methods(equal ? List.of(operand) : METHODS, holds));
            case "{client.address}" ->
                new Test(equal ? Condition.of(RequestTest.of("address", Kind.NETWORKS, operand)) : Condition.UNKNOWN);
            case "{request.host}" ->
                equal
                        ? new Test(Condition.of(RequestTest.of(RequestTest.HOSTS, Kind.ONE_OF, operand)))
                        : matching(RequestTest.HOSTS, regex.get());
            case "{request.authority}" -> matching(RequestTest.AUTHORITY, regex.get());
            case "{request.uri}" -> matching("uri", regex.get());
            case "{request.query}" -> new Test(query(regex.get(), holds.test("")));
            default -> field(template, regex.get(), holds.test(""));
        };
    }

    /** A regex that accepts an invented method is taken to name those that it rejects. */
    private static Condition methods(List<String> known, Predicate<String> holds) {
        boolean others = holds.test("OTHER");
        Condition listed = Condition.of(RequestTest.oneOf(
                RequestTest.METHODS,
                known.stream().filter(method -> holds.test(method) != others).toList()));
        return others ? listed.not() : listed;
    }

    private static Condition query(String regex, boolean whenEmpty) {
        Condition none = matching("uri", "\\?").condition.not();
        boolean anchored = regex.startsWith("^") && !regex.contains("|");
        if (!anchored && regex.replace("[^", "").contains("^")) {
            return Condition.UNKNOWN;
        }
        Condition some =
                matching("uri", "^[^?]*\\?" + (anchored ? regex.substring(1) : ".*?(?:" + regex + ")")).condition;
        return whenEmpty ? none.or(some) : some;
    }

    /** For nginx, a missing header, parameter or cookie is empty. */
    private static Test field(String template, String regex, boolean whenEmpty) {
        Matcher field = FIELD.matcher(template);
        if (!field.matches()) {
            return new Test(Condition.UNKNOWN);
        }
        String subject = (field.group(1).equals("query.")
                        ? "query:"
                        : field.group(1).equals("?cookie_") ? "cookies:" : "headers:")
                + field.group(2);
        if (regex.equals("^$") || regex.equals("^0?$")) {
            return new Test(matching(subject, regex.equals("^$") ? "." : "[^0]|..")
                    .condition
                    .not());
        }
        Test present = matching(subject, regex);
        return whenEmpty
                ? new Test(present.condition.or(matching(subject, ".").condition.not()))
                : present;
    }

    private static Test matching(String subject, String regex) {
        RequestTest test = RequestTest.of(subject, Kind.REGEX, Regexes.named(regex, subject.replaceAll("\\W", "")));
        return new Test(Condition.of(test), Optional.of(test));
    }

    private static Test listeners(NginxState state, Predicate<NginxImport.Socket> holds) {
        return new Test(Condition.of(RequestTest.oneOf(
                RequestTest.LISTENERS,
                state.sockets.stream().filter(holds).map(socket -> socket.name).toList())));
    }

    /** Divides the requests by the entries of the maps that the texts use, and goes on with their results as variables. */
    static List<Leaf> bind(NginxState state, List<String> texts, Function<NginxState, List<Leaf>> then) {
        for (String name :
                texts.stream().flatMap(text -> NginxState.names(text).stream()).toList()) {
            for (Statement table : state.scope.http().all("map", "geo")) {
                if (!state.variables.containsKey(name)
                        && table.argument(table.arguments.size() - 1).equals("$" + name)) {
                    NginxState unknown = state.copy(state.requests);
                    unknown.variables.put(name, "{?" + name + "}"); // also ends circular definitions
                    return bind(
                            unknown,
                            List.of(table.value()),
                            known -> lookUp(table, name, known, next -> bind(next, texts, then)));
                }
            }
        }
        return then.apply(state);
    }

    private static List<Leaf> lookUp(
            Statement table, String name, NginxState state, Function<NginxState, List<Leaf>> then) {
        List<Statement> entries = table.children.stream()
                .filter(entry -> !entry.name.matches("default|hostnames|volatile"))
                .sorted(Comparator.comparingInt(entry -> order(table, entry)))
                .toList();
        if (NginxCountries.isTemplate(state.expand(table.value()))) {
            entries = NginxCountries.joined(entries);
        }
        List<Map.Entry<Test, String>> values = entries.stream()
                .map(entry -> Map.entry(entry(table, entry, state), entry.value()))
                .toList();
        if (!values.stream().allMatch(value -> value.getKey().condition.isExact())
                || (long) state.branches * (entries.size() + 1) > MAX_BRANCHES) {
            table.takenWhole().impossible("routes cannot test its source, or it has too many entries");
            return then.apply(state);
        }
        table.takenWhole();
        state.branches *= entries.size() + 1;
        return state.requests.first(
                values,
                value -> value.getKey().condition,
                (value, matched) -> assign(value.getKey().enter(state, matched), name, value.getValue(), then),
                others ->
                        assign(state.copy(others), name, table.child("default").value(), then));
    }

    /** Longer networks come first; names come before longer wildcards, shorter ones and regexes. */
    private static int order(Statement table, Statement entry) {
        if (table.name.equals("geo")) {
            return entry.name.matches(".*/\\d{1,3}")
                    ? -Integer.parseInt(entry.name.replaceFirst(".*/", ""))
                    : Integer.MIN_VALUE;
        }
        return entry.name.startsWith("~") ? 0 : entry.name.matches("[*.].*") ? -entry.name.length() : Integer.MIN_VALUE;
    }

    private static Test entry(Statement table, Statement entry, NginxState state) {
        String key = entry.name;
        if (table.name.equals("geo")) {
            boolean plain = key.matches("[\\da-fA-F.:/]+")
                    && (table.arguments.size() == 1 || table.value().equals("$remote_addr"));
            return new Test(plain ? Condition.of(RequestTest.of("address", Kind.NETWORKS, key)) : Condition.UNKNOWN);
        }
        String source = state.expand(table.value());
        if (key.equals(NginxParser.MISSING)) {
            return new Test(Condition.UNKNOWN);
        }
        if (key.startsWith("~")) {
            return matchingEntry(source, key.startsWith("~*") ? "~*" : "~", key.replaceFirst("^~\\*?", ""), state);
        }
        if (source.equals("{client.address}") || key.isEmpty()) {
            return compare(source, "=", key, state);
        }
        String regex = table.all("hostnames").isEmpty()
                ? Draft.quoted(key)
                : Draft.quoted(key).replace("\\*", ".+").replaceFirst("^\\\\\\.", "(?:.+\\\\.)?");
        return compare(source, "~*", "^" + regex + "$", state); // nginx ignores the case of keys
    }

    /** Unlike {@code if}, a map tries no regex on an empty value. */
    private static Test matchingEntry(String source, String operator, String regex, NginxState state) {
        Test test = compare(source, operator, regex, state);
        if (source.equals(state.path.text())
                || NEVER_EMPTY.matcher(source).matches()
                || !compare("", operator, regex, state).condition.equals(Condition.ALWAYS)) {
            return test;
        }
        return new Test(
                test.condition.and(compare(source, "=", "", state).condition.not()), test.regex);
    }

    static List<Leaf> assign(NginxState state, String name, String text, Function<NginxState, List<Leaf>> then) {
        return bind(state, List.of(text), known -> {
            NginxState next = known.copy(known.requests);
            next.variables.put(name, known.expand(text));
            return then.apply(next);
        });
    }
}
