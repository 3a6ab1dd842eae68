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

/** Reads one of {@code listeners}. */
final class ListenerReader {
    private static final String RATE = "a rate such as 50/s or 100/m, at most 1000000/s";
    private static final double FASTEST = 1e6;
    private static final int MAX_BURST = 10_000;
    private static final SecretRef NOWHERE = new SecretRef(SecretRef.Kind.FILE, "");

    private ListenerReader() {}

    static Listener read(MappingReader fields) {
        ReadContext reading = fields.reading();
        String name = reading.names().declare(NameRegistry.Kind.LISTENER, fields);
        HostPort address = fields.required(
                "address", text -> ValueParsers.hostPort(text, 0), "host:port, e.g. 0.0.0.0:8080", new HostPort("", 0));
        Optional<MappingReader> limits = fields.child("limits", "a mapping such as { head: 32KiB }");
        Optional<MappingReader> timeouts = fields.child("timeouts", "a mapping such as { idle: 75s }");
        Optional<ListenerTcp> tcp = ListenerTcpReader.read(fields);
        if (tcp.isPresent()) {
            ListenerTcpReader.refuseHttp(fields, limits, timeouts);
        }
        Optional<ListenerTls> tls = fields.child("tls", "a mapping such as { certificates: [example-com] }")
                .map(tcp.isPresent() ? ListenerTcpReader::tls : ListenerReader::readTls);
        Optional<ListenerTcp> passthrough = ListenerTcpReader.passthrough(fields);
        Listener listener = new Listener(
                name,
                address,
                limits.map(ListenerReader::limits).orElse(ListenerLimits.DEFAULT),
                withMaxAge(timeouts.map(ListenerReader::timeouts).orElse(ListenerTimeouts.DEFAULT), fields),
                fields.words("trusted", ValueParsers.NETWORK, ValueParsers::network),
                tls,
                tcp,
                ProxyProtocolReader.accepts(fields),
                plainProtocols(fields),
                RouteReader.policies(fields),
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
        Optional<String> address = fields.value(
                "client-address-header",
                text -> ValueParsers.headerName(text)
                        .filter(name -> ValueParsers.mayEdit(name) && !name.equalsIgnoreCase("Forwarded")),
                "the name of a header with a plain IP address, e.g. CF-Connecting-IP or X-Real-IP");
        if (address.isPresent() && !fields.has("trusted")) {
            fields.mistake(
                    "client-address-header",
                    "has no effect without trusted",
                    "trusted with the networks of the proxies that set the header");
        }
        return new ClientHeaders(
                address.filter(name -> !name.equalsIgnoreCase("X-Forwarded-For")),
                fields.value("underscore-headers", ValueParsers.either("drop", "keep"), "keep or drop")
                        .orElse(false));
    }

    private static ListenerLimits limits(MappingReader fields) {
        ListenerLimits normal = ListenerLimits.DEFAULT;
        ListenerLimits limits = new ListenerLimits(
                Math.toIntExact(fields.size("head", normal.headBytes(), 1024, 1024 * 1024)),
                fields.integer("fields", normal.fields(), 1, 10_000),
                fields.size("body", normal.bodyBytes(), 0, 1L << 50),
                fields.integer("connections", normal.connections(), 0, 10_000_000),
                fields.integer("streams", normal.streams(), 1, 100_000),
                addressLimits(fields));
        fields.end();
        return limits;
    }

    private static ListenerTimeouts withMaxAge(ListenerTimeouts timeouts, MappingReader listener) {
        return new ListenerTimeouts(timeouts.head(), timeouts.idle(), timeouts.body(), UpstreamReader.maxAge(listener));
    }

    private static ListenerTimeouts timeouts(MappingReader fields) {
        ListenerTimeouts normal = ListenerTimeouts.DEFAULT;
        Duration min = Duration.ofMillis(1);
        ListenerTimeouts timeouts = new ListenerTimeouts(
                fields.duration("head", normal.head(), min),
                fields.duration("idle", normal.idle(), min),
                fields.duration("body", normal.body(), min),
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
        int connections = fields.integer("connections-per-address", 0, 0, 10_000_000);
        double rate = fields.value("new-connections-per-address", ListenerReader::rate, RATE)
                .orElse(0.0);
        int burst = fields.integer("new-connections-burst", defaultBurst(rate), 1, MAX_BURST);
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
        return (int) Math.min(MAX_BURST, Math.max(1, (long) Math.ceil(perSecond)));
    }

    /** Reads a listener's {@code tls}. */
    private static ListenerTls readTls(MappingReader fields) {
        List<String> certificates = certificates(fields);
        ListenerTls tls = new ListenerTls(
                certificates,
                standard(fields, certificates),
                fields.flag("strict-sni", false),
                fields.value("profile", UpstreamTlsReader::profile, "intermediate or modern")
                        .orElse(TlsProfile.INTERMEDIATE),
                tlsProtocols(fields),
                fields.child("client", "a mapping such as { trust: \"file:clients.pem\", mode: optional }")
                        .map(ListenerReader::client));
        fields.end();
        return tls;
    }

    private static List<String> certificates(MappingReader fields) {
        List<String> names =
                RouteReader.distinct(fields, "certificates", "the name of one of certificates", ValueParsers::name);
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
        Optional<String> name = fields.value("default", ValueParsers::name, ValueParsers.NAME);
        if (name.isPresent() && !certificates.contains(name.get())) {
            String message = "is \"" + name.get() + "\", which is not among the listener's certificates";
            fields.mistake("default", message, "one of " + String.join(", ", certificates));
        }
        return name;
    }

    static Client client(MappingReader fields) {
        Client client = new Client(
                fields.required("trust", ValueParsers::secretRef, ValueParsers.SECRET, NOWHERE),
                fields.required(
                        "mode", ListenerReader::clientMode, "optional, required or optional-unverified", Mode.REQUIRED),
                fields.value("crl", ValueParsers::secretRef, ValueParsers.SECRET),
                fields.flag("forward", false),
                fields.value("ed25519", ValueParsers::bool, ValueParsers.TRUTH));
        fields.end();
        return client;
    }

    private static Optional<Mode> clientMode(String text) {
        return switch (text) {
            case "optional" -> Optional.of(Mode.OPTIONAL);
            case "optional-unverified" -> Optional.of(Mode.OPTIONAL_UNVERIFIED);
            case "required" -> Optional.of(Mode.REQUIRED);
            default -> Optional.empty();
        };
    }

    /** The protocols of a plaintext listener. */
    private static List<String> plainProtocols(MappingReader listener) {
        if (listener.has("tls") && listener.has("protocols")) {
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
        List<String> protocols =
                readProtocols(tls, List.of(ListenerTls.HTTP3, "h2", "http/1.1"), ListenerTls.PROTOCOLS);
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
        List<String> protocols =
                RouteReader.distinct(fields, "protocols", String.join(" or ", known), text -> Optional.of(text)
                        .filter(known::contains));
        return protocols.isEmpty() ? usual : protocols;
    }

    /** Reads a listener's {@code tcp}. */
    private static final class ListenerTcpReader {
        private static final String TCP = "a mapping such as { to: database }";
        private static final String SNI = "a mapping such as { \"db.example.com\": database }";

        private ListenerTcpReader() {}

        static Optional<ListenerTcp> read(MappingReader listener) {
            return listener.child("tcp", TCP).map(ListenerTcpReader::tcp);
        }

        private static ListenerTcp tcp(MappingReader fields) {
            ListenerTcp tcp = new ListenerTcp(byName(fields, "sni"), targets(fields, "to"));
            if (!fields.has("to") && !fields.has("sni")) {
                fields.missing("to", "the name of an upstream, or sni");
            }
            fields.end();
            return tcp;
        }

        static Optional<ListenerTcp> passthrough(MappingReader listener) {
            Map<String, List<Target>> byName = byName(listener, "passthrough");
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
                        field, ValueParsers::name, "the name of an upstream, or a list of { upstream, weight }");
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
