package io.weir.node.dataplane.http3;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http3.Http3ErrorCode;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.dataplane.exchange.ExchangeProbe;
import io.weir.node.dataplane.http3.Http3Client.Request;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCertificates;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WebSocketBackend;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests and responses over HTTP/3. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
class Http3RequestsTest {
    private static final String PART = "0123456789abcdef".repeat(4096);

    @EveryTransport
    void forwardsConcurrentRequestsWithTheirBodies(Transport transport) {
        try (Http3Gateway h3 =
                        new Http3Gateway(transport, TestBackend.answering(request -> TestBackend.ok(request.body())));
                Http3Client client = h3.client()) {
            List<Request> all = IntStream.range(0, 20)
                    .mapToObj(i -> client.request("POST", "/")
                            .data(PART.repeat(i % 4) + i)
                            .end())
                    .toList();

            for (int i = 0; i < all.size(); i++) {
                assertThat(all.get(i).response().body()).isEqualTo(PART.repeat(i % 4) + i);
            }
        }
    }

    @Test
    void usesTheExchangeOfTheOtherProtocols() {
        try (Http3Gateway h3 = new Http3Gateway(TestBackend.saying("hello"));
                Http3Client client = h3.client()) {
            h3.gateway.change(h3.document()
                    .more("  - { name: fixed, match: { path: /fixed }, respond: { status: 201, body: own } }")
                    .toString());
            CompletableFuture<String> logged = new CompletableFuture<>();
            h3.gateway.observe(record -> logged.complete(
                    record.protocol + " " + Objects.requireNonNull(record.tls).protocol()));

            WireMessage response = client.get("/a?b=c", "cookie", "a=1", "cookie", "b=2", "priority", "u=1");

            assertThat(response.body()).isEqualTo("hello");
            assertThat(response.field("connection")).isEmpty();
            WireMessage request = h3.backend.request();
            assertThat(request.start()).isEqualTo("GET /a?b=c HTTP/1.1");
            assertThat(request.fields()).contains("Host: example.com", "cookie: a=1; b=2", "Via: 3.0 weir");
            assertThat(request.values("x-forwarded-for")).containsExactly("127.0.0.1");
            assertThat(request.values("x-forwarded-proto")).containsExactly("https");
            assertThat(request.values("transfer-encoding")).isEmpty();
            assertThat(logged.join()).isEqualTo("h3 TLSv1.3");
            assertThat(client.get("/fixed").body()).isEqualTo("own");
            assertThat(client.open()
                            .headers(":method", "GET", ":scheme", "https", ":authority", "other.example", ":path", "/")
                            .end()
                            .response()
                            .status())
                    .isEqualTo(421);
        }
    }

    @Test
    void encodesHeadersOfEveryNameAndLength() {
        List<String> headers = new ArrayList<>();
        for (String name :
                "age content-disposition date etag last-modified link location set-cookie accept-ranges access-control-allow-headers access-control-allow-origin cache-control content-encoding content-type strict-transport-security vary x-content-type-options alt-svc content-security-policy server x-frame-options"
                        .split(" ", -1)) {
            headers.add(name + ": of " + name);
        }
        for (int length : List.of(1, 6, 7, 8, 126, 127, 128, 134, 135, 254, 255, 1000)) {
            headers.add("x".repeat(length) + ": " + "y".repeat(length));
        }
        String head = "HTTP/1.1 418 Teapot\r\n" + String.join("\r\n", headers) + "\r\nContent-Length: 0\r\n\r\n";
        try (Http3Gateway h3 = new Http3Gateway(TestBackend.answering(_ -> head));
                Http3Client client = h3.client()) {
            WireMessage response = client.get("/");

            assertThat(response.status()).isEqualTo(418);
            assertThat(response.fields()).containsAll(headers).contains("content-length: 0");
        }
    }

    @Test
    void forwardsInterimResponsesAndTrailers() {
        String chunked =
                "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\nX-Sum: 3\r\n\r\n";
        try (Http3Gateway h3 = new Http3Gateway(TestBackend.answering(_ -> chunked));
                Http3Client client = h3.client()) {
            Request request = client.request("POST", "/", "expect", "100-continue");
            Await.until(() -> "100 Continue", () -> request.heads.contains(List.of(":status: 100")));

            WireMessage response =
                    request.data("body").headers("x-check", "4").end().response();

            assertThat(request.heads).contains(List.of(":status: 103", "link: </a>"));
            assertThat(response.body()).isEqualTo("abc");
            assertThat(response.trailers()).containsExactly("x-sum: 3");
            assertThat(h3.backend.request().body()).isEqualTo("body");
            assertThat(h3.backend.request().trailers()).containsExactly("x-check: 4");
        }
    }

    @Test
    void tunnelsAWebSocket() {
        try (Http3Gateway h3 = new Http3Gateway(WebSocketBackend.echo());
                Http3Client client = h3.client()) {

            Request socket = client.request("CONNECT", "/", ":protocol", "websocket", "sec-websocket-version", "13");
            Await.until(() -> "the handshake", () -> !socket.heads.isEmpty());

            socket.data("\u0081\u0082\0\0\0\0hi");

            assertThat(socket.heads.getFirst()).startsWith(":status: 200");
            Await.until(
                    () -> "the echo in " + socket.body,
                    () -> socket.body.toString().equals("\u0081\u0002hi"));
            socket.end();
            Await.until(() -> "the end of the tunnel", () -> h3.gateway.tunnels() == 0);
        }
    }

    @Test
    void aClientThatDoesNotReadHoldsBackOnlyItsOwnResponse() {
        int parts = 256;
        AtomicLong written = new AtomicLong();
        TestBackend.Script script = connection -> {
            if (connection.request().target().equals("/large")) {
                connection.socket().setSendBufferSize(64 * 1024);
                connection.write("HTTP/1.1 200 OK\r\nContent-Length: " + parts * PART.length() + "\r\n\r\n");
                while (written.incrementAndGet() <= parts) {
                    connection.write(PART);
                }
            } else {
                connection.write(TestBackend.ok("small"));
            }
        };
        try (Http3Gateway h3 = new Http3Gateway(TestBackend.playing(script));
                Http3Client client = h3.client()) {
            Request large = client.request("GET", "/large");
            large.channel().config().setAutoRead(false);
            large.end();

            assertThat(Await.settled(written)).isLessThan(parts);
            assertThat(h3.memory.used()).isLessThan(2 << 20);
            assertThat(client.get("/small").body()).isEqualTo("small");
            large.channel().config().setAutoRead(true);
            assertThat(large.response().body().equals(PART.repeat(parts))).isTrue();
        }
    }

    @Test
    void aDownloadOutlastsItsDeadlineOnlyWhileTheClientReads() {
        ExchangeProbe probe = new ExchangeProbe();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection
                            .write("HTTP/1.1 200 OK\r\nContent-Length: 9000000\r\n\r\na")
                            .waitForTheEnd();
                });
                TestGateway gateway = TestGateway.filtering(
                        probe,
                        new TestCertificates().put("example-com", Http3Gateway.CERTIFICATE),
                        Documents.to(backend)
                                .tls(Http3Gateway.H3, "example-com")
                                .listener("timeouts: { body: 10m }")
                                .upstream("timeouts: { idle: 10m }")
                                .toString());
                Http3Client client = Http3Gateway.client(gateway.address("public"))) {
            Request download = client.request("GET", "/");
            download.channel().config().setAutoRead(false);
            download.end();
            probe.awaitResponseBytes(1);
            probe.receiveFromBackend(4 << 20);

            Await.until(() -> "more than the first window", () -> {
                download.channel().read();
                return download.body.length() > 100_000;
            });

            assertThat(probe.survivesDeadline()).isTrue();
            Await.until(() -> "a deadline without progress", () -> !probe.survivesDeadline());
        }
    }

    @Test
    void aBackendThatDoesNotReadHoldsBackTheUpload() {
        int parts = 512;
        CompletableFuture<Boolean> read = new CompletableFuture<>();
        TestBackend.Script script = connection -> {
            connection.head();
            read.join();
            connection.write(TestBackend.ok("" + connection.skip((long) parts * PART.length())));
        };
        try (Http3Gateway h3 = new Http3Gateway(TestBackend.playing(script));
                Http3Client client = h3.client()) {
            Request upload = client.request("PUT", "/", "content-length", "" + parts * PART.length());
            IntStream.range(0, parts).forEach(_ -> upload.data(PART));
            upload.end();

            long sent = Await.settled(upload.sent);
            long used = h3.memory.used();
            read.complete(true);

            assertThat(sent).isLessThan((long) parts * PART.length());
            assertThat(used).isLessThan(2 << 20);
            assertThat(upload.response().body()).isEqualTo("" + parts * PART.length());
        }
    }

    @Test
    void appliesTheLimitsOnHeadsBodiesAndMemory() {
        try (Http3Gateway h3 = new Http3Gateway().listener("limits: { head: 1KiB, body: 1KiB, streams: 2 }");
                Http3Client client = h3.client()) {
            assertThat(client.allowedStreams()).isEqualTo(2);
            assertThat(client.get("/", "a", "b".repeat(2000)).status()).isEqualTo(431);
            assertThat(client.request("POST", "/").data(PART).response().status())
                    .isEqualTo(413);
        }
        try (Http3Gateway h3 = new Http3Gateway();
                Http3Client client = h3.client()) {
            h3.memory.countExternal(128 << 20);
            Await.until(() -> "no memory", () -> h3.memory.level() == NetworkMemory.Level.EXHAUSTED);
            assertThat(client.get("/").status()).isEqualTo(503);
        }
    }

    @Test
    void endsResponsesWhoseEndComesWithoutDataWhileOthersAreSent() throws Exception {
        TestBackend.Script script = connection -> {
            int parts = Integer.parseInt(connection.request().target().substring(1));
            connection.write("HTTP/1.1 200 OK\r\n\r\nstart" + PART.repeat(parts));
        };
        try (Http3Gateway h3 = new Http3Gateway(TestBackend.playing(script));
                UdpRelay relay = new UdpRelay(h3.address(), 5, 0.05);
                Http3Client client = Http3Gateway.client(relay.address())) {
            List<Request> all = IntStream.range(0, 60)
                    .mapToObj(i -> client.request("GET", "/" + i % 4 / 3).end())
                    .toList();

            for (int i = 0; i < all.size(); i++) {
                assertThat(all.get(i).response().body()).isEqualTo("start" + PART.repeat(i % 4 / 3));
            }
        }
    }

    @Test
    void resetsAResponseThatTheBackendCutsOff() {
        TestBackend.Script script = connection -> {
            connection.request();
            connection.write("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n");
        };
        try (Http3Gateway h3 = new Http3Gateway(TestBackend.playing(script));
                Http3Client client = h3.client()) {
            client.request("GET", "/").end().assertReset(Http3ErrorCode.H3_INTERNAL_ERROR);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"RESET_STREAM", "STOP_SENDING", "CONNECTION_CLOSE"})
    void endsTheExchangeOfACancelledRequest(String frame) {
        try (Http3Gateway h3 = new Http3Gateway(TestBackend.playing(TestBackend.Connection::waitForTheEnd));
                Http3Client client = h3.client()) {
            Request request = client.request("POST", "/").data("a");
            Await.until(() -> "it is forwarded", () -> h3.backend.open() == 1);

            int code = Http3ErrorCode.H3_REQUEST_CANCELLED.code();
            switch (frame) {
                case "RESET_STREAM" -> request.channel().shutdownOutput(code);
                case "STOP_SENDING" -> request.end().channel().shutdownInput(code);
                default -> request.channel().parent().close();
            }

            Await.until(
                    () -> "it has ended",
                    () -> h3.backend.open() == 0 && h3.gateway.ended().size() == 1);
            assertThat(h3.gateway.ended().getFirst().status()).isZero();
        }
    }

    @Test
    void timesOutAHeadAndABody() {
        try (Http3Gateway h3 = new Http3Gateway();
                Http3Client client = h3.client()) {
            client.get("/");
            h3.listener("timeouts: { head: 200ms }");
            client.open().bytes("0110").assertReset(Http3ErrorCode.H3_REQUEST_INCOMPLETE);
            h3.listener("timeouts: { body: 200ms }");
            assertThat(client.request("POST", "/").data("a").response().status())
                    .isEqualTo(408);
        }
    }
}
