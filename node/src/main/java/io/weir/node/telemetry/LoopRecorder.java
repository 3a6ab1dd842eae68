package io.weir.node.telemetry;

import io.weir.config.formation.OtlpSettings;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.TcpRecord;
import io.weir.node.state.TcpRecord.TcpCloseReason;
import io.weir.node.state.TrafficRecorder;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.node.state.TrafficRecorder.TcpMeter;
import io.weir.node.state.TrafficRecorder.TlsHandshakeOutcome;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.telemetry.SeriesCounters.Series;
import io.weir.policy.api.ConsumerPlan;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.RequestHead;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Records one loop's {@link Metric}s and access log. On the hot path, counters are found by index: the route id if the
 * plan is unchanged (ids are reassigned per revision), or the endpoint slot (never reused). Others are looked up by
 * name once.
 */
final class LoopRecorder implements TrafficRecorder {
    private static final String NONE = "(none)";

    /** The shared label for consumers named only by a token or certificate. */
    private static final String UNDECLARED = "(undeclared)";

    /** Exceeds the number of problem types. */
    private static final int MAX_PROBLEMS = 64;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final CardinalityLimit names;
    private final Queue<SeriesCounters> all;
    private final List<Consumer<ExchangeRecord>> observers;
    private final VersionCallerTracker callerTracker;
    private final RequestRecorder requests;
    private final AccessLog.@Nullable ForLoop log;

    /** Names only, since a plan would keep its whole revision in memory. */
    private @Nullable String[] plans = new String[64];

    private @Nullable SeriesCounters[] routes = new SeriesCounters[64];
    private @Nullable SeriesCounters[] endpoints = new SeriesCounters[64];
    private final Map<String, SeriesCounters> endpointsByName = new HashMap<>();
    private final Map<String, VersionCounters> versions = new HashMap<>();
    private final Map<String, Map<String, Meter>> tcp = new HashMap<>();
    private final CountersByName routesByName;
    private final CountersByName tunnels;
    private final CountersByName mirrors;
    private final CountersByName consumers;
    private final CountersByName listeners;
    private final CountersByName calls;
    private final CountersByName operations;
    private final CountersByName problems;
    private final CountersByName denials;
    private final CountersByName codings;
    private final SeriesCounters undeclared;
    private final SeriesCounters loop;

    /** Live byte counts for connections from one TCP listener to one upstream. */
    private record Meter(SeriesCounters tally) implements TcpMeter {
        @Override
        public void in(int bytes) {
            tally.add(Metric.TCP_BYTES_IN, bytes);
        }

        @Override
        public void out(int bytes) {
            tally.add(Metric.TCP_BYTES_OUT, bytes);
        }

        @Override
        public void closed() {
            tally.change(Metric.TCP_CONNECTIONS, false);
        }
    }

    /**
     * @param names limits name labels; shared by all loops
     * @param methods limits gRPC method and GraphQL operation labels; shared
     * @param callerTracker tracks version callers; shared
     * @param all passes new counters to the collector; shared and thread-safe
     */
    LoopRecorder(
            RequestRecorder requests,
            CardinalityLimit names,
            CardinalityLimit methods,
            VersionCallerTracker callerTracker,
            Queue<SeriesCounters> all,
            AccessLog.@Nullable ForLoop log,
            List<Consumer<ExchangeRecord>> observers) {
        this.observers = observers;
        this.requests = requests;
        this.names = names;
        this.callerTracker = callerTracker;
        this.all = all;
        this.log = log;
        routesByName = new CountersByName("route ", name -> new SeriesCounters(Series.ROUTE, name), names, all);
        tunnels = new CountersByName("route ", name -> new SeriesCounters(Series.TUNNEL, name), names, all);
        mirrors = new CountersByName("mirror ", name -> pair(Series.MIRROR, name, ' '), names, all);
        consumers = new CountersByName("consumer ", name -> new SeriesCounters(Series.CONSUMER, name), names, all);
        listeners = new CountersByName("listener ", name -> new SeriesCounters(Series.LISTENER, name), names, all);
        calls = new CountersByName("", name -> pair(Series.GRPC_METHOD, name, '/'), methods, all);
        operations = new CountersByName("operation ", name -> pair(Series.GRAPHQL_OPERATION, name, ' '), methods, all);
        CardinalityLimit few = new CardinalityLimit(MAX_PROBLEMS);
        problems = new CountersByName("", type -> new SeriesCounters(Series.PROBLEM, type), few, all);
        CardinalityLimit own = new CardinalityLimit(Integer.MAX_VALUE); // built-in labels are few
        denials = new CountersByName("", reason -> new SeriesCounters(Series.DENIAL, reason), own, all);
        codings = new CountersByName("", coding -> new SeriesCounters(Series.CODING, coding), own, all);
        undeclared = register(new SeriesCounters(Series.CONSUMER, UNDECLARED));
        loop = register(new SeriesCounters(Series.LOOP));
    }

    /** Splits {@code package.Service/Method} or {@code query Orders}. Without a separator the first part is empty. */
    private static SeriesCounters pair(Series series, String name, char between) {
        int at = name.indexOf(between);
        return new SeriesCounters(series, name.substring(0, Math.max(0, at)), name.substring(at + 1));
    }

    private SeriesCounters register(SeriesCounters tally) {
        all.add(tally);
        return tally;
    }

    @Override
    public OtlpSettings.@Nullable Sampling sampling() {
        return requests.sampling();
    }

    @Override
    public void exchangeEnded(ExchangeRecord exchange) {
        requests.add(exchange); // first, because histograms refer to exported traces

        count(exchange);
        for (int i = 0; i < observers.size(); i++) {
            observers.get(i).accept(exchange);
        }
        if (log != null) {
            log.log(exchange);
        }
    }

    private void count(ExchangeRecord exchange) {
        RoutePlan plan = exchange.route;
        route(plan).add(exchange);
        if (exchange.hedge != null) {
            route(plan).add(Metric.HEDGES, exchange.hedge);
        }
        if (exchange.faultDelayed) {
            route(plan).add(Metric.FAULT_DELAYS, 1);
        }
        if (exchange.faultAborted) {
            route(plan).add(Metric.FAULT_ABORTS, 1);
        }
        if (plan != null && plan.version() != null) {
            version(plan, plan.version()).add(exchange);
        }
        ConsumerPlan consumer = exchange.consumer;
        if (consumer != null) {
            (consumer.declared() ? consumers.of(consumer.name()) : undeclared).add(exchange);
        }
        EndpointPlan endpoint = exchange.endpoint;
        if (endpoint != null) {
            endpoint(endpoint).add(exchange);
        }
        if (exchange.grpcCode != null) {
            calls.of(method(exchange)).add(exchange);
        }
        if (exchange.operation != null) {
            operations.of(exchange.operation).add(exchange);
        }
        if (exchange.coding != null) {
            codings.of(exchange.coding).add(exchange);
        }
        if (exchange.problemType != null) {
            problems.of(exchange.problemType).add(exchange);
        }
        if (exchange.denialReason != null) {
            denials.of(exchange.denialReason.word()).add(exchange);
        }
    }

    private VersionCounters version(RoutePlan plan, String version) {
        VersionCounters known = versions.get(plan.name());
        if (known != null) {
            return known;
        }
        String api = plan.api();
        VersionCounters made = new VersionCounters(api == null ? "" : api, version, plan.name(), callerTracker, all);
        versions.put(plan.name(), made);
        return made;
    }

    /** Labels a call by method only if the backend recognizes it, since clients can invent names. */
    private static String method(ExchangeRecord exchange) {
        RequestHead head = exchange.head;
        if (head == null || exchange.endpoint == null || exchange.grpcCode == GrpcCode.UNIMPLEMENTED) {
            return CardinalityLimit.OTHER;
        }
        String target = exchange.callTarget;
        return target == null ? head.text(head.pathStart() + 1, head.pathEnd()) : target.substring(1);
    }

    @SuppressWarnings({"ReferenceEquality", "StringEquality"
    }) // identity check: comparing names would cost more than counting
    private SeriesCounters route(@Nullable RoutePlan plan) {
        if (plan == null) {
            return routesByName.of(NONE);
        }
        int id = plan.id();
        if (id < plans.length && plans[id] == plan.name()) {
            SeriesCounters known = routes[id];
            if (known != null) {
                return known;
            }
        }
        return learn(plan);
    }

    private SeriesCounters learn(RoutePlan plan) {
        int id = plan.id();
        if (id >= plans.length) {
            int length = Math.max(id + 1, plans.length * 2);
            plans = Arrays.copyOf(plans, length);
            routes = Arrays.copyOf(routes, length);
        }
        SeriesCounters tally = routesByName.of(plan.name());
        plans[id] = plan.name();
        routes[id] = tally;
        return tally;
    }

    private SeriesCounters endpoint(EndpointPlan plan) {
        int slot = plan.status().slot();
        if (slot < endpoints.length) {
            SeriesCounters known = endpoints[slot];
            if (known != null) {
                return known;
            }
        } else {
            endpoints = Arrays.copyOf(endpoints, Math.max(slot + 1, endpoints.length * 2));
        }
        String configured = plan.origin().name();
        boolean byAddress = !configured.equals(plan.id()) && names.admitsAddress(plan.upstream() + '/' + plan.id());
        boolean own = byAddress || names.admits("endpoint " + plan.upstream() + '/' + configured);
        String upstream = own ? plan.upstream() : CardinalityLimit.OTHER;
        String endpoint = byAddress ? plan.id() : own ? configured : CardinalityLimit.OTHER;
        SeriesCounters tally = endpointsByName.computeIfAbsent(
                upstream + '/' + endpoint, key -> register(new SeriesCounters(Series.ENDPOINT, upstream, endpoint)));
        endpoints[slot] = tally;
        return tally;
    }

    @Override
    public void mirrorEnded(RoutePlan route, String upstream, ExchangeRecord copy) {
        mirrors.of(route.name() + ' ' + upstream).add(copy);
        if (copy.endpoint != null) {
            endpoint(copy.endpoint).add(copy);
        }
    }

    @Override
    public void mirrorSkipped(RoutePlan route, String upstream, MirrorSkip reason) {
        mirrors.of(route.name() + ' ' + upstream).add(Metric.MIRROR_SKIPPED, reason);
    }

    @Override
    public void tunnelOpened(RoutePlan route) {
        tunnels.of(route.name()).add(Metric.TUNNELS_OPENED, 1);
        tunnels.of(route.name()).change(Metric.TUNNELS, true);
    }

    @Override
    public void tunnelMoved(RoutePlan route, long fromClient, long toClient) {
        SeriesCounters tally = tunnels.of(route.name());
        tally.add(Metric.TUNNEL_IN, fromClient);
        tally.add(Metric.TUNNEL_OUT, toClient);
    }

    @Override
    public void tunnelEnded(RoutePlan route, long nanos) {
        SeriesCounters tally = tunnels.of(route.name());
        tally.add(Metric.TUNNEL_TIME, nanos / NANOS_PER_MILLI);
        tally.change(Metric.TUNNELS, false);
    }

    @Override
    public void connectionOpened() {
        opened(Metric.CONNECTIONS_OPENED, Metric.CONNECTIONS, true);
    }

    @Override
    public void connectionClosed() {
        opened(Metric.CONNECTIONS_OPENED, Metric.CONNECTIONS, false);
    }

    @Override
    public void http2Connection(boolean opened) {
        opened(Metric.HTTP2_CONNECTIONS_OPENED, Metric.HTTP2_CONNECTIONS, opened);
    }

    @Override
    public void http2Stream(boolean opened) {
        opened(Metric.HTTP2_STREAMS_OPENED, Metric.HTTP2_STREAMS, opened);
    }

    @Override
    public void http3Connection(boolean opened) {
        opened(Metric.HTTP3_CONNECTIONS_OPENED, Metric.HTTP3_CONNECTIONS, opened);
    }

    @Override
    public void http3Stream(boolean opened) {
        opened(Metric.HTTP3_STREAMS_OPENED, Metric.HTTP3_STREAMS, opened);
    }

    private void opened(Metric total, Metric open, boolean opened) {
        loop.add(total, opened ? 1 : 0);
        loop.change(open, opened);
    }

    @Override
    public void connectionRefused(String listener, ConnectionRefusal why) {
        listeners.of(listener).add(Metric.CONNECTIONS_REFUSED, why);
    }

    @Override
    public void connectionExpired(String listener) {
        listeners.of(listener).add(Metric.CONNECTIONS_EXPIRED, 1);
    }

    @Override
    public void upstreamConnectionExpired(EndpointPlan endpoint) {
        endpoint(endpoint).add(Metric.UPSTREAM_CONNECTIONS_EXPIRED, 1);
    }

    @Override
    public void handshakeEnded(String listener, TlsHandshakeOutcome how) {
        listeners.of(listener).add(Metric.TLS_HANDSHAKES, how);
    }

    @Override
    public void upstreamConnection(EndpointPlan endpoint, boolean opened) {
        endpoint(endpoint).change(Metric.UPSTREAM_CONNECTIONS, opened);
    }

    /** Anything but a full or resumed handshake counts as failed. */
    @Override
    public void backendHandshake(EndpointPlan endpoint, TlsHandshakeOutcome how) {
        boolean complete = how == TlsHandshakeOutcome.FULL || how == TlsHandshakeOutcome.RESUMED;
        endpoint(endpoint).add(Metric.UPSTREAM_HANDSHAKES, complete ? how : TlsHandshakeOutcome.FAILED);
    }

    @Override
    public TcpMeter tcpBegun(String listener, String upstream) {
        Meter meter = tcp(listener, upstream);
        meter.tally.change(Metric.TCP_CONNECTIONS, true);
        return meter;
    }

    @Override
    public void tcpEnded(TcpRecord record) {
        UpstreamPlan upstream = record.upstream();
        SeriesCounters tally = tcp(record.listener(), upstream == null ? NONE : upstream.name()).tally;
        tally.add(Metric.TCP_RETRIES, record.retries());
        tally.add(Metric.TCP_ENDED, record.end());
        EndpointPlan endpoint = record.endpoint();
        if (endpoint != null && record.end() == TcpCloseReason.CONNECT_FAILED) {
            endpoint(endpoint).add(Metric.UPSTREAM_FAILURES, 1);
        }
        if (log != null) {
            log.log(record);
        }
    }

    private Meter tcp(String listener, String upstream) {
        Map<String, Meter> known = tcp.get(listener);
        Meter meter = known == null ? null : known.get(upstream);
        if (meter != null) {
            return meter;
        }
        if (!listener.equals(CardinalityLimit.OTHER) && !names.admits("tcp " + listener + '/' + upstream)) {
            return tcp(CardinalityLimit.OTHER, CardinalityLimit.OTHER);
        }
        Meter made = new Meter(register(new SeriesCounters(Series.TCP, listener, upstream)));
        tcp.computeIfAbsent(listener, any -> new HashMap<>()).put(upstream, made);
        return made;
    }

    /** One loop's counters by name. Names beyond the cardinality limit share {@link CardinalityLimit#OTHER}. */
    private static final class CountersByName {
        private final Map<String, SeriesCounters> byName = new HashMap<>();
        private final String kind;
        private final Function<String, SeriesCounters> make;
        private final CardinalityLimit names;
        private final Queue<SeriesCounters> all;

        /**
         * @param kind a namespace prefix, e.g. {@code "route "}
         * @param names the cardinality limit
         * @param all passes new counters to the collector
         */
        CountersByName(
                String kind, Function<String, SeriesCounters> make, CardinalityLimit names, Queue<SeriesCounters> all) {
            this.kind = kind;
            this.make = make;
            this.names = names;
            this.all = all;
        }

        SeriesCounters of(String name) {
            SeriesCounters known = byName.get(name);
            return known != null ? known : learn(name);
        }

        private SeriesCounters learn(String name) {
            if (!name.equals(CardinalityLimit.OTHER) && !names.admits(kind + name)) {
                return of(CardinalityLimit.OTHER);
            }
            SeriesCounters tally = make.apply(name);
            all.add(tally);
            byName.put(name, tally);
            return tally;
        }
    }
}
