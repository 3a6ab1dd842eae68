package io.weir.config.parse;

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
import io.weir.config.parse.MappingReader.NumberFields;
import io.weir.config.parse.ReadContext.NameRegistry;
import io.weir.protocol.grpc.GrpcCode;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads one of {@code upstreams}. */
final class UpstreamReader {
    /** The prefix of gRPC codes in a list of retry conditions. */
    private static final String GRPC = "grpc-";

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
        Upstream upstream = new Upstream(
                name,
                UpstreamProtocolReader.read(fields),
                endpoints,
                balance(fields),
                fields.child("sticky", "a mapping such as { cookie: NAME }").flatMap(UpstreamReader::sticky),
                health,
                fields.child("timeouts", "a mapping such as { connect: 1s }")
                        .map(UpstreamReader::timeouts)
                        .orElse(UpstreamTimeouts.DEFAULT),
                fields.child("retry", "a mapping such as { attempts: 2 }")
                        .map(UpstreamReader::retry)
                        .orElse(Retry.DEFAULT),
                fields.child("limits", "a mapping such as { connections: 100 }")
                        .map(UpstreamReader::limits)
                        .orElse(UpstreamLimits.DEFAULT),
                UpstreamTlsReader.read(fields),
                ProxyProtocolReader.sends(fields, health),
                PathHandlingReader.read(fields));
        fields.reserved("zone", "metadata", "slow-start", "priorities", "discovery", "mirror", "hedge")
                .reserved("outlier", "circuit-breaker", "adaptive-concurrency", "subset")
                .end();
        UpstreamProtocolReader.check(fields, upstream);
        return upstream;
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
        } else if (endpoints.isEmpty() && fields.tree("endpoints") instanceof SyntaxNode.Sequence) {
            fields.mistake("endpoints", "is empty", "at least one endpoint");
        }
        return endpoints;
    }

    private static Endpoint endpoint(ReadContext reading, SyntaxNode item, ConfigPath path) {
        HostPort none = new HostPort("", 0);
        if (item instanceof SyntaxNode.Scalar scalar) {
            Optional<HostPort> address = ValueParsers.hostPort(scalar.text(), 1);
            if (address.isEmpty()) {
                reading.mistakes().add(new ConfigLocation(item.at(), path), "is " + item.kind(), ValueParsers.ADDRESS);
            }
            return new Endpoint(address.orElse(none), 1);
        }
        MappingReader fields = MappingReader.of(reading, item, path, ValueParsers.ADDRESS);
        Endpoint endpoint = new Endpoint(
                fields.required("address", text -> ValueParsers.hostPort(text, 1), ValueParsers.ADDRESS, none),
                NumberFields.integer(fields, "weight", 1, 0, 1000));
        fields.reserved("zone", "metadata", "priority", "sni").end();
        return endpoint;
    }

    private static Balance balance(MappingReader fields) {
        SyntaxNode tree = fields.tree("balance");
        if (tree == null) {
            return Balance.ROUND_ROBIN;
        }
        if (tree instanceof SyntaxNode.Mapping) {
            MappingReader hash = fields.child("balance", BALANCE).orElseThrow();
            Optional<RequestKey> key = upstreamKey(hash, "hash");
            if (!hash.has("hash")) {
                hash.missing("hash", ValueParsers.KEY);
            }
            hash.end();
            return new Balance(Balance.Kind.HASH, key);
        }
        return fields.value("balance", text -> ValueParsers.oneOf(WORDS, Balance.Kind::word, text), BALANCE)
                .map(kind -> new Balance(kind, Optional.empty()))
                .orElse(Balance.ROUND_ROBIN);
    }

    /** Excludes {@code route}, which would send all requests of a route to one endpoint. */
    private static Optional<RequestKey> upstreamKey(MappingReader fields, String field) {
        return fields.value(
                field,
                text -> ValueParsers.requestKey(text).filter(key -> key.kind() != RequestKey.Kind.ROUTE),
                "consumer, address, header:NAME, query:NAME or path:PARAMETER");
    }

    private static Optional<Sticky> sticky(MappingReader fields) {
        Optional<String> cookie = fields.value("cookie", ValueParsers::headerName, "a cookie name, e.g. weir-orders");
        Optional<RequestKey> learned = upstreamKey(fields.renamed("learned", "key"), "key");
        Duration idle = NumberFields.duration(fields, "idle", Duration.ofMinutes(30), Duration.ofSeconds(1));
        fields.end();
        if (fields.has("cookie") == fields.has("key")) {
            fields.mistakes().add(fields.place(), "needs one of cookie and key", "exactly one");
        }
        if (fields.has("cookie") && fields.has("idle")) {
            fields.mistake("idle", "has no effect for a cookie, which is stateless", "idle only with key");
        }
        return cookie.<Sticky>map(Sticky.Cookie::new).or(() -> learned.map(key -> new Sticky.Learned(key, idle)));
    }

    private static UpstreamTimeouts timeouts(MappingReader fields) {
        UpstreamTimeouts normal = UpstreamTimeouts.DEFAULT;
        UpstreamTimeouts timeouts = new UpstreamTimeouts(
                NumberFields.duration(fields, "connect", normal.connect(), MIN),
                NumberFields.duration(fields, "response", normal.response(), MIN),
                NumberFields.duration(fields, "idle", normal.idle(), MIN),
                NumberFields.duration(fields, "total", normal.total(), Duration.ZERO));
        fields.end();
        return timeouts;
    }

    private static UpstreamLimits limits(MappingReader fields) {
        UpstreamLimits normal = UpstreamLimits.DEFAULT;
        UpstreamLimits limits = new UpstreamLimits(
                NumberFields.integer(fields, "connections", normal.connections(), 0, 1_000_000),
                NumberFields.integer(fields, "pending", normal.pending(), 0, 1_000_000));
        fields.reserved("concurrency").end();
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
            Optional<GrpcCode> code = code(text);
            code.ifPresent(codes::add);
            boolean known = status.isPresent() || condition.isPresent() || code.isPresent();
            return known ? Optional.of(text) : Optional.empty();
        });
        Retry retry = new Retry(
                NumberFields.integer(fields, "attempts", normal.attempts(), 0, 10),
                fields.has("on") ? conditions : normal.on(),
                statuses,
                codes,
                NumberFields.percent(fields, "budget", normal.budgetPercent()));
        fields.reserved("backoff", "per-try-timeout", "hedge").end();
        return retry;
    }

    /** Parses a code such as {@code grpc-unavailable}. */
    private static Optional<GrpcCode> code(String text) {
        return text.startsWith(GRPC)
                ? ValueParsers.oneOf(GrpcCode.values(), EnumNames::of, text.substring(GRPC.length()))
                        .filter(code -> code != GrpcCode.OK)
                : Optional.empty();
    }

    private static Optional<Retry.Condition> condition(String text) {
        return ValueParsers.oneOf(Retry.Condition.values(), EnumNames::of, text);
    }

    /** Reads {@code protocol} of an upstream. */
    private static final class UpstreamProtocolReader {
        private UpstreamProtocolReader() {}

        static UpstreamProtocol read(MappingReader fields) {
            return fields.value(
                            "protocol",
                            text -> ValueParsers.oneOf(UpstreamProtocol.values(), UpstreamProtocol::word, text),
                            "http/1.1, h2 or auto")
                    .orElse(UpstreamProtocol.HTTP_1_1);
        }

        /** Checks that need the whole upstream. */
        static void check(MappingReader fields, Upstream upstream) {
            if (upstream.protocol() == UpstreamProtocol.AUTO && upstream.tls().isEmpty()) {
                fields.mistake(
                        "protocol", "is auto, which is negotiated with TLS, but tls is not set", "h2 or http/1.1");
            }
            boolean grpc = upstream.health()
                    .active()
                    .filter(active -> active.probe() instanceof Health.Probe.Grpc)
                    .isPresent();
            if (grpc && upstream.protocol() == UpstreamProtocol.HTTP_1_1) {
                fields.mistake("health", "probes with gRPC, which requires HTTP/2", "protocol: h2 as well");
            }
        }
    }

    /** Reads an upstream's {@code tls}. */
    static final class UpstreamTlsReader {
        private static final String TLS =
                "a mapping such as { trust: \"file:ca.pem\" }, or {} for the platform's trust";
        private static final String HOST = "a host name or an address, e.g. orders.example.com";

        private UpstreamTlsReader() {}

        static Optional<UpstreamTls> read(MappingReader fields) {
            return fields.child("tls", TLS).map(UpstreamTlsReader::tls);
        }

        private static UpstreamTls tls(MappingReader fields) {
            UpstreamTls normal = UpstreamTls.DEFAULT;
            UpstreamTls tls = new UpstreamTls(
                    fields.value("trust", ValueParsers::secretRef, ValueParsers.SECRET),
                    fields.value("server-name", UpstreamTlsReader::host, HOST),
                    fields.value("verify", ValueParsers::bool, ValueParsers.TRUTH)
                            .orElse(normal.verify()),
                    certificate(fields),
                    fields.value("profile", UpstreamTlsReader::profile, "intermediate or modern")
                            .orElse(normal.profile()));
            fields.end();
            if (!tls.verify() && fields.has("trust")) {
                fields.mistake("trust", "has no effect without verification", "no trust, or verify: true");
            }
            return tls;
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

        static PathHandling read(MappingReader owner) {
            return owner.child("paths", "a mapping such as { case: sensitive }")
                    .map(fields -> {
                        Map<Aspect, Boolean> distinct = new EnumMap<>(Aspect.class);
                        for (Aspect aspect : Aspect.values()) {
                            Words words = Words.of(aspect);
                            fields.value(EnumNames.of(aspect), words::parse, words.same() + " or " + words.distinct())
                                    .ifPresent(value -> distinct.put(aspect, value));
                        }
                        fields.end();
                        return new PathHandling(distinct);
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
                    FIELD, text -> ValueParsers.oneOf(ProxyProtocol.values(), EnumNames::of, text), "v1 or v2");
            boolean asks = health.active()
                    .filter(active -> !(active.probe() instanceof Health.Probe.Tcp))
                    .isPresent();
            if (version.isPresent() && asks) {
                upstream.mistake(
                        FIELD,
                        "cannot be combined with HTTP or gRPC probes, which send no PROXY header",
                        "active: { tcp: true }");
            }
            return version;
        }
    }
}
