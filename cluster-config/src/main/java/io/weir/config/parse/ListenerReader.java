package io.weir.config.parse;

import io.weir.config.model.HostPort;
import io.weir.config.model.Listener;
import io.weir.config.model.Listener.ClientHeaders;
import io.weir.config.model.Listener.ListenerLimits;
import io.weir.config.model.Listener.ListenerLimits.PerAddress;
import io.weir.config.model.Listener.ListenerTcp;
import io.weir.config.model.Listener.ListenerTimeouts;
import io.weir.config.model.Listener.ListenerTls;
import io.weir.config.model.Listener.ListenerTls.Client;
import io.weir.config.model.Listener.ListenerTls.Mode;
import io.weir.config.model.Route.Action.Target;
import io.weir.config.model.SecretRef;
import io.weir.config.model.TlsProfile;
import io.weir.config.parse.ReadContext.NameRegistry;
import io.weir.config.parse.UpstreamReader.ProxyProtocolReader;
import io.weir.config.parse.UpstreamReader.UpstreamTlsReader;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads one of {@code listeners}. */
final class ListenerReader {
    private static final String RATE = "a rate such as 50/s or 100/m, at most 1000000/s";
    private static final double FASTEST = 1e6;
    private static final int MAX_BURST = 10_000;
    private static final SecretRef NOWHERE = new SecretRef(SecretRef.Kind.FILE, "");

    private ListenerReader() {}

    static Listener read(MappingReader fields) {
        ReadContext reading = fields.reading();
        String name = reading.names().declare(NameRegistry.Kind.LISTENER, fields.about("The name of the listener."));
        HostPort address = fields.about("Where the listener accepts connections. `0.0.0.0` and `[::]`"
                        + " stand for all addresses. With port 0, the system chooses a"
                        + " port. `weir.node.port-offset` is added to the port.")
                .required("address", ValueTypes.ADDRESS.expecting("host:port, e.g. 0.0.0.0:8080"), new HostPort("", 0));
        Optional<MappingReader> limits = fields.about("Limits on connections and on the size of requests.")
                .child("limits", "a mapping such as { head: 32KiB }");
        Optional<MappingReader> timeouts = fields.about("How long the listener waits for clients.")
                .child("timeouts", "a mapping such as { idle: 75s }");
        Optional<ListenerTcp> tcp = ListenerTcpReader.read(fields);
        if (tcp.isPresent()) {
            ListenerTcpReader.refuseHttp(fields, limits, timeouts);
        }
        Optional<ListenerTls> tls = fields.about("The listener terminates TLS.")
                .child("tls", "a mapping such as { certificates: [example-com] }")
                .map(tcp.isPresent() ? ListenerTcpReader::tls : ListenerReader::readTls);
        Optional<ListenerTcp> passthrough = ListenerTcpReader.passthrough(fields);
        Listener listener = new Listener(
                name,
                address,
                limits.map(ListenerReader::limits).orElse(ListenerLimits.DEFAULT),
                withMaxAge(timeouts.map(ListenerReader::timeouts).orElse(ListenerTimeouts.DEFAULT), fields),
                fields.about(
                                "The networks of the proxies whose `X-Forwarded-*` and PROXY headers"
                                        + " are believed, or [lists](reference/policies/address.md#lists) of them. `Forwarded` (RFC 7239) is not supported.")
                        .words("trusted", AddressPolicyReader.NETWORKS),
                tls,
                tcp,
                ProxyProtocolReader.accepts(fields),
                plainProtocols(fields),
                RouteReader.policies(fields.about(
                        "The names of [errors](reference/policies/errors.md), [ban](reference/policies/ban.md) and"
                                + " [maintenance](reference/policies/maintenance.md) policies for all requests of"
                                + " the listener.")),
                clientHeaders(fields),
                SiteReader.read(fields, tls, passthrough),
                passthrough);
        if (listener.proxyProtocol()
                && listener.tls().filter(ListenerTls::hasHttp3).isPresent()) {
            fields.mistake(
                    "proxy-protocol",
                    "cannot be combined with h3, because QUIC packets have no PROXY header",
                    "h3 on a listener that clients reach directly");
        }
        fields.reserved("roles")
                .elsewhere("http2", "protocols, tls.protocols and limits.streams")
                .end();
        reading.checks().listener(listener, fields.place("address"));
        reading.checks().tcp().listener(listener, fields.place(tcp.isPresent() ? "tcp" : "passthrough"));
        reading.checks().listenerPolicies(listener, fields.place("policies"));
        return listener;
    }

    private static ClientHeaders clientHeaders(MappingReader fields) {
        Optional<String> address = fields.about(
                        "The header in which `trusted` proxies report the [client's"
                                + " address](reference/listeners.md#client-address).",
                        "`X-Forwarded-For`")
                .value(
                        "client-address-header",
                        ValueTypes.HEADER.parsedBy(
                                text -> ValueParsers.headerName(text)
                                        .filter(name ->
                                                ValueParsers.mayEdit(name) && !name.equalsIgnoreCase("Forwarded")),
                                "the name of a header with a plain IP address, e.g. CF-Connecting-IP or X-Real-IP"));
        if (address.isPresent() && !fields.has("trusted")) {
            fields.mistake(
                    "client-address-header",
                    "has no effect without trusted",
                    "trusted with the networks of the proxies that set the header");
        }
        return new ClientHeaders(
                address.filter(name -> !name.equalsIgnoreCase("X-Forwarded-For")),
                fields.about("With `drop`, request headers whose name has `_` or other"
                                + " punctuation than `-` are removed before routing, as nginx does."
                                + " CGI, WSGI and PHP backends would read `X_User` as `X-User`.")
                        .valueOr("underscore-headers", ValueType.either("drop", "keep"), false));
    }

    private static ListenerLimits limits(MappingReader fields) {
        ListenerLimits normal = ListenerLimits.DEFAULT;
        ListenerLimits limits = new ListenerLimits(
                Math.toIntExact(fields.about("The largest request line and headers together. A larger head gets 431.")
                        .size("head", normal.headBytes(), 1024, 1024 * 1024)),
                fields.about("The largest number of headers. A request with more gets 431.")
                        .integer("fields", normal.fields(), 1, 10_000),
                fields.about("The largest request body. A larger one gets 413. With `0`, there is no limit.")
                        .size("body", normal.bodyBytes(), 0, 1L << 50),
                fields.about("The most open connections on each node. With `0`, there is no limit.")
                        .integer("connections", normal.connections(), 0, 10_000_000),
                fields.about("The most concurrent requests on one HTTP/2 connection."
                                + " Further ones are reset with `REFUSED_STREAM`.")
                        .integer("streams", normal.streams(), 1, 100_000),
                addressLimits(fields));
        fields.end();
        return limits;
    }

    private static ListenerTimeouts withMaxAge(ListenerTimeouts timeouts, MappingReader listener) {
        return new ListenerTimeouts(
                timeouts.head(),
                timeouts.idle(),
                timeouts.body(),
                UpstreamReader.maxAge(
                        listener.about("Clients are asked to [reconnect](reference/listeners.md#connection-age) when"
                                + " their connection reaches this age.")));
    }

    private static ListenerTimeouts timeouts(MappingReader fields) {
        ListenerTimeouts normal = ListenerTimeouts.DEFAULT;
        Duration min = Duration.ofMillis(1);
        ListenerTimeouts timeouts = new ListenerTimeouts(
                fields.about("How long a client may take for the whole request head,"
                                + " for the TLS handshake, and for a PROXY header.")
                        .duration("head", normal.head(), min),
                fields.about("A connection without a request is closed after this time.")
                        .duration("idle", normal.idle(), min),
                fields.about("The longest pause between two reads of a request"
                                + " body, or between two writes of a response.")
                        .duration("body", normal.body(), min),
                normal.maxAge());
        fields.end();
        return timeouts;
    }

    /**
     * Reads a listener's per-address limits.
     *
     * @param fields of the listener's {@code limits}
     */
    private static PerAddress addressLimits(MappingReader fields) {
        int connections = fields.about("The most open connections of one client address on"
                        + " each node. With `0`, there is no limit.")
                .integer("connections-per-address", 0, 0, 10_000_000);
        double rate = fields.about("How fast one client address may open connections on each node.")
                .valueOr(
                        "new-connections-per-address",
                        ValueType.of(ListenerReader::rate, RATE, ValueTypes.RATE_SYNTAX),
                        0.0);
        int burst = fields.about(
                        "How many connections one client address may open at"
                                + " once, in spite of `new-connections-per-address`.",
                        "those of one second, and at least 1")
                .integer("new-connections-burst", defaultBurst(rate), 1, MAX_BURST);
        if (fields.has("new-connections-burst") && !fields.has("new-connections-per-address")) {
            String message = "has no effect without new-connections-per-address";
            fields.mistake("new-connections-burst", message, "both, or none");
        }
        return new PerAddress(connections, rate, burst);
    }

    private static Optional<Double> rate(String text) {
        return ValueParsers.rate(text, FASTEST);
    }

    /** One second's worth of connections, at least one. */
    private static int defaultBurst(double perSecond) {
        return Math.clamp((long) Math.ceil(perSecond), 1, MAX_BURST);
    }

    /** Reads a listener's {@code tls}. */
    private static ListenerTls readTls(MappingReader fields) {
        List<String> certificates = certificates(fields);
        ListenerTls tls = new ListenerTls(
                certificates,
                standard(fields, certificates),
                fields.about("Clients that request no host or an unknown one are rejected with"
                                + " `unrecognized_name`, instead of getting the `default` certificate.")
                        .flag("strict-sni", false),
                fields.about("`intermediate` allows TLS 1.2 and 1.3, and `modern` only TLS 1.3.")
                        .valueOr("profile", UpstreamTlsReader.PROFILE, TlsProfile.INTERMEDIATE),
                tlsProtocols(fields),
                fields.about("Asks clients for a certificate.")
                        .child("client", "a mapping such as { trust: \"file:clients.pem\", mode: optional }")
                        .map(ListenerReader::client));
        fields.end();
        return tls;
    }

    private static List<String> certificates(MappingReader fields) {
        List<String> names = RouteReader.distinct(
                fields.about("The names of the [certificates](reference/certificates.md) that the"
                        + " listener has. A client gets the one for the host that it requests"
                        + " (SNI). Exact names come before wildcards, and ECDSA before RSA."),
                "certificates",
                ValueTypes.NAME.expecting("the name of one of certificates"));
        names.forEach(name ->
                fields.reading().names().use(NameRegistry.Kind.CERTIFICATE, name, fields.place("certificates")));
        if (!fields.has("certificates")) {
            fields.missing("certificates", "a list of names of certificates");
        } else if (names.isEmpty()) {
            fields.mistake("certificates", "has no names", "at least one of certificates");
        }
        return names;
    }

    private static Optional<String> standard(MappingReader fields, List<String> certificates) {
        Optional<String> name = fields.about(
                        "The certificate for clients that request no host or an unknown one.",
                        "the first of `certificates`")
                .value("default", ValueTypes.NAME);
        if (name.isPresent() && !certificates.contains(name.get())) {
            String message = "is \"" + name.get() + "\", which is not among the listener's certificates";
            fields.mistake("default", message, "one of " + String.join(", ", certificates));
        }
        return name;
    }

    static Client client(MappingReader fields) {
        Client client = new Client(
                fields.about("The certificate authorities of client certificates, in PEM.")
                        .required("trust", ValueTypes.PUBLIC_CONTENT, NOWHERE),
                fields.about("Whether clients need a certificate. An invalid certificate fails the handshake,"
                                + " except with `optional-unverified`, where the client then counts as having none.")
                        .required("mode", ValueType.oneOf(Mode.values()), Mode.REQUIRED),
                fields.about("Revocation lists in PEM. With this field, each"
                                + " issuer needs a list that has not expired.")
                        .value("crl", ValueTypes.PUBLIC_CONTENT),
                fields.about("Sends the certificate to the backend in `Client-Cert` and `Client-Cert-Chain`.")
                        .flag("forward", false),
                fields.about(
                                "Accepts clients with Ed25519 keys. Handshakes over TCP then use [the"
                                        + " JDK's implementation](reference/tls.md#clients), which is slower.",
                                "`true` if an authority in `trust` has such a key")
                        .value("ed25519", ValueTypes.BOOLEAN));
        fields.end();
        return client;
    }

    /** The protocols of a plaintext listener. */
    private static List<String> plainProtocols(MappingReader listener) {
        if (listener.about("The protocols of a listener without TLS. `h2c` is HTTP/2 with"
                                + " [prior knowledge](reference/protocols.md#http2-with-clients).")
                        .has("protocols")
                && listener.has("tls")) {
            listener.mistake("protocols", "applies only to listeners without TLS", "the protocols within tls");
        } else if (listener.tree("protocols") instanceof SyntaxNode.Sequence list
                && list.items().stream()
                        .anyMatch(item -> item instanceof SyntaxNode.Scalar name
                                && name.text().equals(ListenerTls.HTTP3))) {
            listener.mistake(
                    "protocols",
                    "has h3, which requires TLS",
                    "tls with certificates and protocols: [h3, h2, http/1.1]");
            return Listener.DEFAULT_PROTOCOLS;
        }
        return readProtocols(listener, Listener.PROTOCOLS, Listener.DEFAULT_PROTOCOLS);
    }

    /** The protocols offered by ALPN. */
    private static List<String> tlsProtocols(MappingReader tls) {
        List<String> protocols = readProtocols(
                tls.about("The protocols that are offered by ALPN, the preferred one first. `h3`"
                        + " also opens the UDP port for [HTTP/3](reference/http3.md)."),
                List.of(ListenerTls.HTTP3, "h2", "http/1.1"),
                ListenerTls.PROTOCOLS);
        if (protocols.equals(List.of(ListenerTls.HTTP3))) {
            tls.mistake(
                    "protocols",
                    "has only h3, but clients learn of HTTP/3 from a response over TCP",
                    "[h3, h2, http/1.1]");
        }
        return protocols;
    }

    /** Reads a listener's protocols. */
    private static List<String> readProtocols(MappingReader fields, List<String> known, List<String> usual) {
        ValueType<String> type = ValueType.oneOf(known, Function.identity());
        List<String> protocols = RouteReader.distinct(fields, "protocols", fields.wordsOr("protocols", type, usual));
        return protocols.isEmpty() ? usual : protocols;
    }

    /** Reads a listener's {@code tcp}. */
    private static final class ListenerTcpReader {
        private static final String TCP = "a mapping such as { to: database }";
        private static final String SNI = "a mapping such as { \"db.example.com\": database }";

        private ListenerTcpReader() {}

        static Optional<ListenerTcp> read(MappingReader listener) {
            return listener.about("The listener forwards TCP connections, and does not read HTTP.")
                    .child("tcp", TCP)
                    .map(ListenerTcpReader::tcp);
        }

        private static ListenerTcp tcp(MappingReader fields) {
            ListenerTcp tcp = new ListenerTcp(
                    byName(
                            fields.about(
                                    "The upstreams by the host that the client requests in its TLS handshake. Exact"
                                            + " names come first, then the longest `*.example.com`, and then `to`. Other"
                                            + " connections are rejected. TLS is terminated only if the listener has `tls`."),
                            "sni"),
                    targets(
                            fields.about(
                                    "The upstream that gets the connections, or several by weight.",
                                    "required without `sni`"),
                            "to"));
            if (!fields.has("to") && !fields.has("sni")) {
                fields.missing("to", "the name of an upstream, or sni");
            }
            fields.end();
            return tcp;
        }

        static Optional<ListenerTcp> passthrough(MappingReader listener) {
            Map<String, List<Target>> byName = byName(
                    listener.about("On a listener for HTTPS, connections for these hosts (SNI) are forwarded"
                            + " [as TCP](reference/listeners.md#tcp) without terminating TLS. A site with"
                            + " a more specific host wins. This does not apply to HTTP/3."),
                    "passthrough");
            if (listener.has("passthrough") && (!listener.has("tls") || listener.has("tcp"))) {
                listener.mistake(
                        "passthrough",
                        "needs a listener for HTTPS",
                        "tls and no tcp; or tcp.sni without tls to pass all connections on");
            }
            return byName.isEmpty() ? Optional.empty() : Optional.of(new ListenerTcp(byName, List.of()));
        }

        private static Map<String, List<Target>> byName(MappingReader fields, String field) {
            Map<String, List<Target>> byName = new LinkedHashMap<>();
            MappingReader hosts = fields.child(field, SNI).orElse(null);
            if (hosts == null || !(fields.json(field) instanceof SyntaxNode.Mapping mapping)) {
                return byName;
            }
            if (hosts.isEmpty()) {
                fields.mistake(field, "has no names", SNI);
            }
            mapping.entries().forEach((host, entry) -> {
                ConfigLocation place =
                        new ConfigLocation(entry.keyAt(), hosts.place(host).path());
                Optional<String> name = ValueParsers.hostPattern(host).filter(pattern -> !pattern.startsWith("["));
                if (name.isEmpty()) {
                    fields.mistakes().add(place, "is not a valid TLS server name", ValueParsers.HOST);
                } else if (byName.putIfAbsent(name.get(), targets(hosts, host)) != null) {
                    fields.mistakes().add(place, "appears twice", "each name once");
                }
            });
            return byName;
        }

        /** One upstream, or several by weight. */
        private static List<Target> targets(MappingReader fields, String field) {
            if (!(fields.json(field) instanceof SyntaxNode.Sequence)) {
                Optional<String> name = fields.value(
                        field,
                        ValueTypes.UPSTREAM.expecting("the name of an upstream, or a list of { upstream, weight }"));
                name.ifPresent(
                        used -> fields.reading().names().use(NameRegistry.Kind.UPSTREAM, used, fields.place(field)));
                return name.stream().map(used -> new Target(used, 1)).toList();
            }
            return RouteReader.ActionReader.weighted(fields, field);
        }

        /** Rejects HTTP-only settings. */
        static void refuseHttp(
                MappingReader listener, Optional<MappingReader> limits, Optional<MappingReader> timeouts) {
            limits.ifPresent(fields -> noMeaning(fields, "head", "fields", "body", "streams"));
            timeouts.ifPresent(fields -> noMeaning(fields, "idle", "body"));
            noMeaning(
                    listener,
                    "protocols",
                    "policies",
                    "client-address-header",
                    "underscore-headers",
                    "max-connection-age");
            boolean perAddress = limits.filter(fields ->
                            fields.has("connections-per-address") || fields.has("new-connections-per-address"))
                    .isPresent();
            if (!perAddress && !listener.has("proxy-protocol")) {
                noMeaning(listener, "trusted");
            }
        }

        private static void noMeaning(MappingReader fields, String... names) {
            for (String name : names) {
                if (fields.has(name)) {
                    fields.mistake(name, "has no effect on a listener with tcp", "");
                }
            }
        }

        /** TLS is terminated, but the payload is opaque, so ALPN is disabled. */
        static ListenerTls tls(MappingReader fields) {
            ListenerTls tls = readTls(fields);
            noMeaning(fields, "protocols");
            if (tls.client().filter(ListenerTls.Client::forward).isPresent()) {
                fields.mistake("client", "has forward, which has no effect on a listener with tcp", "no forward");
            }
            return new ListenerTls(
                    tls.certificates(), tls.standard(), tls.strictSni(), tls.profile(), List.of(), tls.client());
        }
    }
}
