package io.weir.node.telemetry;

import io.weir.config.formation.OtlpSettings;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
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
import io.weir.node.telemetry.SeriesTable.Limit;
import io.weir.policy.api.ConsumerPlan;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.RequestHead;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records one loop's {@link Metric}s and access log. It keeps the counters that it has found in the {@link SeriesTable}, until series
 * are removed there.
 */
final class LoopRecorder implements TrafficRecorder {
    private static final String NONE = "(none)";

    /** The shared label for consumers named only by a token or certificate. */
    private static final String UNDECLARED = "(undeclared)";

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final int index;
    private final SeriesTable table;
    private int tableVersion;
    private final List<Consumer<ExchangeRecord>> observers;
    private final VersionCallerTracker callerTracker;
    private final RequestRecorder requests;
    private final AccessLog.@Nullable ForLoop log;

    /** Names only, since a plan would keep its whole revision in memory. */
    private @Nullable String[] plans = new String[64];

    private @Nullable SeriesCounters[] routes = new SeriesCounters[64];
    private final IdentityHashMap<EndpointStatus, Open> endpoints = new IdentityHashMap<>();
    private final Map<String, Open> tunnels = new HashMap<>();
    private final Map<String, VersionCounters> versions = new HashMap<>();
    private final Map<String, Map<String, Meter>> tcp = new HashMap<>();
    private final CountersByName routesByName;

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
            tally.change(Metric.TCP_CONNECTIONS, -1);
        }
    }

    /** A series with a gauge. Its open items move with it, if it gets counters of its own in place of those of {@code (other)}. */
    private static final class Open {
        final Metric gauge;
        final Supplier<SeriesCounters> find;
        SeriesCounters counters;
        int count;

        Open(Metric gauge, Supplier<SeriesCounters> find) {
            this.gauge = gauge;
            this.find = find;
            counters = find.get();
        }

        void change(boolean opened) {
            count += opened ? 1 : -1;
            counters.change(gauge, opened ? 1 : -1);
        }

        /** Returns false if nothing is open. */
        boolean findAgain() {
            if (count == 0) {
                return false;
            }
            SeriesCounters found = find.get();
            if (!found.equals(counters)) {
                counters.change(gauge, -count);
                found.change(gauge, count);
                counters = found;
            }
            return true;
        }
    }

    /** @param index of the loop */
    LoopRecorder(
            int index,
            RequestRecorder requests,
            SeriesTable table,
            VersionCallerTracker callerTracker,
            AccessLog.@Nullable ForLoop log,
            List<Consumer<ExchangeRecord>> observers) {
        this.index = index;
        this.observers = observers;
        this.requests = requests;
        this.table = table;
        this.callerTracker = callerTracker;
        this.log = log;
        routesByName = new CountersByName(Series.ROUTE, Limit.NAMES, "");
        mirrors = new CountersByName(Series.MIRROR, Limit.NAMES, " ");
        consumers = new CountersByName(Series.CONSUMER, Limit.CONSUMERS, "");
        listeners = new CountersByName(Series.LISTENER, Limit.NAMES, "");
        calls = new CountersByName(Series.GRPC_METHOD, Limit.METHODS, "/");
        operations = new CountersByName(Series.GRAPHQL_OPERATION, Limit.METHODS, " ");
        problems = new CountersByName(Series.PROBLEM, Limit.PROBLEMS, "");
        denials = new CountersByName(Series.DENIAL, Limit.NONE, "");
        codings = new CountersByName(Series.CODING, Limit.NONE, "");
        undeclared = table.of(index, Series.CONSUMER, UNDECLARED);
        loop = table.of(index, Series.LOOP);
    }

    /** Call before a lookup. */
    private void refresh() {
        int version = table.version();
        if (version != tableVersion) {
            tableVersion = version;
            forgetCounters();
        }
    }

    private void forgetCounters() {
        plans = new String[64];
        routes = new SeriesCounters[64];
        endpoints.values().removeIf(open -> !open.findAgain());
        tunnels.values().removeIf(open -> !open.findAgain());
        versions.values().removeIf(VersionCounters::isRemoved);
        tcp.clear();
        List.of(routesByName, mirrors, consumers, listeners).forEach(counters -> counters.byName.clear());
    }

    private SeriesCounters limited(Limit limit, Series series, String... labels) {
        SeriesCounters own = table.find(index, limit, series, labels);
        return own == null ? table.of(index, series, series.otherLabels()) : own;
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

    @Override
    public void backgroundEnded(EndpointPlan endpoint, ExchangeRecord exchange) {
        refresh();
        endpoint(endpoint).add(exchange);
    }

    private void count(ExchangeRecord exchange) {
        refresh();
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
        if (exchange.operation != null && exchange.mcpCall == null) {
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
        VersionCounters made =
                new VersionCounters(api == null ? "" : api, version, plan.name(), callerTracker, table, index);
        versions.put(plan.name(), made);
        return made;
    }

    /** Labels a call by method only if the backend recognizes it, since clients can invent names. */
    private static String method(ExchangeRecord exchange) {
        RequestHead head = exchange.head;
        if (head == null || exchange.endpoint == null || exchange.grpcCode == GrpcCode.UNIMPLEMENTED) {
            return SeriesTable.OTHER;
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
        SeriesCounters tally = routesByName.of(plan.name());
        int id = plan.id();
        if (id >= plans.length) {
            int length = Math.max(id + 1, plans.length * 2);
            plans = Arrays.copyOf(plans, length);
            routes = Arrays.copyOf(routes, length);
        }
        plans[id] = plan.name();
        routes[id] = tally;
        return tally;
    }

    private SeriesCounters endpoint(EndpointPlan plan) {
        return connections(plan).counters;
    }

    private Open connections(EndpointPlan plan) {
        refresh();
        Open known = endpoints.get(plan.status());
        if (known == null) {
            String upstream = plan.upstream();
            String id = plan.id();
            String configured = plan.origin().name();
            known = new Open(Metric.UPSTREAM_CONNECTIONS, () -> findEndpoint(upstream, id, configured));
            endpoints.put(plan.status(), known);
        }
        return known;
    }

    /** Addresses beyond their limit are counted under the name that they were resolved from. */
    private SeriesCounters findEndpoint(String upstream, String id, String configured) {
        SeriesCounters byAddress =
                configured.equals(id) ? null : table.find(index, Limit.ADDRESSES, Series.ENDPOINT, upstream, id);
        return byAddress == null ? limited(Limit.NAMES, Series.ENDPOINT, upstream, configured) : byAddress;
    }

    private Open tunnels(RoutePlan route) {
        refresh();
        Open known = tunnels.get(route.name());
        if (known == null) {
            String name = route.name();
            known = new Open(Metric.TUNNELS, () -> limited(Limit.TUNNELS, Series.TUNNEL, name));
            tunnels.put(name, known);
        }
        return known;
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
        Open open = tunnels(route);
        open.counters.add(Metric.TUNNELS_OPENED, 1);
        open.change(true);
    }

    @Override
    public void tunnelMoved(RoutePlan route, long fromClient, long toClient) {
        SeriesCounters tally = tunnels(route).counters;
        tally.add(Metric.TUNNEL_IN, fromClient);
        tally.add(Metric.TUNNEL_OUT, toClient);
    }

    @Override
    public void tunnelEnded(RoutePlan route, long nanos) {
        Open open = tunnels(route);
        open.counters.add(Metric.TUNNEL_TIME, nanos / NANOS_PER_MILLI);
        open.change(false);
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
        loop.change(open, opened ? 1 : -1);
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
        connections(endpoint).change(opened);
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
        meter.tally.change(Metric.TCP_CONNECTIONS, 1);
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
        refresh();
        Map<String, Meter> known = tcp.get(listener);
        Meter meter = known == null ? null : known.get(upstream);
        if (meter == null) {
            meter = new Meter(limited(Limit.NAMES, Series.TCP, listener, upstream));
            tcp.computeIfAbsent(listener, _ -> new HashMap<>()).put(upstream, meter);
        }
        return meter;
    }

    /** One loop's counters of one kind of series. */
    private final class CountersByName {
        final Map<String, SeriesCounters> byName = new HashMap<>();
        private final Series series;
        private final Limit limit;
        private final String separator;

        /** @param separator between the two labels in a name, such as {@code package.Service/Method}; empty if there is one label */
        CountersByName(Series series, Limit limit, String separator) {
            this.series = series;
            this.limit = limit;
            this.separator = separator;
        }

        SeriesCounters of(String name) {
            refresh();
            SeriesCounters known = byName.get(name);
            return known != null ? known : learn(name);
        }

        /** Names beyond the limit are not kept, since clients can invent some. */
        private SeriesCounters learn(String name) {
            int at = name.indexOf(separator);
            SeriesCounters found = name.equals(SeriesTable.OTHER)
                    ? table.of(index, series, series.otherLabels())
                    : separator.isEmpty()
                            ? table.find(index, limit, series, name)
                            : table.find(
                                    index, limit, series, name.substring(0, Math.max(0, at)), name.substring(at + 1));
            if (found == null) {
                return of(SeriesTable.OTHER);
            }
            byName.put(name, found);
            return found;
        }
    }
}
