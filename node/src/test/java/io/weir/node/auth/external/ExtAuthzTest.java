package io.weir.node.auth.external;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.BoolValue;
import com.google.rpc.Status;
import io.envoyproxy.envoy.config.core.v3.HeaderValue;
import io.envoyproxy.envoy.config.core.v3.HeaderValueOption;
import io.envoyproxy.envoy.config.core.v3.QueryParameter;
import io.envoyproxy.envoy.service.auth.v3.AttributeContext;
import io.envoyproxy.envoy.service.auth.v3.CheckRequest;
import io.envoyproxy.envoy.service.auth.v3.CheckResponse;
import io.envoyproxy.envoy.service.auth.v3.DeniedHttpResponse;
import io.envoyproxy.envoy.service.auth.v3.OkHttpResponse;
import io.envoyproxy.envoy.type.v3.HttpStatus;
import io.envoyproxy.envoy.type.v3.StatusCode;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.handler.codec.http2.Http2Error;
import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.FrameBackend;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The policy ext-authz, against grpc-java with the classes that Envoy generates from its API. */
@ExtendWith(NoLeaks.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("wire")
class ExtAuthzTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0", protocols: [http/1.1, h2c] }]
            upstreams:
              - { name: app, endpoints: ["%s"] }
              - { name: authz, protocol: h2, endpoints: ["127.0.0.1:%d"] }
              - { name: nobody, protocol: h2, endpoints: [] }
            consumers: [{ name: ann, api-keys: [{ sha256: "%s" }] }]
            policies:
              - { name: ask, ext-authz: { upstream: authz, body: 100KiB, timeout: 1m, context: { team: shop } } }
              - { name: hasty, ext-authz: { upstream: authz, timeout: 10ms } }
              - { name: lenient, ext-authz: { upstream: nobody, when-down: allow } }
              - { name: by-id, cache: { key: { query: [id] } } }
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }], forward: { X-User: "{consumer.name}" } } }
            routes:
              - { name: all, policies: [ask], to: app }
              - { name: hasty, match: { path: /hasty }, policies: [hasty], to: app }
              - { name: lenient, match: { path: /lenient }, policies: [lenient], to: app }
              - { name: cached, match: { path: /cached }, policies: [ask, by-id], to: app }
              - { name: keys, match: { path: /keys }, policies: [ask, keys], to: app }
            """;

    private volatile AttributeContext asked = AttributeContext.getDefaultInstance();
    private volatile Consumer<StreamObserver<InputStream>> reply = _ -> {};
    private Server server;
    private TestBackend backend;
    private TestGateway gateway;

    @BeforeAll
    void start() throws IOException {
        MethodDescriptor.Marshaller<InputStream> bytes = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(InputStream value) {
                return value;
            }

            @Override
            public InputStream parse(InputStream stream) {
                try {
                    asked = CheckRequest.parseFrom(stream).getAttributes();
                    return InputStream.nullInputStream();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
        String service = "envoy.service.auth.v3.Authorization";
        var check = MethodDescriptor.newBuilder(bytes, bytes)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(service + "/Check")
                .build();
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(ServerServiceDefinition.builder(service)
                        .addMethod(check, ServerCalls.asyncUnaryCall((_, call) -> reply.accept(call)))
                        .build())
                .build()
                .start();
        backend = TestBackend.saying("app");
        gateway = TestGateway.single(DOCUMENT.formatted(backend.address(), server.getPort(), Hashes.sha256("secret")));
    }

    @AfterAll
    void stop() {
        gateway.close();
        backend.close();
        server.shutdownNow();
    }

    private void replyWith(CheckResponse.Builder response) {
        reply = call -> {
            call.onNext(new ByteArrayInputStream(response.build().toByteArray()));
            call.onCompleted();
        };
    }

    private static HeaderValueOption.Builder header(String name, String value) {
        return HeaderValueOption.newBuilder()
                .setHeader(HeaderValue.newBuilder().setKey(name).setValue(value));
    }

    private WireMessage send(String target, String body, String... headers) {
        try (WireClient client = gateway.client()) {
            String lines = headers.length == 0 ? "" : WireMessage.lines(headers);
            return client.send("POST " + target + " HTTP/1.1\r\nHost: shop.test\r\nContent-Length: " + body.length()
                            + "\r\n" + lines + "\r\n" + body)
                    .answer();
        }
    }

    private WireMessage forwarded() {
        return backend.requests().getLast();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCallIsRepeatedIfItIsRefusedOrResetBeforeAReply(boolean orderly) {
        replyWith(CheckResponse.newBuilder());
        FrameBackend frames = FrameBackend.answering(request -> {
            if (orderly) {
                request.wire().goAway(0, 0);
            } else {
                request.wire().reset(request.stream(), (int) Http2Error.INTERNAL_ERROR.code());
            }
        });
        try (TestBackend leaving = TestBackend.playing(frames::play);
                TestGateway own = TestGateway.single(DOCUMENT.replace(
                                "[\"127.0.0.1:%d\"]",
                                "[\"" + leaving.address() + "\", \"127.0.0.1:%d\"], balance: round-robin")
                        .formatted(backend.address(), server.getPort(), Hashes.sha256("secret")));
                WireClient client = own.client()) {
            for (int i = 0; i < 4; i++) {
                assertThat(client.get("/").status()).isEqualTo(200);
            }
            assertThat(leaving.accepted()).isPositive();
        }
    }

    @Test
    void theServerSeesTheRequestAsItIsRouted() {
        replyWith(CheckResponse.newBuilder());
        String body = "x".repeat(90_000);

        assertThat(send("/a/../orders?page=2", body, "Authorization: Bearer t", "X-Forwarded-For: 192.0.2.1")
                        .body())
                .isEqualTo("app");

        AttributeContext.HttpRequest http = asked.getRequest().getHttp();
        assertThat(http.getMethod() + " " + http.getScheme() + "://" + http.getHost() + http.getPath())
                .isEqualTo("POST http://shop.test/orders?page=2");
        assertThat(http.getHeadersMap())
                .containsAllEntriesOf(
                        Map.of("authorization", "Bearer t", "x-forwarded-for", "127.0.0.1", ":method", "POST"));
        assertThat(http.getSize()).isEqualTo(body.length());
        assertThat(http.getBody().equals(body) && forwarded().body().equals(body))
                .isTrue();
        assertThat(asked.getSource().getAddress().getSocketAddress().getAddress())
                .isEqualTo("127.0.0.1");
        assertThat(asked.getContextExtensionsMap()).isEqualTo(Map.of("team", "shop"));
        assertThat(send("/", "\u00ff").status()).isEqualTo(200);
        assertThat(asked.getRequest().getHttp().getRawBody().toByteArray()).containsExactly(0xff);
        assertThat(send("/", "x".repeat(103_000)).status()).isEqualTo(413);
    }

    @Test
    void theCacheRemovesTheClientsUnkeyedParametersFromAnEditedQuery() {
        replyWith(CheckResponse.newBuilder()
                .setOkResponse(OkHttpResponse.newBuilder()
                        .addQueryParametersToSet(
                                QueryParameter.newBuilder().setKey("team").setValue("a"))));

        try (WireClient client = gateway.client()) {
            client.send("GET /cached?lang=de&id=7&team=b&te%61m=c&l%61ng=fr HTTP/1.1\r\nHost: shop.test\r\n\r\n")
                    .answer();
        }

        assertThat(forwarded().target()).isEqualTo("/cached?id=7&team=a");
    }

    @Test
    void theServerSeesTheConsumerButNoForgedOne() {
        replyWith(CheckResponse.newBuilder());
        send("/keys", "", "X-Key: secret");
        assertThat(asked.getRequest().getHttp().getHeadersMap())
                .containsEntry("x-consumer-name", "ann")
                .doesNotContainKey("x-key");
        send("/", "", "X-Consumer-Name: ann");
        assertThat(asked.getRequest().getHttp().getHeadersMap()).doesNotContainKey("x-consumer-name");
    }

    @Test
    @SuppressWarnings("deprecation") // Envoy still reads only `append` for these headers
    void anAllowedRequestIsChanged() {
        replyWith(CheckResponse.newBuilder()
                .setOkResponse(OkHttpResponse.newBuilder()
                        .addHeaders(header("X-User", "ann"))
                        .addHeaders(header("X-Roles", "b").setAppend(BoolValue.of(true)))
                        .addHeaders(header("Cookie", "b=2").setAppend(BoolValue.of(true)))
                        .addHeaders(header("Content-Length", "9"))
                        .addHeadersToRemove("authorization")
                        .addResponseHeadersToAdd(header("X-Checked", "yes"))
                        .addQueryParametersToSet(
                                QueryParameter.newBuilder().setKey("user").setValue("a&b"))
                        .addQueryParametersToRemove("token")));

        WireMessage got = send(
                "/p?token=t&user=root&x=1",
                "",
                "X-User: root",
                "X_User: root",
                "X-Roles: a",
                "Cookie: a=1",
                "Authorization: t");

        assertThat(got.field("X-Checked")).contains("yes");
        assertThat(forwarded().toString()).contains("/p?x=1&user=a%26b ").doesNotContain("root");
        assertThat(forwarded().field("X-User")).contains("ann");
        assertThat(forwarded().field("X-Roles")).contains("a, b");
        assertThat(forwarded().field("Cookie")).contains("a=1; b=2");
        assertThat(forwarded().field("Content-Length")).contains("0");
        assertThat(forwarded().field("Authorization")).isEmpty();
    }

    /** The server could not read it, but the backend could. */
    @ParameterizedTest
    @CsvSource({
        "Content-Encoding: gzip,         0, abc, false",
        "Content-Encoding: gzip,         0, '',  true",
        "Content-Type: application/grpc, 1, a,   false",
        "Content-Type: text/plain,       1, a,   true"
    })
    void aCompressedBodyIsRejected(String header, int flag, String message, boolean forwarded) {
        replyWith(CheckResponse.newBuilder());
        String body = message.isEmpty() ? "" : (char) flag + "\0\0\0" + (char) message.length() + message;
        int before = backend.requests().size();

        send("/", body, header);

        assertThat(backend.requests()).hasSize(forwarded ? before + 1 : before);
    }

    @Test
    void aParameterIsRemovedAlsoIfNoneIsSet() {
        replyWith(CheckResponse.newBuilder()
                .setOkResponse(OkHttpResponse.newBuilder().addQueryParametersToRemove("token")));

        send("/p?token=t&x=1", "");

        assertThat(forwarded().target()).isEqualTo("/p?x=1");
    }

    @Test
    void aDenialGoesToTheClient() {
        int before = backend.requests().size();
        Status denied = Status.newBuilder().setCode(7).build();
        replyWith(CheckResponse.newBuilder().setStatus(denied));
        assertThat(send("/", "").body()).contains("forbidden");
        replyWith(CheckResponse.newBuilder()
                .setStatus(denied)
                .setDeniedResponse(DeniedHttpResponse.newBuilder()
                        .setStatus(HttpStatus.newBuilder().setCode(StatusCode.Found))
                        .addHeaders(header("Location", "/login"))
                        .setBody("log in")));
        WireMessage got = send("/", "");
        assertThat(got.status() + " " + got.field("Location").orElse("") + " " + got.body())
                .isEqualTo("302 /login log in");
        replyWith(CheckResponse.newBuilder()
                .setStatus(denied)
                .setDeniedResponse(DeniedHttpResponse.newBuilder().addHeaders(header("X-Why", "a\nb"))));
        assertThat(send("/", "").status())
                .as("a denial with a malformed header")
                .isEqualTo(403);
        assertThat(backend.requests()).hasSize(before);
    }

    @ParameterizedTest
    @CsvSource({"199, 403", "200, 200", "599, 599", "600, 403"})
    void aDenialKeepsAnyFinalStatus(int sent, int received) {
        replyWith(CheckResponse.newBuilder()
                .setDeniedResponse(DeniedHttpResponse.newBuilder()
                        .setStatus(HttpStatus.newBuilder().setCodeValue(sent))));
        int before = backend.requests().size();

        assertThat(send("/", "").status()).isEqualTo(received);
        assertThat(backend.requests()).hasSize(before);
    }

    @Test
    void withoutADecisionTheRequestFailsUnlessThePolicyAllowsIt() {
        reply = call -> call.onError(io.grpc.Status.INTERNAL.asException());
        assertThat(send("/", "").body()).contains("authorization-unavailable");
        replyWith(CheckResponse.newBuilder()
                .setOkResponse(OkHttpResponse.newBuilder().addHeaders(header("X-A", "b\r\nX-User: root"))));
        assertThat(send("/", "").status()).isEqualTo(503);
        assertThat(send("/lenient", "").body()).isEqualTo("app");
    }

    @Test
    void aServerThatDoesNotReplyIsLeft() {
        try (TestBackend silent = TestBackend.playing(connection -> connection.skip(Long.MAX_VALUE));
                TestGateway own =
                        TestGateway.single(DOCUMENT.formatted(backend.address(), silent.port(), Hashes.sha256("secret"))
                                .replace("name: authz,", "name: authz, timeouts: { connect: 100ms },"));
                WireClient client = own.client()) {
            assertThat(client.get("/hasty").body()).contains("authorization-unavailable");
        }
    }

    @Test
    void theUpstreamMustSpeakHttp2() {
        String document =
                DOCUMENT.formatted("127.0.0.1:1", 2, Hashes.sha256("secret")).replace("authz, protocol: h2,", "authz,");
        assertThat(ConfigReader.read(document, "weir.yaml").mistakes().toString())
                .contains("with gRPC, which needs HTTP/2");
    }

    @Test
    void theServerGetsNoHeaderOfTheProxyFromTheClient() {
        replyWith(CheckResponse.newBuilder());
        send(
                "/",
                "{}",
                "X-Envoy-Auth-Partial-Body: true",
                "X-Envoy-Internal: true",
                "X-Forwarded-Client-Cert: URI=admin",
                "X-Consumer-Name: ann");
        AttributeContext.HttpRequest http = asked.getRequest().getHttp();
        assertThat(http.getHeadersMap())
                .containsEntry("x-envoy-auth-partial-body", "false")
                .doesNotContainKeys("x-envoy-internal", "x-forwarded-client-cert", "x-consumer-name");
        assertThat(http.getProtocol()).isEqualTo("HTTP/1.1");

        send("/keys", "", "X-Key: secret");
        assertThat(asked.getRequest().getHttp().getHeadersMap()).containsEntry("x-user", "ann");
    }

    @Test
    void aGrpcStreamIsDecidedByItsFirstMessage() {
        replyWith(CheckResponse.newBuilder());
        String first = "\0\0\0\0\5first";
        String second = "\0\0\0\0\6second";
        FrameBackend calls = FrameBackend.saying("done");
        try (TestBackend stream = TestBackend.playing(calls::play);
                TestGateway own = TestGateway.single(DOCUMENT.replace("name: app,", "name: app, protocol: h2,")
                        .formatted(stream.address(), server.getPort(), Hashes.sha256("secret")));
                FrameClient client = FrameClient.plain(own.address("public"))) {
            int call = client.request("POST", "/a.B/C", false, "content-type", "application/grpc");
            client.data(call, false, first.substring(0, 3));
            client.data(call, false, first.substring(3) + second.substring(0, 2));
            Await.until(() -> "the call is forwarded", () -> stream.accepted() == 1);
            assertThat(asked.getRequest().getHttp().getRawBody().toStringUtf8()).isEqualTo(first);
            client.data(call, true, second.substring(2));
            assertThat(client.answer(call).body()).isEqualTo("done");
            assertThat(calls.request().body()).isEqualTo(first + second);

            int large = client.request("POST", "/a.B/C", false, "content-type", "application/grpc");
            client.data(large, false, "\0\1\0\0\0");
            assertThat(client.answer(large).head().toString()).contains("grpc-status");
            assertThat(calls.requests()).hasSize(1);
        }
    }

    @Test
    void aCheckThatLeadsBackToItsOwnRouteEndsAtTheEleventhPass() {
        String document = """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:0", protocols: [http/1.1, h2c] }]
                upstreams: [{ name: self, protocol: h2, endpoints: [%s] }]
                policies: [{ name: ask, ext-authz: { upstream: self, timeout: 1m } }]
                routes: [{ name: all, policies: [ask], to: self }]
                """;
        try (TestGateway looping = TestGateway.single(document.formatted(""));
                WireClient client = looping.client()) {
            looping.change(
                    document.formatted("127.0.0.1:" + looping.address("public").getPort()));

            assertThat(client.get("/", "").status()).isEqualTo(503);
            Await.until(() -> "eleven passes", () -> looping.ended().size() == 11);
        }
    }
}
