package io.weir.node.telemetry;

import static io.weir.node.telemetry.Measure.answerDurations;
import static io.weir.node.telemetry.Measure.durations;
import static io.weir.node.telemetry.Measure.events;
import static io.weir.node.telemetry.Measure.grpcCodes;
import static io.weir.node.telemetry.Measure.open;
import static io.weir.node.telemetry.Measure.statuses;
import static io.weir.node.telemetry.Measure.sum;
import static io.weir.node.telemetry.Measure.upstreamDurations;
import static io.weir.node.telemetry.Measure.upstreamStatuses;

import io.weir.node.state.ConnectionRefusal;
import io.weir.node.state.TcpEnd;
import io.weir.node.state.TlsHandshake;
import io.weir.node.telemetry.Tally.Series;
import kamon.metric.MeasurementUnit;
import org.jspecify.annotations.Nullable;

/**
 * Every metric that this package makes; {@code docs/metrics.md} says of each what to do about it. The text's name has
 * underscores instead of points, and ends with the unit and, for a counter, {@code _total}.
 *
 * <p>A metric with a {@link Series} is counted by the loops: one line here adds a counter of what exchanges have, and {@link LoopRecorder}
 * adds to those of {@link Measure#events}. The others are read by a {@link Source}.
 */
enum Metric {
    REQUESTS("weir.requests", "Exchanges that ended, by route and class of status", Series.ROUTE, statuses()),
    REQUEST_DURATION(
            "weir.request.duration",
            micros(),
            "From the complete request head to the answer's end",
            Series.ROUTE,
            answerDurations()),
    REQUEST_BODY(
            "weir.request.body", bytes(), "Body bytes from clients", Series.ROUTE, sum(exchange -> exchange.bytesIn)),
    RESPONSE_BODY(
            "weir.response.body", bytes(), "Body bytes to clients", Series.ROUTE, sum(exchange -> exchange.bytesOut)),
    RETRIES("weir.retries", "Further attempts after the first", Series.ROUTE, sum(exchange -> exchange.retries)),
    CONSUMER_REQUESTS(
            "weir.consumer.requests",
            "Exchanges of a consumer that ended, by class of status",
            Series.CONSUMER,
            statuses()),
    CONSUMER_REQUEST_BODY(
            "weir.consumer.request.body",
            bytes(),
            "Body bytes from a consumer",
            Series.CONSUMER,
            sum(exchange -> exchange.bytesIn)),
    CONSUMER_RESPONSE_BODY(
            "weir.consumer.response.body",
            bytes(),
            "Body bytes to a consumer",
            Series.CONSUMER,
            sum(exchange -> exchange.bytesOut)),
    VERSION_REQUESTS(
            "weir.version.requests", "Exchanges of a version of an api, by consumer", Series.VERSION_CALLER, events()),
    GRPC_CALLS(
            "weir.grpc.calls", "gRPC calls that ended, by service, method and code", Series.GRPC_METHOD, grpcCodes()),
    GRPC_DURATION(
            "weir.grpc.duration",
            micros(),
            "From the complete head of a gRPC call to its end",
            Series.GRPC_METHOD,
            durations()),
    GRAPHQL_REQUESTS(
            "weir.graphql.requests",
            "Requests for an operation of GraphQL, by class of status",
            Series.GRAPHQL_OPERATION,
            statuses()),
    GRAPHQL_DURATION(
            "weir.graphql.duration",
            micros(),
            "From the complete head of such a request to its end",
            Series.GRAPHQL_OPERATION,
            durations()),
    COMPRESSION_BEFORE(
            "weir.compression.before",
            bytes(),
            "Bodies of answers before they were compressed",
            Series.CODING,
            sum(exchange -> exchange.plainBytes)),
    COMPRESSION_AFTER(
            "weir.compression.after",
            bytes(),
            "The same bodies afterwards",
            Series.CODING,
            sum(exchange -> exchange.codedBytes)),
    PROBLEMS(
            "weir.problems",
            "Answers that were the gateway's own problem, by type",
            Series.PROBLEM,
            sum(exchange -> 1)),
    DENIALS("weir.denials", "Requests that were not let in, by reason", Series.DENIAL, sum(exchange -> 1)),
    TUNNELS("weir.tunnels", "WebSockets that are open", Series.TUNNEL, open()),
    TUNNELS_OPENED("weir.tunnels.opened", "WebSockets that were opened", Series.TUNNEL, events()),
    TUNNEL_TIME(
            "weir.tunnel.time",
            millis(),
            "How long the WebSockets that ended were open, together",
            Series.TUNNEL,
            events()),
    TUNNEL_IN("weir.tunnel.received", bytes(), "Bytes from clients through WebSockets", Series.TUNNEL, events()),
    TUNNEL_OUT("weir.tunnel.sent", bytes(), "Bytes to clients through WebSockets", Series.TUNNEL, events()),
    CONNECTIONS_OPENED("weir.connections.opened", "Connections accepted from clients", Series.LOOP, events()),
    CONNECTIONS("weir.connections", "Connections of clients that are open", Series.LOOP, open()),
    HTTP2_CONNECTIONS_OPENED(
            "weir.http2.connections.opened", "Connections of clients that spoke HTTP/2", Series.LOOP, events()),
    HTTP2_CONNECTIONS("weir.http2.connections", "Connections of clients of HTTP/2 that are open", Series.LOOP, open()),
    HTTP2_STREAMS_OPENED("weir.http2.streams.opened", "Streams that clients of HTTP/2 opened", Series.LOOP, events()),
    HTTP2_STREAMS("weir.http2.streams", "Streams of clients of HTTP/2 that are open", Series.LOOP, open()),
    CONNECTIONS_REFUSED(
            "weir.connections.refused",
            "Connections that a listener did not take on, by limit",
            Series.LISTENER,
            events("limit", ConnectionRefusal.values())),
    TCP_CONNECTIONS(
            "weir.tcp.connections", "Connections of a tcp listener to an upstream, open now", Series.TCP, open()),
    TCP_ENDED(
            "weir.tcp.connections.ended",
            "Connections of a tcp listener, by how they ended",
            Series.TCP,
            events("end", TcpEnd.values())),
    TCP_BYTES_IN("weir.tcp.in", bytes(), "Bytes from clients of a tcp listener", Series.TCP, events()),
    TCP_BYTES_OUT("weir.tcp.out", bytes(), "Bytes to clients of a tcp listener", Series.TCP, events()),
    TCP_RETRIES("weir.tcp.retries", "Further attempts at other endpoints after the first", Series.TCP, events()),
    TLS_HANDSHAKES(
            "weir.tls.handshakes",
            "TLS handshakes of clients, by how they ended",
            Series.LISTENER,
            events("result", TlsHandshake.values())),
    UPSTREAM_RESPONSES(
            "weir.upstream.responses",
            "Answers of an endpoint, by class of status",
            Series.ENDPOINT,
            upstreamStatuses()),
    UPSTREAM_FAILURES(
            "weir.upstream.failures",
            "Exchanges whose last attempt failed at this endpoint",
            Series.ENDPOINT,
            sum(exchange -> exchange.problemType == null ? 0 : 1)),
    UPSTREAM_CONNECTIONS(
            "weir.upstream.connections",
            "Connections to an endpoint that are open, or opening",
            Series.ENDPOINT,
            open()),
    UPSTREAM_LATENCY(
            "weir.upstream.latency",
            micros(),
            "From the request's forwarding to the answer's head",
            Series.ENDPOINT,
            upstreamDurations()),
    UPSTREAM_HANDSHAKES(
            "weir.upstream.tls.handshakes",
            "TLS handshakes with an endpoint: full, resumed or failed",
            Series.ENDPOINT,
            events("kind", TlsHandshake.FULL, TlsHandshake.RESUMED, TlsHandshake.FAILED)),
    ENDPOINT_USABLE("weir.endpoint.usable", "1: the cluster's verdict is that it is well"),
    ENDPOINT_DRAINING("weir.endpoint.draining", "1: it gets no new work"),
    ENDPOINT_IN_FLIGHT("weir.endpoint.in.flight", "Exchanges under way there, from the whole cluster"),
    CLUSTER_MEMBERS("weir.cluster.members", "Members as this node sees them, by status and reachability"),
    CLUSTER_ISOLATED("weir.cluster.isolated", "1: this node cannot reach a majority of the members"),
    CONFIG_REVISION("weir.config.revision", "The revision of the document that is live here"),
    CONFIG_READY("weir.config.ready", "1: this node has caught up with the cluster"),
    CERTIFICATE_EXPIRY("weir.certificate.expiry.days", "Days until the certificate ends"),
    ACME_ORDERS("weir.acme.orders", "Certificates that this node ordered for the cluster"),
    CACHE_REQUESTS("weir.cache.requests", "Requests to routes with a cache, by what it did"),
    CACHE_COALESCED("weir.cache.coalesced", "Requests that waited for another to be answered"),
    CACHE_STORED("weir.cache.stored", "Answers that were stored"),
    CACHE_NO_ROOM("weir.cache.no.room", "Answers not stored as there was no room"),
    CACHE_REMOVED("weir.cache.removed", "Answers that are not stored any more, by why"),
    CACHE_PEER_ASKED("weir.cache.peer.asked", "Questions to other nodes' caches, by outcome"),
    CACHE_PEER_SERVED("weir.cache.peer.served", "Answers for other nodes' caches"),
    CACHE_DISK_ON("weir.cache.disk.on", "Whether a cache's disk is in use"),
    CACHE_DISK_ENTRIES("weir.cache.disk.entries", "Entries that a cache has on disk"),
    CACHE_DISK_BYTES("weir.cache.disk.held", bytes(), "What a cache's log on disk takes"),
    CACHE_DISK_FOUND("weir.cache.disk.found", "Answers that were read from disk"),
    CACHE_DISK_SPOILT("weir.cache.disk.spoilt", "Answers not as they were written to disk"),
    CACHE_ENTRIES("weir.cache.entries", "Entries of the cache"),
    CACHE_BYTES("weir.cache.held", bytes(), "What the entries take"),
    ACCESS_LOG_DROPPED("weir.access.log.dropped", "Lines lost: the disk was too slow or failed"),
    JVM_HEAP_USED("weir.jvm.heap.used", bytes(), "Heap in use, with what is garbage by now"),
    JVM_HEAP_MAX("weir.jvm.heap.max", bytes(), "What the heap may grow to"),
    JVM_DIRECT_MEMORY("weir.jvm.direct.memory", bytes(), "Memory of the JDK's direct buffers"),
    JVM_GC_PAUSE("weir.jvm.gc.pause", millis(), "Time spent in garbage collections, by collector"),
    JVM_GC_RUNS("weir.jvm.gc.runs", "Garbage collections, by collector"),
    JVM_THREADS("weir.jvm.threads", "Live threads"),
    PROCESS_CPU("weir.process.cpu", millis(), "CPU time of the process"),
    PROCESS_OPEN_FILES("weir.process.open.files", "File descriptors in use, sockets among them"),
    PROCESS_MAX_FILES("weir.process.max.files", "File descriptors that the process may use");

    final String id;
    final MeasurementUnit unit;
    final String help;
    final @Nullable Series series;
    final Measure measure;

    /** Read by a {@link Source}. */
    Metric(String id, String help) {
        this(id, MeasurementUnit.none(), help, null, events());
    }

    /** Read by a {@link Source}. */
    Metric(String id, MeasurementUnit unit, String help) {
        this(id, unit, help, null, events());
    }

    Metric(String id, String help, Series series, Measure measure) {
        this(id, MeasurementUnit.none(), help, series, measure);
    }

    Metric(String id, MeasurementUnit unit, String help, @Nullable Series series, Measure measure) {
        this.id = id;
        this.unit = unit;
        this.help = help;
        this.series = series;
        this.measure = measure;
    }

    private static MeasurementUnit micros() {
        return MeasurementUnit.time().microseconds();
    }

    private static MeasurementUnit millis() {
        return MeasurementUnit.time().milliseconds();
    }

    private static MeasurementUnit bytes() {
        return MeasurementUnit.information().bytes();
    }
}
