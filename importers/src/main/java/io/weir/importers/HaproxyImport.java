package io.weir.importers;

import static io.weir.importers.Draft.map;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts HAProxy's frontends to listeners and its backends to upstreams. */
final class HaproxyImport {
    private static final Pattern TUNING = Pattern.compile(
            "no|id|description|backlog|fullconn|http-reuse|hash-type|retry-on|load-server-state-from-file|unique-id-format|filter|tcp-request inspect-delay|timeout (queue|check|tarpit|\\w+-fin)"
                    + "|option (forwardfor|redispatch|http-keep-alive|http-server-close|httpclose|forceclose|http-pretend-keepalive|http-ignore-probes|http-buffer-request|http-no-delay|http-use-htx"
                    + "|(cli|srv|)tcpka|abortonclose|prefer-last-server|splice-\\w+|tcp-smart-\\w+|nolinger|contstats|socket-stats|independent-streams|idle-close-on-response)");
    private static final Pattern LOGS = Pattern.compile(
            "log|log-tag|(error-)?log-format|capture|declare|http-(request|response) (capture|set-log-level)|option (\\w*log\\w*|\\w*log-[\\w-]+)");

    /** The importer has used these wherever they have an effect. */
    private static final Pattern CONVERTED = Pattern.compile(
            "backend|server|acl|mode|maxconn|retries|balance|cookie|default_backend|use_backend|default-server|compression|errorfile|http-check \\w+|option (httpchk|allbackups|tcp-check)"
                    + "|timeout (connect|client|server|http-request|http-keep-alive)");

    private final Draft draft;
    private final HaproxyEnvironment environment;
    private final Map<String, Optional<HaproxyMap>> maps = new HashMap<>();
    private final Map<String, Statement> backends = new HashMap<>();
    private final Map<Statement, Statement> defaults = new HashMap<>();
    private final RouteList routes = new RouteList();
    private final List<String> httpListeners = new ArrayList<>();
    private boolean testsAddresses;
    private String certificates = "";

    HaproxyImport(Draft draft, HaproxyEnvironment environment) {
        this.draft = draft;
        this.environment = environment;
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
        }
        certificates = root.child("global").child("crt-base").value();
        root.all("global", "resolvers", "peers", "cache", "ring", "mailers")
                .forEach(section -> section.notNeeded("process, DNS, memory and cluster are node settings"));
        root.all("backend", "listen").forEach(section -> backends.put(section.value(), section));
        testsAddresses = root.children.stream()
                .flatMap(section -> section.children.stream())
                .anyMatch(line -> line.arguments.contains("src")
                        || line.value().contains("%[src,map")
                        || line.arguments.contains("LOCALHOST"));
        root.all("frontend", "listen").forEach(this::frontend);
        routes.write(draft, httpListeners);
        judgeRest(root);
    }

    /** Gives a verdict to the lines that no route has used. */
    private static void judgeRest(Statement parent) {
        for (Statement line : parent.children) {
            if (!line.isOpen()) {
                judgeRest(line);
            } else if (TUNING.matcher(line.name).matches() && !line.value().matches("spoe|fcgi-app|lua.*|bwlim.*")) {
                line.notNeeded("Weir's own default applies");
            } else if (LOGS.matcher(line.name).matches()) {
                line.notNeeded("logs are node settings (weir.access-log)");
            } else if (line.name.equals("stats")) {
                line.differs("statistics are on Weir's admin port; their path is routed like any other");
            } else if (line.name.equals("http-check disable-on-404")) {
                line.differs("a server whose check gets 404 is down, also for its sticky sessions");
            } else if (line.name.equals("timeout tunnel")) {
                line.differs("set the idle time of WebSockets with the policy websocket");
            } else if (CONVERTED.matcher(line.name).matches()
                    || HaproxyRules.decides(line)
                    || line.name.matches("http-[\\w-]+ ((set|add|del)-header|set-var.*)")) {
                line.notNeeded("no route depends on it");
            }
        }
    }

    boolean testsAddresses() {
        return testsAddresses;
    }

    Optional<Statement> backend(String name) {
        return Optional.ofNullable(backends.get(name));
    }

    /** Reads each map once. */
    Optional<HaproxyMap> lookup(String format) {
        return maps.computeIfAbsent(format, HaproxyMap::of);
    }

    Optional<Statement> defaultBackend(Statement frontend) {
        return frontend.all("server", "server-template").isEmpty()
                ? backend(setting(frontend, "default_backend").value())
                : Optional.of(frontend);
    }

    /** With those of its defaults. */
    List<Statement> lines(Statement section) {
        return Stream.of(defaults.getOrDefault(section, section), section)
                .distinct()
                .flatMap(level -> level.children.stream())
                .toList();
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
            String time = Draft.duration(timeout.value(), "ms");
            Draft.set(
                    fields,
                    path,
                    time.equals("0s") && !path.endsWith("response") ? "1d" : time); // HAProxy's 0 is no limit
        }
    }

    private boolean isDisabled(Statement section) {
        return Stream.of(defaults.getOrDefault(section, section), section)
                .flatMap(level -> level.all("disabled", "enabled").stream())
                .map(Statement::taken)
                .reduce((_, last) -> last)
                .filter(last -> last.name.equals("disabled"))
                .isPresent();
    }

    private void frontend(Statement section) {
        if (isDisabled(section)) {
            section.notNeeded("it is disabled");
            return;
        }
        boolean http = setting(section.taken(), "mode").value().equals("http");
        if (defaultBackend(section).isEmpty()
                && section.all("use_backend", "redirect", "http-request redirect", "monitor-uri")
                        .isEmpty()
                && !section.all("stats", "http-request use-service").isEmpty()) {
            section.notNeeded("statistics and metrics are on Weir's admin port");
            return;
        }
        Optional<Map<String, Object>> target = http ? Optional.empty() : tcp(section);
        if (!http && target.isEmpty()) {
            section.all("bind")
                    .forEach(bind ->
                            bind.impossible("its rules or its backend cannot be imported; " + Draft.NO_LISTENER));
            return;
        }
        List<HaproxyState.Port> ports = new ArrayList<>();
        for (Statement bind : section.all("bind")) {
            if (!Collections.disjoint(bind.arguments, List.of("interface", "namespace"))) {
                bind.impossible("interface and namespace restrict who connects; " + Draft.NO_LISTENER);
                continue;
            }
            if (HaproxyBind.certificates(bind).isEmpty()) {
                bind.impossible("its crt-list cannot be read here, or can restrict who connects; " + Draft.NO_LISTENER);
                continue;
            }
            if (HaproxyBind.hasQuic(bind)
                    && (!http
                            || section.all("bind").stream()
                                    .noneMatch(tcp -> HaproxyBind.addresses(tcp).stream()
                                            .anyMatch(address -> quicBinds(section, tcp, address)
                                                    .contains(bind))))) {
                bind.impossible("HTTP/3 needs a bind for TCP with the same address and the same TLS options");
            }
            for (String address : HaproxyBind.addresses(bind)) {
                Map<String, Object> listener = listener(section, bind, address, http);
                if (http) {
                    quicBinds(section, bind, address).forEach(quic -> Draft.addHttp3(listener, quic));
                }
                target.ifPresent(tcp -> listener.put("tcp", tcp));
                ports.add(new HaproxyState.Port(
                        draft.share("listeners", section.value(), bind, listener),
                        address.replaceFirst(".*:", ""),
                        listener.containsKey("tls")));
            }
        }
        if (http && !ports.isEmpty()) {
            List<String> names = ports.stream().map(HaproxyState.Port::listener).toList();
            if (httpListeners.isEmpty()) {
                draft.comparePathsExactly(section);
            }
            httpListeners.addAll(names);
            Requests requests = Requests.ALL
                    .with(RequestTest.oneOf(RequestTest.LISTENERS, names))
                    .orElseThrow();
            routes.add(
                    section.value(),
                    new HaproxyRules(draft, this, section).convert(new HaproxyState(requests, ports, environment)));
        }
    }

    /** The field {@code tcp} of a listener; empty unless the backend is fixed or chosen by names in SNI. */
    private Optional<Map<String, Object>> tcp(Statement frontend) {
        Map<String, Object> names = map();
        for (Statement choice : frontend.all("use_backend")) {
            Optional<String> upstream = backend(choice.value()).flatMap(this::tcpUpstream);
            Optional<List<String>> hosts = serverNames(choice, frontend);
            if (upstream.isEmpty() || hosts.isEmpty()) {
                choice.impossible("TCP is routed by whole names and domains in SNI only");
                return Optional.empty();
            }
            choice.differs("the most specific name wins, whatever the order of the rules");
            hosts.get().forEach(host -> names.putIfAbsent(host, upstream.get()));
        }
        Optional<String> rest = defaultBackend(frontend).flatMap(this::tcpUpstream);
        return hasRules(frontend)
                        || rest.isEmpty()
                                && (names.isEmpty() || defaultBackend(frontend).isPresent())
                ? Optional.empty()
                : Optional.of(map("to", rest.orElse(""), "sni", names));
    }

    private Optional<String> tcpUpstream(Statement backend) {
        return hasRules(backend) ? Optional.empty() : upstream(backend, false);
    }

    private boolean hasRules(Statement section) {
        List<Statement> rules = lines(section).stream()
                .filter(rule -> HaproxyRules.decides(rule)
                        && !rule.value().equals("accept")
                        && !rule.name.matches("http-.*|redirect"))
                .toList();
        rules.forEach(rule -> rule.impossible("TCP listeners have no rules"));
        return !rules.isEmpty();
    }

    private static Optional<List<String>> serverNames(Statement choice, Statement frontend) {
        List<String> hosts = new ArrayList<>();
        String condition = String.join(" ", choice.arguments).replaceFirst("^\\S+ if ", "");
        for (String term : condition.split(" (or|\\|\\|) ", -1)) {
            List<String> tests = term.matches("\\{ [^{}]* }")
                    ? List.of(term.substring(2, term.length() - 2))
                    : frontend.all("acl").stream()
                            .filter(acl -> acl.value().equals(term))
                            .map(acl -> String.join(" ", acl.taken().arguments.subList(1, acl.arguments.size())))
                            .toList();
            for (String test : tests.isEmpty() ? List.of("") : tests) {
                List<String> words = List.of(test.split(" ", -1));
                Optional<HaproxyCondition.Patterns> patterns = HaproxyCondition.Patterns.of(
                                words.getFirst().endsWith("_end") ? "end" : "str", words.subList(1, words.size()))
                        .filter(found -> words.getFirst().matches("req[._]ssl_sni|ssl_fc_sni(_end)?")
                                && found.method().matches("str|end"));
                if (patterns.isEmpty()) {
                    return Optional.empty();
                }
                for (String host : patterns.get().ignoringCase().values()) {
                    hosts.addAll(
                            patterns.get().method().equals("str")
                                    ? List.of(host)
                                    : host.startsWith(".") ? List.of("*" + host) : List.of(host, "*." + host));
                }
            }
        }
        return Optional.of(hosts);
    }

    /** The binds for QUIC that differ from this one for TCP only in their ALPN. Weir has one set of TLS options for both. */
    private static List<Statement> quicBinds(Statement section, Statement tcp, String address) {
        return section.all("bind").stream()
                .filter(bind -> HaproxyBind.quicAddresses(bind).contains(address))
                .filter(bind ->
                        tcp.arguments.contains("ssl") && optionsBesideAlpn(bind).equals(optionsBesideAlpn(tcp)))
                .toList();
    }

    private static String optionsBesideAlpn(Statement bind) {
        return String.join(" ", bind.arguments)
                .replaceFirst("^\\S+", "")
                .replaceAll(" (alpn \\S+|allow-0rtt|accept-proxy|v4v6|v6only|tfo)", "");
    }

    /** A folder stands for its files. */
    private Stream<String> certificateFiles(String name) {
        String path = name.startsWith("/") || certificates.isEmpty() ? name : certificates + "/" + name;
        try (Stream<Path> files = Files.list(Path.of(path))) {
            return files
                    .map(Path::toString)
                    .filter(one -> !one.matches(".*(/\\.[^/]*|\\.(key|issuer|ocsp|sctl))"))
                    .sorted()
                    .toList()
                    .stream();
        } catch (IOException notAFolder) {
            return Stream.of(path);
        }
    }

    private Map<String, Object> listener(Statement section, Statement bind, String address, boolean http) {
        Map<String, Object> listener = map(
                "address",
                address,
                "limits",
                map("connections", Draft.number(setting(section, "maxconn").value())));
        List<String> words = bind.arguments;
        if (words.contains("ssl")) {
            List<String> files = HaproxyBind.certificates(bind).orElseThrow().stream()
                    .flatMap(this::certificateFiles)
                    .distinct()
                    .toList();
            Draft.set(
                    listener,
                    "tls.certificates",
                    files.stream()
                            .map(path -> draft.share(
                                    "certificates",
                                    section.value(),
                                    bind,
                                    map(
                                            "chain",
                                            "file:" + path,
                                            "key",
                                            "file:" + path + (Files.exists(Path.of(path + ".key")) ? ".key" : ""))))
                            .toList());
            if (words.contains("strict-sni")) {
                Draft.set(listener, "tls.strict-sni", true);
            }
            bind.differs(
                    "Weir's own ciphers and protocols apply, and files that are added to a folder later are not used");
            if (files.stream().anyMatch(path -> path.endsWith("/"))) {
                bind.impossible("its folder of certificates cannot be read here; name each file in certificates");
            }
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

    /** Empty if Weir would use servers that HAProxy does not. */
    Optional<String> upstream(Statement backend, boolean http) {
        setting(backend.taken(), "mode");
        if (isDisabled(backend)) {
            backend.takenWhole().impossible("it is disabled; " + Draft.BLOCKED);
            return Optional.empty();
        }
        Map<String, Object> upstream = map();
        boolean complete = new HaproxyServers(backend, defaults.getOrDefault(backend, backend)).convert(upstream, http);
        balance(setting(backend, "balance"), upstream);
        time(backend, "connect", upstream, "timeouts.connect");
        time(backend, "server", upstream, "timeouts.idle");
        upstream.putAll(map(
                "retry",
                map("attempts", Draft.number(setting(backend, "retries").value()))));
        if (http) {
            time(backend, "server", upstream, "timeouts.response");
            if (upstream.containsKey("limits")) {
                Draft.set(upstream, "limits.wait", queueTime(backend));
            }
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

    /** HAProxy uses {@code timeout connect} in place of a missing {@code timeout queue}, and has no limit without both. */
    private String queueTime(Statement backend) {
        String time = Stream.of("timeout queue", "timeout connect")
                .map(name -> Draft.duration(setting(backend, name).value(), "ms"))
                .filter(one -> !one.equals("0s"))
                .findFirst()
                .orElse("1d");
        return time.replaceFirst("^\\d{1,2}ms$", "100ms"); // Weir's minimum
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
            case "first" -> upstream.put("balance", "first");
            default -> balance.differs("round-robin is used instead");
        }
    }
}
