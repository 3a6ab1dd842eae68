package io.weir.node.tunnel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(NoLeaks.class)
@Tag("wire")
final class ProtocolUpgradeTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: backend, endpoints: ["%s"] }]
            policies: [{ name: exec, upgrade: { %s } }]
            routes:
              - { name: exec, match: { path: /exec }, policies: [exec], to: backend }
              - { name: other, to: backend }
            """;

    private static TestGateway gateway(TestBackend backend, String more) {
        return TestGateway.start(DOCUMENT.formatted(backend.address(), "protocols: [tcp, SPDY/3.1]" + more));
    }

    private static String request(String path, String protocols, String body) {
        return "POST " + path + " HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: " + protocols
                + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private static String switching(String protocol) {
        return "HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: " + protocol + "\r\n\r\n";
    }

    /** The first byte of the input would be a Close in a WebSocket. */
    @Test
    void bytesPassUnchangedAndTheOutputGoesOnAfterTheEndOfTheInput() {
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write(switching("tcp") + "$ ");
                    byte[] input = connection.socket().getInputStream().readAllBytes();
                    connection.write("got " + new String(input, StandardCharsets.ISO_8859_1));
                });
                TestGateway gateway = gateway(backend, "");
                WireClient client = gateway.client()) {
            WireMessage response = client.send(request("/exec", "tcp", "{}")).head();

            assertThat(response.status()).isEqualTo(101);
            assertThat(response.values("Upgrade")).containsExactly("tcp");
            assertThat(backend.request().body()).isEqualTo("{}");
            assertThat(client.bytes(2)).isEqualTo("$ ");
            assertThat(client.send("\u0088\u0000input").endOutput().toTheEnd()).isEqualTo("got \u0088\u0000input");
            Await.until(
                    () -> "it has ended",
                    () -> gateway.tunnels() == 0 && gateway.ended().size() == 1);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /exec  | spdy/3.1      | [spdy/3.1]
            /exec  | h2c, tcp, irc | [tcp]
            /exec  | h2c           | []
            /exec  | SPDY/3        | []
            /other | tcp           | []
            """)
    void theBackendIsOfferedOnlyWhatTheRouteNames(String path, String asked, String offered) {
        try (TestBackend backend = TestBackend.saying("no");
                TestGateway gateway = gateway(backend, "");
                WireClient client = gateway.client()) {
            assertThat(client.send(request(path, asked, "")).answer().body()).isEqualTo("no");

            assertThat(backend.request().values("Upgrade")).hasToString(offered);
            assertThat(client.get("/next").status()).as("still HTTP").isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"h2c", "SPDY/3.1", "tcp, h2c", "websocket"})
    void aBackendCannotSwitchToWhatItWasNotOffered(String chosen) {
        try (TestBackend backend = TestBackend.answering(_ -> switching(chosen));
                TestGateway gateway = gateway(backend, "");
                WireClient client = gateway.client()) {
            assertThat(client.send(request("/exec", "h2c, tcp", "")).answer().status())
                    .isEqualTo(502);
        }
    }

    @Test
    void bothSidesAreResetAtTheEndOfTheLifetime() {
        try (TestBackend backend = TestBackend.answering(_ -> switching("tcp"));
                TestGateway gateway = gateway(backend, ", lifetime: 100ms");
                WireClient client = gateway.client()) {
            client.send(request("/exec", "tcp", ""));

            assertThatThrownBy(client::toTheEnd).isInstanceOf(UncheckedIOException.class);
            Await.until(() -> "both have ended", () -> gateway.tunnels() == 0 && backend.open() == 0);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            protocols: [tcp, H2C] | past the routes
            protocols: HTTP/2.0   | past the routes
            protocols: TLS/1.2    | past the routes
            protocols: websocket  | always allowed
            protocols: '*'        | the name of a protocol
            idle: 1m              | at least one protocol
            """)
    void rejectsProtocolsThatMustNotBePassedOn(String fields, String message) {
        assertThatThrownBy(() -> ConfigReader.read(DOCUMENT.formatted("127.0.0.1:1", fields), "test.yaml")
                        .orThrow())
                .hasMessageContaining(message);
    }
}
