package io.weir.config.model;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A data-plane socket.
 *
 * @param trusted networks (CIDR) whose {@code Forwarded} and {@code X-Forwarded-*} headers are trusted
 * @param tls empty for plaintext
 * @param tcp empty for an HTTP listener
 * @param proxyProtocol each connection starts with a PROXY header, which only {@code trusted} peers may send
 * @param protocols for plaintext; {@code tls} has its own list
 * @param policies names of {@code errors} and {@code maintenance} policies for all its requests
 * @param sites groups of hosts that are isolated from each other
 * @param passthrough upstreams for TLS connections that an HTTPS listener does not terminate; it has no default
 */
public record Listener(
        String name,
        HostPort address,
        ListenerLimits limits,
        ListenerTimeouts timeouts,
        List<String> trusted,
        Optional<ListenerTls> tls,
        Optional<ListenerTcp> tcp,
        boolean proxyProtocol,
        List<String> protocols,
        List<String> policies,
        ClientHeaders headers,
        List<Site> sites,
        Optional<ListenerTcp> passthrough) {
    /** Supported plaintext protocols; {@code h2c} uses prior knowledge (RFC 9113 §3.3). */
    public static final List<String> PROTOCOLS = List.of("http/1.1", "h2c");

    /** The default plaintext protocols. */
    public static final List<String> DEFAULT_PROTOCOLS = List.of("http/1.1");

    public Listener {
        trusted = List.copyOf(trusted);
        policies = List.copyOf(policies);
        protocols = List.copyOf(protocols);
        sites = List.copyOf(sites);
    }

    /** Where it forwards connections without reading HTTP. */
    public Optional<ListenerTcp> relay() {
        return tcp.or(() -> passthrough);
    }

    /**
     * The requests whose host matches this site better than any other of the listener.
     *
     * @param hosts exact or {@code *.example.com}, in lower case; empty for all other hosts
     * @param certificates some of the listener's; empty leaves the choice to the listener
     * @param client in place of the listener's
     */
    public record Site(
            String name, List<String> hosts, List<String> certificates, Optional<ListenerTls.Client> client) {}

    /**
     * How request headers are read.
     *
     * @param address the header in which trusted proxies report the client; empty for {@code X-Forwarded-For}
     * @param dropsUnderscores whether headers with {@code _} or other punctuation than {@code -} in their name are removed before routing
     */
    public record ClientHeaders(Optional<String> address, boolean dropsUnderscores) {
        public static final ClientHeaders DEFAULT = new ClientHeaders(Optional.empty(), false);
    }

    /**
     * Limits on clients.
     *
     * @param headBytes request line and headers together
     * @param fields number of headers
     * @param bodyBytes request body; 0 means unbounded
     * @param connections open connections per node; 0 means unbounded
     * @param streams concurrent streams per HTTP/2 or HTTP/3 connection
     */
    public record ListenerLimits(
            int headBytes, int fields, long bodyBytes, int connections, int streams, PerAddress perAddress) {
        public static final ListenerLimits DEFAULT =
                new ListenerLimits(32 * 1024, 128, 0, 0, 128, PerAddress.UNBOUNDED);

        /**
         * Limits per client address (IPv6: per /64) and node.
         *
         * @param connections open connections; 0 means unbounded
         * @param newPerSecond new connections; 0 means unbounded
         * @param burst of new connections, at least 1
         */
        public record PerAddress(int connections, double newPerSecond, int burst) {
            public static final PerAddress UNBOUNDED = new PerAddress(0, 0, 1);
        }
    }

    /**
     * A TCP proxy listener.
     *
     * @param byName upstreams by lower-case SNI name, exact or {@code *.example.com}; empty disables SNI routing
     * @param to the default upstreams; empty rejects unmatched connections
     */
    public record ListenerTcp(Map<String, List<Route.Action.Target>> byName, List<Route.Action.Target> to) {
        public ListenerTcp {
            byName = Collections.unmodifiableMap(new LinkedHashMap<>(byName));
        }

        /** The names of all upstreams, sorted. */
        public Set<String> upstreams() {
            Set<String> names = new TreeSet<>();
            to.forEach(target -> names.add(target.upstream()));
            byName.values().forEach(targets -> targets.forEach(target -> names.add(target.upstream())));
            return names;
        }
    }

    /**
     * Client timeouts.
     *
     * @param head from the first byte of a request head to its last
     * @param idle a keep-alive connection without a request
     * @param body between two reads of a request body or two writes of a response
     * @param maxAge after which a connection takes no new requests; zero means none
     */
    public record ListenerTimeouts(Duration head, Duration idle, Duration body, Duration maxAge) {
        public static final ListenerTimeouts DEFAULT = new ListenerTimeouts(
                Duration.ofSeconds(10), Duration.ofSeconds(75), Duration.ofSeconds(60), Duration.ZERO);
    }

    /**
     * TLS on a listener.
     *
     * @param certificates at least one name; selected by SNI
     * @param standard served when SNI is absent or unmatched; defaults to the first
     * @param strictSni rejects such clients instead
     * @param protocols offered by ALPN, in order of preference
     * @param client client certificate authentication
     */
    public record ListenerTls(
            List<String> certificates,
            Optional<String> standard,
            boolean strictSni,
            TlsProfile profile,
            List<String> protocols,
            Optional<Client> client) {
        /** The default protocols, in their order. */
        public static final List<String> PROTOCOLS = List.of("h2", "http/1.1");

        /** HTTP/3, on the UDP port of the same number. */
        public static final String HTTP3 = "h3";

        public ListenerTls {
            certificates = List.copyOf(certificates);
            protocols = List.copyOf(protocols);
        }

        public boolean hasHttp3() {
            return protocols.contains(HTTP3);
        }

        /** The protocols that are offered on TCP. */
        public List<String> tcpProtocols() {
            return hasHttp3()
                    ? protocols.stream().filter(name -> !name.equals(HTTP3)).toList()
                    : protocols;
        }

        /** Whether a client certificate is required. */
        public enum Mode {
            OPTIONAL,
            REQUIRED,
            /** As {@link #OPTIONAL}, and a client with an invalid certificate counts as one without. */
            OPTIONAL_UNVERIFIED
        }

        /**
         * Client certificate verification.
         *
         * @param trust the accepted CAs, as PEM
         * @param crl their revocation lists, as PEM
         * @param forward passes the certificate to the backend (RFC 9440)
         * @param ed25519 whether clients may have such keys; empty if that depends on the authorities
         */
        public record Client(
                SecretRef trust, Mode mode, Optional<SecretRef> crl, boolean forward, Optional<Boolean> ed25519) {}
    }
}
