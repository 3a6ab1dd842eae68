package io.weir.importers;

import static io.weir.importers.Draft.map;
import static io.weir.importers.HaproxyImport.after;

import io.weir.importers.RequestTest.Kind;
import io.weir.importers.RouteList.Leaf;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Follows requests through the rules of a frontend and of the backend that it selects. */
final class HaproxyRules {
    private static final int MAX_BRANCHES = 64;

    /** Rules that end a request or change it. */
    private static final Pattern ENDS = Pattern.compile(
            "block|redirect|monitor-uri|use-server|reqi?(deny|tarpit)|http-response deny|tcp-request (connection|content|session)"
                    + "|http-request (allow|deny|auth|reject|tarpit|silent-drop|redirect|return|use-service|lua\\..*|send-spoe-group|set-(pathq|uri|query|method)|replace-(pathq|uri))");

    private static final Pattern EDITS = Pattern.compile(
            "reqi?rep|reqadd|reqi?del|http-request ((set|add|del|replace)-(header|value)|(set|replace)-path|set-var\\(.*|set-src)");
    private static final Pattern REGSUB =
            Pattern.compile("%\\[path,regsub\\([\"']?([^,\"']+)[\"']?,[\"']?([^,\"']*)[\"']?\\)]");
    /** A sample that removes a fixed beginning of the host. */
    private static final Pattern HOST_PREFIX = Pattern.compile(
            "%\\[(?:req\\.)?hdr\\((?i:host)\\)(?:,lower)?,regsub\\(\\^([a-z\\d-]+\\\\?\\.),(?:,i?)?\\)]");

    /** A target that ends with a sample that replaces a fixed beginning of the path. */
    private static final Pattern PATH_PREFIX = Pattern.compile(
            "[^?]*(%\\[(path|pathq|url|capture\\.req\\.uri),regsub\\((\\^/(?:[\\w/-]|\\\\\\.)*),([\\w/.-]*),?\\)])");

    private static final Pattern REQUEST_LINE = Pattern.compile("\\^\\(\\[\\^ :?]\\*\\) (/.*)");
    private static final Pattern RATE =
            Pattern.compile("\\{ (?:sc_http_req_rate\\(0\\)|sc0_http_req_rate|src_http_req_rate) g[te] (\\d{1,9}) }");

    private final Draft draft;
    private final HaproxyImport file;
    private final Statement frontend;

    HaproxyRules(Draft draft, HaproxyImport file, Statement frontend) {
        this.draft = draft;
        this.file = file;
        this.frontend = frontend;
    }

    static boolean decides(Statement rule) {
        return rule.name.equals(HaproxyParser.UNDECIDED)
                ? rule.children.stream()
                        .anyMatch(line -> decides(line) || line.name.matches("acl|use_backend|default_backend"))
                : ENDS.matcher(rule.name).matches() && !rule.value().matches("track-sc\\d|capture|set-var.*");
    }

    /** In the order in which HAProxy applies them. */
    private List<Statement> rules(Statement section) {
        return file.lines(section).stream()
                .filter(rule -> decides(rule) || EDITS.matcher(rule.name).matches())
                .sorted(Comparator.comparingInt(HaproxyRules::phase))
                .toList();
    }

    private static int phase(Statement rule) {
        return List.of(
                        ".if",
                        "tcp-request connection",
                        "tcp-request session",
                        "tcp-request content",
                        "monitor-uri",
                        "block",
                        "http",
                        "req",
                        "redirect")
                .indexOf(rule.name.replaceFirst("^(http|req).*", "$1"));
    }

    List<Leaf> convert(HaproxyState state) {
        return run(state, frontend, rules(frontend), passed -> select(passed, frontend.all("use_backend")));
    }

    private List<Leaf> select(HaproxyState state, List<Statement> choices) {
        if (choices.isEmpty()) {
            return named(state, "");
        }
        Statement choice = choices.getFirst().taken();
        return state.requests
                .split(HaproxyCondition.of(choice, frontend, state))
                .map(
                        matched -> matched.exact()
                                ? chosen(state.copy(matched), choice)
                                : List.of(Leaf.blocked(matched, choice, "routes cannot test its condition")),
                        others -> select(state.copy(others), choices.subList(1, choices.size())));
    }

    private List<Leaf> chosen(HaproxyState state, Statement choice) {
        if (file.backend(choice.value()).isPresent()) {
            return named(state, choice.value());
        }
        Optional<HaproxyMap> map = file.lookup(choice.value());
        if (map.isEmpty()) {
            return List.of(Leaf.blocked(
                    state.requests, choice, "its backend is neither a fixed name nor in a map that can be read here"));
        }
        choice.differs("the entries of the map become routes, so later changes of the map have no effect");
        return state.requests.first(
                map.get().entries(),
                entry -> HaproxyCondition.ofEntry(entry, choice, frontend, state),
                (entry, matched) -> matched.exact()
                        ? named(state.copy(matched), entry.text())
                        : List.of(Leaf.blocked(matched, choice, "routes cannot test an entry of its map")),
                others -> named(state.copy(others), map.get().otherwise()));
    }

    /** For a name that no backend has, HAProxy uses the default backend, and tries no further rule. */
    private List<Leaf> named(HaproxyState state, String name) {
        return file.backend(name)
                .or(() -> file.defaultBackend(frontend))
                .map(backend -> backend(state, backend))
                .orElseGet(() -> new HaproxyRoute(draft, file, frontend, frontend)
                        .respond(state, map("respond", map("status", 503)), frontend));
    }

    private List<Leaf> backend(HaproxyState state, Statement backend) {
        return run(
                state,
                backend,
                backend.equals(frontend) ? List.of() : rules(backend),
                passed -> new HaproxyRoute(draft, file, frontend, backend).forward(passed));
    }

    private List<Leaf> run(
            HaproxyState before, Statement section, List<Statement> rules, Function<HaproxyState, List<Leaf>> end) {
        if (rules.isEmpty()) {
            return end.apply(before);
        }
        Statement rule = rules.getFirst().taken();
        HaproxyState state = before.copy(before.requests);
        List<Statement> later = rules.subList(1, rules.size());
        Function<HaproxyState, List<Leaf>> next = changed -> run(changed, section, later, end);
        if (limitsRate(rule, section, state) || isIdle(rule, later)) {
            return next.apply(state);
        }
        Requests.Split split = state.requests.split(
                rule.name.equals("monitor-uri")
                        ? Condition.of(RequestTest.of("uri", Kind.REGEX, "^" + Draft.quoted(rule.value()) + "$"))
                                .and(Condition.of(RequestTest.of(RequestTest.PATH, Kind.ONE_OF, rule.value())))
                        : HaproxyCondition.of(rule, section, state));
        boolean edits = EDITS.matcher(rule.name).matches();
        state.branches *= edits && split.rest().isPresent() ? split.matched().size() + 1 : 1;
        boolean possible = split.isExact() && state.branches <= MAX_BRANCHES;
        if (!possible && rule.name.matches("reqadd|http-request (\\w+-(header|value)|set-var.*)")) {
            rule.impossible("routes cannot test its condition; a header is always removed");
            state.branches = before.branches;
            state.variables.remove(rule.name.replaceFirst(".*set-", ""));
            if (!rule.name.contains("set-var")) {
                state.set.put(rule.value().replaceFirst(":.*", ""), "");
            }
            return next.apply(state);
        }
        return split.map(
                matched -> {
                    if (!matched.exact() || edits && !possible) {
                        return List.of(Leaf.blocked(matched, rule, "routes cannot test its condition"));
                    }
                    if (rule.name.equals("http-request allow") || rule.value().equals("accept")) {
                        return run(
                                state.copy(matched),
                                section,
                                later.stream()
                                        .filter(other -> phase(other) != phase(rule))
                                        .toList(),
                                end);
                    }
                    if (rule.name.endsWith("redirect")) {
                        return redirect(state.copy(matched), rule, section, HaproxyCondition.action(rule));
                    }
                    return edits ? edit(state.copy(matched), rule, next) : answer(state.copy(matched), rule, section);
                },
                others -> next.apply(state.copy(others)));
    }

    /** A rule that accepts has no effect without a later one that rejects. */
    private static boolean isIdle(Statement rule, List<Statement> later) {
        return (rule.value().equals("accept") || rule.name.equals("http-request allow"))
                && later.stream().noneMatch(other -> phase(other) == phase(rule));
    }

    /** Converts the usual use of a stick table, and returns whether the rule is one. */
    private boolean limitsRate(Statement rule, Statement section, HaproxyState state) {
        String condition = String.join(" ", rule.arguments).replaceFirst("^(.* )?if ", "");
        List<Statement> acls = section.all("acl").stream()
                .filter(acl -> acl.value().equals(condition))
                .toList();
        Matcher rate = RATE.matcher(
                acls.size() == 1
                        ? String.join(" ", acls.getFirst().arguments).replaceFirst("^\\S+", "{") + " }"
                        : condition);
        Statement table = section.child("stick-table");
        Matcher period =
                Pattern.compile("http_req_rate\\((\\d{1,6})([smh])\\)").matcher(String.join(" ", table.arguments));
        List<Statement> tracks = section.children.stream()
                .filter(line -> (line.name + " " + String.join(" ", line.arguments)).matches(".* track-sc0 src"))
                .toList();
        if (!rule.name.matches("http-request (deny|return)")
                || !rule.arguments.contains("if")
                || !rate.matches()
                || !period.find()
                || tracks.isEmpty()) {
            return false;
        }
        long amount = Long.parseLong(rate.group(1));
        long seconds = Long.parseLong(period.group(1))
                * (period.group(2).equals("s") ? 1 : period.group(2).equals("m") ? 60 : 3600);
        tracks.forEach(Statement::taken);
        table.taken();
        return state.policies.add(draft.policy(
                "rate-limit",
                rule.differs("it is a token bucket over all nodes, and excess requests get 429"),
                map(
                        "key",
                        "address",
                        "rate",
                        Math.max(1, amount * 3600 / Math.max(1, seconds)) + "/h",
                        "burst",
                        amount)));
    }

    private List<Leaf> edit(HaproxyState state, Statement rule, Function<HaproxyState, List<Leaf>> next) {
        String name = rule.value();
        Matcher line = REQUEST_LINE.matcher(name);
        Matcher regsub = REGSUB.matcher(name);
        switch (rule.name.replace("http-request ", "")) {
            case "replace-path" -> {
                return replacePath(state, rule, name, rule.argument(1), next);
            }
            case "reqrep", "reqirep" -> {
                return line.matches() && rule.argument(1).startsWith("\\1 /")
                        ? replacePath(
                                state,
                                rule,
                                "^" + line.group(1),
                                Pattern.compile("\\\\([2-9])")
                                        .matcher(rule.argument(1).substring(3))
                                        .replaceAll(group -> "\\\\" + (Integer.parseInt(group.group(1)) - 1)),
                                next)
                        : List.of(Leaf.blocked(state.requests, rule, "only changes of the path are converted"));
            }
            case "set-path" -> {
                if (regsub.matches()) {
                    return setByRegsub(state, rule, regsub.group(1), regsub.group(2), next);
                }
                Optional<String> path = state.template(name);
                if (path.isEmpty()) {
                    return List.of(Leaf.blocked(state.requests, rule, "it has a value without an equivalent"));
                }
                changePath(state, path.get());
            }
            case "set-src" -> {
                return file.testsAddresses()
                        ? List.of(Leaf.blocked(
                                state.requests, rule, "set trusted and client-address-header of the listener"))
                        : next.apply(noted(state, rule));
            }
            case "reqadd" ->
                header(
                        state,
                        rule,
                        "add",
                        name.replaceFirst(":.*", ""),
                        name.replaceFirst("[^:]*: *", "").replace("%", "%%"));
            case "reqdel", "reqidel" -> {
                if (!name.matches("\\^[\\w-]+(:|:\\.\\*)")) {
                    return List.of(Leaf.blocked(state.requests, rule, "only the removal of one header is converted"));
                }
                state.set.put(name.replaceAll("^\\^|:.*", ""), "");
            }
            case "del-header" -> {
                if (rule.arguments.contains("-m")) {
                    return List.of(Leaf.blocked(state.requests, rule, "headers are removed by their whole name"));
                }
                header(state, rule, "set", name, "");
            }
            case "set-header", "add-header" -> {
                if (name.equalsIgnoreCase("X-Request-Id")
                        && state.template(rule.argument(1)).equals(Optional.of("{request.id}"))) {
                    state.policies.add(draft.policy("request-id", rule, map("trust", false)));
                } else {
                    header(state, rule, rule.name.contains("set-") ? "set" : "add", name, rule.argument(1));
                }
            }
            case "replace-header", "replace-value" -> header(state, rule, "set", name, "%[replaced]");
            default -> {
                String variable = rule.name.replaceFirst(".*set-", "");
                state.variables.put(variable, name);
            }
        }
        return next.apply(state);
    }

    private static HaproxyState noted(HaproxyState state, Statement rule) {
        rule.differs(
                "the client's address comes from a header only with trusted and client-address-header of the listener");
        return state;
    }

    private static void header(HaproxyState state, Statement rule, String verb, String name, String format) {
        Optional<String> template = state.template(format);
        if (name.equalsIgnoreCase("X-Request-Id")) {
            rule.differs(Draft.OWN_REQUEST_ID);
        } else if (name.matches("(?i)Connection|Upgrade|Via|Keep-Alive")
                || name.equalsIgnoreCase("X-Forwarded-For") && (format.isEmpty() || format.contains("%"))
                || name.equalsIgnoreCase("X-Forwarded-Host") && format.matches("%\\[[^]]*](:%\\[[^]]*]|:%\\w+)?")) {
            rule.notNeeded("Weir sets this header itself");
        } else if (template.isEmpty() && !name.equalsIgnoreCase("Host")) {
            rule.impossible(
                    "it has a value without an equivalent; the header is removed, so that clients cannot set it");
            state.set.put(name, "");
        } else if (name.equalsIgnoreCase("Host")
                && template.filter(text -> !text.contains("{") || text.equals("{request.authority}"))
                        .isEmpty()) {
            rule.impossible("Host can only be a fixed name; the backend gets the client's");
        } else if (verb.equals("set")
                || name.matches("(?i)X-Forwarded-(For|Proto|Host)")
                || "".equals(state.set.get(name))) {
            state.added.remove(name);
            state.set.put(name, template.orElseThrow());
        } else {
            state.added.merge(name, template.orElseThrow(), (first, second) -> first + ", " + second);
        }
        if (!format.isEmpty() && !format.contains("%")) {
            rule.setsHeader(name);
        }
    }

    private static void changePath(HaproxyState state, String template) {
        if (state.path.isUnchanged()) {
            state.variables.replaceAll(
                    (_, expression) -> expression.equals("path") ? HaproxyState.FIRST_PATH : expression);
        }
        state.path = new PathTemplate(template);
        state.variables.values().removeIf(expression -> expression.matches("(path|url).*"));
    }

    /** regsub keeps the text around its match. */
    private static List<Leaf> setByRegsub(
            HaproxyState state,
            Statement rule,
            String regex,
            String replacement,
            Function<HaproxyState, List<Leaf>> next) {
        if (regex.contains("(") || regex.contains("|")) {
            return List.of(
                    Leaf.blocked(state.requests, rule, "regsub is converted without groups and alternatives only"));
        }
        return regex.startsWith("^")
                ? replacePath(state, rule, regex + "(.*)", replacement + "\\1", next)
                : replacePath(state, rule, "^(.*?)" + regex + "(.*)", "\\1" + replacement + "\\2", next);
    }

    private static List<Leaf> replacePath(
            HaproxyState state, Statement rule, String pcre, String format, Function<HaproxyState, List<Leaf>> next) {
        Optional<RequestTest> test = Regexes.of(Regexes.forEncodedPaths(pcre), rule.name.equals("reqirep"))
                .map(regex -> RequestTest.of(RequestTest.PATH, Kind.REGEX, regex));
        Condition condition = Regexes.needsSpace(pcre)
                ? Condition.NEVER
                : test.map(regex -> state.path.passes(regex, state.requests)).orElse(Condition.UNKNOWN);
        return state.requests
                .split(condition)
                .map(
                        matched -> {
                            Optional<PathTemplate.Groups> groups =
                                    test.filter(_ -> matched.exact()).map(regex -> state.path.groups(regex, matched));
                            Optional<String> path = groups.flatMap(found -> state.template(format)
                                            .map(template -> Pattern.compile("\\\\(\\d)")
                                                    .matcher(template)
                                                    .replaceAll(group -> Matcher.quoteReplacement(
                                                            found.values().getOrDefault(group.group(1), "{?}")))))
                                    .filter(text -> !text.contains("{?}"));
                            if (path.isEmpty()) {
                                return List.of(
                                        Leaf.blocked(matched, rule, "routes cannot test it, or cannot build its path"));
                            }
                            HaproxyState changed =
                                    state.copy(groups.orElseThrow().requests());
                            changePath(changed, path.get());
                            return next.apply(changed);
                        },
                        others -> next.apply(state.copy(others)));
    }

    private List<Leaf> answer(HaproxyState state, Statement rule, Statement section) {
        List<String> words = HaproxyCondition.action(rule);
        Map<String, Object> action = map();
        if (rule.name.matches("block|http-request (deny|reject|tarpit|silent-drop)")
                || rule.value().matches("reject|silent-drop") && rule.name.startsWith("tcp-")) {
            if (!rule.name.matches("block|http-request deny")) {
                rule.differs("the client gets an error at once, and keeps its connection");
            }
            action.put(
                    "respond", map("status", status(words, words.contains("status") ? "status" : "deny_status", 403)));
        } else if (rule.name.equals("monitor-uri")) {
            frontend.all("monitor").forEach(line -> line.impossible("the path always gets 200"));
            rule.differs("the response has no body");
            action.put("respond", map("status", 200));
        } else if (rule.name.endsWith("use-service") && rule.value().equals("prometheus-exporter")) {
            rule.differs("it gets 404: metrics are on Weir's admin port");
            action.put("respond", map("status", 404));
        } else if (rule.name.endsWith("return")
                && words.stream().noneMatch(word -> word.matches(".*files?"))
                && !after(words, "lf-string").contains("%")) {
            action.put(
                    "respond",
                    map(
                            "status",
                            status(words, "status", 200),
                            "content-type",
                            after(words, "content-type"),
                            "body",
                            after(words, "string") + after(words, "lf-string")));
            for (int i = 0; i + 2 < words.size(); i++) {
                if (words.get(i).equals("hdr") && words.get(i + 2).contains("%")) {
                    rule.impossible("headers with variables are left out");
                } else if (words.get(i).equals("hdr")) {
                    Draft.nested(action, "response-headers.set").put(words.get(i + 1), words.get(i + 2));
                }
            }
        }
        if (action.isEmpty()) {
            return List.of(Leaf.blocked(state.requests, rule, "it has no equivalent"));
        }
        return new HaproxyRoute(draft, file, frontend, section).respond(state, action, rule);
    }

    /** A regsub in the target divides the requests into those that it changes, and the others. */
    private List<Leaf> redirect(HaproxyState state, Statement rule, Statement section, List<String> words) {
        String target = after(words, words.contains("prefix") ? "prefix" : "location");
        Matcher host = HOST_PREFIX.matcher(target);
        if (host.find() && !state.set.containsKey("Host")) {
            rule.differs("a host that is shortened loses its port");
            RequestTest test = RequestTest.of(RequestTest.HOSTS, Kind.REGEX, "^" + host.group(1) + "(?P<rest>.*)");
            return state.requests
                    .split(Condition.of(test))
                    .map(
                            matched -> redirect(
                                    state.copy(matched),
                                    rule,
                                    section,
                                    replaced(words, host.group(), HaproxyState.REST_OF_HOST)),
                            others -> redirect(
                                    state.copy(others), rule, section, replaced(words, host.group(), "%[hdr(host)]")));
        }
        Matcher path = PATH_PREFIX.matcher(target);
        if (path.matches() && words.contains("location") && state.path.isUnchanged()) {
            List<String> plain = Stream.concat(
                            replaced(words, path.group(1), "%[path]").stream(),
                            path.group(2).equals("path") ? Stream.empty() : Stream.of("keep-query"))
                    .toList();
            return setByRegsub(
                    state, rule, path.group(3), path.group(4), changed -> redirect(changed, rule, section, plain));
        }
        Optional<String> location = location(state, words, rule);
        if (location.isEmpty()) {
            return List.of(Leaf.blocked(state.requests, rule, "its target has a value without an equivalent"));
        }
        Map<String, Object> action =
                map("redirect", map("status", status(words, "code", 302), "location", location.get()));
        if (words.contains("set-cookie")) {
            Draft.set(action, "response-headers.set.Set-Cookie", after(words, "set-cookie") + "; path=/;");
        } else if (words.contains("clear-cookie")) {
            Draft.set(action, "response-headers.set.Set-Cookie", after(words, "clear-cookie") + "; path=/; Max-Age=0;");
        }
        return new HaproxyRoute(draft, file, frontend, section).respond(state, action, rule);
    }

    private static List<String> replaced(List<String> words, String sample, String other) {
        return words.stream().map(word -> word.replace(sample, other)).toList();
    }

    private static Optional<String> location(HaproxyState state, List<String> words, Statement rule) {
        String query = words.contains("drop-query") ? "" : "?{query}";
        if (words.contains("append-slash")) {
            rule.differs("a path that ends with a slash gets another, and one with a query gets one too");
        }
        String rest = state.path.text() + (words.contains("append-slash") ? "/" : "") + query;
        if (words.contains("scheme")) {
            return state.template(after(words, "scheme") + "://%[hdr(host)]").map(start -> start + rest);
        }
        if (words.contains("prefix")) {
            return state.template(after(words, "prefix")).map(start -> (start.equals("/") ? "" : start) + rest);
        }
        return state.template(after(words, "location"))
                .map(start -> start + (words.contains("keep-query") ? query : ""));
    }

    private static Object status(List<String> words, String keyword, int otherwise) {
        return words.contains(keyword) ? Draft.number(after(words, keyword)) : otherwise;
    }
}
