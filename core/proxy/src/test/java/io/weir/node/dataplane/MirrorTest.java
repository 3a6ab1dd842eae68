package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.change.SecretRecipients;
import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.GrpcBackend;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code mirror} of a route. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class MirrorTest {
    private final List<String> logged = new CopyOnWriteArrayList<>();

    private static String config(String main, String shadow, String mirror) {
        return """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:0", protocols: [http/1.1, h2c] }]
                upstreams: [{ name: main, %s }, { name: shadow, %s }]
                routes:
                  - { name: r, to: main, request-headers: { set: { X-Edit: a } }, mirror: [{ to: shadow, %s }] }
                """.formatted(main, shadow, mirror);
    }

    private static String at(String address) {
        return "endpoints: [" + address + "]";
    }

    private TestGateway gateway(String main, String shadow, String mirror) {
        TestGateway gateway = TestGateway.single(config(main, shadow, mirror));
        gateway.observe(record -> logged.add(String.valueOf(record.mirror)));
        return gateway;
    }

    private static String post(String body) {
        return "POST /x?y HTTP/1.1\r\nHost: a\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private static String chunked(String half) {
        String chunk = Integer.toHexString(half.length()) + "\r\n" + half + "\r\n";
        return "POST /x?y HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n" + chunk + chunk + "0\r\n\r\n";
    }

    @Test
    void copiesBodiesOfEveryFramingAndHidesTheResponse() {
        try (TestBackend main = TestBackend.saying("main");
                TestBackend shadow = TestBackend.saying("shadow");
                TestGateway gateway = gateway(
                        at(main.address()),
                        at(shadow.address()) + ", sticky: { cookie: s }, host: shadow.test",
                        "body: 1MiB");
                WireClient client = gateway.client();
                FrameClient h2 = FrameClient.plain(gateway.address("public"))) {
            String half = "0123456789".repeat(20_000);
            for (String request : List.of(post(""), post(half + half), chunked(half))) {
                WireMessage response = client.send(request).answer();
                assertThat(response.body()).isEqualTo("main");
                assertThat(response.field("Set-Cookie")).isEmpty();
            }
            int stream = h2.request("POST", "/x?y", false);
            h2.data(stream, false, "ab").data(stream, true, "c");
            assertThat(h2.answer(stream).body()).isEqualTo("main");

            Await.until(() -> "the copies", () -> shadow.requests().size() == 4 && gateway.inFlight() == 0);
            assertThat(shadow.requests())
                    .extracting(WireMessage::body)
                    .containsExactlyInAnyOrder("", half + half, half + half, "abc");
            assertThat(shadow.requests()).allSatisfy(copy -> {
                assertThat(copy.start()).isEqualTo("POST /x?y HTTP/1.1");
                assertThat(copy.fields()).contains("Host: shadow.test", "X-Edit: a", "X-Weir-Mirror: true");
                assertThat(copy.field("Content-Length"))
                        .contains(String.valueOf(copy.body().length()));
            });
            assertThat(main.request().field("X-Weir-Mirror")).isEmpty();
        }
    }

    @Test
    void skipsWhatItCannotCopy() {
        try (TestBackend main = TestBackend.saying("main");
                TestBackend shadow = TestBackend.saying("shadow");
                TestGateway gateway = gateway(at(main.address()), at(shadow.address()), "body: 4B");
                WireClient client = gateway.client()) {
            for (String request : List.of(post("12345"), chunked("123"), chunked("12"))) {
                assertThat(client.send(request).answer().body()).isEqualTo("main");
            }
            client.get("/", "Authorization: NTLM abcd\r\n");
            assertThat(client.send(chunked("1").replace("0\r\n\r\n", "x\r\n"))
                            .answer()
                            .status())
                    .isEqualTo(400);

            Await.until(() -> "the end", () -> logged.size() == 5 && gateway.inFlight() == 0);
            assertThat(logged).containsExactly("body-too-large", "body-too-large", "sent", "unsupported", "incomplete");
            assertThat(shadow.requests()).extracting(WireMessage::body).containsExactly("1212");
        }
    }

    @Test
    @SuppressWarnings("try") // closed early on purpose
    void aHangingMirrorGetsOnlyItsLimitEvenAfterAChange() {
        try (TestBackend main = TestBackend.saying("main");
                TestBackend shadow = TestBackend.playing(connection -> {
                    connection.request();
                    connection.waitForTheEnd();
                });
                TestGateway gateway = gateway(at(main.address()), at(shadow.address()), "in-flight: 2");
                WireClient client = gateway.client()) {
            for (int i = 0; i < 4; i++) {
                assertThat(client.get("/").body()).isEqualTo("main");
                gateway.change(config(at(main.address()), at(shadow.address()), "in-flight: 2, body: " + i + "B"));
            }
            Await.until(
                    () -> "two copies",
                    () -> logged.size() == 4 && shadow.requests().size() == 2);
            assertThat(logged).containsExactly("sent", "sent", "busy", "busy");

            shadow.close();
            Await.until(() -> "free places", () -> gateway.inFlight() == 0);
            client.get("/");
            Await.until(() -> "another copy", () -> logged.size() == 5 && gateway.inFlight() == 0);
            assertThat(logged).last().isEqualTo("sent");
        }
    }

    @Test
    void copiesItsShareAndEndsCopiesAtTheTimeout() {
        try (TestBackend main = TestBackend.saying("main");
                TestBackend shadow = TestBackend.playing(TestBackend.Connection::waitForTheEnd);
                TestGateway gateway = gateway(
                        at(main.address()), at(shadow.address()) + ", timeouts: { response: 20ms }", "share: 20%");
                WireClient client = gateway.client()) {
            for (int i = 0; i < 200; i++) {
                client.get("/");
            }
            Await.until(() -> "the timeouts", () -> gateway.inFlight() == 0 && shadow.open() == 0);
            assertThat(logged).filteredOn(word -> !word.equals("null")).hasSizeBetween(12, 75);
        }
    }

    @Test
    void copiesGrpcCalls() {
        List<String> copies = new CopyOnWriteArrayList<>();
        try (GrpcBackend main = new GrpcBackend(_ -> "main");
                GrpcBackend shadow = new GrpcBackend(text -> String.valueOf(copies.add(text)));
                TestGateway gateway = gateway(
                        at(main.address()) + ", protocol: h2", at(shadow.address()) + ", protocol: h2", "share: 100%");
                FrameClient client = FrameClient.plain(gateway.address("public"))) {
            int call = client.request(
                    "POST", "/demo.Echo/Unary", false, "content-type", "application/grpc", "grpc-timeout", "60S");
            client.data(call, true, "\0\0\0\0\2hi");
            assertThat(client.answer(call).body()).endsWith("main");
            Await.until(() -> "the copy", () -> copies.equals(List.of("hi")) && gateway.inFlight() == 0);
            assertThat(shadow.remainingNanos()).singleElement().matches(nanos -> nanos > 0 && nanos <= 60_000_000_000L);
        }
    }

    @Test
    void aMirrorIsCheckedLikeATargetButReceivesNoSecrets() {
        String config = config(at("10.0.0.1:80"), at("10.0.0.2:80"), "share: 1%");
        assertThat(ConfigReader.read(config.replace("to: shadow", "to: nowhere"), "test.yaml")
                        .mistakes()
                        .toString())
                .contains("routes[0].mirror[0].to");
        String secret = config.replace("X-Edit: a", "X-Key: { from: \"env:KEY\" }");
        assertThat(SecretRecipients.of(ConfigReader.read(secret, "test.yaml").orThrow()))
                .extracting(SecretRecipients.Recipient::upstream)
                .containsExactly("main");
    }

    @Test
    void aMirrorGetsNoKeyThatARewritePutsIntoTheQuery() {
        try (TestBackend main = TestBackend.saying("main");
                TestBackend shadow = TestBackend.saying("shadow");
                TestGateway gateway = TestGateway.start(config(at(main.address()), at(shadow.address()), "share: 100%")
                                .replace("to: main,", "to: main, policies: [keyed],")
                        + "policies: [{ name: keyed, rewrite: { request: { query: { set: { key: s3cret } } } } }]");
                WireClient client = gateway.client()) {
            client.get("/x?token=own", "");
            Await.until(() -> "a copy", () -> !shadow.requests().isEmpty());

            assertThat(main.request().target()).isEqualTo("/x?token=own&key=s3cret");
            assertThat(shadow.request().target()).isEqualTo("/x?token=own");
        }
    }

    @Test
    void aMirrorGetsNoCredentialsThatTheRouteSets() {
        try (TestBackend main = TestBackend.saying("main");
                TestBackend shadow = TestBackend.saying("shadow");
                TestGateway gateway = TestGateway.start(
                        ports -> FakePorts.with(
                                ports, _ -> "s3cret".getBytes(StandardCharsets.US_ASCII), ports.workers()),
                        config(at(main.address()), at(shadow.address()), "share: 100%")
                                .replace("X-Edit: a", "X-Edit: a, X-Api-Key: text, X-Pass: { from: 'env:KEY' }"));
                WireClient client = gateway.client()) {
            client.get("/x", "X-Pass: forged\r\n");
            Await.until(() -> "a copy", () -> !shadow.requests().isEmpty());

            assertThat(main.request().fields()).contains("X-Edit: a", "X-Api-Key: text", "X-Pass: s3cret");
            assertThat(shadow.request().fields())
                    .contains("X-Edit: a")
                    .noneMatch(line -> line.startsWith("X-Pass") || line.startsWith("X-Api-Key"));
        }
    }
}
