package io.weir.config.parse;

import io.weir.config.model.BackendCredentials;
import io.weir.config.model.Endpoint;
import io.weir.config.model.EnumNames;
import io.weir.config.model.HostPort;
import io.weir.config.model.PathHandling;
import io.weir.config.model.PathHandling.Aspect;
import io.weir.config.model.Reach;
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

    private static final ValueType<Endpoint> ENDPOINT = ValueTypes.ADDRESS
            .also(new Syntax.Text("`srv:NAME`, `unix:/PATH`", "(?:srv|unix|service):.+"))
            .parsedBy(UpstreamReader::address, ValueParsers.ADDRESS + ", unix:/PATH or srv:NAME");

    private static final Pattern COOKIE_PATH = Pattern.compile("/[!-:<-~]*");
    private static final ValueType<String> SAME_SITE = ValueType.of(
                    text -> Stream.of("Lax", "Strict", "None")
                            .filter(text::equalsIgnoreCase)
                            .findFirst(),
                    "lax, strict or none",
                    new Syntax.Words(List.of("lax", "strict", "none")),
                    new Syntax.Text("", "[Ll][Aa][Xx]|[Ss][Tt][Rr][Ii][Cc][Tt]|[Nn][Oo][Nn][Ee]"))
            .spelledBy(value -> value.toLowerCase(Locale.ROOT));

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

    /** Excludes {@code route}, which would send all requests of a route to one endpoint, and the keys that only limits take. */
    private static final ValueType<RequestKey> KEY = ValueType.of(
            text -> ValueParsers.requestKey(text)
                    .filter(key -> key.kind() != RequestKey.Kind.ROUTE
                            && key.kind() != RequestKey.Kind.ALL
                            && !key.requiresMcp()),
            "consumer, address, header:NAME, cookie:NAME, query:NAME or path:PARAMETER",
            ValueTypes.UPSTREAM_KEY_SYNTAX);

    private UpstreamReader() {}

    static Upstream read(MappingReader fields) {
        String name = fields.reading()
                .names()
                .declare(NameRegistry.Kind.UPSTREAM, fields.about("The name by which routes refer to the upstream."));
        List<Endpoint> endpoints = endpoints(fields);
        Health health = HealthReader.read(fields);
        Optional<BackendCredentials> credentials = BackendCredentialsReader.read(fields);
        // The client's Host would be signed, and would choose the bucket.
        Optional<String> usualHost =
                credentials.filter(BackendCredentials.Aws.class::isInstance).map(_ -> Upstream.ENDPOINT_HOST);
        Upstream upstream = new Upstream(
                name,
                readProtocol(fields),
                endpoints,
                balance(fields, health),
                fields.about("Keeps the requests of one session on one endpoint.")
                        .child("sticky", "a mapping such as { cookie: NAME }")
                        .flatMap(UpstreamReader::sticky),
                health,
                fields.about("How long Weir waits for an endpoint.")
                        .child("timeouts", "a mapping such as { connect: 1s }")
                        .map(UpstreamReader::timeouts)
                        .orElse(UpstreamTimeouts.DEFAULT)
                        .withMaxAge(maxAge(fields.about("Connections to endpoints are"
                                + " [replaced](reference/listeners.md#connection-age) when"
                                + " they reach this age."))),
                fields.about("When a failed request is sent again.")
                        .child("retry", "a mapping such as { attempts: 2 }")
                        .map(UpstreamReader::retry)
                        .orElse(Retry.DEFAULT),
                fields.about("Limits on the connections and requests to the endpoints.")
                        .child("limits", "a mapping such as { connections: 100 }")
                        .map(UpstreamReader::limits)
                        .orElse(UpstreamLimits.DEFAULT),
                UpstreamTlsReader.read(fields.about("Uses TLS with the endpoints, and [verifies their"
                        + " certificates](reference/tls.md#backends). It may be `{}`.")),
                ProxyProtocolReader.sends(fields, health),
                PathHandlingReader.read(
                        fields.about(
                                "Which [spellings of a path](reference/paths.md) this backend treats as equal.",
                                "as `defaults.paths`"),
                        true),
                fields.about(
                                "The `Host` that backends get: that of the `client`, that of the"
                                        + " `endpoint`, or this name. A name is also used in probes and for"
                                        + " TLS. `X-Forwarded-Host` always has the client's.",
                                "`client`; `endpoint` with `credentials.aws`")
                        .value(
                                "host",
                                ValueTypes.AUTHORITY
                                        .also(new Syntax.Words(List.of("client", "endpoint")))
                                        .parsedBy(
                                                UpstreamReader::host,
                                                "client, endpoint or a host name, optionally with a port"))
                        .or(() -> usualHost),
                credentials);
        fields.reserved("metadata", "subset")
                .elsewhere("zone", "zone of an endpoint")
                .elsewhere("region", "region of an endpoint")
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
        if (upstream.tls().isEmpty() && upstream.health().active().isEmpty()) {
            return;
        }
        for (Upstream user : List.of(upstream, upstream.forProbes())) {
            user.tls()
                    .flatMap(UpstreamTls::certificate)
                    .ifPresent(
                            name -> reading.names().use(NameRegistry.Kind.CERTIFICATE, name, ConfigLocation.NOWHERE));
        }
    }

    private static List<Endpoint> endpoints(MappingReader fields) {
        ReadContext reading = fields.reading();
        Set<String> seen = new HashSet<>();
        List<Endpoint> endpoints = fields.about("The backends that serve the requests, as addresses or"
                        + " as mappings. With `[]`, requests get 503.")
                .items("endpoints", ValueParsers.ADDRESS, (item, path) -> {
                    Endpoint endpoint = endpoint(fields, item, path);
                    if (!endpoint.address().host().isEmpty() && !seen.add(endpoint.id())) {
                        reading.mistakes()
                                .add(
                                        new ConfigLocation(item.at(), path),
                                        "endpoint " + endpoint.id() + " appears twice",
                                        "");
                    }
                    return endpoint;
                });
        if (!fields.has("endpoints")) {
            fields.missing("endpoints", "a list of " + ValueParsers.ADDRESS);
        }
        return endpoints;
    }

    private static Endpoint endpoint(MappingReader upstream, SyntaxNode item, ConfigPath path) {
        Endpoint none = new Endpoint(new HostPort("", 0), 1);
        if (item instanceof SyntaxNode.Scalar) {
            return upstream.scalar(item, path, ENDPOINT).orElse(none);
        }
        MappingReader fields = upstream.item(item, path, ENDPOINT.expected());
        Endpoint address = fields.about("An IP address, a [DNS name or an SRV record](reference/dns.md), or a"
                        + " Unix socket on each node. `localhost` is `127.0.0.1` or `::1`,"
                        + " whichever accepts connections. The [Kubernetes"
                        + " controller](operate/kubernetes.md#operate) writes `service:NAME` in its own part.")
                .required("address", ENDPOINT, none);
        int weight = fields.about("The endpoint's share of the requests, relative to the"
                        + " other weights. With `0`, it gets no new requests.")
                .integer("weight", 1, 0, 1000);
        boolean backup = fields.about("The endpoint is used after all priorities. On the way to a later"
                        + " priority, refused connections do not count as `retry.attempts`.")
                .flag("backup", false);
        int priority = fields.about("The endpoint is used only while no endpoint with a lower"
                        + " number is healthy, or when those have failed for a request."
                        + " Sticky sessions also return to the lower number.")
                .integer("priority", backup ? Endpoint.BACKUP : 0, 0, 1000);
        String zone = fields.about("A node prefers the endpoints in its own `weir.node.zone` while at least"
                        + " half of their weight is healthy. This does not apply to `hash`.")
                .valueOr("zone", ValueTypes.NAME, "");
        String region = fields.about("A node with another `weir.node.region` uses the endpoint only to"
                        + " [fail over](reference/balancing.md#regions).")
                .valueOr("region", ValueTypes.NAME, "");
        Optional<Integer> probePort = HealthReader.port(
                fields.about(
                        "The port of this endpoint's [probes](reference/health.md), as for"
                                + " several databases on one host. It needs `health.active.port`.",
                        "as `health.active.port`"),
                "probe-port");
        fields.reserved("metadata")
                .elsewhere("sni", "tls.server-name of the upstream")
                .end();
        if (backup && fields.has("priority")) {
            fields.mistake(
                    "priority", "is set for a backup, which comes after all priorities", "one of backup and priority");
        }
        return new Endpoint(address.kind(), address.address(), weight, priority, zone, region, probePort);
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
                .map(_ -> text.toLowerCase(Locale.ROOT));
    }

    private static Balance balance(MappingReader fields, Health health) {
        Duration slowStart = fields.about("A [new or returning endpoint](reference/balancing.md#slow-start) reaches its"
                        + " full weight in this time. It cannot be combined with `balance: first`.")
                .duration("slow-start", Duration.ZERO, Duration.ZERO);
        if (fields.about("The [strategy](reference/balancing.md) by which requests are spread"
                                + " over the endpoints. A mapping chooses consistent hashing.")
                        .tree("balance")
                instanceof SyntaxNode.Mapping) {
            MappingReader hash = fields.child("balance", BALANCE).orElseThrow();
            Optional<RequestKey> key = upstreamKey(
                    hash.about("Requests with the same value of this"
                            + " [key](reference/configuration.md#keys) go to the same endpoint."),
                    "hash");
            if (!hash.has("hash")) {
                hash.missing("hash", ValueParsers.KEY);
            }
            int maxLoad = hash.about("Bounds an endpoint's share of the requests in flight, relative to the"
                            + " average and rounded up. At 125%, each of three endpoints has at most 13"
                            + " of 30 requests. Further requests go to the key's next endpoint.")
                    .valueOr(
                            "max-load",
                            ValueType.of(
                                    UpstreamReader::maxLoad,
                                    "a percentage from 100% to 1000%, e.g. 125%",
                                    new Syntax.Text("100% to 1000%", "[+]?0*(?:[1-9]\\d\\d|1000)%")),
                            0);
            hash.end();
            return new Balance(Balance.Kind.HASH, key, maxLoad, slowStart);
        }
        Balance.Kind kind = fields.valueOr(
                "balance", ValueType.oneOf(WORDS, Balance.Kind::word).expecting(BALANCE), Balance.Kind.ROUND_ROBIN);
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

    static Optional<RequestKey> upstreamKey(MappingReader fields, String field) {
        return fields.value(field, KEY);
    }

    private static Optional<Sticky> sticky(MappingReader fields) {
        Optional<Sticky> cookie = fields.about(
                                        "The name of an encrypted cookie that holds the endpoint, or a mapping. The cookie"
                                                + " is `HttpOnly`, and `Secure` over HTTPS. Use either `cookie` or `key`.")
                                .json("cookie")
                        instanceof SyntaxNode.Mapping
                ? fields.child("cookie", COOKIE).map(UpstreamReader::cookie)
                : fields.value("cookie", ValueTypes.COOKIE.expecting(COOKIE)).map(Sticky.Cookie::new);
        Optional<RequestKey> learned = upstreamKey(
                fields.renamed("learned", "key")
                        .about("The cluster remembers the endpoint for each value of this"
                                + " [key](reference/configuration.md#keys), also after a restart of"
                                + " all nodes. See [Cluster failures](reference/cluster-failures.md)."),
                "key");
        Duration idle = fields.about("The endpoint of a `key` is forgotten after this time without a request.")
                .duration("idle", Duration.ofMinutes(30), Duration.ofSeconds(1));
        Reach scope = ReachReader.read(fields, "its own endpoint for each value of `key`", Reach.GATEWAY_BY_DEFAULT);
        fields.end();
        if (fields.has("cookie") == fields.has("key")) {
            fields.mistakes().add(fields.place(), "needs one of cookie and key", "exactly one");
        }
        if (fields.has("cookie") && fields.has("idle")) {
            fields.mistake("idle", "has no effect for a cookie, which is stateless", "idle only with key");
        }
        if (fields.has("cookie") && scope.isRegional()) {
            fields.mistake(
                    "scope",
                    "is not available for a cookie, which is valid in all regions",
                    "scope: region only with key");
        }
        return cookie.or(() -> learned.map(key -> new Sticky.Learned(key, idle, scope)));
    }

    private static Sticky.Cookie cookie(MappingReader fields) {
        String name =
                fields.about("The name of the cookie.").required("name", ValueTypes.COOKIE.expecting(COOKIE), "weir");
        String path = fields.about("The cookie's `Path`.")
                .valueOr("path", ValueType.matching("path", COOKIE_PATH, "a path such as /shop"), "/");
        Optional<String> domain = fields.about("The cookie's `Domain`.")
                .value(
                        "domain",
                        ValueType.text(
                                "domain",
                                text -> UpstreamTlsReader.host(text.replaceFirst("^\\.", "")),
                                "a domain such as example.com"));
        String sameSite = fields.about("The cookie's `SameSite`. With `none`, the cookie is always `Secure`.")
                .valueOr("same-site", SAME_SITE, "Lax");
        Duration maxAge = fields.about(
                        "The cookie expires this long after the endpoint was assigned.", "the browser's session")
                .duration("max-age", Duration.ZERO, Duration.ofSeconds(1));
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
        Optional<MappingReader> timeouts = route.about("Timeouts that replace [those of the"
                        + " upstream](reference/upstreams.md#timeouts-retries-and-limits), each on its own.")
                .child("timeouts", "a mapping such as { response: 60s }");
        Upstream.Overrides overrides = new Upstream.Overrides(
                timeouts.flatMap(fields -> timeout(
                        fields.about(
                                "Replaces the upstream's `timeouts.response`. With `0`, there is no limit.",
                                "that of the upstream"),
                        "response",
                        Duration.ZERO)),
                timeouts.flatMap(fields -> timeout(
                        fields.about("Replaces the upstream's `timeouts.idle`.", "that of the upstream"), "idle", MIN)),
                timeouts.flatMap(fields -> timeout(
                        fields.about(
                                "Replaces the upstream's `timeouts.total`. With `0`, there is no limit.",
                                "that of the upstream"),
                        "total",
                        Duration.ZERO)),
                route.about("Replaces the upstream's `retry` as a whole.", "that of the upstream")
                        .child("retry", "a mapping such as { attempts: 2 }")
                        .map(UpstreamReader::retry),
                ConcurrencyReader.importance(route));
        timeouts.ifPresent(MappingReader::end);

        return overrides.equals(Upstream.Overrides.NONE) ? Upstream.Overrides.NONE : overrides;
    }

    private static Optional<Duration> timeout(MappingReader fields, String field, Duration min) {
        return fields.value(field, ValueType.duration(min));
    }

    /** Of an upstream or a listener, which says what it means; zero if absent. */
    static Duration maxAge(MappingReader fields) {
        return fields.duration("max-connection-age", Duration.ZERO, Duration.ofMillis(100));
    }

    private static UpstreamTimeouts timeouts(MappingReader fields) {
        UpstreamTimeouts normal = UpstreamTimeouts.DEFAULT;
        Duration connect = fields.about("How long it may take to open a connection, including TLS. Without this"
                        + " field, an endpoint is given up after 1 s if another one can be tried.")
                .duration("connect", normal.connect(), MIN);
        Duration response = fields.about("The longest time from the end of the request to the response"
                        + " head. With `0`, there is no limit. The `grpc-timeout` of a"
                        + " call takes its place, but `total` still applies.")
                .duration("response", normal.response(), Duration.ZERO);
        Duration idle = fields.about(
                        "The longest time without data in either direction."
                                + " Unused connections are closed after it too.",
                        "`60s`, and `1h` for TCP")
                .duration("idle", normal.idle(), MIN);
        UpstreamTimeouts timeouts = new UpstreamTimeouts(
                connect,
                response,
                idle,
                fields.about("The longest time for the whole exchange, including retries. With `0`, there"
                                + " is no limit. It applies to server-sent events and WebSockets only until they"
                                + " [have started](reference/protocols.md#streams-that-stay-open).")
                        .duration("total", normal.total(), Duration.ZERO),
                fields.has("connect") ? connect : normal.failover(),
                fields.has("idle") ? idle : normal.tcpIdle(),
                normal.maxAge());
        fields.end();
        return timeouts;
    }

    private static UpstreamLimits limits(MappingReader fields) {
        UpstreamLimits normal = UpstreamLimits.DEFAULT;
        UpstreamLimits limits = new UpstreamLimits(
                fields.about("The most connections from one node to each endpoint. With `0`,"
                                + " there is no limit. HTTP/2 needs one for each CPU.")
                        .integer("connections", normal.connections(), 0, 1_000_000),
                fields.about("The most requests of one node that may wait for a connection to"
                                + " an endpoint. They wait for up to `timeouts.connect`.")
                        .integer("pending", normal.pending(), 0, 1_000_000),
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
        fields.about(
                        "The failures after which a request is sent again. This applies only"
                                + " to idempotent requests and to those that were not sent yet, so a"
                                + " `POST` is not repeated after a 429 or any other status. Naming a"
                                + " gRPC code declares that such calls may be repeated.",
                        "`[connect-failure, reset]`")
                .words(
                        "on",
                        ValueType.of(
                                text -> {
                                    Optional<Integer> status = ValueParsers.integer(text, 400, 599);
                                    status.ifPresent(statuses::add);
                                    Optional<Retry.Condition> condition = condition(text);
                                    condition.ifPresent(conditions::add);
                                    Optional<GrpcCode> code = ValueParsers.grpcCode(text);
                                    code.ifPresent(codes::add);
                                    boolean known = status.isPresent() || condition.isPresent() || code.isPresent();
                                    return known ? Optional.of(text) : Optional.empty();
                                },
                                RETRIED,
                                new Syntax.Words(List.of("connect-failure", "reset", "timeout")),
                                new Syntax.WholeNumber(400, 599),
                                ValueTypes.GRPC_CODE_SYNTAX));
        Duration perTry = fields.about(
                        "The longest time for each attempt until the response head, not counting the upload."
                                + " With `0`, there is no limit. A limit adds `timeout` to the default of `on`.")
                .duration("per-try", Duration.ZERO, Duration.ZERO);
        Duration backoff = fields.about(
                        "The first delay before a retry. It doubles with each retry, and a random 50% to"
                                + " 100% of it is used. The first retry on another endpoint has no delay.")
                .duration("backoff", normal.backoff(), MIN);
        Set<Retry.Condition> usual = perTry.isZero() ? normal.on() : Set.of(Retry.Condition.values());
        Retry retry = new Retry(
                fields.about("The number of additional attempts, which go to other endpoints. If"
                                + " there is no other endpoint, the same one is tried again only after"
                                + " a refused or dropped connection, or after `per-try`.")
                        .integer("attempts", normal.attempts(), 0, 10),
                fields.has("on") ? conditions : usual,
                statuses,
                codes,
                fields.about("The largest share of the active requests that may be retries."
                                + " At least three retries are always allowed. Requests that the"
                                + " endpoint has not processed are not counted.")
                        .percent("budget", normal.budgetPercent()),
                perTry,
                backoff,
                fields.about(
                                "The longest delay before a retry. It must not be shorter than `backoff`.",
                                "ten times `backoff`")
                        .duration("max-backoff", backoff.multipliedBy(10), MIN),
                fields.about("If there is no other endpoint, everything in `on` is retried"
                                + " at one that has already failed, including statuses.")
                        .flag("same-endpoint", false));
        if (retry.maxBackoff().compareTo(backoff) < 0) {
            fields.mistake("max-backoff", "is shorter than backoff", "at least " + Units.duration(backoff));
        }
        fields.elsewhere("hedge", "hedge of a route").end();
        return retry;
    }

    private static Optional<Retry.Condition> condition(String text) {
        return ValueParsers.oneOf(Retry.Condition.values(), EnumNames::of, text);
    }

    /** Reads {@code protocol} of an upstream. */
    private static UpstreamProtocol readProtocol(MappingReader fields) {
        return fields.about("The protocol with the backends."
                        + " [`h2`](reference/protocols.md#http2-with-backends) is HTTP/2, and"
                        + " uses prior knowledge if there is no TLS. `auto` needs `tls`, and"
                        + " lets each endpoint choose.")
                .valueOr(
                        "protocol",
                        ValueType.oneOf(UpstreamProtocol.values(), UpstreamProtocol::word),
                        UpstreamProtocol.HTTP_1_1);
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

        static final ValueType<TlsProfile> PROFILE =
                ValueType.oneOf(new TlsProfile[] {TlsProfile.INTERMEDIATE, TlsProfile.MODERN});

        private UpstreamTlsReader() {}

        static Optional<UpstreamTls> read(MappingReader fields) {
            return fields.child("tls", TLS).map(UpstreamTlsReader::tls);
        }

        private static UpstreamTls tls(MappingReader fields) {
            UpstreamTls normal = UpstreamTls.DEFAULT;
            UpstreamTls tls = new UpstreamTls(
                    fields.about(
                                    "The certificate authorities with which endpoints are"
                                            + " verified, in PEM. The file is read again when it changes.",
                                    "the system's authorities")
                            .value("trust", ValueTypes.PUBLIC_CONTENT),
                    fields.about(
                                    "The name that is sent in SNI and that the certificate must have.",
                                    "the upstream's `host`, or the endpoint's")
                            .value("server-name", ValueType.text("host or address", UpstreamTlsReader::host, HOST)),
                    fields.about("With `false`, any certificate is accepted. Use that for tests only.")
                            .flag("verify", normal.verify()),
                    certificate(fields),
                    fields.about("`intermediate` allows TLS 1.2 and 1.3, and `modern` only TLS 1.3.")
                            .valueOr("profile", PROFILE, normal.profile()),
                    fields.about("The certificate must have one of these names instead of"
                                    + " `server-name`, which is then only sent in SNI.")
                            .child("verify-names", "a mapping such as { dns: [orders.internal] }")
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
                    fields.about("Accepted DNS names.").words("dns", ValueTypes.HOST),
                    fields.about("Accepted URIs, such as `spiffe://example.org/orders`.")
                            .words(
                                    "uri",
                                    ValueType.matching(
                                            "URI", URI, "an absolute URI, e.g. spiffe://example.org/orders")));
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
            Optional<String> name = fields.about("The name of the"
                            + " [certificate](reference/certificates.md) that Weir presents to the endpoints.")
                    .value("certificate", ValueTypes.NAME.expecting("the name of a certificate"));
            name.ifPresent(used ->
                    fields.reading().names().use(NameRegistry.Kind.CERTIFICATE, used, fields.place("certificate")));
            return name;
        }
    }

    /** Reads {@code paths} of {@code defaults} and upstreams. */
    static final class PathHandlingReader {
        private PathHandlingReader() {}

        /** True for the word that tells the spellings apart. */
        private static Optional<Boolean> read(MappingReader fields, Aspect aspect) {
            String field = EnumNames.of(aspect);
            return switch (aspect) {
                case CASE ->
                    fields.about("Whether `/Admin` and `/admin` are different paths.", "`insensitive`")
                            .value(field, ValueType.either("sensitive", "insensitive"));
                case TRAILING_SLASH ->
                    fields.about("Whether `/admin/` and `/admin` are different paths.", "`ignored`")
                            .value(field, ValueType.either("significant", "ignored"));
                case ENCODED_SLASH ->
                    fields.about(
                                    "With `decoded`, `/admin%2Fx` and `/admin%5Cx` are the same path as `/admin/x`.",
                                    "`decoded`")
                            .value(field, ValueType.either("kept", "decoded"));
                case PARAMETERS ->
                    fields.about("Whether `/admin;x=1` and `/admin` are different paths.", "`ignored`")
                            .value(field, ValueType.either("significant", "ignored"));
            };
        }

        static PathHandling read(MappingReader owner, boolean ofUpstream) {
            return owner.child("paths", "a mapping such as { case: sensitive }")
                    .map(fields -> {
                        Map<Aspect, Boolean> distinct = new EnumMap<>(Aspect.class);
                        for (Aspect aspect : Aspect.values()) {
                            read(fields, aspect).ifPresent(value -> distinct.put(aspect, value));
                        }
                        boolean asSent = ofUpstream
                                && fields.about("With `as-sent`, the backend gets [the client's spelling of the"
                                                + " path](reference/paths.md#forwarding-paths-as-sent). Object stores and signed URLs"
                                                + " need that.")
                                        .valueOr("forward", ValueType.either("as-sent", "normalized"), false);
                        fields.end();
                        return new PathHandling(distinct, asSent);
                    })
                    .orElse(PathHandling.NONE);
        }
    }

    /** Reads {@code proxy-protocol} of listeners (accepting) and upstreams (sending). */
    static final class ProxyProtocolReader {
        static final String FIELD = "proxy-protocol";

        private ProxyProtocolReader() {}

        /** Requires trusted peers, since anyone else could spoof client addresses. */
        static boolean accepts(MappingReader listener) {
            boolean accepts = listener.about("Connections start with a [PROXY"
                            + " header](reference/listeners.md#proxy-protocol). This needs `trusted`.")
                    .value(FIELD, ValueType.words("accept"))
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
            Optional<ProxyProtocol> version = upstream.about(
                            "Sends a [PROXY header](reference/listeners.md#proxy-protocol) to the"
                                    + " endpoints of a TCP listener. HTTP and gRPC probes send none, so they need"
                                    + " their own `health.active.port`. Where the listener terminates TLS,"
                                    + " `v2-tls` adds `PP2_TYPE_SSL`: the TLS version, whether the client has a"
                                    + " verified certificate, and its common name if it has exactly one.")
                    .value(FIELD, ValueType.oneOf(ProxyProtocol.values()));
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
