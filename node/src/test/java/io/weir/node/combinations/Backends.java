package io.weir.node.combinations;

import com.google.rpc.Status;
import io.envoyproxy.envoy.config.core.v3.HeaderValue;
import io.envoyproxy.envoy.config.core.v3.HeaderValueOption;
import io.envoyproxy.envoy.service.auth.v3.AttributeContext;
import io.envoyproxy.envoy.service.auth.v3.CheckRequest;
import io.envoyproxy.envoy.service.auth.v3.CheckResponse;
import io.envoyproxy.envoy.service.auth.v3.OkHttpResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireMessage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The servers behind the gateway: backends that note each request, and a server for external authorization. */
final class Backends implements AutoCloseable {
    /** Clients number their requests in this header. */
    static final String MARK = "X-Mark";

    /** Names the person at the keyboard. The gateway knows nothing of it; the authorization server takes it as a login. */
    static final String LOGIN = "X-Login";

    /** In responses: what the gateway told the backend about the caller. */
    static final String MADE_FOR = "X-Made-For";

    static final Map<String, String> TEAMS =
            Map.of("ann", "red", "bob", "blue", "ben", "blue", "cy", "grey", "customer", "white");

    private final Map<String, TestBackend> byName = new LinkedHashMap<>();
    private final Map<String, Queue<Received>> byMark = new ConcurrentHashMap<>();
    private final Server authorization;

    record Received(String upstream, WireMessage request) {}

    Backends() throws IOException {
        for (String name : List.of("app", "keyed", "failing", "spare", "mirror")) {
            byName.put(name, TestBackend.answering(request -> respond(name, request)));
        }
        String service = "envoy.service.auth.v3.Authorization";
        MethodDescriptor.Marshaller<byte[]> bytes = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(byte[] value) {
                return new ByteArrayInputStream(value);
            }

            @Override
            public byte[] parse(InputStream stream) {
                try {
                    return stream.readAllBytes();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
        authorization = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .directExecutor()
                .addService(ServerServiceDefinition.builder(service)
                        .addMethod(
                                MethodDescriptor.newBuilder(bytes, bytes)
                                        .setType(MethodDescriptor.MethodType.UNARY)
                                        .setFullMethodName(service + "/Check")
                                        .build(),
                                ServerCalls.asyncUnaryCall((request, call) -> {
                                    call.onNext(check(request).toByteArray());
                                    call.onCompleted();
                                }))
                        .build())
                .build()
                .start();
    }

    /** Sets the team of the login, and denies a JSON body that names the user admin. */
    private static CheckResponse check(byte[] message) {
        AttributeContext.HttpRequest http;
        try {
            http = CheckRequest.parseFrom(message).getAttributes().getRequest().getHttp();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String team = TEAMS.get(http.getHeadersOrDefault(LOGIN.toLowerCase(Locale.ROOT), ""));
        if (team == null || http.getBody().contains("\"user\":\"admin\"")) {
            return CheckResponse.newBuilder()
                    .setStatus(Status.newBuilder().setCode(7))
                    .build();
        }
        return CheckResponse.newBuilder()
                .setOkResponse(OkHttpResponse.newBuilder()
                        .addHeaders(HeaderValueOption.newBuilder()
                                .setHeader(HeaderValue.newBuilder()
                                        .setKey("X-Team")
                                        .setValue(team))))
                .build();
    }

    /** A response to {@code ?shared} depends only on the team, and may be shared. Others are for the person, if the gateway names a consumer. */
    private String respond(String upstream, WireMessage request) {
        request.field(MARK)
                .ifPresent(mark -> byMark.computeIfAbsent(mark, _ -> new ConcurrentLinkedQueue<>())
                        .add(new Received(upstream, request)));
        boolean shared = request.target().contains("shared");
        String person = shared || request.field("X-Consumer-Name").isEmpty()
                ? ""
                : request.field(LOGIN).orElse("");
        return "HTTP/1.1 " + (upstream.equals("failing") ? 500 : 200)
                + " X\r\nContent-Type: application/json\r\nX-Cost: 10\r\nCache-Control: "
                + (shared ? "s-maxage" : "max-age") + "=600\r\n" + MADE_FOR + ": team="
                + request.field("X-Team").orElse("") + " person=" + person + "\r\nContent-Length: 2\r\n\r\n{}";
    }

    String address(String upstream) {
        return upstream.equals("authz")
                ? "127.0.0.1:" + authorization.getPort()
                : Objects.requireNonNull(byName.get(upstream)).address();
    }

    /** All copies and attempts of a request so far. */
    List<Received> received(String mark) {
        return List.copyOf(byMark.getOrDefault(mark, new ArrayDeque<>()));
    }

    @Override
    public void close() {
        byName.values().forEach(TestBackend::close);
        authorization.shutdownNow();
    }
}
