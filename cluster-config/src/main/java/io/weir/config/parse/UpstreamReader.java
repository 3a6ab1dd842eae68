package io.weir.config.parse;

import io.weir.config.model.BackendCredentials;
import io.weir.config.model.Endpoint;
import io.weir.config.model.EnumNames;
import io.weir.config.model.HostPort;
import io.weir.config.model.PathHandling;
import io.weir.config.model.PathHandling.Aspect;
import io.weir.config.model.RequestKey;
import io.weir.config.model.TlsProfile;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.Balance;
import io.weir.config.model.Upstream.Health;
import io.weir.config.model.Upstream.ProxyProtocol;
import io.weir.config.model.Upstream.Retry;
import io.weir.config.model.Upstream.Sticky;
import io.weir.config.model.Upstream.UpstreamLimits;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.config.model.Upstream.UpstreamTimeouts;
import io.weir.config.model.Upstream.UpstreamTls;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.ReadContext.NameRegistry;
import io.weir.protocol.grpc.GrpcCode;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads one of {@code upstreams}. */
final class UpstreamReader {
    /** The prefix of gRPC codes in a list of retry conditions. */
    private static final String ENDPOINT = ValueParsers.ADDRESS + ", unix:/PATH or srv:NAME";

    private static final String COOKIE = "a cookie name, e.g. weir-orders";
    /** The kernel takes 108 bytes, macOS 104, each with a terminator. */
    private static final Pattern SOCKET = Pattern.compile("unix:/[!-~]{1,102}");

    private static final Pattern SRV = Pattern.compile("srv:(?=.{1,253}$)([\\w-]{1,63}\\.)*[a-zA-Z][\\w-]{0,62}\\.?");
    private static final Pattern SERVICE = Pattern.compile("service:[a-z0-9-]{1,63}/[a-z0-9-]{1,63}:[a-z0-9-]{0,63}");

    private static final Duration MIN = Duration.ofMillis(1);
    /** Without {@code hash}, which has a key. */
    private static final Balance.Kind[] WORDS = Arrays.stream(Balance.Kind.values())
            .filter(kind -> kind != Balance.Kind.HASH)
            .toArray(Balance.Kind[]::new);

    private static final String BALANCE =
            Arrays.stream(WORDS).map(Balance.Kind::word).collect(Collectors.joining(", "))
                    + " or a mapping such as { hash: \"header:X-Session\" }";

    private static final String RETRIED =
            "connect-failure, reset, timeout, a status from 400 to 599 or a gRPC code such as grpc-unavailable";

    private UpstreamReader() {}

    static Upstream read(MappingReader fields) {
        String name = fields.reading().names().declare(NameRegistry.Kind.UPSTREAM, fields);
        List<Endpoint> endpoints = endpoints(fields);
        Health health = HealthReader.read(fields);
        Optional<BackendCredentials> credentials = BackendCredentialsReader.read(fields);
        // The client's Host would be signed, and would choose the bucket.
        Optional<String> usualHost =
                credentials.filter(BackendCredentials.Aws.class::isInstance).map(aws -> Upstream.ENDPOINT_HOST);
        Upstream upstream = new Upstream(
                name,
                readProtocol(fields),
                endpoints,
                balance(fields, health),
                fields.child("sticky", "a mapping such as { cookie: NAME }").flatMap(UpstreamReader::sticky),
                health,
                fields.child("timeouts", "a mapping such as { connect: 1s }")
                        .map(UpstreamReader::timeouts)
                        .orElse(UpstreamTimeouts.DEFAULT)
                        .withMaxAge(maxAge(fields)),
                fields.child("retry", "a mapping such as { attempts: 2 }")
                        .map(UpstreamReader::retry)
                        .orElse(Retry.DEFAULT),
                fields.child("limits", "a mapping such as { connections: 100 }")
                        .map(UpstreamReader::limits)
                        .orElse(UpstreamLimits.DEFAULT),
                UpstreamTlsReader.read(fields),
                ProxyProtocolReader.sends(fields, health),
                PathHandlingReader.read(fields, true),
                fields.value("host", UpstreamReader::host, "client, endpoint or a host name, optionally with a port")
                        .or(() -> usualHost),
                credentials);
        fields.reserved("metadata", "subset")
                .elsewhere("zone", "zone of an endpoint")
                .elsewhere("priorities", "priority of an endpoint")
                .elsewhere("discovery", "a DNS name in endpoints, or registrations")
                .elsewhere("mirror", "mirror of a route")
                .elsewhere("hedge", "hedge of a route")
                .elsewhere("outlier", "health.outliers")
                .elsewhere("circuit-breaker", "limits, and health.outliers")
                .elsewhere("adaptive-concurrency", "limits: { concurrency: adaptive }")
                .end();
        checkProtocol(fields, upstream);
        return upstream;
    }

    /** Registers the names of an upstream that is taken from an earlier configuration. */
    static void registerReused(ReadContext reading, Upstream upstream) {
        reading.names().declareReused(NameRegistry.Kind.UPSTREAM, upstream.name());
        for (Upstream user : List.of(upstream, upstream.forProbes())) {
            user.tls().flatMap(UpstreamTls::certificate).ifPresent(name -> reading.names()
                    .use(NameRegistry.Kind.CERTIFICATE, name, ConfigLocation.NOWHERE));
        }
    }

    private static List<Endpoint> endpoints(MappingReader fields) {
        ReadContext reading = fields.reading();
        Set<String> seen = new HashSet<>();
        List<Endpoint> endpoints = fields.items("endpoints", ValueParsers.ADDRESS, (item, path) -> {
            Endpoint endpoint = endpoint(reading, item, path);
            if (!endpoint.address().host().isEmpty() && !seen.add(endpoint.id())) {
                reading.mistakes()
                        .add(new ConfigLocation(item.at(), path), "endpoint " + endpoint.id() + " appears twice", "");
            }
            return endpoint;
        });
        if (!fields.has("endpoints")) {
            fields.missing("endpoints", "a list of " + ValueParsers.ADDRESS);
        }
        return endpoints;
    }

    private static Endpoint endpoint(ReadContext reading, SyntaxNode item, ConfigPath path) {
        Endpoint none = new Endpoint(new HostPort("", 0), 1);
        if (item instanceof SyntaxNode.Scalar scalar) {
            Optional<Endpoint> address = address(scalar.text());
            if (address.isEmpty()) {
                reading.mistakes().add(new ConfigLocation(item.at(), path), "is " + item.kind(), ENDPOINT);
            }
            return address.orElse(none);
        }
        MappingReader fields = MappingReader.of(reading, item, path, ENDPOINT);
        Endpoint address = fields.required("address", UpstreamReader::address, ENDPOINT, none);
        int weight = fields.integer("weight", 1, 0, 1000);
        boolean backup = fields.flag("backup", false);
        int priority = fields.integer("priority", backup ? Endpoint.BACKUP : 0, 0, 1000);
        String zone =
                fields.value("zone", ValueParsers::name, ValueParsers.NAME).orElse("");
        Optional<Integer> probePort = HealthReader.port(fields, "probe-port");
        fields.reserved("metadata")
                .elsewhere("sni", "tls.server-name of the upstream")
                .end();
        if (backup && fields.has("priority")) {
            fields.mistake(
                    "priority", "is set for a backup, which comes after all priorities", "one of backup and priority");
        }
        return new Endpoint(address.kind(), address.address(), weight, priority, zone, probePort);
    }

    private static Optional<Endpoint> address(String text) {
        String rest = text.substring(text.indexOf(':') + 1);
        if (SOCKET.matcher(text).matches()) {
            return Optional.of(new Endpoint(Endpoint.Kind.UNIX, new HostPort(rest, 0), 1, 0, ""));
        }
        if (SERVICE.matcher(text).matches()) {
            return Optional.of(new Endpoint(Endpoint.Kind.SERVICE, new HostPort(rest, 0), 1, 0, ""));
        }
        if (SRV.matcher(text).matches()) {
            return Optional.of(
                    new Endpoint(Endpoint.Kind.SRV, new HostPort(rest.toLowerCase(Locale.ROOT), 0), 1, 0, ""));
        }
        return ValueParsers.hostPort(text, 1).map(address -> new Endpoint(address, 1));
    }

    static Optional<String> host(String text) {
        return ValueParsers.hostPort(text, 1)
                .or(() -> ValueParsers.hostPort(text + ":1", 1))
                .map(valid -> text.toLowerCase(Locale.ROOT));
    }

    private static Balance balance(MappingReader fields, Health health) {
        Duration slowStart = fields.duration("slow-start", Duration.ZERO, Duration.ZERO);
        if (fields.tree("balance") instanceof SyntaxNode.Mapping) {
            MappingReader hash = fields.child("balance", BALANCE).orElseThrow();
            Optional<RequestKey> key = upstreamKey(hash, "hash");
            if (!hash.has("hash")) {
                hash.missing("hash", ValueParsers.KEY);
            }
            int maxLoad = hash.value("max-load", UpstreamReader::maxLoad, "a percentage from 100% to 1000%, e.g. 125%")
                    .orElse(0);
            hash.end();
            return new Balance(Balance.Kind.HASH, key, maxLoad, slowStart);
        }
        Balance.Kind kind = fields.value(
                        "balance", text -> ValueParsers.oneOf(WORDS, Balance.Kind::word, text), BALANCE)
                .orElse(Balance.Kind.ROUND_ROBIN);
        if (kind == Balance.Kind.FIRST && !slowStart.isZero()) {
            fields.mistake(
                    "slow-start", "has no effect with balance: first, which ignores weights", "another strategy");
        }
        if (kind == Balance.Kind.FIRST && health.outliers().isPresent()) {
            fields.mistake(
                    "balance",
                    "uses one endpoint at a time, so health.outliers has none to compare it with",
                    "another strategy");
        }
        return new Balance(kind, Optional.empty(), 0, slowStart);
    }

    private static Optional<Integer> maxLoad(String text) {
        return text.endsWith("%")
                ? ValueParsers.integer(text.substring(0, text.length() - 1), 100, 1000)
                : Optional.empty();
    }

    /** Excludes {@code route}, which would send all requests of a route to one endpoint, and the keys that only limits take. */
    static Optional<RequestKey> upstreamKey(MappingReader fields, String field) {
        return fields.value(
                field,
                text -> ValueParsers.requestKey(text)
                        .filter(key -> key.kind() != RequestKey.Kind.ROUTE
                                && key.kind() != RequestKey.Kind.ALL
                                && !key.requiresMcp()),
                "consumer, address, header:NAME, cookie:NAME, query:NAME or path:PARAMETER");
    }

    private static Optional<Sticky> sticky(MappingReader fields) {
        Optional<Sticky> cookie = fields.json("cookie") instanceof SyntaxNode.Mapping
                ? fields.child("cookie", COOKIE).map(UpstreamReader::cookie)
                : fields.value("cookie", ValueParsers::headerName, COOKIE).map(Sticky.Cookie::new);
        Optional<RequestKey> learned = upstreamKey(fields.renamed("learned", "key"), "key");
        Duration idle = fields.duration("idle", Duration.ofMinutes(30), Duration.ofSeconds(1));
        fields.end();
        if (fields.has("cookie") == fields.has("key")) {
            fields.mistakes().add(fields.place(), "needs one of cookie and key", "exactly one");
        }
        if (fields.has("cookie") && fields.has("idle")) {
            fields.mistake("idle", "has no effect for a cookie, which is stateless", "idle only with key");
        }
        return cookie.or(() -> learned.map(key -> new Sticky.Learned(key, idle)));
    }

    private static Sticky.Cookie cookie(MappingReader fields) {
        String name = fields.required("name", ValueParsers::headerName, COOKIE, "weir");
        String path = fields.value(
                        "path",
                        text -> Optional.of(text).filter(one -> one.matches("/[!-:<-~]*")),
                        "a path such as /shop")
                .orElse("/");
        Optional<String> domain = fields.value(
                "domain",
                text -> UpstreamTlsReader.host(text.replaceFirst("^\\.", "")),
                "a domain such as example.com");
        String sameSite = fields.value(
                        "same-site",
                        text -> Stream.of("Lax", "Strict", "None")
                                .filter(text::equalsIgnoreCase)
                                .findFirst(),
                        "lax, strict or none")
                .orElse("Lax");
        Duration maxAge = fields.duration("max-age", Duration.ZERO, Duration.ofSeconds(1));
        fields.end();
        if (name.startsWith("__Host-") && (domain.isPresent() || !path.equals("/"))) {
            fields.mistake(
                    "name",
                    "begins with __Host-, so browsers reject the cookie with a domain or a path",
                    "another name, or no domain and no path");
        }
        String attributes = "; Path=" + path
                + domain.map(one -> "; Domain=" + one).orElse("")
                + (maxAge.isZero() ? "" : "; Max-Age=" + maxAge.toSeconds()) + "; HttpOnly; SameSite=" + sameSite;
        return new Sticky.Cookie(name, attributes, sameSite.equals("None"));
    }

    /** Reads {@code timeouts} and {@code retry} of a route or of a version of an API. */
    static Upstream.Overrides overrides(MappingReader route) {
        Optional<MappingReader> timeouts = route.child("timeouts", "a mapping such as { response: 60s }");
        Upstream.Overrides overrides = new Upstream.Overrides(
                timeouts.flatMap(fields -> timeout(fields, "response", Duration.ZERO)),
                timeouts.flatMap(fields -> timeout(fields, "idle", MIN)),
                timeouts.flatMap(fields -> timeout(fields, "total", Duration.ZERO)),
                route.child("retry", "a mapping such as { attempts: 2 }").map(UpstreamReader::retry),
                ConcurrencyReader.importance(route));
        timeouts.ifPresent(MappingReader::end);

        return overrides.equals(Upstream.Overrides.NONE) ? Upstream.Overrides.NONE : overrides;
    }

    private static Optional<Duration> timeout(MappingReader fields, String field, Duration min) {
        return Optional.of(fields.duration(field, min, min)).filter(value -> fields.has(field));
    }

    /** Of an upstream or a listener; zero if absent. */
    static Duration maxAge(MappingReader fields) {
        return fields.duration("max-connection-age", Duration.ZERO, Duration.ofMillis(100));
    }

    private static UpstreamTimeouts timeouts(MappingReader fields) {
        UpstreamTimeouts normal = UpstreamTimeouts.DEFAULT;
        Duration connect = fields.duration("connect", normal.connect(), MIN);
        Duration response = fields.duration("response", normal.response(), Duration.ZERO);
        Duration idle = fields.duration("idle", normal.idle(), MIN);
        UpstreamTimeouts timeouts = new UpstreamTimeouts(
                connect,
                response,
                idle,
                fields.duration("total", normal.total(), Duration.ZERO),
                fields.has("connect") ? connect : normal.failover(),
                fields.has("idle") ? idle : normal.tcpIdle(),
                normal.maxAge());
        fields.end();
        return timeouts;
    }

    private static UpstreamLimits limits(MappingReader fields) {
        UpstreamLimits normal = UpstreamLimits.DEFAULT;
        UpstreamLimits limits = new UpstreamLimits(
                fields.integer("connections", normal.connections(), 0, 1_000_000),
                fields.integer("pending", normal.pending(), 0, 1_000_000),
                ConcurrencyReader.ofUpstream(fields),
                ConcurrencyReader.ofEndpoints(fields));
        fields.end();
        return limits;
    }

    private static Retry retry(MappingReader fields) {
        Retry normal = Retry.DEFAULT;
        Set<Retry.Condition> conditions = new LinkedHashSet<>();
        Set<Integer> statuses = new LinkedHashSet<>();
        Set<GrpcCode> codes = new LinkedHashSet<>();
        fields.words("on", RETRIED, text -> {
            Optional<Integer> status = ValueParsers.integer(text, 400, 599);
            status.ifPresent(statuses::add);
            Optional<Retry.Condition> condition = condition(text);
            condition.ifPresent(conditions::add);
            Optional<GrpcCode> code = ValueParsers.grpcCode(text);
            code.ifPresent(codes::add);
            boolean known = status.isPresent() || condition.isPresent() || code.isPresent();
            return known ? Optional.of(text) : Optional.empty();
        });
        Duration perTry = fields.duration("per-try", Duration.ZERO, Duration.ZERO);
        Duration backoff = fields.duration("backoff", normal.backoff(), MIN);
        Set<Retry.Condition> usual = perTry.isZero() ? normal.on() : Set.of(Retry.Condition.values());
        Retry retry = new Retry(
                fields.integer("attempts", normal.attempts(), 0, 10),
                fields.has("on") ? conditions : usual,
                statuses,
                codes,
                fields.percent("budget", normal.budgetPercent()),
                perTry,
                backoff,
                fields.duration("max-backoff", backoff.multipliedBy(10), backoff),
                fields.flag("same-endpoint", false));
        fields.elsewhere("hedge", "hedge of a route").end();
        return retry;
    }

    private static Optional<Retry.Condition> condition(String text) {
        return ValueParsers.oneOf(Retry.Condition.values(), EnumNames::of, text);
    }

    /** Reads {@code protocol} of an upstream. */
    private static UpstreamProtocol readProtocol(MappingReader fields) {
        return fields.value(
                        "protocol",
                        text -> ValueParsers.oneOf(UpstreamProtocol.values(), UpstreamProtocol::word, text),
                        "http/1.1, h2 or auto")
                .orElse(UpstreamProtocol.HTTP_1_1);
    }

    /** Checks that need the whole upstream. */
    private static void checkProtocol(MappingReader fields, Upstream upstream) {
        if (upstream.protocol() == UpstreamProtocol.AUTO && upstream.tls().isEmpty()) {
            fields.mistake("protocol", "is auto, which is negotiated with TLS, but tls is not set", "h2 or http/1.1");
        }
        boolean grpc = upstream.health()
                .active()
                .filter(active -> active.probe() instanceof Health.Probe.Grpc)
                .isPresent();
        if (upstream.health().active().flatMap(active -> active.target().port()).isPresent()
                && upstream.endpoints().stream().anyMatch(endpoint -> endpoint.kind() == Endpoint.Kind.UNIX)) {
            fields.mistake(
                    "health", "probes a port, but a Unix socket has none", "no active.port, or endpoints with a host");
        }
        if (upstream.health().active().flatMap(active -> active.target().port()).isEmpty()
                && upstream.endpoints().stream()
                        .anyMatch(endpoint -> endpoint.probePort().isPresent())) {
            fields.mistake(
                    "endpoints",
                    "has a probe-port, which overrides health.active.port, but that is not set",
                    "health.active.port as well");
        }
        if (grpc && upstream.forProbes().protocol() == UpstreamProtocol.HTTP_1_1) {
            fields.mistake("health", "probes with gRPC, which requires HTTP/2", "protocol: h2 as well");
        }
    }

    /** Reads an upstream's {@code tls}. */
    static final class UpstreamTlsReader {
        private static final String TLS =
                "a mapping such as { trust: \"file:ca.pem\" }, or {} for the platform's trust";
        private static final String HOST = "a host name or an address, e.g. orders.example.com";

        private static final Pattern URI = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:[!-~]+");

        private UpstreamTlsReader() {}

        static Optional<UpstreamTls> read(MappingReader fields) {
            return fields.child("tls", TLS).map(UpstreamTlsReader::tls);
        }

        private static UpstreamTls tls(MappingReader fields) {
            UpstreamTls normal = UpstreamTls.DEFAULT;
            UpstreamTls tls = new UpstreamTls(
                    fields.value("trust", ValueParsers::secretRef, ValueParsers.SECRET),
                    fields.value("server-name", UpstreamTlsReader::host, HOST),
                    fields.flag("verify", normal.verify()),
                    certificate(fields),
                    fields.value("profile", UpstreamTlsReader::profile, "intermediate or modern")
                            .orElse(normal.profile()),
                    fields.child("verify-names", "a mapping such as { dns: [orders.internal] }")
                            .map(UpstreamTlsReader::names));
            fields.end();
            if (!tls.verify() && tls.names().isPresent()) {
                fields.mistake(
                        "verify-names", "has no effect without verification", "no verify-names, or verify: true");
            }
            if (!tls.verify() && fields.has("trust")) {
                fields.mistake("trust", "has no effect without verification", "no trust, or verify: true");
            }
            return tls;
        }

        private static UpstreamTls.Names names(MappingReader fields) {
            UpstreamTls.Names names = new UpstreamTls.Names(
                    fields.words("dns", ValueParsers.HOST, ValueParsers::hostPattern),
                    fields.words(
                            "uri",
                            "an absolute URI, e.g. spiffe://example.org/orders",
                            text -> ValueParsers.matching(URI, text)));
            fields.end();
            if (names.dns().isEmpty() && names.uris().isEmpty()) {
                fields.mistakes().add(fields.place(), "has no names", "at least one in dns or uri");
            }
            return names;
        }

        /** A name without a wildcard, or an address without brackets. */
        private static Optional<String> host(String text) {
            return ValueParsers.isV6(text)
                    ? Optional.of(text)
                    : ValueParsers.hostPattern(text).filter(host -> !host.startsWith("*") && !host.startsWith("["));
        }

        private static Optional<String> certificate(MappingReader fields) {
            Optional<String> name = fields.value("certificate", ValueParsers::name, "the name of a certificate");
            name.ifPresent(used ->
                    fields.reading().names().use(NameRegistry.Kind.CERTIFICATE, used, fields.place("certificate")));
            return name;
        }

        static Optional<TlsProfile> profile(String text) {
            return switch (text) {
                case "intermediate" -> Optional.of(TlsProfile.INTERMEDIATE);
                case "modern" -> Optional.of(TlsProfile.MODERN);
                default -> Optional.empty();
            };
        }
    }

    /** Reads {@code paths} of {@code defaults} and upstreams. */
    static final class PathHandlingReader {
        private PathHandlingReader() {}

        /** The two allowed values of a field. */
        private record Words(String same, String distinct) {
            static Words of(Aspect aspect) {
                return switch (aspect) {
                    case CASE -> new Words("insensitive", "sensitive");
                    case TRAILING_SLASH, PARAMETERS -> new Words("ignored", "significant");
                    case ENCODED_SLASH -> new Words("decoded", "kept");
                };
            }

            Optional<Boolean> parse(String text) {
                return text.equals(distinct) || text.equals(same)
                        ? Optional.of(text.equals(distinct))
                        : Optional.empty();
            }
        }

        static PathHandling read(MappingReader owner, boolean ofUpstream) {
            return owner.child("paths", "a mapping such as { case: sensitive }")
                    .map(fields -> {
                        Map<Aspect, Boolean> distinct = new EnumMap<>(Aspect.class);
                        for (Aspect aspect : Aspect.values()) {
                            Words words = Words.of(aspect);
                            fields.value(EnumNames.of(aspect), words::parse, words.same() + " or " + words.distinct())
                                    .ifPresent(value -> distinct.put(aspect, value));
                        }
                        boolean asSent = ofUpstream
                                && fields.value(
                                                "forward",
                                                ValueParsers.either("as-sent", "normalized"),
                                                "normalized or as-sent")
                                        .orElse(false);
                        fields.end();
                        return new PathHandling(distinct, asSent);
                    })
                    .orElse(PathHandling.NONE);
        }
    }

    /** Reads {@code proxy-protocol} of listeners (accepting) and upstreams (sending). */
    static final class ProxyProtocolReader {
        static final String FIELD = "proxy-protocol";

        private static final String ACCEPT = "accept";

        private ProxyProtocolReader() {}

        /** Requires trusted peers, since anyone else could spoof client addresses. */
        static boolean accepts(MappingReader listener) {
            boolean accepts = listener.value(FIELD, text -> Optional.of(text).filter(ACCEPT::equals), ACCEPT)
                    .isPresent();
            if (accepts && (!listener.has("trusted") || listener.isEmptyList("trusted"))) {
                listener.mistake(
                        FIELD,
                        "needs trusted: the addresses that may send a PROXY header",
                        "trusted, e.g. [10.0.0.0/8]");
            }
            return accepts;
        }

        static Optional<ProxyProtocol> sends(MappingReader upstream, Health health) {
            Optional<ProxyProtocol> version = upstream.value(
                    FIELD, text -> ValueParsers.oneOf(ProxyProtocol.values(), EnumNames::of, text), "v1, v2 or v2-tls");
            boolean asks = health.active()
                    .filter(active -> !(active.probe() instanceof Health.Probe.Tcp)
                            && active.target().port().isEmpty())
                    .isPresent();
            if (version.isPresent() && asks) {
                upstream.mistake(
                        FIELD,
                        "cannot be combined with HTTP or gRPC probes, which send no PROXY header",
                        "active: { tcp: true }, or an active.port that expects no PROXY header");
            }
            return version;
        }
    }
}
