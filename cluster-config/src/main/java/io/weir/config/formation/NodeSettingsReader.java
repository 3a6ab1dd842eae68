package io.weir.config.formation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.weir.config.formation.NodeSettings.IsolationMode;
import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.config.model.EnumNames;
import io.weir.config.model.HostPort;
import io.weir.config.parse.ServerUrls;
import io.weir.config.parse.ValueParsers;
import io.weir.protocol.http.value.IpAddress;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reads a node's settings. See {@code defaults.conf} in this package for all keys. */
public final class NodeSettingsReader {
    private static final String HOST = "a host or an IP address that the other nodes can reach";
    private static final String CLUSTER_TLS = "weir.cluster.tls";

    private final List<String> problems = new ArrayList<>();

    private NodeSettingsReader() {}

    /** @throws SettingsException naming every problem at once */
    public static NodeSettings read(SettingSources sources) throws SettingsException {
        return new NodeSettingsReader().settings(sources);
    }

    private NodeSettings settings(SettingSources sources) throws SettingsException {
        Config said = new SettingLayers(problems).overrides(sources);
        Config defaults = SettingLayers.resource("defaults.conf");
        Profile profile =
                new SettingReader(said.withFallback(defaults), problems).constant("weir.profile", Profile.values());
        List<String> warnings = new ArrayList<>();
        Config usable = OtelVariables.tolerate(
                said, own -> SettingLayers.complete(own, profile), sources.environment(), warnings);
        SettingReader reader = new SettingReader(SettingLayers.complete(usable, profile), problems);

        int offset = reader.integer("weir.node.port-offset", 0, 60_000);
        String name = reader.value("weir.node.name", ValueParsers::name, "a name of letters, digits, '.', '_' or '-'")
                .orElseGet(() -> defaultName(sources.hostName(), offset));
        Path dataDir = reader.value("weir.node.data-dir", NodeSettingsReader::path, "a directory")
                .orElseGet(() -> Path.of("weir-data", name));
        NodeSettings.AccessLog accessLog = accessLog(reader);
        NodeSettings settings = new NodeSettings(
                profile,
                reader.constant("weir.transport", Transport.values()),
                name,
                dataDir,
                offset,
                reader.value("weir.node.document", NodeSettingsReader::path, "a file"),
                AdminSettings.read(reader, dataDir, problems),
                cluster(reader, profile),
                accessLog,
                reader.duration("weir.shutdown.grace"),
                said.hasPath("pekko") ? said.withOnlyPath("pekko") : ConfigFactory.empty(),
                reader.value("weir.health.address", ValueParsers::hostPort, "host:port, e.g. 0.0.0.0:8181"),
                reader.duration("weir.shutdown.delay"),
                reader.required("weir.isolated", IsolationMode::of, IsolationMode.WORDS, IsolationMode.SERVE),
                // Kubernetes sets the variable to an empty text if the pod has no label for its zone.
                reader.value(
                                "weir.node.zone",
                                zone -> zone.isEmpty() ? Optional.of(zone) : ValueParsers.name(zone),
                                ValueParsers.NAME)
                        .orElse(""),
                dns(reader),
                new OtlpSettingsReader(reader, problems)
                        .read(name, accessLog.to() instanceof NodeSettings.Target.Otlp, warnings),
                reader.bytes("weir.usage.max-disk"),
                reader.constant("weir.node.document-mode", NodeSettings.DocumentMode.values()),
                reader.constant("weir.node.role", NodeSettings.Role.values()),
                reader.duration("weir.node.max-lag"),
                kubernetes(reader),
                reader.value("weir.plugins.dir", NodeSettingsReader::path, "a directory"));
        if (settings.kubernetes().isPresent() && settings.cluster().secretFile().isEmpty()) {
            problems.add(
                    "weir.cluster.secret-file: is missing (weir.kubernetes.enabled expects it, to encrypt the keys from Secrets)");
        }
        if (settings.kubernetes()
                .filter(own -> own.proxyProtocol() && own.trusted().isEmpty())
                .isPresent()) {
            problems.add(
                    "weir.kubernetes.trusted: is missing (weir.kubernetes.proxy-protocol expects the networks of the load balancer)");
        }
        if (!settings.maxLag().isZero() && settings.maxLag().toMillis() < 200) {
            problems.add("weir.node.max-lag: is too short (expected 0, or a duration from 200ms)");
        }
        if (settings.role() == NodeSettings.Role.EDGE) {
            checkEdge(settings.cluster());
        }
        if (settings.documentMode() == NodeSettings.DocumentMode.ALWAYS
                && settings.document().isEmpty()) {
            problems.add("weir.node.document: is missing (weir.node.document-mode = always expects a file)");
        }
        if (!problems.isEmpty()) {
            throw new SettingsException(problems.stream().distinct().toList());
        }
        return settings;
    }

    private void checkEdge(NodeSettings.Cluster cluster) {
        if (cluster.seeds().contains(cluster.address())) {
            problems.add(
                    "weir.cluster.seeds: lists this edge node, " + cluster.address() + " (expected other nodes only)");
        } else if (cluster.seeds().isEmpty() && cluster.discoveryService().isEmpty()) {
            problems.add("weir.cluster.seeds: is missing (weir.node.role = edge expects host:port of some members)");
        }
    }

    private static Optional<NodeSettings.Kubernetes> kubernetes(SettingReader reader) {
        if (!reader.flag("weir.kubernetes.enabled")) {
            return Optional.empty();
        }
        return Optional.of(new NodeSettings.Kubernetes(
                reader.value("weir.kubernetes.kubeconfig", NodeSettingsReader::path, "a file"),
                reader.value(
                        "weir.kubernetes.service",
                        text -> Optional.of(text).filter(name -> name.matches("[a-z0-9-]+/[a-z0-9-]+")),
                        "NAMESPACE/NAME of a Service"),
                reader.value(
                        "weir.kubernetes.address-pool",
                        NodeSettingsReader::addressPool,
                        "an IPv4 network from /8 to /30, e.g. 127.0.10.0/24"),
                reader.required("weir.kubernetes.ingress-class", ValueParsers::name, ValueParsers.NAME, "weir"),
                reader.list("weir.kubernetes.trusted", ValueParsers::network, ValueParsers.NETWORK),
                reader.flag("weir.kubernetes.proxy-protocol"),
                reader.value(
                        "weir.kubernetes.default-certificate",
                        text -> Optional.of(text).filter(name -> name.matches("[a-z0-9-]+/[a-z0-9.-]+")),
                        "NAMESPACE/NAME of a Secret"),
                reader.flag("weir.kubernetes.external-names")));
    }

    private static Optional<String> addressPool(String text) {
        return Optional.of(text)
                .filter(pool -> pool.matches("[^/]+/([89]|[12][0-9]|30)")
                        && IpAddress.v4(pool.substring(0, pool.indexOf('/'))) != null);
    }

    private NodeSettings.Dns dns(SettingReader reader) {
        NodeSettings.Dns dns = new NodeSettings.Dns(
                reader.list(
                        "weir.dns.servers",
                        text -> seed(text)
                                .or(() -> Optional.of(new HostPort(text, 53)))
                                .filter(server -> IpAddress.parse(server.host()) != null),
                        "an IP address, optionally with a port"),
                reader.duration("weir.dns.min-ttl"),
                reader.duration("weir.dns.max-ttl"),
                reader.duration("weir.dns.drop-after"));
        if (dns.minTtl().compareTo(dns.maxTtl()) > 0) {
            problems.add("weir.dns.min-ttl: is longer than weir.dns.max-ttl (expected at most that)");
        }
        return dns;
    }

    /** Stable across restarts, and distinct for nodes on one machine. */
    private static String defaultName(String hostName, int offset) {
        String host = hostName.replaceAll("[^A-Za-z0-9._-]", "-").replaceAll("^[^A-Za-z0-9]+", "");
        String base = host.isEmpty() ? "node" : host.substring(0, Math.min(80, host.length()));
        return offset == 0 ? base : base + "-" + offset;
    }

    private NodeSettings.Cluster cluster(SettingReader reader, Profile profile) {
        String host = reader.required("weir.cluster.address", NodeSettingsReader::reachable, HOST, "");
        int port = reader.integer("weir.cluster.port", profile == Profile.LOCAL ? 0 : 1, 65_535);
        List<HostPort> seeds = reader.list("weir.cluster.seeds", NodeSettingsReader::seed, "host:port of a member");
        Optional<String> service = reader.value(
                "weir.cluster.discovery.service", ValueParsers::host, "a DNS name such as weir.default.svc");
        Duration formAfter = reader.duration("weir.cluster.discovery.form-after");
        Duration replaceAfter = reader.duration("weir.cluster.replace-after");
        if (replaceAfter.toSeconds() < 5) {
            problems.add("weir.cluster.replace-after: is too short (expected a duration from 5s)");
        }
        if (profile == Profile.STATIC && seeds.isEmpty()) {
            problems.add("weir.cluster.seeds: is missing (the profile static expects host:port of some members)");
        }
        if (profile == Profile.KUBERNETES && service.isEmpty()) {
            problems.add("weir.cluster.discovery.service: is missing (the profile kubernetes expects the DNS name"
                    + " of a headless service)");
        }
        return new NodeSettings.Cluster(
                new HostPort(host, port),
                seeds,
                service,
                formAfter,
                clusterTls(reader, profile, problems),
                reader.value("weir.cluster.secret-file", NodeSettingsReader::path, "a file"),
                reader.integer("weir.cluster.peer-port", 0, 65_535),
                reader.integer("weir.cluster.cores", 1, 9),
                replaceAfter);
    }

    private static Optional<String> reachable(String text) {
        return ValueParsers.host(text).filter(host -> !host.equals("0.0.0.0") && !host.equals("::"));
    }

    private static Optional<HostPort> seed(String text) {
        return ValueParsers.hostPort(text).filter(address -> address.port() > 0);
    }

    private static NodeSettings.AccessLog accessLog(SettingReader reader) {
        NodeSettings.Target to = reader.required(
                "weir.access-log.output",
                NodeSettingsReader::target,
                "off, stdout, otlp, a file, syslog://HOST:PORT, syslog+tcp://HOST:PORT or syslog+framed://HOST:PORT",
                new NodeSettings.Target.Off());
        return new NodeSettings.AccessLog(
                to,
                reader.bytes("weir.access-log.rotate"),
                reader.integer("weir.access-log.keep", 0, 1000),
                reader.required("weir.access-log.format", Optional::of, "json, common, combined or a template", "json"),
                reader.list("weir.access-log.fields", Optional::of, "names of fields"),
                new NodeSettings.LogFilter(
                        reader
                                .list(
                                        "weir.access-log.filter.status",
                                        NodeSettingsReader::statuses,
                                        "statuses such as 429, 5xx or 400-404")
                                .stream()
                                .flatMap(List::stream)
                                .collect(Collectors.toSet()),
                        reader.duration("weir.access-log.filter.slower-than"),
                        Set.copyOf(reader.list("weir.access-log.filter.routes", Optional::of, "names of routes")),
                        Set.copyOf(
                                reader.list("weir.access-log.filter.exclude-routes", Optional::of, "names of routes")),
                        reader.required(
                                "weir.access-log.sample",
                                NodeSettingsReader::share,
                                "a percentage such as 10% or 0.5%",
                                1.0),
                        sharesByRoute(reader, "weir.access-log.sample-routes")));
    }

    /** Parses {@code 429}, {@code 5xx} or {@code 400-404}. */
    public static Optional<List<Integer>> statuses(String text) {
        String[] range = text.replaceFirst("(?i)^([1-5])xx$", "$100-$199").split("-", 2);
        return ValueParsers.integer(range[0], 0, 599)
                .flatMap(from -> ValueParsers.integer(range[range.length - 1], from, 599)
                        .map(to -> IntStream.rangeClosed(from, to).boxed().toList()));
    }

    static Map<String, Double> sharesByRoute(SettingReader reader, String key) {
        return reader.list(key, NodeSettingsReader::routeShare, "ROUTE=PERCENTAGE, such as health=1%").stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (first, last) -> last));
    }

    private static Optional<Map.Entry<String, Double>> routeShare(String text) {
        int equals = text.indexOf('=');
        return equals <= 0
                ? Optional.empty()
                : share(text.substring(equals + 1).strip())
                        .map(share -> Map.entry(text.substring(0, equals).strip(), share));
    }

    static Optional<Double> share(String text) {
        return Optional.of(text)
                .filter(one -> one.matches("(100|\\d{1,2}(\\.\\d+)?)%"))
                .map(one -> Double.parseDouble(one.replace("%", "")) / 100);
    }

    private static Optional<NodeSettings.Target> target(String text) {
        String[] url = (text.equals("syslog") ? "syslog://127.0.0.1" : text).split("://", 2);
        if (url.length == 2) {
            return seed(url[1])
                    .or(() -> seed(url[1] + ":514"))
                    .filter(server -> url[0].matches("syslog(\\+tcp|\\+framed|\\+udp)?"))
                    .map(server -> new NodeSettings.Target.Syslog(
                            server, url[0].endsWith("tcp") || url[0].endsWith("framed"), url[0].endsWith("framed")));
        }
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "off", "false" -> Optional.of(new NodeSettings.Target.Off());
            case "otlp" -> Optional.of(new NodeSettings.Target.Otlp());
            case "stdout" -> Optional.of(new NodeSettings.Target.Stdout());
            default -> path(text).map(NodeSettings.Target.File::new);
        };
    }

    static Optional<Path> path(String text) {
        try {
            return text.isBlank() ? Optional.empty() : Optional.of(Path.of(text));
        } catch (java.nio.file.InvalidPathException e) {
            return Optional.empty();
        }
    }

    /** Reads {@code weir.cluster.tls}. Plaintext requires the local profile or an explicit opt-in. */
    private static Optional<NodeSettings.ClusterTls> clusterTls(
            SettingReader reader, Profile profile, List<String> problems) {
        Optional<Path> certificate = clusterTlsFile(reader, "certificate");
        Optional<Path> key = clusterTlsFile(reader, "key");
        Optional<Path> trust = clusterTlsFile(reader, "trust");
        boolean allowPlaintext = reader.flag(CLUSTER_TLS + ".allow-plaintext");
        if (certificate.isPresent() && key.isPresent() && trust.isPresent()) {
            return Optional.of(new NodeSettings.ClusterTls(certificate.get(), key.get(), trust.get()));
        }
        if (certificate.isPresent() || key.isPresent() || trust.isPresent()) {
            problems.add(CLUSTER_TLS + ": is not complete (expected certificate, key and trust)");
        } else if (profile != Profile.LOCAL && !allowPlaintext) {
            problems.add(CLUSTER_TLS + ": is missing (the profile "
                    + EnumNames.of(profile)
                    + " expects certificate, key and trust; weir cert local --node NAME creates them for testing, and "
                    + CLUSTER_TLS + ".allow-plaintext = true disables TLS, for isolated networks only)");
        }
        return Optional.empty();
    }

    private static Optional<Path> clusterTlsFile(SettingReader reader, String name) {
        return reader.value(CLUSTER_TLS + "." + name, NodeSettingsReader::path, "a PEM file");
    }

    /** Invalid settings that prevent startup. Lists every problem with its origin. */
    public static final class SettingsException extends Exception {
        private static final long serialVersionUID = 1L;

        private final transient List<String> problems;

        SettingsException(List<String> problems) {
            super(String.join("\n", problems));
            this.problems = List.copyOf(problems);
        }

        /** One line each, e.g. {@code node.conf: 3: weir.admin.port: is "x" (expected a port from 0 to 65535)}. */
        public List<String> problems() {
            return problems;
        }
    }

    /**
     * The sources of settings, in rising precedence: defaults, profile, {@code file}, {@code environment}, {@code sets}.
     *
     * @param file HOCON ({@code --config FILE})
     * @param sets {@code key=value} pairs ({@code --set})
     * @param environment e.g. {@code WEIR_NODE_NAME} for {@code weir.node.name}
     * @param hostName the default node name
     */
    public record SettingSources(
            Optional<Path> file, List<String> sets, Map<String, String> environment, String hostName) {
        public SettingSources {
            sets = List.copyOf(sets);
            environment = Map.copyOf(environment);
        }

        /** Uses this process's environment and host name. */
        public static SettingSources ofProcess(Optional<Path> file, List<String> sets) {
            return new SettingSources(file, sets, System.getenv(), localName());
        }

        private static String localName() {
            try {
                return InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException e) {
                return "node";
            }
        }
    }

    /** Reads {@code weir.admin}, the admin API listener. Plaintext requires loopback or an explicit opt-in. */
    static final class AdminSettings {
        private static final String TLS = "weir.admin.tls";
        private static final String CLIENTS = "a name of a client certificate, or its distinguished name";

        private static final int MAX_LENGTH = 500;

        private AdminSettings() {}

        static NodeSettings.Admin read(SettingReader reader, Path dataDir, List<String> problems) {
            String host = reader.required("weir.admin.address", ValueParsers::host, "a host or an IP address", "");
            HostPort address = new HostPort(host, reader.integer("weir.admin.port", 0, 65_535));
            Path token = reader.value("weir.admin.token-file", NodeSettingsReader::path, "a file")
                    .orElseGet(() -> dataDir.resolve("admin-token"));
            List<String> hosts = reader.list("weir.admin.hosts", ValueParsers::host, "a host name that clients use");
            boolean allowPlaintext = reader.flag("weir.admin.allow-plaintext");
            Optional<NodeSettings.AdminTls> tls = tls(reader, problems);
            if (tls.isEmpty() && !isLoopback(host) && !allowPlaintext) {
                problems.add("weir.admin.address: is " + host + ", which others can reach, and " + TLS
                        + " is missing (expected certificate and key; weir cert local creates them for testing; or "
                        + "weir.admin.allow-plaintext = true, which exposes tokens on the network)");
            }
            Optional<String> url = reader.value(
                    "weir.admin.url",
                    text -> Optional.of(text.replaceFirst("/+$", ""))
                            .filter(base -> base.matches("https?://[^\\s?#@<>]+")),
                    "a URL without a query, such as https://weir.example.com:8180");
            return new NodeSettings.Admin(address, token, hosts, tls, AdminOidcSettings.read(reader, problems), url);
        }

        private static Optional<NodeSettings.AdminTls> tls(SettingReader reader, List<String> problems) {
            Optional<Path> certificate = reader.value(TLS + ".certificate", NodeSettingsReader::path, "a PEM file");
            Optional<Path> key = reader.value(TLS + ".key", NodeSettingsReader::path, "a PEM file");
            Optional<Path> trust = reader.value(TLS + ".trust", NodeSettingsReader::path, "a PEM file");
            boolean required = reader.flag(TLS + ".required");
            NodeSettings.AdminClients clients = roles(reader, TLS + ".", CLIENTS);
            if (certificate.isPresent() != key.isPresent()) {
                problems.add(TLS + ": is not complete (expected certificate and key)");
            }
            if (certificate.isEmpty() && (trust.isPresent() || required || clients.isAny())) {
                problems.add(
                        TLS + ".certificate: is missing (client certificate settings require certificate and key)");
            }
            if (trust.isEmpty() && (required || clients.isAny())) {
                problems.add(TLS + ".trust: is missing (expected the CAs of client certificates)");
            }
            return certificate.isPresent() && key.isPresent()
                    ? Optional.of(new NodeSettings.AdminTls(certificate.get(), key.get(), trust, required, clients))
                    : Optional.empty();
        }

        /** Reads the members of each role from the lists under {@code prefix}. */
        static NodeSettings.AdminClients roles(SettingReader reader, String prefix, String expected) {
            return new NodeSettings.AdminClients(
                    texts(reader, prefix + "viewers", expected),
                    texts(reader, prefix + "operators", expected),
                    texts(reader, prefix + "admins", expected));
        }

        static List<String> texts(SettingReader reader, String key, String expected) {
            List<String> texts = new ArrayList<>();
            for (String text : reader.list(key, AdminSettings::text, expected)) {
                texts.add(text);
            }
            return texts;
        }

        static Optional<String> text(String text) {
            return text.isBlank() || text.length() > MAX_LENGTH ? Optional.empty() : Optional.of(text);
        }

        /** Does no DNS lookup. */
        static boolean isLoopback(String host) {
            String lower = host.toLowerCase(Locale.ROOT);
            return lower.equals("localhost")
                    || lower.equals("::1")
                    || lower.equals("[::1]")
                    || lower.matches("127\\.\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}");
        }

        /** Reads {@code weir.admin.oidc}, the token issuer that the admin API trusts. */
        private static final class AdminOidcSettings {
            private static final String KEY = "weir.admin.oidc.";
            private static final String CLAIM = "a claim's name, e.g. groups or realm_access.roles";
            private static final String ROLE = "a value of the claim " + KEY + "role-claim";

            private AdminOidcSettings() {}

            static Optional<NodeSettings.AdminOidc> read(SettingReader reader, List<String> problems) {
                Optional<String> issuer =
                        reader.value(KEY + "issuer", AdminSettings::text, "the issuer exactly as in its tokens");
                List<String> audience = AdminSettings.texts(reader, KEY + "audience", "the audience of the tokens");
                Optional<URI> jwks = reader.value(KEY + "jwks", ServerUrls::secure, ServerUrls.SECURE);
                Optional<Path> trust = reader.value(KEY + "trust", NodeSettingsReader::path, "a PEM file");
                Optional<String> name = reader.value(KEY + "name-claim", AdminSettings::text, CLAIM);
                Optional<String> role = reader.value(KEY + "role-claim", AdminSettings::text, CLAIM);
                NodeSettings.AdminClients roles = AdminSettings.roles(reader, KEY, ROLE);
                if (issuer.isEmpty()) {
                    boolean rest = !audience.isEmpty() || jwks.isPresent() || trust.isPresent() || roles.isAny();
                    if (rest || name.isPresent() || role.isPresent()) {
                        problems.add(KEY + "issuer: is missing (expected the issuer exactly as in its tokens)");
                    }
                    return Optional.empty();
                }
                check(issuer.get(), audience, jwks, roles, problems);
                return Optional.of(new NodeSettings.AdminOidc(
                        issuer.get(), audience, jwks, trust, name.orElse("sub"), role.orElse("groups"), roles));
            }

            private static void check(
                    String issuer,
                    List<String> audience,
                    Optional<URI> jwks,
                    NodeSettings.AdminClients roles,
                    List<String> problems) {
                if (audience.isEmpty()) {
                    problems.add(KEY
                            + "audience: is missing (without it, tokens issued for other services would be accepted)");
                }
                if (!roles.isAny()) {
                    problems.add(
                            KEY + "viewers: is missing, as are operators and admins (expected at least one of them)");
                }
                if (jwks.isEmpty() && ServerUrls.secure(issuer).isEmpty()) {
                    problems.add(KEY + "issuer: cannot be used for key discovery (expected " + ServerUrls.SECURE
                            + ", or " + KEY + "jwks as well)");
                }
            }
        }
    }
}
