package io.weir.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.TcpRecord.TcpCloseReason;
import io.weir.node.state.TrafficRecorder;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.node.state.TrafficRecorder.TcpMeter;
import io.weir.policy.api.Caches;
import io.weir.policy.api.ConsumerPlan;
import io.weir.protocol.grpc.GrpcCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TelemetryTest {
    private final Telemetry telemetry = Telemetry.start(SampleNode.OFF);
    private final EndpointStatuses statuses = new EndpointStatuses();

    @Test
    void exchangesOfAllLoopsAreSummedByRouteAndClassOfStatus() {
        RoutePlan orders = SampleExchange.route(0, "orders");
        TrafficRecorder first = telemetry.forLoop(0);
        TrafficRecorder second = telemetry.forLoop(1);
        first.exchangeEnded(new SampleExchange().on(orders));
        second.exchangeEnded(new SampleExchange().on(orders));
        second.exchangeEnded(new SampleExchange().on(orders).answered(503, "no-endpoint"));
        second.exchangeEnded(new SampleExchange().answered(404, "no-route"));

        assertShows(
                "weir_requests_total{status=\"2xx\",route=\"orders\"} 2.0",
                "weir_requests_total{status=\"5xx\",route=\"orders\"} 1.0",
                "weir_requests_total{status=\"4xx\",route=\"(none)\"} 1.0",
                "weir_problems_total{type=\"no-endpoint\"} 1.0",
                "weir_problems_total{type=\"no-route\"} 1.0",
                "weir_request_body_bytes_total{route=\"orders\"} 30.0",
                "weir_response_body_bytes_total{route=\"orders\"} 891.0",
                "weir_request_duration_seconds_bucket{le=\"0.001\",route=\"orders\"} 0.0",
                "weir_request_duration_seconds_bucket{le=\"0.0025\",route=\"orders\"} 3.0",
                "weir_request_duration_seconds_count{route=\"orders\"} 3.0");
    }

    @Test
    void labelsOfAllSourcesAreEscaped() {
        telemetry.gauges("weir.sizes", "Sizes", "source", () -> Map.of("file:a\"b\\c", 1.0));
        telemetry.counters("weir.reads", "Reads", "source", () -> Map.of("\"", 2L));
        assertShows("weir_sizes{source=\"file:a\\\"b\\\\c\"} 1.0", "weir_reads_total{source=\"\\\"\"} 2.0");
    }

    @Test
    void webSocketsAreCountedWhileTheyAreOpen() {
        TrafficRecorder loop = telemetry.forLoop(0);
        RoutePlan chat = SampleExchange.route(0, "chat");
        loop.tunnelOpened(chat);
        loop.tunnelOpened(chat);
        loop.tunnelMoved(chat, 10, 20);
        assertShows(
                "weir_tunnels{route=\"chat\"} 2.0",
                "weir_tunnel_received_bytes_total{route=\"chat\"} 10.0",
                "weir_tunnel_sent_bytes_total{route=\"chat\"} 20.0");
        loop.tunnelEnded(chat, 1_500_000_000L);
        loop.tunnelEnded(chat, 500_000_000L);
        assertShows(
                "weir_tunnels{route=\"chat\"} 0.0",
                "weir_tunnels_opened_total{route=\"chat\"} 2.0",
                "weir_tunnel_time_seconds_total{route=\"chat\"} 2.0");
    }

    @Test
    void callsAreCountedByTheirMethodHoweverTheyWereAskedFor() {
        TrafficRecorder loop = telemetry.forLoop(0);
        EndpointPlan endpoint = SampleExchange.endpoint(new EndpointStatuses(), "books", "h:1");
        SampleExchange transcoded = new SampleExchange().at(endpoint).calling("/demo.Library/GetBook");
        loop.exchangeEnded(transcoded.ended(GrpcCode.NOT_FOUND));
        SampleExchange own = new SampleExchange().at(endpoint);
        own.head = SampleHead.get("/demo.Library/GetBook");
        loop.exchangeEnded(own.ended(GrpcCode.NOT_FOUND));
        loop.exchangeEnded(new SampleExchange().at(endpoint).ended(GrpcCode.UNIMPLEMENTED));
        assertShows(
                "weir_grpc_calls_total{service=\"demo.Library\",method=\"GetBook\",code=\"NOT_FOUND\"} 2.0",
                "weir_grpc_calls_total{service=\"\",method=\"(other)\",code=\"UNIMPLEMENTED\"} 1.0");
    }

    @Test
    void readingTwiceCountsNothingTwice() {
        TrafficRecorder loop = telemetry.forLoop(0);
        RoutePlan orders = SampleExchange.route(0, "orders");
        loop.exchangeEnded(new SampleExchange().on(orders));
        telemetry.metricsText(false);
        assertShows("weir_requests_total{status=\"2xx\",route=\"orders\"} 1.0");
        loop.exchangeEnded(new SampleExchange().on(orders));
        assertShows("weir_requests_total{status=\"2xx\",route=\"orders\"} 2.0");
    }

    @Test
    void aRevisionThatGivesIdsAnewDoesNotMixRoutes() {
        TrafficRecorder loop = telemetry.forLoop(0);
        RoutePlan oldOrders = SampleExchange.route(0, "orders");
        RoutePlan newItems = SampleExchange.route(0, "items");
        RoutePlan newOrders = SampleExchange.route(500, "orders");
        for (RoutePlan plan : List.of(oldOrders, newItems, oldOrders, newOrders, newItems)) {
            loop.exchangeEnded(new SampleExchange().on(plan));
        }
        assertShows(
                "weir_requests_total{status=\"2xx\",route=\"orders\"} 3.0",
                "weir_requests_total{status=\"2xx\",route=\"items\"} 2.0");
    }

    @Test
    void endpointsAreCountedByWhatTheyAnsweredAndHowFast() {
        TrafficRecorder loop = telemetry.forLoop(0);
        for (int i = 0; i < 100; i++) {
            statuses.of("others", "h:" + i);
        }
        var endpoint = SampleExchange.endpoint(statuses, "shop", "10.0.0.1:80");
        loop.exchangeEnded(new SampleExchange().at(endpoint));
        loop.exchangeEnded(new SampleExchange().at(endpoint).answered(502, "bad-gateway"));
        assertShows(
                "weir_upstream_responses_total{status=\"2xx\",upstream=\"shop\",endpoint=\"10.0.0.1:80\"} 1.0",
                "weir_upstream_failures_total{upstream=\"shop\",endpoint=\"10.0.0.1:80\"} 1.0",
                "weir_upstream_latency_seconds_bucket{le=\"0.001\",upstream=\"shop\",endpoint=\"10.0.0.1:80\"} 0.0",
                "weir_upstream_latency_seconds_count{upstream=\"shop\",endpoint=\"10.0.0.1:80\"} 1.0");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "revalidated, 200, 304, , last, , 3xx, false",
        "stale after an error, 200, 500, , last, , 5xx, false",
        "stale without a response, 200, 0, , none, , , true",
        "stale after a retry without a response, 200, 503, , earlier, , , true",
        "WebSocket after a retry, 101, 503, , last, , 1xx, false",
        "cut off, 200, 200, , last, UPSTREAM_CLOSED, 2xx, true",
        "body timed out, 200, 200, , last, UPSTREAM_TIMEOUT, 2xx, true",
        "client left during the body, 200, 200, , last, CLIENT_CLOSED, 2xx, false",
        "client left during a retry, 0, 503, , earlier, CLIENT_CLOSED, , false",
        "upload too large, 413, 0, body-too-large, none, , , false",
        "mirror unreachable, 0, 0, connect-failed, none, , , true"
    })
    void endpointsAreCountedByTheirOwnOutcome(
            String event,
            int status,
            int backendStatus,
            @Nullable String problem,
            String attemptOfHead,
            ExchangeRecord.@Nullable Reset reset,
            @Nullable String response,
            boolean failure) {
        SampleExchange exchange = new SampleExchange()
                .at(SampleExchange.endpoint(statuses, "shop", "h:1"))
                .answered(status, problem);
        exchange.backendStatus = backendStatus;
        exchange.reset = reset;
        if (!attemptOfHead.equals("last")) {
            exchange.upstreamHeadNanos = attemptOfHead.equals("none") ? 0 : exchange.upstreamStartNanos - 1;
        }
        telemetry.forLoop(0).exchangeEnded(exchange);

        String text = telemetry.metricsText(false);
        if (response == null) {
            assertThat(text).doesNotContain("weir_upstream_responses_total", "weir_upstream_latency_seconds");
        } else {
            assertThat(text).contains("weir_upstream_responses_total{status=\"" + response + "\"");
        }
        assertThat(text.contains("weir_upstream_failures_total{")).as(event).isEqualTo(failure);
    }

    @Test
    void aBackgroundRequestCountsOnlyForItsEndpoint() {
        var endpoint = SampleExchange.endpoint(statuses, "shop", "h:1");
        telemetry
                .forLoop(0)
                .backgroundEnded(endpoint, new SampleExchange().at(endpoint).answered(500, null));

        assertThat(telemetry.metricsText(false))
                .contains("weir_upstream_responses_total{status=\"5xx\"")
                .doesNotContain("weir_requests_total{");
    }

    @Test
    void cacheMissesDoNotFallWhenARevalidationSucceeds() {
        List<Caches.Stats> stats = new ArrayList<>(List.of(cacheStats(5, 0)));
        telemetry.watchCaches(() -> stats);
        String misses = "weir_cache_requests_total{outcome=\"miss\",policy=\"assets\"} ";
        assertShows(misses + "5.0");
        stats.set(0, cacheStats(5, 1));
        assertShows(misses + "5.0");
        stats.set(0, cacheStats(7, 1));
        assertShows(misses + "6.0");
        stats.set(0, cacheStats(1, 0)); // a new cache of the same name
        assertShows(misses + "1.0");
    }

    private static Caches.Stats cacheStats(long misses, long revalidated) {
        Caches.Removed removed = new Caches.Removed(0, 0, 0, 0, 0);
        return new Caches.Stats(
                "assets", 0, 0, 0, 0, 0, misses, revalidated, 0, 0, 0, 0, removed, 0, 0, 0, 0, Caches.Disk.NONE);
    }

    @Test
    void namesBeyondTheBoundShareOneSeries() {
        TrafficRecorder loop = telemetry.forLoop(0);
        for (int i = 0; i < 2_010; i++) {
            loop.exchangeEnded(new SampleExchange().on(SampleExchange.route(i, "r" + i)));
        }
        assertShows(
                "weir_requests_total{status=\"2xx\",route=\"r1999\"} 1.0",
                "weir_requests_total{status=\"2xx\",route=\"(other)\"} 10.0");
        assertThat(telemetry.metricsText(false)).doesNotContain("r2000");
    }

    @Test
    void consumersOfTheDocumentAreCountedByNameAndAllOthersTogether() {
        TrafficRecorder first = telemetry.forLoop(0);
        TrafficRecorder second = telemetry.forLoop(1);
        first.exchangeEnded(new SampleExchange().of(ConsumerPlan.declared("acme", Set.of(), "gold")));
        second.exchangeEnded(new SampleExchange()
                .of(ConsumerPlan.declared("acme", Set.of(), "gold"))
                .answered(429, "rate-limited"));
        first.exchangeEnded(new SampleExchange().of(new ConsumerPlan("alice", Set.of(), new byte[0])));
        first.exchangeEnded(new SampleExchange().of(new ConsumerPlan("bob", Set.of(), new byte[0])));
        first.exchangeEnded(new SampleExchange());
        assertShows(
                "weir_consumer_requests_total{consumer=\"acme\",status=\"2xx\"} 1.0",
                "weir_consumer_requests_total{consumer=\"acme\",status=\"4xx\"} 1.0",
                "weir_consumer_requests_total{consumer=\"(undeclared)\",status=\"2xx\"} 2.0",
                "weir_consumer_request_body_bytes_total{consumer=\"acme\"} 20.0");
        assertThat(telemetry.metricsText(false)).doesNotContain("alice").doesNotContain("bob");
    }

    @Test
    void connectionsAreThoseOpenedAndNotClosed() {
        TrafficRecorder loop = telemetry.forLoop(0);
        loop.connectionOpened();
        loop.connectionOpened();
        telemetry.metricsText(false);
        loop.connectionClosed();
        assertShows("weir_connections 1.0", "weir_connections_opened_total 2.0");
    }

    @Test
    void connectionsAndStreamsOfHttp2AreCountedBeside() {
        TrafficRecorder loop = telemetry.forLoop(0);
        loop.http2Connection(true);
        loop.http2Stream(true);
        loop.http2Stream(true);
        loop.http2Stream(true);
        telemetry.metricsText(false);
        loop.http2Stream(false);
        assertShows(
                "weir_http2_connections 1.0",
                "weir_http2_connections_opened_total 1.0",
                "weir_http2_streams 2.0",
                "weir_http2_streams_opened_total 3.0");
        loop.http2Connection(false);
        assertShows("weir_http2_connections 0.0");
    }

    @Test
    void connectionsThatWereNotTakenOnAreCountedByTheirLimit() {
        TrafficRecorder loop = telemetry.forLoop(0);
        loop.connectionRefused("public", ConnectionRefusal.CONNECTIONS_PER_ADDRESS);
        loop.connectionRefused("public", ConnectionRefusal.CONNECTIONS_PER_ADDRESS);
        loop.connectionRefused("public", ConnectionRefusal.NEW_CONNECTIONS_PER_ADDRESS);
        assertShows(
                "weir_connections_refused_total{listener=\"public\",limit=\"connections-per-address\"} 2.0",
                "weir_connections_refused_total{listener=\"public\",limit=\"new-connections-per-address\"} 1.0");
    }

    @Test
    void clusterDocumentAndEndpointsAreShownAsTheyAreNow() {
        SampleNode node = new SampleNode();
        telemetry.watch(node, node, node);
        assertShows(
                "weir_cluster_members{status=\"up\",reachable=\"true\"} 2.0",
                "weir_cluster_members{status=\"up\",reachable=\"false\"} 1.0",
                "weir_config_revision 12.0",
                "weir_config_ready 1.0",
                "weir_endpoint_usable{upstream=\"orders\",endpoint=\"10.0.0.1:80\"} 1.0",
                "weir_endpoint_in_flight{upstream=\"orders\",endpoint=\"10.0.0.1:80\"} 3.0");
        node.endpoints = List.of();
        node.members = node.members.subList(0, 2);
        assertThat(telemetry.metricsText(false)).doesNotContain("10.0.0.1:80").doesNotContain("reachable=\"false\"");
    }

    @Test
    void connectionsOfTcpListenersAreCountedWhileTheyLastAndByTheirEnds() {
        TrafficRecorder loop = telemetry.forLoop(0);
        TcpMeter first = loop.tcpBegun("raw", "orders");
        TcpMeter second = loop.tcpBegun("raw", "orders");
        first.in(10);
        second.out(20);
        assertShows(
                "weir_tcp_connections{listener=\"raw\",upstream=\"orders\"} 2.0",
                "weir_tcp_in_bytes_total{listener=\"raw\",upstream=\"orders\"} 10.0",
                "weir_tcp_out_bytes_total{listener=\"raw\",upstream=\"orders\"} 20.0");
        first.closed();
        loop.tcpEnded(new SampleTcp(TcpCloseReason.CLOSED, 0));
        second.closed();
        loop.tcpEnded(new SampleTcp(TcpCloseReason.CONNECT_FAILED, 2));
        assertShows(
                "weir_tcp_connections{listener=\"raw\",upstream=\"orders\"} 0.0",
                "weir_tcp_connections_ended_total{listener=\"raw\",upstream=\"orders\",end=\"closed\"} 1.0",
                "weir_tcp_connections_ended_total{listener=\"raw\",upstream=\"orders\",end=\"connect-failed\"} 1.0",
                "weir_tcp_retries_total{listener=\"raw\",upstream=\"orders\"} 2.0",
                "weir_upstream_failures_total{upstream=\"orders\",endpoint=\"10.0.0.1:80\"} 1.0");
    }

    @Test
    void connectionsToEndpointsAreCountedWhileTheyAreOpen() {
        TrafficRecorder loop = telemetry.forLoop(0);
        var endpoint = SampleExchange.endpoint(statuses, "orders", "10.0.0.1:80");
        loop.upstreamConnection(endpoint, true);
        loop.upstreamConnection(endpoint, true);
        assertShows("weir_upstream_connections{upstream=\"orders\",endpoint=\"10.0.0.1:80\"} 2.0");
        loop.upstreamConnection(endpoint, false);
        assertShows("weir_upstream_connections{upstream=\"orders\",endpoint=\"10.0.0.1:80\"} 1.0");
    }

    @Test
    void othersMayAddTheirOwn() {
        AtomicLong grants = new AtomicLong(5);
        telemetry.counter("weir.limit.grants", "Leases granted", grants::get);
        telemetry.gauge("weir.limit.leases", "Leases held", () -> 3);
        assertShows("weir_limit_grants_total 5.0", "weir_limit_leases 3.0");
        grants.set(7);
        assertShows("weir_limit_grants_total 7.0");
    }

    @Test
    void twoNodesInOneProcessDoNotAddUp() {
        telemetry.forLoop(0).exchangeEnded(new SampleExchange());
        assertThat(Telemetry.start(SampleNode.OFF).metricsText(false)).doesNotContain("weir_requests_total");
    }

    private void assertShows(String... lines) {
        assertThat(telemetry.metricsText(false).lines()).contains(lines);
    }

    @Test
    void consumerNamesAreEscapedInLabels() {
        telemetry
                .forLoop(0)
                .exchangeEnded(new SampleExchange().of(ConsumerPlan.declared("Zoë \"Z\" a\\b", Set.of(), "")));
        assertShows("weir_consumer_requests_total{consumer=\"Zoë \\\"Z\\\" a\\\\b\",status=\"2xx\"} 1.0");
    }
}
