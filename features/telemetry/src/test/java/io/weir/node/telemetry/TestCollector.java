package io.weir.node.telemetry;

import com.google.protobuf.Parser;
import com.sun.net.httpserver.HttpServer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.trace.v1.Span;
import io.weir.node.testkit.CallBackend;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** An OTLP receiver for HTTP and gRPC. It decodes with OpenTelemetry's own protobuf classes. */
final class TestCollector implements AutoCloseable {
    final List<String> keys = new CopyOnWriteArrayList<>();

    /** The number of requests that get a retryable error first. */
    final AtomicInteger unavailable = new AtomicInteger();

    private final List<Map.Entry<String, byte[]>> received = new CopyOnWriteArrayList<>();
    private final HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private final Server grpc;

    TestCollector() throws IOException {
        http.createContext("/v1/", exchange -> {
            boolean gzip = "gzip".equals(exchange.getRequestHeaders().getFirst("Content-Encoding"));
            byte[] body =
                    (gzip ? new GZIPInputStream(exchange.getRequestBody()) : exchange.getRequestBody()).readAllBytes();
            keys.add(String.valueOf(exchange.getRequestHeaders().getFirst("x-key")));
            exchange.sendResponseHeaders(
                    accepts(exchange.getRequestURI().getPath().substring(4), body) ? 200 : 503, -1);
            exchange.close();
        });
        http.start();
        grpc = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(service("traces", "trace.v1.TraceService"))
                .addService(service("metrics", "metrics.v1.MetricsService"))
                .addService(service("logs", "logs.v1.LogsService"))
                .build()
                .start();
    }

    private boolean accepts(String signal, byte[] body) {
        return unavailable.getAndDecrement() <= 0 && received.add(Map.entry(signal, body));
    }

    private ServerServiceDefinition service(String signal, String name) {
        String service = "opentelemetry.proto.collector." + name;
        var method = MethodDescriptor.newBuilder(new CallBackend.Bytes(), new CallBackend.Bytes())
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(service + "/Export")
                .build();
        var handler = ServerCalls.<byte[], byte[]>asyncUnaryCall((body, reply) -> {
            if (accepts(signal, body)) {
                reply.onNext(new byte[0]);
                reply.onCompleted();
            } else {
                reply.onError(Status.UNAVAILABLE.asException());
            }
        });
        return ServerServiceDefinition.builder(service)
                .addMethod(method, (call, headers) -> {
                    keys.add(String.valueOf(headers.get(Metadata.Key.of("x-key", Metadata.ASCII_STRING_MARSHALLER))));
                    return handler.startCall(call, headers);
                })
                .build();
    }

    String url(String protocol) {
        return "http://127.0.0.1:"
                + (protocol.equals("grpc") ? grpc.getPort() : http.getAddress().getPort());
    }

    private <T> Stream<T> decoded(String signal, Parser<T> parser) {
        return received.stream()
                .filter(request -> request.getKey().equals(signal))
                .map(request -> {
                    try {
                        return parser.parseFrom(request.getValue());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    Map<String, String> resource() {
        return map(decoded("traces", ExportTraceServiceRequest.parser())
                .toList()
                .getFirst()
                .getResourceSpans(0)
                .getResource()
                .getAttributesList());
    }

    List<Span> spans() {
        return decoded("traces", ExportTraceServiceRequest.parser())
                .flatMap(request -> request.getResourceSpans(0).getScopeSpans(0).getSpansList().stream())
                .toList();
    }

    List<LogRecord> logs() {
        return decoded("logs", ExportLogsServiceRequest.parser())
                .flatMap(request -> request.getResourceLogs(0).getScopeLogs(0).getLogRecordsList().stream())
                .toList();
    }

    Optional<Metric> metric(String name) {
        return decoded("metrics", ExportMetricsServiceRequest.parser())
                .flatMap(request -> request.getResourceMetrics(0).getScopeMetrics(0).getMetricsList().stream())
                .filter(metric -> metric.getName().equals(name))
                .findFirst();
    }

    static Map<String, String> map(List<KeyValue> attributes) {
        return attributes.stream()
                .collect(Collectors.toMap(
                        KeyValue::getKey,
                        one -> one.getValue().hasIntValue()
                                ? Long.toString(one.getValue().getIntValue())
                                : one.getValue().getStringValue()));
    }

    @Override
    public void close() {
        http.stop(0);
        grpc.shutdownNow();
    }
}
