package io.weir.config.formation;

import static io.weir.config.formation.SettingTypes.DIRECTORY;
import static io.weir.config.formation.SettingTypes.DURATION;
import static io.weir.config.formation.SettingTypes.FILE;
import static io.weir.config.formation.SettingTypes.SIZE;
import static io.weir.config.formation.SettingTypes.constants;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.weir.config.formation.NodeSettings.DocumentMode;
import io.weir.config.formation.NodeSettings.IsolationMode;
import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.formation.NodeSettings.Role;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.config.formation.NodeSettings.WarmUpMode;
import io.weir.config.model.HostPort;
import io.weir.config.parse.Units;
import io.weir.config.parse.ValueParsers;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import io.weir.protocol.http.value.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads a node's settings. It declares those that have no reader of their own. */
public final class NodeSettingsReader {
    static final Setting.Group SETTINGS = new Setting.Group("weir.");

    static final Setting<Profile> PROFILE = SETTINGS.value("profile", constants(Profile.values()))
            .byDefault("local")
            .about(
                    "How nodes find each other. `local` stays on loopback, and is a cluster of one unless it has seeds. `static` is for"
                            + " known addresses, and `kubernetes` for nodes behind the DNS name of a headless Service.");
    private static final Setting<String> NAME = SETTINGS.value(
                    "node.name", ValueTypes.NAME.expecting("a name of letters, digits, '.', '_' or '-'"))
            .otherwise("the host name, or `node` if that has no address; with `-OFFSET` if there is an offset")
            .about("The node's name. It must be unique in the cluster, and the same after a restart.");
    private static final Setting<Path> DATA_DIR = SETTINGS.value("node.data-dir", DIRECTORY)
            .otherwise("`weir-data/NAME`")
            .about(
                    "The [data directory](reference/data-directory.md), which one node uses at a time. At each start, the node removes"
                            + " the permissions of other users from it.");
    private static final Setting<Path> DOCUMENT = SETTINGS.value("node.document", FILE)
            .about(
                    "A configuration file, or a folder of parts. It is applied while the cluster has no configuration, and by `weir reload`.");
    private static final Setting<DocumentMode> DOCUMENT_MODE = SETTINGS.value(
                    "node.document-mode", constants(DocumentMode.values()))
            .byDefault("start")
            .about(
                    "When a [change of that file](reference/files.md#the-configuration-file) is applied by itself: never with `start`, at the next start with `restart`, and at once with `always`.");
    private static final Setting<Integer> PORT_OFFSET = SETTINGS.value("node.port-offset", ValueType.integer(0, 60_000))
            .byDefault("0")
            .about(
                    "This is added to the ports of listeners and to `weir.cluster.peer-port`, so that several nodes can run on one machine.");
    private static final Setting<Role> ROLE = SETTINGS.value("node.role", constants(Role.values()))
            .byDefault("auto")
            .about(
                    "The node's [role](operate/scaling.md#roles). A `core` node always votes. An `edge` node never does, and needs no"
                            + " lasting disk. With `auto`, the cluster chooses.");

    /** Kubernetes sets a variable to an empty text if the pod lacks the label. */
    private static final ValueType<String> LOCATION = ValueType.text(
            "name", name -> name.isEmpty() ? Optional.of(name) : ValueParsers.name(name), ValueParsers.NAME);

    private static final Setting<String> REGION = SETTINGS.value("node.region", LOCATION)
            .about("The node's [region](operate/regions.md). Regions take effect once every member has one.");

    private static final Setting<String> ZONE = SETTINGS.value("node.zone", LOCATION)
            .about(
                    "The node prefers the endpoints that have this [`zone`](reference/upstreams.md). An empty text is no zone.");

    private static final Setting<Duration> MAX_LAG = SETTINGS.value("node.max-lag", DURATION)
            .byDefault("500ms")
            .about(
                    "An overloaded event loop [rejects the requests and handshakes](reference/memory.md#cpu) that have waited this long."
                            + " It must be at least 200ms, or 0 for never.");
    private static final Setting<WarmUpMode> WARM_UP = SETTINGS.value("node.warm-up", constants(WarmUpMode.values()))
            .byDefault("auto")
            .about(
                    "Whether a new node [warms up](reference/warm-up.md), for at most 20 s. With `auto`, it is not ready meanwhile if"
                            + " another node is. With `always`, that also holds for a single node.");
    private static final Setting<InetAddress> FLOATING_ADDRESSES = SETTINGS.list(
                    "node.floating-addresses", SettingTypes.UNICAST_ADDRESS)
            .about(
                    "The [floating addresses](guides/floating-address.md) that this machine may get. Listeners on `0.0.0.0` or `[::]` also"
                            + " bind UDP sockets to them, so that HTTP/3 replies come from the address that the client used."
                            + " This needs the sysctl `ip_nonlocal_bind`.");
    private static final Setting<Path> PLUGINS = SETTINGS.value("plugins.dir", DIRECTORY)
            .about("A folder with the jars of [plugins](reference/plugins.md).");
    private static final Setting<Long> MAX_DISK = SETTINGS.value("usage.max-disk", SIZE)
            .byDefault("2GiB")
            .about(
                    "The disk space for the [usage](reference/usage.md#storage) of all nodes. Above it, the oldest figures are deleted early.");
    private static final Setting<HostPort> DNS_SERVERS = SETTINGS.list(
                    "dns.servers",
                    ValueType.text(
                            "IP address with an optional port",
                            NodeSettingsReader::dnsServer,
                            "an IP address, optionally with a port"))
            .otherwise("those of the system")
            .about("The servers that resolve the [names of endpoints](reference/dns.md).");
    private static final Setting<Duration> MIN_TTL = SETTINGS.value("dns.min-ttl", DURATION)
            .byDefault("1s")
            .about("The least time between two look-ups of a name, whatever its TTL is.");
    private static final Setting<Duration> MAX_TTL = SETTINGS.value("dns.max-ttl", DURATION)
            .byDefault("5s")
            .about("The longest time between two look-ups of a name, whatever its TTL is.");
    private static final Setting<Duration> DROP_AFTER = SETTINGS.value("dns.drop-after", DURATION)
            .byDefault("30s")
            .about("How long a name keeps its addresses while DNS replies that it has none.");
    private static final Setting<Transport> TRANSPORT = SETTINGS.value("transport", constants(Transport.values()))
            .byDefault("auto")
            .about("How the node does its network I/O. `auto` takes the first of the others that works.");
    private static final Setting<IsolationMode> ISOLATED = SETTINGS.value(
                    "isolated", ValueType.oneOf(IsolationMode.values()).expecting("serve, refuse-credentials, stop"))
            .byDefault("serve")
            .about(
                    "What the node does [without a majority](reference/cluster-failures.md#a-node-without-a-majority), while it gets no"
                            + " changes and no revocations.");
    private static final Setting<Duration> MAX_ISOLATION = SETTINGS.value("max-isolation", DURATION)
            .byDefault("1h")
            .about(
                    "How long a node that gets no revocations [accepts credentials](reference/cluster-failures.md#credentials-in-a-long-cut)."
                            + " It must be at least 30s.");
    private static final Setting<HostPort> HEALTH = SETTINGS.value(
                    "health.address", ValueTypes.ADDRESS.expecting("host:port, e.g. 0.0.0.0:8181"))
            .about(
                    "An address that serves `/health/live` and `/health/ready` without TLS, and nothing else. It is meant for"
                            + " [load balancers](operate/load-balancer.md).");
    private static final Setting<Duration> DELAY = SETTINGS.value("shutdown.delay", DURATION)
            .byDefault("0s")
            .byDefault(Profile.KUBERNETES, "5s")
            .about(
                    "How long listeners still accept connections after SIGTERM. Meanwhile `/health/ready` returns 503, so that load"
                            + " balancers have time to notice.");
    private static final Setting<Duration> GRACE = SETTINGS.value("shutdown.grace", DURATION)
            .byDefault("10s")
            .about("How long the requests in progress may take after that delay, or after a response has last moved.");
    private static final Setting<Duration> MAX_WAIT = SETTINGS.value("shutdown.max-wait", DURATION)
            .byDefault("5m")
            .about("How long a stop waits in all for responses that are still flowing, such as downloads and the"
                    + " streams of models. Keep it 45 s below the stop timeout of the service or container.");

    /** Stands for a host name that has no address. */
    private static final String UNRESOLVED = "node";

    private NodeSettingsReader() {}

    /** @throws SettingsException naming every problem at once */
    public static NodeSettings read(SettingSources sources) throws SettingsException {
        return read(sources, false);
    }

    /** For {@code weir join}: the settings of the cluster may be missing, whatever the profile is. */
    public static NodeSettings readBeforeJoin(SettingSources sources) throws SettingsException {
        return read(sources, true);
    }

    /** Reads nothing in that directory. */
    public static Path dataDir(SettingSources sources) throws SettingsException {
        List<String> problems = new ArrayList<>();
        Path dataDir = dataDir(
                new SettingReader(new SettingLayers(problems).overrides(sources), Profile.LOCAL, problems),
                sources.hostName());
        if (!problems.isEmpty()) {
            throw new SettingsException(problems);
        }
        return dataDir;
    }

    /** Whether the operator has given the setting a value. */
    public static boolean isSet(SettingSources sources, String key) {
        return new SettingLayers(new ArrayList<>()).overrides(sources).hasPath(key);
    }

    private static NodeSettings read(SettingSources sources, boolean joins) throws SettingsException {
        List<String> problems = new ArrayList<>();
        SettingLayers layers = new SettingLayers(problems);
        Config own = layers.overrides(sources);
        Path dataDir = dataDir(new SettingReader(own, Profile.LOCAL, problems), sources.hostName());
        InvitedSettings layer = new InvitedSettings(dataDir);
        boolean invited = layer.exists();
        Config said = invited ? layer.below(own, layers, problems) : own;
        Profile profile = new SettingReader(said, Profile.LOCAL, problems).get(PROFILE);
        List<String> warnings = new ArrayList<>();
        SettingReader reader =
                new SettingReader(OtelVariables.tolerate(said, sources.environment(), warnings), profile, problems);

        int offset = reader.get(PORT_OFFSET);
        // Other nodes keep the name that they have always had.
        boolean needsOwnName = joins || ClusterSettingsReader.hasTokenFile(reader);
        String hostName = needsOwnName && sources.hostName().equals(UNRESOLVED) ? kernelHostName() : sources.hostName();
        String name = reader.find(NAME).orElse(defaultName(hostName, offset));
        ClusterSettingsReader clusterReader = new ClusterSettingsReader(reader, profile, invited, joins);
        NodeSettings.AccessLog accessLog = AccessLogSettingsReader.read(reader);
        NodeSettings settings = new NodeSettings(
                profile,
                reader.get(TRANSPORT),
                name,
                dataDir,
                offset,
                reader.find(DOCUMENT),
                AdminSettingsReader.read(reader, dataDir),
                clusterReader.read(),
                accessLog,
                reader.get(GRACE),
                said.hasPath("pekko") ? said.withOnlyPath("pekko") : ConfigFactory.empty(),
                reader.find(HEALTH),
                reader.get(DELAY),
                Collections.max(List.of(reader.get(GRACE), reader.get(MAX_WAIT))),
                reader.get(ISOLATED),
                reader.get(MAX_ISOLATION),
                reader.find(ZONE).orElse(""),
                reader.find(REGION).orElse(""),
                dns(reader),
                new OtlpSettingsReader(reader).read(name, accessLog.to() instanceof NodeSettings.Target.Otlp, warnings),
                reader.get(MAX_DISK),
                reader.get(DOCUMENT_MODE),
                reader.get(ROLE),
                reader.get(MAX_LAG),
                KubernetesSettingsReader.read(reader),
                reader.find(PLUGINS),
                reader.get(WARM_UP),
                reader.list(FLOATING_ADDRESSES));
        clusterReader.check(settings);
        if (!settings.maxLag().isZero() && settings.maxLag().toMillis() < 200) {
            reader.problem(
                    MAX_LAG,
                    "is " + Units.duration(settings.maxLag())
                            + ", which is too short (expected 0, or a duration from 200ms)");
        }
        if (settings.maxIsolation().toSeconds() < 30) {
            reader.problem(
                    MAX_ISOLATION,
                    "is " + Units.duration(settings.maxIsolation())
                            + ", which is too short (expected a duration from 30s; or weir.isolated = refuse-credentials)");
        }
        if (settings.documentMode() == DocumentMode.ALWAYS
                && settings.document().isEmpty()) {
            reader.problem(DOCUMENT, "is missing (" + DOCUMENT_MODE.key() + " = always expects a file)");
        }
        if (!problems.isEmpty()) {
            throw new SettingsException(problems.stream().distinct().toList());
        }
        return settings;
    }

    /** A node that has joined a cluster is found again without arguments, also if it was named or its host name has changed. */
    private static Path dataDir(SettingReader reader, String hostName) {
        Path parent = Path.of("weir-data");
        Path usual = parent.resolve(reader.find(NAME).orElse(defaultName(hostName, reader.get(PORT_OFFSET))));
        boolean unspecified = Stream.of(NAME, PORT_OFFSET, DOCUMENT).noneMatch(reader::isSet);
        return reader.find(DATA_DIR)
                .or(() -> unspecified && Files.notExists(usual) ? InvitedSettings.findIn(parent) : Optional.empty())
                .orElse(usual);
    }

    private static NodeSettings.Dns dns(SettingReader reader) {
        NodeSettings.Dns dns = new NodeSettings.Dns(
                reader.list(DNS_SERVERS), reader.get(MIN_TTL), reader.get(MAX_TTL), reader.get(DROP_AFTER));
        if (dns.minTtl().compareTo(dns.maxTtl()) > 0) {
            reader.problem(
                    MIN_TTL,
                    "is " + Units.duration(dns.minTtl()) + " (expected at most " + MAX_TTL.key() + ", which is "
                            + Units.duration(dns.maxTtl()) + ")");
        }
        return dns;
    }

    private static Optional<HostPort> dnsServer(String text) {
        return SettingTypes.server(text)
                .or(() -> Optional.of(new HostPort(text, 53)))
                .filter(server -> IpAddress.parse(server.host()) != null);
    }

    private static String kernelHostName() {
        try {
            return Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).getFirst();
        } catch (IOException notLinux) {
            return UNRESOLVED;
        }
    }

    /** Stable across restarts, and distinct for nodes on one machine. */
    private static String defaultName(String hostName, int offset) {
        String host = hostName.replaceAll("[^A-Za-z0-9._-]", "-").replaceAll("^[^A-Za-z0-9]+", "");
        String base = host.isEmpty() ? "node" : host.substring(0, Math.min(80, host.length()));
        return offset == 0 ? base : base + "-" + offset;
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
     * The sources of settings, in rising precedence: defaults, profile, {@link InvitedSettings}, {@code file}, {@code environment}, {@code sets}.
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
        public static SettingSources of(Optional<Path> file, List<String> sets, Map<String, String> environment) {
            return new SettingSources(file, sets, environment, localName());
        }

        private static String localName() {
            try {
                return InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException _) {
                return UNRESOLVED;
            }
        }
    }
}
