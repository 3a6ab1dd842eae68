package io.weir.config.formation;

import com.typesafe.config.Config;
import io.weir.config.model.HostPort;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A node's startup settings, fixed while it runs. Read by {@link NodeSettingsReader}.
 *
 * @param name unique in the cluster
 * @param dataDir holds persistent state; may not exist yet
 * @param portOffset added to each listener port, 0 to 60000
 * @param document the configuration to apply if the cluster has none
 * @param shutdownGrace time for in-flight requests after SIGTERM
 * @param pekko the operator's {@code pekko} section
 * @param healthAddress a plaintext health endpoint in addition to the admin API; port 0 is ephemeral
 * @param shutdownDelay how long listeners keep accepting after SIGTERM while the node reports not ready
 * @param shutdownMaxWait time for responses that are still flowing; at least the grace
 * @param isolated the behaviour while no majority is reachable
 * @param maxIsolation how long it accepts credentials while it gets no revocations
 * @param region empty if the node has none
 * @param maxLag of an event loop, above which it sheds load; 0 for never
 * @param kubernetes empty unless the controller is enabled
 * @param floatingAddresses addresses that move between machines, so this one may not have them
 */
public record NodeSettings(
        Profile profile,
        Transport transport,
        String name,
        Path dataDir,
        int portOffset,
        Optional<Path> document,
        Admin admin,
        Cluster cluster,
        AccessLog accessLog,
        Duration shutdownGrace,
        Config pekko,
        Optional<HostPort> healthAddress,
        Duration shutdownDelay,
        Duration shutdownMaxWait,
        IsolationMode isolated,
        Duration maxIsolation,
        String zone,
        String region,
        Dns dns,
        OtlpSettings otlp,
        long usageMaxBytes,
        DocumentMode documentMode,
        Role role,
        Duration maxLag,
        Optional<Kubernetes> kubernetes,
        Optional<Path> pluginsDir,
        WarmUpMode warmUp,
        List<InetAddress> floatingAddresses) {
    /** Without a separate health endpoint, a shutdown delay or a warm-up. */
    public NodeSettings(
            Profile profile,
            Transport transport,
            String name,
            Path dataDir,
            int portOffset,
            Optional<Path> document,
            Admin admin,
            Cluster cluster,
            AccessLog accessLog,
            Duration shutdownGrace,
            Config pekko) {
        this(
                profile,
                transport,
                name,
                dataDir,
                portOffset,
                document,
                admin,
                cluster,
                accessLog,
                shutdownGrace,
                pekko,
                Optional.empty(),
                Duration.ZERO,
                shutdownGrace,
                IsolationMode.SERVE,
                Duration.ofHours(1),
                "",
                "",
                new Dns(List.of(), Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(30)),
                OtlpSettings.OFF,
                1L << 30,
                DocumentMode.START,
                Role.CORE,
                Duration.ZERO,
                Optional.empty(),
                Optional.empty(),
                WarmUpMode.NEVER,
                List.of());
    }

    /** The settings that this node has once it has written its {@link InvitedSettings} for the first invitation. */
    public NodeSettings inviting(HostPort address, int peerPort) {
        return with(
                Profile.STATIC,
                new Cluster(
                        address,
                        List.of(address),
                        Optional.empty(),
                        cluster.formAfter,
                        Optional.of(new InvitedSettings(dataDir).tls()),
                        cluster.secretFile,
                        peerPort,
                        cluster.cores,
                        cluster.replaceAfter,
                        true,
                        cluster.joinTokenFile,
                        cluster.given));
    }

    /** Whether the settings are those of a node that looks for no other node, and has no fixed port at which others could look for it. */
    public boolean isSingle() {
        return profile == Profile.LOCAL && cluster.seeds.isEmpty() && cluster.address.port() == 0;
    }

    private NodeSettings with(Profile other, Cluster own) {
        return new NodeSettings(
                other,
                transport,
                name,
                dataDir,
                portOffset,
                document,
                admin,
                own,
                accessLog,
                shutdownGrace,
                pekko,
                healthAddress,
                shutdownDelay,
                shutdownMaxWait,
                isolated,
                maxIsolation,
                zone,
                region,
                dns,
                otlp,
                usageMaxBytes,
                documentMode,
                role,
                maxLag,
                kubernetes,
                pluginsDir,
                warmUp,
                floatingAddresses);
    }

    /**
     * @param address port 0 is ephemeral
     * @param hosts accepted host names besides its address and loopback
     * @param tls empty for plaintext
     * @param oidc an issuer whose tokens are accepted besides the node's and the cluster's own
     * @param url where people reach it, without a slash at its end
     */
    public record Admin(
            HostPort address,
            Path tokenFile,
            List<String> hosts,
            Optional<AdminTls> tls,
            Optional<AdminOidc> oidc,
            Optional<String> url) {
        public Admin {
            hosts = List.copyOf(hosts);
        }

        /** Plaintext. */
        public Admin(HostPort address, Path tokenFile) {
            this(address, tokenFile, List.of(), Optional.empty(), Optional.empty(), Optional.empty());
        }

        /** Whether it is reachable only from this machine. */
        public boolean isLoopback() {
            return AdminSettingsReader.isLoopback(address.host());
        }
    }

    /**
     * PEM files, reloaded at run time.
     *
     * @param trust CAs for client certificates; empty disables them
     * @param required limits clients without a certificate to the health endpoints
     */
    public record AdminTls(Path certificate, Path key, Optional<Path> trust, boolean required, AdminClients clients) {}

    /** The members of each role: certificate SANs or distinguished names, or token claim values. */
    public record AdminClients(List<String> viewers, List<String> operators, List<String> admins) {
        public AdminClients {
            viewers = List.copyOf(viewers);
            operators = List.copyOf(operators);
            admins = List.copyOf(admins);
        }

        boolean isAny() {
            return !viewers.isEmpty() || !operators.isEmpty() || !admins.isEmpty();
        }
    }

    /**
     * A token issuer (OpenID Connect, RFC 9068) trusted by the admin API.
     *
     * @param issuer must equal {@code iss}
     * @param audience one must be in {@code aud}; if it is empty, only logins are accepted
     * @param jwks the key set's location; empty uses discovery
     * @param trust CAs for the issuer, as PEM; empty uses the system trust store
     * @param nameClaim names the caller in the history and the audit log
     * @param roleClaim the claim matched against {@code roles}
     * @param login empty if the dashboard has no login at the issuer
     */
    public record AdminOidc(
            String issuer,
            List<String> audience,
            Optional<URI> jwks,
            Optional<Path> trust,
            String nameClaim,
            String roleClaim,
            boolean trustsEmail,
            AdminClients roles,
            Optional<AdminLogin> login) {
        public AdminOidc {
            audience = List.copyOf(audience);
        }
    }

    /**
     * The dashboard as a client of the issuer.
     *
     * @param secretFile empty for a public client
     */
    public record AdminLogin(String clientId, Optional<Path> secretFile, List<String> scopes, Duration lifetime) {}

    /**
     * @param address where other nodes reach this one; port 0 is ephemeral
     * @param seeds may include this node; empty for discovery or a single-node cluster
     * @param discoveryService a DNS name that resolves to all nodes
     * @param formAfter how long to wait for the others before the lowest address, or a majority of the seeds, forms a
     *     cluster
     * @param tls empty for plaintext between nodes
     * @param secretFile holds the cluster secret; without it secrets cannot be stored or replicated
     * @param peerPort the port for rate limits and cached responses on the same host; 0 is ephemeral
     * @param cores the least number of core nodes
     * @param replaceAfter how long a core node may be gone before another node takes its place
     * @param invited whether the node has {@link InvitedSettings}
     * @param given the keys that have a value, of {@code weir.profile} and those below {@code weir.cluster}
     */
    public record Cluster(
            HostPort address,
            List<HostPort> seeds,
            Optional<String> discoveryService,
            Duration formAfter,
            Optional<ClusterTls> tls,
            Optional<Path> secretFile,
            int peerPort,
            int cores,
            Duration replaceAfter,
            boolean invited,
            Optional<Path> joinTokenFile,
            Set<String> given) {
        public Cluster {
            seeds = List.copyOf(seeds);
            given = Set.copyOf(given);
        }

        /** Whether a single voter stays alone until two other nodes can become voters, because two voters tolerate no failure. */
        public boolean promotesInPairs() {
            return invited && !given.contains("weir.cluster.cores");
        }

        /** With an ephemeral peer cache port, and three core nodes. */
        public Cluster(
                HostPort address,
                List<HostPort> seeds,
                Optional<String> discoveryService,
                Duration formAfter,
                Optional<ClusterTls> tls,
                Optional<Path> secretFile) {
            this(
                    address,
                    seeds,
                    discoveryService,
                    formAfter,
                    tls,
                    secretFile,
                    0,
                    3,
                    Duration.ofMinutes(1),
                    false,
                    Optional.empty(),
                    Set.of());
        }
    }

    /**
     * PEM files for mutual TLS between nodes, reloaded at run time.
     *
     * @param trust CAs that issue node certificates only
     */
    public record ClusterTls(Path certificate, Path key, Path trust) {}

    /**
     * @param to the output
     * @param rotateBytes the file size that triggers rotation
     * @param keep the number of rotated files to keep; may be 0
     */
    public record AccessLog(
            Target to, long rotateBytes, int keep, String format, List<String> fields, LogFilter filter) {
        /** Every request, as JSON with the usual fields. */
        public AccessLog(Target to, long rotateBytes, int keep) {
            this(
                    to,
                    rotateBytes,
                    keep,
                    "json",
                    List.of(),
                    new LogFilter(Set.of(), Duration.ZERO, Set.of(), Set.of(), 1, Map.of()));
        }
    }

    /**
     * Which requests are logged. An empty set and a zero duration are no condition.
     *
     * @param sample the share of the matching requests, 0 to 1
     */
    public record LogFilter(
            Set<Integer> statuses,
            Duration slowerThan,
            Set<String> routes,
            Set<String> excludedRoutes,
            double sample,
            Map<String, Double> sampleByRoute) {}

    /** Where access log lines go. */
    public sealed interface Target {
        record Off() implements Target {}

        record Stdout() implements Target {}

        record Otlp() implements Target {}

        record File(Path path) implements Target {}

        /** @param framed each message over TCP begins with its length, instead of ending with a line feed */
        record Syslog(HostPort server, boolean tcp, boolean framed) implements Target {}
    }

    /** The behaviour of a node that cannot reach a majority. */
    public enum IsolationMode {
        /** Keeps serving with its last known state. */
        SERVE,
        /** Keeps serving, but rejects requests that rely on a credential, which may have been revoked. */
        REFUSE_CREDENTIALS,
        /** Shuts down. */
        STOP
    }

    /** How other nodes are discovered. */
    public enum Profile {
        /** On this machine; a cluster of one unless seeds are named. */
        LOCAL,
        /** At fixed addresses. */
        STATIC,
        /** Behind the DNS name of a headless service. */
        KUBERNETES
    }

    /** The I/O transport of the data plane. */
    public enum Transport {
        /** The first available transport. */
        AUTO,
        IO_URING,
        EPOLL,
        NIO
    }

    /**
     * How the names of endpoints are looked up.
     *
     * @param servers empty: those of the system
     * @param dropAfter how long a name keeps its addresses while DNS replies that it has none
     */
    public record Dns(List<HostPort> servers, Duration minTtl, Duration maxTtl, Duration dropAfter) {}

    /**
     * @param kubeconfig empty for the pod's service account
     * @param service {@code NAMESPACE/NAME} of the Service in front of the nodes
     * @param addressPool an IPv4 network with an address for each Gateway
     * @param defaultCertificate {@code NAMESPACE/NAME} of a Secret
     */
    public record Kubernetes(
            Optional<Path> kubeconfig,
            Optional<String> service,
            Optional<String> addressPool,
            String ingressClass,
            List<String> trusted,
            boolean proxyProtocol,
            Optional<String> defaultCertificate,
            boolean externalNames) {}

    public enum Role {
        /** The cluster chooses one of the other two. */
        AUTO,
        /** Votes, owns shards and keeps the cluster's data. */
        CORE,
        /** Serves traffic, and depends on core nodes for the rest. */
        EDGE
    }

    /** Whether a new node runs its request path before it gets traffic. */
    public enum WarmUpMode {
        /** Before it is ready, as long as another node is. Otherwise while it is idle. */
        AUTO,
        /** Before it is ready. */
        ALWAYS,
        NEVER
    }

    /** When {@link #document} is applied. */
    public enum DocumentMode {
        /** While the cluster has no configuration. */
        START,
        /** Also at a start, if the file has changed since it was last in force on this node. */
        RESTART,
        /** Also whenever the file has changed. */
        ALWAYS
    }
}
