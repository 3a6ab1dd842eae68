package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.importers.RequestTest.Kind;
import io.weir.importers.RouteList.Leaf;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Converts nginx's servers to listeners, and orders them as nginx selects them by name. */
final class NginxImport {
    private final Draft draft;
    private final NginxFirewall firewall;
    private final Map<String, Socket> sockets = new LinkedHashMap<>();

    /** An address that servers listen on. */
    static final class Socket {
        final Statement origin;
        final Map<String, Object> fields;
        final Set<String> certificates = new LinkedHashSet<>();
        final List<NginxScope> servers = new ArrayList<>();
        RealIp addresses = RealIp.NONE;
        Statement defaultServer;
        final List<Statement> quic = new ArrayList<>();
        boolean tls;
        String name = "";

        Socket(Statement origin, String address, Statement server) {
            this.origin = origin;
            fields = map("address", address);
            defaultServer = server;
        }

        String port() {
            return String.valueOf(fields.get("address")).replaceFirst(".*:", "");
        }
    }

    /** Where the client's address comes from. */
    record RealIp(List<String> trusted, String header) {
        static final RealIp NONE = new RealIp(List.of(), "");

        static RealIp of(NginxScope scope) {
            List<String> trusted = scope.all("set_real_ip_from").stream()
                    .map(from -> from.differs(
                                    "it applies to the whole listener, as with real_ip_recursive on, and X-Forwarded-For ends with the proxy's address")
                            .value())
                    .toList();
            String header = scope.value("real_ip_header").toLowerCase(Locale.ROOT);
            if (scope.value("real_ip_recursive").equals("off")) {
                scope.all("real_ip_recursive").forEach(line -> line.differs("trusted addresses are always skipped"));
            }
            return trusted.isEmpty() ? NONE : new RealIp(trusted, header.isEmpty() ? "x-real-ip" : header);
        }
    }

    /** @param order lower ones are tried first */
    private record Site(NginxScope server, List<Socket> sockets, Optional<RequestTest> hosts, int order) {}

    NginxImport(Draft draft, Path file) {
        this.draft = draft;
        firewall = new NginxFirewall(file);
    }

    void convert(Statement root) {
        Statement http = root.all("http").isEmpty() ? root : root.child("http").taken();
        http.all("server").forEach(NginxFileTests::replace);
        NginxCountries.addDatabases(http, draft);
        List<NginxScope> servers = http.all("server").stream()
                .map(server -> new NginxScope(List.of(server.taken(), http)))
                .toList();
        servers.forEach(server -> listens(server.own()).forEach(listen -> listen(server, listen)));
        for (Socket socket : sockets.values()) {
            clientHeaders(socket, http);
            if (socket.tls) {
                Draft.set(socket.fields, "tls.certificates", List.copyOf(socket.certificates));
                clientCertificates(socket.servers.getFirst())
                        .ifPresent(client -> Draft.set(socket.fields, "tls.client", client));
            }
            socket.quic.forEach(listen -> Draft.addHttp3(socket.fields, listen));
            socket.name = draft.add(
                    "listeners", (socket.tls ? "https-" : "http-") + socket.port(), socket.origin, socket.fields);
        }
        RouteList routes = new RouteList();
        RouteList internal = new RouteList();
        servers.stream()
                .flatMap(this::sites)
                .sorted(Comparator.comparingInt(Site::order))
                .forEach(site -> add(site, routes, internal));
        routes.write(draft, names(sockets.values().stream()));
        internal.write(draft, names(sockets.values().stream()));
        servers.stream().findFirst().ifPresent(first -> {
            draft.comparePathsExactly(first.own());
            first.own().differs("a request with too large a body can get its redirect or error instead of 413");
            first.own()
                    .differs(
                            "X-Accel-Redirect of a backend leads only to internal locations that no directive names, and drops the request's body; other X-Accel headers have no effect");
        });
        new NginxStream(draft, root.child("stream")).convert();
        NginxDefaults.judgeRest(root);
    }

    private static List<String> names(Stream<Socket> some) {
        return some.map(socket -> socket.name).toList();
    }

    private static Optional<Map<String, Object>> clientCertificates(NginxScope server) {
        return server.enabled("ssl_verify_client")
                .map(verify -> map(
                        "trust",
                        "file:" + server.value("ssl_client_certificate"),
                        "mode",
                        verify.value().equals("on") ? "required" : "optional",
                        "crl",
                        server.value("ssl_crl").replaceFirst("^.", "file:$0")));
    }

    private static List<Statement> listens(Statement server) {
        return server.all("listen").isEmpty()
                ? List.of(new Statement(server.place, List.of("listen", "80")))
                : server.all("listen");
    }

    static String address(Statement listen) {
        String text = listen.value().replaceFirst("^(\\*|\\[::]):", "");
        return text.matches("\\d+") ? "0.0.0.0:" + text : Draft.withPort(text, 80);
    }

    private void listen(NginxScope server, Statement listen) {
        Socket socket =
                sockets.computeIfAbsent(address(listen.taken()), address -> new Socket(listen, address, server.own()));
        socket.servers.add(server);
        socket.tls |= listen.arguments.contains("ssl")
                || listen.arguments.contains("quic")
                || server.value("ssl").equals("on");
        if (listen.arguments.contains("default_server") || listen.arguments.contains("default")) {
            socket.defaultServer = server.own();
        }
        if (listen.arguments.contains("proxy_protocol")) {
            socket.fields.put("proxy-protocol", "accept");
        }
        if (listen.arguments.contains("quic")) {
            socket.quic.add(listen);
        }
        List<Statement> chains = server.all("ssl_certificate");
        List<Statement> keys = server.all("ssl_certificate_key");
        for (int i = 0; i < Math.min(chains.size(), keys.size()); i++) {
            chains.get(i).differs(Draft.UNCOVERED_HOSTS);
            socket.certificates.add(draft.share(
                    "certificates",
                    "certificate",
                    chains.get(i),
                    map(
                            "chain",
                            "file:" + chains.get(i).value(),
                            "key",
                            "file:" + keys.get(i).taken().value())));
        }
    }

    /** nginx has these settings for each server, Weir for each listener. */
    private void clientHeaders(Socket socket, Statement http) {
        NginxScope first = new NginxScope(List.of(socket.defaultServer, http));
        // nginx reads the headers before Host with the settings of the default server.
        boolean underscores = keepsUnderscores(first);
        socket.fields.putAll(map("underscore-headers", underscores ? "" : "drop"));
        for (NginxScope server : socket.servers) {
            if (keepsUnderscores(server) != underscores) {
                server.all("underscores_in_headers", "ignore_invalid_headers")
                        .forEach(
                                line -> line.impossible(
                                        "the setting of the default server applies to the whole listener (underscore-headers)"));
            }
        }
        socket.addresses = Stream.concat(Stream.of(first), socket.servers.stream())
                .map(RealIp::of)
                .filter(source -> !source.equals(RealIp.NONE))
                .findFirst()
                .orElse(RealIp.NONE);
        String header = socket.addresses.header();
        socket.fields.putAll(map(
                "trusted",
                socket.addresses.trusted(),
                "client-address-header",
                header.matches("(?i)X-Forwarded-For|proxy_protocol") ? "" : header));
    }

    static boolean keepsUnderscores(NginxScope server) {
        boolean underscores = server.value("underscores_in_headers").equals("on");
        if (underscores) {
            server.all("underscores_in_headers").forEach(line -> line.differs("names with other punctuation pass too"));
        }
        return server.value("ignore_invalid_headers").equals("off") || underscores;
    }

    private static List<String> hosts(NginxScope server) {
        return server.own().all("server_name").stream()
                .flatMap(line -> line.taken().arguments.stream())
                .filter(name -> !name.isEmpty() && !name.equals("_"))
                .map(name -> name.startsWith("~") ? name : name.toLowerCase(Locale.ROOT))
                .flatMap(name -> name.startsWith(".") ? Stream.of(name.substring(1), "*" + name) : Stream.of(name))
                .distinct()
                .toList();
    }

    /** Names come first, then longer wildcards, shorter ones, those at the end, regexes, and the default server. */
    private Stream<Site> sites(NginxScope server) {
        List<Socket> own = sockets.values().stream()
                .filter(socket -> socket.servers.contains(server))
                .toList();
        List<Socket> defaults = own.stream()
                .filter(socket -> socket.defaultServer.equals(server.own()))
                .toList();
        List<String> hosts = hosts(server);
        // The default server needs no routes for its names, unless another server could take them.
        List<Socket> named = own.stream()
                .filter(socket -> !defaults.contains(socket)
                        || hosts.stream().anyMatch(host -> host.startsWith("~"))
                        || socket.servers.stream()
                                .filter(other -> !other.equals(server))
                                .flatMap(other -> hosts(other).stream())
                                .anyMatch(host -> host.matches("~.*|.*\\*.*")
                                        || hosts.contains(host)
                                        || hosts.toString().contains("*")))
                .toList();
        List<Site> sites = new ArrayList<>();
        Map<Integer, List<String>> byOrder = new TreeMap<>();
        for (String host : hosts) {
            if (host.startsWith("~") || host.endsWith("*")) {
                Optional<String> regex = host.startsWith("~")
                        ? Regexes.of(host.substring(1), false)
                        : Optional.of("^" + Draft.quoted(host.replace("*", "")));
                sites.add(new Site(
                        server,
                        named,
                        Optional.of(RequestTest.of(
                                        RequestTest.HOSTS,
                                        Kind.REGEX,
                                        Regexes.named(regex.orElse(host.substring(1)), "host")))
                                .filter(_ -> regex.isPresent()),
                        host.startsWith("~") ? 2000 : 1999 - host.length()));
            } else {
                byOrder.computeIfAbsent(
                                host.startsWith("*") ? 1000 - host.split("\\.", -1).length : 0, _ -> new ArrayList<>())
                        .add(host);
            }
        }
        byOrder.forEach((order, some) -> sites.add(new Site(
                server,
                named,
                Optional.of(new RequestTest(RequestTest.HOSTS, order == 0 ? Kind.ONE_OF : Kind.WILDCARDS, some)),
                order)));
        sites.add(new Site(server, defaults, Optional.empty(), Integer.MAX_VALUE));
        return sites.stream().filter(site -> !site.sockets.isEmpty());
    }

    private void add(Site site, RouteList routes, RouteList internal) {
        Requests requests = Requests.ALL
                .with(RequestTest.oneOf(RequestTest.LISTENERS, names(site.sockets.stream())))
                .flatMap(some -> site.hosts.isEmpty() ? Optional.of(some) : some.with(site.hosts.get()))
                .orElseThrow();
        NginxState state = new NginxState(requests, site.server, site.sockets);
        site.hosts
                .filter(test -> test.kind() == Kind.REGEX)
                .ifPresent(regex -> NginxConditions.captureFrom(regex, state));
        String label = hosts(site.server).stream().findFirst().orElse("default");
        if (site.hosts.isEmpty() && site.order != Integer.MAX_VALUE) {
            routes.add(label, List.of(Leaf.blocked(requests, site.server.own(), "RE2 cannot express its name")));
        } else if (site.sockets.stream()
                .anyMatch(socket -> socket.tls
                        && !clientCertificates(socket.servers.getFirst()).equals(clientCertificates(site.server)))) {
            routes.add(
                    label,
                    List.of(Leaf.blocked(
                            requests,
                            site.server.own(),
                            "the client certificates of the first server apply to the whole listener")));
        } else {
            NginxPhases phases = new NginxPhases(draft, firewall, site.server);
            routes.add(label, phases.server(state.copy(requests)));
            internal.add("internal-" + label, phases.handedOver(state));
        }
    }
}
