package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With {@code forward-credentials}, a backend gets the credential that was verified, and no other. */
@Tag("wire")
final class ForwardedCredentialsTest {
    private static final String BASIC = "Authorization: Basic YWNtZTpwYXNzd29yZA==";

    private final TestIssuer issuer = TestIssuer.start();
    private final TestBackend backend = TestBackend.saying("page");

    @AfterEach
    void close() {
        issuer.close();
        backend.close();
    }

    private TestGateway gateway(boolean forwards) {
        String more = """
                policies:
                  - name: in
                    authenticate:
                      forward-credentials: %1$s
                      any-of:
                        - { jwt: { issuer: "%2$s", audience: shop, jwks: "%3$s" } }
                        - { jwt: { issuer: "%2$s", audience: wiki, jwks: "%3$s" } }
                        - { jwt: { issuer: "%2$s", audience: shop, jwks: "%3$s", from: { cookie: token } } }
                        - { basic: {} }
                consumers:
                  - name: acme
                    basic: { password: "$pbkdf2-sha256$i=4096$c2FsdHNhbHQ$ZiMD/VuDIBLM8rT9ZlFkcm8vO44PH2jtvpsH6s4pwvU" }
                """.formatted(forwards, issuer.issuer(), issuer.jwks());
        return TestGateway.start(
                AuthFakes.asking(
                        new OutboundCalls(new TestClock()),
                        FakePorts.NO_SECRETS,
                        new SwitchedRevocations(),
                        ForkJoinPool.commonPool()),
                Documents.to(backend).route("policies: [in]").more(more).toString());
    }

    private String lines(String headers) {
        return headers.replace("SHOP", issuer.token("ann", "shop"))
                        .replace("WIKI", issuer.token("ann", "wiki"))
                        .replace("BASIC", BASIC)
                        .replace(" ;; ", "\r\n")
                + "\r\n";
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(delimiter = '|', textBlock = """
            Authorization: Bearer SHOP                        | true  | false | the first method accepts it
            Authorization: Bearer WIKI                        | true  | false | another method has rejected it before
            Authorization: Bearer SHOP ;; Cookie: token=forged | true  | false | a token beside it is not examined
            Authorization: Bearer forged ;; Cookie: token=SHOP | false | true  | a token before it is rejected
            BASIC ;; Cookie: token=forged                     | true  | false | no token is valid
            """)
    void onlyTheVerifiedOneIsForwarded(String headers, boolean authorization, boolean cookie, String reason) {
        try (TestGateway gateway = gateway(true);
                WireClient client = gateway.client()) {
            assertThat(client.get("/", lines(headers)).status()).isEqualTo(200);

            WireMessage request = backend.request();
            assertThat(request.field("Authorization").isPresent()).as(reason).isEqualTo(authorization);
            assertThat(request.field("Cookie").isPresent()).as(reason).isEqualTo(cookie);
        }
    }

    /** A backend could read the second one. Without forwarding, it gets neither. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Authorization: Bearer SHOP ;; Authorization: Bearer forged | true  | 401
            Authorization: Bearer SHOP ;; Authorization: Bearer forged | false | 200
            Cookie: token=SHOP; token=forged                           | true  | 401
            BASIC ;; Authorization: Basic cm9vdDo=                     | true  | 401
            BASIC ;; Authorization: Basic cm9vdDo=                     | false | 200
            """)
    void aRepeatedOneIsRejected(String headers, boolean forwards, int status) {
        try (TestGateway gateway = gateway(forwards);
                WireClient client = gateway.client()) {
            assertThat(client.get("/", lines(headers)).status()).isEqualTo(status);
        }
    }
}
