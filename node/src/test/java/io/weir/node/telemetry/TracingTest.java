package io.weir.node.telemetry;

import static io.weir.node.telemetry.TestCollector.map;
import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.opentelemetry.proto.trace.v1.Span;
import io.opentelemetry.proto.trace.v1.Status.StatusCode;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.state.TrafficRecorder;
import io.weir.node.support.NodeClock;
import io.weir.node.support.PeriodicWork;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** From a client through the gateway to backends and a collector. */
@Tag("wire")
class TracingTest {
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String PARENT = "traceparent: 00-" + TRACE + "-00f067aa0ba902b7-0";
    private static final String DOCUMENT = """
            weir: 1
            listeners:
              - { name: public, address: "127.0.0.1:0" }
              - { name: inner, address: "127.0.0.2:0", trusted: [127.0.0.0/8] }
            consumers: [{ name: acme, api-keys: [{ sha256: 85dbe15d75ef9308c7ae0f33c7a324cc6f4bf519a2ed2f3027bd33c140a4f9aa }] }]
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: few, rate-limit: { key: address, rate: 1/s } }
            upstreams:
              - { name: both, endpoints: ["%1$s", "%2$s"], balance: first, retry: { on: [503, connect-failure] } }
              - { name: good, endpoints: ["%2$s"] }
            routes:
              - { name: orders, match: { path: "/orders/{id}" }, policies: [keys, few], to: both }
              - { name: plain, match: { path: /plain/** }, to: good }
              - { name: outside, match: { path: /outside }, request-headers: { remove: [traceparent] }, to: good }
              - { name: broken, match: { path: /broken }, respond: { status: 500 } }
            """;

    private final TestBackend failing = TestBackend.answering(_ -> "HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n");
    private final TestBackend good =
            TestBackend.answering(request -> request.target().equals("/plain/cut")
                    ? "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nx"
                    : TestBackend.ok("ok"));
    private final TestCollector collector = new TestCollector();
    private final Map<String, String> environment = new HashMap<>(Map.of(
            "OTEL_EXPORTER_OTLP_ENDPOINT",
            collector.url("http"),
            "OTEL_BSP_SCHEDULE_DELAY",
            "10",
            "OTEL_METRICS_EXPORTER",
            "none",
            "WEIR_TRACING_SLOWER_THAN",
            "0s"));
    private final Deque<AutoCloseable> open = new ArrayDeque<>(List.of(failing, good, collector));

    private record Node(Telemetry telemetry, TestGateway gateway) {
        WireMessage get(String listener, String path, String headers) {
            try (WireClient client = new WireClient(gateway.address(listener))) {
                WireMessage response = client.get(path, headers);
                gateway.awaitLoops();
                return response;
            }
        }
    }

    TracingTest() throws IOException {}

    private NodeSettings settings(String... sets) throws Exception {
        return NodeSettingsReader.read(
                new NodeSettingsReader.SettingSources(Optional.empty(), List.of(sets), environment, "box"));
    }

    private Node start(String... sets) throws Exception {
        Telemetry telemetry = Telemetry.start(settings(sets), "1.2.3", new TestClock(), new PeriodicWork());
        open.push(telemetry);
        TestGateway gateway = TestGateway.reporting(
                telemetry,
                FakePorts.NO_LIMITS,
                DOCUMENT.replace("%1$s", failing.address()).replace("%2$s", good.address()));
        open.push(gateway);
        return new Node(telemetry, gateway);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
    }

    private List<Span> spans(int count) {
        Await.until(() -> "spans: " + collector.spans(), () -> collector.spans().size() >= count);
        return collector.spans();
    }

    private static String hex(ByteString id) {
        return HexFormat.of().formatHex(id.toByteArray());
    }

    @Test
    void anIpv6HostIsAnAddressWithoutBrackets() throws Exception {
        try (WireClient client = new WireClient(start().gateway().address("public"))) {
            client.send("GET /broken HTTP/1.1\r\nHost: [::1]:8443\r\n\r\n").answer();
        }

        assertThat(map(spans(1).getFirst().getAttributesList()))
                .containsEntry("server.address", "::1")
                .containsEntry("server.port", "8443");
    }

    @ParameterizedTest
    @CsvSource({"http/protobuf, none", "http/protobuf, gzip", "grpc, none", "grpc, gzip"})
    void oneTraceShowsBothAttemptsWithItsLogLineAndMetrics(String protocol, String compression) throws Exception {
        environment.putAll(Map.of(
                "OTEL_EXPORTER_OTLP_ENDPOINT",
                collector.url(protocol),
                "OTEL_EXPORTER_OTLP_PROTOCOL",
                protocol,
                "OTEL_EXPORTER_OTLP_COMPRESSION",
                compression,
                "OTEL_EXPORTER_OTLP_HEADERS",
                "x-key=a%20b+c=",
                "OTEL_SERVICE_NAME",
                "edge",
                "OTEL_RESOURCE_ATTRIBUTES",
                "team=a%2Cb,service.name=other",
                "OTEL_LOGS_EXPORTER",
                "otlp",
                "OTEL_METRICS_EXPORTER",
                "otlp",
                "OTEL_METRIC_EXPORT_INTERVAL",
                "100"));

        start().get(
                        "public",
                        "/orders/7?token=secret",
                        PARENT + "1\r\ntracestate: a=1,b=2\r\nbaggage: k=v\r\nX-Key: secret-key\r\n");

        List<Span> spans = spans(3);
        assertThat(spans).extracting(span -> hex(span.getTraceId())).containsExactly(TRACE, TRACE, TRACE);
        assertThat(spans)
                .extracting(span -> span.getKind() + " " + span.getName())
                .containsExactly("SPAN_KIND_SERVER GET /orders/{id}", "SPAN_KIND_CLIENT GET", "SPAN_KIND_CLIENT GET");
        Span server = spans.get(0);
        Span first = spans.get(1);
        Span second = spans.get(2);
        assertThat(hex(server.getParentSpanId())).isEqualTo("00f067aa0ba902b7");
        assertThat(server.getTraceState()).isEqualTo("a=1,b=2");
        assertThat(server.getEventsList())
                .extracting(Span.Event::getName)
                .containsExactly("authenticate", "limit", "decide");
        assertThat(map(server.getAttributesList()))
                .containsAllEntriesOf(Map.of(
                        "http.route",
                        "/orders/{id}",
                        "url.path",
                        "/orders/7",
                        "http.response.status_code",
                        "200",
                        "weir.consumer",
                        "acme"));
        assertThat(List.of(first.getParentSpanId(), second.getParentSpanId())).containsOnly(server.getSpanId());
        assertThat(spans)
                .filteredOn(span -> span.getStatus().getCode() == StatusCode.STATUS_CODE_ERROR)
                .containsExactly(first);
        assertThat(map(first.getAttributesList())).containsEntry("error.type", "503");
        assertThat(map(second.getAttributesList()))
                .containsEntry("http.request.resend_count", "1")
                .containsEntry("url.full", "http://" + good.address() + "/orders/7");
        assertThat(second.getEventsList()).extracting(Span.Event::getName).containsExactly("connect", "first-byte");
        assertThat(List.of(
                        server.getStartTimeUnixNano(),
                        first.getStartTimeUnixNano(),
                        first.getEndTimeUnixNano(),
                        second.getStartTimeUnixNano(),
                        second.getEndTimeUnixNano(),
                        server.getEndTimeUnixNano()))
                .isSorted();
        assertThat(failing.request().values("traceparent"))
                .containsExactly("00-" + TRACE + "-" + hex(first.getSpanId()) + "-01");
        assertThat(good.request().values("traceparent"))
                .containsExactly("00-" + TRACE + "-" + hex(second.getSpanId()) + "-01");
        assertThat(good.request().fields()).contains("tracestate: a=1,b=2", "baggage: k=v");
        assertThat(collector.resource())
                .isEqualTo(Map.of(
                        "service.name",
                        "edge",
                        "service.version",
                        "1.2.3",
                        "service.instance.id",
                        "box",
                        "team",
                        "a,b"));

        Await.until(
                () -> "no log line or metrics",
                () -> !collector.logs().isEmpty()
                        && collector.metric("weir.request.duration").isPresent()
                        && collector.metric("weir.retries").isPresent());
        var line = collector.logs().get(0);
        assertThat(List.of(line.getTraceId(), line.getSpanId()))
                .containsExactly(server.getTraceId(), server.getSpanId());
        assertThat(line.getBody().getStringValue()).contains("\"traceId\":\"" + TRACE + "\"");
        assertThat(map(line.getAttributesList())).containsEntry("retries", "1");
        assertThat(collector
                        .metric("weir.retries")
                        .orElseThrow()
                        .getSum()
                        .getDataPoints(0)
                        .getAsDouble())
                .isEqualTo(1);
        var duration = collector
                .metric("weir.request.duration")
                .orElseThrow()
                .getHistogram()
                .getDataPoints(0);
        assertThat(map(duration.getAttributesList())).isEqualTo(Map.of("route", "orders"));
        assertThat(duration.getSum() * 1e9 / (double) (server.getEndTimeUnixNano() - server.getStartTimeUnixNano()))
                .isBetween(0.9, 1.1);
        assertThat(collector.keys).containsOnly("a b+c=");
        assertThat(spans + " " + line).doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource({
        "inner, 1, parentbased_always_off, true",
        "inner, 0, parentbased_always_on, false",
        "public, 1, parentbased_always_off, false",
        "public, 0, parentbased_always_on, true",
        "inner, 1, always_off, false"
    })
    void onlyTrustedClientsDecideAndErrorsAreAlwaysExported(String listener, int flag, String sampler, boolean sampled)
            throws Exception {
        Node node = start("weir.tracing.sampler=" + sampler);
        node.get(listener, "/plain/a", PARENT + flag + "\r\n");
        node.get(listener, "/broken", PARENT + flag + "\r\n");

        assertThat(good.request().field("traceparent").orElseThrow())
                .contains(TRACE)
                .endsWith(sampled ? "-01" : "-00");
        assertThat(spans(sampled ? 3 : 1).get(sampled ? 2 : 0).getName()).isEqualTo("GET /broken");
    }

    @Test
    void exportsARefusedConnectionThatARetryHid() throws Exception {
        Node node = start("weir.tracing.sample=0");
        failing.stopListening();
        assertThat(node.get("public", "/orders/1", "X-Key: secret-key\r\n").status())
                .isEqualTo(200);
        assertThat(map(spans(3).get(1).getAttributesList())).containsEntry("error.type", "connect-failed");
    }

    @Test
    void exportsAResponseThatWasCutOff() throws Exception {
        try (WireClient client = start("weir.tracing.sample=0").gateway.client()) {
            client.send("GET /plain/cut HTTP/1.1\r\nHost: h\r\n\r\n").head();
            good.close();
            assertThat(spans(2))
                    .extracting(span -> map(span.getAttributesList()).get("error.type"))
                    .containsOnly("response-aborted");
        }
    }

    @Test
    void aRouteMayHaveItsOwnRatioAndWithholdTheHeader() throws Exception {
        Node node = start("weir.tracing.sample=0", "weir.tracing.sample-routes=outside=100%");
        node.get("public", "/nothing", "");
        node.get("public", "/outside", PARENT + "1\r\n");
        assertThat(spans(2).getFirst().getName()).isEqualTo("GET /outside");
        assertThat(good.request().values("traceparent")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", PARENT + "x\r\n", PARENT + "1\r\n" + PARENT + "1\r\n"})
    void startsATraceWithoutOneValidParent(String header) throws Exception {
        start().get("inner", "/plain/a", header + "tracestate: a=1\r\n");
        Span server = spans(2).getFirst();
        assertThat(hex(server.getParentSpanId())).isEmpty();
        assertThat(good.request().values("traceparent").toString())
                .contains(hex(server.getTraceId()))
                .doesNotContain(TRACE);
        assertThat(good.request().values("tracestate")).isEmpty();
    }

    @Test
    void problemsAndExemplarsNameTheTrace() throws Exception {
        Node node = start();
        assertThat(node.get("public", "/orders/1", PARENT + "1\r\n").body()).contains("\"traceId\":\"" + TRACE + "\"");
        assertThat(node.get("public", "/", "no header\r\n").body())
                .contains("\"traceId\":\"" + hex(spans(2).get(1).getTraceId()));

        assertThat(node.telemetry.metricsText(true))
                .containsPattern("weir_request_duration_seconds_bucket\\{.*orders.* # \\{trace_id=\"" + TRACE)
                .contains("# TYPE weir_requests counter")
                .endsWith("# EOF\n");
        assertThat(node.telemetry.metricsText(false)).doesNotContain(TRACE, "# EOF");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http/protobuf", "grpc"})
    void retriesAnUnavailableCollector(String protocol) throws Exception {
        collector.unavailable.set(1);
        start("weir.otlp.protocol=" + protocol, "weir.otlp.endpoint=" + collector.url(protocol))
                .get("public", "/broken", "");
        assertThat(spans(1)).hasSize(1);
        assertThat(collector.keys).hasSize(2);
    }

    @Test
    void dropsTracesWhileTheCollectorDoesNotRespond() throws Exception {
        try (TestBackend silent = TestBackend.playing(TestBackend.Connection::waitForTheEnd)) {
            Node node =
                    start("weir.otlp.endpoint=http://" + silent.address(), "weir.otlp.queue=2", "weir.otlp.timeout=1h");
            for (int i = 0; i < 20; i++) {
                assertThat(node.get("public", "/plain/a", "").status()).isEqualTo(200);
            }
            assertThat(node.telemetry.metricsText(false)).containsPattern("weir_traces_dropped_total 1[678]\\.0");
        }
    }

    @Test
    void changesNothingWhileOff() throws Exception {
        environment.clear();
        Node node = start();
        node.get("public", "/plain/a", PARENT + "1\r\n");
        assertThat(good.request().fields()).contains(PARENT + "1");
        assertThat(node.get("public", "/", PARENT + "1\r\n").body()).doesNotContain("traceId");
        assertThat(node.telemetry.metricsText(true)).doesNotContain("# EOF");
    }

    @Test
    void loadsNothingOfOpenTelemetryWhileOff() throws Exception {
        environment.clear();
        URL[] classes = {Telemetry.class.getProtectionDomain().getCodeSource().getLocation()};
        List<String> loaded = new CopyOnWriteArrayList<>();
        try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader()) {
                    @Override
                    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                        loaded.add(name);
                        return name.startsWith("io.weir.node.telemetry.") && findLoadedClass(name) == null
                                ? findClass(name)
                                : super.loadClass(name, resolve);
                    }
                };
                AutoCloseable telemetry = (AutoCloseable) loader.loadClass(Telemetry.class.getName())
                        .getMethod("start", NodeSettings.class, String.class, NodeClock.class, PeriodicWork.class)
                        .invoke(null, settings(), "1", new TestClock(), new PeriodicWork())) {
            ((TrafficRecorder.Factory) telemetry).forLoop(0).exchangeEnded(new SampleExchange());
            telemetry.getClass().getMethod("metricsText", boolean.class).invoke(telemetry, false);
        }
        assertThat(loaded)
                .anyMatch(name -> name.startsWith("kamon."))
                .noneMatch(name -> name.contains("opentelemetry"));
    }

    @Test
    void aCallForARequestIsPartOfItsTrace() throws Exception {
        Telemetry telemetry = Telemetry.start(settings(), "1.2.3", new TestClock(), new PeriodicWork());
        open.push(telemetry);
        TestBackend decider = TestBackend.saying("yes");
        open.push(decider);
        TestGateway gateway = TestGateway.reporting(
                telemetry,
                FakePorts.NO_LIMITS,
                AuthFakes.asking(new OutboundCalls(new TestClock()), _ -> new byte[0], Revocations.NONE, Runnable::run),
                """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:0" }]
                policies:
                  - { name: id, request-id: { header: X-Correlation-Id } }
                  - name: in
                    authenticate: { any-of: [{ forward-auth: { url: "http://%s/check?key=secret", copy-request-headers: [TraceState], timeout: 1m } }] }
                upstreams: [{ name: good, endpoints: ["%s"] }]
                routes: [{ name: all, match: { path: /** }, policies: [id, in], to: good }]
                """.formatted(decider.address(), good.address()));
        open.push(gateway);
        new Node(telemetry, gateway).get("public", "/", "tracestate: other=1\r\n");

        List<Span> spans = spans(3);
        Span call = spans.get(1);
        assertThat(call.getParentSpanId()).isEqualTo(spans.get(0).getSpanId());
        assertThat(map(call.getAttributesList()))
                .containsEntry("url.full", "http://" + decider.address() + "/check")
                .containsEntry("http.response.status_code", "200");
        assertThat(decider.request().field("traceparent"))
                .contains("00-" + hex(spans.get(2).getTraceId()) + "-" + hex(call.getSpanId()) + "-01");
        assertThat(decider.request().field("tracestate")).isEmpty();
        assertThat(decider.request().field("X-Correlation-Id"))
                .isPresent()
                .isEqualTo(good.request().field("X-Correlation-Id"));
    }

    @Test
    @NeedsFeature(MODELS)
    void aRequestForAModelHasItsTokensAndItsCost() throws Exception {
        Telemetry telemetry = Telemetry.start(settings(), "1.2.3", new TestClock(), new PeriodicWork());
        open.push(telemetry);
        TestBackend provider =
                TestBackend.saying("{\"model\":\"m-1\",\"usage\":{\"prompt_tokens\":20,\"completion_tokens\":5}}");
        open.push(provider);
        TestGateway gateway = TestGateway.reporting(
                telemetry,
                FakePorts.NO_LIMITS,
                AuthFakes.asking(new OutboundCalls(new TestClock()), _ -> new byte[0], Revocations.NONE, Runnable::run),
                """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:0" }]
                policies: [{ name: b, budget: { key: all, balance: 100, prices: { m: { input: 1000, output: 2000 } } } }]
                upstreams: [{ name: provider, endpoints: ["%s"] }]
                routes: [{ name: all, policies: [b], to: provider }]
                """.formatted(provider.address()));
        open.push(gateway);
        try (WireClient client = gateway.client()) {
            client.send("POST /v1/chat/completions HTTP/1.1\r\nHost: a\r\nContent-Length: 13\r\n\r\n{\"model\":\"m\"}")
                    .answer();
        }

        Span server = spans(2).getFirst();
        assertThat(map(server.getAttributesList()))
                .containsEntry("gen_ai.operation.name", "chat")
                .containsEntry("gen_ai.request.model", "m")
                .containsEntry("gen_ai.response.model", "m-1")
                .containsEntry("gen_ai.usage.input_tokens", "20")
                .containsEntry("gen_ai.usage.output_tokens", "5");
        assertThat(server.getAttributesList())
                .filteredOn(attribute -> attribute.getKey().equals("weir.cost"))
                .map(attribute -> attribute.getValue().getDoubleValue())
                .containsExactly(0.03);
    }
}
