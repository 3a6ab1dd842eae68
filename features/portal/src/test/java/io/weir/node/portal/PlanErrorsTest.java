package io.weir.node.portal;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.WireClient;
import io.weir.protocol.hash.Sha256;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The 403 for a route of another plan names the right plans and the right portal. */
@Tag("wire")
class PlanErrorsTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: login, authenticate: { any-of: [{ oidc: { issuer: "%s", client-id: a, client-secret: "env:S" %s } }] } }
            routes:
              - { name: a, match: { path: /a }, policies: [keys], respond: { status: 200 } }
              - { name: b, match: { path: /b }, policies: [keys], respond: { status: 200 } }
              - { name: portal, match: { %s }, policies: [login], portal: { plans: [%s] } }
            plans: [{ name: free, routes: a }, { name: gold, routes: b }, { name: deal, routes: b }]
            consumers: [{ name: acme, plan: free, api-keys: [{ sha256: %s }] }]
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            path: /dev/**         | ''                           | gold, deal | plans gold, deal. See the plans at http://api.test:81/dev/#plans
            hosts: [dev.test]     | ''                           | gold       | plan gold. See the plans at http://dev.test:81/#plans
            hosts: ["*.dev.test"] | ''                           | gold       | It is part of the plan gold.
            path: /**             | , base-url: "https://a.test" | gold       | See the plans at https://a.test/#plans
            path: /**             | ''                           | free       | Your plan free does not include this route.
            """)
    void theDetailEndsWithWhatThePortalOffers(String match, String login, String plans, String end) {
        try (TestIssuer issuer = TestIssuer.start();
                TestGateway gateway = TestGateway.start(
                        AuthFakes.asking(
                                new OutboundCalls(new TestClock()), _ -> new byte[32], Revocations.NONE, Runnable::run),
                        DOCUMENT.formatted(issuer.issuer(), login, match, plans, Sha256.hex("k")));
                WireClient client = gateway.client()) {
            client.send("GET /b HTTP/1.1\r\nHost: api.test:81\r\nX-Key: k\r\n\r\n");

            assertThat(client.answer().body()).contains("\"status\":403", end + '"');
        }
    }
}
