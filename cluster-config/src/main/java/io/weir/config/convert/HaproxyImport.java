package io.weir.config.convert;

import static io.weir.config.convert.Draft.map;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts HAProxy's frontends and backends. The order of its rules becomes the priority of routes. */
final class HaproxyImport {
    private static final Pattern QUIC = Pattern.compile("^quic[46]@");
    private static final Pattern WORD =
            Pattern.compile("#.*|\"((?:[^\"\\\\]++|\\\\.)*+)\"|'([^']*)'|((?:\\\\.|[^\\s#])++)");
    private static final Pattern SECTION = Pattern.compile(
            "global|defaults|frontend|backend|listen|resolvers|userlist|peers|cache|mailers|program|ring|http-errors|crt-store|log-forward|fcgi-app");
    private static final Set<String> TWO_WORDS =
            Set.of("option", "timeout", "http-request", "http-response", "http-check", "tcp-request");
    private static final Pattern DECIDES = Pattern.compile(
            "block|redirect|use-server|reqi?(deny|rep|tarpit)|tcp-request (connection|content|session)|http-response deny|http-request (deny|auth|reject|tarpit|silent-drop|redirect|return|use-service|lua\\..*|(set|replace)-(path|pathq|uri|query|method))");

    private final Draft draft;
    private final Map<String, Statement> backends = new HashMap<>();
    private final Map<Statement, Statement> defaults = new HashMap<>();
    private boolean testsAddresses;

    HaproxyImport(Draft draft) {
        this.draft = draft;
    }

    static Statement parse(String text, String file) throws IOException {
        Statement root = new Statement(file + ":1", List.of(""));
        int number = 0;
        for (String line : text.split("\n", -1)) {
            String place = file + ":" + ++number;
            List<String> words = WORD.matcher(line)
                    .results()
                    .flatMap(word -> Stream.of(word.group(1), word.group(2), word.group(3)))
                    .filter(Objects::nonNull)
                    .map(word -> word.replaceAll("\\\\([ #\"\\\\])", "$1"))
                    .collect(Collectors.toCollection(ArrayList::new));
            if (words.isEmpty()) {
                continue;
            }
            if (words.size() > 1 && TWO_WORDS.contains(words.get(0))) {
                words.set(0, words.get(0) + " " + words.remove(1));
            }
            boolean opens = SECTION.matcher(words.get(0)).matches();
            if (words.get(0).equals(".if") || !opens && root.children.isEmpty()) {
                throw new IOException(
                        place
                                + ": is conditional or outside a section (expected global, defaults, frontend, backend or listen)");
            }
            (opens ? root : root.children.get(root.children.size() - 1)).children.add(new Statement(place, words));
        }
        return root;
    }

    void convert(Statement root) {
        Statement latest = new Statement(root.place, List.of("defaults"));
        for (Statement section : root.children) {
            latest = section.name.equals("defaults") ? section.taken() : latest;
            defaults.put(
                    section,
                    root.all("defaults").stream()
                            .filter(named -> section.argument(1).equals("from")
                                    && named.value().equals(section.argument(2)))
                            .findFirst()
                            .orElse(latest));
            section.all("log", "log-format", "option httplog", "option tcplog", "option dontlognull")
                    .forEach(one -> one.notNeeded("logs are node settings (weir.access-log)"));
            section.all("option forwardfor", "option redispatch", "option http-keep-alive", "http-reuse")
                    .forEach(one -> one.notNeeded("Weir always does this"));
        }
        root.all("global", "resolvers", "peers")
                .forEach(section -> section.notNeeded("process, DNS and cluster are node settings"));
        root.all("backend", "listen").forEach(section -> backends.put(section.value(), section));
        testsAddresses = root.children.stream()
                .flatMap(section -> section.children.stream())
                .anyMatch(line -> line.arguments.contains("src"));
        root.all("frontend", "listen").forEach(this::frontend);
    }

    private Statement setting(Statement section, String name) {
        return (section.all(name).isEmpty() ? defaults.getOrDefault(section, section) : section)
                .child(name)
                .taken();
    }

    static String after(List<String> words, String keyword) {
        int at = words.lastIndexOf(keyword);
        return at < 0 || at + 1 == words.size() ? "" : words.get(at + 1);
    }

    private void time(Statement section, String name, Map<String, Object> fields, String path) {
        Statement timeout = setting(section, "timeout " + name);
        if (timeout.isPresent()) {
            Draft.set(fields, path, Draft.duration(timeout.value(), "ms"));
        }
    }

    private List<Statement> rules(Statement section) {
        return Stream.of(defaults.getOrDefault(section, section), section)
                .flatMap(level -> level.children.stream())
                .filter(rule ->
                        DECIDES.matcher(rule.name).matches() && !rule.value().matches("accept|track-sc\\d|capture")
                                || testsAddresses && rule.name.equals("http-request set-src"))
                .sorted(Comparator.comparing((Statement rule) -> rule.name.equals("redirect"))
                        .thenComparing(rule -> !rule.name.startsWith("tcp-request")))
                .toList();
    }

    private boolean isDisabled(Statement section) {
        return Stream.of(defaults.getOrDefault(section, section), section)
                .flatMap(level -> level.all("disabled", "enabled").stream())
                .map(Statement::taken)
                .reduce((first, last) -> last)
                .filter(last -> last.name.equals("disabled"))
                .isPresent();
    }

    private void frontend(Statement section) {
        if (isDisabled(section)) {
            section.notNeeded("it is disabled");
            return;
        }
        boolean http = setting(section.taken(), "mode").value().equals("http");
        Statement backend = section.all("server").isEmpty()
                ? backends.get(setting(section, "default_backend").value())
                : section;
        if (!http
                        && (backend == null
                                || !rules(section).isEmpty()
                                || !rules(backend).isEmpty()
                                || !section.all("use_backend").isEmpty())
                || backend == null && !section.all("stats").isEmpty()) {
            section.takenWhole()
                    .impossible(
                            http
                                    ? "statistics are on Weir's admin port"
                                    : "of TCP frontends, only those with one backend and no rules are imported");
            return;
        }
        Optional<String> target = http || backend == null ? Optional.empty() : upstream(backend, false);
        if (!http && target.isEmpty()) {
            section.all("bind")
                    .forEach(bind -> bind.impossible("its backend cannot be imported; the listener is left out"));
            return;
        }
        List<String> listeners = new ArrayList<>();
        for (Statement bind : section.all("bind")) {
            if (!Collections.disjoint(bind.arguments, List.of("interface", "namespace", "crt-list"))) {
                bind.impossible(
                        "interface, namespace and crt-list can restrict who connects; the listener is left out");
                continue;
            }
            for (String address : bind.value().split(",", -1)) {
                if (QUIC.matcher(address).find()) {
                    if (!http
                            || section.all("bind").stream().noneMatch(tcp -> quicBinds(section, tcp, tcp.value())
                                    .contains(bind))) {
                        bind.impossible("HTTP/3 needs a bind for TCP with the same address and the same TLS options");
                    }
                    continue;
                }
                Map<String, Object> listener = listener(section, bind, address, http);
                if (http) {
                    quicBinds(section, bind, address).forEach(quic -> Draft.addHttp3(listener, quic));
                }
                target.ifPresent(name -> Draft.set(listener, "tcp.to", name));
                listeners.add(draft.share("listeners", section.value(), bind, listener));
            }
        }
        if (http && !listeners.isEmpty()) {
            routes(section, backend, listeners.stream().distinct().toList());
        }
    }

    /** The binds for QUIC that differ from this one for TCP only in their ALPN. Weir has one set of TLS options for both. */
    private static List<Statement> quicBinds(Statement section, Statement tcp, String address) {
        return section.all("bind").stream()
                .filter(bind -> QUIC.matcher(bind.value()).find()
                        && QUIC.matcher(bind.value()).replaceFirst("").equals(address))
                .filter(bind ->
                        tcp.arguments.contains("ssl") && optionsBesideAlpn(bind).equals(optionsBesideAlpn(tcp)))
                .toList();
    }

    private static String optionsBesideAlpn(Statement bind) {
        return String.join(" ", bind.arguments)
                .replaceFirst("^\\S+", "")
                .replaceAll(" (alpn \\S+|allow-0rtt|accept-proxy)", "");
    }

    private Map<String, Object> listener(Statement section, Statement bind, String address, boolean http) {
        Map<String, Object> listener = map(
                "address",
                address.replaceFirst("^(\\*|::|\\[::]|):(?=\\d+$)", "0.0.0.0:"),
                "limits",
                map("connections", Draft.number(setting(section, "maxconn").value())));
        List<String> words = bind.arguments;
        if (words.contains("ssl")) {
            Draft.set(
                    listener,
                    "tls.certificates",
                    IntStream.range(1, words.size())
                            .filter(at -> words.get(at - 1).equals("crt"))
                            .mapToObj(at -> draft.share(
                                    "certificates",
                                    section.value(),
                                    bind,
                                    map("chain", "file:" + words.get(at), "key", "file:" + words.get(at))))
                            .toList());
            if (words.contains("strict-sni")) {
                Draft.set(listener, "tls.strict-sni", true);
            }
            bind.differs("each crt must be one file with chain and key; Weir's own ciphers and protocols apply");
        }
        if (after(words, "verify").matches("required|optional")) {
            Draft.set(
                    listener,
                    "tls.client",
                    map(
                            "trust",
                            "file:" + after(words, "ca-file"),
                            "mode",
                            after(words, "verify"),
                            "crl",
                            after(words, "crl-file").replaceFirst("^.", "file:$0")));
        }
        if (words.contains("accept-proxy")) {
            listener.putAll(map("proxy-protocol", "accept", "trusted", List.of("127.0.0.1")));
            bind.differs("add the addresses of your load balancers to trusted");
        }
        if (http) {
            time(section, "client", listener, "timeouts.body");
            time(section, "http-keep-alive", listener, "timeouts.idle");
            time(section, "http-request", listener, "timeouts.head");
        }
        return listener;
    }

    private void routes(Statement section, @Nullable Statement backend, List<String> listeners) {
        record Rule(Statement origin, Map<String, Object> match, Map<String, Object> action) {}
        List<Rule> ordered = new ArrayList<>();
        List<String> policies = new ArrayList<>();
        for (Statement rule : Stream.concat(rules(section).stream(), section.all("use_backend").stream())
                .toList()) {
            if (addPolicies(rule, section, policies)) {
                continue;
            }
            for (HaproxyCondition condition : HaproxyCondition.of(rule, section)) {
                Map<String, Object> action = condition.isMatch() ? action(rule, section, policies) : map();
                if (action.isEmpty()) {
                    rule.impossible(Draft.BLOCKED);
                    Draft.block(action);
                }
                ordered.add(new Rule(rule, condition.match(), action));
            }
        }
        if (backend != null) {
            ordered.add(new Rule(section, Map.of(), forward(section, backend, policies)));
        }
        int priority = ordered.size();
        for (Rule rule : ordered) {
            Map<String, Object> route = map("match", map("listeners", listeners), "priority", --priority);
            Draft.nested(route, "match").putAll(rule.match);
            route.putAll(rule.action);
            draft.add("routes", section.value() + "-" + route.getOrDefault("to", "rule"), rule.origin, route);
        }
    }

    /** Converts a rule that applies to all routes of its section, and returns whether it is one. */
    private boolean addPolicies(Statement rule, Statement section, List<String> policies) {
        if (rule.name.endsWith("redirect")
                && String.join(" ", rule.arguments)
                        .matches("scheme https( code \\d+)?( (if ! ?|unless )\\{ ssl_fc })?")) {
            return policies.add(draft.policy("https-redirect", rule, map("status", status(rule, "code", 302))));
        }
        List<HaproxyCondition> conditions = HaproxyCondition.of(rule, section);
        if (!denies(rule) || !conditions.stream().allMatch(HaproxyCondition::isOnlyAddresses)) {
            return false;
        }
        if (!denyStatus(rule).toString().equals("403")) {
            rule.differs("the status is 403");
        }
        conditions.forEach(
                one -> policies.add(draft.policy("address", rule, map("allow", one.except(), "deny", one.sources()))));
        return true;
    }

    private static boolean denies(Statement rule) {
        return rule.name.matches("block|http-request (deny|reject)")
                || rule.name.startsWith("tcp-request") && rule.value().equals("reject");
    }

    private static Object status(Statement rule, String keyword, int otherwise) {
        return rule.arguments.contains(keyword) ? Draft.number(after(rule.arguments, keyword)) : otherwise;
    }

    private static Object denyStatus(Statement rule) {
        return status(rule, rule.arguments.contains("status") ? "status" : "deny_status", 403);
    }

    /** Empty if there is no equivalent. */
    private Map<String, Object> action(Statement rule, Statement section, List<String> policies) {
        List<String> words = rule.arguments;
        Statement backend = rule.name.equals("use_backend") ? backends.get(rule.value()) : null;
        if (backend != null) {
            return forward(section, backend, policies);
        }
        if (denies(rule)) {
            return map("respond", map("status", denyStatus(rule)));
        }
        if (rule.name.endsWith("redirect")
                && rule.value().matches("location|prefix")
                && !rule.argument(1).contains("%[")
                && Collections.disjoint(words, List.of("append-slash", "set-cookie", "clear-cookie"))) {
            String rest =
                    rule.value().equals("location") ? "" : words.contains("drop-query") ? "{path}" : "{path}?{query}";
            String start = !rest.isEmpty() && rule.argument(1).equals("/") ? "" : rule.argument(1);
            return map(
                    "policies",
                    List.copyOf(policies),
                    "redirect",
                    map("status", status(rule, "code", 302), "location", start + rest));
        }
        boolean fixed = rule.name.endsWith("return")
                && words.stream().noneMatch(word -> word.matches(".*files?|lf-string|hdr"));
        return fixed
                ? map(
                        "policies",
                        List.copyOf(policies),
                        "respond",
                        map(
                                "status",
                                status(rule, "status", 200),
                                "content-type",
                                after(words, "content-type"),
                                "body",
                                after(words, "string")))
                : map();
    }

    private Map<String, Object> forward(Statement frontend, Statement backend, List<String> inherited) {
        List<String> policies = new ArrayList<>(inherited);
        List<Statement> unknown = backend.equals(frontend)
                ? List.of()
                : rules(backend).stream()
                        .filter(rule -> !addPolicies(rule, backend, policies))
                        .toList();
        Optional<String> upstream = upstream(backend, true);
        Map<String, Object> route = map(
                "policies",
                policies.stream().distinct().toList(),
                "to",
                upstream.orElse(""),
                "request-headers",
                headers("http-request", frontend, backend),
                "response-headers",
                headers("http-response", backend, frontend));
        for (Statement rule : unknown) {
            rule.impossible(Draft.BLOCKED);
        }
        if (!unknown.isEmpty() || upstream.isEmpty()) {
            Draft.block(route);
        }
        return route;
    }

    private static Map<String, Object> headers(String side, Statement first, Statement second) {
        Map<String, Object> edits = map();
        Set<String> removed = new LinkedHashSet<>();
        Stream.of(first, second)
                .flatMap(section ->
                        section.all(side + " set-header", side + " add-header", side + " del-header").stream())
                .forEach(edit -> {
                    String verb = edit.taken().name.substring(side.length() + 1, side.length() + 4);
                    boolean plain = edit.arguments.size() == (verb.equals("del") ? 1 : 2)
                            && !edit.argument(1).contains("%");
                    if (!plain && edit.value().matches("(?i)X-Forwarded-(For|Proto|Host)")) {
                        edit.notNeeded("Weir sets this header itself");
                    } else if (plain && !verb.equals("del")) {
                        Draft.nested(edits, verb).put(edit.value(), edit.argument(1));
                        edit.setsHeader(edit.value());
                    } else {
                        if (!plain) {
                            edit.impossible(
                                    "it has a condition or a variable; in requests, the header is always removed");
                        }
                        if (plain || side.equals("http-request")) {
                            removed.add(edit.value());
                        }
                    }
                });
        edits.putAll(map("remove", List.copyOf(removed)));
        return edits;
    }

    /** Empty if Weir would use servers that HAProxy does not. */
    private Optional<String> upstream(Statement backend, boolean http) {
        setting(backend.taken(), "mode");
        if (isDisabled(backend)) {
            backend.takenWhole().impossible("it is disabled; " + Draft.BLOCKED);
            return Optional.empty();
        }
        Map<String, Object> upstream = map();
        boolean complete = new HaproxyServers(backend, defaults.getOrDefault(backend, backend)).convert(upstream);
        balance(setting(backend, "balance"), upstream);
        time(backend, "connect", upstream, "timeouts.connect");
        time(backend, "server", upstream, "timeouts.idle");
        upstream.putAll(map(
                "retry",
                map("attempts", Draft.number(setting(backend, "retries").value()))));
        if (http) {
            time(backend, "server", upstream, "timeouts.response");
            Statement cookie = setting(backend, "cookie");
            if (cookie.isPresent()) {
                Draft.set(
                        upstream,
                        "sticky.cookie",
                        cookie.differs("Weir sets a cookie of its own; sessions move once")
                                        .arguments
                                        .contains("insert")
                                ? cookie.value()
                                : "weir-session");
            }
        }
        return complete ? Optional.of(draft.share("upstreams", backend.value(), backend, upstream)) : Optional.empty();
    }

    private static void balance(Statement balance, Map<String, Object> upstream) {
        String method = balance.value();
        switch (method.replaceFirst("\\(.*", "")) {
            case "", "roundrobin", "static-rr" -> {}
            case "leastconn" -> upstream.put("balance", "least-request");
            case "random" -> upstream.put("balance", "weighted-random");
            case "source" -> Draft.set(upstream, "balance.hash", "address");
            case "url_param" -> Draft.set(upstream, "balance.hash", "query:" + balance.argument(1));
            case "hdr" -> Draft.set(upstream, "balance.hash", method.replaceFirst("hdr\\((.*)\\)", "header:$1"));
            default -> balance.impossible("round-robin is used instead");
        }
    }
}
