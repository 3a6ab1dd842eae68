package io.weir.importers;

import io.weir.importers.RequestTest.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Converts the {@code if} or {@code unless} of a rule, with the ACLs that it names. */
final class HaproxyCondition {
    private static final Pattern FETCH =
            Pattern.compile("(?:req\\.)?(\\w+?)(?:_(beg|end|reg|sub|dom|dir|cnt))?(?:\\(([\\w.-]+)\\))?((?:,.*)?)");
    private static final Pattern WITHOUT_PORT =
            Pattern.compile(",(host_only|(field|word)\\(1,:\\)|regsub\\(:[^,]*,\\))");

    /** What HAProxy has forgotten of a request when its response arrives. */
    private static final Pattern FORGOTTEN =
            Pattern.compile("(path|pathq|base|url)(_(beg|end|reg|sub|dom|dir))?(,.*)?|req\\.f?hdr\\(.*");

    private final Statement section;
    private final HaproxyState state;
    private final Moment moment;

    private enum Moment {
        REQUEST,
        /** HAProxy has sent the request to a server, and keeps only a few of its parts. */
        RESPONSE,
        OWN_RESPONSE
    }

    private HaproxyCondition(Statement section, HaproxyState state, Moment moment) {
        this.moment = moment;
        this.section = section;
        this.state = state;
    }

    /** The arguments before the condition. */
    static List<String> action(Statement rule) {
        return rule.arguments.stream()
                .takeWhile(word -> !word.matches("if|unless"))
                .toList();
    }

    static Condition of(Statement rule, Statement section, HaproxyState state) {
        return new HaproxyCondition(section, state, Moment.REQUEST).of(rule);
    }

    /** It may test {@link RequestTest#STATUS}. */
    static Condition ofResponse(Statement rule, Statement section, HaproxyState state, boolean ofServer) {
        return new HaproxyCondition(section, state, ofServer ? Moment.RESPONSE : Moment.OWN_RESPONSE).of(rule);
    }

    static Condition ofEntry(HaproxyMap.Entry entry, Statement rule, Statement section, HaproxyState state) {
        return new HaproxyCondition(section, state, Moment.REQUEST).acl(entry.acl(), rule);
    }

    private Condition of(Statement rule) {
        int start = action(rule).size();
        if (start == rule.arguments.size()) {
            return Condition.ALWAYS;
        }
        Condition earlier = Condition.NEVER;
        Condition current = Condition.ALWAYS;
        boolean negated = false;
        for (Iterator<String> rest = rule.arguments.listIterator(start + 1); rest.hasNext(); ) {
            String word = rest.next();
            negated ^= word.startsWith("!");
            if (word.matches("(?i)or|\\|\\|")) {
                earlier = earlier.or(current);
                current = Condition.ALWAYS;
            } else if (!word.equals("!")) {
                Condition term = term(word.replaceFirst("^!", ""), rest, rule);
                current = current.and(negated ? term.not() : term);
                negated = false;
            }
        }
        return rule.argument(start).equals("unless") ? earlier.or(current).not() : earlier.or(current);
    }

    private Condition term(String name, Iterator<String> rest, Statement rule) {
        if (name.equals("{")) {
            List<String> words = new ArrayList<>();
            while (rest.hasNext() && !words.contains("}")) {
                words.add(rest.next());
            }
            words.remove("}");
            return acl(words, rule);
        }
        return section.all("acl").stream()
                .filter(acl -> acl.value().equals(name))
                .map(acl -> acl(acl.arguments.subList(1, acl.arguments.size()), acl.taken()))
                .reduce(Condition::or)
                .orElseGet(() -> switch (name) {
                    case "TRUE", "HTTP" -> Condition.ALWAYS;
                    case "FALSE" -> Condition.NEVER;
                    case "LOCALHOST" -> acl(List.of("src", "127.0.0.0/8", "::1"), rule);
                    case "METH_GET" -> acl(List.of("method", "GET", "HEAD"), rule);
                    default ->
                        name.startsWith("METH_") ? acl(List.of("method", name.substring(5)), rule) : Condition.UNKNOWN;
                });
    }

    /** The values of an ACL, with the way in which they are compared. */
    record Patterns(String method, List<String> values, boolean anyCase) {
        /** Empty for a flag without an equivalent, or a file that cannot be read. */
        static Optional<Patterns> of(String usual, List<String> words) {
            String method = usual;
            boolean anyCase = false;
            List<String> values = new ArrayList<>();
            int at = 0;
            for (; at < words.size() && words.get(at).startsWith("-"); at++) {
                String flag = words.get(at);
                if (flag.equals("--")) {
                    at++;
                    break;
                } else if (flag.equals("-i")) {
                    anyCase = true;
                } else if (flag.equals("-m") && at + 1 < words.size()) {
                    method = words.get(++at);
                } else if (flag.equals("-f") && at + 1 < words.size()) {
                    try {
                        values.addAll(HaproxyParser.entries(words.get(++at)));
                    } catch (IOException _) {
                        return Optional.empty();
                    }
                } else if (!flag.equals("-n")) {
                    return Optional.empty();
                }
            }
            values.addAll(words.subList(at, words.size()));
            // HAProxy puts in the value of an environment variable.
            return Optional.of(new Patterns(method, values, anyCase))
                    .filter(_ -> values.stream().noneMatch(value -> value.matches(".*\\$\\{?[A-Za-z_].*")));
        }

        /** Empty if there is no equivalent. */
        Optional<String> regex() {
            String any = values.stream()
                    .map(value -> method.equals("reg")
                            ? value
                            : Draft.quoted(method.equals("dir") ? value.replaceAll("^/+|/+$", "") : value))
                    .collect(Collectors.joining("|"));
            String one = values.size() == 1 ? any : "(?:" + any + ")";
            String regex = switch (method) {
                case "str" -> "^" + one + "$";
                case "beg" -> "^" + one;
                case "end" -> one + "$";
                case "dom" -> "(?:^|[./?:])" + one + "(?:$|[./?:])";
                case "dir" -> "(?:^|[/?])" + one + "(?:$|[/?])";
                case "found" -> "^";
                case "reg", "sub" -> one;
                default -> "";
            };
            return regex.isEmpty() || values.isEmpty() && !method.equals("found")
                    ? Optional.empty()
                    : Regexes.of(regex, anyCase);
        }

        Condition test(String subject, Kind kind) {
            return regex().map(regex -> Condition.of(RequestTest.of(subject, kind, regex)))
                    .orElse(Condition.UNKNOWN);
        }

        Patterns ignoringCase() {
            return new Patterns(
                    method,
                    values.stream()
                            .map(value -> method.equals("reg") ? value : value.toLowerCase(Locale.ROOT))
                            .toList(),
                    true);
        }
    }

    /** @param origin gets the differences */
    private Condition acl(List<String> words, Statement origin) {
        String expression = words.isEmpty() ? "" : words.getFirst();
        if (moment != Moment.REQUEST && expression.equals("status")) {
            return status(words.subList(1, words.size()));
        }
        if (moment != Moment.REQUEST
                && !HaproxyState.LASTING.matcher(expression).matches()) {
            if (moment == Moment.OWN_RESPONSE || !FORGOTTEN.matcher(expression).matches()) {
                return Condition.UNKNOWN;
            }
            origin.differs("as in HAProxy, this test of the request never holds for a response");
            return Condition.NEVER;
        }
        Matcher fetch = FETCH.matcher(state.variables.getOrDefault(expression, expression));
        Optional<Patterns> found = fetch.matches()
                ? Patterns.of(Objects.requireNonNullElse(fetch.group(2), "str"), words.subList(1, words.size()))
                : Optional.empty();
        if (found.isEmpty()) {
            return Condition.UNKNOWN;
        }
        String field = Objects.requireNonNullElse(fetch.group(3), "");
        boolean host = field.equalsIgnoreCase("Host") && fetch.group(1).endsWith("hdr");
        String converters = fetch.group(4).replace(",lower", "");
        Patterns patterns =
                converters.equals(fetch.group(4)) ? found.get() : found.get().ignoringCase();
        boolean bareHost = host && WITHOUT_PORT.matcher(converters).matches();
        if (!converters.isEmpty()
                && !bareHost
                && !(converters.equals(",url_dec") && fetch.group(1).equals("path"))) {
            return Condition.UNKNOWN;
        }
        return switch (fetch.group(1)) {
            case "always_true", "always_false" -> Condition.of(fetch.group(1).equals("always_true"));
            case "ssl_fc" -> patterns.values.isEmpty() ? state.listeners(HaproxyState.Port::tls) : Condition.UNKNOWN;
            case "dst_port" ->
                patterns.values.stream().allMatch(value -> value.matches("\\d+|eq"))
                        ? state.listeners(port -> patterns.values.contains(port.number()))
                        : Condition.UNKNOWN;
            case "src" ->
                patterns.method.matches("str|ip")
                        ? Condition.of(new RequestTest(
                                "address",
                                Kind.NETWORKS,
                                patterns.values.stream().distinct().toList()))
                        : Condition.UNKNOWN;
            case "method" ->
                patterns.method.equals("str")
                        ? Condition.of(RequestTest.oneOf(
                                RequestTest.METHODS,
                                patterns.values.stream()
                                        .map(value -> value.toUpperCase(Locale.ROOT))
                                        .toList()))
                        : Condition.UNKNOWN;
            case "path" -> path(state.path, patterns, origin);
            case HaproxyState.FIRST_PATH -> path(PathTemplate.UNCHANGED, patterns, origin);
            case "base" -> isEdited("Host") ? Condition.UNKNOWN : base(patterns, origin);
            case "url", "pathq" -> state.path.isUnchanged() ? patterns.test("uri", Kind.REGEX) : Condition.UNKNOWN;
            case "ssl_fc_sni" ->
                state.listeners(HaproxyState.Port::tls)
                        .and(host(
                                patterns,
                                RequestTest.HOSTS,
                                origin.differs("the request's host is tested instead of SNI")));
            case "hdr", "fhdr" ->
                isEdited(field) || field.isEmpty()
                        ? Condition.UNKNOWN
                        : host
                                ? host(patterns, bareHost ? RequestTest.HOSTS : RequestTest.AUTHORITY, origin)
                                : field(
                                        "headers:" + field.toLowerCase(Locale.ROOT),
                                        fetch.group(1).equals("hdr") ? Kind.ANY : Kind.REGEX,
                                        patterns);
            case "cook" -> isEdited("Cookie") || field.isEmpty() ? Condition.UNKNOWN : cookie(field, patterns, origin);
            case "url_param", "urlp" -> field.isEmpty() ? Condition.UNKNOWN : parameter(field, patterns, origin);
            case "env" -> environment(field, patterns, origin);
            default -> Condition.UNKNOWN;
        };
    }

    /** Routes see the client's header, but HAProxy sees the edited one. */
    private boolean isEdited(String header) {
        return state.set.containsKey(header) || state.added.containsKey(header);
    }

    /** Unlike {@code $NAME}, this sample reads the environment also without {@code --env}. */
    private Condition environment(String name, Patterns patterns, Statement origin) {
        Optional<Boolean> holds = state.environment
                .value(name)
                .or(() -> Optional.ofNullable(System.getenv(name)))
                .flatMap(value -> patterns.method.equals("bool")
                        ? Optional.of(value.matches("-?0*[1-9].*"))
                        : patterns.regex()
                                .map(regex ->
                                        Regexes.compile(regex).matcher(value).find()));
        holds.ifPresent(_ -> origin.differs("it has the value that " + name + " had during the import"));
        return holds.map(Condition::of).orElse(Condition.UNKNOWN);
    }

    /** An operator applies to all numbers after it. */
    private static Condition status(List<String> words) {
        IntPredicate any = _ -> false;
        String operator = "eq";
        for (String word : words.subList(String.join(" ", words).startsWith("-m int ") ? 2 : 0, words.size())) {
            if (word.matches("eq|[gl][et]")) {
                operator = word;
            } else if (word.matches("\\d{1,9}")) {
                int number = Integer.parseInt(word);
                any = any.or(
                        switch (operator) {
                            case "ge" -> status -> status >= number;
                            case "gt" -> status -> status > number;
                            case "le" -> status -> status <= number;
                            case "lt" -> status -> status < number;
                            default -> status -> status == number;
                        });
            } else if (word.matches("\\d{1,9}[:-]\\d{1,9}") && operator.equals("eq")) {
                String[] ends = word.split("[:-]", -1);
                any = any.or(status -> status >= Integer.parseInt(ends[0]) && status <= Integer.parseInt(ends[1]));
            } else {
                return Condition.UNKNOWN;
            }
        }
        return Condition.of(RequestTest.oneOf(
                RequestTest.STATUS,
                IntStream.range(200, 600).filter(any).mapToObj(String::valueOf).toList()));
    }

    private static Condition field(String subject, Kind kind, Patterns patterns) {
        Condition present = Condition.of(RequestTest.of(subject, Kind.REGEX, "^"));
        String count = String.join(" ", patterns.values);
        return switch (patterns.method) {
            case "found" -> present;
            case "cnt" ->
                count.matches("(eq )?0|lt 1")
                        ? present.not()
                        : count.matches("gt 0|ge 1") ? present : Condition.UNKNOWN;
            default -> patterns.test(subject, kind);
        };
    }

    private static Condition parameter(String name, Patterns patterns, Statement origin) {
        if (patterns.method.matches("found|cnt")) {
            origin.differs("a parameter after a semicolon does not count, and one without an equals sign does");
        }
        return field("query:" + name, Kind.ANY, patterns);
    }

    /** HAProxy also reads cookies with spaces around the equals sign, and after commas. */
    private static Condition cookie(String name, Patterns patterns, Statement origin) {
        Optional<String> value = new Patterns("sub", patterns.values, false)
                .regex()
                .map(any -> patterns.anyCase ? "(?i:" + any + ")" : any);
        if (value.isEmpty() || !patterns.method.matches("str|beg|end|sub")) {
            origin.differs("a cookie with spaces around its equals sign does not count");
            return field("cookies:" + name, Kind.ANY, patterns);
        }
        return Condition.of(RequestTest.of(
                "headers:cookie",
                Kind.REGEX,
                "(?:^|[;,])\\s*" + Draft.quoted(name) + "\\s*=\\s*"
                        + (patterns.method.matches("str|beg") ? "" : "[^;]*") + value.get()
                        + (patterns.method.matches("str|end") ? "\\s*(?:[;,]|$)" : "")));
    }

    private Condition path(PathTemplate path, Patterns patterns, Statement origin) {
        if (patterns.values.stream().anyMatch(value -> value.matches(".*(//|%|/\\./|\\\\?\\.\\\\?\\.).*"))) {
            origin.differs(
                    "paths are matched in normal form: without dot segments, doubled slashes and needless escapes");
        }
        boolean plain = !patterns.anyCase
                && patterns.method.matches("str|beg")
                && patterns.values.stream().allMatch(value -> value.matches("(/[\\w.~-]+)*/?") && !value.isEmpty());
        if (plain) {
            return patterns.values.stream()
                    .map(value -> patterns.method.equals("beg") && value.equals("/")
                            ? Condition.ALWAYS
                            : path.passes(
                                    RequestTest.of(
                                            RequestTest.PATH,
                                            patterns.method.equals("str") ? Kind.ONE_OF : Kind.PREFIX,
                                            value),
                                    state.requests))
                    .reduce(Condition.NEVER, Condition::or);
        }
        return patterns.regex()
                .map(regex -> path.passes(
                        RequestTest.of(RequestTest.PATH, Kind.REGEX, Regexes.forEncodedPaths(regex)), state.requests))
                .orElse(Condition.UNKNOWN);
    }

    /** {@code base} is the header Host, followed by the path. */
    private Condition base(Patterns patterns, Statement origin) {
        if (!patterns.method.matches("str|beg")
                || !patterns.values.stream().allMatch(value -> value.indexOf('/') > 0)) {
            return Condition.UNKNOWN;
        }
        Condition any = Condition.NEVER;
        for (String value : patterns.values) {
            int slash = value.indexOf('/');
            Patterns host = new Patterns("str", List.of(value.substring(0, slash)), patterns.anyCase);
            Patterns path = new Patterns(patterns.method, List.of(value.substring(slash)), patterns.anyCase);
            any = any.or(host(host, RequestTest.AUTHORITY, origin).and(path(state.path, path, origin)));
        }
        return any;
    }

    private static Condition host(Patterns patterns, String subject, Statement origin) {
        if (patterns.method.matches("found|cnt")) {
            return field(RequestTest.AUTHORITY, Kind.REGEX, patterns);
        }
        if (!patterns.anyCase) {
            origin.differs("the case of the host is ignored");
        }
        Patterns lower = patterns.ignoringCase();
        return patterns.method.equals("str")
                ? Condition.of(RequestTest.oneOf(subject, lower.values))
                : lower.test(subject, Kind.REGEX);
    }
}
