package io.weir.config.convert;

import static io.weir.config.convert.Draft.map;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts nginx's servers to listeners, and gives its locations the matches and priorities that select them as nginx does. */
final class NginxImport {
    private static final Pattern TUNING = Pattern.compile(
            "user|pid|daemon|events|worker_\\w+|load_module|sendfile|tcp_no\\w+|types|\\w*hash_\\w*size|server_tokens|\\w+_temp_path|\\w*buffer\\w*|keepalive\\w*|zone|resolver\\w*|proxy_http_version|default_type|gzip_\\w+|ssl_(session_\\w+|ciphers|prefer_server_ciphers|dhparam|protocols|ecdh_curve)|http[23]|quic_(retry|gso|bpf)");

    /** Priorities count before hosts, so each kind of host gets a range of them. */
    private static final int RANGE = 10_000;

    private final Draft draft;
    private final Map<String, Socket> sockets = new LinkedHashMap<>();
    private boolean prioritized;

    private static final class Socket {
        final Statement origin;
        final Map<String, Object> fields;
        final Set<String> certificates = new LinkedHashSet<>();
        final List<NginxRoutes.Scope> servers = new ArrayList<>();
        NginxRoutes.RealIp addresses = NginxRoutes.RealIp.NONE;
        Statement defaultServer;
        final List<Statement> quic = new ArrayList<>();
        boolean tls;
        String name = "";

        Socket(Statement origin, String address, Statement server) {
            this.origin = origin;
            fields = map("address", address);
            defaultServer = server;
        }
    }

    NginxImport(Draft draft) {
        this.draft = draft;
    }

    void convert(Statement root) {
        leaveOutTuning(root);
        Statement http = root.all("http").isEmpty() ? root : root.child("http").taken();
        List<Statement> servers = http.all("server");
        servers.forEach(server ->
                listens(server).forEach(listen -> listen(new NginxRoutes.Scope(List.of(server, http)), listen)));
        for (Map.Entry<String, Socket> entry : sockets.entrySet()) {
            Socket socket = entry.getValue();
            clientHeaders(socket, http);
            if (socket.tls) {
                Draft.set(socket.fields, "tls.certificates", List.copyOf(socket.certificates));
            }
            socket.quic.forEach(listen -> Draft.addHttp3(socket.fields, listen));
            socket.name = draft.add(
                    "listeners",
                    (socket.tls ? "https-" : "http-") + entry.getKey().replaceFirst(".*:", ""),
                    socket.origin,
                    socket.fields);
        }
        prioritized = servers.stream().flatMap(NginxImport::locations).anyMatch(NginxImport::isRegex);
        servers.forEach(server -> server(http, new NginxRoutes.Scope(List.of(server.taken(), http))));
        Statement stream = root.child("stream").taken();
        stream.all("server").forEach(server -> tcp(stream, server));
    }

    private static void leaveOutTuning(Statement parent) {
        for (Statement child : parent.children) {
            if (TUNING.matcher(child.name).matches()) {
                child.notNeeded("Weir's own default applies");
            } else if (child.name.matches("access_log|error_log|log_format")) {
                child.notNeeded("logs are node settings (weir.access-log)");
            } else if (child.name.matches("root|alias|index|try_files|autoindex")) {
                child.impossible("Weir serves no files");
            } else {
                leaveOutTuning(child);
            }
        }
    }

    private static List<Statement> listens(Statement server) {
        return server.all("listen").isEmpty()
                ? List.of(new Statement(server.place, List.of("listen", "80")))
                : server.all("listen");
    }

    private static String address(Statement listen) {
        String text = listen.value().replaceFirst("^(\\*|\\[::]):", "");
        return text.matches("\\d+") ? "0.0.0.0:" + text : NginxRoutes.withPort(text, 80);
    }

    private void listen(NginxRoutes.Scope server, Statement listen) {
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
        NginxRoutes.Scope first = new NginxRoutes.Scope(List.of(socket.defaultServer, http));
        // nginx reads the headers before Host with the settings of the default server.
        boolean underscores = keepsUnderscores(first);
        socket.fields.putAll(map("underscore-headers", underscores ? "" : "drop"));
        for (NginxRoutes.Scope server : socket.servers) {
            if (keepsUnderscores(server) != underscores) {
                server.all("underscores_in_headers", "ignore_invalid_headers")
                        .forEach(
                                line -> line.impossible(
                                        "the setting of the default server applies to the whole listener (underscore-headers)"));
            }
        }
        socket.addresses = Stream.concat(Stream.of(first), socket.servers.stream())
                .map(NginxRoutes.RealIp::of)
                .filter(source -> !source.equals(NginxRoutes.RealIp.NONE))
                .findFirst()
                .orElse(NginxRoutes.RealIp.NONE);
        String header = socket.addresses.header();
        socket.fields.putAll(map(
                "trusted",
                socket.addresses.trusted(),
                "client-address-header",
                header.matches("(?i)X-Forwarded-For|proxy_protocol") ? "" : header));
    }

    static boolean keepsUnderscores(NginxRoutes.Scope server) {
        boolean underscores = server.value("underscores_in_headers").equals("on");
        if (underscores) {
            server.all("underscores_in_headers").forEach(line -> line.differs("names with other punctuation pass too"));
        }
        return server.value("ignore_invalid_headers").equals("off") || underscores;
    }

    private void server(Statement http, NginxRoutes.Scope server) {
        List<Socket> own = listens(server.own()).stream()
                .map(NginxImport::address)
                .distinct()
                .map(sockets::get)
                .toList();
        NginxRoutes routes = new NginxRoutes(
                draft, http, own.stream().map(socket -> socket.addresses).toList());
        List<String> names = server.own().all("server_name").stream()
                .flatMap(line -> line.taken().arguments.stream())
                .filter(name -> !name.isEmpty() && !name.equals("_"))
                .map(name -> name.startsWith("~") ? name : name.toLowerCase(Locale.ROOT))
                .flatMap(name -> name.startsWith(".")
                        ? Stream.of(name.substring(1), "*" + name)
                        : Stream.of(name.matches("[^~].*\\.\\*") ? "~^" + Draft.quoted(name.replace("*", "")) : name))
                .distinct()
                .toList();
        Map<Integer, List<String>> byRank = names.stream()
                .collect(Collectors.groupingBy(name ->
                        name.startsWith("~") ? 1 : name.startsWith("*") ? 1 + name.split("\\.", -1).length : 50));
        String label = names.stream().findFirst().orElse("default");
        byRank.forEach((rank, hosts) -> routes(
                routes,
                server,
                label,
                rank,
                map(
                        "hosts",
                        rank > 1
                                ? hosts
                                : List.of(map(
                                        "regex",
                                        hosts.stream()
                                                .map(host -> host.substring(1))
                                                .collect(Collectors.joining("|")))),
                        "listeners",
                        listeners(own))));
        List<Socket> defaults = own.stream()
                .filter(socket -> socket.defaultServer.equals(server.own()))
                .toList();
        boolean declared =
                listens(server.own()).stream().anyMatch(listen -> listen.arguments.contains("default_server"));
        if (!defaults.isEmpty() && (declared || names.isEmpty())) {
            routes(routes, server, "default", 0, map("listeners", listeners(defaults)));
        } else if (!defaults.isEmpty()) {
            server.own().differs("requests for unknown hosts get 404 instead of going to this server");
        }
    }

    private List<String> listeners(List<Socket> own) {
        return own.size() == sockets.size()
                ? List.of()
                : own.stream().map(socket -> socket.name).toList();
    }

    private static Stream<Statement> locations(Statement parent) {
        return parent.all("location").stream()
                .flatMap(location -> Stream.concat(locations(location), Stream.of(location)));
    }

    static boolean isRegex(Statement location) {
        return location.value().startsWith("~");
    }

    static String path(Statement location) {
        return location.arguments.size() > 1
                ? location.argument(1)
                : location.value().replaceFirst("^(=|\\^~|~\\*?)", "");
    }

    private void routes(
            NginxRoutes routes, NginxRoutes.Scope server, String label, int rank, Map<String, Object> match) {
        Site site = new Site(
                routes, label, rank * RANGE, match, locations(server.own()).toList());
        boolean returns = !server.own().all("return").isEmpty();
        if (!returns) {
            addLocations(site, server);
        }
        if (returns
                || site.locations.stream()
                        .noneMatch(location ->
                                path(location).equals("/") && !location.value().matches("[=~].*"))) {
            add(site, server.own(), "/**", 0, routes.route(server));
        }
    }

    /** @param locations nested ones before their parent, as nginx tries them */
    private record Site(
            NginxRoutes routes, String label, int priority, Map<String, Object> match, List<Statement> locations) {}

    private void addLocations(Site site, NginxRoutes.Scope parent) {
        // Of routes that are equally specific, the earlier wins.
        for (Statement location : parent.own().all("location").stream()
                .sorted(Comparator.comparingInt(one -> -path(one).length()))
                .toList()) {
            String path = path(location);
            if (path.startsWith("@")) {
                location.takenWhole().impossible("Weir has no internal redirects");
                continue;
            }
            NginxRoutes.Scope scope = parent.inner(location);
            Map<String, Object> route = site.routes.route(scope);
            boolean confined = location.all("location").stream()
                    .allMatch(inner -> !isRegex(inner) || isConfined(inner, location, site));
            if (!confined) {
                location.takenWhole()
                        .impossible("a regular expression inside it cannot be confined to it; " + Draft.BLOCKED);
                Draft.block(route);
            }
            int top = 2 * site.locations.size() + 1;
            if (isRegex(location)) {
                boolean nested = parent.own().name.equals("location");
                String within = nested && !path.startsWith("^") ? "^" + Draft.quoted(path(parent.own())) + ".*" : "";
                String regex = location.value().startsWith("~*")
                        ? "(?i:" + path + ")"
                        : within.isEmpty() ? path : "(?:" + path + ")";

                add(
                        site,
                        location,
                        map("regex", within + regex),
                        (nested ? top : site.locations.size()) - site.locations.indexOf(location),
                        route);
            } else if (location.value().startsWith("=")) {
                add(site, location, path, top + 1, route);
            } else {
                addPrefix(site, location, route);
            }
            if (confined) {
                addLocations(site, scope);
            }
        }
    }

    /** Whether a nested expression can be put before all other locations without taking any of their requests. */
    private static boolean isConfined(Statement inner, Statement parent, Site site) {
        String prefix = path(parent);
        String outsideGroups = path(inner).replaceAll("\\([^()]*\\)", "");
        boolean anchored = path(inner).startsWith("^" + Draft.quoted(prefix))
                && !outsideGroups.contains("|")
                && !inner.value().startsWith("~*");
        return !isRegex(parent)
                && (anchored || path(inner).matches("\\\\\\.[^/^]*") && !outsideGroups.contains("|"))
                && site.locations.stream()
                        .noneMatch(other -> !other.equals(parent)
                                && !other.value().matches("[=~].*")
                                && path(other).startsWith(prefix));
    }

    private void addPrefix(Site site, Statement location, Map<String, Object> route) {
        String path = path(location);
        boolean first = site.locations.stream()
                .anyMatch(other -> other.value().startsWith("^~") && path.startsWith(path(other)));
        if (first && prioritized && !location.value().startsWith("^~")) {
            location.differs("like the ^~ location above it, it comes before regular expressions");
        }
        int priority = first ? site.locations.size() + 1 : 0;
        add(site, location, path.replaceFirst("/$", "") + "/**", priority, route);
        if (!path.endsWith("/")) { // nginx's /app also matches /apple
            Map<String, Object> longer = new LinkedHashMap<>(route);
            if (longer.containsKey("path-rewrite")) {
                Draft.block(longer);
                location.differs("paths such as " + path + "x get 501: Weir replaces whole segments only");
            }
            add(site, location, map("regex", "^" + Draft.quoted(path) + "[^/]"), priority, longer);
        }
    }

    private void add(Site site, Statement origin, Object path, int priority, Map<String, Object> route) {
        Map<String, Object> match = new LinkedHashMap<>(site.match);
        match.put("path", path);
        Map<String, Object> fields =
                map("match", match, "priority", prioritized ? (Object) (site.priority + priority) : "");
        fields.putAll(route);
        draft.add("routes", site.label + "-" + path(origin), origin, fields);
    }

    private void tcp(Statement stream, Statement server) {
        NginxRoutes.Scope scope = new NginxRoutes.Scope(List.of(server.taken(), stream));
        for (Statement listen : server.all("listen")) {
            if (listen.arguments.size() > 1 || !scope.all("allow", "deny").isEmpty()) {
                listen.impossible("only TCP without options and access rules is imported; " + Draft.NO_LISTENER);
                continue;
            }
            Statement pass = server.child("proxy_pass");
            String upstream =
                    draft.share("upstreams", pass.value(), pass, NginxRoutes.endpoints(stream, pass.value(), 80));
            draft.add(
                    "listeners",
                    "tcp-" + listen.value(),
                    listen,
                    map("address", address(listen), "tcp", map("to", upstream)));
        }
    }
}
