package io.weir.config.model;

import io.weir.config.balance.Balancer;
import io.weir.config.balance.BoundedHash;
import io.weir.config.balance.First;
import io.weir.config.balance.LeastRequest;
import io.weir.config.balance.PeakEwma;
import io.weir.config.balance.RendezvousHash;
import io.weir.config.balance.SmoothRoundRobin;
import io.weir.config.balance.WeightedRandom;
import io.weir.protocol.grpc.GrpcCode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * A group of equivalent endpoints. Connections are plaintext without {@code tls}.
 *
 * @param proxyProtocol the PROXY header to send for TCP listeners, if any
 * @param paths overrides {@link Defaults#paths}
 * @param host the {@code Host} that endpoints get: {@link #CLIENT_HOST}, {@link #ENDPOINT_HOST} or a name; empty is the client's too
 */
public record Upstream(
        String name,
        UpstreamProtocol protocol,
        List<Endpoint> endpoints,
        Balance balance,
        Optional<Sticky> sticky,
        Health health,
        UpstreamTimeouts timeouts,
        Retry retry,
        UpstreamLimits limits,
        Optional<UpstreamTls> tls,
        Optional<ProxyProtocol> proxyProtocol,
        PathHandling paths,
        Optional<String> host,
        Optional<BackendCredentials> credentials) {
    public static final String CLIENT_HOST = "client";
    public static final String ENDPOINT_HOST = "endpoint";

    public Upstream {
        endpoints = List.copyOf(endpoints);
    }

    /** With default path handling. */
    public Upstream(
            String name,
            UpstreamProtocol protocol,
            List<Endpoint> endpoints,
            Balance balance,
            Optional<Sticky> sticky,
            Health health,
            UpstreamTimeouts timeouts,
            Retry retry,
            UpstreamLimits limits,
            Optional<UpstreamTls> tls,
            Optional<ProxyProtocol> proxyProtocol) {
        this(
                name,
                protocol,
                endpoints,
                balance,
                sticky,
                health,
                timeouts,
                retry,
                limits,
                tls,
                proxyProtocol,
                PathHandling.NONE,
                Optional.empty(),
                Optional.empty());
    }

    /** A second attempt would exceed a concurrency limit, or leave the only endpoint that the request may have. */
    public boolean allowsHedging() {
        return !limits.hasConcurrency() && sticky.isEmpty() && balance.kind() != Balance.Kind.FIRST;
    }

    /** Whether endpoints get another {@code Host} than the client's. */
    public boolean replacesHost() {
        return !host.orElse(CLIENT_HOST).equals(CLIENT_HOST);
    }

    /** The name in {@code host}, possibly with a port. */
    public Optional<String> fixedHost() {
        return host.filter(name -> replacesHost() && !name.equals(ENDPOINT_HOST));
    }

    /** This upstream with the protocol and TLS of its probes. It has another name if they differ from those of traffic. */
    public Upstream forProbes() {
        Health.Active active = health.active().orElse(null);
        if (active == null) {
            return this;
        }
        Health.Target target = active.target();
        Optional<UpstreamTls> probeTls = target.secure().orElse(tls.isPresent())
                ? target.tls().or(() -> tls).or(() -> Optional.of(UpstreamTls.DEFAULT))
                : Optional.empty();
        // Another port is another server, which need not speak the protocol of the traffic.
        UpstreamProtocol spoken = target.port().isPresent() ? UpstreamProtocol.AUTO : protocol;
        if (spoken == UpstreamProtocol.AUTO && (target.port().isPresent() || probeTls.isEmpty())) {
            spoken = active.probe() instanceof Health.Probe.Grpc
                    ? UpstreamProtocol.H2
                    : probeTls.isPresent() ? UpstreamProtocol.AUTO : UpstreamProtocol.HTTP_1_1;
        }
        return spoken == protocol && probeTls.equals(tls)
                ? this
                : new Upstream(
                        name + " (probes)",
                        spoken,
                        endpoints,
                        balance,
                        sticky,
                        health,
                        timeouts,
                        retry,
                        limits,
                        probeTls,
                        Optional.empty(),
                        paths,
                        host,
                        Optional.empty());
    }

    /** Whether its credential is made from the caller's token. */
    public boolean exchangesTokens() {
        return credentials.isPresent() && credentials.get().isOfCaller();
    }

    /** The name in SNI, which the endpoint's certificate must have. */
    public String serverName(Endpoint endpoint) {
        return tls.flatMap(UpstreamTls::serverName)
                .or(() -> fixedHost().map(name -> name.replaceAll(":\\d+$|[\\[\\]]", "")))
                .orElseGet(endpoint::host);
    }

    /**
     * How an endpoint is chosen.
     *
     * @param key what is hashed; present exactly for {@link Kind#HASH}
     * @param maxLoadPercent with a key, the bound of an endpoint's requests in flight relative to its share; 0: none
     * @param slowStart in this time a new or returning endpoint reaches its weight; zero: at once
     */
    public record Balance(Kind kind, Optional<RequestKey> key, int maxLoadPercent, Duration slowStart) {
        public static final Balance ROUND_ROBIN = new Balance(Kind.ROUND_ROBIN, Optional.empty());

        public Balance(Kind kind, Optional<RequestKey> key) {
            this(kind, key, 0, Duration.ZERO);
        }

        /** Whether the choice depends on the requests in flight. */
        public boolean looksAtLoad() {
            return kind == Kind.LEAST_REQUEST || kind == Kind.PEAK_EWMA || maxLoadPercent > 0;
        }

        /** @param seed random per event loop, so that loops do not all start with the first endpoint */
        public Balancer balancer(int endpoints, long seed) {
            return maxLoadPercent > 0 ? new BoundedHash(maxLoadPercent) : kind.factory.make(endpoints, seed);
        }

        /** The strategies, each with its configuration keyword and implementation. */
        public enum Kind {
            ROUND_ROBIN("round-robin", SmoothRoundRobin::new),
            WEIGHTED_RANDOM("weighted-random", (_, _) -> new WeightedRandom()),
            LEAST_REQUEST("least-request", (_, _) -> new LeastRequest()),
            PEAK_EWMA("peak-ewma", (_, _) -> new PeakEwma()),
            FIRST("first", (_, _) -> new First()),
            /** Written as {@code { hash: KEY }}. */
            HASH("hash", (_, _) -> new RendezvousHash());

            private final String word;
            private final Factory factory;

            Kind(String word, Factory factory) {
                this.word = word;
                this.factory = factory;
            }

            public String word() {
                return word;
            }

            private interface Factory {
                Balancer make(int endpoints, long seed);
            }
        }
    }

    /**
     * Health checking of an upstream's endpoints.
     *
     * @param panicPercent below this percentage of healthy endpoints, all are used; 0 to 100
     * @param closesConnections whether the connections of an endpoint end when probes find it unhealthy
     */
    public record Health(
            Optional<Active> active,
            Passive passive,
            int panicPercent,
            boolean closesConnections,
            Optional<Outliers> outliers) {
        public Health(Optional<Active> active, Passive passive, int panicPercent) {
            this(active, passive, panicPercent, false, Optional.empty());
        }

        /**
         * Ejects endpoints that do worse than the others.
         *
         * @param errorMarginPercent by how many points the error rate must exceed that of the others; 0: errors eject nobody
         * @param latencyFactor how many times the latency must exceed the median; 0: latency ejects nobody
         * @param ejection the first one; it doubles up to {@code maxEjection}
         * @param maxPercent of the endpoints, those that are out for other reasons included
         */
        public record Outliers(
                int errorMarginPercent,
                int latencyFactor,
                int minRequests,
                Duration ejection,
                Duration maxEjection,
                int maxPercent) {
            public static final Outliers DEFAULT =
                    new Outliers(5, 3, 20, Duration.ofSeconds(10), Duration.ofMinutes(5), 50);
        }

        /** Active checks: unhealthy after {@code fall} consecutive failures, healthy after {@code rise} successes. */
        public record Active(
                Probe probe, Duration interval, Duration timeout, int rise, int fall, int probers, Target target) {}

        /**
         * How probes connect.
         *
         * @param port empty: the endpoint's
         * @param secure whether they use TLS; empty: if traffic does
         * @param tls empty: the upstream's settings, or the defaults if it has none
         */
        public record Target(Optional<Integer> port, Optional<Boolean> secure, Optional<UpstreamTls> tls) {
            public static final Target TRAFFIC = new Target(Optional.empty(), Optional.empty(), Optional.empty());
        }

        public sealed interface Probe {
            default Optional<String> host() {
                return Optional.empty();
            }

            default FieldEdits headers() {
                return FieldEdits.NONE;
            }

            /**
             * Healthy: any status in [{@code statusFrom}, {@code statusTo}].
             *
             * @param headers only sets
             * @param body text that the response body must contain; empty: the body is not read
             */
            record Http(
                    String path,
                    Optional<String> host,
                    int statusFrom,
                    int statusTo,
                    String method,
                    FieldEdits headers,
                    String body)
                    implements Probe {}

            /** Healthy: {@code grpc.health.v1} reports {@code service} as serving. An empty name checks the whole server. */
            record Grpc(String service, Optional<String> host, FieldEdits headers) implements Probe {}

            /** Healthy: the connection opens. */
            record Tcp() implements Probe {}
        }

        /** Ejects an endpoint for {@code ejection} after consecutive request failures; 0 disables it. */
        public record Passive(int consecutiveFailures, Duration ejection) {
            public static final Passive DEFAULT = new Passive(5, Duration.ofSeconds(10));
        }
    }

    /**
     * @param connections open connections per node and endpoint; 0 means unbounded
     * @param pending exchanges per node and endpoint that wait for a connection; 0 means none may wait once {@code connections} is reached
     */
    public record UpstreamLimits(
            int connections,
            int pending,
            Optional<Concurrency> concurrency,
            Optional<Concurrency> endpointConcurrency) {
        public static final UpstreamLimits DEFAULT = new UpstreamLimits(0, 1024, Optional.empty(), Optional.empty());

        public boolean hasConcurrency() {
            return concurrency.isPresent() || endpointConcurrency.isPresent();
        }
    }

    /** The protocol used to reach an upstream's endpoints. */
    public enum UpstreamProtocol {
        HTTP_1_1("http/1.1"),
        /** HTTP/2: with prior knowledge in plaintext (RFC 9113 §3.3); over TLS the endpoint must negotiate it. */
        H2("h2"),
        /** Negotiated by ALPN. */
        AUTO("auto");

        private final String word;

        UpstreamProtocol(String word) {
            this.word = word;
        }

        /** In configuration syntax. */
        public String word() {
            return word;
        }
    }

    /**
     * @param connect until the connection is open
     * @param response from the request's last byte to the response head; zero means none
     * @param idle between two bytes of a response, and how long an unused connection is kept
     * @param total the whole exchange, including retries; zero means none
     * @param failover the part of {@code connect} after which another endpoint is tried, if there is one
     * @param tcpIdle takes the place of {@code idle} for a TCP listener
     * @param maxAge after which a connection takes no new requests; zero means none
     */
    public record UpstreamTimeouts(
            Duration connect,
            Duration response,
            Duration idle,
            Duration total,
            Duration failover,
            Duration tcpIdle,
            Duration maxAge) {
        public static final UpstreamTimeouts DEFAULT = new UpstreamTimeouts(
                Duration.ofSeconds(5),
                Duration.ofSeconds(60),
                Duration.ofSeconds(60),
                Duration.ZERO,
                Duration.ofSeconds(1),
                Duration.ofHours(1),
                Duration.ZERO);
        /** Stands for no limit, and can still be added to a time. */
        private static final Duration UNLIMITED = Duration.ofDays(3650);

        public UpstreamTimeouts(Duration connect, Duration response, Duration idle, Duration total) {
            this(connect, response, idle, total, connect, idle, Duration.ZERO);
        }

        public UpstreamTimeouts withMaxAge(Duration age) {
            return new UpstreamTimeouts(connect, response, idle, total, failover, tcpIdle, age);
        }

        public Duration responseLimit() {
            return response.isZero() ? UNLIMITED : response;
        }
    }

    /**
     * TLS to an upstream's endpoints.
     *
     * @param trust CAs as PEM; empty uses the system trust store
     * @param serverName sent as SNI and required in the certificate; empty uses the endpoint's host
     * @param verify false disables certificate verification
     * @param certificate the name of the client certificate
     * @param names if present, the endpoint's certificate needs one of them in place of the server name
     */
    public record UpstreamTls(
            Optional<SecretRef> trust,
            Optional<String> serverName,
            boolean verify,
            Optional<String> certificate,
            TlsProfile profile,
            Optional<Names> names) {
        /** Entries of subjectAltName. */
        public record Names(List<String> dns, List<String> uris) {}

        /** Verifies against the system trust store. */
        public static final UpstreamTls DEFAULT = new UpstreamTls(
                Optional.empty(), Optional.empty(), true, Optional.empty(), TlsProfile.INTERMEDIATE, Optional.empty());
    }

    /** The version of HAProxy's PROXY protocol, which sends the client address at the start of a connection. */
    public enum ProxyProtocol {
        /** A line of text. */
        V1,
        /** Binary. */
        V2,
        /** Binary, with the client's TLS version and the common name of its certificate. */
        V2_TLS
    }

    /**
     * The retry policy of an upstream.
     *
     * @param attempts retries after the first attempt; 0 to 10
     * @param statuses response statuses to retry, e.g. 503
     * @param codes gRPC codes to retry if no response data preceded them, whether or not the call is idempotent
     * @param budgetPercent limits retries to this percentage of active requests; 3 concurrent retries are always allowed
     * @param perTry limits each attempt until its response head; zero means none
     * @param backoff the first delay between attempts; it doubles up to {@code maxBackoff}
     * @param sameEndpoint whether every retried failure and status goes to a tried endpoint when there is no other
     */
    public record Retry(
            int attempts,
            Set<Condition> on,
            Set<Integer> statuses,
            Set<GrpcCode> codes,
            int budgetPercent,
            Duration perTry,
            Duration backoff,
            Duration maxBackoff,
            boolean sameEndpoint) {
        /** Two retries on other endpoints, after a connect failure or a reset before the response. */
        public static final Retry DEFAULT =
                new Retry(2, Set.of(Condition.CONNECT_FAILURE, Condition.RESET), Set.of(), Set.of(), 20);

        public enum Condition {
            CONNECT_FAILURE,
            RESET,
            TIMEOUT
        }

        public Retry(int attempts, Set<Condition> on, Set<Integer> statuses, Set<GrpcCode> codes, int budgetPercent) {
            this(
                    attempts,
                    on,
                    statuses,
                    codes,
                    budgetPercent,
                    Duration.ZERO,
                    Duration.ofMillis(25),
                    Duration.ofMillis(250),
                    false);
        }

        public Retry {
            on = Set.copyOf(on);
            statuses = Set.copyOf(statuses);
            codes = Set.copyOf(codes);
        }
    }

    /** Session persistence: a signed cookie that names the endpoint, or a learned key owned by the session partitions. */
    public sealed interface Sticky {
        /**
         * @param attributes of {@code Set-Cookie}, each after {@code "; "}, without {@code Secure}
         * @param alwaysSecure also without TLS, as browsers require for {@code SameSite=None} and for prefixed names
         */
        record Cookie(String name, String attributes, boolean alwaysSecure) implements Sticky {
            public Cookie(String name) {
                this(name, "; Path=/; HttpOnly; SameSite=Lax", false);
            }

            public Cookie {
                // Browsers ignore the case of these prefixes.
                String lower = name.toLowerCase(Locale.ROOT);
                alwaysSecure |= lower.startsWith("__secure-") || lower.startsWith("__host-");
            }

            public String header(String value, boolean https) {
                return name + "=" + value + attributes + (https || alwaysSecure ? "; Secure" : "");
            }
        }

        /** @param idle the time after which an unused assignment expires */
        record Learned(RequestKey key, Duration idle, Reach scope) implements Sticky {}
    }

    /** The timeouts and the retry policy that a route has in place of those of its upstreams, and its importance. */
    public record Overrides(
            Optional<Duration> response,
            Optional<Duration> idle,
            Optional<Duration> total,
            Optional<Retry> retry,
            Optional<Importance> importance) {
        public static final Overrides NONE =
                new Overrides(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

        public UpstreamTimeouts timeouts(Upstream upstream) {
            UpstreamTimeouts usual = upstream.timeouts();
            return new UpstreamTimeouts(
                    usual.connect(),
                    response.orElse(usual.response()),
                    idle.orElse(usual.idle()),
                    total(upstream),
                    usual.failover(),
                    usual.tcpIdle(),
                    usual.maxAge());
        }

        public Duration total(Upstream upstream) {
            return total.orElse(upstream.timeouts().total());
        }
    }
}
