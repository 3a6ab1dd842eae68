package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.AnyWire;
import io.weir.node.testkit.AnyWire.Message;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A listener's {@code client-address-header} and {@code underscore-headers}. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class ClientHeadersTest {
    private static final String ROUTES = """
              - { name: office, match: { path: /office }, policies: [office], to: backend }
              - { name: marked, match: { headers: [X_Mark] }, respond: { status: 418 } }
            policies:
              - { name: office, address: { allow: [203.0.113.9, "2001:db8::1"] } }
            """;

    private final TestBackend backend = TestBackend.answering(request -> TestBackend.ok(String.join(
            " ",
            request.field("X-Forwarded-For").orElse("-"),
            request.field("CF-Connecting-IP").orElse("-"),
            request.field("CF_Connecting_IP").orElse("-"))));

    @AfterEach
    void stop() {
        backend.close();
    }

    private TestGateway gateway(String listener) {
        return TestGateway.start(Documents.to(backend)
                .listener(AnyWire.LISTENER + ", " + listener)
                .more(ROUTES)
                .toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.1 | /office | 203.0.113.9  | 192.0.2.1   | 203.0.113.9, 127.0.0.1 203.0.113.9 -
            127.0.0.1 | /office | 2001:db8::1  | 192.0.2.1   | 2001:db8::1, 127.0.0.1 2001:db8::1 -
            127.0.0.1 | /office | 198.51.100.1 | 203.0.113.9 | 403
            127.0.0.1 | /office | unknown      | 203.0.113.9 | 403
            127.0.0.1 | /       | unknown      | 203.0.113.9 | 0.0.0.0, 127.0.0.1 unknown -
            10.0.0.1  | /office | 203.0.113.9  | 203.0.113.9 | 403
            10.0.0.1  | /       | 203.0.113.9  | 203.0.113.9 | 127.0.0.1 - -
            """)
    void onlyTheNamedHeaderOfATrustedPeerCounts(
            String trusted, String path, String named, String chain, String expected) {
        try (TestGateway gateway = gateway("trusted: [" + trusted + "], client-address-header: CF-Connecting-IP")) {
            for (AnyWire wire : AnyWire.values()) {
                Message response = wire.ask(
                        gateway,
                        Message.of(
                                "GET " + path,
                                "",
                                "CF-Connecting-IP",
                                named,
                                "CF_Connecting_IP",
                                "203.0.113.9",
                                "X-Forwarded-For",
                                chain));
                assertThat(response.start().equals("200") ? response.body() : response.start())
                        .as("%s", wire)
                        .isEqualTo(expected);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"keep, 418", "drop, 200"})
    void routesDoNotSeeDroppedHeaders(String mode, String status) {
        try (TestGateway gateway = gateway("underscore-headers: " + mode)) {
            for (AnyWire wire : AnyWire.values()) {
                assertThat(wire.ask(gateway, Message.of("GET /", "", "X_Mark", "1"))
                                .start())
                        .isEqualTo(status);
            }
        }
    }

    @Test
    void theRestOfTheRequestIsUnchanged() {
        try (TestGateway gateway = gateway("underscore-headers: drop");
                WireClient client = new WireClient(gateway.address("public"))) {
            String request = WireMessage.lines(
                            "POST /a HTTP/1.1",
                            "X_User: root",
                            "Host: shop.test:81",
                            "X.User: root",
                            "_b: 2",
                            "X-Kept: a_b",
                            "Content-Length: 4",
                            "Last_One: 3",
                            "")
                    + "body";
            client.send(request + request);
            assertThat(client.answer().status()).isEqualTo(200);
            assertThat(client.answer().status()).isEqualTo(200);
            assertThat(backend.requests()).hasSize(2).allSatisfy(received -> {
                assertThat(received.body()).isEqualTo("body");
                assertThat(received.fields())
                        .contains("Host: shop.test:81", "X-Kept: a_b")
                        .noneMatch(field -> field.matches("[^:]*[_.].*"));
            });
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            client-address-header: X-Real-IP                       | has no effect without trusted
            trusted: [10.0.0.1], client-address-header: Forwarded  | a header with a plain IP address
            trusted: [10.0.0.1], client-address-header: Host       | a header with a plain IP address
            underscore-headers: true                               | keep or drop
            underscore-headers: drop, tcp: { to: backend }         | has no effect on a listener with tcp
            """)
    void rejectsSettingsThatCannotWork(String listener, String message) {
        assertThat(ConfigReader.read(Documents.to(backend).listener(listener).toString(), "weir.yaml")
                        .mistakes()
                        .toString())
                .contains(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "headers: { request: { set: { X-User: a }, remove: [X-Role] } }",
                "rewrite: { request: { headers: { set: { X-User: a }, remove: [X-Role] } } }"
            })
    void anEditAlsoRemovesWhatLooksLikeItsHeader(String policy) {
        try (TestGateway gateway = TestGateway.start(Documents.to(backend)
                        .route("policies: [edit]")
                        .more("policies: [{ name: edit, " + policy + " }]\n")
                        .toString());
                WireClient client = gateway.client()) {
            client.get("/", "X_User: b\r\nX_Role: admin\r\nX_Other: c\r\n");
            WireMessage sent = backend.request();
            assertThat(sent.field("X-User")).contains("a");
            assertThat(sent.field("X_User")).isEmpty();
            assertThat(sent.field("X_Role")).isEmpty();
            assertThat(sent.field("X_Other")).contains("c");
        }
    }
}
