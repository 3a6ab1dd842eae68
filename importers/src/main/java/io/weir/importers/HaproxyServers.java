package io.weir.importers;

import static io.weir.importers.Draft.map;
import static io.weir.importers.HaproxyImport.after;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts the servers of one HAProxy backend, with their TLS and checks. Checks often select a role, such as the primary of a
 * database. So a backend whose checks Weir cannot repeat is not imported. Single use.
 */
final class HaproxyServers {
    private static final long MAX_PROBES = 100;

    private static final Pattern CONVERTED = Pattern.compile(
            "(?<!\\S)((weight|inter|rise|fall|cookie|verify|verifyhost|ca-file|proto|maxconn|maxqueue|resolvers|init-addr|port|check-sni) \\S+"
                    + "|sni str\\(\\S+|on-marked-down shutdown-sessions|(no-)?(check|check-ssl|backup|ssl)|disabled|enabled|send-proxy(-v2\\S*)?) ");
    private static final Pattern FIXED_NAME = Pattern.compile("str\\((.+)\\)");
    private static final String CLOSED = "; the backend is left out, so that no unfit server gets traffic";

    private final Statement backend;
    private final Statement defaults;
    private final EndpointLimits limits = new EndpointLimits("maxconn");
    private int backups;
    private boolean complete = true;

    HaproxyServers(Statement backend, Statement defaults) {
        this.backend = backend;
        this.defaults = defaults;
    }

    /** Returns false if the upstream must not be used. */
    boolean convert(Map<String, Object> upstream, boolean http) {
        List<Object> endpoints = new ArrayList<>();
        upstream.put("endpoints", endpoints);
        boolean allBackups = !lines("option allbackups").isEmpty();
        List<String> inherited = new ArrayList<>();
        long queue = 0;
        for (Statement line : Stream.concat(defaults.all("default-server").stream(), backend.children.stream())
                .toList()) {
            if (line.name.equals("default-server")) {
                inherited.addAll(line.taken().arguments);
            } else if (line.name.matches("server(-template)?")) {
                List<String> words = Stream.concat(
                                inherited.stream(),
                                line.taken().arguments.stream().skip(line.name.equals("server") ? 2 : 3))
                        .toList();
                Map<String, Object> endpoint = endpoint(line, words, allBackups);
                endpoints.add(endpoint);
                options(line, words, endpoint, upstream);
                limits.add(line, after(words, "maxconn"), isOn(words, "backup"));
                // Without maxqueue, or with 0, the queue has no limit.
                String places = after(words, "maxqueue");
                queue += places.matches("[1-9]\\d{0,8}") ? Long.parseLong(places) : EndpointLimits.MAX;
                if (!places.isEmpty()) {
                    line.differs(
                            http
                                    ? "all servers share one queue, with the sum of their maxqueue"
                                    : "left out: maxqueue");
                }
            }
        }
        upstream.putAll(map("limits", http ? limits.ofRequests(queue) : limits.ofConnections()));
        return complete;
    }

    /** Those of the backend, or else those of its defaults. */
    private List<Statement> lines(String name) {
        List<Statement> lines = (backend.all(name).isEmpty() ? defaults : backend).all(name);
        lines.forEach(Statement::taken);
        return lines;
    }

    private static boolean isOn(List<String> words, String flag) {
        return words.lastIndexOf(flag) > words.lastIndexOf("no-" + flag);
    }

    private void close(Statement line, String why) {
        line.impossible(why + CLOSED);
        complete = false;
    }

    /** Without {@code option allbackups}, HAProxy uses only the first backup that works. */
    private Map<String, Object> endpoint(Statement server, List<String> words, boolean allBackups) {
        boolean disabled = words.lastIndexOf("disabled") > words.lastIndexOf("enabled");
        Map<String, Object> endpoint = map(
                "address",
                server.argument(server.name.equals("server") ? 1 : 2)
                        .replaceFirst("^(unix@)?/", "unix:/")
                        .replaceFirst("^ipv[46]@", "")
                        .replaceFirst("^_", "srv:_")
                        .replaceFirst("^(0\\.0\\.0\\.0|\\*|):(?=\\d+$)", "127.0.0.1:"),
                "weight",
                Draft.number(disabled ? "0" : after(words, "weight")));
        if (isOn(words, "backup")) {
            endpoint.putAll(allBackups ? map("backup", true) : map("priority", ++backups));
        }
        return endpoint;
    }

    private void options(
            Statement server, List<String> words, Map<String, Object> endpoint, Map<String, Object> upstream) {
        Map<String, Object> own = map();
        if (isOn(words, "ssl")) {
            own.put("tls", tls(server, words, ""));
        }
        if (words.contains("track") || isOn(words, "agent-check")) {
            close(server, "track and agent-check have no equivalent");
        } else if (isOn(words, "check")) {
            own.put("health", health(server, words));
            moveProbePort(own, endpoint, upstream);
        }
        adopt(server, own, upstream);
        upstream.putAll(map("protocol", after(words, "proto"), "proxy-protocol", proxyProtocol(server, words)));
        String rest =
                CONVERTED.matcher(String.join(" ", words) + " ").replaceAll("").strip();
        if (!rest.isEmpty()) {
            server.differs("left out: " + rest);
        }
    }

    private static String proxyProtocol(Statement server, List<String> words) {
        if (words.contains("proxy-v2-options")) {
            server.impossible("the fields of the PROXY header cannot be chosen; see proxy-protocol: v2-tls");
        }
        if (words.contains("send-proxy-v2-ssl-cn") || words.contains("send-proxy-v2-ssl")) {
            server.differs(
                    "the PROXY header has the common name of the client's certificate if that has exactly one, and no ALPN");
            return "v2-tls";
        }
        return words.contains("send-proxy") ? "v1" : words.contains("send-proxy-v2") ? "v2" : "";
    }

    /** The port of the first check is that of the upstream. Another one belongs to its endpoint. */
    private static void moveProbePort(
            Map<String, Object> own, Map<String, Object> endpoint, Map<String, Object> upstream) {
        Map<String, Object> probe = Draft.nested(own, "health.active");
        Object port = probe.get("port");
        Object common = upstream.containsKey("health")
                ? Draft.nested(upstream, "health.active").get("port")
                : null;
        if (port != null && common != null && !port.equals(common)) {
            endpoint.put("probe-port", port);
            probe.put("port", common);
        }
    }

    /** Weir has TLS and checks for a whole upstream: those of the first server that has them. */
    private void adopt(Statement server, Map<String, Object> own, Map<String, Object> upstream) {
        boolean first = server.equals(backend.all("server", "server-template").getFirst());
        if (!first && !Objects.equals(own.get("tls"), upstream.get("tls"))) {
            close(server, "its TLS settings are not those of the first server");
        }
        if (own.containsKey("health") && upstream.containsKey("health")) {
            if (!request(own).equals(request(upstream))) {
                close(server, "its check differs from that of an earlier server in TLS, or in whether it has a port");
            } else if (!own.get("health").equals(upstream.get("health"))) {
                server.differs("its check has the timing of the first one");
            }
        } else if (!first && own.containsKey("health") != upstream.containsKey("health")) {
            server.differs("all servers of the backend are checked");
        }
        own.forEach(upstream::putIfAbsent);
    }

    private static Map<String, Object> request(Map<String, Object> upstream) {
        Map<String, Object> probe = new HashMap<>(Draft.nested(upstream, "health.active"));
        probe.keySet().removeAll(List.of("interval", "timeout", "rise", "fall"));
        return probe;
    }

    /** @param sni overrides the server's */
    private static Map<String, Object> tls(Statement server, List<String> words, String sni) {
        Matcher fixed = FIXED_NAME.matcher(after(words, "sni"));
        String sent = sni.isEmpty() && fixed.matches() ? fixed.group(1) : sni;
        if (after(words, "verify").equals("none")) {
            return map("verify", false, "server-name", sent);
        }
        String name = sent.isEmpty() ? after(words, "verifyhost") : sent;
        if (name.isEmpty()) {
            server.differs("the certificate must name the server's address; if it does not, set tls.server-name");
        }
        return map("trust", after(words, "ca-file").replaceFirst("^.", "file:$0"), "server-name", name);
    }

    private Map<String, Object> health(Statement server, List<String> words) {
        if (words.contains("addr")) {
            close(server, "checks go to the server's own address");
        }
        Stream.of("pgsql", "mysql", "redis", "ldap", "smtp", "ssl-hello")
                .flatMap(protocol -> lines("option " + protocol
                                + (protocol.equals("smtp") ? "chk" : protocol.equals("ssl-hello") ? "-chk" : "-check"))
                        .stream())
                .forEach(line -> line.differs("the probe only opens a connection"));
        Stream.concat(
                        lines("option external-check").stream(),
                        lines("tcp-check").stream().filter(line -> !line.arguments.equals(List.of("connect"))))
                .forEach(line -> close(line, "such checks have no equivalent"));
        List<String> connect = single("http-check connect").arguments;
        if (connect.contains("addr")) {
            close(single("http-check connect"), "checks go to the server's own address");
        }
        Map<String, Object> probe = lines("option httpchk").isEmpty() ? map("tcp", true) : httpProbe();
        String port = after(connect.contains("port") ? connect : words, "port");
        probe.putAll(map("port", Draft.number(port)));
        // A check on a port of its own, or with a connect rule, does not inherit the server's TLS.
        boolean secure = connect.isEmpty() || connect.contains("default")
                ? connect.contains("ssl")
                        || isOn(words, "check-ssl")
                        || isOn(words, "ssl") && !words.contains("port") && !words.contains("no-check-ssl")
                : connect.contains("ssl");
        String sni = connect.contains("sni") ? after(connect, "sni") : after(words, "check-sni");
        if (secure != isOn(words, "ssl") || secure && !sni.isEmpty()) {
            probe.put("tls", secure ? tls(server, words, sni) : false);
        }
        String interval = Draft.duration(after(words, "inter").replaceFirst("^$", "2s"), "ms");
        probe.putAll(map(
                "interval",
                interval,
                "timeout",
                interval,
                "rise",
                probes(server, after(words, "rise")),
                "fall",
                probes(server, after(words, "fall").replaceFirst("^$", "3"))));
        // HAProxy never uses a server that is down, and takes none down for failed requests unless it observes them.
        return map(
                "active",
                probe,
                "panic-threshold",
                "0%",
                "passive",
                words.contains("observe") ? "" : map("consecutive-failures", 0),
                "close-connections",
                after(words, "on-marked-down").equals("shutdown-sessions") ? (Object) true : "");
    }

    /** The number of {@code rise} or {@code fall}. */
    private static Object probes(Statement server, String text) {
        if (Draft.number(text) instanceof Long number && number > MAX_PROBES) {
            server.differs("rise and fall are at most " + MAX_PROBES);
            return MAX_PROBES;
        }
        return Draft.number(text);
    }

    /** An empty statement if there is none. */
    private Statement single(String name) {
        List<Statement> lines = lines(name);
        lines.stream().skip(1).forEach(line -> close(line, "a check is one request with one condition"));
        return lines.isEmpty() ? new Statement(backend.place, List.of(name)) : lines.getFirst();
    }

    private Map<String, Object> httpProbe() {
        List<Statement> options = lines("option httpchk");
        Statement option = options.getLast();
        boolean pathOnly = option.arguments.size() < 2 && !option.value().matches("[A-Z]+");
        Statement send = single("http-check send");
        List<String> words = send.arguments;
        String method = words.contains("meth") ? after(words, "meth") : pathOnly ? "OPTIONS" : option.value();
        String path = words.contains("uri") ? after(words, "uri") : option.argument(pathOnly ? 0 : 1);
        Map<String, Object> probe =
                map("path", path.isEmpty() ? "/" : path, "method", method.equals("GET") ? "" : method);
        // Older files have headers after the version, behind escaped line ends.
        Stream.of(option.argument(2).split("\\\\r\\\\n", -1))
                .map(line -> line.split(":", 2))
                .filter(header -> header.length == 2)
                .forEach(header -> header(probe, header[0], header[1].strip(), option));
        probe.putAll(map("host", option.argument(3)));
        for (int i = 0; i + 2 < words.size(); i++) {
            if (words.get(i).equals("hdr")) {
                header(probe, words.get(i + 1), words.get(i + 2), send);
            }
        }
        if (words.stream().anyMatch(word -> word.matches("body|body-lf|uri-lf") || word.contains("%["))) {
            close(send, "probes have no body and no variables");
        }
        expect(single("http-check expect"), probe);
        return probe;
    }

    private static void header(Map<String, Object> probe, String name, String value, Statement origin) {
        if (name.equalsIgnoreCase("Host")) {
            probe.put("host", value);
        } else {
            Draft.nested(probe, "headers").put(name, value);
            origin.setsHeader(name);
        }
    }

    private void expect(Statement expect, Map<String, Object> probe) {
        String condition = String.join(" ", expect.arguments);
        if (condition.matches("status \\d{3}(-\\d{3})?")) {
            probe.put("status", Draft.number(expect.argument(1)));
        } else if (condition.matches("rstatus \\^[1-5]")) {
            probe.put(
                    "status",
                    expect.argument(1).substring(1) + "00-" + expect.argument(1).substring(1) + "99");
        } else if (expect.value().equals("string") && expect.arguments.size() == 2) {
            probe.put("body", expect.argument(1));
            expect.differs("the status must also be 2xx or 3xx");
        } else if (expect.isPresent()) {
            close(expect, "a probe can expect one range of statuses, or a text");
        }
    }
}
